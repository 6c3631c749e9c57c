//! The current time, in UTC and in the user's zone.

use super::navigation::use_navigation;
use crate::api::account::ChooseZone;
use crate::format::hour_and_minute;
use crate::glue;
use crate::ui::dialog::DialogForm;
use crate::ui::field::{TextField, hidden};
use crate::ui::icon::Icon;
use crate::ui::page::{PageContext, use_url};
use crate::ui::status::{Tone, status};
use crate::ui::submission::Submission;
use crate::ui::time::{format_local, use_wall_clock};
use evidence::time::Zone;
use leptos::prelude::*;

#[component]
pub fn PageClock() -> impl IntoView {
    let clock = use_wall_clock();
    let text = move || {
        let local = format_local(clock.get(), |zone, now| {
            format!(" · {} {}", hour_and_minute(zone.to_local(now)), zone.offset(now))
        });
        format!("{} UTC{}", hour_and_minute(clock.get()), local.unwrap_or_default())
    };
    view! { <span class="meta clock">{text}</span> }
}

/// The label of a running clock. The demo's clock continues from its recordings, so it is not live.
pub(crate) fn render_clock_label(page: PageContext) -> AnyView {
    let is_demo = page.frame.try_with_value(|frame| !frame.demo.is_empty()).unwrap_or_default();
    let label = match (use_navigation().read_untracked().drill, is_demo) {
        (Some(_), _) => "Simulated",
        (None, true) => "Demo",
        (None, false) => "Live",
    };
    status(Tone::Success, Icon::Dot, label)
}

/// Chooses the zone shown beside UTC, suggesting the browser's.
#[component]
pub fn ZoneForm(zone: StoredValue<Option<Zone>>) -> impl IntoView {
    let action = Submission::to::<ChooseZone>();
    let suggestion = || cfg!(feature = "hydrate").then(glue::own_zone);
    let value = zone.get_value().map(|zone| zone.name).or_else(suggestion).unwrap_or_default();
    view! {
        <DialogForm action name="zone" submit="Save">
            {hidden("next", untrack(use_url()))}
            <TextField
                name="zone"
                label="Zone to show beside UTC"
                value
                placeholder="Europe/Berlin"
                hint="Leave empty for UTC only."
            />
        </DialogForm>
    }
}
