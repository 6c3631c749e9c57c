//! Passes JSON to the reader of its shape, if that shape is certain.

use super::document::Document;
use super::names::is_about_result;
use super::series::read_result;
use super::{Reader, build_empty, notes, rows};
use crate::formats::json::Json;
use crate::reading::{Data, Outcome, Reading, Remark, Total};
use crate::responses::elasticsearch;

/// Enough for a string in a wrapper that holds an API's envelope. Each level passes over the data.
const MAX_DEPTH: usize = 6;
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
            _ => self.read_described(&values),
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
            Json::Object(_) => {
                let reading = read_prometheus(value)
                    .or_else(|| self.read_lone_series(value))
                    .or_else(|| read_search(value))
                    .or_else(|| self.read_columns(value))
                    .or_else(|| inner.read_wrapper(value));
                self.apply_status(value, reading)
            }
        }
    }

    fn read_lone_series(self, object: &Json) -> Option<Reading> {
        let mut reading = self.read_series(&[object])?;
        let about_result = object.entries().iter().filter(|(key, _)| is_about_result(key));
        notes::add_members(&mut reading, about_result);
        Some(reading)
    }

    fn read_items(self, items: &[&Json]) -> Option<Reading> {
        if items.iter().all(|item| matches!(item, Json::Object(members) if members.is_empty())) {
            return Some(build_empty());
        }
        if let Some(texts) = items.iter().map(|item| item.text()).collect::<Option<Vec<_>>>() {
            return Some(self.list_texts(texts.into_iter()));
        }
        if items.iter().any(|item| item.entries().is_empty()) {
            return self.read_scalar(items);
        }
        if items.iter().all(|item| item.get("_source").is_some()) {
            return Some(rows::to_reading(elasticsearch::read_hits(items)));
        }
        self.read_series(items)
            .or_else(|| self.read_streams(items))
            .or_else(|| are_alike(items).then(|| self.read_records(items.iter().copied())))
    }
}

/// Whether the values are objects that each share two keys with the first, as the time and the
/// message of log records. Small records need to share only one.
fn are_alike(values: &[&Json]) -> bool {
    /// Bounds the work for each value.
    const COMPARED_KEYS: usize = 32;
    let first = values.first().map_or(&[] as &[_], |first| first.entries());
    values.iter().all(|value| {
        let needed = if first.len().min(value.entries().len()) > 2 { 2 } else { 1 };
        let shared = first.iter().take(COMPARED_KEYS).filter(|(key, _)| value.get(key).is_some());
        shared.take(needed).count() == needed
    })
}

/// Reads `{"resultType": …, "result": …}`.
fn read_prometheus(object: &Json) -> Option<Reading> {
    let mut reading = read_result(object.get("resultType")?, object.get("result")?)?;
    add_unread_members(&mut reading, object, &SERIES_KEYS);
    Some(reading)
}

/// Reads a search response. An exact total is kept only if it exceeds the number of lines, so that
/// the reply never appears to be complete.
fn read_search(object: &Json) -> Option<Reading> {
    let mut reading = elasticsearch::read_if_response(object)?;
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
