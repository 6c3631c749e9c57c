//! Validates and builds Elasticsearch and OpenSearch requests.

use crate::query::QuerySpec;
use crate::time::{Window, parse_duration};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Map, Value, json};

/// The characters to percent-encode in an index name.
const INDEX: AsciiSet =
    NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b',').remove(b'*').remove(b':');

/// The operators for the end of a window.
const INCLUSIVE: &str = "lte";
const EXCLUSIVE: &str = "lt";

/// Why a query cannot be sent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DslError {
    /// The text is not JSON.
    #[error("the query is not JSON at line {line}, column {column}: {message}")]
    Syntax {
        /// Line, from 1.
        line: usize,
        /// Column, from 1.
        column: usize,
        message: String,
    },
    /// The text is JSON, but not an object.
    #[error("the body of a search is an object, such as {{\"query\": {{\"match_all\": {{}}}}}}")]
    NotAnObject,
    /// The index name is missing or invalid.
    #[error(
        "\"{0}\" names no index; write a name, a list such as a,b or a pattern such as kafka-*"
    )]
    Index(String),
    /// The query is for another kind of source.
    #[error("{0} cannot be sent to a search engine; choose a source of the other kind")]
    WrongLanguage(&'static str),
}

/// Checks that a Query DSL text is a JSON object.
///
/// # Errors
/// [`DslError::Syntax`] with line and column, [`DslError::NotAnObject`].
pub fn check(text: &str) -> Result<(), DslError> {
    parse(text).map(|_| ())
}

/// Builds the request path and body for a query.
///
/// The window becomes an inclusive RFC 3339 range filter on the time field; the query itself is
/// unchanged. Query string results are sorted oldest first. `track_total_hits` is never added, so
/// the total may be a lower bound. The log explorer's windows exclude their end, so that adjacent
/// ones share no line.
///
/// # Errors
/// [`DslError`] if the text is not a JSON object, the index name is invalid, or the query is
/// PromQL.
pub fn build_search(spec: &QuerySpec, window: Window) -> Result<(String, Value), DslError> {
    match spec {
        QuerySpec::QueryDsl { index, text, time_field } => {
            let mut body = parse(text)?;
            if spec.kql().is_some() {
                body.shift_remove(crate::query::kql::TEXT_KEY);
            }
            let mut end = INCLUSIVE;
            if spec.exploration().is_some() {
                body.shift_remove(crate::query::explore::ANNOTATION_KEY);
                end = EXCLUSIVE;
            }
            if let Some(range) = time_range(time_field, window, end) {
                let filtered = match body.remove("query") {
                    Some(query) => json!({ "bool": { "must": [query], "filter": [range] } }),
                    None => json!({ "bool": { "filter": [range] } }),
                };
                body.insert("query".to_owned(), filtered);
            }
            Ok((search_path(index)?, Value::Object(body)))
        }
        QuerySpec::QueryString { index, text, time_field, size } => {
            let mut bool_query = Map::new();
            bool_query.insert("must".to_owned(), json!([{ "query_string": { "query": text } }]));
            if let Some(range) = time_range(time_field, window, INCLUSIVE) {
                bool_query.insert("filter".to_owned(), json!([range]));
            }
            let mut body = Map::new();
            body.insert("size".to_owned(), json!(size));
            body.insert("query".to_owned(), json!({ "bool": bool_query }));
            if *size > 0 && !time_field.is_empty() {
                body.insert("sort".to_owned(), json!([{ (time_field): { "order": "asc" } }]));
            }
            Ok((search_path(index)?, Value::Object(body)))
        }
        QuerySpec::Esql { text, time_field } => {
            let mut body = Map::new();
            body.insert("query".to_owned(), json!(text));
            if let Some(range) = time_range(time_field, window, INCLUSIVE) {
                body.insert("filter".to_owned(), range);
            }
            Ok(("/_query".to_owned(), Value::Object(body)))
        }
        QuerySpec::PromqlRange { .. }
        | QuerySpec::PromqlInstant { .. }
        | QuerySpec::Statement(_) => Err(DslError::WrongLanguage(spec.language())),
    }
}

/// The date histogram's bucket width. `None` if there is no histogram or the width varies, as with
/// months.
pub fn bucket_secs(text: &str) -> Option<u32> {
    fn interval(part: &Value) -> Option<&str> {
        match part {
            Value::Object(fields) => match fields.get("date_histogram") {
                Some(histogram) => ["fixed_interval", "calendar_interval", "interval"]
                    .iter()
                    .find_map(|name| histogram.get(*name)?.as_str()),
                None => fields.values().find_map(interval),
            },
            Value::Array(items) => items.iter().find_map(interval),
            _ => None,
        }
    }
    parse_duration(interval(&serde_json::from_str(text).ok()?)?).ok()
}

pub(crate) fn parse(text: &str) -> Result<Map<String, Value>, DslError> {
    match serde_json::from_str(text) {
        Ok(Value::Object(body)) => Ok(body),
        Ok(_) => Err(DslError::NotAnObject),
        Err(error) => {
            let message = error.to_string();
            let message = message
                .split_once(" at line ")
                .map_or(message.as_str(), |(message, _)| message)
                .to_owned();
            Err(DslError::Syntax { line: error.line(), column: error.column(), message })
        }
    }
}

fn time_range(time_field: &str, window: Window, end: &str) -> Option<Value> {
    // The source rounds an inclusive end without a fraction up to the end of its second.
    let mut last = window.end.rfc3339();
    if end == INCLUSIVE && !last.contains('.') {
        last = last.replace('Z', ".000Z");
    }
    let ends =
        json!({ "gte": window.start.rfc3339(), end: last, "format": "strict_date_optional_time" });
    (!time_field.is_empty()).then(|| json!({ "range": { time_field: ends } }))
}

fn search_path(index: &str) -> Result<String, DslError> {
    let index = index.trim();
    // A leading underscore selects an API, and a name made of dots would traverse the path.
    let is_name = !index.is_empty()
        && (index == "_all" || !index.starts_with('_'))
        && index.chars().any(|char| char != '.')
        && !index.contains(char::is_control);
    if !is_name {
        return Err(DslError::Index(index.chars().take(64).collect()));
    }
    Ok(format!("/{}/_search", utf8_percent_encode(index, &INDEX)))
}
