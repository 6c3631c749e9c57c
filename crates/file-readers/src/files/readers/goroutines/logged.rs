//! Panics that a program has recovered and written to its log.

use crate::input::text::{after, before, copy_field, truncate};

/// A message is followed by the panic's value, and possibly by a long stack.
const MAX_MESSAGE_BYTES: usize = 4_096;
/// The fields in which structured logs put the value, the most specific first.
const VALUE_KEYS: [&str; 4] = ["panic", "error", "err", "recovered"];

/// The text after the first word that contains `panic`, other than the name of a file.
fn skip_panic_word(text: &str) -> Option<&str> {
    let text = truncate(text, MAX_MESSAGE_BYTES);
    memchr::memchr2_iter(b'p', b'P', text.as_bytes()).find_map(|start| {
        let (word, rest) = text.get(start..)?.split_at_checked("panic".len())?;
        let rest = rest.trim_start_matches(char::is_alphabetic);
        (word.eq_ignore_ascii_case("panic") && !rest.starts_with(".go")).then_some(rest)
    })
}

pub(super) fn mentions_panic(text: &str) -> bool {
    skip_panic_word(text).is_some()
}

/// Splits at the first quotation mark that is not escaped.
pub(super) fn split_at_quote(text: &str) -> (&str, &str) {
    let mut parts = text.match_indices('"').filter_map(|(end, _)| text.split_at_checked(end));
    parts.find(|(inside, _)| !inside.ends_with('\\')).unwrap_or((text, ""))
}

/// The value of `key="value"`, `key=value` or `"key":"value"`.
fn find_field<'a>(text: &'a str, key: &str) -> Option<&'a str> {
    let in_json = after(text, &format!("\"{key}\":")).map(str::trim_start);
    let value = in_json.or_else(|| after(text, &format!(" {key}=")))?;
    match value.strip_prefix('"') {
        Some(quoted) => Some(split_at_quote(quoted).0),
        None => value.split([' ', ',', '}']).next(),
    }
}

/// Finds the value that follows the word, as in `panic serving 10.0.0.7:4711: value`.
fn find_in_sentence(text: &str) -> Option<&str> {
    let rest = skip_panic_word(text)?;
    let value = match (rest.find("runtime error: "), rest.strip_prefix(" RECOVER] ")) {
        (Some(start), _) => rest.get(start..)?,
        (None, Some(value)) => value,
        (None, None) => after(split_at_quote(rest).0, ": ").and(after(rest, ": "))?,
    };
    let value = split_at_quote(value.trim_start().trim_start_matches('"')).0;
    // klog puts the text of an error in parentheses, after its Go syntax.
    let is_unpaired = value.matches(')').count() > value.matches('(').count();
    Some(value.strip_suffix(')').filter(|_| is_unpaired).unwrap_or(value))
}

/// The cause as the runtime would print it, if the message states the panic's value.
pub(super) fn parse_cause(message: &str) -> Option<String> {
    let field = VALUE_KEYS.iter().find_map(|key| find_field(message, key));
    let value = before(field.or_else(|| find_in_sentence(message))?, "\\n");
    let labels = ["stack trace:", "stacktrace:", "stack:", "stack=", "stacktrace="];
    let value = labels.iter().fold(value, |value, label| before(value, label));
    let value = value.trim_start_matches("panic: ").trim_matches([' ', ',', '.', '<']);
    (!value.is_empty()).then(|| copy_field(&format!("panic: {}", value.replace("\\\"", "\""))))
}
