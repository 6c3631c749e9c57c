//! Limits searches to counts and aggregations within their window, and to a few lines with a term.

use super::esql::split_commands;
use super::few_lines::{self, is_search_for_few_lines};
use crate::stressed::Rewrite;
use evidence::query::QuerySpec;
use serde_json::{Map, Value};

const AGGREGATION_KEYS: [&str; 2] = ["aggs", "aggregations"];
/// The last fetches documents, and the others read beyond the time filter.
const REFUSED_AGGREGATIONS: [&str; 4] =
    ["global", "significant_terms", "significant_text", "top_hits"];
/// Parts of a search that the time filter does not apply to.
const UNFILTERED_KEYS: [&str; 3] = ["knn", "retriever", "suggest"];
/// Parts of a search that only concern its hits.
const HIT_KEYS: [&str; 6] = ["collapse", "from", "highlight", "rescore", "search_after", "sort"];

pub(super) fn find_violation(spec: &QuerySpec) -> Option<&'static str> {
    if spec.time_field() == Some("") {
        return Some("the search has no time filter");
    }
    let is_light = is_aggregation(spec) || is_search_for_few_lines(spec);
    (!is_light).then_some("the search is not just a count or aggregation of its window")
}

pub(super) fn offer_few_lines(spec: &QuerySpec) -> Option<Rewrite> {
    let shorter = few_lines::shorten(spec)?;
    let change = (shorter != *spec).then(|| format!("only {} lines", few_lines::MAX_LINES));
    Some(Rewrite { ask: shorter, changes: change.into_iter().collect() })
}

pub(super) fn rewrite(spec: &QuerySpec, default_time_field: &str) -> Option<Rewrite> {
    let mut spec = spec.clone();
    let mut changes = Vec::new();
    if !is_aggregation(&spec) {
        spec = to_count(&spec)?;
        changes.push("a count without documents".to_owned());
    }
    if spec.time_field() == Some("") {
        spec = spec.with_time_field(default_time_field);
        changes.push(format!("limited to the window by {default_time_field}"));
    }
    Some(Rewrite { ask: spec, changes })
}

/// The same search without its documents.
fn to_count(spec: &QuerySpec) -> Option<QuerySpec> {
    match spec {
        QuerySpec::QueryString { index, text, time_field, .. } => {
            Some(QuerySpec::lucene(index, text, time_field, 0))
        }
        QuerySpec::QueryDsl { index, text, time_field, .. } => {
            Some(QuerySpec::dsl(index, count_dsl(serde_json::from_str(text).ok()?)?, time_field))
        }
        QuerySpec::Esql { text, time_field, .. } => {
            Some(QuerySpec::esql(count_esql(split_commands(text).ok()?), time_field))
        }
        _ => None,
    }
}

fn is_aggregation(spec: &QuerySpec) -> bool {
    match spec {
        QuerySpec::QueryString { size, .. } => *size == 0,
        QuerySpec::QueryDsl { text, .. } => {
            serde_json::from_str(text).is_ok_and(|body: Map<_, _>| {
                body.get("size").and_then(Value::as_u64) == Some(0)
                    && !body.iter().any(|(key, value)| is_refused_part(key, value))
            })
        }
        QuerySpec::Esql { text, .. } => {
            split_commands(text).iter().flatten().any(|command| is_command(command, "STATS"))
        }
        _ => false,
    }
}

/// Checks one entry of a search body or of an aggregation's definition.
fn is_refused_part(key: &str, value: &Value) -> bool {
    if !AGGREGATION_KEYS.contains(&key) {
        return UNFILTERED_KEYS.contains(&key)
            || REFUSED_AGGREGATIONS.contains(&key)
            || lists_unmatched_terms(key, value);
    }
    let definitions = value.as_object().into_iter().flat_map(Map::values);
    definitions.filter_map(Value::as_object).flatten().any(|(key, part)| is_refused_part(key, part))
}

/// Terms without a match are collected from the whole index. The source truncates the minimum, and
/// accepts it as a string.
fn lists_unmatched_terms(kind: &str, options: &Value) -> bool {
    let read_number = |value: &Value| value.as_f64().or_else(|| value.as_str()?.parse().ok());
    matches!(kind, "terms" | "multi_terms")
        && options.get("min_doc_count").and_then(read_number).is_some_and(|count| count < 1.0)
}

/// `None` if the count would cover other documents than the search.
fn count_dsl(mut body: Map<String, Value>) -> Option<String> {
    if body.contains_key("knn") || body.contains_key("retriever") {
        return None;
    }
    remove_refused_aggregations(&mut body);
    body.retain(|key, value| !HIT_KEYS.contains(&key.as_str()) && !is_refused_part(key, value));
    body.insert("size".to_owned(), 0.into());
    Some(Value::Object(body).to_string())
}

/// Keeps their siblings and parents.
fn remove_refused_aggregations(parent: &mut Map<String, Value>) {
    parent.retain(|key, value| match value {
        Value::Object(definitions) if AGGREGATION_KEYS.contains(&key.as_str()) => {
            definitions.retain(|_, definition| {
                let Value::Object(parts) = definition else { return true };
                remove_refused_aggregations(parts);
                !parts.is_empty() && !parts.iter().any(|(key, part)| is_refused_part(key, part))
            });
            !definitions.is_empty()
        }
        _ => true,
    });
}

fn count_esql(mut commands: Vec<String>) -> String {
    // A limit would cap the count.
    commands.retain(|command| !is_command(command, "LIMIT") && !is_command(command, "SORT"));
    format!("{} | STATS COUNT(*)", commands.join(" | "))
}

fn is_command(command: &str, name: &str) -> bool {
    command.split_whitespace().next().is_some_and(|word| word.eq_ignore_ascii_case(name))
}
