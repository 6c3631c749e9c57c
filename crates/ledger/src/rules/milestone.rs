//! Computes the times of incident milestones.

use super::{find_past_end, incident_start};
use crate::access::solo::find_first_manual_write;
use crate::id::TimelineEntryId;
use crate::model::event::{IncidentState, Milestone, TimelineEntryKind};
use crate::model::state::{LifecycleChange, State, TimelineEntry};
use crate::model::webhook::WEBHOOK_LABEL;
use evidence::time::{Micros, TimeContext};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MilestoneTime {
    pub milestone: Milestone,
    /// The timeline entry assigned to the milestone.
    pub moment: Option<TimelineEntryId>,
    /// Without an entry, falls back to the incident's onset, opening or status change.
    pub at: Option<Micros>,
    /// `None` for the onset itself, or if either time is unknown.
    pub since_onset_secs: Option<i64>,
}

/// When the incident entered its current state: the matching milestone if assigned, otherwise the
/// recorded state change. For an incident that was entered afterwards, the incident's actual end
/// replaces the time of entering it.
pub fn state_since(state: &State) -> Option<Micros> {
    let incident = state.incident.as_ref()?;
    let milestone = match incident.state {
        IncidentState::Investigating => return Some(incident.state_since),
        IncidentState::Mitigated => Milestone::Mitigated,
        IncidentState::Resolved => Milestone::Resolved,
    };
    let assigned = milestone_times(state)
        .into_iter()
        .find(|time| time.milestone == milestone)
        .and_then(|time| time.at);
    let since = assigned.unwrap_or(incident.state_since);
    let is_time_of_entering = incident.opened.at <= since;
    let is_marked = state.milestones.contains_key(&milestone);
    Some(find_past_end(state).filter(|_| is_time_of_entering && !is_marked).unwrap_or(since))
}

/// Returns all milestones in order, ignoring retracted entries.
pub fn milestone_times(state: &State) -> [MilestoneTime; 5] {
    let assigned = |milestone| find_assigned_entry(state, milestone);
    let onset = onset(state);
    let first_response = find_first_response(state, onset);
    let earliest = find_early_warning(state, onset).or(onset);
    let time_of = |milestone| match assigned(milestone) {
        Some(entry) => Some(entry.occurred.at),
        None if milestone == Milestone::Responding => first_response,
        None => automatic_time(state, milestone, earliest),
    };
    Milestone::ALL.map(|milestone| {
        let entry = assigned(milestone);
        let at = if milestone == Milestone::Onset {
            onset
        } else {
            // An incident that is recorded afterwards is opened later than it was resolved.
            let is_in_order = |at: &Micros| {
                let mut later = Milestone::ALL
                    .into_iter()
                    .filter(|other| *other > milestone)
                    .filter_map(time_of);
                let start = if milestone < Milestone::Mitigated { earliest } else { onset };
                start.is_none_or(|start| start <= *at) && later.all(|later| *at <= later)
            };
            time_of(milestone).filter(|at| entry.is_some() || is_in_order(at))
        };
        let since = at.zip(onset).map(|(at, onset)| at.secs() - onset.secs());
        MilestoneTime {
            milestone,
            moment: entry.map(|entry| entry.id),
            at,
            since_onset_secs: since.filter(|_| milestone != Milestone::Onset),
        }
    })
}

pub(super) fn find_assigned_entry(state: &State, milestone: Milestone) -> Option<&TimelineEntry> {
    let id = state.milestones.get(&milestone).filter(|id| !state.is_retracted(**id))?;
    state.moments.get(id).map(AsRef::as_ref)
}

/// The last alert before the incident was opened, if the impact began only after that opening.
fn find_early_warning(state: &State, onset: Option<Micros>) -> Option<Micros> {
    let opened = state.incident.as_ref()?.opened.at;
    if onset? <= opened || state.is_first_edition() {
        return None;
    }
    let alerts = state
        .timeline_entries()
        .filter(|entry| entry.kind == TimelineEntryKind::Alert && !state.is_retracted(entry.id));
    alerts.map(|entry| entry.occurred.at).filter(|at| *at <= opened).max()
}

/// When the incident reached a milestone, unless its status has since gone back. It was detected by
/// its first alert since the onset.
fn automatic_time(state: &State, milestone: Milestone, onset: Option<Micros>) -> Option<Micros> {
    if milestone == Milestone::Detected {
        let alerts = state.moments.values().filter(|entry| {
            entry.kind == TimelineEntryKind::Alert && !state.is_retracted(entry.id)
        });
        let times = alerts
            .map(|entry| entry.occurred.at)
            .chain(state.find_fired_alert().map(|alert| alert.started));
        return times.filter(|at| onset.is_some_and(|onset| onset <= *at)).min();
    }
    state.lifecycle.iter().fold(None, |reached, entry| match (&entry.change, milestone) {
        _ if entry.milestone() == Some(milestone) => reached.or(Some(entry.at)),
        (LifecycleChange::Status(IncidentState::Investigating), Milestone::Mitigated)
        | (LifecycleChange::Status(_), Milestone::Resolved) => None,
        _ => reached,
    })
}

/// The response began when somebody opened the incident, first worked on one that a webhook opened,
/// or did something about it before that.
fn find_first_response(state: &State, onset: Option<Micros>) -> Option<Micros> {
    let incident = state.incident.as_ref()?;
    let first_write = if incident.labels.contains_key(WEBHOOK_LABEL) {
        find_first_manual_write(state)
    } else {
        Some(incident.opened.at)
    };
    let actions = state.actions.values().filter_map(|action| Some(action.done.as_ref()?.at));
    actions.filter(|at| Some(*at) > onset).chain(first_write).min()
}

/// Lists the milestones that the incident has passed but that have no time.
pub fn missing_milestones(state: &State) -> Vec<Milestone> {
    let Some(incident) = &state.incident else { return Vec::new() };
    let reached = match incident.state {
        _ if incident.closed.is_some() => Milestone::Resolved,
        IncidentState::Resolved => Milestone::Resolved,
        IncidentState::Mitigated => Milestone::Mitigated,
        IncidentState::Investigating => return Vec::new(),
    };
    milestone_times(state)
        .into_iter()
        .filter(|time| time.milestone <= reached && time.at.is_none())
        .map(|time| time.milestone)
        .collect()
}

/// Whether the status is still "Investigating", although the root cause is marked and an action was
/// recorded as done since that status was set. It is false while an alert may fire.
pub fn may_be_mitigated(state: &State) -> bool {
    let Some(incident) = &state.incident else { return false };
    let actions = super::list_done_actions(state);
    let mut done = actions.iter().filter_map(|action| action.done.as_ref());
    incident.state == IncidentState::Investigating
        && incident.closed.is_none()
        && state.past_onset().is_none()
        && super::root_cause(state).is_some()
        && done.any(|done| done.recorded.at >= incident.state_since)
        && !state.may_alerts_fire()
}

/// When the incident began, if recorded.
pub fn onset(state: &State) -> Option<Micros> {
    let assigned = find_assigned_entry(state, Milestone::Onset).map(|entry| entry.occurred.at);
    assigned.or_else(|| state.incident.as_ref()?.onset)
}

impl State {
    /// When the incident began, if it is resolved or closed.
    pub fn past_onset(&self) -> Option<Micros> {
        self.is_over().then(|| incident_start(self))
    }

    /// Makes the times of day that are typed into any field refer to this incident.
    pub fn anchor_times(&self, times: TimeContext) -> TimeContext {
        let onset = incident_start(self);
        times.with_incident_day(self.past_onset()).with_onset(Some(onset))
    }
}
