//! Discover's filter pills. Each one holds its own Query DSL, or combines other pills.

use crate::import::paste::Result;
use crate::import::paste::documents::{all_of, any_of, negate};
use serde_json::{Value, json};

/// Returns one clause for each enabled filter.
pub(super) fn translate_all(filters: &[Value]) -> Result<Vec<Value>> {
    filters.iter().filter(|filter| !is_set(filter, "disabled")).map(translate).collect()
}

fn translate(filter: &Value) -> Result<Value> {
    let text = |key| meta(filter, key).and_then(Value::as_str);
    let clause = if text("type") == Some("combined") {
        let clauses = translate_all(
            meta(filter, "params").and_then(Value::as_array).map_or(&[], Vec::as_slice),
        )?;
        match text("relation").filter(|_| !clauses.is_empty()) {
            Some("AND") => Some(all_of(clauses)),
            Some("OR") => Some(any_of(clauses)),
            _ => None,
        }
    } else {
        extract_query(filter)
    };
    let clause = clause.ok_or_else(|| {
        format!(
            "the filter on {} has an unsupported format",
            text("key").unwrap_or("an unnamed field")
        )
    })?;
    Ok(if is_set(filter, "negate") { negate(clause) } else { clause })
}

/// Before version 8, Kibana stored some queries next to `meta` instead of under `query`.
fn extract_query(filter: &Value) -> Option<Value> {
    let mut query = filter.get("query").unwrap_or(filter).as_object()?.clone();
    query.retain(|key, _| key != "meta" && key != "$state");
    let query = (query.len() == 1).then_some(Value::Object(query))?;
    Some(upgrade_phrase(&query).unwrap_or(query))
}

/// Rewrites `match` with `type: phrase`, which Elasticsearch no longer accepts.
fn upgrade_phrase(query: &Value) -> Option<Value> {
    let (field, options) = query.get("match")?.as_object()?.iter().next()?;
    let mut options = options.as_object()?.clone();
    (options.remove("type")? == "phrase").then(|| json!({ "match_phrase": { field: options } }))
}

fn meta<'a>(filter: &'a Value, key: &str) -> Option<&'a Value> {
    filter.get("meta")?.get(key)
}

fn is_set(filter: &Value, flag: &str) -> bool {
    meta(filter, flag) == Some(&Value::Bool(true))
}
