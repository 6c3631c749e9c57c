//! Parses timeline entries pasted from a chat or notes as `HH:MM text` lines.

mod code;
mod dates;
mod layout;
mod markup;
mod status_page;
mod unknown_time;
mod zones;

use crate::formats::skipped::Skipped;
use crate::time::written::{self, Clock};
use crate::time::{Micros, Zone};
use chrono::{DateTime, Days, NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Timelike, Weekday};
use dates::{NumericDates, explain_ambiguity};
use layout::{Block, Kind};
use unknown_time::BlankClock;
use zones::{Stated, parse_zone};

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
/// Words that mark a time as approximate. A word is listed before any word that is its prefix.
const APPROXIMATIONS: [&str; 10] =
    ["about", "approximately", "approx", "around", "roughly", "circa", "ca", "c.", "~", "\u{2248}"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Paste {
    /// Each with its author, which is empty unless the entry is a chat message.
    pub entries: Vec<(PastedEntry, String)>,
    /// The code, images and remarks that belong to no entry, and the entries with an unknown time.
    pub skipped: Skipped,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastedEntry {
    /// The time of the event, or the start of a range.
    pub at: Micros,
    /// The end of a range.
    pub until: Option<Micros>,
    /// Whether the time is marked as approximate ("about", "around", "ca." or "~").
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
/// zone, later lines inherit it. Markdown, wrapped lines, a time above its text, and text copied from
/// a chat or a status page are accepted too. The text after a time keeps its Markdown. A line with
/// an unknown time, such as `13:??`, is left out.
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
    parse_paste(text, day, zone, now).map(|paste| paste.entries)
}

/// Like [`parse_entries_with_authors`], and lists the lines that were left out.
///
/// # Errors
/// The same as [`parse_entries`].
pub fn parse_paste(
    text: &str,
    day: Option<NaiveDate>,
    zone: &Zone,
    now: Micros,
) -> Result<Paste, Vec<BadLine>> {
    let text = &text.replace("\r\n", "\n").replace('\r', "\n");
    let mut parser = LineParser {
        zone,
        stated_offset: None,
        inherits_offset: zone.name == "UTC",
        dates: NumericDates::infer(text, day),
        ambiguous_date: None,
        now,
        base_date: day,
        previous: None,
        meridiem: None,
    };
    let mut entries = Vec::new();
    let mut errors = Vec::new();
    let mut skipped = Skipped::default();
    let mut first_unknown_time = None;
    let blocks = layout::split_blocks(text, &parser);
    let last_entry = blocks.iter().rposition(|block| block.kind == Kind::Entry);
    for (index, Block { line, text, author, kind }) in blocks.into_iter().enumerate() {
        if entries.len() >= MAX_LINES && kind == Kind::Entry {
            errors.push(BadLine {
                line,
                why: format!("more than {MAX_LINES} lines; paste the rest separately"),
            });
            break;
        }
        let mut skip = |reason| {
            skipped.add(u32::try_from(line).unwrap_or(u32::MAX), reason);
            Ok(None)
        };
        let parsed = match kind {
            Kind::Entry => parser.pass_unknown_time(&text).and_then(|is_unknown| {
                if !is_unknown {
                    return parser.parse(&text);
                }
                first_unknown_time.get_or_insert(line);
                skip("with an unknown time")
            }),
            Kind::Heading => parser.read_heading(&text).map(|()| None),
            Kind::UnreadableHeading => Err(format!(
                "the heading \"{}\" does not begin with a time such as 13:18 or 2026-09-10 13:18",
                excerpt(&text)
            )),
            // Skipping `The next day:` could misdate what follows.
            Kind::Remark if Some(index) < last_entry && parser.mentions_day_or_zone(&text) => {
                parser.parse(&text)
            }
            Kind::Remark => skip("without a time"),
            Kind::Code => skip("of code"),
            Kind::Markup => skip("with an image or HTML"),
        };
        match parsed {
            Ok(entry) => entries.extend(entry.map(|entry| (entry, author))),
            Err(why) => errors.push(BadLine { line, why }),
        }
    }
    if let Some(line) = first_unknown_time.filter(|_| entries.is_empty() && errors.is_empty()) {
        let why = "no line has a known time; give an estimate such as about 13:18".to_owned();
        errors.push(BadLine { line, why });
    }
    errors.sort_by_key(|error| error.line);
    if errors.is_empty() { Ok(Paste { entries, skipped }) } else { Err(errors) }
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
    dates: NumericDates,
    /// The date of the latest heading, if it is ambiguous. The lines below then need their own dates.
    ambiguous_date: Option<String>,
    now: Micros,
    /// The most recent explicit date.
    base_date: Option<NaiveDate>,
    previous: Option<Micros>,
    /// The most recent explicit AM or PM.
    meridiem: Option<Meridiem>,
}

impl LineParser<'_> {
    fn parse_day<'a>(&self, text: &'a str) -> Option<(NaiveDate, &'a str)> {
        written::day(text, self.latest_day(), None).or_else(|| self.dates.parse(text))
    }

    /// Returns what follows a leading date. An ambiguous date counts too, so that it is reported.
    fn strip_day<'a>(&self, text: &'a str) -> Option<&'a str> {
        let after_ambiguous = || self.dates.split_ambiguous(text).map(|(_, rest)| rest);
        self.parse_day(text).map(|(_, rest)| rest).or_else(after_ambiguous)
    }

    fn starts_entry(&self, line: &str) -> bool {
        let (_, rest) = strip_approximation(line);
        let after_day = self.strip_day(rest);
        let time = after_day.map_or(rest, |rest| written::after_day(rest).unwrap_or(rest));
        let (_, time) = strip_approximation(time);
        // A malformed time such as `25:00` starts an entry too, so that it is reported.
        written::number::<u8>(time, 1..=2).is_some_and(|(_, rest)| rest.starts_with(':'))
            || BlankClock::parse(time).is_some()
            || after_day.is_some() && time.trim_start_matches(SEPARATORS).is_empty()
    }

    /// Returns what follows the date, time and zone at the start of a line.
    fn strip_time<'a>(&self, line: &'a str) -> Option<&'a str> {
        let (_, rest) = strip_approximation(line);
        let after_day = self.strip_day(rest);
        let is_iso = after_day.is_some_and(|gap| gap.starts_with(['T', 't']));
        let time = after_day.and_then(written::after_day).unwrap_or(rest);
        let (_, time) = strip_approximation(time);
        if let Some(clock) = BlankClock::parse(time) {
            return Some(clock.text);
        }
        match TimePrefix::parse(time, is_iso, self.zone) {
            Ok(time) => time.map(|time| time.text),
            // Parsing the entry will report what is wrong with its time.
            Err(_) => Some(""),
        }
    }

    fn is_lone_time(&self, line: &str) -> bool {
        self.strip_time(line).is_some_and(|rest| {
            strip_bracketed_approximation(rest.trim_start_matches(SEPARATORS)).1.is_empty()
        })
    }

    fn has_date(&self, text: &str) -> bool {
        list_tails(text).any(|tail| self.strip_day(tail).is_some())
    }

    fn mentions_day_or_zone(&self, remark: &str) -> bool {
        self.has_date(remark)
            || list_tails(remark).any(|tail| {
                let is_weekday = tail.starts_with(char::is_uppercase)
                    && written::name::<Weekday>(tail).is_some();
                is_weekday
                    || strip_word(tail, "next day").is_some()
                    || written::zone(tail).is_some()
                    || written::ambiguous_zone(tail).is_some()
            })
    }

    /// Applies the date and zone that a heading mentions.
    fn read_heading(&mut self, heading: &str) -> Result<(), String> {
        let tails = || list_tails(heading);
        if let Some((day, _)) = tails().find_map(|tail| self.parse_day(tail)) {
            (self.base_date, self.previous) = (Some(day), None);
        } else if let Some((date, _)) = tails().find_map(|tail| self.dates.split_ambiguous(tail)) {
            (self.base_date, self.ambiguous_date) = (None, Some(date.to_owned()));
        }
        if let Some((mins, _)) = tails().find_map(written::zone) {
            (self.stated_offset, self.inherits_offset) = (Some(mins), false);
        } else if let Some((name, _)) = tails().find_map(written::ambiguous_zone) {
            zones::check_abbreviation(name, self.zone, None)?;
            self.stated_offset = None;
        } else if self.zone.name == "UTC" {
            tails().try_for_each(zones::reject_region)?;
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
        if let Some((date, _)) = self.dates.split_ambiguous(rest) {
            return Err(explain_ambiguity(date));
        }
        let day = self.parse_day(rest);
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
        let (about_time, rest) = strip_approximation(rest);
        let Some(time) = TimePrefix::parse(rest, is_iso, self.zone)? else {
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
        let (about_text, text) = strip_bracketed_approximation(strip_separators(time.text));
        let about = about || about_time || about_text;
        if text.is_empty() {
            return Err(format!("\"{}\" has a time but no description", excerpt(line)));
        }
        let offset_mins = match time.zone {
            Some(Stated::Offset(mins)) => Some(mins),
            Some(Stated::Abbreviation(_) | Stated::Chosen) => None,
            None => self.stated_offset,
        };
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
                if let Some(date) = &self.ambiguous_date {
                    return Err(explain_ambiguity(date));
                }
                return Err(format!(
                    "\"{}\" has no date; enter the date of the first line, or write 2026-09-10 13:18",
                    excerpt(line)
                ));
            }
        };
        let at = to_utc(start, zone)?;
        if let Some(Stated::Abbreviation(name)) = time.zone {
            zones::check_abbreviation(name, zone, Some(at))?;
        }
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
    zone: Option<Stated>,
    text: &'a str,
}

