//! The clock of a page: UTC, and the zone that its reader sees beside it.

use crate::api::account::ChooseZone;
use crate::glue::own_zone;
use crate::layout::frame::use_address;
use crate::ui::form::CommandForm;
use crate::ui::submission::Sending;
use crate::ui::time::{BesideUtc, use_wall_clock};
use evidence::time::Zone;
use leptos::prelude::*;

/// The clock: UTC to the second, once the browser's code is there.
#[component]
pub fn PageClock() -> impl IntoView {
    let clock = use_wall_clock();
    let beside = use_context::<BesideUtc>().map(|BesideUtc(zone)| {
        let clock = move || {
            zone.with_value(|zone| {
                zone.as_ref()
                    .map(|zone| (zone.to_local(clock.get()).clock(), zone.offset(clock.get())))
            })
        };
        move || {
            clock().map(|(time, offset)| view! { <span class="meta">{time} " " {offset}</span> })
        }
    });
    view! {
        <p class="clock">
            <time datetime=move || clock.get().rfc3339()>{move || format!("{} UTC", clock.get().day_time())}</time>
            {beside}
        </p>
    }
}

/// Chooses the zone beside UTC. The browser proposes its own.
#[component]
pub fn ZoneForm(
    /// The one that is chosen.
    zone: StoredValue<Option<Zone>>,
) -> impl IntoView {
    let choose = Sending::to::<ChooseZone>();
    let name = RwSignal::new(
        zone.with_value(|zone| zone.as_ref().map(|zone| zone.name.clone())).unwrap_or_default(),
    );
    Effect::new(move |_| {
        if name.with_untracked(String::is_empty) {
            name.set(own_zone());
        }
    });
    view! {
        <CommandForm action=choose name="zone">
            <input type="hidden" name="next" value=use_address()/>
            <label>"Local time beside UTC" <input type="text" name="zone" value=name placeholder="Europe/Berlin; leave empty for UTC only" autocomplete="off"/></label>
            <button type="submit">"Show it"</button>
        </CommandForm>
    }
}
