//! Viewing an incident's past state.

use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::state::State;
use ledger::replay::history::retracted_since;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AsOf {
    /// Never earlier than the opening of the incident.
    pub at: Micros,
    /// Claims that were active at that time and have since been retracted.
    pub fell_since: Vec<AnyId>,
}

impl AsOf {
    pub fn new(at: Micros, then: &State, now: &State) -> Self {
        let opened = now.incident.as_ref().map_or(at, |incident| incident.opened.at);
        Self { at: at.max(opened), fell_since: retracted_since(then, now) }
    }
}

/// The sequence number and time of the latest event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnd {
    pub seq: u64,
    pub at: Micros,
}
