//! Lines of `HH:MM text` as people paste them from a chat or a notebook.

use crate::time::written::{self, Clock, First, UNSURE};
use crate::time::{Micros, Zone};
use chrono::{DateTime, Days, NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Timelike};

/// The most lines that are read at once.
const LINES: usize = 500;
/// A line up to so many hours earlier than the one above it is out of order; one still earlier is on the next day.
const OUT_OF_ORDER_HOURS: i64 = 3;
/// A line may name a clock so far ahead of the text's own, in seconds.
const AHEAD_SECS: i64 = 14 * 3_600;
/// What may stand before a time: signs of lists and brackets.
const BEFORE: [char; 5] = ['[', '-', '*', ' ', '\u{2022}'];
/// What may stand between a time and its text.
const AFTER: [char; 7] = [']', ':', '-', '\u{2013}', '\u{2014}', ' ', ','];

/// One line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastedMoment {
    /// When it happened, or when it began.
    pub at: Micros,
    /// When it ended, if the line says so.
    pub until: Option<Micros>,
    /// The line says "about", "ca." or "~".
    pub about: bool,
    /// The time has seconds.
    pub seconds: bool,
    /// The line names its zone itself.
    pub zoned: bool,
    /// What happened.
    pub text: String,
}

/// A line that can't be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLine {
    /// Its number, from 1.
    pub line: usize,
    /// Why, in words.
    pub why: String,
}

/// Reads lines, the first of them on `day` unless it names its own, the others roughly in the order in which they happened.
///
/// A line begins with `HH:MM` or `HH:MM:SS`, maybe after `about` and its day (`2026-09-10 13:18`, `10 Sep 13:18`), and maybe with an end:
/// `13:18-15:49 text`. A time more than three hours earlier than that of the line above is on the next day; a smaller step back is a line
/// out of order, and shifts nothing. A line that is a day alone says that of those that follow; none of them is before that day. `zone` is
/// that of the clock that the text goes by; a line may name its own: `13:18 UTC`, `15:18 +02:00`. Blank lines are passed over. A day without
/// a year is the last such day up to `now`, and at most 300 days after the line above.
///
/// # Errors
/// Every line that can't be read; nothing is taken then.
pub fn read_moments(text: &str, day: Option<NaiveDate>, zone: &Zone, now: Micros) -> Result<Vec<PastedMoment>, Vec<BadLine>> {
    let mut place = Place { zone, order: First::of(text), now, first: day, above: None, half: None };
    let mut moments = Vec::new();
    let mut bad = Vec::new();
    for (line, text) in (1..).zip(text.lines()) {
        // Tables are pasted with tabs, and many programs write `3:18 PM` with a narrow blank of its own.
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        if text.is_empty() {
            continue;
        }
        if moments.len() >= LINES {
            bad.push(BadLine { line, why: format!("more than {LINES} lines; paste the rest after these") });
            break;
        }
        match place.read(&text) {
            Ok(moment) => moments.extend(moment),
            Err(why) => bad.push(BadLine { line, why }),
        }
    }
    if bad.is_empty() { Ok(moments) } else { Err(bad) }
}

/// A half of the day.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Half {
    Am,
    Pm,
}

/// What the lines so far say about the day of the next one.
struct Place<'a> {
    zone: &'a Zone,
    order: Option<First>,
    now: Micros,
    /// The day that was named last.
    first: Option<NaiveDate>,
    above: Option<Micros>,
    /// What the last line said that said AM or PM.
    half: Option<Half>,
}

impl Place<'_> {
    /// Reads a line; none if it is a day alone.
    fn read(&mut self, line: &str) -> Result<Option<PastedMoment>, String> {
        let small = line.to_ascii_lowercase();
        let about = ["about ", "ca. ", "ca ", "~", "circa "].into_iter().find(|word| small.starts_with(word));
        let rest = about.and_then(|word| line.get(word.len()..)).unwrap_or(line).trim_start_matches(BEFORE);
        let day = written::day(rest, self.latest_day(), self.order);
        if let Some((day, rest)) = day
            && rest.trim_start_matches(AFTER).is_empty()
        {
            (self.first, self.above) = (Some(day), None);
            return Ok(None);
        }
        let (day, rest, is_iso) = match day.and_then(|(day, rest)| Some((day, rest, written::after_day(rest)?))) {
            Some((day, gap, rest)) => (Some(day), rest, gap.starts_with(['T', 't'])),
            None => (None, rest, false),
        };
        let Some(time) = Times::read(rest, is_iso)? else {
            return Err(format!("\"{}\" does not begin with a time such as 13:18 or 2026-09-10 13:18", shown(line)));
        };
        let hour = time.start.time.hour();
        let is_unsure = match self.half {
            None => false,
            Some(Half::Am) => hour == 12,
            Some(Half::Pm) => (1..=12).contains(&hour),
        };
        if time.start.halved {
            self.half = Some(if hour < 12 { Half::Am } else { Half::Pm });
        } else if is_unsure && day.is_none() {
            return Err(format!("\"{}\" may be AM or PM; write which, as above it", shown(line)));
        }
        // `13:18 -20% traffic`: that dash is a minus.
        let is_minus = time.text.strip_prefix(" -").is_some_and(|rest| rest.starts_with(|letter: char| letter.is_ascii_digit()));
        let text = if is_minus { time.text.trim() } else { time.text.trim_start_matches(AFTER) };
        if text.is_empty() {
            return Err(format!("\"{}\" says when and not what", shown(line)));
        }
        let own = time.offset_mins.map(Zone::fixed);
        let zone = own.as_ref().unwrap_or(self.zone);
        let start = match (day, self.first) {
            (Some(day), _) => day.and_time(time.start.time),
            (None, Some(first)) => next(self.earliest(first, zone), time.start.time),
            (None, None) => {
                return Err(format!("\"{}\" has no day; fill in that of the first line, or write 2026-09-10 13:18", shown(line)));
            }
        };
        let at = instant(start, zone)?;
        let until = time.end.map(|end| instant(next(start, end.time), zone)).transpose()?;
        (self.first, self.above) = (day.or(self.first), Some(at));
        let (about, seconds, zoned) = (about.is_some(), time.start.within_secs == 1, own.is_some());
        Ok(Some(PastedMoment { at, until, about, seconds, zoned, text: text.to_owned() }))
    }

    /// The latest day that one without a year can be: over the turn of a year, the lines above say which year it is.
    fn latest_day(&self) -> NaiveDate {
        let above = self.above.and_then(|above| shown_by(self.zone, above)).map(|above| above.date()).or(self.first);
        // A line out of order is at most two months earlier, and none is still to come.
        let far_on = above.and_then(|above| above.checked_add_days(Days::new(300)));
        let today = shown_by(self.zone, self.now.plus_secs(AHEAD_SECS)).map(|now| now.date());
        far_on.into_iter().chain(today).min().unwrap_or_default()
    }

    /// What the clock showed when a line without a day can have happened at the earliest.
    fn earliest(&self, first: NaiveDate, zone: &Zone) -> NaiveDateTime {
        let midnight = first.and_time(NaiveTime::MIN);
        let above = self.above.and_then(|above| shown_by(zone, above));
        above.and_then(|above| above.checked_sub_signed(TimeDelta::hours(OUT_OF_ORDER_HOURS))).map_or(midnight, |above| above.max(midnight))
    }
}

