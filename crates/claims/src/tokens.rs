//! Finds the quantities and times of day in any text. Dates, versions, addresses and words that
//! contain digits are neither.
//!
//! Each run of digits is tried as part of a word, a date, a time of day and a quantity, in that order.
//! A quantity is a number, then perhaps a multiple, a unit and further parts of a duration. It keeps its
//! precision, which decides how close a value of the evidence must be.
//!
//! For example, `web-3 had 1.20k req/s at 14:02` has no number in `web-3`. It has the quantity 1,200 per
//! second, with three digits and a step of 10, and the time 14:02.

use super::unit::{Dimension, Unit};
use evidence::time::Micros;
use evidence::values::units;

pub const SECS_PER_DAY: i64 = 86_400;
const GROUP_SEPARATORS: [char; 5] = [',', '_', '\u{a0}', '\u{2009}', '\u{202f}'];
/// Seven groups of three digits with their separators, which is more than any count needs.
const MAX_GROUPED_BYTES: usize = 28;
/// A longer run of digits and commas before a `]` is a list. Two groups could be either.
const TWO_GROUPS_BYTES: usize = "120,135".len();
/// Longer digits after an `e` belong to a hash, as in `3e100a0`.
const MAX_EXPONENT_DIGITS: usize = 2;
/// A difference follows a duration with these words, as in `5 min and 20 s longer`.
const COMPARISONS: [&str; 6] = [" longer", " shorter", " more", " less", " later", " earlier"];
const UNIT_SEPARATORS: [char; 4] = [' ', '-', '\u{a0}', '\u{202f}'];
const MINUS_SIGNS: [char; 2] = ['-', '−'];

/// A number and its unit.
#[derive(Clone, Copy, Debug)]
pub struct Quantity {
    /// Includes the sign.
    pub start: usize,
    pub end: usize,
    /// In `unit`, without the sign.
    pub magnitude: f64,
    pub is_negative: bool,
    /// The place value of the last digit.
    pub step: f64,
    /// How many digits follow the leading zeros.
    pub digits: i32,
    /// How many zeros a whole number ends with.
    pub trailing_zeros: i32,
    /// As in `33k`. Already applied to `magnitude` and `step`.
    pub multiple: f64,
    pub unit: Unit,
}

impl Quantity {
    pub(crate) fn multiply(self, multiple: f64) -> Self {
        Self { magnitude: self.magnitude * multiple, step: self.step * multiple, multiple, ..self }
    }
}

/// A time of day.
#[derive(Clone, Copy, Debug)]
pub struct Clock {
    pub start: usize,
    pub end: usize,
    /// Since midnight.
    pub secs: i64,
    pub has_seconds: bool,
}

impl Clock {
    /// Compares times of day in UTC. Negative if `at` is earlier.
    pub fn measure_secs_to(self, at: Micros) -> i64 {
        (at.secs() - self.secs + SECS_PER_DAY / 2).rem_euclid(SECS_PER_DAY) - SECS_PER_DAY / 2
    }

    pub fn contains(self, at: Micros) -> bool {
        (0..self.length_secs()).contains(&self.measure_secs_to(at))
    }

    /// Whether a value that was measured `at` is close enough to be meant by this time. People read
    /// times off a chart, so it may be off by half a minute, or by two steps of its series.
    pub fn is_near(self, at: Micros, step_secs: i64) -> bool {
        const MIN_MARGIN_SECS: i64 = 30;
        const MARGIN_STEPS: i64 = 2;
        self.is_within(at, MIN_MARGIN_SECS.max(MARGIN_STEPS * step_secs))
    }

    pub fn is_within(self, at: Micros, margin_secs: i64) -> bool {
        (-margin_secs..self.length_secs() + margin_secs).contains(&self.measure_secs_to(at))
    }

    /// How long it stands for: a second or a minute.
    pub fn length_secs(self) -> i64 {
        if self.has_seconds { 1 } else { 60 }
    }
}

pub enum Token {
    Quantity(Quantity),
    Clock(Clock),
}

pub fn tokenize(text: &str) -> impl Iterator<Item = Token> {
    let mut position = 0;
    std::iter::from_fn(move || {
        loop {
            let skipped = text.as_bytes().get(position..)?.iter().position(u8::is_ascii_digit)?;
            let (token, rest) = read_token(text, position + skipped)?;
            position = text.len() - rest.len();
            if token.is_some() {
                return token;
            }
        }
    })
}

