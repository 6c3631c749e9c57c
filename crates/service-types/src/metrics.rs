//! The metric browser: which metrics and labels a source has in a time range.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MetricSearch {
    /// Words that must all occur in the name or the help text.
    pub text: String,
    /// Lists this metric's labels instead of searching.
    pub metric: String,
    /// Times as the user typed them.
    pub from: String,
    pub to: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MetricListing {
    /// The first metrics, or the first labels of one metric.
    pub entries: Vec<MetricEntry>,
    pub total: usize,
}

/// A metric or a label.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MetricEntry {
    pub name: String,
    /// A metric's type and help text, such as `counter: Requests served`; may be empty.
    pub help: String,
    /// A label's first values.
    pub values: Vec<String>,
    pub total_values: usize,
}
