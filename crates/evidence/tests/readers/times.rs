//! Typed and pasted times. 2026-09-10T13:30:00Z is 1,789,047,000 s after 1970, a Thursday.

use evidence::time::{
    LocalError, Micros, TimeError, Window, Zone, default_step, duration_text, is_month_name,
    parse_duration, parse_timestamp, parse_window,
};

const NOW: Micros = Micros(1_789_047_000_000_000);

fn parse(text: &str) -> String {
    parse_timestamp(text, NOW).map_or_else(|error| error.to_string(), Micros::rfc3339)
}

#[test]
fn calendar_times_without_a_zone_are_utc() {
    for text in [
        "2026-09-10 13:30",
        "2026-09-10T13:30",
        "2026-09-10 13:30:00",
        "2026-09-10 13:30:00Z",
        "2026-09-10T13:30:00Z",
        "2026-09-10 13:30:00 UTC",
        "10 Sep 2026 13:30",
        "10 Sep 2026 13:30:00 UTC",
    ] {
        assert_eq!(parse(text), "2026-09-10T13:30:00Z", "{text}");
    }
}

#[test]
fn an_offset_is_read_whole_or_refused() {
    for text in ["2026-09-10 15:30+02:00", "2026-09-10 08:00:00 -0530", "10 Sep 2026 15:30 +0200"] {
        assert_eq!(parse(text), "2026-09-10T13:30:00Z", "{text}");
    }
    for offset in ["+2", "+02:75", "+24:00", "+02:00:30", "+02:00 later"] {
        assert!(parse_timestamp(&format!("2026-09-10 15:30{offset}"), NOW).is_err(), "{offset}");
    }
}

#[test]
fn a_month_name_is_a_whole_word() {
    assert_eq!(["May", "DEC", "Sept", "October"].map(is_month_name), [true; 4]);
    assert_eq!(["", "Marc", "Mayor", "May2"].map(is_month_name), [false; 4]);
}

#[test]
fn t_in_a_month_name_is_not_a_separator() {
    assert_eq!(parse("1 Oct 2026 13:30"), "2026-10-01T13:30:00Z");
}

#[test]
fn date_without_a_year_is_its_latest_occurrence() {
    let read = |text: &str| Zone::utc().read(text, NOW).map(Micros::rfc3339);
    assert_eq!(read("9 Sep 18:20"), Ok("2026-09-09T18:20:00Z".into()));
    assert_eq!(
        read("10 Sep 18:20:05"),
        Ok("2026-09-10T18:20:05Z".into()),
        "later today is not a year ago"
    );
    assert_eq!(read("11 Sep 18:20"), Ok("2025-09-11T18:20:00Z".into()));
    assert_eq!(read("29 Feb 18:20"), Ok("2024-02-29T18:20:00Z".into()));
    assert_eq!(read("30 Feb 18:20"), Err(LocalError::Text("30 Feb 18:20".into())));
}

#[test]
fn local_time_rejects_ranges_and_am_pm() {
    for text in ["09:00-10:00", "3:18 PM"] {
        assert_eq!(Zone::utc().read(text, NOW), Err(LocalError::Text(text.into())));
    }
}

#[test]
fn zones_are_applied() {
    for text in ["2026-09-10T15:30:00+02:00", "2026-09-10 15:30 +0200", "2026-09-10T08:30:00-05:00"]
    {
        assert_eq!(parse(text), "2026-09-10T13:30:00Z", "{text}");
    }
}

#[test]
fn bare_date_means_midnight() {
    assert_eq!(parse("2026-09-10"), "2026-09-10T00:00:00Z");
}

#[test]
fn epoch_unit_is_inferred_from_digit_count() {
    for text in ["1789047000", "1789047000000", "1789047000000000", "1789047000000000000"] {
        assert_eq!(parse(text), "2026-09-10T13:30:00Z", "{text}");
    }
}

#[test]
fn seconds_may_have_a_fraction() {
    assert_eq!(parse("1789047000.25"), "2026-09-10T13:30:00.250Z");
}

