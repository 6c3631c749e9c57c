//! Parses timeline entries pasted from a chat or notes as `HH:MM text` lines.

mod layout;

use crate::time::written::{self, Clock, DateOrder};
use crate::time::{Micros, Zone};
use chrono::{DateTime, Days, NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Timelike};

const MAX_HEADING_WORDS: usize = 50;
const MAX_LINES: usize = 500;
/// A time up to this many hours before the previous line is out of order. An even earlier time
/// belongs to the next day.
const OUT_OF_ORDER_HOURS: i64 = 3;
/// How far a line's own zone can be ahead of the default zone.
const MAX_ZONE_LEAD_SECS: i64 = 14 * 3_600;
/// Bullets and brackets that may precede a time.
const BULLETS: [char; 5] = ['[', '-', '*', ' ', '\u{2022}'];
/// Characters that may separate a time from its text.
const SEPARATORS: [char; 8] = ['|', ']', ':', '-', '\u{2013}', '\u{2014}', ' ', ','];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastedEntry {
    /// The time of the event, or the start of a range.
    pub at: Micros,
    /// The end of a range.
    pub until: Option<Micros>,
    /// Whether the time is marked as approximate ("about", "ca." or "~").
    pub about: bool,
    /// Whether the time includes seconds.
    pub seconds: bool,
    /// Whether the line specifies its own time zone.
    pub zoned: bool,
    pub text: String,
}

/// A line that could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLine {
    /// The 1-based line number.
    pub line: usize,
    /// The error message.
    pub why: String,
}

/// Parses lines that are roughly in chronological order, starting on `day`.
///
/// A line starts with `HH:MM`, `HH:MM:SS` or a range (`13:18-15:49`), optionally preceded by
/// `about` and a date (`2026-09-10 13:18`, `10 Sep 13:18`). Times are in `zone` unless the line
/// specifies another (`13:18 UTC`, `15:18 +02:00`). If `zone` is UTC and the first line names a
/// zone, later lines inherit it. Markdown and messages copied from a chat are accepted too.
///
/// A time more than three hours before the previous line belongs to the next day. A smaller step
/// back is treated as out of order and does not change the date. A line with only a date sets the
/// earliest date of the following lines. A date without a year resolves to its latest occurrence up
/// to `now`, and at most 300 days after the previous line.
///
/// # Errors
/// Returns all invalid lines, and no entries, if any line is invalid.
pub fn parse_entries(
    text: &str,
    day: Option<NaiveDate>,
    zone: &Zone,
    now: Micros,
) -> Result<Vec<PastedEntry>, Vec<BadLine>> {
    let entries = parse_entries_with_authors(text, day, zone, now)?;
    Ok(entries.into_iter().map(|(entry, _)| entry).collect())
}

/// Like [`parse_entries`], with the author of each chat message. Other entries have an empty one.
///
/// # Errors
/// The same as [`parse_entries`].
pub fn parse_entries_with_authors(
    text: &str,
    day: Option<NaiveDate>,
    zone: &Zone,
    now: Micros,
) -> Result<Vec<(PastedEntry, String)>, Vec<BadLine>> {
    let mut parser = LineParser {
        zone,
        stated_offset: None,
        inherits_offset: zone.name == "UTC",
        order: DateOrder::of(text),
        now,
        base_date: day,
        previous: None,
        meridiem: None,
    };
    let mut entries = Vec::new();
    let mut errors = Vec::new();
    let blocks = layout::split_blocks(text, |line| parser.starts_entry(line));
    for layout::Block { line, text, author, is_heading } in blocks {
        if entries.len() >= MAX_LINES {
            errors.push(BadLine {
                line,
                why: format!("more than {MAX_LINES} lines; paste the rest separately"),
            });
            break;
        }
        let parsed = if is_heading {
            parser.read_heading(&text).map(|()| None)
        } else {
            parser.parse(&text)
        };
        match parsed {
            Ok(entry) => entries.extend(entry.map(|entry| (entry, author))),
            Err(why) => errors.push(BadLine { line, why }),
        }
    }
    if errors.is_empty() { Ok(entries) } else { Err(errors) }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Meridiem {
    Am,
    Pm,
}

/// Carries the date and AM/PM context from one line to the next.
struct LineParser<'a> {
    zone: &'a Zone,
    /// The offset that a heading or an earlier line has set for the following lines.
    stated_offset: Option<i32>,
    /// Whether the next zone on a line also applies to later lines.
    inherits_offset: bool,
    order: Option<DateOrder>,
    now: Micros,
    /// The most recent explicit date.
    base_date: Option<NaiveDate>,
    previous: Option<Micros>,
    /// The most recent explicit AM or PM.
    meridiem: Option<Meridiem>,
}

