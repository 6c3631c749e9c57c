//! Parses zoned, local and Unix timestamps.

use super::Entry;
use crate::time::written::{self, Clock, DateOrder};
use crate::time::{Micros, parse_timestamp};
use chrono::{DateTime, Datelike, NaiveDate, NaiveTime, Weekday};

/// The largest UTC offset. A local timestamp can be this far ahead of the recording time.
const MAX_OFFSET_SECS: i64 = 14 * 3_600;

/// A parsed timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Timestamp {
    pub at: Micros,
    /// It has a zone or is a Unix time.
    pub zoned: bool,
    /// The precision: a second, a minute or a day.
    pub within_secs: u32,
    /// An abbreviation such as `CST` that follows the time but does not determine its offset.
    pub ambiguous_zone: Option<&'static str>,
}

impl Timestamp {
    fn local(day: NaiveDate, time: NaiveTime, within_secs: u32) -> Self {
        let at = Micros(day.and_time(time).and_utc().timestamp_micros());
        Self { at, zoned: false, within_secs, ambiguous_zone: None }
    }

    /// Applies a zone at the start of `text`, if there is one, and returns the remaining text.
    pub(super) fn apply_zone(self, text: &str) -> (Self, &str) {
        if self.zoned {
            (self, text)
        } else if let Some((mins, rest)) = written::zone(text) {
            (Self { at: self.at.plus_secs(-60 * i64::from(mins)), zoned: true, ..self }, rest)
        } else if let Some((name, rest)) = written::ambiguous_zone(text) {
            (Self { ambiguous_zone: Some(name), ..self }, rest)
        } else {
            (self, text)
        }
    }

    /// Creates an empty entry at this time.
    pub(super) fn to_entry(self) -> Entry {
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
            return Some(Timestamp { at, zoned: true, within_secs: 1, ambiguous_zone: None });
        }
        if let Some((timestamp, rest)) = self.parse_prefix(text) {
            return rest.trim().is_empty().then_some(timestamp);
        }
        let (day, rest) = written::day(text, self.latest, self.order)?;
        rest.is_empty().then(|| Timestamp::local(day, NaiveTime::MIN, 86_400))
    }

    /// Whether a text starts with a date or a time of day.
    pub fn starts_like_time(self, text: &str) -> bool {
        let text = text.trim_start_matches('[');
        written::clock(text).is_some() || written::day(text, self.latest, self.order).is_some()
    }

    /// Reads the times of librdkafka (`%3|1789046285.123|`) and klog (`I0910 13:18:05.123`).
    pub fn parse_compact<'a>(self, before: &str, text: &'a str) -> Option<(Timestamp, &'a str)> {
        if before.ends_with('|') && before.contains('%') {
            let (secs, rest) = text.split_once('|')?;
            return Some((self.parse(secs)?, rest));
        }
        let (date, rest) = written::number::<u32>(text.strip_prefix(['I', 'W', 'E', 'F'])?, 4..=4)?;
        let (clock, rest) = written::clock(rest.strip_prefix(' ')?)?;
        let day = [self.latest.year(), self.latest.year() - 1]
            .into_iter()
            .filter_map(|year| NaiveDate::from_ymd_opt(year, date / 100, date % 100))
            .find(|day| *day <= self.latest)?;
        Some((Timestamp::local(day, clock.time, clock.within_secs), rest))
    }

    /// Reads the time at the start of a line, `2026-09-10 13:18:05,123`,
    /// `[2026-09-10T13:18:05.123+0000]` or `Sep 10 13:18:05`, and gives what follows it.
    pub fn parse_prefix(self, line: &str) -> Option<(Timestamp, &str)> {
        let bracketed = line.strip_prefix('[');
        let line = bracketed.unwrap_or(line);
        let weekday = written::name::<Weekday>(line);
        let line = weekday.map_or(line, |(_, rest)| rest.trim_start_matches([',', ' ']));
        let (day, rest) = written::day(line, self.latest, self.order)?;
        // Access logs put a colon between the date and the time.
        let time = written::after_day(rest).or_else(|| rest.strip_prefix(':'))?;
        let (clock, zone) = written::clock(time).or_else(|| parse_dotted_clock(time))?;
        let on_day = |day| Timestamp::local(day, clock.time, clock.within_secs).apply_zone(zone);
        let (timestamp, rest) = on_day(day);
        // `Thu Sep 10 13:18:05 2026`: date, dmesg and Apache write the year last.
        let dated = weekday.and_then(|(weekday, _)| {
            let (year, rest) = written::number(rest.trim_start(), 4..=4)?;
            Some((day.with_year(year).filter(|day| day.weekday() == weekday)?, rest))
        });
        let (timestamp, rest) =
            dated.map_or((timestamp, rest), |(day, rest)| (on_day(day).0, rest));
        match bracketed {
            Some(_) => Some(timestamp.apply_zone(rest.trim_start().strip_prefix(']')?)),
            None => Some((timestamp, rest)),
        }
    }
}

/// Parses `13.18`, which is a time only after a date.
fn parse_dotted_clock(text: &str) -> Option<(Clock, &str)> {
    let (hours, rest) = written::number(text, 2..=2)?;
    let (mins, rest) = written::number(rest.strip_prefix('.')?, 2..=2)?;
    let time = NaiveTime::from_hms_opt(hours, mins, 0)?;
    (rest.is_empty() || rest.starts_with([' ', ':']))
        .then_some((Clock { time, within_secs: 60, has_meridiem: false }, rest))
}
