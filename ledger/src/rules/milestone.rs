//! Computes the times of incident milestones.

use crate::event::{IncidentState, Milestone};
use crate::id::MomentId;
use crate::state::State;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MilestoneTime {
    pub milestone: Milestone,
    /// The timeline entry assigned to the milestone.
    pub moment: Option<MomentId>,
    /// Without an entry, the onset milestone falls back to the incident's onset.
    pub at: Option<Micros>,
    /// `None` for the onset itself, or if either time is unknown.
    pub since_onset_secs: Option<i64>,
}

/// When the incident entered its current state: the matching milestone if assigned, otherwise the
/// recorded state change.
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
    Some(assigned.unwrap_or(incident.state_since))
}

/// Returns all milestones in order, ignoring retracted entries.
pub fn milestone_times(state: &State) -> [MilestoneTime; 5] {
    let incident_onset = state.incident.as_ref().and_then(|incident| incident.onset);
    let assigned = |milestone: Milestone| {
        let id = state
            .milestones
            .get(&milestone)
            .filter(|id| !state.fallen.contains_key(&(**id).into()))?;
        state.moments.get(id)
    };
    let onset = assigned(Milestone::Onset).map(|moment| moment.occurred.at).or(incident_onset);
    Milestone::ALL.map(|milestone| {
        let moment = assigned(milestone);
        let at = if milestone == Milestone::Onset {
            onset
        } else {
            moment.map(|moment| moment.occurred.at)
        };
        let since = at.zip(onset).map(|(at, onset)| at.secs() - onset.secs());
        MilestoneTime {
            milestone,
            moment: moment.map(|moment| moment.id),
            at,
            since_onset_secs: since.filter(|_| milestone != Milestone::Onset),
        }
    })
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
