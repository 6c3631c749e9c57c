//! Tells from its values whether a column of a table holds times.

use super::LogTimeParser;
use super::table::{is_time_name, mentions_time};
use super::timestamp::TimestampParser;
use crate::formats::text_table::{Format, Row};
use crate::telemetry::{is_identifier, unit_of_field};
use crate::time::written;
use csv::StringRecord;
use std::ops::Range;

const DAY_SECS: u32 = 86_400;
/// From 2001 to 2039. Outside these years, a number under `time` is a duration.
const PLAUSIBLE_SECS: Range<i64> = 1_000_000_000..2_200_000_000;
/// Evidence is seldom older, and a size or a counter seldom stays within so narrow a range.
const RECENT_SECS: i64 = 366 * 86_400;

/// Positions in a row.
pub(super) struct TimeColumn {
    pub start: usize,
    /// Set if `start` has only the time of day.
    pub day: Option<usize>,
}

/// A header, and the first rows with content below it.
pub(super) struct Sample<'a> {
    pub header: &'a StringRecord,
    pub rows: &'a [Row],
    pub format: &'a Format,
}

impl Sample<'_> {
    /// The first column of written times, or else of days, or else of Unix times.
    pub fn find_time_column(&self, parser: TimestampParser) -> Option<TimeColumn> {
        let is_day = |text: &str| parser.parse(text).is_some_and(|day| day.within_secs == DAY_SECS);
        let is_time = |text: &str| parser.parse(text).is_some() && !is_day(text);
        let is_written = |text: &str| !is_number(text) && is_time(text);
        let alone = |start| TimeColumn { start, day: None };
        let positions = || 0..self.header.len();
        if let Some(start) = positions().find(|position| self.holds(*position, is_written)) {
            return (!self.cuts_log_lines_after(start)).then(|| alone(start));
        }
        if let Some(day) = positions().find(|position| self.holds(*position, is_day)) {
            let has_clock = self.holds(day + 1, |text| written::clock(text).is_some());
            let with_clock = TimeColumn { start: day + 1, day: Some(day) };
            return Some(if has_clock { with_clock } else { alone(day) });
        }
        let is_unix = |(position, name): &(usize, &str)| {
            self.holds(*position, is_time)
                && LogTimeParser(parser).holds_unix_times(name, self.list_values(*position), false)
        };
        self.header.iter().enumerate().find(is_unix).map(|(start, _)| alone(start))
    }

    /// Whether the first value and most rows pass the test, and the header does not.
    fn holds(&self, position: usize, test: impl Fn(&str) -> bool) -> bool {
        let values = || self.list_values(position);
        // A data frame leaves its index unnamed, but a line that starts with a tab is only indented.
        let is_name = |name: &str| !test(name) && (!name.is_empty() || self.has_commas());
        values().next().is_some_and(&test)
            && self.header.get(position).is_some_and(is_name)
            && 2 * values().filter(|text| test(text)).count() > self.rows.len()
    }

    /// Leaves out empty cells, and rows that are not as wide as the header.
    fn list_values(&self, position: usize) -> impl Iterator<Item = &str> + Clone {
        let even = self.rows.iter().filter(move |row| row.cells.len() == self.header.len());
        even.filter_map(move |row| row.cells.get(position)).filter(|text| !text.is_empty())
    }

    /// Whether the comma is that of the milliseconds in `13:18:05,123 INFO Started`.
    fn cuts_log_lines_after(&self, position: usize) -> bool {
        const GAPS: [char; 3] = [' ', '\t', '|'];
        let is_rest_of_line = |text: &str| {
            written::number::<u32>(text, 3..=3).is_some_and(|(_, rest)| {
                rest.starts_with(GAPS) && rest.trim_start_matches(GAPS).contains(GAPS)
            })
        };
        self.has_commas() && self.holds(position + 1, is_rest_of_line)
    }

    fn has_commas(&self) -> bool {
        matches!(self.format, Format::Delimited(b','))
    }
}

impl LogTimeParser {
    /// Whether the numbers of a column are Unix times, in seconds or a finer unit.
    ///
    /// They could as well be sizes or offsets. So under any but a usual name of a time, they must
    /// all lie in the year before the recording. Their name must then also mention a time, unless
    /// they vary and the table has no other times.
    pub fn holds_unix_times<'a>(
        self,
        name: &str,
        mut values: impl Iterator<Item = &'a str> + Clone,
        has_other_times: bool,
    ) -> bool {
        let Some(first) = values.clone().next() else { return false };
        let are_within = |secs: Range<i64>| {
            values.clone().all(|text| {
                is_number(text)
                    && self.parse_value(text).is_some_and(|time| secs.contains(&time.at.secs()))
            })
        };
        if is_time_name(name) {
            return are_within(PLAUSIBLE_SECS);
        }
        let end = self.0.end_of_latest_day().secs();
        are_within(end - RECENT_SECS..end)
            && !is_identifier(name)
            && unit_of_field(name) != "bytes"
            && (mentions_time(name) || !has_other_times && values.any(|text| text != first))
    }
}

fn is_number(text: &str) -> bool {
    text.parse::<f64>().is_ok()
}