/// Reads what begins with the digit at `start`, and returns the text after it.
fn read_token(text: &str, start: usize) -> Option<(Option<Token>, &str)> {
    let (before, rest) = text.split_at_checked(start)?;
    if continues_word(before) {
        return Some((None, skip_word(rest)));
    }
    let after_date = skip_date(rest);
    let time = after_date.map_or(rest, |rest| rest.strip_prefix('T').unwrap_or(rest));
    if let Some(clock) = read_clock(text, text.len() - time.len()) {
        return Some((Some(Token::Clock(clock)), text.get(clock.end..)?));
    }
    if let Some(after) = after_date {
        return Some((None, after));
    }
    let Some((mut quantity, after)) = read_quantity(rest) else {
        return Some((None, skip_word(rest)));
    };
    quantity.start = start;
    quantity.end = text.len() - after.len();
    // Directly after a word or a number, as in `20-24`, a dash is no sign.
    if let Some(before_sign) = before.strip_suffix(['+', '-', '−'])
        && !before_sign.ends_with(is_in_word)
    {
        quantity.start = before_sign.len();
        quantity.is_negative = before.ends_with(MINUS_SIGNS);
    }
    Some((Some(Token::Quantity(quantity)), after))
}

fn is_in_word(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '_' | '%')
}

/// Whether digits after `before` are part of a word, as in `p95`, `#12`, `web-3`, `/orders/17` and
/// `UTC+2`. In `5 ms-8 ms`, the letters are a unit.
fn continues_word(before: &str) -> bool {
    let is_letter = |letter: char| letter.is_ascii_alphabetic();
    let Some(word) = before.strip_suffix(['-', '/', '+']) else {
        return before
            .ends_with(|letter: char| is_letter(letter) || matches!(letter, '_' | '#' | '.'));
    };
    let stem = word.trim_end_matches(is_letter);
    let is_unit = stem.trim_end().ends_with(|letter: char| letter.is_ascii_digit())
        && word.get(stem.len()..).and_then(Unit::parse).is_some();
    stem.len() < word.len() && !is_unit
}

/// Also skips the further parts of versions, addresses and UUIDs.
fn skip_word(mut rest: &str) -> &str {
    loop {
        rest = rest.trim_start_matches(is_in_word);
        match rest.strip_prefix(['.', ':', '-']).filter(|part| starts_with_digit(part)) {
            Some(part) => rest = part,
            None => return rest,
        }
    }
}

pub(crate) fn starts_with_digit(text: &str) -> bool {
    text.as_bytes().first().is_some_and(u8::is_ascii_digit)
}

fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}

fn split_letters(text: &str) -> (&str, &str) {
    text.split_at(text.len() - text.trim_start_matches(char::is_alphabetic).len())
}

/// Skips `2026-12-25` or `12/25/2026`.
fn skip_date(text: &str) -> Option<&str> {
    let (first, rest) = split_digits(text);
    let (second, rest) = split_digits(rest.strip_prefix(['-', '/'])?);
    let (third, rest) = split_digits(rest.strip_prefix(['-', '/'])?);
    matches!([first, second, third].map(str::len), [4, 2, 2] | [1 | 2, 1 | 2, 4]).then_some(rest)
}

/// Reads `14:02` or `14:02:07.123` at `start`. A fraction belongs to it, but is ignored.
fn read_clock(text: &str, start: usize) -> Option<Clock> {
    fn read_part(text: &str) -> Option<(i64, &str)> {
        let (digits, rest) = split_digits(text.strip_prefix(':')?);
        if digits.len() == 2 { Some((digits.parse().ok()?, rest)) } else { None }
    }
    let (hours, rest) = split_digits(text.get(start..)?);
    if hours.len() > 2 {
        return None;
    }
    let (minutes, rest) = read_part(rest)?;
    let secs = (hours.parse::<i64>().ok()? * 60 + minutes) * 60;
    let Some((seconds, rest)) = read_part(rest) else {
        return Some(Clock { start, end: text.len() - rest.len(), secs, has_seconds: false });
    };
    let fraction = rest.strip_prefix(['.', ',']).filter(|rest| starts_with_digit(rest));
    let (_, rest) = fraction.map_or(("", rest), split_digits);
    Some(Clock { start, end: text.len() - rest.len(), secs: secs + seconds, has_seconds: true })
}

