//! Pasted lines of `HH:MM text`.

use evidence::import::timeline::{Paste, PastedEntry, SkippedLine, parse_paste};
use evidence::time::{Micros, Zone, parse_timestamp, read_offset, read_zone};

fn at(text: &str) -> Micros {
    parse_timestamp(text, Micros(0)).expect("a valid timestamp")
}

/// Parses `text` as of 17 December 2026. `day` is the date of the first line and may be empty.
fn paste(text: &str, day: &str, zone: &Zone) -> Paste {
    let day = (!day.is_empty()).then(|| day.parse().expect("a day"));
    parse_paste(text, day, zone, at("2026-12-17 12:00Z"))
}

/// Fails with the skipped lines that look like entries, if there are any.
fn read(text: &str, day: &str, zone: &Zone) -> Result<Vec<PastedEntry>, Vec<SkippedLine>> {
    let Paste { entries, mut skipped } = paste(text, day, zone);
    skipped.retain(|line| line.is_entry);
    if skipped.is_empty() { Ok(entries) } else { Err(skipped) }
}

/// Each entry as `time text`, and then each skipped line as `number text: reason`.
fn describe(text: &str, day: &str) -> Vec<String> {
    let Paste { entries, skipped } = paste(text, day, &Zone::utc());
    let entries = entries.iter().map(|entry| format!("{} {}", entry.at.short(), entry.text));
    entries
        .chain(skipped.iter().map(|skip| format!("{} {}: {}", skip.line, skip.text, skip.why)))
        .collect()
}

/// Returns the UTC time and text of each entry.
fn parse_utc(text: &str, day: &str) -> Vec<(String, String)> {
    let entries = read(text, day, &Zone::utc()).unwrap_or_else(|errors| panic!("{errors:?}"));
    entries.into_iter().map(|entry| (entry.at.day_time(), entry.text)).collect()
}

/// Returns the error message for a single invalid line.
fn parse_error(line: &str) -> String {
    let mut errors = read(line, "2026-09-10", &Zone::utc()).expect_err(line);
    errors.remove(0).why
}

/// Central Europe around 25 October 2026, when clocks move back from 03:00 to 02:00.
fn berlin() -> Zone {
    Zone {
        name: "Europe/Berlin".to_owned(),
        offsets: vec![(Micros(i64::MIN), 120), (at("2026-10-25 01:00Z"), 60)],
    }
}

#[test]
fn date_advances_at_midnight() {
    // One line every 20 minutes from 18:00 on: 18 before midnight, 22 after it.
    let lines: Vec<String> = (0..40)
        .map(|number| {
            format!("{:02}:{:02} entry {number}", (18 + number / 3) % 24, number % 3 * 20)
        })
        .collect();
    let entries = read(&lines.join("\n"), "2026-09-10", &Zone::utc()).expect("forty lines");
    let first = at("2026-09-10 18:00Z");
    let expected: Vec<Micros> = (0..40).map(|number| first.plus_secs(1_200 * number)).collect();
    assert_eq!(entries.iter().map(|entry| entry.at).collect::<Vec<_>>(), expected);
    assert_eq!(entries[18].at, at("2026-09-11 00:00Z"));
    assert_eq!(entries[39].text, "entry 39");
}

#[test]
fn out_of_order_line_does_not_shift_later_lines() {
    let times = |text: &str| -> Vec<String> {
        let entries = read(text, "2026-09-10", &Zone::utc()).expect("lines");
        entries.iter().map(|entry| entry.at.short()).collect()
    };
    assert_eq!(
        times("13:20 a\n13:18 b\n13:25 c"),
        ["10 Sep 13:20", "10 Sep 13:18", "10 Sep 13:25"]
    );
    assert_eq!(
        times("23:58 a\n00:10 b\n23:59 c\n00:20 d"),
        ["10 Sep 23:58", "11 Sep 00:10", "10 Sep 23:59", "11 Sep 00:20"]
    );
    assert_eq!(times("13:18 a\n13:18 b"), ["10 Sep 13:18", "10 Sep 13:18"], "two in one minute");
    assert_eq!(times("17:41 a\n08:06 b"), ["10 Sep 17:41", "11 Sep 08:06"], "the next morning");
}