#[test]
fn relative_times_shift_and_round() {
    for (text, expected) in [
        ("now", "2026-09-10T13:30:00Z"),
        ("now-3h", "2026-09-10T10:30:00Z"),
        ("-3h", "2026-09-10T10:30:00Z"),
        ("now-1d/d", "2026-09-09T00:00:00Z"),
        ("now/w", "2026-09-07T00:00:00Z"),
        ("now-1M/M", "2026-08-01T00:00:00Z"),
        ("now+90s", "2026-09-10T13:31:30Z"),
        ("now-1d+2h", "2026-09-09T15:30:00Z"),
    ] {
        assert_eq!(parse(text), expected, "{text}");
    }
}

#[test]
fn a_rounded_end_is_the_last_millisecond() {
    let window = parse_window("now/d", "now/d", NOW).expect("a window");
    assert_eq!(
        (window.start.rfc3339(), window.end.rfc3339()),
        ("2026-09-10T00:00:00Z".into(), "2026-09-10T23:59:59.999Z".into())
    );
}

#[test]
fn distant_years_are_accepted() {
    assert_eq!(parse("1999-12-31 23:59"), "1999-12-31T23:59:00Z");
    assert_eq!(parse("9999-01-01"), "9999-01-01T00:00:00Z");
}

#[test]
fn invalid_times_are_rejected_with_an_example() {
    for text in [
        "",
        "yesterday",
        "20260910",
        "now-",
        "now-3x",
        "2026-13-01",
        "2026-09-10 25:00",
        "13:30",
        "now/",
        "2026-09-10T13:30:00+2",
    ] {
        assert!(
            matches!(parse_timestamp(text, NOW), Err(TimeError::Moment(_))),
            "{text}: {}",
            parse(text)
        );
    }
    assert!(parse("yesterday").contains("write it like 2026-09-10 13:30"));
}

#[test]
fn reversed_window_is_rejected() {
    assert!(matches!(parse_window("now", "now-1h", NOW), Err(TimeError::Backwards { .. })));
}

#[test]
fn parses_durations() {
    for (text, secs) in
        [("60", 60), ("60s", 60), ("1m", 60), ("1h30m", 5_400), ("1d", 86_400), ("2w", 1_209_600)]
    {
        assert_eq!(parse_duration(text), Ok(secs), "{text}");
    }
}

#[test]
fn a_year_has_365_days_and_a_month_is_no_duration() {
    assert_eq!(parse_duration("1y"), Ok(31_536_000));
    assert!(parse_duration("1M").is_err());
}

#[test]
fn invalid_durations_are_rejected() {
    for text in ["", "0", "0s", "-5", "1.5h", "500ms", "5x", "99999999999", "+5"] {
        assert!(parse_duration(text).is_err(), "{text}");
    }
}

#[test]
fn durations_are_formatted_in_prometheus_syntax() {
    assert_eq!(
        [duration_text(5_400), duration_text(90), duration_text(86_400)],
        ["1h30m", "1m30s", "1d"]
    );
}

#[test]
fn steps_are_round_and_cover_the_window() {
    let window = |secs: i64| Window { start: NOW, end: NOW.plus_secs(secs) };
    // Three hours over 249 intervals is 43.4 s; 100 days over 249 intervals is 9.6 h.
    assert_eq!(default_step(window(10_800), 250), 60);
    assert_eq!(default_step(window(8_640_000), 250), 43_200);
    assert_eq!(default_step(window(0), 250), 1);
    assert_eq!(default_step(window(10), 0), 10);
}

#[test]
fn steps_above_one_day_are_whole_days() {
    let window = Window { start: NOW, end: NOW.plus_secs(86_400 * 1_000) };
    assert_eq!(default_step(window, 251), 4 * 86_400);
}

#[test]
fn a_time_has_its_date_unless_it_is_on_the_day_of_its_window() {
    let hour = |hours: i64| Micros::from_secs(3_600 * hours);
    let night = Window { start: hour(22), end: hour(26) };
    assert_eq!(night.format_time(hour(23)), "23:00:00");
    assert_eq!(night.format_time(hour(25)), "2 Jan 01:00:00");
    assert_eq!(Window { end: hour(72), ..night }.format_time(hour(23)), "1 Jan 23:00:00");
}
