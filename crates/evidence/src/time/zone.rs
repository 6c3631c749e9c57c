//! Time zones as lists of UTC offset transitions.

use super::{Micros, written};
use chrono::NaiveDateTime;
use serde::{Deserialize, Serialize};

/// A time zone for display and input. Storage and URLs always use UTC.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Zone {
    /// For example `Europe/Berlin`.
    pub name: String,
    /// Transitions in time order: start time and UTC offset in minutes. The first offset also
    /// applies to all earlier times.
    pub offsets: Vec<(Micros, i32)>,
}

/// Why a local time cannot be converted to UTC.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LocalError {
    /// The text is not a valid time of day.
    #[error(
        "cannot read \"{0}\" as a local time; write it like 15:18 local or 2026-09-10 15:18 local"
    )]
    Text(String),
    /// The time does not exist, because the clocks moved forward.
    #[error("that time does not exist in {0} because the clocks moved forward; write it in UTC")]
    Skipped(String),
    /// The time is ambiguous, because the clocks moved back.
    #[error("that time occurs twice in {0}; write it in UTC, or name the offset, such as +02:00")]
    Twice(String),
}

impl Zone {
    pub fn utc() -> Self {
        Self::fixed(0)
    }

    /// A zone with a constant offset, named after that offset.
    pub fn fixed(offset_mins: i32) -> Self {
        let zone = Self { name: "UTC".to_owned(), offsets: vec![(Micros(i64::MIN), offset_mins)] };
        if offset_mins == 0 { zone } else { Self { name: zone.offset(Micros(0)), ..zone } }
    }

    /// The UTC offset in effect at `at`.
    pub fn offset_mins(&self, at: Micros) -> i32 {
        let transition =
            self.offsets.iter().rev().find(|(since, _)| *since <= at).or(self.offsets.first());
        transition.map_or(0, |(_, mins)| *mins)
    }

    /// `+02:00`.
    pub fn offset(&self, at: Micros) -> String {
        let mins = self.offset_mins(at);
        format!("{}{:02}:{:02}", if mins < 0 { '-' } else { '+' }, mins.abs() / 60, mins.abs() % 60)
    }

    /// Shifts a UTC timestamp to local wall-clock time. Use the result only for formatting.
    pub fn to_local(&self, at: Micros) -> Micros {
        at.plus_secs(60 * i64::from(self.offset_mins(at)))
    }

    /// `10 Sep 2026 15:18:00 +02:00`.
    pub fn day_time(&self, at: Micros) -> String {
        format!("{} {}", self.to_local(at).day_time(), self.offset(at))
    }

    /// `10 Sep 15:18 +02:00`.
    pub fn short(&self, at: Micros) -> String {
        format!("{} {}", self.to_local(at).short(), self.offset(at))
    }

    /// Parses a local time such as `15:18` or `10 Sep 15:18`. A missing date or year resolves to
    /// the last occurrence up to `latest`. An explicit offset, as in the UI's `15:18 +02:00`,
    /// overrides this zone.
    ///
    /// # Errors
    /// See [`LocalError`].
    pub fn read(&self, text: &str, latest: Micros) -> Result<Micros, LocalError> {
        let text = text.trim();
        let invalid = || LocalError::Text(text.chars().take(40).collect());
        let today = self.to_local(latest).utc().ok_or_else(invalid)?.date_naive();
        let date = written::day(text, today, None)
            .and_then(|(day, rest)| Some((day, written::after_day(rest)?)));
        let clock = written::clock(date.map_or(text, |(_, rest)| rest));
        // Reject `3:18 PM`: callers prepend a date to bare times and do not recognize that form.
        let (clock, rest) = clock.filter(|(clock, _)| !clock.has_meridiem).ok_or_else(invalid)?;
        // `09:00-10:00` is a range, not a time with an offset.
        let offset = rest.strip_prefix(' ').filter(|offset| offset.starts_with(['+', '-']));
        if let Some(mins) = offset.and_then(written::read_offset) {
            return Self::fixed(mins).read(text.strip_suffix(rest).ok_or_else(invalid)?, latest);
        }
        if !rest.is_empty() {
            return Err(invalid());
        }
        let at = self.to_utc(as_utc(date.map_or(today, |(day, _)| day).and_time(clock.time)))?;
        if at <= latest || date.is_some() {
            Ok(at)
        } else {
            self.to_utc(as_utc(today.pred_opt().unwrap_or(today).and_time(clock.time)))
        }
    }

    /// Converts local wall-clock time to UTC; the inverse of [`Zone::to_local`].
    ///
    /// # Errors
    /// Fails if an offset transition skips or repeats the time.
    pub fn to_utc(&self, local: Micros) -> Result<Micros, LocalError> {
        let mut candidates: Vec<Micros> =
            self.offsets.iter().map(|(_, mins)| local.plus_secs(-60 * i64::from(*mins))).collect();
        candidates.retain(|at| self.to_local(*at) == local);
        candidates.sort_unstable();
        candidates.dedup();
        match candidates.as_slice() {
            [at] => Ok(*at),
            [] => Err(LocalError::Skipped(self.name.clone())),
            _ => Err(LocalError::Twice(self.name.clone())),
        }
    }
}

fn as_utc(local: NaiveDateTime) -> Micros {
    Micros(local.and_utc().timestamp_micros())
}