#[test]
fn entries_never_precede_the_explicit_date() {
    let entries = read(
        "00:40 deploy\n22:15 stall\n2026-09-12\n00:10 restart\n23:30 calm",
        "2026-09-10",
        &Zone::utc(),
    );
    let times: Vec<String> = entries.expect("lines").iter().map(|entry| entry.at.short()).collect();
    assert_eq!(times, ["10 Sep 00:40", "10 Sep 22:15", "12 Sep 00:10", "12 Sep 23:30"]);
}

#[test]
fn parses_ranges_approximations_seconds_and_bullets() {
    let text = "13:18-15:49 Broker A blocks\nabout 16:40 more publishers\n- 17:41:14 consumers stopped\n[17:50] calm\n17:56: mitigated";
    let entries = read(text, "2026-09-10", &Zone::utc()).expect("lines");
    let read: Vec<_> = entries
        .iter()
        .map(|entry| (entry.at, entry.until, entry.about, entry.seconds, entry.text.as_str()))
        .collect();
    assert_eq!(
        read,
        [
            (
                at("2026-09-10 13:18Z"),
                Some(at("2026-09-10 15:49Z")),
                false,
                false,
                "Broker A blocks"
            ),
            (at("2026-09-10 16:40Z"), None, true, false, "more publishers"),
            (at("2026-09-10 17:41:14Z"), None, false, true, "consumers stopped"),
            (at("2026-09-10 17:50Z"), None, false, false, "calm"),
            (at("2026-09-10 17:56Z"), None, false, false, "mitigated"),
        ]
    );
}

#[test]
fn date_line_sets_the_date_and_ranges_cross_midnight() {
    let text = "23:50-00:10 restart\n2026-09-12\n08:06 deployed";
    let entries = read(text, "2026-09-10", &Zone::utc()).expect("lines");
    assert_eq!(entries[0].until, Some(at("2026-09-11 00:10Z")));
    assert_eq!(entries[1].at, at("2026-09-12 08:06Z"));
}

#[test]
fn local_time_is_converted_to_utc() {
    let entries = read("01:30 seen", "2026-09-11", &Zone::fixed(120)).expect("a line");
    assert_eq!(entries[0].at, at("2026-09-10 23:30Z"));
}

#[test]
fn offset_can_change_between_lines() {
    let zone = read_zone(" Europe/Berlin ", |name| (name == "Europe/Berlin").then(berlin))
        .expect("a zone that is known");
    let entries = read("01:59 paged\n03:00 seen", "2026-10-25", &zone).expect("lines");
    assert_eq!(
        entries.iter().map(|entry| entry.at).collect::<Vec<_>>(),
        [at("2026-10-24 23:59Z"), at("2026-10-25 02:00Z")]
    );
    let errors =
        read("02:30 which of the two?", "2026-10-25", &zone).expect_err("the time is ambiguous");
    assert!(
        errors[0].why.contains("occurs twice") && errors[0].why.contains("+02:00"),
        "{}",
        errors[0].why
    );
    assert_eq!(read_zone("+02:00", |_| None).map(|zone| zone.name), Some("+02:00".to_owned()));
    assert_eq!(read_zone("Mars/Base", |_| None), None);
}

#[test]
fn line_can_start_with_a_date() {
    let lines = "10 Sep 13:18 blocked\n13:25 back\n[2026-09-11 08:06] deployed\n12.09.2026, 9:30: calm\n13 Sept:\n07:00 seen";
    let pair = |day: &str, text: &str| (day.to_owned(), text.to_owned());
    let expected = [
        pair("10 Sep 2026 13:18:00", "blocked"),
        pair("10 Sep 2026 13:25:00", "back"),
        pair("11 Sep 2026 08:06:00", "deployed"),
        pair("12 Sep 2026 09:30:00", "calm"),
        pair("13 Sep 2026 07:00:00", "seen"),
    ];
    assert_eq!(parse_utc(lines, ""), expected);
    let new_year = parse_utc("31 Dec 23:50 stalls\n1 Jan 00:10 restart", "2025-12-31");
    assert_eq!(
        new_year,
        [pair("31 Dec 2025 23:50:00", "stalls"), pair("1 Jan 2026 00:10:00", "restart")]
    );
    let errors = read("13:18 when?", "", &Zone::utc()).expect_err("no day is known");
    assert!(errors[0].why.contains("has no date"), "{}", errors[0].why);
}

