//! Timestamps in September 2026, in Unix seconds.

use std::collections::BTreeSet;

/// 2026-09-01T00:00:00Z.
const FIRST_OF_SEPTEMBER: i64 = 1_788_220_800;

/// One day, in seconds.
pub const DAY: i64 = 86_400;

/// Converts a UTC time in September 2026 to Unix seconds.
pub const fn sep(day: i64, hour: i64, minute: i64) -> i64 {
    FIRST_OF_SEPTEMBER + (day - 1) * DAY + hour * 3_600 + minute * 60
}

/// A sorted set of scrape times.
#[derive(Debug, Clone, Default)]
pub struct Scrapes(BTreeSet<i64>);

impl Scrapes {
    /// Adds the times from `from` to `to`, both included, `step` seconds apart.
    #[must_use]
    pub fn and(mut self, from: i64, to: i64, step: usize) -> Self {
        self.0.extend((from..=to).step_by(step));
        self
    }

    /// Adds the times of `other`.
    #[must_use]
    pub fn with(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// Iterates oldest first.
    pub fn iter(&self) -> impl Iterator<Item = i64> + '_ {
        self.0.iter().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `date -u -d 2026-09-10T16:48Z +%s` gives 1789058880.
    #[test]
    fn a_time_is_seconds_since_1970() {
        assert_eq!(sep(10, 16, 48), 1_789_058_880);
    }

    #[test]
    fn scrapes_that_overlap_are_taken_once() {
        let scrapes = Scrapes::default().and(0, 120, 60).and(60, 90, 15);
        assert_eq!(scrapes.iter().collect::<Vec<_>>(), [0, 60, 75, 90, 120]);
    }
}
