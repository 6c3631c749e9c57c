//! Parses zoned, local and Unix timestamps.

use super::Entry;
use super::short_date::ShortDates;
use crate::time::written::{self, Clock, DateOrder};
use crate::time::{Micros, parse_timestamp};
use chrono::{DateTime, Datelike, NaiveDate, NaiveTime, Weekday};

/// The largest UTC offset. A local timestamp can be this far ahead of the recording time.
pub(super) const MAX_OFFSET_SECS: i64 = 14 * 3_600;
const MAX_AGE_YEARS: i32 = 15;
/// The start of a text that decides how its years are read.
const SAMPLE_BYTES: usize = 256 * 1024;
/// Zone abbreviations that are other words too, such as Amazon's MSK. They count only after a time
/// with seconds, and the user supplies the offset. Sorted for binary search.
const POSSIBLE_ZONES: &[&str] = &[
    "AFT", "ALMT", "AMT", "AZT", "BDT", "BRST", "ChST", "ECT", "FJT", "HDT", "IRDT", "IRKT",
    "IRST", "KRAT", "MEST", "MET", "MMT", "MSD", "MSK", "NOVT", "OMST", "PET", "PYT", "SAMT",
    "SST", "UYT", "UZT", "VET", "VLAT", "WIT", "WITA", "YEKT",
];

/// The levels of zap, whose console format writes one after the time.
const ZAP_LEVELS: [&str; 7] = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"];

