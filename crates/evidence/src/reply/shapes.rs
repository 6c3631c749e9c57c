//! Finds the data in JSON, and passes it to the reader of its shape.
//!
//! An object that is neither a Prometheus nor a search response may wrap the data. Its member with a
//! usual name such as `rows`, or else its largest, is read if the others are small enough for a note.
//! For example, `{"alerts": [{"name": "Down"}], "page": 1}` is a table of the alerts.

use super::document::{Document, starts_like_json};
use super::{Reader, build_empty, measure, notes, report_tool_error, rows};
use crate::json::Json;
use crate::prometheus::{self, Endpoint};
use crate::reading::{Data, Outcome, Reading, Remark, Total};
use crate::search;
use std::fmt::Display;

/// Enough for a string in a wrapper that holds an API's envelope. Each level passes over the data.
const MAX_DEPTH: usize = 6;
/// Larger members beside a list are data too, so the whole object is shown.
const MAX_SIBLING_BYTES: usize = 1_000;
/// Names that say only that their member is the content.
const CONTENT_KEYS: [&str; 14] = [
    "content", "data", "entries", "hits", "items", "lines", "logs", "output", "records",
    "response", "result", "results", "rows", "text",
];
/// An object with an `error` and only these beside it holds no data.
const ERROR_KEYS: [&str; 8] =
    ["code", "details", "error", "errorType", "message", "status", "success", "type"];
const SERIES_KEYS: [&str; 2] = ["result", "resultType"];
/// What the reader of searches takes into account.
const SEARCH_KEYS: [&str; 9] = [
    "_clusters",
    "_shards",
    "aggregations",
    "columns",
    "hits",
    "terminated_early",
    "timed_out",
    "took",
    "values",
];

impl Reader {
    /// `None` if the document has no JSON of a known shape.
    pub(super) fn read_parts(self, document: &Document<'_>) -> Option<Reading> {
        let values: Vec<&Json> = document.list_values().collect();
        match values.as_slice() {
            [] => None,
            [only] => self.read_value(only),
            _ if document.is_interleaved() => None,
            _ if are_alike(&values) => self.read_items(&values),
            _ => self.read_largest(&values),
        }
    }

    /// `None` if the value has no known shape.
    pub(super) fn read_value(self, value: &Json) -> Option<Reading> {
        if self.depth >= MAX_DEPTH {
            return None;
        }
        let inner = Self { depth: self.depth + 1, ..self };
        match value {
            Json::Null => Some(build_empty()),
            Json::Bool(_) | Json::Number(_) => None,
            Json::Text(text) => Some(inner.read_document(&Document::split(text, self.now))),
            Json::List(items) => self.read_items(&items.iter().collect::<Vec<_>>()),
            Json::Object(members) if members.is_empty() => Some(build_empty()),
            Json::Object(members) => {
                let reading = read_error(value)
                    .or_else(|| read_prometheus(value))
                    .or_else(|| read_series(&[value]))
                    .or_else(|| read_search(value))
                    .or_else(|| self.read_columns(value))
                    .or_else(|| inner.read_wrapper(value, members))?;
                if reading.outcome == Outcome::NoData && states_failure(value) {
                    return Some(report_tool_error(value.to_string()));
                }
                Some(reading)
            }
        }
    }

    fn read_items(self, items: &[&Json]) -> Option<Reading> {
        if items.iter().all(|item| matches!(item, Json::Object(members) if members.is_empty())) {
            return Some(build_empty());
        }
        if let Some(texts) = items.iter().map(|item| item.text()).collect::<Option<Vec<_>>>() {
            return Some(self.list_texts(texts.into_iter()));
        }
        if items.iter().any(|item| item.entries().is_empty()) {
            return None;
        }
        if items.iter().all(|item| item.get("_source").is_some()) {
            return Some(rows::to_reading(search::read_hits(items)));
        }
        read_series(items)
            .or_else(|| self.read_streams(items))
            .or_else(|| Some(self.read_records(items.iter().copied())))
    }

    fn read_wrapper(self, object: &Json, members: &[(String, Json)]) -> Option<Reading> {
        if self.is_log_record(object) {
            return None;
        }
        let is_content = |key: &str| CONTENT_KEYS.contains(&key);
        let candidates = members.iter().filter(|(key, member)| match member {
            _ if notes::is_about_result(key) => false,
            Json::List(_) | Json::Object(_) => true,
            Json::Text(text) => is_content(key) || text.contains('\n') || starts_like_json(text),
            Json::Null => is_content(key),
            Json::Bool(_) | Json::Number(_) => false,
        });
        let chosen = candidates.max_by_key(|(key, member)| (is_content(key), measure(member)))?;
        let (key, data) = chosen;
        let siblings = || members.iter().filter(|member| !std::ptr::eq(*member, chosen));
        let rivals = || siblings().filter(|(key, _)| !notes::is_about_result(key));
        let rival_bytes: usize = rivals().map(|(key, member)| key.len() + measure(member)).sum();
        let is_counted = rivals().any(|(key, rival)| states_length(key, rival, data));
        let is_main = is_content(key) || is_counted || measure(data) >= rival_bytes;
        if !is_main || rival_bytes > MAX_SIBLING_BYTES {
            return None;
        }
        let mut reading = self.read_value(data)?;
        // In `{"result": null, "pods": ["a"]}`, the data is not where it was sought.
        if reading.outcome == Outcome::NoData
            && rivals().any(|(_, rival)| !rival.items().is_empty())
        {
            return None;
        }
        if !is_content(key) {
            notes::add_origin(&mut reading, key);
        }
        notes::add_members(&mut reading, siblings());
        Some(reading)
    }