/// The times at the start of a line, and what follows them.
struct Times<'a> {
    start: Clock,
    end: Option<Clock>,
    offset_mins: Option<i32>,
    text: &'a str,
}

impl<'a> Times<'a> {
    /// None: the text begins otherwise.
    fn read(text: &'a str, is_iso: bool) -> Result<Option<Self>, String> {
        let Some((start, rest)) = written::clock(text) else { return Ok(None) };
        let (offset_mins, rest) = own_zone(start, rest, is_iso)?;
        let dash = rest.trim_start().strip_prefix(['-', '\u{2013}', '\u{2014}']).or_else(|| rest.strip_prefix(" to "));
        let end = dash.map(str::trim_start);
        if end.is_some_and(|end| end.starts_with("24:")) {
            return Err("24:00 is no time of day; write 00:00 or 23:59".to_owned());
        }
        let Some((end, rest)) = end.and_then(written::clock) else {
            return Ok(Some(Self { start, end: None, offset_mins, text: rest }));
        };
        if start.halved != end.halved {
            return Err("only one of its two times says AM or PM; write it with both".to_owned());
        }
        let (own, rest) = own_zone(end, rest, false)?;
        if offset_mins.is_some() && own.is_some() && offset_mins != own {
            return Err("its two times are of two zones; write both by one clock".to_owned());
        }
        Ok(Some(Self { start, end: Some(end), offset_mins: offset_mins.or(own), text: rest }))
    }
}

/// The zone that a line names after a time, in minutes ahead of UTC, and what follows it.
fn own_zone(time: Clock, text: &str, is_iso: bool) -> Result<(Option<i32>, &str), String> {
    let rest = text.trim_start();
    let word = rest.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
    if UNSURE.contains(&word) {
        return Err(format!("{word} is not one offset all over the world and all year; write the offset instead, such as +02:00"));
    }
    // `+1000 requests` is no zone, `13:18-15:49` is a span, and `09:18:05-04:00` is not.
    let is_count = !is_iso && rest.strip_prefix(['+', '-']).is_some_and(|rest| !rest.starts_with('0') && rest.get(2..3) != Some(":"));
    let end = rest.strip_prefix('-').and_then(written::clock).map(|(end, _)| end).filter(|_| !is_iso);
    let is_span = rest.len() == text.len() && end.is_some_and(|end| end.within_secs == time.within_secs);
    let Some((mins, left)) = written::zone(rest).filter(|_| !is_count && !is_span) else { return Ok((None, text)) };
    if let Some(end) = end.filter(|end| end.time > time.time) {
        let (end, offset) = (end.time.format("%H:%M"), Zone::fixed(mins).name);
        return Err(format!("{offset} may be its zone or its end; write UTC{offset}, or to {end}"));
    }
    Ok((Some(mins), left))
}

/// When a clock first shows a time of day from `earliest` on.
fn next(earliest: NaiveDateTime, time: NaiveTime) -> NaiveDateTime {
    let day = earliest.date();
    if time < earliest.time() { day.succ_opt().unwrap_or(day).and_time(time) } else { day.and_time(time) }
}

fn shown_by(zone: &Zone, at: Micros) -> Option<NaiveDateTime> {
    DateTime::from_timestamp_micros(zone.shown(at).0).map(|shown| shown.naive_utc())
}

fn instant(shown: NaiveDateTime, zone: &Zone) -> Result<Micros, String> {
    zone.moment(Micros(shown.and_utc().timestamp_micros())).map_err(|error| error.to_string())
}

fn shown(line: &str) -> String {
    line.chars().take(40).collect()
}
