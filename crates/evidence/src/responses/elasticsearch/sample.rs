//! Samples documents evenly over time, in two groups that are sampled apart.

use super::{histogram, hits};
use crate::formats::json::{self, Json};
use crate::reading::Line;
use crate::time::{Window, default_step};
use serde_json::{Value, json};

pub(super) const SELECTED: &str = "inquest_selected";
pub(super) const OTHERS: &str = "inquest_others";
/// The field from which a document's random score is computed. An index may have it disabled.
pub const SEED_FIELD: &str = "_seq_no";
const MAX_SLICES: u32 = 25;
/// The default of `index.max_inner_result_window`.
const MAX_HITS_PER_SLICE: u32 = 100;

/// A random part of the documents in a span of time.
#[derive(Clone, Debug)]
pub struct Slice {
    /// How many documents `lines` stand for.
    pub count: u64,
    pub lines: Vec<Line>,
}

/// A body that samples the matches of `query`. Those that also match `selection` are sampled apart
/// and more densely, so that they are not missed if they are rare.
pub fn build_request(
    query: &Value,
    selection: Option<&Value>,
    time_field: &str,
    window: Window,
) -> Value {
    let sample = |filter: &Value, size: u32| {
        let mut slices = histogram::count_per(time_field, default_step(window, MAX_SLICES));
        if let Some(slices) = slices.as_object_mut() {
            slices.insert("aggs".to_owned(), json!({ "lines": { "top_hits": { "size": size } } }));
        }
        json!({ "filter": filter, "aggs": { "slices": slices } })
    };
    let aggregations = match selection {
        Some(selection) => json!({
            SELECTED: sample(selection, MAX_HITS_PER_SLICE),
            OTHERS: sample(&json!({ "bool": { "must_not": [selection] } }), MAX_HITS_PER_SLICE / 2),
        }),
        None => json!({ OTHERS: sample(&json!({ "match_all": {} }), MAX_HITS_PER_SLICE) }),
    };
    json!({
        "query": shuffle(query),
        "size": 0,
        "track_total_hits": true,
        "aggs": aggregations,
    })
}

/// Scores the matches at random, and the same documents alike each time. Hits are those with the
/// highest scores.
pub fn shuffle(query: &Value) -> Value {
    let random = build_seed();
    json!({ "function_score": { "query": query, "random_score": random, "boost_mode": "replace" } })
}

fn build_seed() -> Value {
    json!({ "seed": 1, "field": SEED_FIELD })
}

/// Makes each [shuffled](shuffle) query of a request work without [`SEED_FIELD`], and returns whether
/// there was one. The sample is still random, but differs from run to run.
pub fn remove_seed(request: &mut Value) -> bool {
    if let Some(random) = request.get_mut("random_score").filter(|random| **random == build_seed())
    {
        *random = json!({});
        return true;
    }
    let mut has_removed = false;
    let visit = |part: &mut Value| has_removed |= remove_seed(part);
    match request {
        Value::Object(members) => members.values_mut().for_each(visit),
        Value::Array(items) => items.iter_mut().for_each(visit),
        _ => {}
    }
    has_removed
}

/// Sets an option of the hits in each slice of a request from [`build_request`].
pub fn edit_hits(body: &mut Value, key: &str, value: &Value) {
    for group in [SELECTED, OTHERS] {
        let hits = body.pointer_mut(&format!("/aggs/{group}/aggs/slices/aggs/lines/top_hits"));
        if let Some(hits) = hits.and_then(Value::as_object_mut) {
            hits.insert(key.to_owned(), value.clone());
        }
    }
}

/// The slices of the selection and of the other documents.
pub fn read(body: &[u8], time_field: &str) -> Option<[Vec<Slice>; 2]> {
    let response = json::parse(body).ok()?;
    let read_slice = |bucket: &Json| {
        let lines = hits::documents(bucket.at(&["lines", "hits", "hits"])?.items(), time_field);
        Some(Slice { count: bucket.get("doc_count")?.count()?, lines })
    };
    let read_group = |name: &str| {
        let buckets = response.at(&["aggregations", name, "slices", "buckets"]);
        buckets.map_or(&[] as &[_], Json::items).iter().map(read_slice).collect::<Option<_>>()
    };
    Some([read_group(SELECTED)?, read_group(OTHERS)?])
}
