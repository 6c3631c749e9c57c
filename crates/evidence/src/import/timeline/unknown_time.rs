//! Recognizes an entry whose author did not know its time, as in `13:?? Somebody restarted it`.

use super::layout::{Block, Kind, has_clock};
use super::markup::remove_marks;
use super::{LineParser, SEPARATORS, strip_approximation, strip_word};
use crate::time::written;

/// What people write for a digit that they do not know.
const BLANKS: [char; 3] = ['?', 'x', 'X'];
/// What people write for a whole time that they do not know.
const PLACEHOLDERS: [&str; 3] = ["tbd", "unknown", "time unknown"];
/// Stands in for an unknown hour. It exists on every day, with AM and with PM.
const ANY_HOUR: u8 = 12;

/// A time such as `13:??`, `13:4x` or `XX:XX`.
pub(super) struct BlankClock<'a> {
    hour: Option<u8>,
    /// What follows it.
    pub text: &'a str,
}

impl<'a> BlankClock<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let (clock, rest) = split_digits(text, &[':']);
        let mut parts = clock.split(':');
        let (hour, mins) = (parts.next()?, parts.next()?);
        let is_blank = [hour, mins].iter().all(|part| (1..=2).contains(&part.len()))
            && mins.contains(BLANKS)
            && !rest.starts_with(char::is_alphabetic);
        is_blank.then(|| Self { hour: hour.parse().ok(), text: rest })
    }
}

impl LineParser<'_> {
    /// Returns whether a line has an unknown time. Its date, hour and zone still apply to later lines.
    pub(super) fn pass_unknown_time(&mut self, block: &Block) -> Result<bool, String> {
        let line = remove_marks(&block.text);
        let (_, start) = strip_approximation(&line);
        let day = self.parse_day(start);
        let time = day.map_or(start, |(_, rest)| written::after_day(rest).unwrap_or(rest));
        let (_, time) = strip_approximation(time);
        if let Some(clock) = BlankClock::parse(time) {
            self.pass_clock(block.line, line.strip_suffix(time).unwrap_or_default(), &clock)?;
            return Ok(true);
        }
        let text = time.trim_start_matches(SEPARATORS).trim_start_matches('(');
        let (digits, _) = split_digits(text, &['-', '/', '.']);
        let has_blanks = digits.contains('?') || digits.to_ascii_lowercase().contains("xx");
        if day.is_none() && has_blanks && digits.contains(['-', '/']) {
            // After an unknown date, the next line needs its own.
            (self.base_date, self.previous) = (None, None);
            return Ok(true);
        }
        let has_only_words = text.starts_with(char::is_alphabetic)
            && !has_clock(text)
            && written::clock(text).is_none();
        let is_unknown = has_blanks
            || PLACEHOLDERS.iter().any(|word| strip_word(text, word).is_some())
            || day.is_some() && has_only_words;
        // Skipping another day or a zone could misdate what follows.
        if !is_unknown || self.mentions_day_or_zone(text) {
            return Ok(false);
        }
        if let Some((day, _)) = day.filter(|(day, _)| Some(*day) != self.base_date) {
            (self.base_date, self.previous) = (Some(day), None);
        }
        Ok(true)
    }

    /// Reads the line as if it had a full hour. `lead` is what precedes the clock.
    fn pass_clock(
        &mut self,
        line: usize,
        lead: &str,
        clock: &BlankClock<'_>,
    ) -> Result<(), String> {
        let text =
            format!("{lead}{}:00{} (unknown time)", clock.hour.unwrap_or(ANY_HOUR), clock.text);
        let block = Block::new(line, text, Kind::Entry);
        if clock.hour.is_some() {
            return self.parse(&block).map(drop);
        }
        let (base_date, previous, meridiem) = (self.base_date, self.previous, self.meridiem.take());
        let parsed = self.parse(&block);
        self.previous = previous.filter(|_| self.base_date == base_date);
        self.meridiem = meridiem;
        parsed.map(drop)
    }
}

/// Splits off the leading digits and blanks, with the `separators` among them.
fn split_digits<'a>(text: &'a str, separators: &[char]) -> (&'a str, &'a str) {
    let is_part = |letter: char| {
        letter.is_ascii_digit() || BLANKS.contains(&letter) || separators.contains(&letter)
    };
    text.split_at(text.len() - text.trim_start_matches(is_part).len())
}
