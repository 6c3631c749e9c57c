//! Finds the fields that a search names and its index lacks. A condition on such a field matches
//! nothing and raises no error.

use crate::display::format_count;
use crate::formats::json::Json;
use crate::query::scanner::{self, Token, TokenKind};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const MAX_FIELDS: usize = 50;
/// The name of the aggregation from [`count_omitted`].
pub const OMITTED: &str = "inquest_omitted";
const MAX_NAMED_INDICES: usize = 3;

/// The fields that a Query DSL clause names, except patterns and metadata fields. A field and its
/// keyword form are listed as one.
pub fn list_named(clause: &Value) -> Vec<String> {
    let mut fields = BTreeSet::new();
    collect(clause, &mut fields);
    let plain = fields.into_iter().filter(|field| !field.starts_with('_') && !field.contains('*'));
    let names: BTreeSet<_> =
        plain.map(|field| field.trim_end_matches(".keyword").to_owned()).collect();
    names.into_iter().take(MAX_FIELDS).collect()
}

/// Whether the mapped field `known` accounts for `field`. A mapping has only the parent of a
/// flattened field, and only the children of an object.
pub fn accounts_for(known: &str, field: &str) -> bool {
    let is_within = |inner: &str, outer: &str| {
        inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    is_within(field, known) || is_within(known, field)
}

pub fn describe_unknown(field: &str) -> String {
    format!("The index has no field {field}, so no line has a value for it.")
}

/// Counts the documents that have one of these fields, but not the form by which it is aggregated.
pub fn count_omitted(forms: &[(&str, String)]) -> Value {
    let exists = |field: &str| json!({ "exists": { "field": field } });
    let lacking = forms.iter().map(
        |(field, form)| json!({ "bool": { "filter": exists(field), "must_not": exists(form) } }),
    );
    json!({
        "filter": { "bool": { "should": lacking.collect::<Vec<_>>() } },
        "aggs": { "indices": { "terms": { "field": "_index", "size": MAX_NAMED_INDICES } } },
    })
}

pub(super) fn describe_omitted(response: &Json) -> Option<String> {
    let omitted = response.at(&["aggregations", OMITTED])?;
    let count = omitted.get("doc_count")?.count().filter(|count| *count > 0)?;
    let buckets = omitted.at(&["indices", "buckets"])?.items().iter();
    let indices: Vec<_> = buckets.filter_map(|bucket| bucket.get("key")?.text()).collect();
    Some(format!(
        "the groups omit {} of indices that map the field differently, such as {}. Search those separately",
        format_count(count, "line"),
        indices.join(", ")
    ))
}

fn collect(clause: &Value, fields: &mut BTreeSet<String>) {
    for inner in clause.as_array().into_iter().flatten() {
        collect(inner, fields);
    }
    for (kind, body) in clause.as_object().into_iter().flatten() {
        let text = |key: &str| body.get(key).and_then(Value::as_str);
        match kind.as_str() {
            "match" | "match_phrase" | "term" | "range" | "prefix" | "wildcard" => {
                fields.extend(body.as_object().into_iter().flat_map(|body| body.keys().cloned()));
            }
            "exists" => fields.extend(text("field").map(str::to_owned)),
            "query_string" => fields.extend(list_lucene_fields(text("query").unwrap_or_default())),
            _ => collect(body, fields),
        }
    }
}

fn list_lucene_fields(query: &str) -> Vec<String> {
    let tokens: Vec<Token<'_>> =
        scanner::lucene(query).filter(|token| token.kind != TokenKind::Space).collect();
    let pairs = tokens.iter().zip(tokens.iter().skip(1));
    let names = pairs.filter(|(name, next)| name.kind == TokenKind::Word && next.text == ":");
    names.map(|(name, _)| scanner::unquote(name.text)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_string_names_fields_only_outside_quotes() {
        let query = r#"level:error OR (levle:warn AND "a:b" AND _id:1 AND host.keyword:c)"#;
        let clause = serde_json::json!({ "query_string": { "query": query } });
        assert_eq!(list_named(&clause), ["host", "level", "levle"]);
    }

    #[test]
    fn a_field_and_its_keyword_form_are_named_once() {
        let query = "host:a OR host.id:b OR host.keyword:c";
        let clause = serde_json::json!({ "query_string": { "query": query } });
        assert_eq!(list_named(&clause), ["host", "host.id"]);
    }
}
