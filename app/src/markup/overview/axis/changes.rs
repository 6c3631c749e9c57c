//! The changes that the first look found, and that the timeline lacks.

use super::Series;
use crate::markup::changes::change_lines::name_event;
use ledger::model::event::Cite;
use ledger::model::state::{State, TimelineEntry};
use ledger::rules::are_alike;
use ledger::rules::steps::trigger::list_triggers;
use service_types::alerts::AlertReport;
use service_types::changes::{Event, EventKind};
use views::time_axis::FoundChange;

impl Series<'_> {
    pub fn list_found_changes(&self) -> Vec<FoundChange> {
        let found = self.report.iter().flat_map(|report| list_unrecorded(self.state, report));
        let describe = |change: &Event| FoundChange {
            key: change.to_key(),
            title: change.title.clone(),
            at: change.at,
            is_bound: change.uncertainty_secs > 0,
        };
        found.map(describe).collect()
    }
}

/// `None` once the change is on the timeline, or if a later scan no longer lists it.
pub(crate) fn find_change<'a>(
    state: &State,
    report: &'a AlertReport,
    key: &str,
) -> Option<&'a Event> {
    list_unrecorded(state, report).into_iter().find(|change| change.to_key() == key)
}

fn list_unrecorded<'a>(state: &State, report: &'a AlertReport) -> Vec<&'a Event> {
    let triggers = list_triggers(state);
    let found = report.leads.iter().flat_map(|leads| &leads.view.events);
    let unrecorded = found.filter(|change| {
        change.cite().is_some()
            && !matches!(change.kind, EventKind::Alert | EventKind::Timeline)
            && !state.is_lead_dismissed(&change.to_key())
            && !triggers.iter().any(|trigger| trigger.at.secs() == change.at.secs())
            && !is_recorded(state, change)
    });
    unrecorded.collect()
}

fn is_recorded(state: &State, change: &Event) -> bool {
    let mut done = state.actions.values().filter(|action| {
        action.done.as_ref().is_some_and(|done| done.at.secs() == change.at.secs())
    });
    change.action.is_some()
        || done.any(|action| cites_row(&action.cites, change))
        || state.moments.values().any(|entry| is_entry_of(entry, change))
}

/// Whether the entry records the change. A later scan has other evidence, so an entry also counts if
/// it has the time and the words.
pub(crate) fn is_entry_of(entry: &TimelineEntry, change: &Event) -> bool {
    let is_same_time = entry.occurred.is_at(change.at);
    change.entry == Some(entry.id)
        || cites_row(&entry.cites, change)
        || is_same_time && are_alike(&entry.text, &name_event(change))
}

fn cites_row(cites: &[Cite], change: &Event) -> bool {
    let row = change.row.and_then(|row| u32::try_from(row).ok());
    cites.iter().any(|cite| change.evidence.map(Into::into) == Some(cite.id) && cite.line == row)
}
