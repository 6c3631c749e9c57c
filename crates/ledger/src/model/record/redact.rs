//! Removes secrets and personal data from records.
//!
//! A redacted record keeps its digest and hash but loses its nonce. A later `text.redacted` event
//! stores the digest of the new body, so further changes are detectable.

mod copies;

use super::{Record, decode};
use crate::model::entry::Content;
use crate::model::event::{Attribute, Event};
use copies::CopyFinder;
use serde::Deserialize;
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::ops::Range;

/// The replacement for redacted text.
pub const REDACTED: &str = "[redacted]";

/// The fields of the post-mortem's outline, sections and suggestions that hold nobody's words.
const REPORT_STRUCTURE: [&str; 7] =
    ["appendices", "basis", "before", "key", "replaces", "retracted", "section"];

/// Whether the text contains [`REDACTED`], also as it is escaped in a regular expression or a search.
pub fn has_redaction_mark(text: &str) -> bool {
    text.replace('\\', "").contains(REDACTED)
}

/// The text is part of a structural value, such as an ID or enum tag, and cannot be redacted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("event {seq} would become unreadable without this text")]
pub struct RedactionError {
    pub seq: u64,
}

/// A text to redact, with the copies that were derived from it.
#[derive(Clone, Debug)]
pub struct Secret {
    text: String,
    copies: Vec<CopyFinder>,
    identifiers: Vec<String>,
    /// Ordinary words count as copies only when whole, so that "Mark" leaves "watermark" alone.
    needs_whole_words: bool,
}

impl Secret {
    /// Other events refer to `identifiers`, so those change only if they contain the exact text.
    pub fn new(text: &str, identifiers: Vec<String>) -> Self {
        let needs_whole_words = text.chars().all(|letter| letter.is_alphabetic() || letter == ' ');
        let copies = vec![CopyFinder::new(text)];
        Self { copies, identifiers, needs_whole_words, ..Self::exact(text) }
    }

    fn exact(text: &str) -> Self {
        let text = text.to_owned();
        Self { text, copies: Vec::new(), identifiers: Vec::new(), needs_whole_words: false }
    }

    /// Also matches each word alone, for records that were made by taking the text apart.
    pub fn with_words(&self) -> Self {
        let is_separator = |letter: char| letter.is_whitespace() || "\"():={},|".contains(letter);
        let mut secret = Self { needs_whole_words: false, ..self.clone() };
        secret.copies.extend(self.text.split(is_separator).map(CopyFinder::new));
        secret
    }

    pub fn occurs_in(&self, string: &str) -> bool {
        self.replace(string).is_some()
    }

    /// A faster search for large content, which allows only for another letter case.
    pub fn occurs_in_blob(&self, content: &str) -> bool {
        let (lowercase, text) = (content.to_lowercase(), self.text.to_lowercase());
        let mut copies = lowercase.match_indices(&text).map(|(at, _)| at..at + text.len());
        content.contains(&self.text) || copies.any(|range| self.is_copy(&lowercase, &range))
    }

    fn is_copy(&self, string: &str, range: &Range<usize>) -> bool {
        let before = string.get(..range.start).unwrap_or_default();
        let after = string.get(range.end..).unwrap_or_default();
        // The letter before it can be the end of an escape, as in `\n` or `%3D`.
        let is_after_escape = before.chars().rev().take(3).any(|letter| "\\%".contains(letter));
        let is_in_word = before.ends_with(char::is_alphabetic) && !is_after_escape
            || after.starts_with(char::is_alphabetic);
        !(self.needs_whole_words && is_in_word)
    }

    /// Replaces every occurrence. Returns `None` if the record has none.
    pub fn redact(&self, record: &Record) -> Result<Option<Record>, RedactionError> {
        // What looks like a copy can be structure, such as the tag `alert` for the text "Alert".
        self.rewrite(record).or_else(|_| Self::exact(&self.text).rewrite(record))
    }

    fn rewrite(&self, record: &Record) -> Result<Option<Record>, RedactionError> {
        let Some(body) = &record.body else { return Ok(None) };
        let Ok(mut value) = serde_json::from_slice::<Value>(body) else { return Ok(None) };
        if self.text.is_empty() || !self.redact_body(&mut value) {
            return Ok(None);
        }
        let rewritten =
            Record { nonce: None, body: Some(value.to_string().into_bytes()), ..record.clone() };
        match decode::<Event>(&rewritten).event {
            Content::Event(_) => Ok(Some(rewritten)),
            Content::Redacted | Content::Unreadable { .. } => {
                Err(RedactionError { seq: record.seq })
            }
        }
    }

    /// Returns whether anything was replaced.
    fn redact_body(&self, body: &mut Value) -> bool {
        match body.get("attribute").and_then(|name| Attribute::deserialize(name).ok()) {
            Some(
                Attribute::ReportOutline | Attribute::ReportSection | Attribute::ReportSuggestion,
            ) => body.get_mut("value").is_some_and(|value| self.redact_report(value)),
            _ => self.redact_value(body),
        }
    }

    /// Keeps the names of fields and sections. Without one of them the event would still be readable,
    /// but the report would print what its author has left out.
    fn redact_report(&self, value: &mut Value) -> bool {
        let redact_next = |found: bool, item: &mut Value| self.redact_report(item) | found;
        match value {
            Value::Array(items) => items.iter_mut().fold(false, redact_next),
            Value::Object(fields) => (fields.iter_mut())
                .filter(|(name, _)| !REPORT_STRUCTURE.contains(&name.as_str()))
                .map(|(_, item)| item)
                .fold(false, redact_next),
            _ => self.redact_value(value),
        }
    }