/// `None` if the digits only begin a longer word, as in `5xx` or `1.3.0`.
fn read_quantity(text: &str) -> Option<(Quantity, &str)> {
    let (mut quantity, mut rest) = read_dotted(text).or_else(|| read_number(text))?;
    if let Some((multiple, after)) = read_multiple(rest) {
        quantity = quantity.multiply(multiple);
        rest = after;
    }
    if let Some((unit, after)) = read_unit(rest) {
        quantity.unit = unit;
        rest = after;
    } else if let Some((unit, _)) = rest.strip_prefix('+').and_then(read_unit) {
        // The `+` of `7+ seconds` is left for the wording, which reads it as a bound.
        quantity.unit = unit;
    }
    while let Some((sum, after)) = extend_duration(quantity, rest) {
        quantity = sum;
        rest = after;
    }
    let is_version = rest.strip_prefix('.').is_some_and(starts_with_digit);
    if is_version || rest.starts_with(is_in_word) { None } else { Some((quantity, rest)) }
}

/// A longer run of groups is a list, as is one that ends with a bracket: `[120,135,128]`.
fn is_list(text: &str) -> bool {
    let is_in_run = |byte: &u8| byte.is_ascii_digit() || *byte == b',';
    let length = text.bytes().take(MAX_GROUPED_BYTES).take_while(is_in_run).count();
    length == MAX_GROUPED_BYTES
        || (length > TWO_GROUPS_BYTES && text.as_bytes().get(length) == Some(&b']'))
}

/// Reads thousands with dots where they can be no fraction or address: `9.410.250`, and `214.000`
/// before a plural.
fn read_dotted(text: &str) -> Option<(Quantity, &str)> {
    fn read_group(text: &str) -> Option<(&str, &str)> {
        text.strip_prefix('.').map(split_digits).filter(|(group, _)| group.len() == 3)
    }
    let (first, rest) = split_digits(text);
    let (second, rest) = read_group(rest).filter(|_| first.len() <= 3 && first != "0")?;
    let (third, rest) = read_group(rest).unwrap_or(("", rest));
    let (noun, _) = split_letters(rest.strip_prefix(' ').unwrap_or_default());
    let is_count = noun.ends_with('s') && noun != "cores" && read_unit(rest).is_none();
    if third.is_empty() && (second != "000" || !is_count) {
        return None;
    }
    let (quantity, _) = read_number(&[first, second, third].concat())?;
    Some((quantity, rest))
}

/// Reads digits with their groups, fraction and exponent. The caller sets the position and the unit.
fn read_number(text: &str) -> Option<(Quantity, &str)> {
    let (first, mut rest) = split_digits(text);
    let is_list = is_list(text);
    while let Some((group, after)) = rest.strip_prefix(GROUP_SEPARATORS).map(split_digits)
        && group.len() == 3
        && !is_list
        && text.len() - rest.len() < MAX_GROUPED_BYTES
        && (1..=3).contains(&first.len())
    {
        rest = after;
    }
    let fraction = rest.strip_prefix('.').filter(|rest| starts_with_digit(rest));
    let (fraction, rest) = fraction.map_or(("", rest), split_digits);
    let mantissa = text.get(..text.len() - rest.len())?;
    let (exponent, rest) = read_exponent(rest).unwrap_or((0, rest));
    let value: f64 =
        mantissa.parse().or_else(|_| mantissa.replace(GROUP_SEPARATORS, "").parse()).ok()?;
    let digits = || mantissa.bytes().filter(u8::is_ascii_digit);
    let zeros = digits().rev().take_while(|digit| *digit == b'0' && fraction.is_empty());
    let quantity = Quantity {
        start: 0,
        end: 0,
        magnitude: value * 10_f64.powi(exponent),
        is_negative: false,
        step: 10_f64.powi(exponent.saturating_sub(i32::try_from(fraction.len()).ok()?)),
        digits: digits().skip_while(|digit| *digit == b'0').count().try_into().ok()?,
        trailing_zeros: zeros.count().try_into().ok()?,
        multiple: 1.0,
        unit: Unit::PLAIN,
    };
    quantity.magnitude.is_finite().then_some((quantity, rest))
}

fn read_exponent(text: &str) -> Option<(i32, &str)> {
    let signed = text.strip_prefix(['e', 'E'])?;
    let (digits, rest) = split_digits(signed.strip_prefix(['+', '-']).unwrap_or(signed));
    let exponent = signed.get(..signed.len() - rest.len())?.parse().ok()?;
    (digits.len() <= MAX_EXPONENT_DIGITS).then_some((exponent, rest))
}