#[test]
fn line_can_specify_its_zone() {
    let lines = "02:30 +02:00 summer time\n02:30 +01:00 again\n02:45 UTC later\n04:00 seen\n04:10-04:20 +01:00 restart";
    let entries = read(lines, "2026-10-25", &berlin()).expect("lines");
    let read: Vec<_> =
        entries.iter().map(|entry| (entry.at, entry.zoned, entry.text.as_str())).collect();
    let expected = [
        (at("2026-10-25 00:30Z"), true, "summer time"),
        (at("2026-10-25 01:30Z"), true, "again"),
        (at("2026-10-25 02:45Z"), true, "later"),
        (at("2026-10-25 03:00Z"), false, "seen"),
        (at("2026-10-25 03:10Z"), true, "restart"),
    ];
    assert_eq!(read, expected);
    assert_eq!(entries[4].until, Some(at("2026-10-25 03:20Z")));
}

#[test]
fn time_suffix_is_parsed_only_when_unambiguous() {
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
        let entries = parse_utc(line, "2026-09-10");
        assert!(
            entries[0].0.contains(&format!(" {time}:")) && entries[0].1 == text,
            "{line}: {entries:?}"
        );
    }
    for (line, hint) in [
        ("15:18 CET blocked", "write the offset instead, such as +02:00"),
        ("09:00 -10:00 restart", "write UTC-10:00, or to 10:00"),
        ("3:18-3:49 PM blocked", "add it to both"),
        ("22:00-24:00 maintenance", "write 00:00"),
    ] {
        assert!(parse_error(line).contains(hint), "{line}: {}", parse_error(line));
    }
}

#[test]
fn ambiguous_time_after_an_am_pm_line_is_rejected() {
    let errors = read("3:18 PM blocked\n3:25 restarted\n15:49 calm", "2026-09-10", &Zone::utc())
        .expect_err("night or afternoon");
    assert_eq!(errors.iter().map(|error| error.line).collect::<Vec<_>>(), [2]);
    let errors = read("12:05 AM paged\n1:10 restarted\n12:10 calm", "2026-09-10", &Zone::utc())
        .expect_err("midnight or noon");
    assert_eq!(errors.iter().map(|error| error.line).collect::<Vec<_>>(), [3]);
}

#[test]
fn distant_dates_without_a_year_share_a_year() {
    let entries = parse_utc("10 Jan 09:00 retention raised\n10 Sep 13:18 broker A blocks", "");
    assert_eq!(
        entries.iter().map(|(at, _)| at.as_str()).collect::<Vec<_>>(),
        ["10 Jan 2026 09:00:00", "10 Sep 2026 13:18:00"]
    );
}

#[test]
fn am_pm_marker_can_touch_the_range_dash() {
    let entries = read("3:18 PM-3:49 PM blocked", "2026-09-10", &Zone::utc()).expect("a span");
    assert_eq!(
        (entries[0].at, entries[0].until),
        (at("2026-09-10 15:18Z"), Some(at("2026-09-10 15:49Z")))
    );
}

#[test]
fn zone_ahead_of_the_default_can_be_on_the_next_day() {
    let now = at("2026-09-10 22:30Z");
    let text = "10 Sep 23:50 CEST blocks\n11 Sep 00:20 CEST restarted";
    let entries = parse_paste(text, None, &Zone::utc(), now).entries;
    assert_eq!(entries[1].at, at("2026-09-10 22:20Z"));
}

#[test]
fn all_invalid_lines_are_reported() {
    let errors = read(
        "13:18 fine\nlater it broke\n25:00 no hour\n14:00\n14:05 CET zone",
        "2026-09-10",
        &Zone::utc(),
    )
    .expect_err("bad lines");
    assert_eq!(errors.iter().map(|error| error.line).collect::<Vec<_>>(), [2, 3, 4, 5]);
    assert!(errors[0].why.contains("does not begin with a time"), "{}", errors[0].why);
    assert!(errors[2].why.contains("no description"), "{}", errors[2].why);
}

#[test]
fn parses_common_offset_formats() {
    let read = ["", "UTC", "Z", "+2", "+02:00", "-0530", "UTC+1", "+15", "CEST"].map(read_offset);
    assert_eq!(
        read,
        [Some(0), Some(0), Some(0), Some(120), Some(120), Some(-330), Some(60), None, None]
    );
}

const WITH_OUTPUT: &str = include_str!("../../../../tests/samples/inputs/timeline-with-output.md");
const ZONE_ON_LINES: &str =
    include_str!("../../../../tests/samples/inputs/timeline-zone-on-lines.md");
