//! Pasted lines of `HH:MM text`.

use chrono::NaiveDate;
use evidence::moments::{BadLine, PastedMoment, read_moments};
use evidence::time::{Micros, Zone, parse_moment, read_offset, read_zone};

fn at(text: &str) -> Micros {
    parse_moment(text, Micros(0)).expect("a moment")
}

/// Reads lines on 17 December 2026, the first of them on `day`; that may be empty.
fn read(text: &str, day: &str, zone: &Zone) -> Result<Vec<PastedMoment>, Vec<BadLine>> {
    let day: Option<NaiveDate> = (!day.is_empty()).then(|| day.parse().expect("a day"));
    read_moments(text, day, zone, at("2026-12-17 12:00Z"))
}

/// When things happened by the clock of UTC, and what.
fn told(text: &str, day: &str) -> Vec<(String, String)> {
    let found = read(text, day, &Zone::utc()).unwrap_or_else(|bad| panic!("{bad:?}"));
    found.into_iter().map(|moment| (moment.at.day_time(), moment.text)).collect()
}

/// Why the only line of a text is not read.
fn why_not(line: &str) -> String {
    let mut bad = read(line, "2026-09-10", &Zone::utc()).expect_err(line);
    bad.remove(0).why
}

/// Central Europe around 25 October 2026: at 03:00 summer time the clocks show 02:00 again.
fn berlin() -> Zone {
    Zone { name: "Europe/Berlin".to_owned(), offsets: vec![(Micros(i64::MIN), 120), (at("2026-10-25 01:00Z"), 60)] }
}

#[test]
fn forty_lines_over_midnight_are_right_in_one_go() {
    // One line every 20 minutes from 18:00 on: 18 before midnight, 22 after it.
    let lines: Vec<String> = (0..40).map(|number| format!("{:02}:{:02} entry {number}", (18 + number / 3) % 24, number % 3 * 20)).collect();
    let found = read(&lines.join("\n"), "2026-09-10", &Zone::utc()).expect("forty lines");
    let first = at("2026-09-10 18:00Z");
    let expected: Vec<Micros> = (0..40).map(|number| first.plus_secs(1_200 * number)).collect();
    assert_eq!(found.iter().map(|moment| moment.at).collect::<Vec<_>>(), expected);
    assert_eq!(found[18].at, at("2026-09-11 00:00Z"));
    assert_eq!(found[39].text, "entry 39");
}

#[test]
fn a_line_out_of_order_shifts_none_of_the_rest() {
    let times = |text: &str| -> Vec<String> {
        let found = read(text, "2026-09-10", &Zone::utc()).expect("lines");
        found.iter().map(|moment| moment.at.short()).collect()
    };
    assert_eq!(times("13:20 a\n13:18 b\n13:25 c"), ["10 Sep 13:20", "10 Sep 13:18", "10 Sep 13:25"]);
    assert_eq!(times("23:58 a\n00:10 b\n23:59 c\n00:20 d"), ["10 Sep 23:58", "11 Sep 00:10", "10 Sep 23:59", "11 Sep 00:20"]);
    assert_eq!(times("13:18 a\n13:18 b"), ["10 Sep 13:18", "10 Sep 13:18"], "two in one minute");
    assert_eq!(times("17:41 a\n08:06 b"), ["10 Sep 17:41", "11 Sep 08:06"], "the next morning");
}

#[test]
fn no_line_is_before_the_day_that_was_named() {
    let found = read("00:40 deploy\n22:15 stall\n2026-09-12\n00:10 restart\n23:30 calm", "2026-09-10", &Zone::utc());
    let times: Vec<String> = found.expect("lines").iter().map(|moment| moment.at.short()).collect();
    assert_eq!(times, ["10 Sep 00:40", "10 Sep 22:15", "12 Sep 00:10", "12 Sep 23:30"]);
}

#[test]
fn spans_abouts_seconds_and_marks_of_lists_are_read() {
    let text = "13:18-15:49 Broker A blocks\nabout 16:40 more publishers\n- 17:41:14 consumers stopped\n[17:50] calm\n17:56: mitigated";
    let found = read(text, "2026-09-10", &Zone::utc()).expect("lines");
    let read: Vec<_> = found.iter().map(|moment| (moment.at, moment.until, moment.about, moment.seconds, moment.text.as_str())).collect();
    assert_eq!(
        read,
        [
            (at("2026-09-10 13:18Z"), Some(at("2026-09-10 15:49Z")), false, false, "Broker A blocks"),
            (at("2026-09-10 16:40Z"), None, true, false, "more publishers"),
            (at("2026-09-10 17:41:14Z"), None, false, true, "consumers stopped"),
            (at("2026-09-10 17:50Z"), None, false, false, "calm"),
            (at("2026-09-10 17:56Z"), None, false, false, "mitigated"),
        ]
    );
}

