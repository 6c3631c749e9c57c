//! Prefix parsers for dates, times and zones as people and tools write them. Each returns the
//! parsed value and the remaining text.

use super::Zone;
use chrono::{Datelike, Month, NaiveDate, NaiveTime};
use std::ops::RangeInclusive;
use std::str::FromStr;

/// Unambiguous zone abbreviations with their UTC offsets in minutes: daylight saving times (the
/// American ones per RFC 5322, section 4.3) and zones without daylight saving. MSK is omitted
/// because, in a Kafka context, it usually means Amazon's service rather than Moscow.
const ZONE_OFFSETS: &[(&str, i32)] = &[
    ("CEST", 120),
    ("MESZ", 120),
    ("EDT", -240),
    ("CDT", -300),
    ("MDT", -360),
    ("PDT", -420),
    ("HKT", 480),
    ("SGT", 480),
    ("JST", 540),
    ("KST", 540),
    ("EEST", 180),
    ("SAST", 120),
    ("AWST", 480),
    ("ACDT", 630),
    ("AEDT", 660),
    ("NZDT", 780),
    ("AKDT", -480),
    ("HST", -600),
    ("BRT", -180),
];

/// Abbreviations shared by several zones, or commonly used all year despite daylight saving, with
/// the offsets that they stand for.
const AMBIGUOUS_ZONES: &[(&str, &[i32])] = &[
    ("ACST", &[570]),
    ("ADT", &[-180]),
    ("AEST", &[600]),
    ("AET", &[600]),
    ("AKST", &[-540]),
    ("ART", &[-180]),
    ("AST", &[-240, 180]),
    ("BST", &[60, 360]),
    ("CAT", &[120]),
    ("CET", &[60]),
    ("CLST", &[-180]),
    ("CLT", &[-240]),
    ("COT", &[-300]),
    ("CST", &[-360, 480]),
    ("CT", &[-360]),
    ("EAT", &[180]),
    ("EET", &[120]),
    ("EST", &[-300]),
    ("ET", &[-300]),
    ("GST", &[240]),
    ("ICT", &[420]),
    ("IDT", &[180]),
    ("IST", &[60, 120, 330]),
    ("MEZ", &[60]),
    ("MST", &[-420]),
    ("MT", &[-420]),
    ("MYT", &[480]),
    ("NDT", &[-150]),
    ("NPT", &[345]),
    ("NST", &[-210]),
    ("NZST", &[720]),
    ("NZT", &[720]),
    ("PHT", &[480]),
    ("PKT", &[300]),
    ("PST", &[-480, 480]),
    ("PT", &[-480]),
    ("TRT", &[180]),
    ("WAT", &[60]),
    ("WEST", &[60]),
    ("WET", &[0]),
    ("WIB", &[420]),
];

/// The field order of a date such as `09/10/2026`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DateOrder {
    DayFirst,
    MonthFirst,
}

impl DateOrder {
    /// Infers the order from fields above 12. Returns `None` if there are none or they conflict.
    pub fn of(text: &str, separator: char) -> Option<Self> {
        match (
            find_numeric_dates(text, separator).any(|(_, first, _)| first > 12),
            find_numeric_dates(text, separator).any(|(_, _, second)| second > 12),
        ) {
            (true, false) => Some(Self::DayFirst),
            (false, true) => Some(Self::MonthFirst),
            _ => None,
        }
    }
}

/// Finds dates like `09/10/2026` or `09-10-2026`, yielding each with its first and second field.
pub(crate) fn find_numeric_dates(
    text: &str,
    separator: char,
) -> impl Iterator<Item = (&str, u32, u32)> {
    text.match_indices(separator).filter_map(move |(offset, _)| {
        let before = text.get(..offset)?.trim_end_matches(|ch: char| ch.is_ascii_digit());
        let (first, rest) = number(text.get(before.len()..)?, 1..=2)?;
        let (second, rest) = number(rest.strip_prefix(separator)?, 1..=2)?;
        let (_, rest) = number::<u32>(rest.strip_prefix(separator)?, 4..=4)?;
        let date = text.get(before.len()..text.len() - rest.len())?;
        (!before.ends_with(separator) && !rest.starts_with(separator))
            .then_some((date, first, second))
    })
}