const APPROXIMATE: &str = include_str!("../../../../tests/samples/inputs/timeline-approximate.md");

/// The Pacific time of the United States, whose clocks move forward on 8 March 2026.
fn los_angeles() -> Zone {
    Zone {
        name: "America/Los_Angeles".to_owned(),
        offsets: vec![(Micros(i64::MIN), -480), (at("2026-03-08 10:00Z"), -420)],
    }
}

fn list_times(text: &str, zone: &Zone) -> Vec<String> {
    let entries =
        read(text, "2026-04-07", zone).unwrap_or_else(|errors| panic!("{text}: {errors:?}"));
    entries.iter().map(|entry| entry.at.clock()).collect()
}

fn list_bad_lines(text: &str) -> Vec<usize> {
    read(text, "2026-04-07", &Zone::utc()).expect_err(text).iter().map(|error| error.line).collect()
}

#[test]
fn code_images_and_remarks_are_skipped_and_listed() {
    let with_log = WITH_OUTPUT.replace("pool is", "2026-04-07 08:10:03 ERROR\n# 08:11\npool is");
    for text in [
        WITH_OUTPUT.to_owned(),
        with_log.replace('\n', "\r\n"),
        with_log.replace("\n\n", "\n"),
        with_log.replace("```", "~~~").replacen("~~~", "~~~log", 1),
        with_log.replace("```\n2026", "```2026").replace("s\n```", "s```"),
        with_log.replace("- **", "**"),
        WITH_OUTPUT.replace("![Errors per minute](errors.png)", "<img src=\"errors.png\">\nErrors"),
        format!("{WITH_OUTPUT}\nBookings failed from 08:10 to 08:31 UTC.\nThank you.\n"),
        format!("{WITH_OUTPUT}\n---\n\n## Follow-ups\n\n- Alert on the pool\n"),
    ] {
        let texts: Vec<_> = parse_utc(&text, "").into_iter().map(|(_, text)| text).collect();
        assert_eq!(
            texts,
            ["Bookings start to fail", "Pool size raised", "Bookings work again"],
            "{text}"
        );
    }
    assert_eq!(
        describe(&format!("{WITH_OUTPUT}\nDone.\n# Lessons"), "")[3..],
        [
            "4 pool is empty, giving up after 30 s: this is code",
            "9 ![Errors per minute](errors.png): this is an image or HTML",
            "13 Done.: the line has no time",
            "14 Lessons: this is a heading",
        ]
    );
}

#[test]
fn a_log_line_in_the_code_of_an_entry_stays_in_its_text() {
    for text in [
        "## 08:10\n\nFails\n\n```\n08:10:03 ERROR\n```\n\n## 08:25\n\nRaised",
        "1. 08:10 Fails\n   ```\n   08:10:03 ERROR\n   ```\n2. 08:25 Raised",
        "08:10 Fails\n\n    08:10:03 ERROR\n\n08:25 Raised",
        "Mira Voss  8:10 AM\nFails\n```\n08:10:03\nERROR\n```\nTeo Lund  8:25 AM\nRaised",
    ] {
        let texts: Vec<_> =
            parse_utc(text, "2026-04-07").into_iter().map(|(_, text)| text).collect();
        assert_eq!(texts, ["Fails 08:10:03 ERROR", "Raised"], "{text}");
    }
}

#[test]
fn fences_around_the_timeline_or_without_an_end_hide_nothing() {
    for text in
        ["# Outage\n```text\n08:10 Fails\n08:25 Raised\n```", "08:10 Fails\n```\n08:25 Raised"]
    {
        assert_eq!(list_times(text, &Zone::utc()), ["08:10:00", "08:25:00"], "{text}");
    }
}

#[test]
fn a_mistyped_entry_is_not_a_remark() {
    for line in ["8.25 Raised", "Tu 08:25 Raised", "- Raised"] {
        assert_eq!(list_bad_lines(&format!("08:10 Fails\n\n{line}\n\n08:31 Works")), [3], "{line}");
    }
}