#[test]
fn a_day_alone_begins_that_day_and_a_span_may_end_on_the_next() {
    let text = "23:50-00:10 restart\n2026-09-12\n08:06 deployed";
    let found = read(text, "2026-09-10", &Zone::utc()).expect("lines");
    assert_eq!(found[0].until, Some(at("2026-09-11 00:10Z")));
    assert_eq!(found[1].at, at("2026-09-12 08:06Z"));
}

#[test]
fn a_clock_ahead_of_utc_is_turned_back() {
    let found = read("01:30 seen", "2026-09-11", &Zone::fixed(120)).expect("a line");
    assert_eq!(found[0].at, at("2026-09-10 23:30Z"));
}

#[test]
fn the_clocks_of_a_named_zone_change_between_two_lines() {
    let zone = read_zone(" Europe/Berlin ", |name| (name == "Europe/Berlin").then(berlin)).expect("a zone that is known");
    let found = read("01:59 paged\n03:00 seen", "2026-10-25", &zone).expect("lines");
    assert_eq!(found.iter().map(|moment| moment.at).collect::<Vec<_>>(), [at("2026-10-24 23:59Z"), at("2026-10-25 02:00Z")]);
    let bad = read("02:30 which of the two?", "2026-10-25", &zone).expect_err("it was shown twice");
    assert!(bad[0].why.contains("showed that time twice") && bad[0].why.contains("+02:00"), "{}", bad[0].why);
    assert_eq!(read_zone("+02:00", |_| None).map(|zone| zone.name), Some("+02:00".to_owned()));
    assert_eq!(read_zone("Mars/Base", |_| None), None);
}

#[test]
fn a_line_may_begin_with_its_own_day() {
    let lines = "10 Sep 13:18 blocked\n13:25 back\n[2026-09-11 08:06] deployed\n12.09.2026, 9:30: calm\n13 Sept:\n07:00 seen";
    let own = |day: &str, text: &str| (day.to_owned(), text.to_owned());
    let expected = [
        own("10 Sep 2026 13:18:00", "blocked"),
        own("10 Sep 2026 13:25:00", "back"),
        own("11 Sep 2026 08:06:00", "deployed"),
        own("12 Sep 2026 09:30:00", "calm"),
        own("13 Sep 2026 07:00:00", "seen"),
    ];
    assert_eq!(told(lines, ""), expected);
    let turn = told("31 Dec 23:50 stalls\n1 Jan 00:10 restart", "2025-12-31");
    assert_eq!(turn, [own("31 Dec 2025 23:50:00", "stalls"), own("1 Jan 2026 00:10:00", "restart")]);
    let bad = read("13:18 when?", "", &Zone::utc()).expect_err("no day is known");
    assert!(bad[0].why.contains("has no day"), "{}", bad[0].why);
}

#[test]
fn a_line_may_name_its_own_clock() {
    let lines = "02:30 +02:00 summer time\n02:30 +01:00 again\n02:45 UTC later\n04:00 seen\n04:10-04:20 +01:00 restart";
    let found = read(lines, "2026-10-25", &berlin()).expect("lines");
    let read: Vec<_> = found.iter().map(|moment| (moment.at, moment.zoned, moment.text.as_str())).collect();
    let expected = [
        (at("2026-10-25 00:30Z"), true, "summer time"),
        (at("2026-10-25 01:30Z"), true, "again"),
        (at("2026-10-25 02:45Z"), true, "later"),
        (at("2026-10-25 03:00Z"), false, "seen"),
        (at("2026-10-25 03:10Z"), true, "restart"),
    ];
    assert_eq!(read, expected);
    assert_eq!(found[4].until, Some(at("2026-10-25 03:20Z")));
}

