//! The watch: a periodically repeated query whose latest value all members see.

use super::Stamp;
use crate::id::EvidenceId;
use evidence::reading::{Headline, Outcome, Reason};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// Limits the readings in the state. The ledger keeps all of them.
pub(crate) const MAX_WATCH_READINGS: usize = 240;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watch {
    /// The run whose query is repeated.
    pub evidence: EvidenceId,
    pub every_secs: u32,
    pub pinned: Stamp,
    /// The latest readings, oldest first.
    pub readings: Vec<WatchReading>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchReading {
    /// When the request was sent.
    pub executed_at: Micros,
    pub outcome: Outcome,
    pub headline: Headline,
    /// Why the query gave no result, if it did not.
    pub reason: Option<Reason>,
}
