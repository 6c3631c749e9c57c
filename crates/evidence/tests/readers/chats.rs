//! Messages that were copied from a chat and pasted into the timeline.

use crate::support::load;
use evidence::import::timeline::{Paste, parse_paste};
use evidence::time::{Micros, Zone, parse_timestamp};

/// Parses `text` as of Sunday, 10 January 2027. `day` is the date of the first line and may be empty.
fn paste(text: &str, day: &str) -> Paste {
    let now = parse_timestamp("2027-01-10 18:00Z", Micros(0)).expect("a valid timestamp");
    parse_paste(text, day.parse().ok(), &Zone::utc(), now)
}

/// Each entry as `time|author|text`.
fn list_entries(text: &str, day: &str) -> Vec<String> {
    let entries = paste(text, day).entries;
    entries
        .iter()
        .map(|entry| format!("{}|{}|{}", entry.at.short(), entry.author, entry.text))
        .collect()
}

fn list_times(text: &str, day: &str) -> Vec<String> {
    paste(text, day).entries.iter().map(|entry| entry.at.short()).collect()
}

fn list_skipped(text: &str) -> Vec<String> {
    let skipped = paste(text, "2026-12-14").skipped;
    skipped.iter().map(|skip| format!("{} {}", skip.line, skip.text)).collect()
}

fn load_chat(name: &str) -> String {
    String::from_utf8(load(&format!("inputs/chat-{name}.txt"))).expect("UTF-8")
}

/// Checks the text as it is, and as other programs pass it on.
fn assert_entries(text: &str, expected: &[&str]) {
    for text in [
        text.to_owned(),
        format!("\u{feff}{}", text.replace('\n', "\r\n")),
        text.replace(' ', "\u{a0}"),
        text.replace('\n', " \n"),
        text.replace("\n\n", "\n"),
        text.replace("\n  ", "\n"),
        text.replace("\n  ", "  "),
        format!("```\n{text}\n```"),
    ] {
        assert_eq!(list_entries(&text, "2026-12-14"), expected, "{text}");
    }
}

#[test]
fn a_follow_up_crosses_noon_and_midnight() {
    assert_entries(
        &load_chat("over-noon"),
        &[
            "14 Dec 11:57|Operator One|Stopping the packer.",
            "14 Dec 12:02|Operator One|The packer is running again.",
            "14 Dec 12:06|Operator Two|The queue is shrinking.",
        ],
    );
    for (times, expected) in [
        (["11:58 PM", "12:01", "12:04 AM"], ["4 Jan 23:58", "5 Jan 00:01", "5 Jan 00:04"]),
        (["12:58 PM", "1:01", "1:04 PM"], ["4 Jan 12:58", "4 Jan 13:01", "4 Jan 13:04"]),
        (["12:58 AM", "1:01", "1:04 AM"], ["4 Jan 00:58", "4 Jan 01:01", "4 Jan 01:04"]),
        (["3:10 PM", "3:09", "3:14 PM"], ["4 Jan 15:10", "4 Jan 15:09", "4 Jan 15:14"]),
        (["23:58", "00:01", "00:04"], ["4 Jan 23:58", "5 Jan 00:01", "5 Jan 00:04"]),
    ] {
        let [first, second, third] = times;
        for text in [
            format!("One  {first}\nBegan\n{second}\nstill going\nTwo  {third}\nErrors"),
            format!("One  [{first}]\nBegan\n[{second}]still going\nTwo  [{third}]\nErrors"),
        ] {
            assert_eq!(list_times(&text, "2027-01-04"), expected, "{text}");
        }
    }
}

#[test]
fn a_badge_or_status_is_no_author() {
    let operator = "14 Dec 15:10|Operator One|Stopping the packer.";
    assert_entries(
        &load_chat("app-first"),
        &["14 Dec 15:08|Pager|The queue is too long.", operator],
    );
    let expected = [operator, "14 Dec 15:12|Pager|The queue is too long."];
    assert_entries(&load_chat("with-app"), &expected);
    for mark in ["\nWORKFLOW", "\n:palm_tree:", "\n\u{1f334}", ":palm_tree:", " APP", "APP"] {
        let text = load_chat("with-app").replace("\nAPP", mark);
        assert_eq!(list_entries(&text, "2026-12-14"), expected, "{text}");
    }
}

