//! Classifies bytes by table, so that one pass tells what a word contains.

use chrono::{Month, Weekday};

pub(crate) const LOWER: u16 = 1;
pub(crate) const UPPER: u16 = 1 << 1;
pub(crate) const DIGIT: u16 = 1 << 2;
pub(crate) const NON_ASCII: u16 = 1 << 3;
pub(crate) const DOT: u16 = 1 << 4;
/// Marks a path or an address.
pub(crate) const LOCATOR: u16 = 1 << 5;
pub(crate) const COLON: u16 = 1 << 6;
/// Ends a word of a message.
pub(crate) const DELIMITER: u16 = 1 << 7;
/// Ends a field of a header.
pub(crate) const SEPARATOR: u16 = 1 << 8;
pub(crate) const BRACKET: u16 = 1 << 9;
pub(crate) const EQUALS: u16 = 1 << 10;
pub(crate) const QUOTE: u16 = 1 << 11;
pub(crate) const LETTER: u16 = LOWER | UPPER | NON_ASCII;

static CLASSES: [u16; 256] = {
    let mut classes = [0; 256];
    let (mut rest, mut byte) = (classes.as_mut_slice(), 0_u8);
    while let [class, later @ ..] = rest {
        *class = match byte {
            b'a'..=b'z' => LOWER,
            b'A'..=b'Z' => UPPER,
            b'0'..=b'9' => DIGIT,
            0x80.. => NON_ASCII,
            b'.' => DOT,
            b'/' | b'\\' | b'@' => LOCATOR,
            b':' => DELIMITER | COLON,
            b'=' => DELIMITER | EQUALS,
            b'"' => DELIMITER | QUOTE,
            b'[' | b']' => DELIMITER | BRACKET,
            ..=b' ' | b'|' => DELIMITER | SEPARATOR,
            b',' | b';' | b'(' | b')' | b'{' | b'}' | b'<' | b'>' | b'\'' | b'`' => DELIMITER,
            _ => 0,
        };
        (rest, byte) = (later, byte.wrapping_add(1));
    }
    classes
};

pub(crate) fn classify(byte: u8) -> u16 {
    CLASSES.get(usize::from(byte)).copied().unwrap_or_default()
}

/// Returns the end of the run from `start` that has no byte of the classes in `stop`, and the
/// classes in that run.
pub(crate) fn scan(text: &[u8], start: usize, stop: u16) -> (usize, u16) {
    let (mut end, mut classes) = (start, 0);
    while let Some(class) = text.get(end).map(|byte| classify(*byte)).filter(|it| it & stop == 0) {
        (end, classes) = (end + 1, classes | class);
    }
    (end, classes)
}

/// Returns the first offset from `start` whose byte has none of `classes`.
pub(crate) fn skip(text: &[u8], mut start: usize, classes: u16) -> usize {
    while text.get(start).is_some_and(|byte| classify(*byte) & classes != 0) {
        start += 1;
    }
    start
}

/// Whether the word is the short name of a month or weekday.
pub(crate) fn is_calendar_name(word: &[u8]) -> bool {
    let is_name = |word: &str| word.parse::<Month>().is_ok() || word.parse::<Weekday>().is_ok();
    matches!(word, [b'A'..=b'Z', b'a'..=b'z', b'a'..=b'z'])
        && str::from_utf8(word).is_ok_and(is_name)
}

/// A hash that is the same in every run and on every platform, because IDs derive from it.
pub fn hash(bytes: &[u8]) -> u64 {
    let (chunks, rest) = bytes.as_chunks::<8>();
    let last = rest.iter().fold(1, |last, byte| last << 8 | u64::from(*byte));
    mix(chunks.iter().fold(last, |state, chunk| mix(state) ^ u64::from_le_bytes(*chunk)))
}

pub(crate) fn mix(value: u64) -> u64 {
    let value = (value ^ value >> 31).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (value ^ value >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9)
}