impl LineParser<'_> {
    fn starts_entry(&self, line: &str) -> bool {
        let (_, rest) = strip_approximation(line);
        let day = written::day(rest, self.latest_day(), self.order);
        let time = day.map_or(rest, |(_, rest)| written::after_day(rest).unwrap_or(rest));
        // A malformed time such as `25:00` starts an entry too, so that it is reported.
        written::number::<u8>(time, 1..=2).is_some_and(|(_, rest)| rest.starts_with(':'))
            || day.is_some() && time.trim_start_matches(SEPARATORS).is_empty()
    }

    /// Applies the date and zone that a heading mentions.
    fn read_heading(&mut self, heading: &str) -> Result<(), String> {
        let starts =
            heading.match_indices([' ', '(']).take(MAX_HEADING_WORDS).map(|(offset, _)| offset + 1);
        let tails =
            || [0].into_iter().chain(starts.clone()).filter_map(|start| heading.get(start..));
        if let Some((day, _)) =
            tails().find_map(|tail| written::day(tail, self.latest_day(), self.order))
        {
            (self.base_date, self.previous) = (Some(day), None);
        }
        if let Some((mins, _)) = tails().find_map(written::zone) {
            (self.stated_offset, self.inherits_offset) = (Some(mins), false);
        } else if self.zone.name == "UTC" {
            tails().try_for_each(reject_unresolved_zone)?;
            if heading.to_ascii_lowercase().contains("times ") {
                return Err(format!(
                    "\"{}\" names no known time zone; enter the zone",
                    excerpt(heading)
                ));
            }
        }
        Ok(())
    }

    /// Returns `None` for a line that contains only a date.
    fn parse(&mut self, line: &str) -> Result<Option<PastedEntry>, String> {
        let (about, rest) = strip_approximation(line);
        let day = written::day(rest, self.latest_day(), self.order);
        if let Some((day, rest)) = day
            && rest.trim_start_matches(SEPARATORS).is_empty()
        {
            (self.base_date, self.previous) = (Some(day), None);
            return Ok(None);
        }
        let (day, rest, is_iso) =
            match day.and_then(|(day, rest)| Some((day, rest, written::after_day(rest)?))) {
                Some((day, gap, rest)) => (Some(day), rest, gap.starts_with(['T', 't'])),
                None => (None, rest, false),
            };
        let Some(time) = TimePrefix::parse(rest, is_iso)? else {
            return Err(format!(
                "\"{}\" does not begin with a time such as 13:18 or 2026-09-10 13:18",
                excerpt(line)
            ));
        };
        let hour = time.start.time.hour();
        let is_ambiguous = match self.meridiem {
            None => false,
            Some(Meridiem::Am) => hour == 12,
            Some(Meridiem::Pm) => (1..=12).contains(&hour),
        };
        if time.start.has_meridiem {
            self.meridiem = Some(if hour < 12 { Meridiem::Am } else { Meridiem::Pm });
        } else if is_ambiguous && day.is_none() {
            return Err(format!(
                "\"{}\" may be AM or PM; specify which, as in the previous lines",
                excerpt(line)
            ));
        }
        // In `13:18 -20% traffic`, the dash is a minus sign.
        let is_minus = time
            .text
            .strip_prefix(" -")
            .is_some_and(|rest| rest.starts_with(|ch: char| ch.is_ascii_digit()));
        let text =
            if is_minus { time.text.trim() } else { time.text.trim_start_matches(SEPARATORS) };
        if text.is_empty() {
            return Err(format!("\"{}\" has a time but no description", excerpt(line)));
        }
        let offset_mins = time.offset_mins.or(self.stated_offset);
        if self.inherits_offset {
            (self.stated_offset, self.inherits_offset) = (offset_mins, offset_mins.is_some());
        }
        let explicit_zone = offset_mins.map(Zone::fixed);
        let zone = explicit_zone.as_ref().unwrap_or(self.zone);
        let start = match (day, self.base_date) {
            (Some(day), _) => day.and_time(time.start.time),
            (None, Some(base_date)) => {
                next_occurrence(self.earliest(base_date, zone), time.start.time)
            }
            (None, None) => {
                return Err(format!(
                    "\"{}\" has no date; enter the date of the first line, or write 2026-09-10 13:18",
                    excerpt(line)
                ));
            }
        };
        let at = to_utc(start, zone)?;
        let until =
            time.end.map(|end| to_utc(next_occurrence(start, end.time), zone)).transpose()?;
        (self.base_date, self.previous) = (day.or(self.base_date), Some(at));
        let (seconds, zoned) = (time.start.within_secs == 1, explicit_zone.is_some());
        Ok(Some(PastedEntry { at, until, about, seconds, zoned, text: text.to_owned() }))
    }

    /// The upper bound for a date without a year. Around New Year, previous lines determine the
    /// year.
    fn latest_day(&self) -> NaiveDate {
        let previous = self
            .previous
            .and_then(|previous| to_local(self.zone, previous))
            .map(|previous| previous.date())
            .or(self.base_date);
        // An out-of-order line is at most two months earlier, and no line is in the future.
        let horizon = previous.and_then(|previous| previous.checked_add_days(Days::new(300)));
        let today =
            to_local(self.zone, self.now.plus_secs(MAX_ZONE_LEAD_SECS)).map(|now| now.date());
        horizon.into_iter().chain(today).min().unwrap_or_default()
    }

    /// The earliest possible local time of a line without a date.
    fn earliest(&self, base_date: NaiveDate, zone: &Zone) -> NaiveDateTime {
        let midnight = base_date.and_time(NaiveTime::MIN);
        let previous = self.previous.and_then(|previous| to_local(zone, previous));
        previous
            .and_then(|previous| previous.checked_sub_signed(TimeDelta::hours(OUT_OF_ORDER_HOURS)))
            .map_or(midnight, |previous| previous.max(midnight))
    }
}

