//! The Kafka analyses. They select and load stored evidence for the calculations in
//! [`evidence::kafka`].
//!
//! Parsing and arithmetic belong there, and whatever needs an incident's state belongs here.

pub mod answers;
pub(crate) mod clusters;
pub mod consumer_groups;
pub mod leadership;
pub mod request_path;
pub(crate) mod scope;
#[cfg(test)]
mod test_store;

pub use clusters::list_undecided_labels;

use crate::framework::metric_lookup::refuse_failed_lookup;
use crate::framework::registry::{Lookup, Source};
use api::error::ApiError;

/// Metric names are looked up this far before the window, so that an exporter that has stopped is
/// still found.
pub const NAME_LOOK_BACK_SECS: i64 = 86_400;
/// Matches the names of the metrics that these analyses may use.
pub const METRIC_PATTERN: &str = "(?i:.*kafka.*)";

/// The names of the Kafka metrics that a lookup covers.
async fn list_metric_names(
    source: &dyn Source,
    lookup: Lookup<'_>,
) -> Result<Vec<String>, ApiError> {
    let names = source.list_metrics(lookup.looking_back(NAME_LOOK_BACK_SECS), METRIC_PATTERN);
    let mut names = names.await.map_err(|reason| refuse_failed_lookup(source, reason))?;
    names.retain(|name| name.to_ascii_lowercase().contains("kafka"));
    Ok(names)
}
