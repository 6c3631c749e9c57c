//! Crashes, exceptions of several entries, and the text that terminals and people add to a log.

use super::{list_lines, list_patterns, load_input};
use crate::{assert_warns, list_layouts, pick, read};
use serde_json::json;
use service_types::explore::Severity;

const INFO: &str = "2026-04-07 08:12:44 INFO loading the lanes\n";
const WARNING: &str = "2026-04-07 08:12:44 WARN the lanes are slow\n";
const NODE_ERROR: &str = "TypeError: no lane\n    at loadLanes (/app/desk.js:12:5)\n";
const TRACEBACK: &str = "Traceback (most recent call last):\n  File \"/app/desk.py\", line 8, in find\n    lanes[0]\n    ^^^^^^^^\nKeyError: 0\n";

/// The first line of each error, and how many lines its message has.
fn list_errors(text: &str) -> Vec<(u32, usize)> {
    let errors = list_lines(text).into_iter().filter(|line| line.severity == Severity::Error);
    let mut errors: Vec<_> =
        errors.map(|line| (line.id.index, line.message.lines().count())).collect();
    errors.sort_unstable();
    errors
}

fn add_prefix(prefix: &str, text: &str) -> String {
    text.lines().flat_map(|line| [prefix, line, "\n"]).collect()
}

#[test]
fn each_input_has_its_errors_and_no_doubts() {
    for (name, entries, errors, words) in [
        ("crash-below-info.log", 3, vec![(3, 3)], "Cannot read properties"),
        ("last-words-below-info.log", 2, vec![(2, 1)], "read-only volume"),
        ("ruby-one-error-four-lines.log", 1, vec![(2, 2)], "Harbour::LaneClosed"),
        ("frames-behind-time-and-bar.log", 1, vec![(1, 3)], "did not answer"),
        ("lines-in-a-frame.log", 2, vec![(3, 1)], "cable tension"),
        ("module-with-digit.log", 3, vec![(1, 1), (2, 1)], "a stream was reset"),
        ("json-indented-nested.json", 1, vec![(1, 1)], "the lane store is closed"),
    ] {
        let text = load_input(name);
        let expected = json!([entries, errors.len(), []]);
        assert_eq!(pick(&read(&text), "entries levels/error warnings"), expected, "{name}");
        assert_eq!(list_errors(&text), errors, "{name}");
        assert!(list_patterns(&text).concat().contains(words), "{name}");
    }
}

#[test]
fn a_crash_is_one_error_behind_every_prefix() {
    for crash in [
        NODE_ERROR,
        TRACEBACK,
        "Error [ERR_MODULE_NOT_FOUND]: no package\n    at resolve (node:internal/esm:8:9)\n",
        "[Error: ENOENT: no such file]\n",
        "Error: the store is closed\n",
        "error: the store is closed\n",
        "desk.rb:3:in 'book': no lane (RuntimeError)\n",
    ] {
        let text = [INFO, crash].concat();
        let prefixes = [
            "2026-04-07 08:12:44.300 | ",
            "2026-04-07 08:12:44 desk-1  | ",
            "2026-04-07T08:12:44Z stderr F ",
            "0|desk  | ",
        ];
        for text in
            list_layouts(&text).into_iter().chain(prefixes.map(|prefix| add_prefix(prefix, &text)))
        {
            let expected = json!([2, { "info": 1, "error": 1 }]);
            assert_eq!(pick(&read(&text), "entries levels"), expected, "{text}");
        }
    }
}

#[test]
fn a_crash_ends_any_entry_that_cannot_have_logged_it() {
    for above in [
        "2026/04/07 08:12:44 loading the lanes\n",
        "time=2026-04-07T08:12:44Z level=warn msg=slow\n",
        "{\"time\":\"2026-04-07T08:12:44Z\",\"level\":\"warn\",\"msg\":\"slow\"}\n",
        "INFO loading the lanes\n",
    ] {
        assert_eq!(
            list_errors(&[above, NODE_ERROR, NODE_ERROR].concat()),
            [(2, 2), (4, 2)],
            "{above}"
        );
    }
    let uncaught = [WARNING, "/app/desk.js:12\n  lanes.first\n        ^\n\n", NODE_ERROR].concat();
    assert_eq!(list_errors(&uncaught), [(6, 2)]);
    let expired =
        read([INFO, "Error: the certificate has expired: 2025-01-01T00:00:00Z\n"].concat());
    assert_eq!(pick(&expired, "first levels/error"), json!(["2026-04-07T08:12:44Z", 1]));
}

