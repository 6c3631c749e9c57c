//! Builds measurements and evidence for unit tests.

use super::Index;
use claims::measurement::{Measurement, extract};
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use serde_json::json;
use std::sync::Arc;

/// The first measurement of a text.
pub(super) fn measure(text: &str) -> Measurement {
    extract(text, &[]).measurements.remove(0)
}

/// A series for each pod, with a sample each minute from 12:00 UTC.
pub(super) fn index_series(metric: &str, pods: &[(&str, &[f64])]) -> Arc<Index> {
    const NOON: i64 = 1_798_200_000;
    let to_series = |(pod, values): &(&str, &[f64])| {
        let points = (0..)
            .zip(*values)
            .map(|(minute, value)| json!([NOON + 60 * minute, value.to_string()]));
        json!({"metric": {"pod": pod}, "values": points.collect::<Vec<_>>()})
    };
    let result: Vec<_> = pods.iter().map(to_series).collect();
    let body = json!({"status": "success", "data": {"resultType": "matrix", "result": result}});
    let query = Query {
        ask: QuerySpec::promql_range(metric, 60),
        window: Window { start: Micros::from_secs(NOON), end: Micros::from_secs(NOON + 600) },
    };
    let body = body.to_string();
    let reading =
        sources::parse_response(&query, 200, "application/json", body.as_bytes(), usize::MAX);
    Arc::new(Index::of_result(EvidenceId(1), &query, &reading, None))
}