/// Parses a date: `2026-09-10`, `2026/09/10`, `10.09.2026`, `10 Sep 2026`, `Sep 10, 2026`,
/// `2026 Sep 10`, or `09/10/2026` if `order` is known. `10 Sep` and `Sep 10` resolve to their last
/// occurrence up to `latest`.
pub(crate) fn day(
    text: &str,
    latest: NaiveDate,
    order: Option<DateOrder>,
) -> Option<(NaiveDate, &str)> {
    if let Some((month, rest)) = name::<Month>(text) {
        let (day, rest) = number(rest.trim_start(), 1..=2)?;
        return resolve_year(month, day, rest, latest);
    }
    if let Some((year, rest)) = number(text, 4..=4) {
        let sign = rest.chars().next().filter(|sign| matches!(sign, '-' | '/' | '.' | ' '))?;
        let rest = rest.strip_prefix(sign)?;
        // Other numbers, such as process IDs and versions, also precede a space or a period.
        let is_year = (1970..2100).contains(&year);
        let (month, rest) = match (name::<Month>(rest), sign) {
            (Some((month, rest)), _) if is_year => (month.number_from_month(), rest),
            (None, '-' | '/') => number(rest, 1..=2)?,
            (None, '.') if is_year => number(rest, 2..=2)?,
            _ => return None,
        };
        let (day, rest) = number(rest.strip_prefix(sign)?.trim_start_matches(' '), 1..=2)?;
        return Some((NaiveDate::from_ymd_opt(year, month, day)?, rest));
    }
    let (first, rest) = number(text, 1..=2)?;
    if let Some((month, rest)) = rest.strip_prefix([' ', '-', '/']).and_then(name::<Month>) {
        // Tomcat writes `10-Sep-2026`, and access logs `10/Sep/2026`.
        return resolve_year(month, first, rest.strip_prefix(['-', '/']).unwrap_or(rest), latest);
    }
    let sign = if rest.starts_with('/') { '/' } else { '.' };
    let (second, rest) = number(rest.strip_prefix(sign)?, 1..=2)?;
    let (year, rest) = number(rest.strip_prefix(sign)?, 4..=4)?;
    let (day, month) = match order.filter(|_| sign == '/') {
        None if sign == '/' => return None,
        Some(DateOrder::MonthFirst) => (second, first),
        Some(DateOrder::DayFirst) | None => (first, second),
    };
    Some((NaiveDate::from_ymd_opt(year, month, day)?, rest))
}

/// Skips the separator between a date and a time: `T`, whitespace, a comma or Kibana's `@`.
pub(crate) fn after_day(text: &str) -> Option<&str> {
    text.strip_prefix(['T', 't']).or_else(|| {
        let time = text.trim_start_matches([' ', '\t', ',', '@']);
        (time.len() < text.len()).then_some(time)
    })
}

/// A time of day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Clock {
    pub time: NaiveTime,
    /// The precision in seconds: 1 or 60.
    pub within_secs: u32,
    /// Whether AM or PM was given.
    pub has_meridiem: bool,
}

/// Parses a time of day: `13:18`, `13:18:05.123`, `3:18 PM`.
pub(crate) fn clock(text: &str) -> Option<(Clock, &str)> {
    let (hours, rest) = number::<u32>(text, 1..=2)?;
    let (mins, rest) = number(rest.strip_prefix(':')?, 2..=2)?;
    let secs = rest.strip_prefix(':').and_then(|rest| number(rest, 2..=2));
    let within_secs = if secs.is_some() { 1 } else { 60 };
    let (secs, rest) = secs.unwrap_or((0, rest));
    let (micros, rest) = parse_fraction(rest).filter(|_| within_secs == 1).unwrap_or((0, rest));
    // In `15:18 am Broker`, "am" is a German word.
    let meridiem = parse_meridiem(rest).filter(|_| (1..=12).contains(&hours));
    let has_meridiem = meridiem.is_some();
    let (hours, rest) =
        meridiem.map_or((hours, rest), |(meridiem, rest)| (hours % 12 + meridiem, rest));
    Some((
        Clock {
            time: NaiveTime::from_hms_micro_opt(hours, mins, secs, micros)?,
            within_secs,
            has_meridiem,
        },
        rest,
    ))
}

