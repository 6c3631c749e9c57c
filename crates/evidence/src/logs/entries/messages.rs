//! Finds the messages in a JSON file and hands them out one at a time. Parsed as a whole, a file
//! takes up to 40 times its size.

use crate::formats::json::{Json, Key, parse};
use serde::de::{Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::fmt;

/// Top-level keys that may hold the messages, in order of preference.
const LISTS: [&str; 9] =
    ["messages", "value", "posts", "events", "items", "alerts", "annotations", "incidents", "data"];
/// Top-level keys that describe the list as a whole.
const ENVELOPE: [&str; 3] = ["guild", "channel", "truncatedAlerts"];
/// An object with more values than this is a data dump, not a message.
const MAX_VALUES: usize = 200_000;

pub(super) struct Messages<'a> {
    layout: Layout<'a>,
    /// The members of the top-level object that [`ENVELOPE`] names.
    pub envelope: Json,
}

enum Layout<'a> {
    /// The items of an array, or the values of an object.
    Children(&'a str),
    Lines(&'a str),
    Single(&'a str),
}

impl<'a> Messages<'a> {
    /// Returns `None` unless the trimmed `text` is JSON or JSON Lines.
    pub fn locate(text: &'a str) -> Option<Self> {
        let is_json = |text: &str| serde_json::from_str::<IgnoredAny>(text).is_ok();
        if !is_json(text) {
            return split_lines(text)
                .all(is_json)
                .then_some(Self { layout: Layout::Lines(text), envelope: Json::Null });
        }
        if !text.starts_with('{') {
            return Some(Self { layout: Layout::Children(text), envelope: Json::Null });
        }
        let mut members = BTreeMap::new();
        visit_children(text, |key, value| {
            if let Some(known) = LISTS.into_iter().chain(ENVELOPE).find(|known| *known == key) {
                members.entry(known).or_insert(value);
            }
        });
        // Prometheus nests its list one level deeper.
        if let Some(data) = members.get("data").copied().filter(|data| data.starts_with('{')) {
            visit_children(data, |key, value| {
                if key == "alerts" {
                    members.insert("alerts", value);
                }
            });
        }
        // Mattermost keeps its posts in an object, by ID.
        let find_list = |key: &str| {
            members
                .get(key)
                .copied()
                .filter(|value| value.starts_with('[') || key == "posts" && value.starts_with('{'))
        };
        let layout =
            LISTS.into_iter().find_map(find_list).map_or(Layout::Single(text), Layout::Children);
        let envelope = ENVELOPE
            .into_iter()
            .filter_map(|key| Some((key.to_owned(), parse_bounded(members.get(key)?)?)));
        Some(Self { layout, envelope: Json::Object(envelope.collect()) })
    }

    /// Passes the text of each object to `visit`.
    pub fn for_each(&self, mut visit: impl FnMut(&str)) {
        let mut visit_object = |text: &str| {
            if text.starts_with('{') {
                visit(text);
            }
        };
        match self.layout {
            Layout::Children(text) => {
                visit_children(text, |_, child| visit_object(child));
            }
            Layout::Lines(text) => split_lines(text).for_each(visit_object),
            Layout::Single(text) => visit_object(text),
        }
    }
}

/// Parses a value unless it has too many parts to be a message.
pub(super) fn parse_bounded(text: &str) -> Option<Json> {
    let is_small = text.len() <= MAX_VALUES
        || text.bytes().filter(|byte| matches!(byte, b',' | b'[' | b'{')).count() <= MAX_VALUES;
    if is_small { parse(text.as_bytes()).ok() } else { None }
}

fn split_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines()
        .map(|line| line.trim_start_matches('\u{feff}').trim())
        .filter(|line| !line.is_empty())
}

/// Passes the key and text of each child of a JSON value to `visit`. Array items have an empty key.
/// Returns `false` for a scalar or invalid JSON.
pub(super) fn visit_children<'a>(text: &'a str, visit: impl FnMut(&str, &'a str)) -> bool {
    serde_json::Deserializer::from_str(text).deserialize_any(ChildVisitor(visit)).is_ok()
}

struct ChildVisitor<F>(F);

impl<'de, F: FnMut(&str, &'de str)> Visitor<'de> for ChildVisitor<F> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an array or an object")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<(), A::Error> {
        while let Some(item) = items.next_element::<&RawValue>()? {
            self.0("", item.get());
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut members: A) -> Result<(), A::Error> {
        while let Some((key, value)) = members.next_entry::<Key<'de>, &RawValue>()? {
            self.0(&key.0, value.get());
        }
        Ok(())
    }
}
