//! Parses zoned, local and Unix timestamps.

use super::Entry;
use crate::time::written::{self, DateOrder};
use crate::time::{Micros, parse_timestamp};
use chrono::{DateTime, Datelike, NaiveDate, NaiveTime, Weekday};

/// The largest UTC offset. A local timestamp can be this far ahead of the recording time.
const MAX_OFFSET_SECS: i64 = 14 * 3_600;

/// A parsed timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Timestamp {
    pub at: Micros,
    /// It has a zone or is a Unix time.
    pub zoned: bool,
    /// The precision: a second, a minute or a day.
    pub within_secs: u32,
}

impl Timestamp {
    /// Creates an empty entry at this time.
    pub fn to_entry(self) -> Entry {
        Entry { at: self.at, local: !self.zoned, within_secs: self.within_secs, ..Entry::default() }
    }
}

/// Parses the dates of one text. A date without a year precedes the recording time.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimestampParser {
    latest: NaiveDate,
    order: Option<DateOrder>,
}

impl TimestampParser {
    pub fn new(text: &str, recorded: Micros) -> Self {
        let latest = DateTime::from_timestamp_micros(recorded.plus_secs(MAX_OFFSET_SECS).0)
            .map(|latest| latest.date_naive());
        Self { latest: latest.unwrap_or_default(), order: DateOrder::of(text) }
    }

    /// Finds an ambiguous date, such as `09/10/2026`.
    pub fn find_ambiguous_date(self, text: &str) -> Option<&str> {
        written::slashed(text).next().map(|(day, ..)| day).filter(|_| self.order.is_none())
    }

    /// Reads a text that is a time and nothing else.
    pub fn parse(self, text: &str) -> Option<Timestamp> {
        let text = text.trim();
        // `10.09.2026` is a date, not a Unix time.
        if text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
            && let Ok(at) = parse_timestamp(text, Micros(0))
        {
            return Some(Timestamp { at, zoned: true, within_secs: 1 });
        }
        if let Some((timestamp, rest)) = self.parse_prefix(text) {
            return rest.trim().is_empty().then_some(timestamp);
        }
        let (day, rest) = written::day(text, self.latest, self.order)?;
        let at = Micros(day.and_time(NaiveTime::MIN).and_utc().timestamp_micros());
        rest.is_empty().then_some(Timestamp { at, zoned: false, within_secs: 86_400 })
    }

    /// Reads the time at the start of a line, `2026-09-10 13:18:05,123`,
    /// `[2026-09-10T13:18:05.123+0000]` or `Sep 10 13:18:05`, and gives what follows it.
    pub fn parse_prefix(self, line: &str) -> Option<(Timestamp, &str)> {
        let bracketed = line.strip_prefix('[');
        let line = bracketed.unwrap_or(line);
        let weekday = written::name::<Weekday>(line);
        let line = weekday.map_or(line, |(_, rest)| rest.trim_start_matches([',', ' ']));
        let (day, rest) = written::day(line, self.latest, self.order)?;
        let (clock, rest) = written::clock(written::after_day(rest)?)?;
        let (offset_mins, rest) =
            written::zone(rest).map_or((None, rest), |(mins, rest)| (Some(mins), rest));
        // `Thu Sep 10 13:18:05 2026`: date, dmesg and Apache write the year last.
        let dated = weekday.and_then(|(weekday, _)| {
            let (year, rest) = written::number(rest.trim_start(), 4..=4)?;
            Some((day.with_year(year).filter(|day| day.weekday() == weekday)?, rest))
        });
        let (day, rest) = dated.unwrap_or((day, rest));
        let rest = if bracketed.is_some() { rest.trim_start().strip_prefix(']')? } else { rest };
        let at = Micros(day.and_time(clock.time).and_utc().timestamp_micros())
            .plus_secs(-60 * i64::from(offset_mins.unwrap_or(0)));
        Some((Timestamp { at, zoned: offset_mins.is_some(), within_secs: clock.within_secs }, rest))
    }
}