impl<'a> TimePrefix<'a> {
    /// Returns `None` if `text` does not start with a time.
    fn parse(text: &'a str, is_iso: bool, chosen: &Zone) -> Result<Option<Self>, String> {
        let Some((start, rest)) = written::clock(text) else { return Ok(None) };
        let (zone, rest) = parse_zone(start, rest, is_iso, chosen)?;
        let dash = rest
            .trim_start()
            .strip_prefix(['-', '\u{2013}', '\u{2014}'])
            .or_else(|| rest.strip_prefix(" to "));
        let end = dash.map(str::trim_start).map(|end| strip_approximate_word(end).unwrap_or(end));
        if end.is_some_and(|end| end.starts_with("24:")) {
            return Err("24:00 is not a valid time; write 00:00 or 23:59".to_owned());
        }
        let Some((end, rest)) = end.and_then(written::clock) else {
            return Ok(Some(Self { start, end: None, zone, text: rest }));
        };
        if start.has_meridiem != end.has_meridiem {
            return Err("only one time in the range has AM or PM; add it to both".to_owned());
        }
        let (end_zone, rest) = parse_zone(end, rest, false, chosen)?;
        if zone.is_some() && end_zone.is_some() && zone != end_zone {
            return Err("the start and end have different time zones; use the same zone for both"
                .to_owned());
        }
        Ok(Some(Self { start, end: Some(end), zone: zone.or(end_zone), text: rest }))
    }
}

