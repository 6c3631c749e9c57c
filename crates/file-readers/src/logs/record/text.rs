//! Reads the message and the fields of a line of text.
//!
//! In `08:12:01 WARN [main] retry failed attempt=3`, the header ends after `[main]`. The rest is the
//! message, and `attempt` is a field.

use super::MESSAGE_FIELD;
use super::logfmt::{self, Pairs};
use crate::input::text::before;
use crate::logs::header::Header;
use crate::logs::level::Level;
use evidence::logs::entries::FieldFilter;
use evidence::logs::headline::is_slow_query;
use evidence::telemetry::logfmt::{MESSAGE_KEYS, TIME_KEYS};
use evidence::telemetry::{FieldRole, Roles};

pub(super) const LEVEL_FIELD: &str = "level";
/// The length of a W3C trace ID.
const TRACE_ID_DIGITS: usize = 32;

#[derive(Default)]
pub(super) struct Text {
    pub message: String,
    pub fields: Vec<(String, String)>,
}

/// The message follows the header, unless the line is a logfmt record.
pub(super) fn read_text(line: &str, header: Header, is_wanted: FieldFilter<'_>) -> Text {
    let body = line.get(header.length..).unwrap_or(line);
    let mut fields = Vec::new();
    let mut has_message_key = false;
    for pair in Pairs::new(line) {
        has_message_key |= MESSAGE_KEYS.contains(&pair.name);
        if is_wanted(pair.name) && !is_shown_apart(pair.name) {
            fields.push((pair.name.to_owned(), pair.value.into_owned()));
        }
    }
    fields.extend(find_program_field(line, header));
    let has_header = header.has_time || header.level.is_some();
    if has_message_key && let Some(message) = logfmt::find_message(body, has_header) {
        fields.retain(|(name, _)| !MESSAGE_KEYS.contains(&name.as_str()));
        return Text { message: message.into_owned(), fields };
    }
    Text { message: body.to_owned(), fields }
}

/// Whether a pair is the line's time, level or message, and so no field.
fn is_shown_apart(name: &str) -> bool {
    name == MESSAGE_FIELD || TIME_KEYS.contains(&name) || FieldRole::Level.rank(name) == Some(0)
}

/// A runtime's last words have no header, although they start with a level. Neither has a slow query.
pub(super) fn lacks_header(line: &str) -> bool {
    is_slow_query(line) || line.starts_with("FATAL ERROR")
}

/// The program that a syslog header names is the service.
pub(super) fn find_program_field(line: &str, header: Header) -> Option<(String, String)> {
    header.find_program(line).map(|program| ("service".to_owned(), program.to_owned()))
}

/// Whether a text is the whole line of a logger, and not just its message.
pub(super) fn is_whole_line(text: &str) -> bool {
    if before(text, " ").contains('=') {
        return logfmt::find_message(text, false).is_some();
    }
    text.contains(':') && Header::parse(text).has_time_and_level()
}

/// Finds the field with a trace ID in a pair, in the header, or after the word "trace".
pub(super) fn find_trace_id(text: &str, roles: &Roles) -> Option<(String, String)> {
    let is_trace_id = |name| roles.rank(FieldRole::TraceId, name).is_some();
    if let Some(pair) = Pairs::new(text).find(|pair| is_trace_id(pair.name)) {
        return Some((pair.name.to_owned(), pair.value.into_owned()));
    }
    let is_id = |word: &&str| {
        word.len() == TRACE_ID_DIGITS && word.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let id = text.split(|ch: char| !ch.is_ascii_alphanumeric()).find(is_id)?;
    let earlier = before(text, id);
    let is_named = earlier.to_ascii_lowercase().contains("trace");
    if !is_named && earlier.len() >= Header::parse(text).length {
        return None;
    }
    Some(("trace_id".to_owned(), id.to_owned()))
}

/// The words of a text that give a key its value, such as `status=503` or `level":50`.
pub(super) fn find_written<'a>(text: &'a str, key: &str, value: &str) -> Option<&'a str> {
    let pair = text.match_indices(key).find_map(|(start, _)| {
        let rest = text.get(start + key.len()..)?.trim_start_matches(['"', ':', '=', ' ']);
        let rest = rest.strip_prefix(value)?.trim_start_matches(char::is_alphanumeric);
        text.get(start..text.len() - rest.len())
    });
    if pair.is_some() {
        return pair;
    }
    let mut words = text.split(|ch: char| !ch.is_ascii_alphanumeric());
    match Level::parse(value) {
        // The line may spell the level differently, as in `WRN`.
        Some(level) if key == LEVEL_FIELD => {
            words.find(|word| word.len() > 1 && Level::parse_marked(word) == Some(level))
        }
        _ => words.find(|word| *word == value),
    }
}

pub(super) fn to_level_field(level: Level) -> (String, String) {
    (LEVEL_FIELD.to_owned(), level.name().to_owned())
}
