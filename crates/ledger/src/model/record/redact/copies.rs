//! Finds a text in the forms in which Inquest copies it: in another letter case, escaped,
//! percent-encoded, with its white space collapsed, or cut off.

use std::ops::Range;

/// A shorter text, or a shorter start of it, would match unrelated words.
const MIN_CHARS: usize = 4;
/// A string of this length may have been cut off without an ellipsis.
const MIN_UNMARKED_CUT_CHARS: usize = 100;
/// How much of the text must end such a string.
const MIN_UNMARKED_START_CHARS: usize = 8;

/// A Knuth-Morris-Pratt matcher, which also knows how much of the text precedes each cut.
#[derive(Clone, Debug)]
pub(super) struct CopyFinder {
    letters: Vec<char>,
    /// For each prefix of `letters`, the length of the longest shorter prefix that ends it.
    borders: Vec<usize>,
}

impl CopyFinder {
    pub(super) fn new(text: &str) -> Self {
        let letters = normalize(text.trim()).into_iter().map(|(letter, _)| letter).collect();
        let mut finder = Self { letters, borders: vec![0, 0] };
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
        let letters = normalize(string);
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
fn normalize(text: &str) -> Vec<(char, Range<usize>)> {
    let mut letters: Vec<(char, Range<usize>)> = Vec::new();
    let (mut start, mut end, mut is_escaped) = (0, 0, false);
    while let Some((letter, size)) = text.get(end..).and_then(decode_first) {
        end += size;
        let is_space = letter.is_whitespace() || is_escaped && matches!(letter, 'n' | 'r' | 't');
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

/// The first character, which may be percent-encoded, and its length in `text`.
fn decode_first(text: &str) -> Option<(char, usize)> {
    let mut bytes = Vec::new();
    while bytes.len() < size_of::<char>()
        && let Some(escape) = text.get(3 * bytes.len()..3 * bytes.len() + 3)
        && let Some(Ok(byte)) = escape.strip_prefix('%').map(|hex| u8::from_str_radix(hex, 16))
    {
        bytes.push(byte);
        if let Ok(decoded) = str::from_utf8(&bytes) {
            return Some((decoded.chars().next()?, 3 * bytes.len()));
        }
    }
    text.chars().next().map(|letter| (letter, letter.len_utf8()))
}
