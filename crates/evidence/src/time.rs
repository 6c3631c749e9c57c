//! UTC timestamps and windows, with parsing and formatting.

pub mod capture_time;
mod episodes;
mod mentioned;
mod parse;
mod typed;
pub(crate) mod written;
mod zone;

pub use episodes::{find_min_pause_us, join_episodes};
pub use parse::{
    TimeError, default_step, duration_text, parse_duration, parse_timestamp, parse_window,
};
pub use typed::{TimeContext, TimeFieldError};
pub use written::{is_month_name, is_zone_name, read_offset, read_zone};
pub use zone::{LocalError, Zone};

use chrono::{DateTime, SecondsFormat, Utc};
use serde::{Deserialize, Serialize};

/// A timestamp in microseconds since the Unix epoch.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Micros(
    #[cfg_attr(target_arch = "wasm32", serde(deserialize_with = "read_rounded"))] pub i64,
);

/// A browser's JSON parser rounds a time after the year 2255, which a sender or a person may give.
/// Read as an integer, it would make the whole reply unreadable.
#[cfg(target_arch = "wasm32")]
#[expect(clippy::cast_possible_truncation, reason = "the number was written as an integer")]
fn read_rounded<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<i64, D::Error> {
    f64::deserialize(deserializer).map(|micros| micros as i64)
}

impl Micros {
    /// Whole seconds since 1970.
    pub fn from_secs(secs: i64) -> Self {
        Self(secs.saturating_mul(1_000_000))
    }

    /// Converts fractional epoch seconds, as sent by Prometheus. Returns `None` if out of range or
    /// not finite.
    pub fn from_secs_f64(secs: f64) -> Option<Self> {
        let micros = (secs * 1_000_000.0).round();
        // 2^62 µs is in the year 148,108. Every rounded `f64` up to it fits in an `i64`.
        let limit = 4_611_686_018_427_387_904.0;
        #[expect(
            clippy::cast_possible_truncation,
            reason = "the range is checked, and the value is rounded"
        )]
        (-limit..=limit).contains(&micros).then_some(Self(micros as i64))
    }

    /// Milliseconds since 1970, rounded down.
    pub fn millis(self) -> i64 {
        self.0.div_euclid(1_000)
    }

    /// Seconds since 1970, rounded down.
    pub fn secs(self) -> i64 {
        self.0.div_euclid(1_000_000)
    }

    /// Saturates on overflow.
    #[must_use]
    pub fn plus_secs(self, secs: i64) -> Self {
        Self(self.0.saturating_add(secs.saturating_mul(1_000_000)))
    }

    /// RFC 3339 in UTC with as many digits as needed: `2026-09-10T13:30:00Z`.
    pub fn rfc3339(self) -> String {
        self.utc().map_or_else(
            || format!("{} us", self.0),
            |time| time.to_rfc3339_opts(SecondsFormat::AutoSi, true),
        )
    }

    /// `10 Sep 2026 13:30:00`, UTC, without the zone.
    pub fn day_time(self) -> String {
        self.format("%-d %b %Y %H:%M:%S")
    }

    /// `10 Sep 13:30`, UTC, without year, seconds and zone.
    pub fn short(self) -> String {
        self.format("%-d %b %H:%M")
    }

    /// `13:30:00`, UTC. Use only where the date is shown nearby.
    pub fn clock(self) -> String {
        self.format("%H:%M:%S")
    }

    /// `13:30:00` on the day of `shown`, and `10 Sep 13:30:00` on any other. UTC.
    pub fn clock_on(self, shown: Self) -> String {
        if self.day() == shown.day() { self.clock() } else { self.dated_clock() }
    }

    fn dated_clock(self) -> String {
        self.format("%-d %b %H:%M:%S")
    }

    /// `10 Sep 2026`, UTC.
    pub fn day(self) -> String {
        self.format("%-d %b %Y")
    }

    fn format(self, pattern: &str) -> String {
        self.utc().map_or_else(|| format!("{} us", self.0), |time| time.format(pattern).to_string())
    }

    fn utc(self) -> Option<DateTime<Utc>> {
        DateTime::from_timestamp_micros(self.0)
    }
}

/// An absolute time range, inclusive at both ends. [`Window::new`] guarantees `start <= end`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Window {
    pub start: Micros,
    pub end: Micros,
}

impl Window {
    /// Returns `None` if `end` is before `start`.
    pub fn new(start: Micros, end: Micros) -> Option<Self> {
        (start <= end).then_some(Self { start, end })
    }

    /// The duration in whole seconds.
    pub fn secs(self) -> i64 {
        self.end.0.saturating_sub(self.start.0).div_euclid(1_000_000)
    }

    /// `10 Sep 2026 13:00:00 to 16:00:00 UTC`, with both days where they differ.
    pub fn text(self) -> String {
        let end =
            if self.start.day() == self.end.day() { self.end.clock() } else { self.end.day_time() };
        format!("{} to {end} UTC", self.start.day_time())
    }

    /// Formats a time in a text about this window. It has its date unless it is on the day on which
    /// the window starts. A window of a day or more has no day of its own.
    pub fn format_time(self, at: Micros) -> String {
        const DAY_SECS: i64 = 86_400;
        if self.secs() < DAY_SECS { at.clock_on(self.start) } else { at.dated_clock() }
    }

    /// Whether the windows share at least one instant.
    pub fn overlaps(self, other: Self) -> bool {
        self.start <= other.end && other.start <= self.end
    }
}
