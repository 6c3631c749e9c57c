//! Finds the rows that release 0.4.0 read in a reply, so that SQL can still name their columns.
//!
//! That release read any list of objects as plain records. Loki's entries therefore had the column
//! `labels.app`, and Kubernetes objects had `metadata.name`. Its rules must not change.

use super::delimited::{self, HeaderRule};
use super::document::{Document, parse_json, starts_like_json};
use super::names::is_about_result;
use super::shapes::{MAX_DEPTH, read_search};
use super::{Reader, envelope, measure, rows, series};
use crate::formats::json::Json;
use crate::logs::entries::LokiExport;
use crate::reading::Reading;
use crate::time::Micros;

/// Only a successful call has rows.
const STATUS_OK: u16 = 200;
/// The names that said only that their member is the content.
const CONTENT_KEYS: [&str; 14] = [
    "content", "data", "entries", "hits", "items", "lines", "logs", "output", "records",
    "response", "result", "results", "rows", "text",
];
/// With more than this beside a list, the list was not taken for the data.
const MAX_SIBLING_BYTES: usize = 1_000;
/// Each of Loki's entries gets a copy of its labels. This is the default limit on a whole response.
const MAX_LABEL_BYTES: usize = 32 * 1024 * 1024;

/// Reads the response to a successful `tools/call` as release 0.4.0 did. Returns `None` for a
/// document without rows, and for Prometheus's series and searches, whose columns are unchanged.
pub fn read_legacy_rows(body: &[u8], called_at: Micros) -> Option<Reading> {
    let content = envelope::open(STATUS_OK, body).ok()?;
    let budget = rows::Budget::of_reply(body.len());
    let reader = LegacyReader(Reader { now: called_at, depth: 0, budget, kubernetes: |_, _| None });
    let document = Document::split(&content.text, called_at);
    let structured = content.structured.and_then(|raw| parse_json(raw, &mut 0));
    let mut reading = structured
        .filter(|value| !document.is_repeated_by(value))
        .and_then(|value| reader.read_value(&value))
        .or_else(|| reader.read_document(&document))?;
    rows::limit(&mut reading, budget);
    Some(reading)
}

#[derive(Clone, Copy)]
struct LegacyReader(Reader);

impl LegacyReader {
    fn read_document(self, document: &Document<'_>) -> Option<Reading> {
        let values: Vec<&Json> = document.list_values().collect();
        match values.as_slice() {
            [] => Some(match delimited::read(document.text, HeaderRule::Possible) {
                Some(table) => self.0.read_records(table.records.list()),
                None => self.0.list_lines(document.text),
            }),
            [only] => self.read_value(only),
            _ if document.is_interleaved() => None,
            _ if share_key(&values) => self.read_items(&values),
            _ => {
                let largest = values.iter().copied().max_by_key(|value| measure(value))?;
                let total: usize = values.iter().copied().map(measure).sum();
                self.read_value(largest).filter(|_| total - measure(largest) <= MAX_SIBLING_BYTES)
            }
        }
    }

    fn read_value(self, value: &Json) -> Option<Reading> {
        let inner = Self(Reader { depth: self.0.depth + 1, ..self.0 });
        match value {
            _ if self.0.depth >= MAX_DEPTH => None,
            Json::Text(text) => inner.read_document(&Document::split(text, self.0.now)),
            Json::List(items) => self.read_items(&items.iter().collect::<Vec<_>>()),
            Json::Object(_) if read_search(value).is_none() && !self.0.is_log_record(value) => {
                self.0.read_columns(value).or_else(|| inner.read_value(find_wrapped(value)?))
            }
            _ => None,
        }
    }

    fn read_items(self, items: &[&Json]) -> Option<Reading> {
        let is_unchanged = |item: &&Json| series::is_native(item) || item.get("_source").is_some();
        if items.iter().all(is_unchanged) || items.iter().any(|item| item.entries().is_empty()) {
            return None;
        }
        self.read_streams(items).or_else(|| Some(self.0.read_records(items.iter().copied())))
    }

    /// Reads the streams of Loki's own API as the records that `logcli` prints.
    fn read_streams(self, items: &[&Json]) -> Option<Reading> {
        let mut label_bytes: usize = 0;
        for item in items {
            let entries = item.get("values")?.items().len();
            let copies = measure(item.get("stream")?).saturating_mul(entries);
            label_bytes = label_bytes.saturating_add(copies);
        }
        let streams: Vec<String> = items.iter().map(ToString::to_string).collect();
        let response = format!(r#"{{"data":{{"result":[{}]}}}}"#, streams.join(","));
        let mut lines = String::new();
        if label_bytes > MAX_LABEL_BYTES || !LokiExport::ApiResponse.convert(&response, &mut lines)
        {
            return None;
        }
        let document = Document::split(&lines, self.0.now);
        let records: Vec<&Json> = document.list_values().collect();
        (!records.is_empty()).then(|| self.0.read_records(records.iter().copied()))
    }
}

/// Whether each value shares a key with the first, as JSON lines do.
fn share_key(values: &[&Json]) -> bool {
    /// This limit bounds the work for each value.
    const COMPARED_KEYS: usize = 8;
    let first = values.first().map(|first| first.entries()).unwrap_or_default();
    let keys = first.iter().take(COMPARED_KEYS);
    values.iter().all(|value| keys.clone().any(|(key, _)| value.get(key).is_some()))
}

/// Finds the member with a usual name such as `rows`, or else the largest, if the others are small.
fn find_wrapped(object: &Json) -> Option<&Json> {
    let is_content = |key: &str| CONTENT_KEYS.contains(&key);
    let members = object.entries().iter().filter(|(key, _)| !is_about_result(key));
    let candidates = members.clone().filter(|(key, member)| match member {
        Json::List(_) | Json::Object(_) => true,
        Json::Text(text) => is_content(key) || text.contains('\n') || starts_like_json(text),
        Json::Null | Json::Bool(_) | Json::Number(_) => false,
    });
    let (chosen, data) =
        candidates.max_by_key(|(key, member)| (is_content(key), measure(member)))?;
    let siblings = members.filter(|(key, _)| key != chosen);
    let sibling_bytes: usize = siblings.map(|(key, member)| key.len() + measure(member)).sum();
    (sibling_bytes <= MAX_SIBLING_BYTES).then_some(data)
}
