//! Asks what becomes of a status in somebody's own words, with which the report's summary starts.

use crate::api::resolution::{KEEP_STATUS, REPLACE_STATUS};
use ledger::model::state::State;
use ledger::rules::summary::{find_kept_status, has_closing_status};
use ledger::text::one_line;
use leptos::prelude::*;

/// `None` if resolving replaces nobody's words.
pub(super) fn render(state: &State) -> Option<AnyView> {
    let status = find_kept_status(state)?;
    let keeps = has_closing_status(state);
    let replaces = !keeps;
    let label = format!("Keep the status of {} UTC: ", status.stamp.at.short());
    let text = one_line(&status.text, usize::MAX);
    let question = view! {
        <fieldset class="field">
            <legend><b>"What sums it up?"</b></legend>
            <div class="resolve-choices">
                <label class="choice">
                    <input type="radio" name="ending[status]" value=REPLACE_STATUS checked=replaces/>
                    <span>"The cause, the impact and the fix above, as the new status"</span>
                </label>
                <label class="choice">
                    <input type="radio" name="ending[status]" value=KEEP_STATUS checked=keeps/>
                    <span>{label} <q>{text}</q></span>
                </label>
            </div>
        </fieldset>
    };
    Some(question.into_any())
}
