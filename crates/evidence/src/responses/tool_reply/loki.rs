//! Reads Loki's log entries, in the forms of its own API and of Grafana's MCP server.
//!
//! | Form | Example |
//! |---|---|
//! | Loki's own | `{"stream": {"app": "a"}, "values": [["1798506000000000000", "slow"]]}` |
//! | Full | `{"labels": {"app": "a"}, "timestamp": "1798506000000000000", "line": "slow"}` |
//! | Compact | `{"labels": {"app": "a"}, "lines": [{"timestamp": "1798506000000000000", "line": "slow"}]}` |
//!
//! Each is the line `slow` with the field `app`. The members of a line in JSON are fields too.

use super::Reader;
use super::document::parse_json;
use super::rows::{Lines, list_fields};
use crate::formats::json::Json;
use crate::logs::entries::{is_json_object, message_of};
use crate::reading::Reading;
use crate::telemetry::{FieldRole, Roles};
use std::collections::HashMap;

const ENTRY_KEYS: [&str; 5] = ["labels", "line", "parsed", "structuredMetadata", "timestamp"];

struct Entry<'a> {
    time: &'a Json,
    text: &'a str,
    /// The object with its structured metadata and its parsed labels.
    details: Option<&'a Json>,
}

impl Reader {
    /// `None` unless each item is a stream or an entry.
    pub(super) fn read_streams(self, items: &[&Json]) -> Option<Reading> {
        let mut lines = Lines::new("", self);
        let mut values = 0;
        for item in items {
            let (labels, entries) = split_stream(item)?;
            for entry in entries {
                if !lines.has_room() {
                    break;
                }
                let Entry { time, text, details } = to_entry(entry)?;
                let record =
                    if is_json_object(text) { parse_json(text, &mut values) } else { None };
                let mut fields = record.as_ref().map(list_fields).unwrap_or_default();
                let message = if record.is_some() {
                    message_of(&mut fields)
                } else {
                    text.trim_end().to_owned()
                };
                let groups = ["structuredMetadata", "parsed"]
                    .into_iter()
                    .filter_map(|key| details?.get(key));
                let all = [labels].into_iter().chain(groups).flat_map(list_fields).chain(fields);
                let fields = merge_fields(all, &message);
                lines.push(Some(self.parse_time(time)?), message, fields);
            }
        }
        Some(lines.finish())
    }
}

pub(super) fn is_stream(item: &Json) -> bool {
    split_stream(item).and_then(|(_, entries)| to_entry(entries.first()?)).is_some()
}

/// Returns the labels and the entries.
fn split_stream(item: &Json) -> Option<(&Json, &[Json])> {
    let labels = item.get("labels").or(item.get("stream"));
    let labels = labels.filter(|labels| matches!(labels, Json::Object(_) | Json::Null))?;
    let key = if item.get("stream").is_some() { "values" } else { "lines" };
    match item.get(key) {
        Some(Json::List(entries)) if item.entries().len() == 2 => Some((labels, entries)),
        _ => Some((labels, std::slice::from_ref(item))),
    }
}

fn to_entry(entry: &Json) -> Option<Entry<'_>> {
    if let [time, Json::Text(text), rest @ ..] = entry.items() {
        return Some(Entry { time, text, details: rest.first() });
    }
    if !entry.entries().iter().all(|(key, _)| ENTRY_KEYS.contains(&key.as_str())) {
        return None;
    }
    // Grafana's server leaves out a line that is empty.
    let text = entry.get("line").map_or(Some(""), Json::text)?;
    Some(Entry { time: entry.get("timestamp")?, text, details: Some(entry) })
}

/// Drops what a parser in the query has only repeated. As in Loki, a second value for a name gets
/// the suffix `_extracted`, and `detected_level` stands in for a missing level.
fn merge_fields(
    all: impl Iterator<Item = (String, String)>,
    message: &str,
) -> Vec<(String, String)> {
    let mut known: HashMap<String, String> = HashMap::new();
    let mut fields = Vec::new();
    for (mut name, value) in all {
        if known.get(&name).is_some_and(|first| *first != value) {
            name.push_str("_extracted");
        }
        let is_message = value == message && FieldRole::Message.rank(&name).is_some();
        if !is_message && known.get(&name) != Some(&value) {
            known.insert(name.clone(), value.clone());
            fields.push((name, value));
        }
    }
    if let Some(level) = known.remove("detected_level").filter(|level| level != "unknown")
        && Roles::default().find(FieldRole::Level, &fields).is_none()
    {
        fields.push(("level".to_owned(), level));
    }
    fields
}