#[test]
fn the_chosen_zone_settles_an_abbreviation_on_a_line() {
    let expected = ["17:10:00", "17:25:00", "17:31:00"];
    for name in ["PST", "PT", "(PST)", "AM PST", "America/Los_Angeles"] {
        assert_eq!(list_times(&ZONE_ON_LINES.replace("PST", name), &los_angeles()), expected);
    }
    assert_eq!(list_times(ZONE_ON_LINES, &Zone::fixed(-480)), expected);
    assert_eq!(list_times("09:10-09:20 PST in summer", &los_angeles()), ["16:10:00"]);
    assert_eq!(list_times("09:10 IST Fails", &Zone::fixed(330)), ["03:40:00"]);
    assert_eq!(list_times("2026-11-02 09:10 CET Fails", &berlin()), ["08:10:00"]);
}

#[test]
fn an_abbreviation_of_another_zone_is_refused() {
    for (text, zone) in [
        (ZONE_ON_LINES, berlin()),
        ("All times PST\n09:10 Fails", berlin()),
        ("2026-01-13 09:10 MST Fails", los_angeles()),
    ] {
        let errors = read(text, "2026-01-13", &zone).expect_err(text);
        assert!(errors[0].why.contains("does not match the time zone"), "{errors:?}");
    }
}

#[test]
fn a_closing_note_sets_the_zone_of_the_entries_above() {
    assert_eq!(list_times("09:10 Fails\n\n_All times are PDT._", &Zone::utc()), ["16:10:00"]);
}

#[test]
fn approximate_times_are_read_in_any_wording() {
    for time in
        ["ca. 08:10", "ca.08:10", "approx. 08:10", "at around 08:10", "~08:10", "08:10 (approx.)"]
    {
        let list = format!("- {time} Bookings start to fail.\n- 08:25 Pool size raised.");
        for text in [APPROXIMATE.replace("ca. 08:10", time), list] {
            let entries = read(&text, "2026-04-07", &Zone::utc()).expect(&text);
            let found: Vec<_> =
                entries.iter().map(|it| (it.at, it.about, it.text.as_str())).collect();
            let expected = [
                (at("2026-04-07 08:10Z"), true, "Bookings start to fail."),
                (at("2026-04-07 08:25Z"), false, "Pool size raised."),
            ];
            assert_eq!(found, expected, "{text}");
        }
    }
}

#[test]
fn an_unreadable_heading_is_named_instead_of_its_text() {
    for (from, to, line) in [
        ("ca. 08:10", "shortly after 08:10", 1),
        ("2026-04-07 ca. 08:10", "Early morning", 1),
        ("08:25", "08.25", 5),
        ("08:25", "Before 8:30", 5),
    ] {
        assert_eq!(list_bad_lines(&APPROXIMATE.replace(from, to)), [line], "{to}");
    }
}

const TIME_ABOVE: &str =
    include_str!("../../../../tests/samples/inputs/timeline-time-above-text.txt");
const STATUS_PAGE: &str = include_str!("../../../../tests/samples/inputs/timeline-status-page.txt");

fn format_entries(text: &str, day: &str) -> Vec<String> {
    parse_utc(text, day).into_iter().map(|(time, text)| format!("{time} {text}")).collect()
}

#[test]
fn a_time_may_stand_above_its_text() {
    let expected = [
        "7 Apr 2026 08:12:00 The desk stops selling",
        "7 Apr 2026 08:20:00 The lane store is restarted",
    ];
    for text in [
        TIME_ABOVE.to_owned(),
        TIME_ABOVE.replace("\n\n", "\n"),
        TIME_ABOVE.replace('\n', "\r\n\r\n"),
        TIME_ABOVE.replace("desk ", "desk\n"),
        TIME_ABOVE.replace("08:12", "Apr 7, 2026 at 8:12 AM UTC").replace("08:20", "[08:20]"),
        format!("All times are CEST\n{}", TIME_ABOVE.replace("08:", "10:")),
    ] {
        assert_eq!(format_entries(&text, "2026-04-07"), expected, "{text}");
    }
}

#[test]
fn the_text_below_a_time_hides_no_mistyped_time_or_new_day() {
    for line in ["8.20", "Tue 08:20", "Wednesday morning:"] {
        assert_eq!(list_bad_lines(&format!("08:12\nFails\n{line}\n08:31\nWorks")), [3], "{line}");
    }
}

