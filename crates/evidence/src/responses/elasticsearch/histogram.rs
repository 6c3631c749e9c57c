//! Counts all matches of a search over time, in the request that fetches its first hits.

use crate::formats::json::Json;
use crate::query::{Query, QuerySpec};
use crate::reading::{Data, Reading, Total};
use crate::time::{Micros, Window, default_step};
use serde::Deserialize;
use serde_json::{Value, json};

/// The name of the aggregation.
pub const AGGREGATION: &str = "inquest_histogram";
const MAX_BUCKETS: u32 = 100;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchHistogram {
    pub interval_secs: u32,
    /// The start and count of each bucket. A partial response omits buckets without matches,
    /// because their count is unknown.
    pub buckets: Vec<(Micros, u64)>,
}

/// Adds the aggregation to a request that lists documents and has no aggregations of its own.
pub fn add_to_request(body: &mut Value, query: &Query) {
    let (Some(body), Some(field)) = (body.as_object_mut(), find_time_field(query)) else { return };
    // An aggregation would also count the documents that these keys remove from the hits.
    let conflicts = ["aggs", "aggregations", "post_filter", "collapse"];
    if body.get("size") == Some(&json!(0)) || conflicts.iter().any(|key| body.contains_key(*key)) {
        return;
    }
    let histogram = count_per(field, choose_interval(query.window));
    body.insert("aggs".to_owned(), json!({ AGGREGATION: histogram }));
}

/// Removes the aggregation from a request, and returns whether it was there.
pub fn remove_from_request(body: &mut Value) -> bool {
    let Some(body) = body.as_object_mut() else { return false };
    let Some(Value::Object(aggregations)) = body.get_mut("aggs") else { return false };
    let was_present = aggregations.shift_remove(AGGREGATION).is_some();
    if was_present && aggregations.is_empty() {
        body.shift_remove("aggs");
    }
    was_present
}

/// A date histogram without empty buckets.
pub fn count_per(time_field: &str, interval_secs: u32) -> Value {
    let interval = format!("{interval_secs}s");
    json!({
        "date_histogram": { "field": time_field, "fixed_interval": interval, "min_doc_count": 1 }
    })
}

/// Reads the aggregation. Without it, the hits are counted if they are all the matches.
pub fn read(query: &Query, reading: &Reading, body: &[u8]) -> Option<MatchHistogram> {
    find_time_field(query)?;
    let counts = read_buckets(body).or_else(|| list_hit_times(&reading.data))?;
    let interval_secs = choose_interval(query.window);
    let interval = i64::from(interval_secs);
    let position = |at: Micros| at.secs().div_euclid(interval);
    let sum_bucket = |bucket: i64| {
        let within = counts.iter().filter(|(at, _)| position(*at) == bucket);
        let count = within.map(|(_, count)| *count).fold(0, u64::saturating_add);
        (Micros::from_secs(bucket * interval), count)
    };
    let is_complete = reading.missing.is_empty() && reading.truncated.is_none();
    let buckets = (position(query.window.start)..=position(query.window.end))
        .map(sum_bucket)
        .filter(|(_, count)| is_complete || *count > 0)
        .collect();
    Some(MatchHistogram { interval_secs, buckets })
}

/// The number of matches that the aggregation counted, if the response has it.
pub(super) fn sum_buckets(response: &Json) -> Option<u64> {
    let buckets = response.get("aggregations")?.get(AGGREGATION)?.get("buckets")?.items();
    buckets.iter().try_fold(0_u64, |sum, bucket| sum.checked_add(bucket.get("doc_count")?.count()?))
}

fn find_time_field(query: &Query) -> Option<&str> {
    match &query.ask {
        QuerySpec::QueryDsl { time_field, .. } | QuerySpec::QueryString { time_field, .. } => {
            Some(time_field.as_str()).filter(|field| !field.is_empty())
        }
        _ => None,
    }
}

/// The width of a bar, in seconds.
pub fn choose_interval(window: Window) -> u32 {
    default_step(window, MAX_BUCKETS)
}

fn read_buckets(body: &[u8]) -> Option<Vec<(Micros, u64)>> {
    /// Leaves out the hits, whose tree would take many times the size of the response.
    #[derive(Deserialize)]
    struct Response {
        aggregations: Value,
    }
    let Response { aggregations } = serde_json::from_slice(body).ok()?;
    let buckets = aggregations.get(AGGREGATION)?.get("buckets")?.as_array()?;
    let read_bucket = |bucket: &Value| {
        let at = Micros(bucket.get("key")?.as_i64()?.checked_mul(1_000)?);
        Some((at, bucket.get("doc_count")?.as_u64()?))
    };
    buckets.iter().map(read_bucket).collect()
}

fn list_hit_times(data: &Data) -> Option<Vec<(Micros, u64)>> {
    match data {
        Data::Lines { total: Total::Exact(total), lines } if *total == lines.len() as u64 => {
            lines.iter().map(|line| Some((line.at?, 1))).collect()
        }
        _ => None,
    }
}
