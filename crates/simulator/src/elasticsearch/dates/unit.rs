//! Units of time. A result is `None` if it lies outside the calendar.

use chrono::{DateTime, Datelike, Months, NaiveDate, NaiveTime};

use crate::store::DAY_MS;

const SECOND_MS: i64 = 1_000;
const MINUTE_MS: i64 = 60 * SECOND_MS;
const HOUR_MS: i64 = 60 * MINUTE_MS;
/// Weeks start on Monday, and 5 January 1970 was the first.
const FIRST_MONDAY_MS: i64 = 4 * DAY_MS;

#[derive(Clone, Copy, Debug)]
pub enum Unit {
    Millis(i64),
    Week,
    /// A month, a quarter or a year.
    Months(u32),
}

impl Unit {
    /// Reads a unit of date math.
    pub(crate) fn of_symbol(symbol: &str) -> Option<Self> {
        Some(match symbol {
            "s" => Self::Millis(SECOND_MS),
            "m" => Self::Millis(MINUTE_MS),
            "h" | "H" => Self::Millis(HOUR_MS),
            "d" => Self::Millis(DAY_MS),
            "w" => Self::Week,
            "M" => Self::Months(1),
            "y" => Self::Months(12),
            _ => return None,
        })
    }

    /// Reads a `calendar_interval`.
    pub(crate) fn of_calendar(interval: &str) -> Option<Self> {
        match interval {
            "second" | "1s" => Self::of_symbol("s"),
            "minute" | "1m" => Self::of_symbol("m"),
            "hour" | "1h" => Self::of_symbol("h"),
            "day" | "1d" => Self::of_symbol("d"),
            "week" | "1w" => Self::of_symbol("w"),
            "month" | "1M" => Self::of_symbol("M"),
            "quarter" | "1q" => Some(Self::Months(3)),
            "year" | "1y" => Self::of_symbol("y"),
            _ => None,
        }
    }

    pub fn floor(self, at_ms: i64) -> Option<i64> {
        let date = DateTime::from_timestamp_millis(at_ms)?;
        Some(match self {
            Self::Millis(length) => at_ms - at_ms.rem_euclid(length),
            Self::Week => at_ms - (at_ms - FIRST_MONDAY_MS).rem_euclid(7 * DAY_MS),
            Self::Months(months) => {
                let month = date.month() - date.month0() % months;
                let first_day = NaiveDate::from_ymd_opt(date.year(), month, 1)?;
                first_day.and_time(NaiveTime::MIN).and_utc().timestamp_millis()
            }
        })
    }

    pub fn add(self, at_ms: i64, count: i64) -> Option<i64> {
        let sum = match self {
            Self::Millis(length) => {
                DateTime::from_timestamp_millis(at_ms.checked_add(length.checked_mul(count)?)?)
            }
            Self::Week => return Self::Millis(7 * DAY_MS).add(at_ms, count),
            Self::Months(months) => {
                let date = DateTime::from_timestamp_millis(at_ms)?;
                let span =
                    Months::new(u32::try_from(count.unsigned_abs()).ok()?.checked_mul(months)?);
                if count < 0 {
                    date.checked_sub_months(span)
                } else {
                    date.checked_add_months(span)
                }
            }
        };
        Some(sum?.timestamp_millis())
    }
}

/// Reads a length such as `30s` or `-6h`.
pub(crate) fn parse_duration_ms(text: &str) -> Option<i64> {
    let (count, symbol) = text.split_at(text.find(char::is_alphabetic)?);
    let unit_ms = match symbol {
        "ms" => 1,
        "s" => SECOND_MS,
        "m" => MINUTE_MS,
        "h" => HOUR_MS,
        "d" => DAY_MS,
        _ => return None,
    };
    i64::from(count.parse::<i32>().ok()?).checked_mul(unit_ms)
}
