//! The time a page shows, if that is not now.

use evidence::time::Micros;
use ledger::history::fell_since;
use ledger::id::AnyId;
use ledger::state::State;
use serde::{Deserialize, Serialize};

/// A page that shows what was believed at a time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AsOf {
    /// The time; never before the incident was opened.
    pub at: Micros,
    /// What stands on it and is known today to have fallen.
    pub fell_since: Vec<AnyId>,
}

impl AsOf {
    /// As of a time, with the state then and now.
    pub fn new(at: Micros, then: &State, now: &State) -> Self {
        let opened = now.incident.as_ref().map_or(at, |incident| incident.opened.at);
        Self { at: at.max(opened), fell_since: fell_since(then, now) }
    }
}

/// Where a log ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnd {
    /// The seq of the last event.
    pub seq: u64,
    /// When it was recorded.
    pub at: Micros,
}