#[test]
fn reactions_and_replies_are_listed_instead_of_joining_the_message() {
    let expected = [
        "14 Dec 15:10|Operator One|Stopping packer 2",
        "14 Dec 15:16|Operator Two|The queue is shrinking.",
    ];
    assert_entries(&load_chat("reactions"), &expected);
    assert_eq!(
        list_skipped(&load_chat("reactions")),
        ["4 :eyes:", "5 3", "8 2 replies", "9 Last reply today at 3:14 PMView thread"]
    );
    for footer in [
        ":+1::skin-tone-3:\n2\n:eyes:\n1",
        "\u{1f440} 3",
        "+2\n5 replies\nLast reply 9 days agoView thread\nNew",
        "\n1 reply\nToday at 3:14 PM\nView thread",
    ] {
        let text = format!(
            "Operator One  3:10 PM\nStopping packer 2\n{footer}\n\nOperator Two  3:16 PM\nThe queue is shrinking."
        );
        assert_eq!(list_entries(&text, "2026-12-14"), expected, "{text}");
    }
}

#[test]
fn text_that_resembles_the_layout_stays_text() {
    for body in [
        "Today",
        "2:45",
        "Since 2:45 PM",
        ":eyes:",
        ":eyes: looking",
        "2 replies were lost",
        "UTC is what the log uses",
        "Failed pods\n3",
        "It ended at\n2026-12-01 09:00:01\nor so",
    ] {
        let text = format!("One  3:10 PM\n{body}\nTwo  3:16 PM\nThanks");
        let first = format!("14 Dec 15:10|One|{}", body.replace('\n', " "));
        assert_eq!(list_entries(&text, "2026-12-14"), [first.as_str(), "14 Dec 15:16|Two|Thanks"]);
    }
}

#[test]
fn a_divider_sets_the_day() {
    for (divider, day) in [
        ("Saturday, January 2nd", 2),
        ("January 3rd, 2027", 3),
        ("Monday", 4),
        ("Yesterday", 9),
        ("Today\nNew", 10),
    ] {
        let text = format!("One  9:00 AM\nBegan\n{divider}\nTwo\n  10:04 AM\nEnded");
        let expected = ["1 Jan 09:00|One|Began".to_owned(), format!("{day} Jan 10:04|Two|Ended")];
        assert_eq!(list_entries(&text, "2027-01-01"), expected, "{text}");
    }
}

#[test]
fn a_header_may_name_its_day() {
    for gap in ["  ", "\n  ", " \u{2014} "] {
        let write = |first: &str, second: &str| {
            format!("One{gap}{first} at 11:58 PM\nBegan\n\nTwo{gap}{second} at 9:04 PM\nEnded")
        };
        let expected = ["9 Jan 23:58|One|Began", "10 Jan 21:04|Two|Ended"];
        for (first, second) in
            [("Yesterday", "Today"), ("Saturday", "Today"), ("Jan 9th", "Jan 10th")]
        {
            assert_eq!(list_entries(&write(first, second), ""), expected, "{first}{gap}");
        }
        let copied_earlier = list_times(&write("Yesterday", "Today"), "2026-12-14");
        assert_eq!(copied_earlier, ["14 Dec 23:58", "15 Dec 21:04"]);
    }
}

#[test]
fn a_copy_may_start_within_a_message() {
    let text = "the end of a sentence.\n\nOne\n  3:10 PM\nBegan";
    assert_eq!(list_entries(text, "2026-12-14"), ["14 Dec 15:10|One|Began"]);
    assert_eq!(list_skipped(text), ["1 the end of a sentence."]);
}

#[test]
fn a_message_without_an_exact_time_joins_no_other() {
    let text = "One\n  3:10 PM\nBegan\n\nTwo\n  5 minutes ago\nEnded";
    assert_eq!(list_entries(text, "2026-12-14"), ["14 Dec 15:10|One|Began"]);
    assert_eq!(list_skipped(text), ["5 5 minutes ago: Ended"]);
}