/// A parsed timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    pub(super) fn from_unix(at: Micros) -> Self {
        Self { at, zoned: true, within_secs: 1, ambiguous_zone: None }
    }

    fn local(day: NaiveDate, time: NaiveTime, within_secs: u32) -> Self {
        let at = Micros(day.and_time(time).and_utc().timestamp_micros());
        Self { at, zoned: false, within_secs, ambiguous_zone: None }
    }

    /// Applies a zone at the start of `text`, if there is one, and returns the remaining text.
    pub(super) fn apply_zone(self, text: &str) -> (Self, &str) {
        let has_seconds = self.within_secs == 1;
        let parse_hours = || parse_hour_offset(text).filter(|_| has_seconds);
        if self.zoned || starts_with_end_or_level(text) {
            (self, text)
        } else if let Some((mins, rest)) = written::zone(text).or_else(parse_hours) {
            (Self { at: self.at.plus_secs(-60 * i64::from(mins)), zoned: true, ..self }, rest)
        } else if let Some((name, rest)) = written::ambiguous_zone(text)
            .or_else(|| parse_possible_zone(text).filter(|_| has_seconds))
        {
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
    short_dates: Option<ShortDates>,
    /// The UTC offset of the local time before each line of a log, if the log reveals it.
    pub prefix_offset_secs: Option<i64>,
}

impl TimestampParser {
    pub fn new(text: &str, recorded: Micros) -> Self {
        let latest = to_latest_day(recorded);
        let short_dates = ShortDates::infer(take_sample(text), latest);
        Self { latest, order: DateOrder::of(text, '/'), short_dates, prefix_offset_secs: None }
    }

    /// Makes dates without a year precede `latest` instead of the recording time.
    pub fn with_latest(self, latest: Micros) -> Self {
        Self { latest: to_latest_day(latest), ..self }
    }

    /// No time that was written before the recording is later, in any zone.
    pub fn end_of_latest_day(self) -> Micros {
        Timestamp::local(self.latest, NaiveTime::MIN, 1).at.plus_secs(86_400)
    }

    /// Says how dates with a two-digit year were read, if there is another way.
    pub fn describe_ambiguous_date(self) -> Option<String> {
        self.short_dates?.describe_ambiguity()
    }

    /// Finds an ambiguous date, such as `09/10/2026`.
    pub(crate) fn find_ambiguous_date(self, text: &str) -> Option<&str> {
        written::find_numeric_dates(text, '/')
            .next()
            .map(|(day, ..)| day)
            .filter(|_| self.order.is_none())
    }

    /// Reads a text that is a time and nothing else.
    pub fn parse(self, text: &str) -> Option<Timestamp> {
        let text = text.trim();
        // `10.09.2026` is a date, not a Unix time.
        if text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
            && let Ok(at) = parse_timestamp(text, Micros(0))
        {
            return Some(Timestamp::from_unix(at));
        }
        if let Some((timestamp, rest)) = self.parse_prefix(text) {
            return rest.trim().is_empty().then_some(timestamp);
        }
        let (day, rest) = written::day(text, self.latest, self.order)?;
        rest.is_empty().then(|| Timestamp::local(day, NaiveTime::MIN, 86_400))
    }

    /// Whether a text starts with a date or a time of day.
    pub(crate) fn starts_like_time(self, text: &str) -> bool {
        let text = text.trim_start_matches('[');
        written::clock(text).is_some() || written::day(text, self.latest, self.order).is_some()
    }

    /// Reads the times of librdkafka (`%3|1789046285.123|`), zap (`1.789046285123e+09 INFO`) and klog
    /// (`I0910 13:18:05.123`).
    pub(crate) fn parse_compact<'a>(
        self,
        before: &str,
        text: &'a str,
    ) -> Option<(Timestamp, &'a str)> {
        if before.ends_with('|') && before.contains('%') {
            let (secs, rest) = text.split_once('|')?;
            return Some((self.parse(secs)?, rest));
        }
        if text.starts_with(|first: char| first.is_ascii_digit()) {
            return self.parse_unix_before_level(before, text);
        }
        let (date, rest) = written::number::<u32>(text.strip_prefix(['I', 'W', 'E', 'F'])?, 4..=4)?;
        let (clock, rest) = written::clock(rest.strip_prefix(' ')?)?;
        let day = [self.latest.year(), self.latest.year() - 1]
            .into_iter()
            .filter_map(|year| NaiveDate::from_ymd_opt(year, date / 100, date % 100))
            .find(|day| *day <= self.latest)?;
        Some((Timestamp::local(day, clock.time, clock.within_secs), rest))
    }

    /// Many numbers look like a Unix time, so this one must be recent and stand before a level.
    fn parse_unix_before_level<'a>(
        self,
        before: &str,
        text: &'a str,
    ) -> Option<(Timestamp, &'a str)> {
        let length =
            text.bytes().position(|byte| !matches!(byte, b'0'..=b'9' | b'.' | b'e' | b'+'))?;
        let (number, rest) = text.split_at_checked(length)?;
        // In `order 1789046285 error`, the number is part of a sentence.
        let is_field = rest.starts_with('\t')
            || rest.starts_with(' ') && (before.trim().is_empty() || number.contains('e'));
        let level = is_field.then(|| rest.split_whitespace().next())??;
        if !ZAP_LEVELS.iter().any(|known| known.eq_ignore_ascii_case(level)) {
            return None;
        }
        let at =
            parse_unix_with_exponent(number).or_else(|| parse_timestamp(number, Micros(0)).ok())?;
        let day = DateTime::from_timestamp_micros(at.0)?.date_naive();
        self.is_recent(day).then_some((Timestamp::from_unix(at), rest))
    }

    /// Reads the time at the start of a line, `2026-09-10 13:18:05,123`,
    /// `[2026-09-10T13:18:05.123+0000]` or `Sep 10 13:18:05`, and gives what follows it.
    pub(crate) fn parse_prefix(self, line: &str) -> Option<(Timestamp, &str)> {
        parse_iso_prefix(line).or_else(|| self.parse_any_prefix(line))
    }

    fn parse_any_prefix(self, line: &str) -> Option<(Timestamp, &str)> {
        let bracketed = line.strip_prefix('[');
        let line = bracketed.unwrap_or(line);
        let weekday = written::name::<Weekday>(line);
        let line = weekday.map_or(line, |(_, rest)| rest.trim_start_matches([',', ' ']));
        let (day, rest) = written::day(line, self.latest, self.order)
            .or_else(|| self.short_dates?.parse(line))
            .or_else(|| self.parse_compact_day(line))?;
        let date = line.get(..line.len() - rest.len())?;
        // Access logs put a colon between the date and the time, and Erlang two.
        let after_colons = || rest.strip_prefix("::").or_else(|| rest.strip_prefix(':'));
        let time = written::after_day(rest).or_else(after_colons)?;
        let (clock, zone) = written::clock(time).or_else(|| parse_dotted_clock(time))?;
        let on_day = |day| Timestamp::local(day, clock.time, clock.within_secs).apply_zone(zone);
        let (timestamp, rest) = on_day(day);
        // `Thu Sep 10 13:18:05 2026`: date, dmesg and Apache write the year last.
        let dated = written::number::<i32>(rest.trim_start(), 4..=4).and_then(|(year, rest)| {
            let day = day.with_year(year)?;
            let is_year = match weekday {
                Some((weekday, _)) => day.weekday() == weekday,
                None => {
                    date.bytes().filter(u8::is_ascii_digit).count() <= 2
                        && self.is_recent(day)
                        && rest.chars().next().is_none_or(|next| " \t]:".contains(next))
                }
            };
            is_year.then_some((day, rest))
        });
        let (timestamp, rest) =
            dated.map_or((timestamp, rest), |(day, rest)| (on_day(day).0, rest));
        match bracketed {
            Some(_) => Some(timestamp.apply_zone(rest.trim_start().strip_prefix(']')?)),
            None => Some((timestamp, rest)),
        }
    }

    /// Parses `260407` or `20260407` before a time with seconds.
    fn parse_compact_day(self, text: &str) -> Option<(NaiveDate, &str)> {
        let (date, rest) = written::number::<u32>(text, 6..=8)?;
        let year = match text.len() - rest.len() {
            6 => 2_000 + date / 10_000,
            _ => date / 10_000,
        };
        let day = NaiveDate::from_ymd_opt(year.try_into().ok()?, date / 100 % 100, date % 100)?;
        let (clock, _) = written::clock(rest.strip_prefix(' ')?.trim_start())?;
        (clock.within_secs == 1 && self.is_recent(day)).then_some((day, rest))
    }

    /// Whether a log can be of this day, which was read from digits that may mean something else.
    fn is_recent(self, day: NaiveDate) -> bool {
        day <= self.latest && day.year() >= self.latest.year() - MAX_AGE_YEARS
    }
}

