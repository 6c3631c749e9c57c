//! Converts search hits to lines.

use super::timestamp;
use crate::display::format_count;
use crate::formats::json::{self, Json};
use crate::logs::entries::flatten::flatten;
use crate::logs::entries::{compose_message, find_message, message_of};
use crate::reading::{Line, Remark, Total};
use crate::telemetry::{Roles, TIME_FIELDS};
use crate::time::Micros;
use std::collections::BTreeMap;

/// `hits.total`: an object with its relation, a number, or absent.
pub(super) fn total(hits: &Json) -> Total {
    let Some(total) = hits.get("total") else { return Total::Unknown };
    let count = total.count().or_else(|| total.get("value").and_then(Json::count));
    match (count, total.get("relation").and_then(Json::text)) {
        // OpenSearch sends `-1` when it did not count.
        (None, _) => Total::Unknown,
        (Some(count), Some("gte")) => Total::AtLeast(count),
        (Some(count), _) => Total::Exact(count),
    }
}

/// The hits as lines, in the source's order.
pub(super) fn lines<'a>(hits: impl IntoIterator<Item = &'a Json>, time_field: &str) -> Vec<Line> {
    let read = |(index, hit)| {
        let mut line = read_hit(index, hit, time_field);
        line.message = message_of(&mut line.fields);
        line
    };
    (1..).zip(hits).map(read).collect()
}

/// Like [`lines`], for hits without the response around them.
pub(crate) fn read_hits(hits: &[&Json]) -> Vec<Line> {
    lines(hits.iter().copied(), "")
}

/// Like [`lines`], but the field that holds the message is kept.
pub(super) fn documents(hits: &[Json], time_field: &str) -> Vec<Line> {
    let read = |(index, hit)| {
        let mut line = read_hit(index, hit, time_field);
        let position = find_message(&mut line.fields, &Roles::default());
        line.message = match position.and_then(|position| line.fields.get(position)) {
            Some((_, message)) => message.clone(),
            None => compose_message(&line.fields),
        };
        line
    };
    (1..).zip(hits).map(read).collect()
}

/// The hits of a response with all their fields, including the one that holds the message.
pub fn read_documents(body: &[u8], time_field: &str) -> Vec<Line> {
    let response = json::parse(body).unwrap_or(Json::Null);
    documents(response.at(&["hits", "hits"]).map_or(&[] as &[_], Json::items), time_field)
}

const NOT_INDEXED: &str = " was not indexed in ";

/// Removes the warnings about unindexed fields that the query does not use.
pub fn drop_unrelated_warnings(remarks: &mut Vec<Remark>, query: &str) {
    remarks.retain(|remark| {
        remark.text.split_once(NOT_INDEXED).is_none_or(|(field, _)| query.contains(field))
    });
}

/// Warns about each field whose value was left out of the index. Filters on such a field miss the
/// document, and negated filters match it.
pub(super) fn ignored_fields(hits: &Json) -> Vec<Remark> {
    let mut fields: BTreeMap<String, usize> = BTreeMap::new();
    for hit in hits.get("hits").map_or(&[] as &[_], Json::items) {
        for field in hit.get("_ignored").map_or(&[] as &[_], Json::items) {
            *fields.entry(field.plain()).or_default() += 1;
        }
    }
    let remark = |(field, count)| {
        let lines = format_count(count, "line");
        Remark::warning(format!(
            "{field}{NOT_INDEXED}{lines} (the value is too long or malformed, or the index has too many fields): a filter on it misses them, and NOT lets them through"
        ))
    };
    fields.into_iter().map(remark).collect()
}

/// Leaves the message empty.
fn read_hit(index: u32, hit: &Json, time_field: &str) -> Line {
    let source = hit.get("_source").or_else(|| hit.get("fields"));
    let text = |key: &str| hit.get(key).map_or_else(String::new, Json::plain);
    let mut fields = Vec::new();
    if let Some(source) = source {
        flatten("", source, &mut |name, value| fields.push((name.to_owned(), to_text(value))));
    }
    Line {
        index,
        at: read_timestamp(hit, time_field),
        message: String::new(),
        fields,
        origin: (text("_index"), text("_id")),
    }
}

/// Uses the timestamp field, or else a sort value that looks like epoch milliseconds or
/// nanoseconds.
fn read_timestamp(hit: &Json, time_field: &str) -> Option<Micros> {
    let read_field = |name: &str| {
        ["_source", "fields"]
            .into_iter()
            .find_map(|part| timestamp::read(find_field(hit.get(part)?, name)?))
    };
    let at = match time_field {
        "" | "@timestamp" => TIME_FIELDS.iter().copied().find_map(read_field),
        name => read_field(name),
    };
    at.or_else(|| {
        let first = hit.get("sort")?.items().first()?;
        let digits = first.plain().bytes().filter(u8::is_ascii_digit).count();
        matches!(digits, 13 | 19).then(|| timestamp::read(first))?
    })
}

/// Looks up a dotted name, whose parts may be nested objects or a single key.
fn find_field<'a>(document: &'a Json, name: &str) -> Option<&'a Json> {
    document.get(name).or_else(|| {
        document.entries().iter().find_map(|(key, child)| {
            find_field(child, name.strip_prefix(key.as_str())?.strip_prefix('.')?)
        })
    })
}

/// `fields` wraps every value in an array, so an array of one value stands for that value.
fn to_text(value: &Json) -> String {
    match value {
        Json::List(items) => match items.as_slice() {
            [item] if !matches!(item, Json::Object(_)) => item.plain(),
            _ => value.plain(),
        },
        _ => value.plain(),
    }
}
