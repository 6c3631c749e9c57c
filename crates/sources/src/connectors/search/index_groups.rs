//! Counts the values of a field that indices map differently, with one request for each group of them.
//!
//! For example, `status` is a number in last week's indices and a keyword in this week's. In a single
//! request, the source silently drops one side. Or `pod` is a keyword here, and has its whole values in
//! `pod.keyword` there. The stored response has the sums, and the response of each group beside them.

mod sums;

use super::time_field::FieldCaps;
use super::{TEXT_FIELD_ERROR, field_caps_path, field_list, reports_error};
use crate::Source;
use crate::connectors::{Request, Response};
use evidence::query::Query;
use evidence::responses::elasticsearch::fields::{OMITTED, count_omitted};
use evidence::responses::elasticsearch::is_numeric;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The tasks of the log explorer that group lines by a field.
const GROUPING_TASKS: [&str; 4] = ["top_values", "complete", "count", "percentiles"];
const KEYWORD_SUFFIXES: [&str; 2] = [".keyword", ".raw"];

/// Where an index has the whole values of a field.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Form {
    Exact {
        name: String,
        mapped_as: String,
    },
    /// It is text without a keyword form.
    Text,
    Unmapped,
}

/// A field by which a request groups its lines.
struct Field {
    /// As the request names it.
    requested: String,
    /// Without the suffix of a keyword form.
    name: String,
}

/// The indices that have the same form of each field.
struct Group {
    forms: Vec<Form>,
    indices: Vec<String>,
}

/// Whether the log explorer groups lines by a field with this query.
pub(super) fn is_grouping(query: &Query) -> bool {
    query.ask.exploration().is_some_and(|task| GROUPING_TASKS.contains(&task.kind.as_str()))
}

pub(super) fn remove_keyword_suffix(field: &str) -> &str {
    KEYWORD_SUFFIXES.iter().find_map(|suffix| field.strip_suffix(suffix)).unwrap_or(field)
}

/// `None` if one request serves all indices, or if the source does not say how they map the fields.
pub(super) async fn fetch(
    source: &Source,
    query: &Query,
    path: &str,
    body: &Value,
) -> Option<Response> {
    if !is_grouping(query) {
        return None;
    }
    let fields = list_fields(body);
    let groups = list_groups(&fields, &fetch_mappings(source, query, &fields).await?);
    if !needs_separate_requests(&fields, &groups) {
        return None;
    }
    // Percentiles cannot be added up, so the lines of all further groups are reported as omitted.
    let is_additive = query.ask.exploration()?.kind != "percentiles";
    let mut has_values = false;
    let mut answers = Vec::new();
    let mut last = None;
    for group in groups {
        let is_omitted = group.forms.contains(&Form::Text) || has_values && !is_additive;
        let request = build_request(body, &fields, &group, is_omitted)?;
        let response = search_matching_shards(source, path, request).await;
        // If the group has no shard with a match, the source asks any other shard.
        if reports_error(&response.body, &[TEXT_FIELD_ERROR]) {
            continue;
        }
        let answer = serde_json::from_slice::<Value>(&response.body).ok();
        let Some(answer) = answer.filter(|_| response.status == Some(200)) else {
            return Some(response);
        };
        has_values |= sums::has_buckets(&answer);
        answers.push(answer);
        last = Some(response);
    }
    let sum = sums::add_up(body, answers)?;
    Some(Response { body: sum.to_string().into_bytes(), ..last? })
}

/// Sends a search only to the shards that may have a match. The others then cannot fail on its
/// aggregations.
pub(super) async fn search_matching_shards(source: &Source, path: &str, body: Value) -> Response {
    let path = source.append_params(path);
    let separator = if path.contains('?') { '&' } else { '?' };
    let path = format!("{path}{separator}pre_filter_shard_size=1");
    source.send(&Request::PostJson { path, body }).await
}

/// The aggregation within a request or another aggregation, with its name. The count of the lines
/// without a value comes after it.
fn find_inner(outer: &Value) -> Option<(&String, &Value)> {
    outer.get("aggs")?.as_object()?.iter().find(|(name, _)| *name != OMITTED)
}

/// The outermost first.
fn list_fields(body: &Value) -> Vec<Field> {
    let nested = std::iter::successors(find_inner(body), |(_, outer)| find_inner(outer));
    let to_field = |requested: &str| Field {
        requested: requested.to_owned(),
        name: remove_keyword_suffix(requested).to_owned(),
    };
    nested.filter_map(|(_, inner)| inner.pointer("/terms/field")?.as_str()).map(to_field).collect()
}

