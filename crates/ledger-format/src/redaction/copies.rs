//! Finds a text in the forms in which Inquest copies it: in another letter case, escaped,
//! percent-encoded, with its white space collapsed or written as `+`, or cut off.

use std::ops::Range;

/// A shorter text, or a shorter start of it, would match unrelated words.
const MIN_CHARS: usize = 4;
/// A string of this length may have been cut off without an ellipsis.
const MIN_UNMARKED_CUT_CHARS: usize = 100;
/// How much of the text must end such a string.
const MIN_UNMARKED_START_CHARS: usize = 8;
/// The length of an escape that has been percent-encoded five times, such as `%252525253D`.
const MAX_ESCAPE_BYTES: usize = 11;

/// A Knuth-Morris-Pratt matcher, which also knows how much of the text precedes each cut.
#[derive(Clone, Debug)]
pub(super) struct CopyFinder {
    letters: Vec<char>,
    /// For each prefix of `letters`, the length of the longest shorter prefix that ends it.
    borders: Vec<usize>,
    /// Whether the text has a space, which a form encodes as `+`.
    has_space: bool,
}

impl CopyFinder {
    pub(super) fn new(text: &str) -> Self {
        let text = text.trim();
        let has_space = normalize(text, false).iter().any(|(letter, _)| *letter == ' ');
        let letters = normalize(text, has_space).into_iter().map(|(letter, _)| letter).collect();
        let mut finder = Self { letters, borders: vec![0, 0], has_space };
        let mut matched = 0;
        for letter in finder.letters.clone().into_iter().skip(1) {
            matched = finder.advance(matched, letter);
            finder.borders.push(matched);
        }
        finder
    }

    /// The byte ranges of the copies in `string`. They may overlap.
    pub(super) fn find(&self, string: &str) -> Vec<Range<usize>> {
        if self.letters.len() < MIN_CHARS {
            return Vec::new();
        }
        let letters = normalize(string, self.has_space);
        let (mut found, mut matched) = (Vec::new(), 0);
        for (index, (letter, bytes)) in letters.iter().enumerate() {
            matched = self.advance(matched, *letter);
            let needed = match letters.get(index + 1) {
                Some(('…', _)) => MIN_CHARS,
                None if letters.len() >= MIN_UNMARKED_CUT_CHARS => MIN_UNMARKED_START_CHARS,
                _ => usize::MAX,
            };
            if matched >= needed.min(self.letters.len())
                && let Some((_, first)) = letters.get(index + 1 - matched)
            {
                found.push(first.start..bytes.end);
            }
        }
        found
    }

    fn advance(&self, mut matched: usize, letter: char) -> usize {
        while self.letters.get(matched) != Some(&letter) {
            if matched == 0 {
                return 0;
            }
            matched = self.borders.get(matched).copied().unwrap_or_default();
        }
        matched + 1
    }
}

/// The letters of `text` that survive copying, in lower case, each with the bytes that spell it.
fn normalize(text: &str, is_plus_space: bool) -> Vec<(char, Range<usize>)> {
    let mut letters: Vec<(char, Range<usize>)> = Vec::new();
    let (mut start, mut end, mut is_escaped) = (0, 0, false);
    while let Some((letter, size)) = text.get(end..).and_then(decode_first) {
        end += size;
        let is_space = letter.is_whitespace()
            || is_plus_space && letter == '+'
            || is_escaped && matches!(letter, 'n' | 'r' | 't');
        is_escaped = letter == '\\';
        match letter {
            // An escape is replaced together with the letter that follows it.
            '\\' => continue,
            '`' => {}
            _ if is_space && matches!(letters.last(), Some((' ', _))) => {}
            _ if is_space => letters.push((' ', start..end)),
            _ => letters.extend(
                letter.to_uppercase().flat_map(char::to_lowercase).map(|lower| (lower, start..end)),
            ),
        }
        start = end;
    }
    letters
}

/// Whether the last letter only ends an escape, as in `\n` or `%3D`.
pub(super) fn ends_with_escape(text: &str) -> bool {
    let mut ends =
        (2..=MAX_ESCAPE_BYTES).filter_map(|size| text.get(text.len().checked_sub(size)?..));
    text.chars().rev().take(3).any(|letter| "\\%".contains(letter))
        || ends.any(|end| {
            end.is_ascii() && decode_first(end).is_some_and(|(_, size)| size == end.len())
        })
}

/// The first character, which may be escaped, and its length in `text`.
fn decode_first(text: &str) -> Option<(char, usize)> {
    let first = decode_url_character(text)?;
    Some(if first.0 == '\\' { decode_unicode_escape(text).unwrap_or(first) } else { first })
}

fn decode_url_character(text: &str) -> Option<(char, usize)> {
    let letter = text.chars().next()?;
    if letter != '%' {
        return Some((letter, letter.len_utf8()));
    }
    // What follows an encoded percent sign can look like an escape without being one.
    decode_percent(text).or(Some(('%', if text.starts_with("%25") { "%25".len() } else { 1 })))
}

/// Reads an escape of JSON, such as `\u0040`. A surrogate pair takes two.
fn decode_unicode_escape(text: &str) -> Option<(char, usize)> {
    let (mut units, mut rest) = (Vec::new(), text);
    while units.len() < 2 {
        let (_, size) = decode_url_character(rest).filter(|(letter, _)| *letter == '\\')?;
        let digits = rest.get(size..)?.strip_prefix('u')?;
        units.push(u16::from_be_bytes([read_hex(digits)?, read_hex(digits.get(2..)?)?]));
        rest = digits.get(4..)?;
        if let Some(Ok(letter)) = char::decode_utf16(units.iter().copied()).next() {
            return Some((letter, text.len() - rest.len()));
        }
    }
    None
}

fn decode_percent(text: &str) -> Option<(char, usize)> {
    let (mut bytes, mut rest) = (Vec::new(), text);
    while bytes.len() < size_of::<char>() {
        let mut digits = rest.strip_prefix('%')?;
        // Encoding an escape again puts `25` before its digits.
        while let Some(inner) = digits.strip_prefix("25").filter(|inner| read_hex(inner).is_some())
        {
            digits = inner;
        }
        bytes.push(read_hex(digits)?);
        rest = digits.get(2..)?;
        if let Ok(decoded) = str::from_utf8(&bytes) {
            return Some((decoded.chars().next()?, text.len() - rest.len()));
        }
    }
    None
}

fn read_hex(text: &str) -> Option<u8> {
    let digits = text.get(..2).filter(|digits| !digits.starts_with('+'))?;
    u8::from_str_radix(digits, 16).ok()
}
