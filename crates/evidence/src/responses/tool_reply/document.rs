//! Splits a text into JSON values and the few lines of prose around them.
//!
//! A value starts a line, or follows a colon. For example, `Found: [{"a": 1}]` is the prose `Found:`
//! and one value. A text with much prose, with indented prose as in YAML, or with the lines of a log,
//! is not split.

use crate::display::shorten;
use crate::formats::json::{self, Json};
use crate::formats::limits::{MAX_VALUES, SizeLimits};
use crate::formats::text_table::strip_fence;
use crate::logs::entries::LogTimeParser;
use crate::time::Micros;
use serde_json::value::RawValue;

/// More prose than this is content of its own, and would not fit a note. The limit also bounds the
/// number of failed attempts to parse JSON.
pub(super) const MAX_PROSE_LINES: usize = 10;
pub(super) const MAX_PROSE_BYTES: usize = 1_000;
/// Each field repeats the keys above it, so long keys over many values would multiply the memory.
/// Names count against the limit on values, at about the size of one value in memory.
const NAME_BYTES_PER_VALUE: usize = 128;

pub(super) enum Part<'a> {
    Prose(&'a str),
    Value(Json),
}

pub(super) struct Document<'a> {
    pub text: &'a str,
    /// Empty if the text is not split.
    pub parts: Vec<Part<'a>>,
    /// Whether the text was not split because something that starts like JSON could not be read.
    pub has_unread_json: bool,
}

impl<'a> Document<'a> {
    pub fn split(text: &'a str, now: Micros) -> Self {
        let whole = |has_unread_json| Self { text, parts: Vec::new(), has_unread_json };
        let times = LogTimeParser::new("", now);
        let mut parts = Vec::new();
        let mut values = 0;
        let mut prose_lines = 0;
        let mut prose_bytes = 0;
        let mut rest = text.trim_start_matches('\u{feff}').trim_start();
        while let Some(line) = rest.lines().next() {
            if let Some((value, after)) = take_value(rest, &mut values) {
                parts.push(Part::Value(value));
                rest = after.trim_start();
                continue;
            }
            if starts_like_json(rest) {
                return whole(true);
            }
            if text.strip_suffix(rest).is_some_and(|above| above.ends_with("\n  ")) {
                return whole(false);
            }
            let is_only_line = parts.is_empty() && line.trim_end() == rest.trim_end();
            let inline = find_inline_value(line, is_only_line);
            let (prose, after) = rest.split_at(inline.unwrap_or(line.len()));
            rest = after.trim_start();
            if is_fence(prose) {
                continue;
            }
            prose_lines += 1;
            prose_bytes += prose.len();
            if prose_lines > MAX_PROSE_LINES || prose_bytes > MAX_PROSE_BYTES {
                return whole(false);
            }
            let starts_with_word = prose.starts_with(char::is_alphabetic);
            if !starts_with_word && times.parse(prose).is_some() {
                return whole(false);
            }
            parts.push(Part::Prose(prose.trim_end()));
        }
        Self { text, parts, has_unread_json: false }
    }

    pub fn list_values(&self) -> impl Iterator<Item = &Json> {
        self.parts.iter().filter_map(|part| match part {
            Part::Value(value) => Some(value),
            Part::Prose(_) => None,
        })
    }

    pub(crate) fn list_prose(&self) -> impl Iterator<Item = &'a str> {
        self.parts.iter().filter_map(|part| match part {
            Part::Prose(prose) => Some(*prose),
            Part::Value(_) => None,
        })
    }

    /// Whether prose stands between two values, and so may say what each of them is.
    pub(crate) fn is_interleaved(&self) -> bool {
        let is_value = |part: &Part<'_>| matches!(part, Part::Value(_));
        let runs = self.parts.chunk_by(|one, next| is_value(one) == is_value(next));
        runs.filter(|run| run.first().is_some_and(is_value)).count() > 1
    }

    /// Whether `structured` holds the same data as the text. Servers wrap other values in an
    /// object, and may send each item of a list as a separate block. Python's SDK may repeat the
    /// blocks.
    pub(crate) fn is_repeated_by(&self, structured: &Json) -> bool {
        let wrapped = match structured.entries() {
            [(_, only)] => Some(only),
            _ => None,
        };
        [Some(structured), wrapped].into_iter().flatten().any(|value| match value {
            Json::Text(text) => text.trim() == self.text.trim(),
            Json::List(items) if !items.is_empty() => {
                self.list_values().eq([value])
                    || self.list_values().eq(items)
                    || self.text.lines().map(Some).eq(items.iter().map(Json::text))
                    || list_block_lines(items).is_some_and(|lines| {
                        self.text
                            .lines()
                            .filter(|line| !line.trim().is_empty())
                            .map(str::trim_end)
                            .eq(lines)
                    })
            }
            _ => self.list_values().eq([value]),
        })
    }
}