/// The suffixes of `text` that start at each of its first few words.
fn list_tails(text: &str) -> impl Iterator<Item = &str> {
    let starts =
        text.match_indices([' ', '(']).take(MAX_HEADING_WORDS).map(|(offset, _)| offset + 1);
    [0].into_iter().chain(starts).filter_map(|start| text.get(start..))
}

/// Removes a leading word in any case, with its period and the spaces after it.
fn strip_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(word.len())?;
    let is_whole = !word.ends_with(char::is_alphabetic) || !rest.starts_with(char::is_alphabetic);
    (is_whole && start.eq_ignore_ascii_case(word)).then(|| rest.trim_start_matches(['.', ' ']))
}

fn strip_approximate_word(text: &str) -> Option<&str> {
    APPROXIMATIONS.into_iter().find_map(|word| strip_word(text, word))
}

/// Returns whether a line is marked as approximate, and its text from the time on.
fn strip_approximation(line: &str) -> (bool, &str) {
    let line = line.trim_start_matches(BULLETS);
    let line = strip_word(line, "at").unwrap_or(line);
    let rest = strip_approximate_word(line);
    (rest.is_some(), rest.unwrap_or(line).trim_start_matches(BULLETS))
}

/// Like [`strip_approximation`], for the `(approx.)` after a time.
fn strip_bracketed_approximation(text: &str) -> (bool, &str) {
    let rest = text.strip_prefix('(').and_then(strip_approximate_word);
    let rest = rest.and_then(|rest| rest.strip_prefix(')'));
    (rest.is_some(), rest.map_or(text, strip_separators))
}

/// Removes what separates a time from its text. In `13:18 -20% traffic` and `13:18 --force was set`,
/// the dashes belong to the text.
fn strip_separators(text: &str) -> &str {
    let words = text.trim_start_matches(SEPARATORS);
    let gap = text.strip_suffix(words).unwrap_or_default().trim_end_matches(['-', ':']);
    let is_attached = !words.is_empty() && gap.ends_with(' ');
    text.strip_prefix(gap).filter(|_| is_attached).unwrap_or(words)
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