/// The time or time range at the start of a line, and the remaining text.
struct TimePrefix<'a> {
    start: Clock,
    end: Option<Clock>,
    offset_mins: Option<i32>,
    text: &'a str,
}

impl<'a> TimePrefix<'a> {
    /// Returns `None` if `text` does not start with a time.
    fn parse(text: &'a str, is_iso: bool) -> Result<Option<Self>, String> {
        let Some((start, rest)) = written::clock(text) else { return Ok(None) };
        let (offset_mins, rest) = parse_zone(start, rest, is_iso)?;
        let dash = rest
            .trim_start()
            .strip_prefix(['-', '\u{2013}', '\u{2014}'])
            .or_else(|| rest.strip_prefix(" to "));
        let end = dash.map(str::trim_start);
        if end.is_some_and(|end| end.starts_with("24:")) {
            return Err("24:00 is not a valid time; write 00:00 or 23:59".to_owned());
        }
        let Some((end, rest)) = end.and_then(written::clock) else {
            return Ok(Some(Self { start, end: None, offset_mins, text: rest }));
        };
        if start.has_meridiem != end.has_meridiem {
            return Err("only one time in the range has AM or PM; add it to both".to_owned());
        }
        let (explicit_zone, rest) = parse_zone(end, rest, false)?;
        if offset_mins.is_some() && explicit_zone.is_some() && offset_mins != explicit_zone {
            return Err("the start and end have different time zones; use the same zone for both"
                .to_owned());
        }
        Ok(Some(Self {
            start,
            end: Some(end),
            offset_mins: offset_mins.or(explicit_zone),
            text: rest,
        }))
    }
}