#[test]
fn what_follows_a_time_is_read_where_it_is_certain_and_else_is_text_or_refused() {
    for (line, time, text) in [
        ("3:18 PM blocked", "15:18", "blocked"),
        ("12:05 a.m. blocked", "00:05", "blocked"),
        ("13:18 -04:00 blocked", "17:18", "blocked"),
        ("2026-09-10T09:18:05-04:00 blocked", "13:18", "blocked"),
        ("2026-09-10 09:18:05-04:00 blocked", "13:18", "blocked"),
        ("2026-09-10T23:18:05+1000 blocked", "13:18", "blocked"),
        ("\u{2022}\t1:18\u{202f}PM\tblocked", "13:18", "blocked"),
        ("15:18 UTC+2 blocked", "13:18", "blocked"),
        ("15:18 CEST blocked", "13:18", "blocked"),
        ("13:18 +1000 requests", "13:18", "+1000 requests"),
        ("15:18 am Broker A", "15:18", "am Broker A"),
        ("03:18 pm2 restarted", "03:18", "pm2 restarted"),
        ("13:18 GC pause", "13:18", "GC pause"),
        ("13:18 MSK restarts", "13:18", "MSK restarts"),
        ("13:18 -20% traffic", "13:18", "-20% traffic"),
    ] {
        let found = told(line, "2026-09-10");
        assert!(found[0].0.contains(&format!(" {time}:")) && found[0].1 == text, "{line}: {found:?}");
    }
    for (line, todo) in [
        ("15:18 CET blocked", "write the offset instead, such as +02:00"),
        ("09:00 -10:00 restart", "write UTC-10:00, or to 10:00"),
        ("3:18-3:49 PM blocked", "write it with both"),
        ("22:00-24:00 maintenance", "write 00:00"),
    ] {
        assert!(why_not(line).contains(todo), "{line}: {}", why_not(line));
    }
}

#[test]
fn after_a_line_of_the_afternoon_a_time_without_its_half_is_not_guessed() {
    let bad = read("3:18 PM blocked\n3:25 restarted\n15:49 calm", "2026-09-10", &Zone::utc()).expect_err("night or afternoon");
    assert_eq!(bad.iter().map(|bad| bad.line).collect::<Vec<_>>(), [2]);
    let bad = read("12:05 AM paged\n1:10 restarted\n12:10 calm", "2026-09-10", &Zone::utc()).expect_err("midnight or noon");
    assert_eq!(bad.iter().map(|bad| bad.line).collect::<Vec<_>>(), [3]);
}

#[test]
fn days_without_a_year_that_lie_far_apart_are_of_one_year() {
    let told = told("10 Jan 09:00 retention raised\n10 Sep 13:18 broker A blocks", "");
    assert_eq!(told.iter().map(|(at, _)| at.as_str()).collect::<Vec<_>>(), ["10 Jan 2026 09:00:00", "10 Sep 2026 13:18:00"]);
}

#[test]
fn the_halves_of_the_day_of_a_span_may_stand_next_to_its_dash() {
    let found = read("3:18 PM-3:49 PM blocked", "2026-09-10", &Zone::utc()).expect("a span");
    assert_eq!((found[0].at, found[0].until), (at("2026-09-10 15:18Z"), Some(at("2026-09-10 15:49Z"))));
}

#[test]
fn a_clock_ahead_of_the_pages_own_may_show_tomorrow() {
    let now = at("2026-09-10 22:30Z");
    let found = read_moments("10 Sep 23:50 CEST blocks\n11 Sep 00:20 CEST restarted", None, &Zone::utc(), now).expect("both");
    assert_eq!(found[1].at, at("2026-09-10 22:20Z"));
}

#[test]
fn every_line_that_cannot_be_read_is_named_and_nothing_is_taken() {
    let bad = read("13:18 fine\nlater it broke\n25:00 no hour\n14:00\n14:05 CET zone", "2026-09-10", &Zone::utc()).expect_err("bad lines");
    assert_eq!(bad.iter().map(|bad| bad.line).collect::<Vec<_>>(), [2, 3, 4, 5]);
    assert!(bad[0].why.contains("does not begin with a time"), "{}", bad[0].why);
    assert!(bad[2].why.contains("not what"), "{}", bad[2].why);
}

#[test]
fn offsets_are_read_as_people_write_them() {
    let read = ["", "UTC", "Z", "+2", "+02:00", "-0530", "UTC+1", "+15", "CEST"].map(read_offset);
    assert_eq!(read, [Some(0), Some(0), Some(0), Some(120), Some(120), Some(-330), Some(60), None, None]);
}
