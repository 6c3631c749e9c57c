//! Shared steps of the analyses that query a source for metrics.

use crate::framework::registry::{Source, refuse};
use evidence::query::promql;
use evidence::reading::Reason;
use service_types::error::ApiError;

/// The operation named in refusals.
pub const QUERY_METRICS: &str = "query the metrics";

/// The matchers of the field "Only series with", without braces around them.
pub fn parse_matchers(text: &str) -> Result<&str, ApiError> {
    let text = text.trim();
    let series =
        text.strip_prefix('{').and_then(|text| text.strip_suffix('}')).unwrap_or(text).trim();
    if series.is_empty() || promql::are_matchers(series) {
        return Ok(series);
    }
    let why = format!("\"{series}\" is not a list of label matchers");
    Err(refuse(
        QUERY_METRICS,
        why,
        "Write labels with their values as in PromQL: cluster=\"prod\".",
    ))
}

pub fn refuse_failed_lookup(source: &dyn Source, reason: Reason) -> ApiError {
    let why = [reason.what, reason.detail]
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join(": ");
    let why = format!("{} did not say which metrics it has: {why}", source.name());
    refuse(QUERY_METRICS, why, &reason.todo)
}