/// Parses an optional zone after a time. Returns its UTC offset in minutes and the remaining text.
fn parse_zone(time: Clock, text: &str, is_iso: bool) -> Result<(Option<i32>, &str), String> {
    // In `[02:14] PDT`, the zone follows the bracket.
    let outside = text.strip_prefix("] ").filter(|rest| !rest.starts_with(['+', '-']));
    let rest = outside.unwrap_or(text).trim_start();
    reject_unresolved_zone(rest)?;
    // `+1000 requests` is a count, `13:18-15:49` is a range, and `09:18:05-04:00` has an offset.
    let is_count = !is_iso
        && rest
            .strip_prefix(['+', '-'])
            .is_some_and(|rest| !rest.starts_with('0') && rest.get(2..3) != Some(":"));
    let end =
        rest.strip_prefix('-').and_then(written::clock).map(|(end, _)| end).filter(|_| !is_iso);
    let is_span =
        rest.len() == text.len() && end.is_some_and(|end| end.within_secs == time.within_secs);
    let Some((mins, remaining)) = written::zone(rest).filter(|_| !is_count && !is_span) else {
        return Ok((None, text));
    };
    if let Some(end) = end.filter(|end| end.time > time.time) {
        let (end, offset) = (end.time.format("%H:%M"), Zone::fixed(mins).name);
        return Err(format!(
            "{offset} could be a UTC offset or an end time; write UTC{offset}, or to {end}"
        ));
    }
    Ok((Some(mins), remaining))
}

/// Fails if `text` starts with a zone whose offset is not known here.
fn reject_unresolved_zone(text: &str) -> Result<(), String> {
    const REGIONS: [&str; 7] =
        ["Africa/", "America/", "Asia/", "Australia/", "Europe/", "Pacific/", "US/"];
    if let Some((name, _)) = written::ambiguous_zone(text) {
        return Err(format!(
            "{name} is an ambiguous time zone; write the offset instead, such as +02:00"
        ));
    }
    let word = text.trim_start_matches('(').split([' ', ')', ':']).next().unwrap_or_default();
    if REGIONS.iter().any(|region| word.starts_with(region)) {
        return Err(format!("enter {word} as the time zone, and remove it from the line"));
    }
    Ok(())
}

/// Returns whether a line is marked as approximate, and its text from the time on.
fn strip_approximation(line: &str) -> (bool, &str) {
    let rest = ["about ", "ca. ", "ca ", "~", "circa "].into_iter().find_map(|word| {
        let (start, rest) = line.split_at_checked(word.len())?;
        start.eq_ignore_ascii_case(word).then_some(rest)
    });
    (rest.is_some(), rest.unwrap_or(line).trim_start_matches(BULLETS))
}

/// The first occurrence of `time` at or after `earliest`.
fn next_occurrence(earliest: NaiveDateTime, time: NaiveTime) -> NaiveDateTime {
    let day = earliest.date();
    if time < earliest.time() {
        day.succ_opt().unwrap_or(day).and_time(time)
    } else {
        day.and_time(time)
    }
}

fn to_local(zone: &Zone, at: Micros) -> Option<NaiveDateTime> {
    DateTime::from_timestamp_micros(zone.to_local(at).0).map(|local| local.naive_utc())
}

fn to_utc(local: NaiveDateTime, zone: &Zone) -> Result<Micros, String> {
    zone.to_utc(Micros(local.and_utc().timestamp_micros())).map_err(|error| error.to_string())
}

fn excerpt(line: &str) -> String {
    line.chars().take(40).collect()
}
