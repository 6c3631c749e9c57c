//! Dates with a two-digit year, such as `26/04/18`, whose field order must be inferred.

use crate::time::written;
use chrono::NaiveDate;
use std::cmp::Reverse;

/// In the wrong order, the next day looks like the next month or year.
const MAX_PLAUSIBLE_SPAN_DAYS: i64 = 27;

#[derive(Clone, Copy, Debug)]
enum Order {
    Year,
    Day,
    Month,
}

impl Order {
    fn to_date(self, [first, second, third]: [u8; 3]) -> Option<NaiveDate> {
        let (year, month, day) = match self {
            Self::Year => (first, second, third),
            Self::Day => (third, second, first),
            Self::Month => (third, first, second),
        };
        NaiveDate::from_ymd_opt(2_000 + i32::from(year), month.into(), day.into())
    }
}

/// How one text writes such dates.
#[derive(Clone, Copy, Debug)]
pub(super) struct ShortDates {
    /// The field that comes first.
    order: Order,
    /// The first date, if another order fits the text too.
    ambiguous: Option<[u8; 3]>,
}

impl ShortDates {
    /// Prefers the order that gives past dates, then dates close together, then recent ones.
    pub(crate) fn infer(sample: &str, latest: NaiveDate) -> Option<Self> {
        let dates: Vec<[u8; 3]> = sample
            .match_indices('/')
            .filter_map(|(slash, _)| {
                let (before, text) = sample.split_at_checked(slash.checked_sub(2)?)?;
                let (fields, rest) = split_fields(text)?;
                written::clock(written::after_day(rest)?)?;
                (!before.ends_with(|ch: char| ch.is_ascii_digit())).then_some(fields)
            })
            .collect();
        let rate = |order: Order| {
            let days: Vec<_> = dates.iter().map(|it| order.to_date(*it)).collect::<Option<_>>()?;
            let (first, last) = (*days.iter().min()?, *days.iter().max()?);
            let span = (last - first).num_days().max(MAX_PLAUSIBLE_SPAN_DAYS);
            Some((order, (last > latest, span), last))
        };
        let mut orders: Vec<_> =
            [Order::Year, Order::Day, Order::Month].into_iter().filter_map(rate).collect();
        orders.sort_by_key(|(_, doubt, last)| (*doubt, Reverse(*last)));
        let (order, doubt, last) = *orders.first()?;
        let is_ambiguous = orders.iter().any(|other| other.1 == doubt && other.2 != last);
        Some(Self { order, ambiguous: dates.first().copied().filter(|_| is_ambiguous) })
    }

    pub fn parse(self, text: &str) -> Option<(NaiveDate, &str)> {
        let (fields, rest) = split_fields(text)?;
        Some((self.order.to_date(fields)?, rest))
    }

    pub fn describe_ambiguity(self) -> Option<String> {
        let fields @ [first, second, third] = self.ambiguous?;
        let day = self.order.to_date(fields)?.format("%-d %b %Y");
        Some(format!(
            "The date {first:02}/{second:02}/{third:02} is ambiguous. It was read as {day}."
        ))
    }
}

fn split_fields(text: &str) -> Option<([u8; 3], &str)> {
    let (first, rest) = written::number(text, 2..=2)?;
    let (second, rest) = written::number(rest.strip_prefix('/')?, 2..=2)?;
    let (third, rest) = written::number(rest.strip_prefix('/')?, 2..=2)?;
    Some(([first, second, third], rest))
}
