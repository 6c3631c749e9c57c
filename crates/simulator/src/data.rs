//! Generates the metrics and logs of the lock convoy incident from a fixed seed.
//!
//! The generator uses no clock, randomness or I/O, so recordings made from it can be compared byte
//! for byte on any machine. Numbers from the incident report are constants; [`noise`] fills in the
//! rest. The crate's README lists which is which.

pub mod cluster;
pub(crate) mod convoy;
pub mod drills;
pub mod logs;
pub mod metrics;
pub mod noise;
pub mod time;

use std::ops::{Range, RangeInclusive};
use std::sync::Arc;

use crate::drill::Drill;
use crate::store::{
    AlertRule, Document, IndexFamily, Labels, LogStore, Metadata, MetricStore, Sample,
};

/// The metrics and logs of one scene.
#[derive(Clone)]
pub struct Stores {
    pub metrics: Arc<dyn MetricStore>,
    pub logs: Arc<dyn LogStore>,
}

impl Stores {
    /// A scene without data.
    pub fn empty() -> Self {
        Self { metrics: Arc::new(Empty), logs: Arc::new(Empty) }
    }

    /// The lock convoy of September 2026.
    pub(crate) fn of_convoy() -> Self {
        let metrics = metrics::of_convoy();
        let logs = logs::of_convoy();
        Self { metrics, logs }
    }

    /// The cluster before, during and after a drill.
    pub fn of_drill(drill: &Drill) -> Self {
        let metrics = metrics::of_drill(drill);
        let logs = logs::of_drill(drill);
        Self { metrics, logs }
    }
}

struct Empty;

impl MetricStore for Empty {
    fn series(&self) -> &[Labels] {
        &[]
    }

    fn read(&self, _: usize, _: RangeInclusive<i64>, _: &mut Vec<Sample>) {}

    fn read_latest(&self, _: usize, _: RangeInclusive<i64>) -> Option<Sample> {
        None
    }

    fn find_next_scrape(&self, _: i64) -> i64 {
        i64::MAX
    }

    fn metadata(&self) -> &[Metadata] {
        &[]
    }

    fn rules(&self) -> &[AlertRule] {
        &[]
    }
}

impl LogStore for Empty {
    fn families(&self) -> &[IndexFamily] {
        &[]
    }

    fn days(&self) -> Range<i64> {
        0..0
    }

    fn read(&self, _: &str, _: i64, _: i64) -> Arc<[Document]> {
        Arc::default()
    }
}
