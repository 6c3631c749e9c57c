//! Writes the constant parts of a shape, for people and for search engines.

use super::codes::strip_code;
use super::miner::Entry;
use super::shape::Shape;
use super::words::Word;
use crate::logs::bytes::{self, DELIMITER, DIGIT, LETTER};
use evidence::logs::headline::DETAIL_MARK;

pub(super) const WILDCARD: &str = "<*>";

/// The message of the example, with a wildcard for each run of values.
pub(super) fn write_template(shape: &Shape) -> String {
    let message = shape.message();
    let (mut template, mut end) = (String::new(), 0);
    for word in &shape.words.list {
        let gap = message.get(end..word.start).unwrap_or_default();
        write_gap(&mut template, gap, word.follows_value);
        template.push_str(word.text(message));
        end = word.end;
    }
    write_gap(&mut template, message.get(end..).unwrap_or_default(), shape.words.ends_with_value);
    template.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Writes the text between two words, keeping the punctuation around its values.
fn write_gap(template: &mut String, gap: &str, has_value: bool) {
    if !has_value {
        return template.push_str(gap);
    }
    let is_value =
        |ch| u8::try_from(ch).map_or(true, |it| bytes::classify(it) & (LETTER | DIGIT) != 0);
    let Some(start) = gap.find(is_value) else {
        // Only other entries have a value here.
        return template.extend([gap, " ", WILDCARD, " "]);
    };
    // A sign or slash is part of the value, unless it joins the value to a route.
    let joined =
        gap.bytes().take(start).rev().take_while(|it| bytes::classify(*it) & DELIMITER == 0);
    let start =
        Some(start - joined.count()).filter(|it| *it > 0 || template.is_empty()).unwrap_or(start);
    let (before, rest) = gap.split_at(start);
    let (values, after) = rest.split_at(rest.trim_end_matches(|ch| !is_value(ch)).len());
    template.extend([before, WILDCARD]);
    // Brackets and quotes stay paired.
    for (open, close) in [('(', ')'), ('[', ']'), ('{', '}')] {
        let (opened, closed) = (values.matches(open).count(), values.matches(close).count());
        if closed > opened {
            template.push(close);
        } else if opened > closed && after.contains(close) {
            template.extend([' ', open]);
            template.push_str(WILDCARD);
        }
    }
    let is_quote_open = |text: &str| text.matches('"').count() % 2 == 1;
    match (is_quote_open(values), is_quote_open(template)) {
        (true, true) if !after.contains('"') => template.extend(["\"", after]),
        (true, false) => template.push_str(&after.replacen('"', "", 1)),
        _ => template.push_str(after),
    }
}

/// The text of an entry that a template's wildcard stands for, counting from 1.
pub fn find_value(template: &str, wildcard: usize, entry: &Entry<'_>) -> Option<String> {
    let line = entry.headline();
    let words: Vec<_> = line.get(entry.find_header(&line).length..)?.split_whitespace().collect();
    let text = words.join(" ");
    // A long template may have been cut.
    let mut pieces = strip_code(template).trim_end_matches('…').split(WILDCARD);
    let (mut value, mut rest) = ("", text.split_once(pieces.next()?.trim_end())?.1);
    for _ in 0..wildcard {
        (value, rest) = match (pieces.next()?, rest.trim_start()) {
            ("", rest) => (rest, ""),
            (piece, rest) => rest.split_once(piece).or_else(|| rest.split_once(piece.trim()))?,
        };
    }
    Some(value.trim().to_owned()).filter(|value| !value.is_empty())
}

/// The runs of words that no value interrupts in any entry.
pub(super) fn list_phrases(shape: &Shape) -> Vec<String> {
    let message = shape.message();
    let runs = shape.words.list.chunk_by(|_, next| !next.follows_value);
    let phrases = runs.filter_map(|run| {
        let first = run.iter().find(|word| starts_token(word, message))?;
        let last = run.iter().rfind(|word| ends_token(word, message))?;
        message.get(first.start..last.end)
    });
    // A message and its detail are in different fields, so no phrase spans both.
    let phrases =
        phrases.flat_map(|phrase| phrase.split(DETAIL_MARK)).flat_map(str::lines).map(str::trim);
    phrases.filter(|phrase| !phrase.is_empty()).map(str::to_owned).collect()
}

/// Unicode word segmentation, which search engines use, does not split `key:value` or `it's`.
fn starts_token(word: &Word, message: &str) -> bool {
    let before = message.get(..word.start).unwrap_or_default();
    !before.strip_suffix([':', '\'']).unwrap_or(before).ends_with(char::is_alphanumeric)
}

fn ends_token(word: &Word, message: &str) -> bool {
    let after = message.get(word.end..).unwrap_or_default();
    !after.strip_prefix([':', '\'']).unwrap_or(after).starts_with(char::is_alphanumeric)
}
