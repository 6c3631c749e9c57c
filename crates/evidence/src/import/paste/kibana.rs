//! Discover URLs of Kibana and OpenSearch Dashboards.

mod filters;
mod state;

pub(super) use state::is_discover;

use super::documents::{DocumentSearch, sort_by};
use super::{Context, Result, Translation, kql, times};
use crate::query::{Query, QuerySpec, SourceKind};
use serde_json::Value;
use state::State;
use url::Url;

/// ID prefixes of the data views that Kibana's own applications create.
const MANAGED_DATA_VIEWS: &[&str] =
    &["security-solution", "apm_static_", "discover-observability-", "log-view-", "dataset-"];

/// The content of the query bar.
enum QueryText<'a> {
    Kql(&'a str),
    Lucene(&'a str),
    Esql(&'a str),
    Dsl(&'a Value),
}

pub(super) fn translate(
    url: &Url,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<Translation> {
    let state = State::parse(url)?;
    let mut clauses = filters::translate_all(&state.filters)?;
    let query_text = parse_query_text(&state)?;
    let window = times::resolve_window(
        &times::to_text(state.time.get("from")),
        &times::to_text(state.time.get("to")),
        context,
        notes,
    )?;
    let index = if matches!(query_text, QueryText::Esql(_)) {
        String::new()
    } else {
        find_index(&state.data_view, notes)
    };
    let source = context.find_source(SourceKind::Search, url, &index, notes);
    let named_field = state.data_view.get("timeFieldName").and_then(Value::as_str);
    let time_field = named_field
        .map_or_else(|| context.find_time_field(source.as_deref(), notes), str::to_owned);
    let lucene = match query_text {
        QueryText::Esql(_) if !clauses.is_empty() => {
            return Err("filters cannot be combined with an ES|QL query".into());
        }
        QueryText::Esql(text) => {
            return Ok(Translation {
                source,
                query: Query { ask: QuerySpec::esql(text, &time_field), window },
            });
        }
        QueryText::Kql(text) => {
            let zone = context.zone.as_ref().map(|zone| zone.name.as_str());
            clauses.insert(
                0,
                kql::translate(
                    text,
                    kql::KqlSettings { zone, time_field: &time_field, parent: None },
                )?,
            );
            notes.insert(0, format!("The KQL was translated to Query DSL: {text}"));
            String::new()
        }
        QueryText::Lucene(text) => text.to_owned(),
        QueryText::Dsl(clause) => {
            clauses.insert(0, clause.clone());
            String::new()
        }
    };
    let spec =
        DocumentSearch { index, time_field, lucene, clauses, sort: translate_sort(&state.sort)? }
            .build(notes)?;
    Ok(Translation { source, query: Query { ask: spec, window } })
}

fn parse_query_text(state: &State) -> Result<QueryText<'_>> {
    if let Some(query) = parse_legacy_query(&state.query) {
        return Ok(query);
    }
    let get = |key: &str| state.query.get(key).and_then(Value::as_str);
    match (get("esql"), get("language").unwrap_or("kuery"), get("query")) {
        (Some(text), ..) => Ok(QueryText::Esql(text)),
        (_, "kuery", Some(text)) if !text.trim().is_empty() => Ok(QueryText::Kql(text)),
        (_, "kuery" | "lucene", Some(text)) => Ok(QueryText::Lucene(text)),
        (_, language, Some(text)) => {
            Err(format!("the query language {language} is not supported: {text:.500}").into())
        }
        _ if !state.query.is_null() => Err("the query in the URL has an unsupported format".into()),
        _ if state.filters.is_empty() => Err("the URL does not contain a query".into()),
        _ => Ok(QueryText::Lucene("")),
    }
}

/// Before version 6, the query was Lucene text or a Query DSL clause, without a language. Later
/// versions keep such a clause under the language `lucene`.
fn parse_legacy_query(query: &Value) -> Option<QueryText<'_>> {
    let clause = match query.get("language") {
        None => query,
        Some(language) if language == "lucene" => query.get("query")?,
        Some(_) => return None,
    };
    if let Some(text) = clause.as_str() {
        return Some(QueryText::Lucene(text));
    }
    let (kind, options) = clause.as_object().filter(|clause| clause.len() == 1)?.iter().next()?;
    let options = options.as_object()?;
    let is_plain = options.iter().all(|(key, value)| {
        key == "query" || (key == "analyze_wildcard" && value.as_bool() == Some(true))
    });
    Some(match (kind.as_str(), options.get("query").and_then(Value::as_str)) {
        ("query", _) => return None,
        ("match_all", _) => QueryText::Lucene(""),
        ("query_string", Some(text)) if is_plain => QueryText::Lucene(text),
        _ => QueryText::Dsl(clause),
    })
}

/// Returns the index pattern, or an empty string if only Kibana can resolve the data view.
fn find_index(data_view: &Value, notes: &mut Vec<String>) -> String {
    if let Some(title) = data_view.get("title").and_then(Value::as_str) {
        return title.to_owned();
    }
    let id = data_view.as_str().unwrap_or_default();
    let is_generated =
        id.split(|char: char| !char.is_ascii_hexdigit() && char != '-').any(|run| run.len() >= 32);
    if id.is_empty()
        || is_generated
        || MANAGED_DATA_VIEWS.iter().any(|prefix| id.starts_with(prefix))
    {
        notes.push("The URL refers to a saved data view. The source's default is used unless you name the index.".to_owned());
        return String::new();
    }
    if !id.contains('*') {
        notes.push(format!("The data view ID {id} is used as the index name."));
    }
    id.to_owned()
}

/// Accepts a list of `[field, order]` pairs, or the single pair of older versions.
fn translate_sort(sort: &Value) -> Result<Vec<Value>> {
    let translate_pair =
        |pair: &Value| Some(sort_by(pair.get(0)?.as_str()?, pair.get(1)?.as_str()?));
    let keys = match sort {
        Value::Null => Some(Vec::new()),
        Value::Array(pairs) => translate_pair(sort)
            .map(|key| vec![key])
            .or_else(|| pairs.iter().map(translate_pair).collect()),
        _ => None,
    };
    keys.ok_or_else(|| "the sort order in the URL has an unsupported format".into())
}
