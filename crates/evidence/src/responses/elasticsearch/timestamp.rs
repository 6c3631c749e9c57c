//! Parses timestamps in documents, bucket keys and sort values.

use crate::formats::json::Json;
use crate::time::{Micros, parse_timestamp};
use crate::values::number::Number;

/// Accepts any representation of a date field.
pub(super) fn read(json: &Json) -> Option<Micros> {
    match json {
        Json::Text(text) => from_text(text),
        Json::Number(number) => from_number(number),
        // `fields` and `docvalue_fields` give lists.
        Json::List(items) => read(items.first()?),
        _ => None,
    }
}

/// Parses a calendar date or an epoch number. Rejects years beyond 9999, which result from
/// formatting nanoseconds as milliseconds.
pub(super) fn from_text(text: &str) -> Option<Micros> {
    if text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.') {
        return from_number(&Number::parse(text)?);
    }
    let is_date = text.as_bytes().get(4) == Some(&b'-')
        && text.as_bytes().get(..4)?.iter().all(u8::is_ascii_digit);
    if is_date { parse_timestamp(text, Micros(0)).ok() } else { None }
}

/// Infers the unit from the digit count: 9 to 11 for seconds, 12 to 15 for milliseconds, 16 or more
/// for nanoseconds.
pub(super) fn from_number(number: &Number) -> Option<Micros> {
    let text = number.text();
    if let Ok(integer) = text.parse::<i64>() {
        return match integer.unsigned_abs().checked_ilog10().map_or(1, |log| log + 1) {
            16.. => Some(Micros(integer.div_euclid(1_000))),
            12..=15 => Some(Micros(integer.checked_mul(1_000)?)),
            9..=11 => Some(Micros(integer.checked_mul(1_000_000)?)),
            _ => None,
        };
    }
    let value = number.value();
    match value.abs() {
        1e15..1e20 => Micros::from_secs_f64(value / 1e9),
        1e11..1e15 => Micros::from_secs_f64(value / 1e3),
        1e8..1e11 => Micros::from_secs_f64(value),
        _ => None,
    }
}