/// Reads the `k` of `33k`, or ` million`. A single letter counts only without a space before it.
fn read_multiple(text: &str) -> Option<(f64, &str)> {
    let (word, rest) = split_letters(text.strip_prefix(' ').unwrap_or(text));
    if word.len() == 1 && text.starts_with(' ') {
        return None;
    }
    let unit = units::Unit::parse(word)?;
    (unit.dimension == units::Dimension::Number).then_some((unit.scale, rest))
}

/// Reads the `x` of `7x`, ` ms`, or a rate such as ` req/s` or ` per minute`.
fn read_unit(text: &str) -> Option<(Unit, &str)> {
    if let Some(rest) = text.strip_prefix(['x', '×']) {
        return Some((Unit::FACTOR, rest));
    }
    let after_gap = text.strip_prefix(UNIT_SEPARATORS).unwrap_or(text);
    if let Some(rest) = after_gap.strip_prefix('%') {
        return Some((Unit::PERCENT, rest));
    }
    if let Some(rest) = after_gap.strip_prefix("percentage point") {
        return Some((Unit::POINT, rest.strip_prefix('s').unwrap_or(rest)));
    }
    let (word, rest) = split_letters(after_gap);
    let after_rate = rest.strip_prefix('/').map_or(rest, |time| split_letters(time).1);
    if let Some(unit) = after_gap.strip_suffix(after_rate).and_then(Unit::parse_bit_rate) {
        return Some((unit, after_rate));
    }
    // In `5 min=3` and `5 h2`, the word is the name of something else.
    let is_name = after_gap.len() < text.len()
        && rest.starts_with(|letter: char| letter == '=' || is_in_word(letter));
    let unit = if is_name { None } else { Unit::parse(word) };
    match (unit, read_per(rest)) {
        // Bytes per second are compared as bytes.
        (Some(unit), Some((Unit { symbol: "/s", .. }, rest)))
            if unit.dimension == Dimension::Size =>
        {
            Some((unit, rest))
        }
        (Some(unit), _) if unit.dimension != Dimension::Factor => Some((unit, rest)),
        // `3 times per minute` is a rate, and `3 times` a factor.
        (unit, rate) => rate.or_else(|| read_per(text)).or(unit.map(|unit| (unit, rest))),
    }
}

/// Reads `/s` or ` per minute`.
fn read_per(text: &str) -> Option<(Unit, &str)> {
    let (word, rest) =
        split_letters(text.strip_prefix('/').or_else(|| text.strip_prefix(" per "))?);
    Some((Unit::parse(word)?.per()?, rest))
}

/// Adds the next part of a duration such as `5 min 41 s`, `1h30m` or `2 hours and 15 minutes`.
fn extend_duration(first: Quantity, text: &str) -> Option<(Quantity, &str)> {
    let is_minutes_or_longer = first.unit.dimension == Dimension::Time && first.unit.scale >= 60.0;
    if !is_minutes_or_longer {
        return None;
    }
    let listed = [", and ", " and ", ", "].iter().find_map(|gap| text.strip_prefix(gap));
    let part_text = listed.or_else(|| text.strip_prefix(' ')).unwrap_or(text);
    if !starts_with_digit(part_text) {
        return None;
    }
    let (part, rest) = read_number(part_text)?;
    let (unit, rest) = read_unit(rest)?;
    let factor = first.unit.factor_to(unit).filter(|factor| *factor > 1.0)?;

    // After a comma or an `and`, it may be a second duration, as in `5 min and 90 s` or `5 min, 20 s`.
    // So it must be a whole remainder in the next smaller unit, and be worded like one.
    if listed.is_some() {
        let is_remainder =
            factor <= 60.0 && part.magnitude < factor && first.step == 1.0 && part.step == 1.0;
        let has_and = text.trim_start_matches(',').starts_with(" and ");
        let written = part_text.strip_suffix(rest)?;
        let is_spelled_out = ["hour", "minute", "second"].iter().any(|word| written.contains(word));
        let is_difference = COMPARISONS.iter().any(|word| rest.starts_with(word));
        if !is_remainder || !(has_and || is_spelled_out) || is_difference {
            return None;
        }
    }
    let magnitude = first.magnitude * factor + part.magnitude;
    // The smaller part has up to two digits, which add to the precision.
    Some((Quantity { magnitude, unit, digits: first.digits + 2, trailing_zeros: 0, ..part }, rest))
}
