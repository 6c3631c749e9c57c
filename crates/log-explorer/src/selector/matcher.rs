//! Predicts which lines a source will return for a phrase, without asking it.
//!
//! The phrase and the field's text are normalized alike, and the one must then contain the other. For
//! a search engine, that form is words in lower case between spaces: `Disk FULL: /data` becomes
//! `" disk full data "`, which contains the phrase `" disk full "`, but not `" ful "`.

use crate::filter::list_values;
use evidence::telemetry::Roles;
use file_readers::logs::record;
use memchr::memmem::Finder;
use service_types::explore::{Filter, LogLine};
use std::collections::HashMap;

/// How a phrase is found in a value.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Matching {
    /// As whole words, like a search engine.
    Words,
    /// Anywhere, as in a file.
    Substring,
}

impl Matching {
    fn normalize(self, text: &str) -> String {
        match self {
            Self::Words => split_words(text),
            Self::Substring => text.to_lowercase(),
        }
    }

    /// The normalized text that a filter on `field` searches in a line.
    fn read_field(self, line: &LogLine, field: &str) -> String {
        if self == Self::Words && !is_searchable_at_source(line, field) {
            return String::new();
        }
        list_values(line, field).map(|value| self.normalize(value)).collect()
    }
}

/// A source knows no field that was found inside a text, and has the message only in the field that
/// holds it.
fn is_searchable_at_source(line: &LogLine, field: &str) -> bool {
    if field == Filter::ANY_FIELD {
        return true;
    }
    if record::find_carrier(line, field).is_some() {
        return false;
    }
    line.fields.iter().any(|(name, _)| name == field)
        || field == record::MESSAGE_FIELD
            && record::find_message_field(line, &Roles::default()) == Some(field)
}

/// Applies filters to lines, which are known by their indices.
pub(crate) struct Matcher<'a> {
    lines: Vec<&'a LogLine>,
    pub(super) matching: Matching,
    /// For each field that a filter has named so far, the normalized text of each line that was searched.
    texts: HashMap<String, Vec<Option<String>>>,
}

impl<'a> Matcher<'a> {
    pub fn new(lines: Vec<&'a LogLine>, matching: Matching) -> Self {
        Self { lines, matching, texts: HashMap::new() }
    }

    /// The lines that pass. `Equals` is a phrase too, which is what its KQL means for a text field.
    pub fn keep(&mut self, filter: &Filter, among: &[usize]) -> Vec<usize> {
        let texts =
            self.texts.entry(filter.field.clone()).or_insert_with(|| vec![None; self.lines.len()]);
        let phrase = self.matching.normalize(&filter.value);
        let finder = Finder::new(&phrase);
        let passes = |index: &usize| {
            let has_phrase =
                texts.get_mut(*index).zip(self.lines.get(*index)).is_some_and(|(text, line)| {
                    let text =
                        text.get_or_insert_with(|| self.matching.read_field(line, &filter.field));
                    finder.find(text.as_bytes()).is_some()
                });
            has_phrase != filter.is_negated
        };
        among.iter().copied().filter(passes).collect()
    }

    /// The lines that pass all the filters.
    pub(crate) fn keep_all(&mut self, filters: &[Filter], among: Vec<usize>) -> Vec<usize> {
        filters.iter().fold(among, |among, filter| self.keep(filter, &among))
    }

    /// Whether every line passes. A phrase without letters or digits fails, because a search engine
    /// cannot find it.
    pub(super) fn keeps_every(&mut self, filter: &Filter, among: &[usize]) -> bool {
        filter.value.contains(char::is_alphanumeric)
            && self.keep(filter, among).len() == among.len()
    }
}

/// The words in lower case, each between spaces. It follows Unicode word segmentation, which search
/// engines use: `0.200`, `a.b` and `key:value` are one word, and each ideograph is one.
fn split_words(text: &str) -> String {
    let mut words = String::with_capacity(text.len() + 2);
    words.push(' ');
    let mut previous = ' ';
    let mut chars = text.chars().peekable();
    while let Some(current) = chars.next() {
        let next = chars.peek().copied().unwrap_or(' ');
        if is_word_by_itself(current) {
            end_word(&mut words);
            if current.is_alphanumeric() {
                words.push(current);
            }
            words.push(' ');
            previous = ' ';
            continue;
        }
        if current.is_ascii_alphanumeric() {
            words.push(current.to_ascii_lowercase());
        } else if current.is_alphanumeric() || current == '_' || joins(previous, current, next) {
            words.extend(current.to_lowercase());
        } else {
            end_word(&mut words);
        }
        previous = current;
    }
    end_word(&mut words);
    words
}

fn end_word(words: &mut String) {
    if !words.ends_with(' ') {
        words.push(' ');
    }
}

/// Hiragana and Chinese ideographs, which are written without spaces.
fn is_word_by_itself(letter: char) -> bool {
    matches!(letter, '\u{3040}'..='\u{309f}' | '\u{3400}'..='\u{9fff}')
}

/// Whether punctuation is inside a word, as in `a.b`, or inside a number, as in `1,5`.
fn joins(before: char, mark: char, after: char) -> bool {
    let joins_letters =
        matches!(mark, '.' | ':' | '\'') && before.is_alphabetic() && after.is_alphabetic();
    let joins_digits =
        matches!(mark, '.' | ',' | ';' | '\'') && before.is_ascii_digit() && after.is_ascii_digit();
    joins_letters || joins_digits
}

#[cfg(test)]
mod tests {
    use super::split_words;

    #[test]
    fn a_phrase_is_found_only_as_whole_words() {
        let has_phrase = |text, phrase| split_words(text).contains(&split_words(phrase));
        for message in ["200", "\"GET /\" 200 61", "status=200.", "rt=0.200 got 200"] {
            assert!(has_phrase(message, "200"), "{message}");
        }
        for message in ["rid=a200f", "rt=0.200", "200.5 ms", "1200", "10.0.0.200"] {
            assert!(!has_phrase(message, "200"), "{message}");
        }
        assert!(has_phrase("Disk FULL: /data", "disk full"));
        assert!(has_phrase("磁盘已满了", "已满"));
    }
}