/// Reads seconds or milliseconds as Go prints a float, such as `1.789046285123e+09`.
fn parse_unix_with_exponent(number: &str) -> Option<Micros> {
    let mantissa = number.strip_suffix("e+09").or_else(|| number.strip_suffix("e+12"))?;
    let (whole, fraction) = mantissa.split_once('.').filter(|(whole, _)| whole.len() == 1)?;
    // In either unit, the first 16 digits are the microseconds. A float would round them.
    format!("{whole}{fraction:0<15.15}").parse().ok().map(Micros)
}

/// Reads the form that most logs use, without trying the others.
fn parse_iso_prefix(line: &str) -> Option<(Timestamp, &str)> {
    let bracketed = line.strip_prefix('[');
    let (local, rest) = parse_iso_local(bracketed.unwrap_or(line))?;
    let (timestamp, rest) = match rest.as_bytes() {
        [b']', ..] => (local, rest),
        [b'Z'] | [b'Z', b' ' | b']' | b'"', ..] => (Timestamp::from_unix(local.at), rest.get(1..)?),
        _ => local.apply_zone(rest),
    };
    match bracketed {
        Some(_) => Some(timestamp.apply_zone(rest.strip_prefix(']')?)),
        None => Some((timestamp, rest)),
    }
}

/// Reads `2026-09-10T13:18:05.123` by the positions of its digits.
fn parse_iso_local(text: &str) -> Option<(Timestamp, &str)> {
    let (head, rest) = text.split_at_checked("2026-09-10T13:18:05".len())?;
    let head = head.as_bytes();
    let [_, _, _, _, b'-', _, _, b'-', _, _, b'T' | b' ', _, _, b':', _, _, b':', _, _] = head
    else {
        return None;
    };
    let digit = |offset: usize| char::from(*head.get(offset)?).to_digit(10);
    let pair = |offset: usize| Some(10 * digit(offset)? + digit(offset + 1)?);
    let (micros, rest) = written::parse_fraction(rest).unwrap_or((0, rest));
    if rest.starts_with(|next: char| next.is_ascii_digit())
        || written::parse_meridiem(rest).is_some()
    {
        return None;
    }
    let year = i32::try_from(100 * pair(0)? + pair(2)?).ok()?;
    let day = NaiveDate::from_ymd_opt(year, pair(5)?, pair(8)?)?;
    let time = NaiveTime::from_hms_micro_opt(pair(11)?, pair(14)?, pair(17)?, micros)?;
    Some((Timestamp::local(day, time, 1), rest))
}