#[test]
fn a_logged_error_is_no_crash() {
    let java = "java.io.IOException: reset\n\tat a.B.c(B.java:1)\n";
    for lines in
        [[WARNING, NODE_ERROR], [WARNING, TRACEBACK], [INFO, java], [INFO, "Error: <nil>\n"]]
    {
        assert_eq!(
            pick(&read(lines.concat()), "entries levels/error"),
            json!([1, null]),
            "{lines:?}"
        );
    }
    let chained = [INFO, TRACEBACK, "During handling of the above exception:\n", TRACEBACK];
    assert_eq!(list_errors(&chained.concat()), [(2, 11)]);
}

#[test]
fn the_exceptions_of_two_rails_requests_stay_apart() {
    let parts = [
        "  ",
        "ActionView::Template::Error (no lane):",
        "    3: <%= lane.name %>",
        "  ",
        "app/views/lanes/show.html.erb:3:in `block'\nrack (2.2.8) lib/rack.rb:22:in `call'",
    ];
    for writers in
        [["7] FATAL -- : [a1]", "7] FATAL -- : [b2]"], ["7] FATAL -- :", "8] FATAL -- :"]]
    {
        let log = |part| {
            writers
                .map(|writer| format!("F, [2026-04-07T08:12:44.200010 #{writer} {part}\n"))
                .concat()
        };
        assert_eq!(list_errors(&parts.map(log).concat()), [(3, 4), (4, 4)]);
    }
}

#[test]
fn each_rails_exception_counts_once_in_a_long_log() {
    let exception = load_input("ruby-one-error-four-lines.log");
    let in_one_entry =
        "F, [2026-04-07T08:12:01.2 #7] FATAL -- : [a1]\n[a1] Harbour::Full (no lane):\n";
    let text = [exception.as_str(), in_one_entry].concat().repeat(500);
    assert_eq!(read(text)["levels"], json!({ "error": 1_000 }));
    let messages = exception.lines().filter_map(|line| line.split(" -- : ").nth(1));
    let records = messages.map(|text| {
        json!({ "ts": 1_775_549_400, "level": "FATAL", "msg": text }).to_string() + "\n"
    });
    assert_eq!(list_errors(&records.collect::<String>()), [(2, 2)]);
    for text in list_layouts(&(exception + "[5b1e] app/desk.rb:4:in 'Desk#book'\n")) {
        assert_eq!(read(&text)["entries"], 1, "{text}");
    }
}

#[test]
fn a_frame_is_dropped_but_a_box_in_a_message_is_kept() {
    let inside = add_prefix("│ ", &["   Autoscroll:On   Wrap:Off\n", INFO, NODE_ERROR].concat());
    let framed = format!("╭── Logs ──╮\n{inside}╰──────────╯\n");
    assert_eq!(read(&framed)["entries"], 2);
    assert_eq!(list_errors(&framed), [(4, 2)]);
    assert!(list_lines(&[INFO, "┌── Lanes ──┐\n"].concat())[0].message.contains("Lanes"));
}

#[test]
fn the_status_of_a_unit_gives_its_lines_their_year() {
    for (since, age, year) in [
        ("Wed 2021-04-07", "9s", 2021),
        ("Wed 2021-04-07", "2 years 3 months", 2021),
        ("Sun 2020-11-01", "5 months 5 days", 2021),
        ("Sun 2020-11-01", "2 years 5 months", 2023),
    ] {
        let text =
            load_input("unit-status-year.txt").replace("Wed 2021-04-07", since).replace("9s", age);
        assert_eq!(read(&text)["first"], format!("{year}-04-07T08:12:01Z"), "{text}");
    }
}

#[test]
fn the_module_of_apache_may_have_no_name() {
    let text = load_input("module-with-digit.log").replace("php7", "");
    assert_eq!(read(text)["levels"], json!({ "warn": 1, "error": 2 }));
}

#[test]
fn json_below_other_text_is_reported_unless_an_entry_quotes_it() {
    let pod = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "creationTimestamp": "2026-04-07T08:12:01Z" } });
    for (text, kind) in [
        (load_input("json-after-comment.json"), "text"),
        (format!("Warning: this version is deprecated\n{pod:#}\n"), "text"),
        (format!("W0407 08:12:01.100000 7 gcp.go:120] the plugin is deprecated\n{pod:#}\n"), "log"),
    ] {
        let result = read(&text);
        assert_eq!(result["kind"], kind, "{text}");
        assert_warns(&result, "The JSON in line 2 was not read");
    }
    let quoted = read(format!("{INFO}{:#}\n", pod["metadata"]));
    assert_eq!(pick(&quoted, "entries warnings"), json!([1, []]));
}
