//! Enforces the size limit on results that paging cannot split, and reports what was cut.

use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Characters per text and entries per list, tried in order.
const LIMITS: [(usize, usize); 10] = [
    (20_000, 500),
    (4_000, 100),
    (2_000, 40),
    (1_000, 20),
    (1_000, 12),
    (600, 8),
    (600, 5),
    (300, 3),
    (150, 2),
    (40, 1),
];
/// An object with more keys is a map, such as a label set, and may lose entries like a list.
const MAX_STRUCT_FIELDS: usize = 32;
const MAX_REPORTED_FIELDS: usize = 10;

pub(crate) fn size_of_json(json: &Value) -> usize {
    serde_json::to_vec(json).map_or(0, |bytes| bytes.len())
}

/// Omits absent fields. A null in a list keeps its place.
pub(crate) fn remove_nulls(json: &mut Value) {
    match json {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

pub(crate) fn shorten(result: Value, max_bytes: usize) -> Value {
    shorten_except(result, max_bytes, None)
}

/// Never cuts a field that is named `kept`.
pub(crate) fn shorten_except(mut result: Value, max_bytes: usize, kept: Option<&str>) -> Value {
    let mut affected = BTreeSet::new();
    for limit in LIMITS {
        if size_of_json(&result) <= max_bytes {
            break;
        }
        let Value::Object(fields) = &mut result else { break };
        fields.shift_remove("shortened");
        for (name, value) in fields.iter_mut() {
            cut(name, value, limit, kept, &mut affected);
        }
        let names: Vec<_> = affected.iter().take(MAX_REPORTED_FIELDS).collect();
        let hint = "These fields are incomplete. Raise `max_bytes` to read all of them.";
        fields.insert("shortened".to_owned(), json!({ "fields": names, "hint": hint }));
    }
    result
}

fn cut(
    name: &str,
    json: &mut Value,
    limit: (usize, usize),
    kept: Option<&str>,
    affected: &mut BTreeSet<String>,
) {
    if kept == Some(name) {
        return;
    }
    let (max_chars, max_entries) = limit;
    let is_cut = match json {
        Value::String(text) => {
            let end = text.char_indices().nth(max_chars).map(|(end, _)| end);
            end.inspect(|end| text.replace_range(*end.., "…")).is_some()
        }
        Value::Array(items) => {
            let count = items.len();
            if name == "buckets" {
                keep_largest_buckets(items, max_entries);
            }
            items.truncate(max_entries);
            items.iter_mut().for_each(|item| cut(name, item, limit, kept, affected));
            items.len() < count
        }
        Value::Object(fields) => {
            let count = fields.len();
            let entries =
                std::mem::take(fields).into_iter().filter(|(key, _)| key.len() <= max_chars);
            *fields = entries.take(max_entries.max(MAX_STRUCT_FIELDS)).collect();
            fields.iter_mut().for_each(|(key, value)| cut(key, value, limit, kept, affected));
            fields.len() < count
        }
        _ => false,
    };
    if is_cut {
        affected.insert(name.to_owned());
    }
}

/// The first buckets of a chart would end before the incident. The order is unchanged.
fn keep_largest_buckets(buckets: &mut Vec<Value>, count: usize) {
    let value = |bucket: &Value| bucket.get("value").and_then(Value::as_f64).unwrap_or_default();
    let mut ranked: Vec<_> = std::mem::take(buckets).into_iter().enumerate().collect();
    ranked.sort_by(|(_, left), (_, right)| value(right).total_cmp(&value(left)));
    ranked.truncate(count);
    ranked.sort_by_key(|(position, _)| *position);
    buckets.extend(ranked.into_iter().map(|(_, bucket)| bucket));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_result_fits_and_names_the_incomplete_fields() {
        let labels: serde_json::Map<_, _> =
            (0..5_000).map(|key| (key.to_string(), json!("a"))).collect();
        let rows = vec![json!({ "message": "é".repeat(9_000) }); 50];
        let result = shorten(json!({ "id": "E-1", "rows": rows, "labels": labels }), 8_000);
        assert!(result.to_string().len() <= 8_000);
        assert_eq!(result["id"], "E-1");
        assert_eq!(result["shortened"]["fields"], json!(["labels", "message", "rows"]));
    }

    #[test]
    fn a_shortened_chart_keeps_its_peak() {
        let buckets: Vec<_> = (0..500).map(|at| json!({ "at": at, "value": at % 400 })).collect();
        let result = shorten(json!({ "buckets": buckets }), 1_000);
        assert!(result["buckets"].as_array().unwrap().iter().any(|it| it["value"] == 399));
    }

    #[test]
    fn a_result_that_fits_is_unchanged() {
        let result = json!({ "text": "a".repeat(7_000) });
        assert_eq!(shorten(result.clone(), 8_000), result);
    }
}
