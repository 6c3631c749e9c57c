//! Reads the message and the fields of a line of text.

use crate::patterns::Header;
use crate::readers::log::Level;
use crate::text::before;
use evidence::telemetry::logfmt::{MESSAGE_KEYS, TIME_KEYS};
use evidence::telemetry::{FieldRole, Roles};

const LEVEL_FIELD: &str = "level";
const MAX_PAIRS: usize = 50;
/// The length of a W3C trace ID.
const TRACE_ID_DIGITS: usize = 32;

/// Returns the message and the fields. The message follows the header, unless a `key=value` pair
/// holds it.
pub(crate) fn read_text(text: &str, level: Option<Level>) -> (String, Vec<(String, String)>) {
    let header = Header::parse(text);
    // A runtime's last words have no header, although they may start with a level.
    let start = if text.starts_with("FATAL ERROR") { 0 } else { header.length };
    let mut message = text.get(start..).unwrap_or(text).to_owned();
    let mut fields = Vec::from_iter(level.or(header.level).map(to_level_field));
    for (name, value) in list_pairs(text).take(MAX_PAIRS) {
        if header.length == 0 && MESSAGE_KEYS.contains(&name) {
            message = value;
        } else if !TIME_KEYS.contains(&name) && FieldRole::Level.rank(name) != Some(0) {
            fields.push((name.to_owned(), value));
        }
    }
    fields.extend(header.find_program(text).map(|name| ("service".to_owned(), name.to_owned())));
    (message, fields)
}

/// Whether a text is the whole line of a logger, and not just its message.
pub(super) fn is_whole_line(text: &str) -> bool {
    if before(text, " ").contains('=') {
        return list_pairs(text).take(MAX_PAIRS).any(|(name, _)| MESSAGE_KEYS.contains(&name));
    }
    let header = text.contains(':').then(|| Header::parse(text));
    header.is_some_and(|header| header.has_time && header.level.is_some())
}

/// Finds an ID in a pair, in the header, or after the word "trace".
pub(super) fn find_trace_id(text: &str, roles: &Roles) -> Option<(String, String)> {
    let mut pairs = list_pairs(text).take(MAX_PAIRS);
    let pair = pairs.find(|(name, _)| roles.rank(FieldRole::TraceId, name).is_some());
    if let Some((name, id)) = pair {
        return Some((name.to_owned(), id));
    }
    let is_id = |word: &&str| {
        word.len() == TRACE_ID_DIGITS && word.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let id = text.split(|ch: char| !ch.is_ascii_alphanumeric()).find(is_id)?;
    let earlier = before(text, id);
    let is_named = earlier.to_ascii_lowercase().contains("trace");
    (is_named || earlier.len() < Header::parse(text).length)
        .then(|| ("trace_id".to_owned(), id.to_owned()))
}

/// The words of a text that give a key its value, such as `status=503` or `level":50`.
pub(super) fn find_written<'a>(text: &'a str, key: &str, value: &str) -> Option<&'a str> {
    let pair = text.match_indices(key).find_map(|(start, _)| {
        let rest = text.get(start + key.len()..)?.trim_start_matches(['"', ':', '=', ' ']);
        let rest = rest.strip_prefix(value)?.trim_start_matches(char::is_alphanumeric);
        text.get(start..text.len() - rest.len())
    });
    pair.or_else(|| {
        let level = Level::parse(value).filter(|_| key == LEVEL_FIELD);
        let mut words = text.split(|ch: char| !ch.is_ascii_alphanumeric());
        words.find(|word| match level {
            Some(level) => word.len() > 1 && Level::parse_marked(word) == Some(level),
            None => *word == value,
        })
    })
}

pub(crate) fn to_level_field(level: Level) -> (String, String) {
    let name = match level {
        Level::Trace => "trace",
        Level::Debug => "debug",
        Level::Info => "info",
        Level::Warn => "warn",
        Level::Error => "error",
    };
    (LEVEL_FIELD.to_owned(), name.to_owned())
}

/// The `key=value` and `key="a value"` pairs anywhere in a line.
fn list_pairs(mut rest: &str) -> impl Iterator<Item = (&str, String)> {
    let is_name = |name: &str| {
        name.starts_with(|first: char| first.is_ascii_alphabetic())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_.-".contains(&byte))
    };
    std::iter::from_fn(move || {
        loop {
            let (before, after) = rest.split_once('=')?;
            let name = before.rsplit([' ', '\t', '[', '(', '{', ',']).next().unwrap_or(before);
            let (value, next) = split_value(after);
            rest = next;
            if is_name(name) && !value.is_empty() {
                return Some((name, value));
            }
        }
    })
}

/// The value that starts the text, and what follows it.
fn split_value(text: &str) -> (String, &str) {
    if text.starts_with('"') {
        let mut values = serde_json::Deserializer::from_str(text).into_iter::<String>();
        if let Some(Ok(value)) = values.next() {
            return (value, text.get(values.byte_offset()..).unwrap_or_default());
        }
    }
    let (value, rest) = text.split_once([' ', '\t']).unwrap_or((text, ""));
    let value = value.trim_matches([',', ';', '[', ']', '(', ')', '{', '}']);
    (value.to_owned(), rest)
}
