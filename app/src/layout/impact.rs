//! The fields for the start and the end of the impact, and the dialog that has only those.

use super::dialogs::form;
use crate::api::impact::SetImpact;
use crate::format::capitalize;
use crate::ui::dialog::Dialog;
use crate::ui::field::{TextField, hidden};
use crate::ui::submission::Submission;
use ledger::model::state::State;
use ledger::rules::{Impact, ImpactTime};
use leptos::prelude::*;

pub(super) fn edit(state: &State) -> Dialog {
    form("Times of the impact", "Save", Submission::to::<SetImpact>(), render_times(state))
}

pub(super) fn render_times(state: &State) -> AnyView {
    let Impact { start, end, periods, .. } = Impact::of(state);
    let pauses = (periods.len() > 1).then(|| {
        let text =
            format!("It has {} periods. The pauses between them do not count.", periods.len());
        view! { <p class="meta">{text}</p> }
    });
    view! {
        <div class="columns impact-times">
            {render_time("Impact began (UTC)", "impact[began]", "impact[shown_began]", start)}
            {render_time("Impact ended (UTC)", "impact[ended]", "impact[shown_ended]", end)}
        </div>
        {pauses}
    }
    .into_any()
}

/// A known time can be corrected, but not removed.
fn render_time(
    label: &'static str,
    name: &'static str,
    shown_name: &'static str,
    time: Option<ImpactTime>,
) -> AnyView {
    let value = time.map(|time| time.at().day_time()).unwrap_or_default();
    let basis = time.and_then(|time| time.basis.explain());
    let hint = basis.map(|text| capitalize(text) + ".").unwrap_or_default();
    let (shown, required) = (hidden(shown_name, &value), time.is_some());
    view! { <TextField name label value hint required placeholder="HH:MM"/> {shown} }.into_any()
}
