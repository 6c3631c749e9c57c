//! Times in SQL: RFC 3339 text in UTC, which SQLite's date functions read.
//!
//! As text, `2026-09-10 13:30` would sort before `2026-09-10T09:00:00Z`, because a space comes before a
//! `T`. So [`compare`] first completes both to the same form, here `2026-09-10T13:30:00.000000000`.

use evidence::time::{Micros, parse_timestamp};
use file_readers::input::text::starts_with_any;
use std::cmp::Ordering;

/// Supplies the parts that a shorter time leaves out.
const EARLIEST: &str = "0000-01-01T00:00:00.000000000";
const MINUTE_LENGTH: usize = "0000-01-01T00:00".len();
/// Longer text is a sentence, even if it contains a date.
const MAX_WRITTEN_BYTES: usize = 48;
/// A written time has at most this many words: a weekday, a month, `PM` and a zone.
const MAX_WORDS: usize = 4;
/// How months begin in Western European languages.
const MONTHS: &str = "abr ago aoû apr aug avr dec dez dic déc ene feb fev fév gen giu jan jui jul \
    jun lug mag mai mar may mei mrt mär nov oct okt ott out sep set";

/// Whether the text is a date with a time of day, in UTC or without a zone.
pub(super) fn is_time(text: &str) -> bool {
    let text = strip_zone(text);
    (MINUTE_LENGTH..=EARLIEST.len()).contains(&text.len())
        && complete(text).zip(EARLIEST.bytes()).all(fits)
}

pub(super) fn parse(text: &str) -> Option<Micros> {
    if is_time(text) { parse_timestamp(text, Micros(0)).ok() } else { None }
}

/// Whether [`compare`] understands the text as a time, such as one with an offset.
pub(super) fn is_comparable(text: &str) -> bool {
    parse_written(text).is_some()
}

/// Whether the text is a year, a month, a day or an hour, as the start of a stored time.
pub(super) fn is_start(text: &str) -> bool {
    text.len() < MINUTE_LENGTH && complete(text).zip(EARLIEST.bytes()).all(fits)
}

/// Orders times of any precision, so that `time >= '2026-09-10 13:30'` means what it says.
///
/// SQLite passes a collation on to enclosing expressions, so other text keeps its usual order.
pub(super) fn compare(left: &str, right: &str) -> Ordering {
    let keys = [left, right].map(to_key);
    let [left_key, right_key] = keys.each_ref().map(|key| key.as_ref().map(|key| key.as_slice()));
    left_key.unwrap_or(left.as_bytes()).cmp(right_key.unwrap_or(right.as_bytes()))
}

/// The time in UTC with all its digits.
fn to_key(text: &str) -> Option<[u8; EARLIEST.len()]> {
    let fill = |text: &str| {
        let mut bytes = complete(strip_zone(text));
        std::array::from_fn(|_| bytes.next().unwrap_or_default())
    };
    if is_time(text) || text.contains('-') && is_start(text) {
        return Some(fill(text));
    }
    parse_written(text).map(|at| fill(&at.rfc3339()))
}

/// Neither a relative time nor a Unix time.
fn parse_written(text: &str) -> Option<Micros> {
    let is_calendar =
        text.starts_with(|first: char| first.is_ascii_digit()) && text.contains(['-', ':']);
    if is_calendar { parse_timestamp(text, Micros(0)).ok() } else { None }
}

/// Whether the values are all months, days or times of day whose letters are in the right order.
pub(super) fn sort_as_text(values: &[&str]) -> bool {
    let shapes = ["0000-00", "0000-00-00", "00:00", "00:00:00", "00:00:00.000"];
    shapes.iter().any(|shape| values.iter().all(|text| has_shape(text, shape)))
}

/// Whether a person would take the text for a date or a time, even if it cannot be read as one.
pub(super) fn looks_like_time(text: &str) -> bool {
    if text.len() > MAX_WRITTEN_BYTES {
        return false;
    }
    let split = |keep: fn(char) -> bool| {
        text.split(move |letter| !keep(letter)).filter(|part| !part.is_empty()).collect::<Vec<_>>()
    };
    let numbers = split(|letter| letter.is_ascii_digit());
    let words = split(char::is_alphabetic);
    let is_year = |number: &&str| number.len() == 4 && starts_with_any(number, &["19", "20"]);
    let is_short = |number: &&str| number.len() <= 2;
    let has_clock = text.split([' ', 'T']).any(|part| {
        let starts =
            |shape: &str| part.get(..shape.len()).is_some_and(|start| has_shape(start, shape));
        starts("0:00") || starts("00:00")
    });
    let has_month = words.iter().any(|word| {
        let word = word.to_lowercase();
        MONTHS.split(' ').any(|month| word.starts_with(month))
    });
    let has_date = match numbers.as_slice() {
        // `Sep 2026`.
        [year] => has_month && is_year(year),
        // `10 Sep 26` or `10 Sep 2026`.
        [first, second] if has_month => is_short(first) && (is_short(second) || is_year(second)),
        // `2026-09-10`, `10.9.2026` or `9/10/26`, but not the version `1.2.3`.
        [first, second, third, ..] if is_short(second) => {
            let is_spaced =
                text.contains('/') || [first, second, third].iter().all(|number| number.len() == 2);
            is_year(first) && is_short(third)
                || is_short(first) && is_year(third)
                || numbers.len() == 3 && words.is_empty() && is_short(first) && is_spaced
        }
        _ => false,
    };
    words.len() <= MAX_WORDS && (has_date || has_clock)
}

/// A digit in `shape` stands for any digit.
fn has_shape(text: &str, shape: &str) -> bool {
    text.len() == shape.len() && text.bytes().zip(shape.bytes()).all(fits)
}

fn fits((byte, model): (u8, u8)) -> bool {
    byte == model || byte.is_ascii_digit() && model.is_ascii_digit()
}

fn strip_zone(text: &str) -> &str {
    text.strip_suffix('Z').or_else(|| text.strip_suffix("+00:00")).unwrap_or(text)
}

/// Appends what the text lacks of [`EARLIEST`], and puts a `T` between the date and the time.
fn complete(text: &str) -> impl Iterator<Item = u8> {
    let written = text.bytes().map(|byte| if byte == b' ' { b'T' } else { byte });
    written.chain(EARLIEST.bytes().skip(text.len()))
}