#[test]
fn each_update_of_a_status_page_gets_its_own_time() {
    let expected = [
        "7 Apr 2026 08:15:00 Investigating: Some tickets cannot be bought.",
        "7 Apr 2026 08:40:00 Resolved: Tickets are on sale again.",
    ];
    assert_eq!(format_entries(STATUS_PAGE, ""), expected);
    for layout in [
        "STATE\nTEXT\nPosted 2 hours ago. Apr 07, 2026 - TIME UTC\n",
        "**STATE** - TEXT\nApr 7, TIME UTC\n\n",
        "STATE - Apr 07, 2026 - TIME UTC\nTEXT\n",
        "### STATE\nTue, Apr 7, 2026 at TIME AM\nTEXT\n",
        "STATE (TIME UTC): TEXT\n",
        "STATE TIME\nTEXT\n",
    ] {
        let write = |state: &str, time: &str, text: &str| {
            layout.replace("STATE", state).replace("TIME", time).replace("TEXT", text)
        };
        let first = write("Investigating", "08:15", "Some tickets cannot be bought.");
        let last = write("Resolved", "08:40", "Tickets are on sale again.");
        for text in [format!("{first}{last}"), format!("{last}{first}")] {
            assert_eq!(format_entries(&text, "2026-04-07"), expected, "{text}");
        }
    }
}

#[test]
fn a_post_mortem_is_an_update_if_it_has_a_time() {
    let page = include_str!("../../../../tests/samples/inputs/status-postmortem.txt");
    let expected = [
        "2 Jun 2026 13:05:00 Investigating: Letters are late.",
        "2 Jun 2026 13:40:00 Resolved: Letters go out again.",
        "2 Jun 2026 17:00:00 Postmortem: Our report is ready.",
    ];
    assert_eq!(format_entries(page, ""), expected);
    assert_eq!(format_entries(&format!("# Postmortem: late letters\n{page}"), ""), expected);
}

#[test]
fn the_title_and_footer_of_a_status_page_are_listed_as_skipped() {
    let text = format!("Ticket sales fail\n{STATUS_PAGE}This incident affected: Desk.");
    let Paste { entries, skipped } = paste(&text, "", &Zone::utc());
    assert_eq!((entries.len(), skipped.len()), (2, 2));
}

#[test]
fn an_update_without_its_own_time_is_refused() {
    let text = STATUS_PAGE.replace("Posted Apr 07, 2026 - 08:40 UTC\n", "");
    assert!(list_bad_lines(&text).contains(&1));
}

#[test]
fn any_line_end_separates_entries() {
    for end in ["\n", "\r\n", "\r"] {
        let text = format!("08:12 The alert fired{end}08:20 We rolled back{end}");
        assert_eq!(format_entries(&text, "2026-04-07").len(), 2, "{end:?}");
    }
}

const DAY_FIRST: &str = include_str!("../../../../tests/samples/inputs/timeline-day-first.txt");
const WRAPPED: &str = include_str!("../../../../tests/samples/inputs/timeline-wrapped.txt");

#[test]
fn a_day_above_twelve_settles_the_order_of_a_date() {
    let expected = [
        "23 Sep 2026 21:40:00 The sorter stops",
        "24 Sep 2026 06:05:00 The morning shift notices",
        "24 Sep 2026 06:50:00 The sorter runs again",
    ];
    for text in [
        DAY_FIRST.to_owned(),
        DAY_FIRST.replace("-09-", "/9/"),
        DAY_FIRST.replace("23-09", "09-23").replace("24-09", "09-24"),
        DAY_FIRST.replace("- 23-09-2026", "## Wednesday 23-09-2026\n-"),
    ] {
        assert_eq!(format_entries(&text, ""), expected, "{text}");
    }
}

#[test]
fn an_ambiguous_date_is_refused_unless_the_entered_date_settles_it() {
    for text in [
        "03-04-2026 21:40 Stops",
        "03/04/2026 21:40 Stops",
        "| 03-04-2026 | 21:40 | Stops |",
        "# Outage of 03-04-2026\n21:40 Stops",
    ] {
        assert!(parse_error(text).contains("2026 is ambiguous"), "{text}");
        assert_eq!(format_entries(text, "2026-04-03"), ["3 Apr 2026 21:40:00 Stops"]);
        assert_eq!(format_entries(text, "2026-03-04"), ["4 Mar 2026 21:40:00 Stops"]);
    }
    assert_eq!(format_entries("04-04-2026 21:40 Stops", ""), ["4 Apr 2026 21:40:00 Stops"]);
}

