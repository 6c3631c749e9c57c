//! What the two servers read. They know nothing else about the cluster.

mod bounded;
mod logs;

use std::ops::RangeInclusive;
use std::sync::Arc;

pub use bounded::{Bounded, Windows};
pub(crate) use logs::{DAY_MS, name_index};
pub use logs::{Document, IndexFamily, LogStore, Scalar, TIME_FIELD};

/// The name and value of each label of a series, sorted by name. It includes `__name__`, and no
/// value is empty.
pub type Labels = Vec<Label>;
pub type Label = (Arc<str>, Arc<str>);

/// The value of a label, which is empty if the series lacks it.
pub fn read_label<'a>(labels: &'a [Label], name: &str) -> &'a str {
    labels.iter().find(|(label, _)| **label == *name).map_or("", |(_, value)| value)
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sample {
    /// Milliseconds since 1970.
    pub at_ms: i64,
    pub value: f64,
}

/// What an exporter says about a metric.
#[derive(Clone, Debug)]
pub struct Metadata {
    pub name: &'static str,
    /// A type of the exposition format, such as `gauge`.
    pub kind: &'static str,
    pub help: &'static str,
}

/// An alerting rule. Its alerts are among the series, as `ALERTS`.
#[derive(Clone, Debug)]
pub struct AlertRule {
    pub name: &'static str,
    pub expression: &'static str,
    /// The rule's `for`.
    pub pending_secs: i64,
    pub labels: &'static [(&'static str, &'static str)],
    pub annotations: &'static [(&'static str, &'static str)],
}

/// Series whose samples are computed when they are read. A series is known by its position.
pub trait MetricStore: Send + Sync {
    /// Every series, in the order of its labels, so that the series of one metric are adjacent.
    fn series(&self) -> &[Labels];

    /// Appends the samples of a series that lie in `window_ms`, oldest first. The cost depends on the
    /// number of those samples only.
    fn read(&self, series: usize, window_ms: RangeInclusive<i64>, samples: &mut Vec<Sample>);

    /// The newest sample of a series in `window_ms`.
    fn read_latest(&self, series: usize, window_ms: RangeInclusive<i64>) -> Option<Sample>;

    /// A time after `after_ms`. No series has a sample between the two.
    fn find_next_scrape(&self, after_ms: i64) -> i64;

    fn metadata(&self) -> &[Metadata];

    fn rules(&self) -> &[AlertRule];
}

/// A store as one request sees it.
pub struct Snapshot<Store: ?Sized> {
    pub store: Arc<Store>,
    /// The server's clock. It must hide whatever the store has after this time.
    pub now_ms: i64,
}

/// Takes a snapshot for each request.
pub type Snapshots<Store> = Arc<dyn Fn() -> Snapshot<Store> + Send + Sync>;