/// Parses a zone into its UTC offset in minutes: `Z`, ` UTC`, ` UTC+2`, `+02:00`, ` +0200`,
/// ` CEST`, ` (PDT)`.
pub(crate) fn zone(text: &str) -> Option<(i32, &str)> {
    parse_maybe_bracketed(text, parse_bare_zone)
}

/// Parses a zone abbreviation that does not determine an offset.
pub(crate) fn ambiguous_zone(text: &str) -> Option<(&'static str, &str)> {
    parse_maybe_bracketed(text, |text| {
        let length = text.bytes().take_while(u8::is_ascii_alphanumeric).count();
        let (word, rest) =
            text.split_at_checked(length).filter(|it| it.0.ends_with(['T', 'Z', 'B']))?;
        Some((AMBIGUOUS_ZONES.iter().find(|(name, _)| *name == word)?.0, rest))
    })
}

/// Whether the word is the abbreviation of a time zone.
pub fn is_zone_name(word: &str) -> bool {
    matches!(word, "UTC" | "GMT")
        || ZONE_OFFSETS.iter().any(|(name, _)| *name == word)
        || !list_offsets(word).is_empty()
}

/// The UTC offsets in minutes that a result of [`ambiguous_zone`] can stand for.
pub(crate) fn list_offsets(abbreviation: &str) -> &'static [i32] {
    AMBIGUOUS_ZONES.iter().find(|(name, _)| *name == abbreviation).map_or(&[], |it| it.1)
}

fn parse_maybe_bracketed<T>(
    text: &str,
    parse: impl Fn(&str) -> Option<(T, &str)>,
) -> Option<(T, &str)> {
    let text = text.trim_start();
    let Some(inside) = text.strip_prefix(['(', '[']) else { return parse(text) };
    let (value, rest) = parse(inside)?;
    Some((value, rest.strip_prefix([')', ']'])?))
}

fn parse_bare_zone(text: &str) -> Option<(i32, &str)> {
    let at_word_boundary = |rest: &str| !rest.starts_with(char::is_alphanumeric);
    let (name, after) =
        text.split_at_checked(text.bytes().take_while(u8::is_ascii_alphabetic).count())?;
    let is_utc = matches!(name, "UTC" | "utc" | "GMT");
    if !is_utc && !name.is_empty() {
        let named = if name == "Z" {
            Some(0)
        } else {
            ZONE_OFFSETS
                .iter()
                .find(|(known, _)| known.eq_ignore_ascii_case(name))
                .map(|(_, mins)| *mins)
        };
        return named.filter(|_| at_word_boundary(after)).map(|mins| (mins, after));
    }
    let length = after
        .bytes()
        .take_while(|byte| byte.is_ascii_digit() || matches!(byte, b'+' | b'-' | b':'))
        .count();
    // A colon after the offset separates it from the message.
    let length = after.get(..length)?.trim_end_matches(':').len();
    let offset = after.split_at_checked(length).and_then(|(offset, rest)| {
        // Without a `UTC` prefix, require the form `+02:00` or `+0200`, so that other numbers are
        // not mistaken for offsets.
        let is_offset = offset.starts_with(['+', '-'])
            && (is_utc || matches!(offset.len(), 5 | 6))
            && at_word_boundary(rest);
        Some((read_offset(offset).filter(|_| is_offset)?, rest))
    });
    offset.or((is_utc && at_word_boundary(after)).then_some((0, after)))
}

/// Parses a UTC offset into minutes: `+02:00`, `-5`, `+0530`, `UTC` or `Z`. Empty text means UTC.
pub fn read_offset(text: &str) -> Option<i32> {
    let text = text.trim();
    if text.is_empty() || text.eq_ignore_ascii_case("utc") || text.eq_ignore_ascii_case("z") {
        return Some(0);
    }
    let text = text.strip_prefix("UTC").unwrap_or(text);
    let (sign, digits) = text
        .strip_prefix('+')
        .map(|rest| (1, rest))
        .or_else(|| text.strip_prefix('-').map(|rest| (-1, rest)))?;
    let (hours, mins) = match digits.split_once(':') {
        Some((hours, mins)) => (hours, mins),
        None if digits.len() == 4 => digits.split_at_checked(2)?,
        None => (digits, "0"),
    };
    let (hours, mins): (u8, u8) = (hours.parse().ok()?, mins.parse().ok()?);
    let offset = sign * (60 * i32::from(hours) + i32::from(mins));
    // Real offsets range from -12 to +14 hours in 15-minute steps.
    (mins < 60 && mins.is_multiple_of(15) && (-720..=840).contains(&offset)).then_some(offset)
}

