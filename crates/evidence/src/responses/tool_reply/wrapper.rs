//! Tells an object that only wraps its data from one that is the data.
//!
//! `{"alerts": [{"name": "Down"}], "page": 1}` wraps a list, because its other member is about the call.
//! `{"replicas": 3, "conditions": [{"type": "Available"}]}` does not, and so stays a document.

use super::document::starts_like_json;
use super::names::{is_about_call, is_about_result, is_among, is_content};
use super::notes::is_set;
use super::{Reader, loki, measure, notes, series};
use crate::formats::json::Json;
use crate::reading::Reading;

/// More than this beside the data would not fit the notes, so the whole object is shown.
const MAX_SIBLING_BYTES: usize = 1_000;

type Member = (String, Json);

impl Reader {
    /// `None` unless the object wraps data of a known shape.
    pub(super) fn read_wrapper(self, object: &Json) -> Option<Reading> {
        let chosen = find_data(object)?;
        let (key, data) = chosen;
        let siblings = || object.entries().iter().filter(|member| !std::ptr::eq(*member, chosen));
        let rivals = || siblings().filter(|(key, _)| !is_about_result(key));
        let rival_bytes: usize = rivals().map(|(key, member)| key.len() + measure(member)).sum();
        let is_sentence =
            data.text().is_some_and(|text| !text.contains('\n') && !starts_like_json(text));
        let is_wrapper = if holds_response(data) {
            true
        } else if describes_thing(object) {
            false
        } else if is_content(key) && !is_sentence {
            rivals().all(|(key, rival)| is_about_call(key) || !is_list_of_objects(rival))
        } else {
            rivals().all(is_usual_sibling)
        };
        if !is_wrapper || rival_bytes > MAX_SIBLING_BYTES || self.is_log_record(object) {
            return None;
        }
        let mut reading = self.read_value(data)?;
        if !is_content(key) {
            notes::add_origin(&mut reading, key);
        }
        notes::add_members(&mut reading, siblings());
        Some(reading)
    }

    /// Reads a value among objects that describe it, such as a page of rows after its number.
    pub(super) fn read_described(self, values: &[&Json]) -> Option<Reading> {
        let is_description = |value: &&Json| matches!(value, Json::Object(members) if members.iter().all(is_usual_sibling));
        let all = || values.iter().copied();
        let data = find_only(all().filter(|value| holds_response(value)))
            .or_else(|| find_only(all().filter(|value| !is_description(value))))?;
        let others = || all().filter(|value| !std::ptr::eq(*value, data));
        let are_objects = others().all(|value| matches!(value, Json::Object(_)));
        if !are_objects || others().map(measure).sum::<usize>() > MAX_SIBLING_BYTES {
            return None;
        }
        let mut reading = self.read_value(data)?;
        notes::add_members(&mut reading, others().flat_map(Json::entries));
        Some(reading)
    }
}

/// Whether an object has a name or an ID. Its status and its lists then belong to that thing.
pub(super) fn describes_thing(object: &Json) -> bool {
    let is_identity = |(key, value): &Member| is_among(key, "id name uid") && is_set(value);
    object.entries().iter().any(is_identity) || object.at(&["metadata", "name"]).is_some()
}

/// The only member that can be the data. An empty one counts only if all are empty.
fn find_data(object: &Json) -> Option<&Member> {
    let is_candidate = |(key, member): &&Member| match member {
        _ if is_about_result(key) => false,
        Json::List(_) => true,
        Json::Text(text) => is_content(key) || starts_like_json(text),
        Json::Object(_) | Json::Null => is_content(key) || holds_response(member),
        Json::Bool(_) | Json::Number(_) => false,
    };
    let candidates: Vec<&Member> = object.entries().iter().filter(is_candidate).collect();
    let filled = || candidates.iter().copied().filter(|(_, member)| is_set(member));
    if filled().next().is_none() {
        return candidates.iter().copied().max_by_key(|(key, _)| is_content(key));
    }
    find_only(filled().filter(|(key, _)| is_content(key)))
        .or_else(|| find_only(filled().filter(|(_, member)| holds_response(member))))
        .or_else(|| find_only(filled()))
}

fn find_only<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    let first = items.next()?;
    if items.next().is_none() { Some(first) } else { None }
}

/// Series, log streams and searches are recognized by their own shape, under any name.
fn holds_response(value: &Json) -> bool {
    match value {
        Json::List(items) => {
            items.first().is_some_and(|item| series::is_series(item) || loki::is_stream(item))
        }
        Json::Object(members) => {
            series::is_series(value)
                || members.iter().any(|(key, member)| {
                    matches!(key.as_str(), "resultType" | "_shards") || holds_response(member)
                })
        }
        _ => false,
    }
}

fn is_usual_sibling((key, value): &Member) -> bool {
    match value {
        Json::Text(status) if is_among(key, "status") => {
            is_among(status, "complete completed ok partial success")
        }
        Json::Null | Json::List(_) if !is_set(value) => !is_content(key),
        _ => is_about_call(key),
    }
}

fn is_list_of_objects(value: &Json) -> bool {
    matches!(value.items().first(), Some(Json::Object(_)))
}