    /// Reads one of several unlike values, such as a page of rows after an object about the page.
    fn read_largest(self, values: &[&Json]) -> Option<Reading> {
        let largest = *values.iter().max_by_key(|value| measure(value))?;
        let others = || values.iter().filter(|value| !std::ptr::eq(**value, largest));
        let are_objects = others().all(|value| matches!(value, Json::Object(_)));
        if !are_objects || others().map(|value| measure(value)).sum::<usize>() > MAX_SIBLING_BYTES {
            return None;
        }
        let mut reading = self.read_value(largest)?;
        notes::add_members(&mut reading, others().flat_map(|value| value.entries()));
        Some(reading)
    }
}

/// Whether a member such as `total_count` gives the number of items of `list`.
fn states_length(key: &str, member: &Json, list: &Json) -> bool {
    let Json::List(items) = list else { return false };
    let key = key.to_lowercase();
    (key.contains("count") || key.contains("total")) && member.count() == Some(items.len() as u64)
}

/// Whether the values are objects that each share a key with the first, as JSON lines do.
fn are_alike(values: &[&Json]) -> bool {
    /// Bounds the work for each value. Records start with the keys that all of them have.
    const COMPARED_KEYS: usize = 8;
    let first = values.first().map_or(&[] as &[_], |first| first.entries());
    let has_shared_key =
        |value: &&Json| first.iter().take(COMPARED_KEYS).any(|(key, _)| value.get(key).is_some());
    values.iter().all(has_shared_key)
}

/// An error that arrived as an ordinary reply.
fn read_error(object: &Json) -> Option<Reading> {
    let error = object.get("error").filter(|error| notes::is_set(error));
    let is_stated = object.get("status").and_then(Json::text) == Some("error");
    let is_bare = object.entries().iter().all(|(key, _)| ERROR_KEYS.contains(&key.as_str()));
    let is_error = if error.is_some() { is_stated || is_bare } else { is_stated && is_bare };
    is_error.then(|| report_tool_error(object.to_string()))
}

/// Whether an object says that the call failed, which explains why its data is empty.
fn states_failure(object: &Json) -> bool {
    object.get("error").is_some_and(notes::is_set)
        || object.get("status").and_then(Json::text) == Some("error")
        || object.get("success") == Some(&Json::Bool(false))
}

/// Reads `{"resultType": …, "result": …}`.
fn read_prometheus(object: &Json) -> Option<Reading> {
    let mut reading = read_result(object.get("resultType")?, object.get("result")?)?;
    add_unread_members(&mut reading, object, &SERIES_KEYS);
    Some(reading)
}

/// Reads the rows of a matrix or a vector without their envelope.
fn read_series(items: &[&Json]) -> Option<Reading> {
    let is_series = |item: &&Json| match item.entries() {
        [_, _] => {
            item.get("metric").is_some() && item.get("values").or(item.get("value")).is_some()
        }
        _ => false,
    };
    if !items.iter().all(is_series) {
        return None;
    }
    let series: Vec<String> = items.iter().map(ToString::to_string).collect();
    read_result("\"matrix\"", format!("[{}]", series.join(",")))
}

/// Both arguments write JSON.
fn read_result(kind: impl Display, result: impl Display) -> Option<Reading> {
    let body =
        format!(r#"{{"status":"success","data":{{"resultType":{kind},"result":{result}}}}}"#);
    let reading = prometheus::read(Endpoint::QueryRange, 200, None, body.as_bytes());
    matches!(reading.data, Data::Series { .. }).then_some(reading)
}

/// The total stays only if it says that lines are missing, so that no count reads as "all".
fn read_search(object: &Json) -> Option<Reading> {
    let mut reading = search::read_if_response(object)?;
    let is_zero = |total: Total| matches!(total, Total::Exact(0) | Total::AtLeast(0));
    match &mut reading.data {
        Data::Total(total) if is_zero(*total) => reading.outcome = Outcome::NoData,
        Data::Lines { total, lines } => match *total {
            Total::Exact(count) if count <= lines.len() as u64 => *total = Total::Unknown,
            Total::Unknown => reading.headline = rows::count(lines.len(), "line"),
            Total::Exact(_) | Total::AtLeast(_) => {}
        },
        Data::Table(table) => match table.total.take() {
            Some(total) if is_zero(total) => reading.outcome = Outcome::NoData,
            Some(Total::Exact(count) | Total::AtLeast(count)) => {
                reading.remarks.push(Remark::info(format!("The search counted {count} hits.")));
            }
            Some(Total::Unknown) | None => {}
        },
        _ => {}
    }
    add_unread_members(&mut reading, object, &SEARCH_KEYS);
    Some(reading)
}

fn add_unread_members(reading: &mut Reading, object: &Json, read_keys: &[&str]) {
    let unread = object.entries().iter().filter(|(key, _)| !read_keys.contains(&key.as_str()));
    notes::add_members(reading, unread);
}
