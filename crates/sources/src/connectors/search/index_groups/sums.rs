//! Adds up the responses to one aggregation from groups of indices that share no line.

use super::find_inner;
use evidence::responses::elasticsearch::fields::OMITTED;
use evidence::responses::elasticsearch::uncounted::RESPONSES;
use serde_json::{Map, Value, json};
use std::cmp::Reverse;

const OTHER_LINES: &str = "sum_other_doc_count";
const ERROR_BOUND: &str = "doc_count_error_upper_bound";

/// Whether any value was counted.
pub(super) fn has_buckets(response: &Value) -> bool {
    let mut all = response.get("aggregations").and_then(Value::as_object).into_iter().flatten();
    all.any(|(name, result)| name != OMITTED && !list_buckets(result).is_empty())
}

/// The response to `request` from all groups. It is incomplete if any of theirs is.
pub(super) fn add_up(request: &Value, responses: Vec<Value>) -> Option<Value> {
    let is_incomplete = |response: &&Value| {
        let count = |name: &str| read_count(response, &format!("/_shards/{name}"));
        response.get("timed_out") == Some(&json!(true)) || count("successful") < count("total")
    };
    let mut sum = responses.iter().find(is_incomplete).or(responses.first())?.clone();
    *sum.pointer_mut("/hits/total/value")? = json!(add_counts(&responses, "/hits/total/value"));
    let results: Vec<_> =
        responses.iter().filter_map(|response| response.get("aggregations")).collect();
    let mut aggregations = add_inner(request, &results);
    let omitted: Vec<_> = results.iter().filter_map(|result| result.get(OMITTED)).collect();
    if !omitted.is_empty() {
        let indices = omitted.iter().filter_map(|part| part.get("indices")).flat_map(list_buckets);
        let count = add_counts(omitted.iter().copied(), "/doc_count");
        let indices = json!({ "buckets": indices.collect::<Vec<_>>() });
        aggregations.insert(OMITTED.to_owned(), json!({ "doc_count": count, "indices": indices }));
    }
    let parts = sum.as_object_mut()?;
    parts.insert("aggregations".to_owned(), Value::Object(aggregations));
    parts.insert(RESPONSES.to_owned(), Value::Array(responses));
    Some(sum)
}

/// The sum of the aggregation within `outer`, by its name. Each of `parents` has one group's result.
fn add_inner(outer: &Value, parents: &[&Value]) -> Map<String, Value> {
    let add = |(name, definition): (&String, &Value)| {
        let results: Vec<_> = parents.iter().filter_map(|parent| parent.get(name)).collect();
        Some((name.clone(), add_results(definition, &results)?))
    };
    find_inner(outer).and_then(add).into_iter().collect()
}

/// Adds up terms or a histogram. Percentiles come from one group only.
fn add_results(definition: &Value, results: &[&Value]) -> Option<Value> {
    let mut sum = results.first()?.as_object()?.clone();
    if !sum.contains_key("buckets") {
        return Some(Value::Object(sum));
    }
    let mut all: Vec<_> = results.iter().copied().flat_map(list_buckets).collect();
    all.sort_by_cached_key(|bucket| name_bucket(bucket));
    let same_keys = all.chunk_by(|left, right| name_bucket(left) == name_bucket(right));
    let mut buckets: Vec<_> = same_keys.filter_map(|same| add_buckets(definition, same)).collect();
    if let Some(size) = definition.pointer("/terms/size").and_then(Value::as_u64) {
        buckets.sort_by_key(|bucket| Reverse(read_count(bucket, "/doc_count")));
        let rest = buckets.split_off(buckets.len().min(size.try_into().ok()?));
        let others = add_counts(results.iter().copied(), &format!("/{OTHER_LINES}"));
        sum.insert(
            OTHER_LINES.to_owned(),
            json!(others.saturating_add(add_counts(&rest, "/doc_count"))),
        );
        let bounds = results.iter().map(|result| find_error_bound(result, &buckets));
        sum.insert(ERROR_BOUND.to_owned(), json!(bounds.fold(0, u64::saturating_add)));
    } else {
        buckets.sort_by_key(|bucket| bucket.get("key").and_then(Value::as_i64));
    }
    sum.insert("buckets".to_owned(), Value::Array(buckets));
    Some(Value::Object(sum))
}

fn add_buckets(definition: &Value, same: &[&Value]) -> Option<Value> {
    // A search for `200` finds all of them, but one for `200.0` would miss the keyword.
    let plainest = same.iter().min_by_key(|bucket| bucket.get("key").is_some_and(Value::is_f64));
    let mut sum = plainest?.as_object()?.clone();
    sum.insert("doc_count".to_owned(), json!(add_counts(same.iter().copied(), "/doc_count")));
    sum.extend(add_inner(definition, same));
    Some(Value::Object(sum))
}

/// How many lines of a `listed` value the group may have left out. If its own list was cut and lacks
/// the value, that can be as many as its rarest value has.
fn find_error_bound(result: &Value, listed: &[Value]) -> u64 {
    let own = list_buckets(result);
    let is_cut = read_count(result, &format!("/{OTHER_LINES}")) > 0;
    let is_lacking =
        |bucket: &Value| own.iter().all(|known| name_bucket(known) != name_bucket(bucket));
    let rarest = own.last().filter(|_| is_cut && listed.iter().any(is_lacking));
    read_count(result, &format!("/{ERROR_BOUND}")).saturating_add(add_counts(rarest, "/doc_count"))
}

fn list_buckets(result: &Value) -> &[Value] {
    result.get("buckets").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default()
}

/// The numbers 200 and 200.0 and the keyword `200` have the same name.
fn name_bucket(bucket: &Value) -> Option<String> {
    let key = bucket.get("key_as_string").or(bucket.get("key"))?;
    let write_number = || key.to_string().trim_end_matches(".0").to_owned();
    Some(key.as_str().map_or_else(write_number, str::to_owned))
}

fn read_count(value: &Value, pointer: &str) -> u64 {
    value.pointer(pointer).and_then(Value::as_u64).unwrap_or(0)
}

fn add_counts<'a>(values: impl IntoIterator<Item = &'a Value>, pointer: &str) -> u64 {
    values.into_iter().map(|value| read_count(value, pointer)).fold(0, u64::saturating_add)
}