#[test]
fn a_wrapped_entry_keeps_its_whole_text() {
    for ending in ["northern belt.", "Monday belt.", "2nd belt.", "1,200 belts.", "timeline."] {
        let expected = [
            format!(
                "23 Sep 2026 21:40:00 The sorter stops, and letters begin to pile up on the {ending}"
            ),
            "24 Sep 2026 06:50:00 The sorter runs again after its fuse has been replaced."
                .to_owned(),
        ];
        let text = WRAPPED.replace("northern belt.", ending);
        for text in [text.replace("\n\n", "\n"), text.replace("2026-", "- 2026-"), text] {
            assert_eq!(format_entries(&text, ""), expected, "{text}");
        }
    }
}

#[test]
fn a_long_entry_hides_no_mistyped_time_or_new_day() {
    for line in ["22.25 Raised", "Do 24 Sep 06:05 It is raised.", "- Raised", "Thursday morning:"] {
        assert_eq!(list_bad_lines(&WRAPPED.replace("northern belt.", line)), [2], "{line}");
    }
}

#[test]
fn the_text_after_a_time_keeps_its_markdown() {
    for text in [
        "Ran `find /spool -path '**/old/*' -delete`",
        "**Rolled back** the _whole_ release",
        "`pod-1` ran `ps  aux | wc -l`",
        "Restored __init__.py",
        "--force was set for issue #",
    ] {
        for layout in [
            "08:10 TEXT",
            "- **2026-04-07 08:10** - TEXT",
            "> 1. 2026-04-07 **08:10 UTC:** TEXT",
            "* `08:10` TEXT",
            "- ***08:10*** TEXT",
            "| **08:10** | TEXT |",
            "_08:10_\nTEXT",
            "Mira Voss  8:10 AM\nTEXT",
        ] {
            let line = layout.replace("TEXT", text);
            let expected = format!("7 Apr 2026 08:10:00 {text}");
            assert_eq!(format_entries(&line, "2026-04-07"), [expected], "{line}");
        }
    }
}

#[test]
fn further_lines_keep_their_markdown_and_code_stays_code() {
    for (text, expected) in [
        ("- 08:10 Fails\n  `pod-1` is **down**\n  #12 too", "Fails `pod-1` is **down** #12 too"),
        ("- 08:10 Ran\n  ```\n  rm  **/__x__\n  ```", "Ran `rm  **/__x__`"),
        ("08:10 `UTC` was set", "`UTC` was set"),
        ("`08:10 rm **/a/**`", "`rm **/a/**`"),
        ("| 08:10 | a \\| b<br>c |", "a | b c"),
        ("**Resolved** - Ran `rm **/a`\nApr 7, 08:10 UTC", "Resolved: Ran `rm **/a`"),
    ] {
        let expected = format!("7 Apr 2026 08:10:00 {expected}");
        assert_eq!(format_entries(text, "2026-04-07"), [expected], "{text}");
    }
}

#[test]
fn a_line_with_an_unknown_time_is_skipped_and_listed() {
    for time in ["08:??", "08:1x", "??:??", "XX:XX UTC", "~08:??", "?", "TBD", "2026-04-07 morning"]
    {
        for layout in ["TIME Text\n", "- **TIME** Text\n", "| TIME | Text |\n"] {
            let text = ["08:10", time, "08:31"].map(|time| layout.replace("TIME", time)).concat();
            let Paste { entries, skipped } = paste(&text, "2026-04-07", &Zone::utc());
            assert_eq!((entries.len(), skipped.len(), skipped[0].line), (2, 1, 2), "{text}");
            assert!(skipped[0].why.starts_with("the time is unknown"), "{skipped:?}");
        }
    }
    assert_eq!(list_bad_lines("08:?? Fails"), [1]);
}

#[test]
fn a_line_with_an_unknown_time_still_sets_the_day_and_zone() {
    for (text, expected) in [
        ("08:10 Fails\n2026-04-09 ??:?? Noticed\n09:00 Works", "9 Apr 09:00 Works"),
        ("08:10 Fails\n23:?? Noticed\n07:00 Works", "8 Apr 07:00 Works"),
        ("??:?? PDT Fails\n07:00 Works", "7 Apr 14:00 Works"),
    ] {
        assert!(describe(text, "2026-04-07").iter().any(|row| row == expected), "{text}");
    }
    assert_eq!(list_bad_lines("08:10 Fails\n2026-04-?? Noticed\n09:00 Works"), [2, 3]);
}

