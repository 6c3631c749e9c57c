//! How long an incident lasted, as its header and the list of incidents give it.

use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::length::{Length, measure_impact};
use ledger::rules::{find_key_times, incident_start, state_since};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedDuration {
    /// Such as `Impact lasted`.
    pub label: String,
    /// Such as `about 6 min`.
    pub length: String,
}

/// The report's length of the impact, or else the time to the fix. `None` while the incident is being
/// investigated, and if neither is known.
pub fn find_duration(state: &State) -> Option<StatedDuration> {
    let incident = state.incident.as_ref()?;
    if incident.state == IncidentState::Investigating && incident.closed.is_none() {
        return None;
    }
    let (label, length) = match measure_impact(state) {
        Some(length) => ("Impact lasted", length),
        None => {
            let fix = find_key_times(state).fix.filter(|fix| Some(*fix) <= state_since(state))?;
            ("Time to mitigate", Length::between(state, incident_start(state), fix)?)
        }
    };
    Some(StatedDuration { label: label.to_owned(), length: length.format() })
}