pub(super) fn take_sample(text: &str) -> &str {
    text.get(..text.floor_char_boundary(SAMPLE_BYTES)).unwrap_or(text)
}

fn to_latest_day(at: Micros) -> NaiveDate {
    let latest = DateTime::from_timestamp_micros(at.plus_secs(MAX_OFFSET_SECS).0);
    latest.map(|latest| latest.date_naive()).unwrap_or_default()
}

/// In most lines of a log, one of these follows the time, which saves searching the lists of zones.
fn starts_with_end_or_level(text: &str) -> bool {
    let text = text.trim_ascii_start();
    ["]", "INFO", "WARN", "ERROR", "DEBUG"].iter().any(|start| text.starts_with(start))
}

/// Whether a sentence continues, as after the first word of `+10 requests` or `MSK restarts`.
fn continues_sentence(rest: &str) -> bool {
    rest.strip_prefix(' ').is_some_and(|rest| rest.starts_with(char::is_lowercase))
}

/// Parses an offset without minutes, such as PostgreSQL's `+03`, into minutes.
fn parse_hour_offset(text: &str) -> Option<(i32, &str)> {
    let offset = text.strip_prefix(' ').unwrap_or(text);
    let (hours, rest) = written::number::<u8>(offset.strip_prefix(['+', '-'])?, 2..=2)?;
    let is_whole = match rest.as_bytes() {
        [b':' | b',', next, ..] => !next.is_ascii_digit() || offset.starts_with('+'),
        [next, ..] => b" \t]\"|".contains(next),
        [] => true,
    };
    let is_count = hours >= 10 && offset.len() < text.len() && continues_sentence(rest);
    let mins = written::read_offset(offset.get(..3)?)?;
    (is_whole && !is_count).then_some((mins, rest))
}

/// The name stays in the remaining text if it may be the first word of the message.
fn parse_possible_zone(text: &str) -> Option<(&'static str, &str)> {
    let word = text.trim_start();
    let (word, rest) =
        word.split_at_checked(word.bytes().take_while(u8::is_ascii_alphanumeric).count())?;
    let name = POSSIBLE_ZONES.get(POSSIBLE_ZONES.binary_search(&word).ok()?)?;
    Some((*name, if continues_sentence(rest) { text } else { rest }))
}

/// Parses `13.18`, which is a time only after a date.
fn parse_dotted_clock(text: &str) -> Option<(Clock, &str)> {
    let (hours, rest) = written::number(text, 2..=2)?;
    let (mins, rest) = written::number(rest.strip_prefix('.')?, 2..=2)?;
    let time = NaiveTime::from_hms_opt(hours, mins, 0)?;
    (rest.is_empty() || rest.starts_with([' ', ':']))
        .then_some((Clock { time, within_secs: 60, has_meridiem: false }, rest))
}

#[cfg(test)]
mod tests {
    use super::{Micros, TimestampParser};

    #[test]
    fn the_shortcut_for_iso_times_agrees_with_the_general_parser() {
        let parser = TimestampParser::new("", Micros::from_secs(1_800_000_000));
        let days = ["2026-04-07T", "[2024-02-29 ", "2026-02-29 ", "0001-01-01T", "20x6-04-07 "];
        let clocks =
            ["08:12:01", "12:00:00,5", "23:59:60", "24:00:00", "08:12:011", "08:12:01.1234567"];
        let ends =
            ["", ".", "Z", "Z]", "Zoo", " PM", " pm2", "+0530]", " ]", "] CEST", " CST", " 2025"];
        for day in days {
            for clock in clocks {
                for end in ends {
                    let line = [day, clock, end].concat();
                    assert_eq!(
                        parser.parse_prefix(&line),
                        parser.parse_any_prefix(&line),
                        "{line}"
                    );
                }
            }
        }
    }
}
