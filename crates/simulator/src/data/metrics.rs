//! The series of both scenes. Their samples are computed when they are read.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `model` | The state of the cluster at any time, for each scene |
//! | `families` | The metrics, which derive from a model |
//! | `catalog`, `schedule` | The store that holds the series, and the times of their samples |
//! | `sparse` | The part of the lock convoy that the lab loads |

mod catalog;
mod families;
pub(super) mod model;
mod schedule;
mod sparse;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use catalog::Generated;
use model::{ConvoyModel, DrillModel};

use crate::drill::{ALERT_RULE, Drill};
use crate::export;
use crate::store::{Bounded, MetricStore};

/// The lock convoy, with a sample each minute until 2026-09-11 12:00 UTC.
pub(crate) fn of_convoy() -> Arc<dyn MetricStore> {
    Arc::new(Generated::new(|| ConvoyModel, families::add_to_convoy, &[]))
}

/// A drill, with a sample every 15 seconds from two weeks before the page. It never ends.
pub fn of_drill(drill: &Drill) -> Arc<dyn MetricStore> {
    let drill = drill.clone();
    Arc::new(Generated::new(|| DrillModel::new(drill), families::add_to_drill, &[ALERT_RULE]))
}

/// The samples of the lock convoy that the lab loads. `tools/lab/README.md` lists their times.
pub fn of_lab() -> Bounded {
    let sparse = sparse::Sparse::new();
    Bounded::per_series(of_convoy(), |labels| sparse.choose(labels).clone())
}

/// Writes [`of_lab`] as OpenMetrics text of just under 60 MB, which ends with `# EOF`.
pub fn openmetrics() -> String {
    export::openmetrics(&of_lab(), i64::MIN..=i64::MAX)
}
