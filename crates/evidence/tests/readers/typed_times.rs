//! The forms that every time field accepts. Expected instants are offsets from one known midnight.

use evidence::time::{Micros, TimeContext, Zone};

/// `date -u -d 2026-09-10 +%s`
const MIDNIGHT_SECS: i64 = 1_788_998_400;

fn at(days: i64, hours: i64, mins: i64) -> Micros {
    Micros((MIDNIGHT_SECS + days * 86_400 + hours * 3_600 + mins * 60) * 1_000_000)
}

/// It is 13:20 UTC, and the user is two hours ahead.
fn context(days: i64) -> TimeContext {
    TimeContext::new(at(days, 13, 20)).with_zone(Some(Zone::fixed(120)))
}

#[test]
fn every_form_names_the_same_instant() {
    for text in [
        "13:18",
        " 13:18:00 ",
        "13:18 UTC",
        "15:18 local",
        "15:18 +02:00",
        "08:18 -5",
        "10 Sep 13:18",
        "Sep 10 13:18 UTC",
        "10 Sep 15:18 +02:00",
        "10 Sep 2026 13:18:00",
        "Sep 10, 2026 @ 13:18:00.000",
        "10.09.2026 13:18",
        "2026/09/10 13:18",
        "2026-09-10 13:18",
        "2026-09-10 15:18 local",
        "2026-09-10T13:18:00Z",
        "2026-09-10T15:18:00+02:00",
        "1789046280",
        "1789046280000",
        "1789046280.0",
        "now-2m",
        "-2m",
        "now/h+18m",
    ] {
        assert_eq!(context(0).parse("at", text), Ok(at(0, 13, 18)), "{text}");
    }
}

#[test]
fn a_time_of_day_takes_its_date_from_the_context() {
    let past = |onset| context(30).with_incident_day(Some(onset));
    for (times, text, expected) in [
        (TimeContext::new(at(1, 0, 20)), "23:50", at(0, 23, 50)),
        (context(0).with_onset(Some(at(-1, 15, 30))), "15:18", at(-1, 15, 18)),
        (context(0), "13:25", at(0, 13, 25)),
        (context(0), "16:00 local", at(-1, 14, 0)),
        (context(0).with_latest(at(1, 13, 20)), "09:00", at(1, 9, 0)),
        (past(at(0, 2, 0)), "15:00", at(0, 15, 0)),
        (past(at(0, 23, 0)), "01:00", at(1, 1, 0)),
        (past(at(0, 2, 0)), "12 Sep 15:00", at(2, 15, 0)),
    ] {
        assert_eq!(times.parse("at", text), Ok(expected), "{text}");
    }
}

#[test]
fn the_ends_of_a_window_share_their_date() {
    for (from, to, start, end) in [
        ("13:00", "14:00", at(0, 13, 0), at(0, 14, 0)),
        ("13:00", "now", at(0, 13, 0), at(0, 13, 20)),
        ("now-1h", "13:00", at(0, 12, 20), at(0, 13, 0)),
        ("2026-09-01 23:00", "01:00", at(-9, 23, 0), at(-8, 1, 0)),
        ("23:00", "2026-09-02 01:00", at(-9, 23, 0), at(-8, 1, 0)),
        ("now/d", "now/d", at(0, 0, 0), Micros(at(1, 0, 0).0 - 1_000)),
    ] {
        let window = context(0).parse_window(from, to).unwrap();
        assert_eq!((window.start, window.end), (start, end), "{from} to {to}");
    }
}

#[test]
fn an_error_names_the_field_and_what_to_write() {
    for (text, advice) in [
        ("lunch", "write it like 2026-09-10 13:30"),
        ("09:00-10:00", "write it like"),
        ("15:18", "15:18 UTC today is in the future"),
        ("15:18 local", "no local time zone is set"),
    ] {
        let error = TimeContext::new(at(0, 13, 20)).parse("onset", text).unwrap_err().to_string();
        assert!(error.starts_with("onset: ") && error.contains(advice), "{error}");
    }
}

#[test]
fn a_corrected_time_takes_the_day_nearest_to_the_old_value() {
    for (old, text, expected) in [
        (at(0, 23, 57), "00:02", at(1, 0, 2)),
        (at(1, 0, 10), "23:59", at(0, 23, 59)),
        (at(0, 18, 20), "18:25", at(0, 18, 25)),
        // For the user, the old value is 23:57.
        (at(0, 21, 57), "00:02 local", at(0, 22, 2)),
        (at(0, 18, 20), "03:25 +09:00", at(0, 18, 25)),
        (at(0, 18, 20), "13 Sep 09:00", at(3, 9, 0)),
    ] {
        assert_eq!(context(5).near(Some(old)).parse("at", text), Ok(expected), "{text}");
    }
}

#[test]
fn a_corrected_end_is_near_the_old_one_and_after_the_start() {
    let correct =
        |old, text| context(5).parse_corrected_end("until", text, at(0, 10, 0), Some(old));
    assert_eq!(correct(at(1, 9, 0), "11:00"), Ok(at(1, 11, 0)));
    assert_eq!(correct(at(2, 23, 50), "00:05"), Ok(at(3, 0, 5)));
    assert_eq!(correct(at(0, 11, 0), "23:30"), Ok(at(0, 23, 30)));
}
