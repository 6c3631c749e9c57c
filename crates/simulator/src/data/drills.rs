//! Faults unrelated to the convoy. Each affects one broker for half an hour on 1 September, after a
//! healthy hour.
//!
//! Each slows a different request stage, so that analyses can be tested on several failure modes.

use super::cluster::Broker;
use super::time::sep;

/// What is wrong with a broker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// Handlers wait for the disk: local time.
    SlowDisk,
    /// A follower elsewhere is slow: remote time of Produce.
    SlowFollower,
    /// The client listener's network threads are saturated: response queue time of Produce.
    StarvedProcessors,
}

/// First sample of the healthy hour.
pub const START: i64 = sep(1, 9, 0);
/// Last sample of the last fault.
pub const END: i64 = sep(1, 11, 30);

/// Broker ID, fault and start time. Each lasts half an hour.
const DRILLS: [(u32, Fault, i64); 3] = [
    (2, Fault::SlowDisk, sep(1, 10, 0)),
    (3, Fault::SlowFollower, sep(1, 10, 30)),
    (4, Fault::StarvedProcessors, sep(1, 11, 0)),
];

/// Returns the fault that affects `broker` at `at`, if any.
pub fn fault(broker: &Broker, at: i64) -> Option<Fault> {
    DRILLS
        .into_iter()
        .find(|(id, _, from)| *id == broker.id && (*from..from + 1_800).contains(&at))
        .map(|(_, fault, _)| fault)
}

/// Returns a request stage's p99 in milliseconds under `fault`; `None` if unaffected.
pub(crate) fn stage_p99_ms(fault: Fault, request: &str, stage: &str) -> Option<f64> {
    Some(match (fault, request, stage) {
        (Fault::SlowDisk, _, "local") => 540.0,
        // Slow handlers cause some queueing as a side effect.
        (Fault::SlowDisk, _, "requestqueue") => 12.0,
        (Fault::SlowDisk, "Produce", "total") => 610.0,
        (Fault::SlowFollower, "Produce", "remote") => 2_700.0,
        (Fault::SlowFollower, "Produce", "total") => 2_750.0,
        (Fault::StarvedProcessors, "Produce", "responsequeue") => 1_020.0,
        (Fault::StarvedProcessors, "Produce", "total") => 1_090.0,
        _ => return None,
    })
}
