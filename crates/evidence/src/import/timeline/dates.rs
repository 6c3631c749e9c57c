//! Reads dates such as `23-09-2026` and `09/23/2026`, in which the day or the month comes first.

use super::days::strip_weekday;
use crate::time::written::{self, DateOrder};
use chrono::NaiveDate;

/// How one paste orders the day and the month. Each separator has its own order, because a quoted
/// date need not follow the author's habit.
pub(super) struct NumericDates {
    with_slashes: Option<DateOrder>,
    with_dashes: Option<DateOrder>,
}

impl NumericDates {
    /// A number above 12 settles the order. Otherwise the date that the user entered for the first
    /// line does, if it is one reading of the first date.
    pub(crate) fn infer(text: &str, entered: Option<NaiveDate>) -> Self {
        let infer_order = |separator| {
            DateOrder::of(text, separator).or_else(|| {
                let (first, ..) = written::find_numeric_dates(text, separator).next()?;
                let readings = Readings::parse(first)?;
                match (readings.day_first? == entered?, readings.month_first? == entered?) {
                    (true, false) => Some(DateOrder::DayFirst),
                    (false, true) => Some(DateOrder::MonthFirst),
                    _ => None,
                }
            })
        };
        Self { with_slashes: infer_order('/'), with_dashes: infer_order('-') }
    }

    /// Returns the date at the start of `text`, and the remaining text.
    pub fn parse<'a>(&self, text: &'a str) -> Option<(NaiveDate, &'a str)> {
        let Readings { separator, day_first, month_first, rest } = Readings::parse(text)?;
        let day = match self.find_order(separator) {
            Some(DateOrder::DayFirst) => day_first,
            Some(DateOrder::MonthFirst) => month_first,
            None => day_first.filter(|_| day_first == month_first),
        };
        Some((day?, rest))
    }

    /// Returns the date at the start of `text` and the remaining text, if the date's order is unknown.
    pub(crate) fn split_ambiguous<'a>(&self, text: &'a str) -> Option<(&'a str, &'a str)> {
        let text = strip_weekday(text);
        let Readings { separator, day_first, month_first, rest } = Readings::parse(text)?;
        let is_ambiguous = self.find_order(separator).is_none() && day_first != month_first;
        is_ambiguous.then_some((text.strip_suffix(rest)?, rest))
    }

    fn find_order(&self, separator: char) -> Option<DateOrder> {
        if separator == '/' { self.with_slashes } else { self.with_dashes }
    }
}

pub(super) fn explain_ambiguity(date: &str) -> String {
    format!("the order of day and month in {date} is ambiguous; write the dates like 2026-09-23")
}

/// The two ways to read a date. A reading is `None` if there is no such day.
struct Readings<'a> {
    separator: char,
    day_first: Option<NaiveDate>,
    month_first: Option<NaiveDate>,
    rest: &'a str,
}

impl<'a> Readings<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let (first, rest) = written::number(text, 1..=2)?;
        let separator = rest.chars().next().filter(|next| matches!(next, '/' | '-'))?;
        let (second, rest) = written::number(rest.strip_prefix(separator)?, 1..=2)?;
        let (year, rest) = written::number(rest.strip_prefix(separator)?, 4..=4)?;
        let day_first = NaiveDate::from_ymd_opt(year, second, first);
        let month_first = NaiveDate::from_ymd_opt(year, first, second);
        Some(Self { separator, day_first, month_first, rest })
    }
}
