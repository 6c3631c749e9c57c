//! The Kafka analyses. They select and load stored evidence for the calculations in
//! [`kafka`].
//!
//! Parsing, arithmetic and thresholds belong there, and whatever needs an incident's state belongs
//! here. It may import the crates `file-readers`, `analysis-base` and `scan`. Start at [`leadership`].
//!
//! | Module | Job |
//! |---|---|
//! | [`leadership`] | Says which broker leads how many partitions, and which is lost or blocked |
//! | [`placement`] | Lists the partitions of each leader, with their moves, writes and lag |
//! | [`request_path`] | Finds the stage in which requests spend their time |
//! | [`consumer_groups`] | Explains the lag of consumer groups |
//! | [`answers`] | Adds the clear results of those analyses to the list of leads |
//! | [`clusters`] | Keeps the clusters of one source apart |

pub mod answers;
pub mod clusters;
pub mod consumer_groups;
pub mod leadership;
pub mod placement;
pub mod request_path;
#[cfg(test)]
mod test_store;

pub use clusters::list_undecided_labels;

use analysis::framework::metric_lookup::refuse_failed_lookup;
use analysis::framework::registry::{Lookup, Source};
use service_types::error::ApiError;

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
