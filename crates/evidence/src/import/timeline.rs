//! Parses timeline entries pasted from a chat or notes as `HH:MM text` lines.

mod chat;
mod code;
mod dates;
mod days;
mod layout;
mod markup;
mod status_page;
mod unknown_time;
mod zones;

use crate::time::written::{self, Clock};
use crate::time::{Micros, Zone};
use chrono::{DateTime, NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Timelike, Weekday};
use dates::{NumericDates, explain_ambiguity};
use layout::{Block, Kind};
use unknown_time::BlankClock;
use zones::{Stated, parse_zone};

const MAX_HEADING_WORDS: usize = 50;
const MAX_ENTRIES: usize = 500;
/// The zone of an entry is among its first words, as in `10 Sep 3:18 PM PDT`.
const MAX_PREFIX_WORDS: usize = 6;
/// A time up to this many hours before the previous line is out of order. An even earlier time
/// belongs to the next day.
const OUT_OF_ORDER_HOURS: i64 = 3;
/// Characters that may separate a time from its text.
const SEPARATORS: [char; 8] = ['|', ']', ':', '-', '\u{2013}', '\u{2014}', ' ', ','];
/// Words that mark a time as approximate. A word is listed before any word that is its prefix.
const APPROXIMATIONS: [&str; 10] =
    ["about", "approximately", "approx", "around", "roughly", "circa", "ca", "c.", "~", "\u{2248}"];

/// Every line with text is part of an entry or is listed as skipped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Paste {
    pub entries: Vec<PastedEntry>,
    /// In the order of their lines.
    pub skipped: Vec<SkippedLine>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastedEntry {
    /// The one-based number of the line.
    pub line: usize,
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
    /// Empty unless the entry is a chat message.
    pub author: String,
    pub text: String,
}

/// A line that adds no entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SkippedLine {
    /// The one-based number of the line.
    pub line: usize,
    /// The line and those that continue it.
    pub text: String,
    /// Empty unless the line starts a chat message.
    pub author: String,
    /// A clause such as `the time is unknown`.
    pub why: String,
    /// Whether it may have been meant as an entry, unlike a heading, code or a reaction.
    pub is_entry: bool,
}

/// Parses lines that are roughly in chronological order, starting on `day`.
///
/// A line starts with `HH:MM`, `HH:MM:SS` or a range (`13:18-15:49`), optionally preceded by
/// `about` and a date (`2026-09-10 13:18`, `10 Sep 13:18`). Times are in `zone` unless the line
/// specifies another (`13:18 UTC`, `15:18 +02:00`). If `zone` is UTC and the first line names a
/// zone, later lines inherit it. Markdown, wrapped lines, a time above its text, and text copied from
/// a chat or a status page are accepted too. The text after a time keeps its Markdown.
///
/// A time more than three hours before the previous line belongs to the next day. A smaller step
/// back is treated as out of order and does not change the date. A line with only a date sets the
/// earliest date of the following lines. A date without a year resolves to its latest occurrence up
/// to `now`, and at most 300 days after the previous line.
pub fn parse_paste(text: &str, day: Option<NaiveDate>, zone: &Zone, now: Micros) -> Paste {
    let text = &normalize(text);
    let mut parser = LineParser {
        zone,
        stated_offset: None,
        inherits_offset: zone.name == "UTC",
        zone_error: None,
        dates: NumericDates::infer(text, day),
        ambiguous_date: None,
        now,
        today: to_local(zone, now).unwrap_or_default().date(),
        base_date: day,
        previous: None,
        meridiem: None,
    };
    let blocks = layout::split_blocks(text, &parser);
    parser.infer_today(&blocks);
    let last_entry = blocks.iter().rposition(|block| block.kind == Kind::Entry);
    let mut paste = Paste::default();
    for (index, block) in blocks.into_iter().enumerate() {
        let read = parser.read_block(&block);
        let Block { line, text, author, kind } = block;
        let mut why = match read {
            Ok(entry) if paste.entries.len() < MAX_ENTRIES => {
                paste.entries.push(entry);
                continue;
            }
            Ok(_) => format!("one paste adds at most {MAX_ENTRIES} entries"),
            Err(why) => why,
        };
        let is_prose = matches!(kind, Kind::Entry | Kind::Remark) && !parser.starts_entry(&text);
        if is_prose && Some(index) < last_entry && parser.mentions_day_or_zone(&text) {
            why.push_str("; it mentions a day or zone, so check the times below it");
        }
        let is_entry = kind == Kind::Entry && !parser.is_lone_day(&text);
        paste.skipped.push(SkippedLine { line, text, author, why, is_entry });
    }
    paste.skipped.sort_by_key(|skipped| skipped.line);
    paste
}