#[test]
fn a_bullet_without_a_time_is_listed_and_stops_nothing() {
    let text = include_str!("../../../../tests/samples/inputs/timeline-untimed-bullet.md");
    assert_eq!(
        describe(text, "2026-12-14"),
        [
            "14 Dec 09:00 The packer crashes.",
            "14 Dec 09:30 The packer crashes again.",
            "2 Its supervisor restarts it several times.: the line does not begin with a time such as 13:18",
        ]
    );
}

#[test]
fn a_hard_break_is_no_text() {
    let sample = include_str!("../../../../tests/samples/inputs/timeline-hard-breaks.md");
    for mark in ["\\", " \\ ", "<br>", "  "] {
        let text = sample.replace('\\', mark);
        let expected = ["14 Dec 09:00 The packer crashes", "14 Dec 09:30 The packer runs again"];
        assert_eq!(describe(&text, "2026-12-14"), expected, "{text}");
        let text = format!("09:00 Fails{mark}\ntwice");
        assert_eq!(describe(&text, "2026-12-14"), ["14 Dec 09:00 Fails twice"], "{text}");
    }
    assert_eq!(
        describe(r"09:00 Emptied C:\spool\", "2026-12-14"),
        [r"14 Dec 09:00 Emptied C:\spool\"]
    );
}

#[test]
fn a_day_may_be_named_in_words() {
    // 7 April 2026 is a Tuesday.
    for (line, day) in [
        ("The next day:", 8),
        ("On 9 April:", 9),
        ("## Thursday", 9),
        ("**Thursday, April 9th**", 9),
        ("## The 9th of April, 2026", 9),
        ("Day 3 (9 April):", 9),
        ("Thu 08:25 Raised", 9),
        ("Thu 9 Apr: 08:25 Raised", 9),
        ("## What we learned on Thursday", 7),
    ] {
        let text = format!("08:10 Fails\n\n{line}\n\n08:31 Works");
        let expected = format!("{day} Apr 2026 08:31:00 Works");
        assert_eq!(format_entries(&text, "2026-04-07").pop(), Some(expected), "{line}");
    }
}

#[test]
fn a_skipped_line_misdates_no_later_line() {
    for (text, expected) in [
        ("08:10 Fails\n2026-04-09 25:00 Raised\n09:00 Works", "9 Apr 09:00 Works"),
        ("08:10 Fails\n- 23:50\n- 07:00 Works", "8 Apr 07:00 Works"),
        ("3:18-3:49 PM PDT Fails\n16:00 Works", "7 Apr 23:00 Works"),
    ] {
        assert!(describe(text, "2026-04-07").iter().any(|row| row == expected), "{text}");
    }
    for (text, lines) in [
        ("09:10 PST Fails\n09:25 Raised\n17:31 UTC Works", [1, 2]),
        ("All times are local\n09:10 Fails\n09:25 Raised", [2, 3]),
        ("08:10 Fails\n05/06/2026 08:25 Raised\n08:31 Works", [2, 3]),
    ] {
        assert_eq!(list_bad_lines(text), lines, "{text}");
    }
    let rows = describe("08:10 Fails\n\nWe went on on Thursday.\n\n08:31 Works", "2026-04-07");
    assert!(rows[2].ends_with("so check the times below it"), "{rows:?}");
}

#[test]
fn the_text_below_an_unreadable_heading_is_listed_with_it() {
    let text = APPROXIMATE.replace("08:25", "Before 8:30");
    assert!(describe(&text, "")[1].starts_with("5 Before 8:30 Pool size raised."));
}

#[test]
fn entries_beyond_the_limit_are_listed() {
    let Paste { entries, skipped } =
        paste(&"08:10 Fails\n".repeat(502), "2026-04-07", &Zone::utc());
    assert_eq!(entries.len(), 500);
    assert_eq!(skipped.iter().map(|skipped| skipped.line).collect::<Vec<_>>(), [501, 502]);
}

#[test]
fn the_characters_of_word_processors_change_nothing() {
    for text in [
        "\u{feff}2026\u{2011}04\u{2011}07\u{a0}08:10\u{a0}Fails\0",
        "\u{200e}7 Apr 2026 \u{2013} \u{200e}08:10 \u{2013} Fails",
        "\u{25cf} 7 Apr 2026 08:10 Fails",
    ] {
        assert_eq!(describe(text, ""), ["7 Apr 08:10 Fails"], "{text}");
    }
}
