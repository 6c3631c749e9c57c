//! Finds the lines that a count by a field has lost.
//!
//! If indices map the field differently, the source may drop the buckets of some without an error. So
//! each `terms` aggregation is sent with a count of the lines that lack its field. Its buckets, its
//! other lines and that count must then total at least the lines that it was given.

use crate::display::format_count;
use crate::formats::json::Json;
use serde_json::{Map, Value, json};

/// The key under which a sum of several responses keeps them as they arrived.
pub const RESPONSES: &str = "inquest_responses";
/// Followed by the name of a `terms` aggregation, it names the count of the lines without a value.
const MISSING: &str = "inquest_missing_";
/// With any other option, such as `include` or `min_doc_count`, `terms` may omit lines on purpose.
const PLAIN_OPTIONS: [&str; 4] = ["field", "size", "shard_size", "order"];
/// The aggregations that pass all lines of a bucket on to those within them.
const PLAIN_PARENTS: [&str; 7] =
    ["terms", "filter", "filters", "histogram", "date_histogram", "range", "date_range"];

/// Adds the counts to a request. `name_field` gives the field whose values an aggregated one stands
/// for, such as `pod` for `pod.keyword`.
pub fn add_to_request(body: &mut Value, name_field: fn(&str) -> &str) {
    // A source may forbid searches of such fields, although it aggregates them.
    if body.get("runtime_mappings").is_some() {
        return;
    }
    for key in ["aggs", "aggregations"] {
        let Some(aggregations) = body.get_mut(key).and_then(Value::as_object_mut) else { continue };
        let mut counts = Map::new();
        for (name, aggregation) in aggregations.iter_mut() {
            if let Some(field) = find_grouped_field(aggregation) {
                let exists = json!({ "exists": { "field": name_field(field) } });
                let count = json!({ "filter": { "bool": { "must_not": exists } } });
                counts.insert(format!("{MISSING}{name}"), count);
            }
            if PLAIN_PARENTS.iter().any(|kind| aggregation.get(kind).is_some()) {
                add_to_request(aggregation, name_field);
            }
        }
        aggregations.extend(counts);
    }
}

/// `None` unless it is a plain `terms` aggregation. Every line has a field such as `_index`.
fn find_grouped_field(aggregation: &Value) -> Option<&str> {
    let options = aggregation.get("terms")?.as_object()?;
    let is_plain = options.keys().all(|option| PLAIN_OPTIONS.contains(&option.as_str()));
    options.get("field")?.as_str().filter(|field| is_plain && !field.starts_with('_'))
}

/// Whether [`add_to_request`] added the aggregation with this name.
pub(super) fn is_added(name: &str) -> bool {
    remove_type(name).starts_with(MISSING)
}

/// `None` if the counts add up, or were not requested.
pub(super) fn describe(response: &Json) -> Option<String> {
    let responses = response.get(RESPONSES).map_or(std::slice::from_ref(response), Json::items);
    let count_in = |response: &Json| {
        let total = response.at(&["hits", "total"]);
        let hits = total.and_then(|total| total.get("value").unwrap_or(total).count());
        Some(count_lost(response.get("aggregations")?, hits.unwrap_or(0)))
    };
    let lost = responses.iter().filter_map(count_in).fold(0, u64::saturating_add);
    (lost > 0).then(|| {
        format!(
            "the groups omit {} that have a value, as happens if indices map the field differently, or if a value is too long for its keyword form. Search the indices separately",
            format_count(lost, "line")
        )
    })
}

/// The most of a bucket's `lines` that one of its aggregations has lost, at any depth.
fn count_lost(bucket: &Json, lines: u64) -> u64 {
    let read = |part: &Json, key: &str| part.get(key).and_then(Json::count).unwrap_or(0);
    let count_in = |(name, aggregation): &(String, Json)| {
        let children: Vec<&Json> = match aggregation.get("buckets") {
            Some(buckets) => {
                let keyed = buckets.entries().iter().map(|(_, child)| child);
                keyed.chain(buckets.items()).collect()
            }
            None => aggregation.get("doc_count").map(|_| aggregation).into_iter().collect(),
        };
        let own_count = format!("{MISSING}{}", remove_type(name));
        let missing = bucket.entries().iter().find(|(other, _)| remove_type(other) == own_count);
        let own = missing.map_or(0, |(_, missing)| {
            let listed = children.iter().map(|child| read(child, "doc_count"));
            let rest = [read(aggregation, "sum_other_doc_count"), read(missing, "doc_count")];
            listed.chain(rest).fold(lines, u64::saturating_sub)
        });
        let within = children.iter().map(|child| count_lost(child, read(child, "doc_count")));
        within.fold(own, u64::saturating_add)
    };
    bucket.entries().iter().map(count_in).max().unwrap_or(0)
}

/// With the parameter `typed_keys`, a name in a response starts with the type of its aggregation.
fn remove_type(name: &str) -> &str {
    name.split_once('#').map_or(name, |(_, name)| name)
}
