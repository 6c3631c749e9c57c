//! Formats the times of entries in a list.

use crate::format::hour_and_minute;
use evidence::time::Micros;
use ledger::model::event::{Occurred, Precision};

/// `10 Sep`.
pub(crate) fn format_day(at: Micros) -> String {
    at.day().rsplit_once(' ').map(|(day, _year)| day.to_owned()).unwrap_or_default()
}

/// Formats a time whose starting day is shown elsewhere.
pub(crate) fn format_time(time: Occurred) -> String {
    let clock = if time.has_seconds() { Micros::clock } else { hour_and_minute };
    let start = match time.precision {
        Precision::Day => "All day".to_owned(),
        Precision::About | Precision::Between => format!("~{}", clock(time.at)),
        Precision::Second | Precision::Minute => clock(time.at),
    };
    match time.until {
        // The entry may have ended without anyone reporting it, so it is not called ongoing.
        None if time.open => format!("From {start}"),
        Some(end) if end.day() != time.at.day() => format!("{start} to {}", format_day(end)),
        Some(end) if time.precision != Precision::Day && clock(end) != clock(time.at) => {
            format!("{start}–{}", clock(end))
        }
        _ => start,
    }
}