/// Parses an offset like [`read_offset`], or resolves a name such as `Europe/Berlin` with `lookup`.
pub fn read_zone(text: &str, lookup: impl FnOnce(&str) -> Option<Zone>) -> Option<Zone> {
    read_offset(text).map(Zone::fixed).or_else(|| lookup(text.trim()))
}

/// Parses an integer whose digit count is within `digits`.
pub(crate) fn number<N: FromStr>(text: &str, digits: RangeInclusive<usize>) -> Option<(N, &str)> {
    let length = text.bytes().take_while(u8::is_ascii_digit).count();
    let (number, rest) = text.split_at_checked(length).filter(|_| digits.contains(&length))?;
    Some((number.parse().ok()?, rest))
}

/// Parses a full or abbreviated English month or weekday name.
pub(crate) fn name<N: FromStr>(text: &str) -> Option<(N, &str)> {
    let (name, rest) =
        text.split_at_checked(text.bytes().take_while(u8::is_ascii_alphabetic).count())?;
    // British English writes `Sept`.
    let name = if name == "Sept" { "Sep" } else { name };
    Some((name.parse().ok()?, rest))
}

/// Whether the word is the full or abbreviated English name of a month, in any case.
pub fn is_month_name(word: &str) -> bool {
    name::<Month>(word).is_some_and(|(_, rest)| rest.is_empty())
}

/// Uses the year at the start of `rest`, or else the date's last occurrence up to `latest`.
fn resolve_year(
    month: Month,
    day: u32,
    rest: &str,
    latest: NaiveDate,
) -> Option<(NaiveDate, &str)> {
    let month = month.number_from_month();
    // `Sep 10 2026 13:18`, not `Sep 10 13:18`.
    if let Some((year, rest)) = number(rest.trim_start_matches([',', ' ']), 4..=4) {
        return Some((NaiveDate::from_ymd_opt(year, month, day)?, rest));
    }
    // The last 29 February was at most eight years ago.
    let years = (latest.year() - 8..=latest.year()).rev();
    let day = years
        .filter_map(|year| NaiveDate::from_ymd_opt(year, month, day))
        .find(|day| *day <= latest)?;
    Some((day, rest))
}

/// Parses fractional seconds into microseconds. Accepts a period or, as in Java logs, a comma.
pub(crate) fn parse_fraction(text: &str) -> Option<(u32, &str)> {
    let text = text.strip_prefix(['.', ','])?;
    let (digits, rest) =
        text.split_at_checked(text.bytes().take_while(u8::is_ascii_digit).count())?;
    let padded = digits.bytes().chain(std::iter::repeat(b'0')).take(6);
    let micros = padded.fold(0, |micros, digit| 10 * micros + u32::from(digit - b'0'));
    (!digits.is_empty()).then_some((micros, rest))
}

/// Parses a marker such as `AM` or `p.m.` into an hour offset of 0 or 12.
pub(crate) fn parse_meridiem(text: &str) -> Option<(u32, &str)> {
    let text = Some(text.trim_start()).filter(|text| text.starts_with(['a', 'A', 'p', 'P']))?;
    let (word, rest) = text.split_at_checked(
        text.bytes().take_while(|byte| byte.is_ascii_alphabetic() || *byte == b'.').count(),
    )?;
    // `pm2 restarted` and `pm-host-1` are ordinary text, whereas `PM-3:49 PM` continues a range.
    let is_name = rest.strip_prefix('-').is_some_and(|rest| rest.starts_with(char::is_alphabetic));
    if is_name || rest.starts_with(|ch: char| ch.is_alphanumeric() || ch == '_') {
        return None;
    }
    match word.replace('.', "").to_ascii_lowercase().as_str() {
        "am" => Some((0, rest)),
        "pm" => Some((12, rest)),
        _ => None,
    }
}
