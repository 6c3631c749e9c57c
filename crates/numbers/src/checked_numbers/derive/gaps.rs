//! Measures the time between the times of day that a text names.
//!
//! A duration is compared with the gaps between the few times closest to it. For example, `It began
//! at 12:00:05 and ended at 12:01:40, 96 s later` has one gap, of 95 s. Both times have lost their
//! fractions of a second, so the gap may as well be 94 or 96 s.

use super::is_result;
use claims::measurement::{Measurement, NamedTime};
use claims::tokens::SECS_PER_DAY;
use claims::unit::Dimension;
use std::ops::RangeInclusive;

/// How many times before and after the number are looked at.
const TIMES_PER_SIDE: usize = 3;
/// The closest of them that are paired: four give six gaps.
const MAX_TIMES: usize = 4;
/// A single digit matches by chance more easily, so it gets one gap.
const MAX_TIMES_FOR_DIGIT: usize = 2;
/// In a shorter gap, one second more or less would be an error of over 10%.
const MIN_INEXACT_SECS: i64 = 10;

pub(super) struct Gap<'a> {
    from: &'a NamedTime,
    to: &'a NamedTime,
    pub secs: f64,
}

/// The gaps between the closest times in `sentences`. Empty unless the number is a duration.
pub(super) fn list_gaps<'a>(
    wanted: &Measurement,
    times: &'a [NamedTime],
    sentences: RangeInclusive<usize>,
) -> Vec<Gap<'a>> {
    if wanted.quantity.unit.dimension != Dimension::Time {
        return Vec::new();
    }
    let start = wanted.quantity.start;
    let next = times.partition_point(|time| time.clock.start < start);
    let around = times.iter().skip(next.saturating_sub(TIMES_PER_SIDE)).take(2 * TIMES_PER_SIDE);
    let mut near: Vec<&NamedTime> =
        around.filter(|time| sentences.contains(&time.sentence)).collect();
    near.sort_by_key(|time| time.clock.start.abs_diff(start));
    near.truncate(if wanted.has_several_digits() { MAX_TIMES } else { MAX_TIMES_FOR_DIGIT });
    let mut gaps = Vec::new();
    for from in &near {
        gaps.extend(near.iter().filter_map(|to| Gap::measure(wanted, from, to)));
    }
    gaps
}

impl<'a> Gap<'a> {
    /// `None` unless `to` is later than `from`, by less than half a day. A gap may cross midnight.
    fn measure(wanted: &Measurement, from: &'a NamedTime, to: &'a NamedTime) -> Option<Self> {
        let secs = (to.clock.secs - from.clock.secs).rem_euclid(SECS_PER_DAY);
        if !(1..SECS_PER_DAY / 2).contains(&secs) {
            return None;
        }
        let is_inexact = secs >= MIN_INEXACT_SECS && to.clock.has_seconds;
        let errors: &[i64] = if is_inexact { &[0, -1, 1] } else { &[0] };
        let mut possible = errors.iter().map(|error| (secs + error) as f64);
        let stated = possible.find(|secs| is_result(wanted, *secs));
        Some(Self { from, to, secs: stated.unwrap_or(secs as f64) })
    }

    pub fn format(&self) -> String {
        format!("{} − {}", self.to.text, self.from.text)
    }
}
