//! Requests to the `_search`, `_count` and `_query` endpoints of Elasticsearch and OpenSearch.

mod time_range;

use super::{Context, Params, Result, Translation};
use crate::query::{Query, QuerySpec, SourceKind, dsl};
use crate::time::Window;
use percent_encoding::percent_decode_str;
use serde_json::{Map, Value, json};
use time_range::{TimeRange, list_required_clauses};
use url::Url;

/// URL parameters that have a body field with the same name and meaning.
const BODY_PARAMS: &[&str] = &[
    "size",
    "from",
    "track_total_hits",
    "track_scores",
    "terminate_after",
    "timeout",
    "min_score",
];

/// URL parameters that only affect how the response is formatted.
const FORMAT_PARAMS: &[&str] = &["pretty", "human", "format", "error_trace", "typed_keys"];

type Body = Map<String, Value>;

pub(super) fn is_api(url: &Url) -> bool {
    matches!(split_path(url).1, "_search" | "_count" | "_query")
}

pub(super) fn translate(
    url: &Url,
    mut params: Params,
    body: &str,
    context: &Context<'_>,
    notes: &mut Vec<String>,
) -> Result<Translation> {
    if params.contains("source") {
        return Err("a body in the source parameter is not supported; pass it with curl -d".into());
    }
    let text = if body.trim().is_empty() { "{}" } else { body };
    let original = dsl::parse(text).map_err(|error| error.to_string())?;
    let (index, endpoint) = split_path(url);
    let query = if endpoint == "_query" {
        translate_esql(&original, context, notes)?
    } else {
        let mut body = original.clone();
        move_params_to_body(&mut params, &mut body)?;
        if endpoint == "_count" {
            body.extend([
                ("size".to_owned(), json!(0)),
                ("track_total_hits".to_owned(), json!(true)),
            ]);
            notes.push("_count runs as _search with size 0 and an exact total.".to_owned());
        }
        if index.is_empty() {
            notes.push("The request searches all indices. The source's default is used unless you name the index.".to_owned());
        }
        let window = find_window(&body, context, notes);
        let text = if body == original { text.to_owned() } else { Value::Object(body).to_string() };
        note_relative_times(&text, notes);
        Query { ask: QuerySpec::dsl(index, text, ""), window }
    };
    params.note_unused(FORMAT_PARAMS, notes);
    Ok(Translation {
        source: context.find_source(
            SourceKind::Search,
            url,
            query.ask.index().unwrap_or_default(),
            notes,
        ),
        query,
    })
}

pub(super) fn note_relative_times(body: &str, notes: &mut Vec<String>) {
    if ["\"now\"", "\"now-", "\"now+", "\"now/"].iter().any(|time| body.contains(time)) {
        notes.push(
            "The query contains \"now\", which the source resolves again on every run.".to_owned(),
        );
    }
}

/// Returns the index and the endpoint.
fn split_path(url: &Url) -> (String, &str) {
    let mut segments = url.path().trim_end_matches('/').rsplit('/');
    let endpoint = segments.next().unwrap_or_default();
    (
        percent_decode_str(segments.next().unwrap_or_default()).decode_utf8_lossy().into_owned(),
        endpoint,
    )
}

fn move_params_to_body(params: &mut Params, body: &mut Body) -> Result<()> {
    for name in BODY_PARAMS {
        if params.contains(name) {
            // A parameter without a value switches an option on.
            let value = params.take(name).map_or(json!(true), |value| {
                serde_json::from_str(&value).unwrap_or(Value::String(value))
            });
            body.insert((*name).to_owned(), value);
        }
    }
    if let Some(sort) = params.take("sort") {
        let mut keys = body.get("sort").map_or_else(Vec::new, |keys| as_list(keys).to_vec());
        keys.extend(sort.split(',').map(|key| {
            key.rsplit_once(':').map_or(json!(key), |(field, order)| json!({ field: order }))
        }));
        body.insert("sort".to_owned(), keys.into());
    }
    if let Some(text) = params.take("q") {
        let options = [("df", "default_field"), ("default_operator", "default_operator")];
        let mut query: Body = options
            .iter()
            .filter_map(|(param, key)| Some(((*key).to_owned(), params.take(param)?.into())))
            .collect();
        query.insert("query".to_owned(), text.into());
        if body.insert("query".to_owned(), json!({ "query_string": query })).is_some() {
            return Err("the request has a query in both its q parameter and its body".into());
        }
    }
    Ok(())
}

/// Query DSL accepts a single item wherever it accepts a list.
fn as_list(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

/// Finds the window that the body restricts itself to. It only labels the evidence: the body is sent with its own filter.
fn find_window(body: &Body, context: &Context<'_>, notes: &mut Vec<String>) -> Window {
    let clauses = body.get("query").map_or_else(Vec::new, list_required_clauses);
    TimeRange::find(&clauses, context)
        .map_or_else(|| note_no_window(context, notes), |range| range.window)
}

fn note_no_window(context: &Context<'_>, notes: &mut Vec<String>) -> Window {
    notes.push("No time range was recognised in the request, and none is added.".to_owned());
    Window { start: context.now, end: context.now }
}

/// An ES|QL query is stored as text plus a window, so a time range is the only filter it can keep.
fn translate_esql(body: &Body, context: &Context<'_>, notes: &mut Vec<String>) -> Result<Query> {
    let text = body.get("query").and_then(Value::as_str).ok_or("the body has no query")?.to_owned();
    if let Some(key) =
        body.keys().find(|key| !matches!(key.as_str(), "query" | "filter" | "columnar" | "profile"))
    {
        return Err(format!(
            "\"{key}\" in an ES|QL request is not supported; express it in the query"
        )
        .into());
    }
    let clauses = body.get("filter").map_or_else(Vec::new, list_required_clauses);
    if clauses.is_empty() {
        return Ok(Query {
            ask: QuerySpec::esql(text, ""),
            window: note_no_window(context, notes),
        });
    }
    let range =
        TimeRange::find(&clauses, context).filter(|range| range.clause_count == clauses.len());
    let range = range.ok_or(
        "the ES|QL filter is not just a time range with a start; express it as a WHERE clause",
    )?;
    notes.push(format!(
        "The filter on {} is applied as the window: {}.",
        range.field,
        range.inclusive.text()
    ));
    Ok(Query { ask: QuerySpec::esql(text, range.field), window: range.inclusive })
}
