//! Removes secrets and personal data from records.
//!
//! A redacted record keeps its digest and hash but loses its nonce. A later `text.redacted` event
//! stores the digest of the new body, so further changes are detectable.

mod copies;
mod structure;

use crate::attribute::Name;
use crate::record::Record;
use copies::{CopyFinder, ends_with_escape};
use ledger::model::redacted::REDACTED;
use serde_json::Value;
use std::ops::Range;
use structure::{Legibility, Reading, find_attribute, may_be_name, may_be_time};

/// The fields of the post-mortem's outline, sections and suggestions that hold nobody's words.
const REPORT_STRUCTURE: [&str; 7] =
    ["appendices", "basis", "before", "key", "replaces", "retracted", "section"];

/// The text is part of an ID, or of another value without which an event cannot be read whole.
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

/// A string or a member's name in an event's body, without the text.
struct Replacement {
    /// The JSON pointer to the string, or to the object that has the member.
    pointer: String,
    is_name: bool,
    old: String,
    new: String,
}

impl Replacement {
    fn apply(&self, body: &mut Value) {
        match body.pointer_mut(&self.pointer) {
            Some(Value::Object(fields)) => {
                let member = fields.remove(&self.old);
                fields.extend(member.map(|member| (self.new.clone(), member)));
            }
            Some(string) => *string = self.new.as_str().into(),
            None => {}
        }
    }

    /// A changed tag cannot be read. A field with a changed name is ignored, unlike the key of a map.
    fn changes_structure(&self, record: &Record, body: &Value) -> bool {
        let may_be_structure = may_be_name(&self.old) || !self.is_name && may_be_time(&self.old);
        if !may_be_structure {
            return false;
        }
        let mut tried = body.clone();
        self.apply(&mut tried);
        let [before, after] = [body, &tried].map(|body| Reading::of(&record.with_body(body)));
        after.legibility < before.legibility || self.is_name && after.marks <= before.marks
    }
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
        let is_in_word = before.ends_with(char::is_alphabetic) && !ends_with_escape(before)
            || after.starts_with(char::is_alphabetic);
        !(self.needs_whole_words && is_in_word)
    }

    /// Replaces every occurrence. Returns `None` if the record has none.
    pub fn redact(&self, record: &Record) -> Result<Option<Record>, RedactionError> {
        // What looks like a copy can be structure, such as the ID `F-12` for the text "f-12".
        self.rewrite(record).or_else(|_| Self::exact(&self.text).rewrite(record))
    }

    fn rewrite(&self, record: &Record) -> Result<Option<Record>, RedactionError> {
        if self.text.is_empty() {
            return Ok(None);
        }
        let Some(rewritten) = record.edit_body(|body| self.redact_body(record, body)) else {
            return Ok(None);
        };
        // A value that is already damaged must not keep the rest of it from being redacted.
        let required = Reading::of(record).legibility.max(Legibility::Damaged);
        if Reading::of(&rewritten).legibility < required {
            return Err(RedactionError { seq: record.seq });
        }
        Ok(Some(rewritten))
    }

    fn redact_body(&self, record: &Record, body: &mut Value) {
        // Without one of its keys, a report could be read, but would print what its author has left out.
        let kept: &[&str] = match find_attribute(body) {
            Some(Name::ReportOutline | Name::ReportSection | Name::ReportSuggestion) => {
                &REPORT_STRUCTURE
            }
            _ => &[],
        };
        let mut replacements = self.list_replacements(body, "", kept);
        replacements.retain(|replacement| !replacement.changes_structure(record, body));
        for replacement in replacements {
            replacement.apply(body);
        }
    }

    /// Skips the members whose names are `kept`. A member's content comes before its name, so that each
    /// pointer is still valid in its turn.
    fn list_replacements(&self, value: &Value, pointer: &str, kept: &[&str]) -> Vec<Replacement> {
        let plan = |old: &str, is_name| {
            let new = self.replace(old)?;
            Some(Replacement { pointer: pointer.to_owned(), is_name, old: old.to_owned(), new })
        };
        let list_within = |step: &str, item: &Value| {
            let step = step.replace('~', "~0").replace('/', "~1");
            self.list_replacements(item, &format!("{pointer}/{step}"), kept)
        };
        match value {
            Value::String(string) => plan(string, false).into_iter().collect(),
            Value::Array(items) => (items.iter().enumerate())
                .flat_map(|(index, item)| list_within(&index.to_string(), item))
                .collect(),
            Value::Object(fields) => (fields.iter())
                .filter(|(name, _)| !kept.contains(&name.as_str()))
                .flat_map(|(name, item)| {
                    list_within(name, item).into_iter().chain(plan(name, true))
                })
                .collect(),
            _ => Vec::new(),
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
            ("Jane Doe", "?q=Jane+Doe&r=q%253DJane%2BDoe", "?q=[redacted]&r=q%253D[redacted]"),
            ("+49 170 1", "?tel=%2b49+170%201", "?tel=[redacted]"),
            ("jürgen@x.org", r"j%25c3%25BCrgen\u0040x.org", "[redacted]"),
            ("50%de", "p=50%25de", "p=[redacted]"),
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
