//! Finds the timeline entries that only repeat an action, so that the two share one row and one mark.

use ledger::id::{ActionId, TimelineEntryId};
use ledger::model::state::{Action, State, TimelineEntry};
use ledger::rules::{are_alike, list_done_actions};
use std::collections::BTreeMap;

/// Whether the entry has the time of the action, and similar words.
pub fn repeats_action(entry: &TimelineEntry, action: &Action) -> bool {
    action.done.as_ref().is_some_and(|done| done.at.secs() == entry.occurred.at.secs())
        && are_alike(&action.text, &entry.text)
}

/// The action that each such entry repeats. A retracted entry or action stands alone.
pub(crate) fn find_repeated_actions(state: &State) -> BTreeMap<TimelineEntryId, ActionId> {
    let actions = list_done_actions(state);
    let find_action = |entry: &TimelineEntry| {
        let action = actions.iter().find(|action| repeats_action(entry, action))?;
        (!state.is_retracted(entry.id)).then_some((entry.id, action.id))
    };
    state.timeline_entries().filter_map(find_action).collect()
}