/// The lines that are not blank. `None` unless each item is a block of text.
fn list_block_lines(items: &[Json]) -> Option<impl Iterator<Item = &str>> {
    let texts = items.iter().map(|item| {
        item.get("type").filter(|kind| kind.text() == Some("text")).and(item.get("text"))?.text()
    });
    let texts: Vec<&str> = texts.collect::<Option<_>>()?;
    Some(texts.into_iter().flat_map(str::lines).map(str::trim_end).filter(|line| !line.is_empty()))
}

/// `None` if the JSON is invalid or exceeds a limit. `values` counts those of the whole text.
pub(super) fn parse_json(text: &str, values: &mut u64) -> Option<Json> {
    let mut value = json::parse_within(text, values).ok()?;
    let SizeLimits { key_chars, name_growth, .. } = SizeLimits::active();
    shorten_keys(&mut value, key_chars);
    let name_bytes = measure_names(&value, 0);
    *values = values.saturating_add((name_bytes / NAME_BYTES_PER_VALUE) as u64);
    let fits = *values <= MAX_VALUES && name_bytes / name_growth <= text.len();
    fits.then_some(value)
}

fn shorten_keys(value: &mut Json, max_chars: usize) {
    match value {
        Json::List(items) => items.iter_mut().for_each(|item| shorten_keys(item, max_chars)),
        Json::Object(members) => {
            for (key, member) in members {
                if key.len() > max_chars {
                    *key = shorten(key, max_chars);
                }
                shorten_keys(member, max_chars);
            }
        }
        _ => {}
    }
}

/// Several words after a fence are prose, which a reply keeps.
pub(super) fn is_fence(line: &str) -> bool {
    strip_fence(line).is_some_and(|language| !language.trim().contains(' '))
}

/// Tells `{"a": 1` and `[{` from `[INFO]` and `{unknown}`.
pub(super) fn starts_like_json(text: &str) -> bool {
    let opened = text.trim_start_matches(|char: char| char == '[' || char.is_whitespace());
    opened.strip_prefix('{').is_some_and(|inside| inside.trim_start().starts_with('"'))
        || text.starts_with("[[[")
}

/// The value that starts `text`, and what follows it.
fn take_value<'a>(text: &'a str, values: &mut u64) -> Option<(Json, &'a str)> {
    if !text.starts_with(['{', '[', '"']) {
        return None;
    }
    let mut stream = serde_json::Deserializer::from_str(text).into_iter::<&RawValue>();
    let raw = stream.next()?.ok()?;
    let after = text.get(stream.byte_offset()..)?;
    let is_whole = match text.as_bytes().first() {
        // A quoted line among others is text, such as a cell of a table.
        Some(b'"') => after.trim().is_empty(),
        _ if starts_like_json(text) => true,
        // Otherwise `[1] started` would begin with a list.
        _ => after.lines().next().unwrap_or_default().trim().is_empty(),
    };
    if is_whole { Some((parse_json(raw.get(), values)?, after)) } else { None }
}

/// Where JSON starts after the first colon that is followed by a bracket. Among other lines,
/// `finalizers: []` is a line of YAML, and does not make the reply empty.
fn find_inline_value(line: &str, is_only_line: bool) -> Option<usize> {
    let colon = [": {", ": ["].into_iter().filter_map(|mark| line.find(mark)).min()?;
    let start = colon + ": ".len();
    let inline = line.get(start..)?;
    let is_value = match inline.trim_end() {
        "{" | "[" => true,
        "[]" => is_only_line,
        _ => starts_like_json(inline),
    };
    is_value.then_some(start)
}

/// The total length of the dotted names of all fields. `prefix` is that of the name of `value`.
fn measure_names(value: &Json, prefix: usize) -> usize {
    match value {
        // A list of plain values is one field.
        Json::List(items) if !items.is_empty() => {
            let nested =
                items.iter().filter(|item| matches!(item, Json::List(_) | Json::Object(_)));
            nested.map(|item| measure_names(item, prefix)).fold(prefix, usize::saturating_add)
        }
        Json::Object(members) if !members.is_empty() => {
            let sizes =
                members.iter().map(|(key, member)| measure_names(member, prefix + key.len()));
            sizes.fold(0, usize::saturating_add)
        }
        _ => prefix,
    }
}
