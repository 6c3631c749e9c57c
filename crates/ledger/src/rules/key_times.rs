//! Finds the moments that the post-mortem's durations, timeline and charts share.
//!
//! Each is `None` unless the record gives it. Changing the status does not end the impact, and an
//! onset that was copied from the alert does not say when the impact began.
//!
//! For example, a release goes out at 10:00, errors begin at 10:04 and an alert fires at 10:06. A
//! rollback at 10:09 is measured as an improvement, and someone selects Resolve at 10:40. The fix is
//! at 10:09, and the end of the impact is unknown until someone adds a Recovery entry.

use super::milestone_times;
use crate::event::{EntryType, IncidentState, Milestone, MomentKind, Precision};
use crate::state::{Action, LifecycleChange, LifecycleEntry, Moment, State};
use crate::timeline::list_triggers;
use crate::view::action_list::{ActionStatus, action_status};
use evidence::time::Micros;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyTimes {
    pub trigger: Option<Micros>,
    pub impact_began: Option<Micros>,
    /// The first alert of the incident. `None` if a person noticed it.
    pub alert: Option<Micros>,
    /// When the last of [`list_fixes`] was done.
    pub fix: Option<Micros>,
    pub impact_ended: Option<Micros>,
}

pub fn find_key_times(state: &State) -> KeyTimes {
    let [onset, detected, ..] = milestone_times(state);
    let is_copied =
        onset.moment.is_none() && onset.at.map(Micros::secs) == detected.at.map(Micros::secs);
    let impact_began = if is_copied { None } else { onset.at };
    let is_alert = detected.moment.and_then(|id| state.moments.get(&id)).is_none_or(|entry| {
        entry.kind == MomentKind::Alert || state.entry_type(entry.id) == Some(EntryType::Alert)
    });
    let alert = if is_alert { detected.at } else { None };
    let fixes = list_fixes(state);
    KeyTimes {
        trigger: list_triggers(state).iter().map(|trigger| trigger.at).min(),
        impact_began,
        alert: alert.or_else(|| Some(state.alert()?.started)),
        fix: fixes.iter().filter_map(|action| Some(action.done.as_ref()?.at)).max(),
        impact_ended: find_recovery(state).filter(|end| onset.at.is_none_or(|start| start < *end)),
    }
}

/// The last time that the status went back to Investigating.
pub(crate) struct Relapse<'a> {
    /// The change to Mitigated or Resolved that did not hold.
    pub declared: &'a LifecycleEntry,
    pub resumed: &'a LifecycleEntry,
}

pub(crate) fn find_relapse(state: &State) -> Option<Relapse<'_>> {
    let mut newest_first = state.lifecycle.iter().rev();
    let resumed = newest_first
        .find(|entry| entry.change == LifecycleChange::Status(IncidentState::Investigating))?;
    let declared = newest_first.find(|entry| matches!(entry.change, LifecycleChange::Status(_)))?;
    Some(Relapse { declared, resumed })
}

/// Those that are not retracted, oldest first.
pub(crate) fn list_done_actions(state: &State) -> Vec<&Action> {
    let mut done: Vec<&Action> = state.actions.values().map(AsRef::as_ref).collect();
    done.retain(|action| action.done.is_some() && state.retraction_of(action.id).is_none());
    done.sort_by_key(|action| done_at(action));
    done
}

fn done_at(action: &Action) -> Option<Micros> {
    action.done.as_ref().map(|done| done.at)
}

/// The actions that helped, oldest first. If none is known to have, and the incident is mitigated or
/// resolved, it is the last one before that whose effect is unknown. Show that one with its status.
///
/// What was done before a status that did not hold is no fix, unless the incident ended again
/// without another action.
pub fn list_fixes(state: &State) -> Vec<&Action> {
    let mut done = list_done_actions(state);
    let is_ongoing = state
        .incident
        .as_ref()
        .is_none_or(|incident| incident.state == IncidentState::Investigating);
    if let Some(relapse) = find_relapse(state) {
        let is_later = |action: &&Action| done_at(action) > Some(relapse.declared.at);
        if is_ongoing || done.iter().any(is_later) {
            done.retain(is_later);
        }
    }
    let mut helped = done.clone();
    helped.retain(|action| action_status(state, action).0 == ActionStatus::Improved);
    if !helped.is_empty() || is_ongoing {
        return helped;
    }
    let [.., mitigated, resolved] = milestone_times(state);
    let end = mitigated.at.or(resolved.at);
    let last = done.into_iter().rfind(|action| end.is_none() || done_at(action) <= end);
    let is_unknown = |action: &&Action| {
        let (status, _) = action_status(state, action);
        matches!(status, ActionStatus::NotMeasured | ActionStatus::Inconclusive)
    };
    last.into_iter().filter(is_unknown).collect()
}

/// The last Recovery entry, or the end of the onset's span if that is later. The entry that marks
/// the resolution has that type too, but may be long after the impact. `None` if the investigation
/// was resumed afterwards.
fn find_recovery(state: &State) -> Option<Micros> {
    let [onset, ..] = milestone_times(state);
    let onset_entry = onset.moment.and_then(|id| state.moments.get(&id));
    let span = onset_entry.map(|entry| entry.occurred);
    let span_end =
        span.filter(|span| span.precision != Precision::Between).and_then(|span| span.until);
    let is_recovery = |entry: &&Moment| {
        state.entry_type(entry.id) == Some(EntryType::Recovery)
            && state.retraction_of(entry.id).is_none()
            && state.milestones.get(&Milestone::Resolved) != Some(&entry.id)
    };
    let recoveries = state.timeline_entries().filter(is_recovery);
    let end = recoveries.map(|entry| entry.occurred.at).chain(span_end).max()?;
    if find_relapse(state).is_some_and(|relapse| end < relapse.resumed.at) {
        return None;
    }
    Some(end)
}