    /// Returns whether anything was replaced.
    fn redact_value(&self, value: &mut Value) -> bool {
        let redact_next = |found: bool, item: &mut Value| self.redact_value(item) | found;
        match value {
            Value::String(string) => self.replace(string).map(|new| *string = new).is_some(),
            Value::Array(items) => items.iter_mut().fold(false, redact_next),
            Value::Object(fields) => {
                let is_in_name = fields.keys().any(|name| name.contains(&self.text));
                if is_in_name {
                    *fields = std::mem::take(fields)
                        .into_iter()
                        .map(|(name, item)| (name.replace(&self.text, REDACTED), item))
                        .collect();
                }
                fields.values_mut().fold(is_in_name, redact_next)
            }
            _ => false,
        }
    }

    /// Returns `None` if `string` has no occurrence.
    pub fn replace(&self, string: &str) -> Option<String> {
        let exact = string.match_indices(&self.text).map(|(at, text)| at..at + text.len());
        let mut ranges: Vec<_> = exact.filter(|range| !range.is_empty()).collect();
        if !self.identifiers.iter().any(|identifier| identifier == string) {
            let found = self.copies.iter().flat_map(|finder| finder.find(string));
            ranges.extend(found.filter(|range| self.is_copy(string, range)));
        }
        ranges.sort_by_key(|range| range.start);
        let (mut replaced, mut end) = (String::new(), 0);
        for range in &ranges {
            // There is no gap if the range overlaps the previous one.
            if let Some(gap) = string.get(end..range.start) {
                replaced.extend([gap, REDACTED]);
            }
            end = end.max(range.end);
        }
        (!ranges.is_empty()).then(|| replaced + string.get(end..).unwrap_or_default())
    }
}

/// Replaces every exact occurrence of `text`. Returns `None` if the record does not contain it.
pub fn redact(record: &Record, text: &str) -> Result<Option<Record>, RedactionError> {
    Secret::exact(text).rewrite(record)
}

/// Hex SHA-256 of the current body. An erased body is hashed as empty.
pub fn body_sha256(record: &Record) -> String {
    let digest = Sha256::digest(record.body.as_deref().unwrap_or_default());
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn derived_copies_are_replaced() {
        for (text, string, expected) in [
            (
                "first.last@x.org",
                "a:FIRST.LAST@X.ORG b:First.last@x.org",
                "a:[redacted] b:[redacted]",
            ),
            ("Straße 12", "in STRASSE 12.", "in [redacted]."),
            ("key-\"7\"/a", r#"{"q":"key\\-\"7\"\\/a"}"#, r#"{"q":"[redacted]"}"#),
            ("jürgen@x.org", "?to=j%C3%BCrgen%40x.org&n=1", "?to=[redacted]&n=1"),
            ("BEGIN KEY\n  abcd", r"BEGIN KEY abcd, BEGIN KEY\n abcd", "[redacted], [redacted]"),
            ("code E-77 here", "code `E-77` here", "[redacted]"),
            ("a1a1cdefgh", "token a1a1a1cd… more", "token a1[redacted]… more"),
            ("1111", "111111 b 1111", "[redacted] b [redacted]"),
        ] {
            assert_eq!(Secret::new(text, Vec::new()).replace(string).unwrap(), expected);
        }
    }

    #[test]
    fn a_cut_without_an_ellipsis_is_found_only_in_a_long_string() {
        let secret = Secret::new("broker-1 has the key hunter2", Vec::new());
        assert!(secret.occurs_in(&format!("{} broker-1 has the key hun", "x".repeat(100))));
        assert!(!secret.occurs_in("broker-1"));
    }

    #[test]
    fn text_that_only_shares_a_part_is_kept() {
        let secret = Secret::new("https://example.com/login?key=abc", Vec::new());
        assert!(!secret.occurs_in("See https://example.com/login?key=xyz and example.com."));
    }

    #[test]
    fn an_ordinary_word_is_not_found_inside_another() {
        let secret = Secret::new("Mark", Vec::new());
        for (text, expected) in
            [("ask MARK.", true), (r"a\nmark", true), ("watermark marks", false)]
        {
            assert_eq!(
                [secret.occurs_in(text), secret.occurs_in_blob(text)],
                [expected; 2],
                "{text}"
            );
        }
        assert!(Secret::new("Mark7", Vec::new()).occurs_in_blob("watermark77"));
    }

    #[test]
    fn the_mark_is_found_behind_escapes() {
        assert!(has_redaction_mark(r#"up{pod=~"\\[redacted\\]-.*"}"#));
        assert!(!has_redaction_mark("rate(redacted_total[5m])"));
    }

    #[test]
    fn identifiers_are_not_taken_for_copies() {
        let secret = Secret::new("Payments", vec!["payments".to_owned()]);
        assert!(!secret.occurs_in("payments") && secret.occurs_in("payments failed"));
    }

    #[test]
    fn words_match_alone_only_on_request() {
        let secret = Secret::new("Ada Lovelace", Vec::new());
        assert!(
            !secret.occurs_in("name:LOVELACE") && secret.with_words().occurs_in("name:LOVELACE")
        );
    }
}
