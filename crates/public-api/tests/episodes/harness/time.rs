//! The times of a row, which are seconds from its origin.

use evidence::time::Micros;
use std::ops::RangeInclusive;

pub const MINUTE: i64 = 60;
pub const HOUR: i64 = 60 * MINUTE;
pub const DAY: i64 = 24 * HOUR;
/// 5 October 2026, 12:00 UTC, in Unix seconds.
pub(super) const ORIGIN: i64 = 1_791_201_600;

pub type Period = RangeInclusive<i64>;

pub fn near(at: i64, tolerance_secs: i64) -> Period {
    at - tolerance_secs..=at + tolerance_secs
}

pub fn to_micros(at: i64) -> Micros {
    Micros::from_secs(ORIGIN + at)
}
