//! The time of a row, which is written like the start of a pasted line, and in the zone of the paste.

use evidence::import::timeline::{Paste, PastedEntry, parse_paste};
use evidence::time::{Micros, Zone};

const DAY_SECS: i64 = 86_400;
/// Follows the time, because the reader accepts only whole lines.
const STAND_IN_TEXT: &str = "happened";

pub(super) struct RowTime {
    /// Only its times have a meaning.
    pub entry: PastedEntry,
    pub lacked_date: bool,
}

/// Such as `about 10 Sep 2026 13:18 to 13:40`. A time that had a zone of its own is given in UTC.
pub(super) fn format_time(entry: &PastedEntry, zone: &Zone) -> String {
    let to_shown = |at: Micros| if entry.zoned { at } else { zone.to_local(at) };
    let format_clock = |at: Micros, has_seconds: bool| {
        // Only this form has the fraction of a second.
        let full = to_shown(at).rfc3339();
        let clock = full.rsplit('T').next().unwrap_or_default().trim_end_matches('Z');
        clock.strip_suffix(":00").filter(|_| !has_seconds).unwrap_or(clock).to_owned()
    };
    let about = if entry.about { "about " } else { "" };
    let (day, start) = (to_shown(entry.at).day(), format_clock(entry.at, entry.seconds));
    let end = entry.until.map(|until| format!(" to {}", format_clock(until, entry.seconds)));
    let own_zone = if entry.zoned && zone.name != "UTC" { " UTC" } else { "" };
    format!("{about}{day} {start}{}{own_zone}", end.unwrap_or_default())
}

/// A time without a date takes the day on which it is closest to `near`. The error says what is wrong.
pub(super) fn read_time(
    typed: &str,
    near: Option<Micros>,
    zone: &Zone,
    now: Micros,
) -> Result<RowTime, String> {
    let line = format!("{} {STAND_IN_TEXT}", typed.trim());
    let read_on = |days_later: i64| {
        let local = near.map(|near| zone.to_local(near).plus_secs(days_later * DAY_SECS).rfc3339());
        let day = local.and_then(|local| local.split('T').next()?.parse().ok());
        let Paste { mut entries, mut skipped } = parse_paste(&line, day, zone, now);
        entries.pop().filter(|entry| entry.text == STAND_IN_TEXT).ok_or_else(|| {
            let why = skipped.pop().filter(|line| line.is_entry).map(|line| line.why);
            why.unwrap_or_else(|| "give a time such as 10 Sep 2026 13:18".to_owned())
        })
    };
    let (same_day, others) = (read_on(0)?, [read_on(-1)?, read_on(1)?]);
    let lacked_date = others.iter().any(|other| other.at != same_day.at);
    let distance = |entry: &PastedEntry| near.map(|near| entry.at.0.abs_diff(near.0));
    let closer = |best: PastedEntry, other: PastedEntry| {
        if distance(&other) < distance(&best) { other } else { best }
    };
    Ok(RowTime { entry: others.into_iter().fold(same_day, closer), lacked_date })
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::parse_timestamp;

    fn at(text: &str) -> Micros {
        parse_timestamp(text, Micros(0)).unwrap()
    }

    fn read(typed: &str, zone: &Zone) -> Result<RowTime, String> {
        read_time(typed, Some(at("2026-09-10T21:57:00Z")), zone, at("2026-12-01T00:00:00Z"))
    }

    #[test]
    fn a_shown_time_is_read_as_it_is_shown() {
        let zone = Zone::fixed(120);
        for (shown, start) in [
            ("10 Sep 2026 00:00", "2026-09-09T22:00:00Z"),
            ("10 Sep 2026 13:18:00", "2026-09-10T11:18:00Z"),
            ("10 Sep 2026 13:18:05.250", "2026-09-10T11:18:05.250Z"),
            ("about 1 May 2025 23:57 to 00:15", "2025-05-01T21:57:00Z"),
            ("10 Sep 2026 13:18 to 13:40 UTC", "2026-09-10T13:18:00Z"),
        ] {
            let time = read(shown, &zone).unwrap();
            assert_eq!((time.entry.at, time.lacked_date), (at(start), false), "{shown}");
            assert_eq!(format_time(&time.entry, &zone), shown);
        }
    }

    #[test]
    fn a_time_without_a_date_takes_the_nearest_day_in_the_zone_of_the_paste() {
        let time = read("00:02", &Zone::fixed(120)).unwrap();
        assert_eq!((time.entry.at, time.lacked_date), (at("2026-09-10T22:02:00Z"), true));
    }

    #[test]
    fn nothing_but_a_time_is_accepted() {
        for typed in ["", "lunch", "25:00", "13:18 or so", "10 Sep 2026"] {
            assert!(read(typed, &Zone::utc()).is_err(), "{typed}");
        }
    }
}
