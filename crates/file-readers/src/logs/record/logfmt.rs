//! Reads the `key=value` pairs of a line.
//!
//! Pairs are fields wherever they stand. A pair also gives the line's message, but only if the line is
//! a logfmt record. `level=warn msg="queue is long"` is one, whereas `Retrying message=42 later` is a
//! sentence.

use evidence::telemetry::logfmt::{LEVEL_KEYS, MESSAGE_KEYS, TIME_KEYS};
use std::borrow::Cow;

/// Bounds the fields of one line.
const MAX_PAIRS: usize = 50;

pub(crate) struct Pair<'a> {
    pub name: &'a str,
    pub value: Cow<'a, str>,
    is_quoted: bool,
}

/// The pairs that have a value, in order.
pub(crate) struct Pairs<'a> {
    rest: &'a str,
    count: usize,
    /// Whether anything but pairs has been passed.
    has_passed_words: bool,
}

impl<'a> Pairs<'a> {
    pub fn new(text: &'a str) -> Self {
        Self { rest: text, count: 0, has_passed_words: false }
    }

    /// Whether the whole text consists of pairs.
    fn has_only_pairs(mut self) -> bool {
        while self.next().is_some() {}
        !self.has_passed_words && self.rest.trim().is_empty()
    }
}

impl<'a> Iterator for Pairs<'a> {
    type Item = Pair<'a>;

    fn next(&mut self) -> Option<Pair<'a>> {
        while self.count < MAX_PAIRS {
            // Most lines have no pair and are searched to their end, which `memchr` does faster.
            let equals = memchr::memchr(b'=', self.rest.as_bytes())?;
            let before = self.rest.get(..equals)?;
            let after = self.rest.get(equals + 1..)?;
            let is_gap = |byte: u8| matches!(byte, b' ' | b'\t' | b'[' | b'(' | b'{' | b',');
            let name = before.get(before.bytes().rposition(is_gap).map_or(0, |gap| gap + 1)..)?;
            let (value, rest) = split_value(after);
            self.rest = rest;
            let has_words_before_name = before.trim_start().len() > name.len();
            let has_name = is_name(name);
            self.has_passed_words |= !has_name || has_words_before_name;
            if has_name && !value.is_empty() {
                self.count += 1;
                return Some(Pair { name, value, is_quoted: after.starts_with('"') });
            }
        }
        None
    }
}

/// The message of a logfmt record; `None` for other text. `has_header` says that the line began with
/// a plain time or level, as in `12:00:01 INFO`, and `text` is what follows that.
pub(super) fn find_message(text: &str, has_header: bool) -> Option<Cow<'_, str>> {
    let mut pairs = Pairs::new(text);
    let mut has_time_or_level = false;
    let message = pairs.find(|pair| {
        has_time_or_level |= TIME_KEYS.contains(&pair.name) || LEVEL_KEYS.contains(&pair.name);
        MESSAGE_KEYS.contains(&pair.name)
    })?;
    let rest = pairs.rest;
    let is_record = if pairs.has_passed_words {
        // The words are a collector's prefix, unless a header has shown where the message starts.
        has_time_or_level && !has_header
    } else {
        has_time_or_level || message.is_quoted || pairs.has_only_pairs()
    };
    if !is_record {
        return None;
    }
    if message.is_quoted {
        return Some(message.value);
    }
    // Without quotes, a message goes on until the next pair, as in `msg=hello there n=3`.
    let mut value = message.value;
    for word in rest.split_whitespace().take_while(|word| !word.contains('=')) {
        value.to_mut().extend([" ", word]);
    }
    Some(value)
}

fn is_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-'))
}

/// The value that starts the text, and what follows it. Without quotes it ends only at a space,
/// because commas also occur within values, as in `dn=cn=ada,ou=staff`.
fn split_value(text: &str) -> (Cow<'_, str>, &str) {
    if let Some(inner) = text.strip_prefix('"') {
        let mut values = serde_json::Deserializer::from_str(text).into_iter::<String>();
        if let Some(Ok(value)) = values.next() {
            return (value.into(), text.get(values.byte_offset()..).unwrap_or_default());
        }
        return split_at_closing_quote(inner);
    }
    let end = memchr::memchr2(b' ', b'\t', text.as_bytes()).unwrap_or(text.len());
    let (value, rest) = text.split_at(end);
    let rest = rest.get(1..).unwrap_or_default();
    (value.trim_matches([',', ';', '[', ']', '(', ')', '{', '}']).into(), rest)
}

/// For a quoted value that is not JSON, such as one with Go's `\x1b`. Its escapes stay as written,
/// and one that was cut off takes the rest of the text.
fn split_at_closing_quote(text: &str) -> (Cow<'_, str>, &str) {
    let mut is_escaped = false;
    let is_closing = |letter: char| {
        let is_end = letter == '"' && !is_escaped;
        is_escaped = letter == '\\' && !is_escaped;
        is_end
    };
    let (value, rest) = text.split_once(is_closing).unwrap_or((text, ""));
    (value.into(), rest)
}

#[cfg(test)]
mod tests {
    use super::find_message;

    #[test]
    fn a_message_keeps_all_its_words() {
        for (line, message) in [
            (r#"level=info msg="red \x1b[31m \"alert\" now" n=1"#, r#"red \x1b[31m \"alert\" now"#),
            (r#"level=info msg="cut off here"#, "cut off here"),
            ("level=info msg=hello there n=1", "hello there"),
        ] {
            assert_eq!(find_message(line, false).as_deref(), Some(message));
        }
    }
}