async fn fetch_mappings(source: &Source, query: &Query, fields: &[Field]) -> Option<FieldCaps> {
    if fields.is_empty() {
        return None;
    }
    let names: Vec<_> = fields.iter().map(|field| format!("{}*", field.name)).collect();
    let params = [("fields", names.join(",")), ("include_unmapped", "true".to_owned())];
    let params = params.map(|(name, value)| (name.to_owned(), value)).into();
    let path = field_caps_path(query.ask.index()?).ok()?;
    let response = field_list::fetch(source, path, params, Some(query.window)).await;
    serde_json::from_slice(&response.body).ok()
}

fn list_groups(fields: &[Field], mappings: &FieldCaps) -> Vec<Group> {
    let mut groups: BTreeMap<Vec<Form>, Vec<String>> = BTreeMap::new();
    for index in &mappings.indices {
        let forms = fields.iter().map(|field| find_form(field, index, mappings)).collect();
        groups.entry(forms).or_default().push(index.clone());
    }
    groups.into_iter().map(|(forms, indices)| Group { forms, indices }).collect()
}

fn find_form(field: &Field, index: &str, mappings: &FieldCaps) -> Form {
    let keyword_forms = KEYWORD_SUFFIXES.map(|suffix| format!("{}{suffix}", field.name));
    let mut form = Form::Unmapped;
    for name in [&field.requested, &field.name].into_iter().chain(&keyword_forms) {
        match mappings.find_type(name, index) {
            None | Some("unmapped" | "object" | "nested") => {}
            Some("text" | "match_only_text") => form = Form::Text,
            Some(written) => {
                // The source itself adds up numbers of different types.
                let mapped_as = if is_numeric(written) { "number" } else { written };
                return Form::Exact { name: name.clone(), mapped_as: mapped_as.to_owned() };
            }
        }
    }
    form
}

fn needs_separate_requests(fields: &[Field], groups: &[Group]) -> bool {
    fields.iter().enumerate().any(|(position, field)| {
        let forms = groups.iter().filter_map(|group| group.forms.get(position));
        let mapped: BTreeSet<_> = forms.filter(|form| **form != Form::Unmapped).collect();
        let is_requested =
            |form: &&Form| matches!(form, Form::Exact { name, .. } if *name == field.requested);
        mapped.len() > 1 || !mapped.iter().all(is_requested)
    })
}

/// The request keeps its index expression, which may be an alias with a filter, and selects the group
/// by `_index`. If the group `is_omitted`, it only counts the lines that have the fields.
fn build_request(body: &Value, fields: &[Field], group: &Group, is_omitted: bool) -> Option<Value> {
    let mut request = body.clone();
    let mut level = &mut request;
    for (field, form) in fields.iter().zip(&group.forms) {
        let aggregations = level.get_mut("aggs")?.as_object_mut()?;
        aggregations.shift_remove(OMITTED);
        level = aggregations.values_mut().next()?;
        let terms = level.get_mut("terms")?.as_object_mut()?;
        let name = if let Form::Exact { name, .. } = form { name } else { &field.requested };
        terms.insert("field".to_owned(), json!(name));
        // A value may be frequent in the sum, and just miss the list of one group. The source asks its
        // shards for as many more.
        let size = terms.get("size")?.as_u64()?;
        terms.insert("size".to_owned(), json!(size + size / 2 + 10));
    }
    if let Some(clause) = request.pointer_mut("/query/bool/must/0")
        && let Some((field, form)) = fields.first().zip(group.forms.first())
        && let Some(prefix) =
            clause.get("prefix").and_then(|by_field| by_field.get(&field.requested)).cloned()
    {
        // A completion seeks a prefix. Values of other types are filtered when they are read.
        *clause = match form {
            Form::Exact { name, mapped_as } if mapped_as == "keyword" => {
                json!({ "prefix": { name: prefix } })
            }
            _ => json!({ "match_all": {} }),
        };
    }
    let request_parts = request.as_object_mut()?;
    let filters =
        [request_parts.get("query")?.clone(), json!({ "terms": { "_index": group.indices } })];
    request_parts.insert("query".to_owned(), json!({ "bool": { "filter": filters } }));
    if is_omitted {
        let mut omitted = count_omitted(&[]);
        let exists = fields.iter().map(|field| json!({ "exists": { "field": field.name } }));
        *omitted.get_mut("filter")? = json!({ "bool": { "filter": exists.collect::<Vec<_>>() } });
        request_parts.insert("aggs".to_owned(), json!({ OMITTED: omitted }));
    }
    Some(request)
}
