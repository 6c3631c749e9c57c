//! Reads the day that starts a line: a date, a weekday, or words such as `Yesterday`.

use super::layout::{Block, Kind};
use super::{LineParser, SEPARATORS, strip_approximation, strip_word, to_local};
use crate::time::written;
use chrono::{Datelike, Days, NaiveDate, Weekday};

/// How far a line's own zone can be ahead of the default zone.
const MAX_ZONE_LEAD_SECS: i64 = 14 * 3_600;

impl LineParser<'_> {
    /// Returns the day at the start of `text`, and the remaining text.
    pub(super) fn parse_day<'a>(&self, text: &'a str) -> Option<(NaiveDate, &'a str)> {
        let (day, rest) = self.parse_date(text).or_else(|| self.parse_named_day(text))?;
        Some((day, rest.strip_prefix(':').filter(|rest| rest.starts_with(' ')).unwrap_or(rest)))
    }

    /// Like [`Self::parse_day`], for a day with its month.
    pub(super) fn parse_date<'a>(&self, text: &'a str) -> Option<(NaiveDate, &'a str)> {
        let (text, latest) = (strip_weekday(text), self.latest_day());
        parse_ordinal_date(text, latest)
            .or_else(|| written::day(text, latest, None))
            .or_else(|| self.dates.parse(text))
    }

    /// Returns what follows a leading day. An ambiguous date counts too, so that it is reported.
    pub(super) fn strip_day<'a>(&self, text: &'a str) -> Option<&'a str> {
        let after_ambiguous = || self.dates.split_ambiguous(text).map(|(_, rest)| rest);
        self.parse_day(text).map(|(_, rest)| rest).or_else(after_ambiguous)
    }

    pub(super) fn is_lone_day(&self, line: &str) -> bool {
        let rest = self.strip_day(strip_approximation(line).1);
        rest.is_some_and(|rest| rest.trim_start_matches(SEPARATORS).is_empty())
    }

    /// If a paste starts with `Yesterday`, the date that was entered for it tells when it was copied.
    pub(super) fn infer_today(&mut self, blocks: &[Block]) {
        let first =
            blocks.iter().find(|block| block.kind == Kind::Entry && self.starts_entry(&block.text));
        let age = first.and_then(|first| split_age(strip_approximation(&first.text).1));
        if let Some((entered, (age, _))) = self.base_date.zip(age) {
            self.today = entered.checked_add_days(age).unwrap_or(entered);
        }
    }

    /// These words also start sentences, so they count only alone or before a time.
    fn parse_named_day<'a>(&self, text: &'a str) -> Option<(NaiveDate, &'a str)> {
        let text = Some(text).filter(|text| text.starts_with(char::is_uppercase))?;
        let text = ["on", "the"]
            .into_iter()
            .fold(text, |rest, word| strip_word(rest, word).unwrap_or(rest));
        let (day, rest) = if let Some((age, rest)) = split_age(text) {
            (self.today.checked_sub_days(age)?, rest)
        } else if let Some(rest) = split_word(text, "next day") {
            (self.current_day().unwrap_or(self.today).succ_opt()?, rest)
        } else {
            let (weekday, rest) = written::name(text)?;
            (self.find_weekday(weekday)?, rest)
        };
        let (_, time) = strip_approximation(rest.trim_start_matches(SEPARATORS));
        (time.is_empty() || written::clock(time).is_some()).then_some((day, rest))
    }

    /// The first such day from the current one on, but none after today.
    fn find_weekday(&self, weekday: Weekday) -> Option<NaiveDate> {
        let find_from = |start: NaiveDate| start.iter_days().find(|day| day.weekday() == weekday);
        let latest = find_from(self.today.checked_sub_days(Days::new(6))?)?;
        Some(self.current_day().and_then(find_from).map_or(latest, |day| day.min(latest)))
    }

    fn current_day(&self) -> Option<NaiveDate> {
        let previous = self.previous.and_then(|previous| to_local(self.zone, previous));
        previous.map(|previous| previous.date()).or(self.base_date)
    }

    /// The upper bound for a date without a year. Around New Year, previous lines determine the
    /// year.
    fn latest_day(&self) -> NaiveDate {
        // An out-of-order line is at most two months earlier, and no line is in the future.
        let horizon = self.current_day().and_then(|day| day.checked_add_days(Days::new(300)));
        let today =
            to_local(self.zone, self.now.plus_secs(MAX_ZONE_LEAD_SECS)).map(|now| now.date());
        horizon.into_iter().chain(today).min().unwrap_or_default()
    }
}

/// Removes words such as `On Tuesday,` before a date.
pub(super) fn strip_weekday(text: &str) -> &str {
    let text = strip_word(text, "on").unwrap_or(text);
    written::name::<Weekday>(text)
        .map_or(text, |(_, rest)| rest.trim_start_matches([',', '.', ' ']))
}

/// Parses a date such as `January 2nd, 2027` or `2nd of January`.
fn parse_ordinal_date(text: &str, latest: NaiveDate) -> Option<(NaiveDate, &str)> {
    let digits = text.trim_start_matches(|letter: char| letter.is_alphabetic() || letter == ' ');
    let (_, suffix) = written::number::<u8>(digits, 1..=2)?;
    let after = ["st", "nd", "rd", "th"].into_iter().find_map(|end| split_word(suffix, end))?;
    let after = split_word(after, " of").unwrap_or(after);
    let plain = [text.strip_suffix(suffix)?, after].concat();
    let (day, rest) = written::day(&plain, latest, None)?;
    Some((day, after.get(after.len().checked_sub(rest.len())?..)?))
}

/// Splits off `Today` or `Yesterday`, as the time since that day.
fn split_age(text: &str) -> Option<(Days, &str)> {
    let mut words = (0..).zip(["today", "yesterday"]);
    words.find_map(|(age, word)| Some((Days::new(age), split_word(text, word)?)))
}

/// Like [`strip_word`], but keeps the spaces after the word.
fn split_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    strip_word(text, word).and(text.get(word.len()..))
}