/// Replaces the line ends, spaces, hyphens and invisible marks that other programs put in a text.
fn normalize(text: &str) -> String {
    let simplify = |letter: char| match letter {
        '\r' | '\n' => Some('\n'),
        '\0' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{feff}' => None,
        '\u{2010}' | '\u{2011}' => Some('-'),
        _ if letter.is_whitespace() && letter != '\t' => Some(' '),
        _ => Some(letter),
    };
    text.replace("\r\n", "\n").chars().filter_map(simplify).collect()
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
    /// Why the zone that was set for the following lines is unusable. They then need their own.
    zone_error: Option<String>,
    dates: NumericDates,
    /// The latest date, if it is ambiguous. The lines below then need their own dates.
    ambiguous_date: Option<String>,
    now: Micros,
    /// The day on which the text was copied.
    today: NaiveDate,
    /// The most recent explicit date.
    base_date: Option<NaiveDate>,
    previous: Option<Micros>,
    /// The most recent explicit AM or PM.
    meridiem: Option<Meridiem>,
}

impl LineParser<'_> {
    /// Fails with the reason why the block adds no entry.
    fn read_block(&mut self, block: &Block) -> Result<PastedEntry, String> {
        let why = match block.kind {
            Kind::Entry if self.pass_unknown_time(block)? => "the time is unknown",
            Kind::Entry => return self.parse(block),
            Kind::Heading => {
                self.read_heading(&block.text);
                "this is a heading"
            }
            Kind::Remark => "the line has no time",
            Kind::Code => "this is code",
            Kind::Markup => "this is an image or HTML",
            Kind::Footer => "this belongs to the reactions or replies below a message",
        };
        Err(why.to_owned())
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
    fn read_heading(&mut self, heading: &str) {
        let tails: Vec<&str> = list_tails(heading).collect();
        if let Some((day, _)) = tails.iter().find_map(|tail| self.parse_date(tail)) {
            (self.base_date, self.previous) = (Some(day), None);
        } else if let Some((date, _)) =
            tails.iter().find_map(|tail| self.dates.split_ambiguous(tail))
        {
            (self.base_date, self.ambiguous_date) = (None, Some(date.to_owned()));
        }
        if self.read_zone(&tails) {
            self.inherits_offset = false;
        } else if self.zone.name == "UTC" && promises_zone(heading) {
            self.zone_error = Some("a heading names no known time zone; enter the zone".to_owned());
        }
    }

    /// Sets the zone of the following lines, if one of the texts starts with a zone.
    fn read_zone(&mut self, tails: &[&str]) -> bool {
        let tails = || tails.iter().copied();
        (self.stated_offset, self.zone_error) =
            if let Some((mins, _)) = tails().find_map(written::zone) {
                (Some(mins), None)
            } else if let Some((name, _)) = tails().find_map(written::ambiguous_zone) {
                (None, zones::check_abbreviation(name, self.zone, None).err())
            } else if let Err(why) = tails().try_for_each(zones::reject_region)
                && self.zone.name == "UTC"
            {
                (None, Some(why))
            } else {
                return false;
            };
        true
    }

    /// A line that adds no entry still sets the date and zone of the following lines.
    fn parse(&mut self, block: &Block) -> Result<PastedEntry, String> {
        let line = block.text.as_str();
        let (about, rest) = strip_approximation(line);
        if let Some((date, _)) = self.dates.split_ambiguous(rest) {
            (self.base_date, self.ambiguous_date) = (None, Some(date.to_owned()));
            return Err(explain_ambiguity(date));
        }
        let day = self.parse_day(rest);
        if let Some((day, _)) = day.filter(|_| self.is_lone_day(line)) {
            (self.base_date, self.previous) = (Some(day), None);
            return Err("this line only sets the date".to_owned());
        }
        let (day, rest, is_iso) =
            match day.and_then(|(day, rest)| Some((day, rest, written::after_day(rest)?))) {
                Some((day, gap, rest)) => (Some(day), rest, gap.starts_with(['T', 't'])),
                None => (None, rest, false),
            };
        if day.is_some() && day != self.base_date {
            (self.base_date, self.previous) = (day, None);
        }
        let (about_time, rest) = strip_approximation(rest);
        let time = TimePrefix::parse(rest, is_iso, self.zone).and_then(|time| {
            time.ok_or_else(|| "the line does not begin with a time such as 13:18".to_owned())
        });
        if time.is_err() && self.inherits_offset && self.starts_entry(line) {
            // A bare offset may be the end of a range.
            let tails = list_tails(rest)
                .take(MAX_PREFIX_WORDS)
                .filter(|tail| !tail.starts_with(['+', '-']));
            self.read_zone(&tails.collect::<Vec<_>>());
        }
        let time = time?;
        let hour = time.start.time.hour();
        let is_ambiguous = match self.meridiem {
            None => false,
            Some(Meridiem::Am) => hour == 12,
            Some(Meridiem::Pm) => (1..=12).contains(&hour),
        };
        if time.start.has_meridiem {
            self.meridiem = Some(if hour < 12 { Meridiem::Am } else { Meridiem::Pm });
        } else if is_ambiguous && day.is_none() {
            return Err("the time may be AM or PM; write which".to_owned());
        }
        let (about_text, text) = strip_bracketed_approximation(strip_separators(time.text));
        let about = about || about_time || about_text;
        let offset_mins = match time.zone {
            Some(Stated::Offset(mins)) => Some(mins),
            Some(Stated::Abbreviation(_) | Stated::Chosen) => None,
            None => self.zone_error.clone().map_or(Ok(self.stated_offset), Err)?,
        };
        if self.inherits_offset {
            (self.stated_offset, self.inherits_offset) = (offset_mins, offset_mins.is_some());
            self.zone_error = None;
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
                return Err("the line has no date; enter the date of the first line".to_owned());
            }
        };
        let at = to_utc(start, zone)?;
        if let Some(Stated::Abbreviation(name)) = time.zone {
            zones::check_abbreviation(name, zone, Some(at))?;
        }
        let until =
            time.end.map(|end| to_utc(next_occurrence(start, end.time), zone)).transpose()?;
        self.previous = Some(at);
        if text.is_empty() {
            return Err("the line has a time but no description".to_owned());
        }
        let (seconds, zoned) = (time.start.within_secs == 1, explicit_zone.is_some());
        let (author, text) = (block.author.clone(), text.to_owned());
        Ok(PastedEntry { line: block.line, at, until, about, seconds, zoned, author, text })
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

/// Whether a heading sets out to name the zone, as `Timeline (all times local)` does.
fn promises_zone(heading: &str) -> bool {
    let lowercase = heading.to_ascii_lowercase();
    lowercase.contains("(times ")
        || lowercase.contains("times ") && list_tails(heading).any(layout::is_zone_note)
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

/// Whether a character may precede a time without qualifying it, as a mathematical sign would.
fn is_bullet(letter: char) -> bool {
    let is_symbol = !letter.is_ascii() && !letter.is_alphanumeric();
    matches!(letter, '[' | '-' | '*' | ' ')
        || is_symbol && !('\u{2200}'..='\u{22ff}').contains(&letter)
}

/// Returns whether a line is marked as approximate, and its text from the time on.
fn strip_approximation(line: &str) -> (bool, &str) {
    let line = line.trim_start_matches(is_bullet);
    let line = strip_word(line, "at").unwrap_or(line);
    let rest = strip_approximate_word(line);
    (rest.is_some(), rest.unwrap_or(line).trim_start_matches(is_bullet))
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
