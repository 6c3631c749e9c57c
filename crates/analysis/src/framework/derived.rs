//! Lets the catalog use a figure that exporters report in several forms, such as a share or a counter.
//!
//! The readers of one kind of system know those forms, so the scan need not.

use kafka::HandlerIdleMetric;
use serde::Deserialize;

/// A figure, as the catalog names it.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Derivation {
    /// The idle share of Kafka's request handlers.
    HandlerIdle,
}

/// The metric from which a source gives such a figure.
#[derive(Clone, Debug)]
pub struct DerivedMetric(HandlerIdleMetric);

impl Derivation {
    /// The most precise one among the names of a source's metrics.
    pub fn choose_metric<'a>(self, names: impl Iterator<Item = &'a str>) -> Option<DerivedMetric> {
        match self {
            Self::HandlerIdle => HandlerIdleMetric::choose(names).map(DerivedMetric),
        }
    }
}

impl DerivedMetric {
    pub fn name(&self) -> &str {
        self.0.name()
    }

    /// The matcher that selects the figure among the metric's series. It may be empty.
    pub fn write_matcher(&self) -> String {
        self.0.write_matcher()
    }

    /// PromQL for the figure of the series of `selector`, whose current values `latest` gives.
    pub fn write_figure(&self, selector: &str, latest: &str, range_secs: i64) -> String {
        self.0.write_share(selector, latest, range_secs)
    }
}
