//! Where the entries of a log start, and what their messages, levels and times are.

mod agreement;
mod headlines;
mod splitting;

use crate::{NOW, assert_warns, list_layouts, load_text, pick, read};
use evidence::time::{Micros, Window};
use file_readers::Options;
use file_readers::files::readers::analyze_with_patterns;
use file_readers::files::viewer::{Filter, find_span, read_page};
use file_readers::logs::patterns::Miner;
use ledger::id::EvidenceId;
use log_explorer::{FileExplorer, FileRequest};
use serde_json::{Value, json};
use service_types::explore::{Baseline, Content, LogLine, LogSearch, Severity, Task};

fn options() -> Options {
    Options { recorded_at: NOW, ..Options::default() }
}

fn load_input(name: &str) -> String {
    load_text(&format!("inputs/{name}"))
}

fn explore(text: &str, task: Task) -> Content {
    let span = find_span(&mut text.as_bytes(), &options()).expect("no I/O");
    let request = FileRequest {
        evidence: EvidenceId(1),
        search: LogSearch::default(),
        task,
        span: span.unwrap_or(Window { start: NOW, end: NOW.plus_secs(1) }),
        window: None,
        onset: None,
        anchor: None,
    };
    let explorer = FileExplorer::new(request).expect("a valid request");
    explorer.read(&mut text.as_bytes(), &options()).expect("no I/O").content
}

/// Oldest first.
fn list_lines(text: &str) -> Vec<LogLine> {
    let Content::Lines(view) = explore(text, Task::Lines) else { return Vec::new() };
    view.lines.into_iter().rev().collect()
}

/// Each pattern as `count template`, sorted. The explorer and the command line must agree.
#[track_caller]
fn list_patterns(text: &str) -> Vec<String> {
    let task = Task::Patterns { baseline: Baseline::Omitted };
    let Content::Patterns(view) = explore(text, task) else { return Vec::new() };
    let mut rows: Vec<_> =
        view.patterns.iter().map(|it| format!("{} {}", it.current.count, it.template)).collect();
    let mined = analyze_with_patterns(None, &mut text.as_bytes(), &options(), Miner::default());
    let mined = mined.expect("no I/O").1.patterns;
    let mut mined: Vec<_> =
        mined.iter().map(|it| format!("{} {}", it.current.count, it.template)).collect();
    rows.sort();
    mined.sort();
    assert_eq!(rows, mined);
    rows
}

#[test]
fn each_row_of_a_log_in_csv_is_one_entry() {
    let export = load_input("log-export.csv");
    for text in [
        export.replace(',', ";"),
        export.replace('\n', "\r\n"),
        export.replace("timestamp,message", "Letters\n\nDate,Content"),
        format!("```csv\n{export}```\n"),
        export.clone(),
    ] {
        assert_eq!(list_lines(&text).len(), 4, "{text}");
        assert_eq!(list_patterns(&text).len(), 2, "{text}");
    }
    let refusal = &list_lines(&export)[2];
    assert!(refusal.message.ends_with(r#"relay "north" refused letter 13"#), "{refusal:?}");
    assert_eq!((refusal.id.index, refusal.severity), (6, Severity::Error));
    assert_eq!(refusal.at, Some(Micros::from_secs(1_780_405_203)));
}

#[test]
fn an_unquoted_message_keeps_its_commas_and_quotes() {
    let lines = list_lines("time,message\n1780405200,a 5\" card, folded\n1780405201,sent\n");
    let messages: Vec<_> = lines.iter().map(|line| line.message.as_str()).collect();
    assert_eq!(messages, ["a 5\" card, folded", "sent"]);
}

#[test]
fn entries_have_their_own_times_and_levels() {
    for (name, entries, errors, warnings, first, last) in [
        ("untimed-fatal.log", 7, 2, 0, "2026-04-07T08:10:00", "2026-04-07T08:14:08"),
        ("zone-behind-local-prefix.log", 3, 1, 1, "2026-04-07T08:12:01", "2026-04-07T08:12:04"),
        ("zone-on-some-lines.log", 3, 1, 0, "2026-04-07T08:12:01", "2026-04-07T08:12:02"),
        ("level-above-message.log", 4, 1, 1, "2026-04-17T08:12:01", "2026-04-17T08:12:41"),
        ("time-inside-message.log", 3, 2, 0, "2026-04-07T08:10:00", "2026-04-07T08:10:09"),
        ("time-above-message.log", 3, 0, 0, "2026-04-07T08:10:00", "2026-04-07T08:11:45"),
        ("json-nan.jsonl", 3, 1, 0, "2026-04-07T08:10:00", "2026-04-07T08:12:00"),
        ("level-as-at.log", 2, 1, 0, "2026-04-07T08:10:00", "2026-04-07T08:10:31"),
        ("framed-lines.log", 3, 2, 0, "2026-04-07T08:10:00", "2026-04-07T08:10:05"),
        ("compact-date.log", 3, 1, 1, "2026-04-07T08:10:00", "2026-04-07T08:10:37"),
        ("year-after-time.log", 2, 1, 0, "2024-03-03T06:14:09", "2024-03-03T06:15:51"),
    ] {
        let plain = load_input(name);
        let from_compose = plain.lines().flat_map(|line| ["ferry-1  | ", line, "\n"]).collect();
        for text in [plain.replace('\n', "\r\n"), from_compose, plain] {
            let expected = (entries, errors, warnings, first, last);
            let result = read(&text);
            let count = |path| result.pointer(path).and_then(Value::as_u64).unwrap_or(0);
            let time = |key: &str| result[key].as_str().map_or("", |time| &time[..19]);
            let levels = (count("/levels/error"), count("/levels/warn"));
            let summary = (count("/entries"), levels.0, levels.1, time("first"), time("last"));
            assert_eq!(summary, expected, "{text}");
            let lines = list_lines(&text);
            let count = |severity| lines.iter().filter(|it| it.severity == severity).count() as u64;
            let listed = (lines.len() as u64, count(Severity::Error), count(Severity::Warn));
            assert_eq!(listed, (entries, errors, warnings), "{text}");
        }
    }
}

#[test]
fn patterns_are_those_of_the_messages() {
    for (name, expected) in [
        ("access-without-message.jsonl", ["2 POST /book 503", "3 GET /sailings 200"]),
        ("time-above-message.log", ["1 Timetable loaded", "2 Booking store is unreachable"]),
    ] {
        assert_eq!(list_patterns(&load_input(name)), expected);
    }
    let crashes = list_patterns(&load_input("untimed-fatal.log"));
    assert!(crashes[0].starts_with("2 ") && crashes[0].ends_with("out of memory"), "{crashes:?}");
}

#[test]
fn a_trace_in_one_record_for_each_line_is_one_pattern() {
    let ship = |(millis, app, text): &(i64, &str, &str)| {
        format!("{}\n", json!({ "ts": 1_775_549_400_000 + millis, "app": app, "log": text }))
    };
    let text: String = LOKI_LINES[1..7].iter().rev().map(ship).collect();
    assert_eq!(list_patterns(&text), ["1 booked \"A\", <*> seats", "1 no fare"]);
}

#[test]
fn a_trace_joins_the_error_of_its_own_stream_in_a_pattern() {
    let ship = |(stream, text): (&str, &str)| {
        format!("{}\n", json!({ "ts": 1_775_549_400, "stream": stream, "log": text }))
    };
    let records = [
        ("stderr", "ERROR no fare"),
        ("stdout", "INFO sailing booked"),
        ("stderr", "java.io.IOException: reset"),
        ("stderr", "\tat ferry.Fares.load(Fares.java:12)"),
    ];
    assert_eq!(list_patterns(&records.map(ship).concat()), ["1 no fare", "1 sailing booked"]);
}

#[test]
fn a_status_code_is_found_anywhere_in_an_access_log() {
    for format in [
        "2026-04-07T08:10:00 192.0.2.10:8080 STATUS GET /sailings HTTP/1.1 SIZE",
        r#"10.0.0.1:47756 [07/Apr/2026:08:10:00.924] web app/a1 0/0/0/2/2 STATUS SIZE - - ---- 2/3/0/0/0 0/0 "GET /sailings HTTP/1.1""#,
        r#"[GIN] 2026/04/07 - 08:10:00 | STATUS | SIZEms | 10.0.0.1 | GET "/sailings""#,
        "2026-04-07 08:10:00 10.0.0.2 GET /sailings - 443 - 10.0.0.1 curl/8 - STATUS 0 0 SIZE",
        "2026-04-07 08:10:00 INFO GET /sailings took SIZE ms, status=STATUS",
    ] {
        let line = |(status, size)| format.replace("STATUS", status).replace("SIZE", size) + "\n";
        let text = [("200", "404"), ("502", "17"), ("200", "301")].map(line).concat();
        let patterns = list_patterns(&text);
        assert_eq!(patterns.len(), 2, "{patterns:?}");
        assert!(patterns[0].contains("502") && patterns[1].contains("200"), "{patterns:?}");
    }
}

#[test]
fn a_report_without_wall_times_names_the_process() {
    let kernel = read(load_input("kernel-uptime.log"));
    assert_eq!(kernel["summary"], "ferry (process 4410) was killed for lack of memory.");
    let fields = "uptime_secs memory_kib line";
    assert_eq!(pick(&kernel["processes"], fields), json!([[51_230.118_774, 3_900_000, 2]]));
    let node = "<--- JS stacktrace --->\n\nFATAL ERROR: Reached heap limit Allocation failed - \
        JavaScript heap out of memory\n 1: 0xb7a940 node::Abort() [node]\n";
    assert_eq!(read(node)["summary"], "Node.js reached its heap limit.");
    let other = read("[   12.500000] eth0: link is down\n[   14.250000] eth0: link is up\n");
    assert_eq!(pick(&other, "kind entries"), json!(["log", 2]));
}

#[test]
fn a_stack_trace_joins_its_error_in_every_layout() {
    let text = "2026-04-07 08:12:44,100 INFO ready\n\
        2026-04-07 08:12:44,120 ERROR no fare\n\
        java.lang.IllegalStateException: closed\n\
        \tat com.ferry.Fares.find(Fares.java:17)\n\
        Caused by: java.io.IOException: reset\n\
        \t... 3 more\n\
        2026-04-07 08:12:44,130 INFO ready\n";
    for text in list_layouts(text).iter().filter(|text| !text.starts_with("```")) {
        let lines = list_lines(text);
        let lengths: Vec<_> = lines.iter().map(|line| line.message.lines().count()).collect();
        assert_eq!(lengths, [1, 5, 1], "{text}");
    }
}

/// The milliseconds after 08:10:00, the app and the text of each line, newest first.
const LOKI_LINES: [(i64, &str, &str); 8] = [
    (3_000, "gate", r#"level=warn msg="queue is long" size=40"#),
    (2_004, "fares", "KeyError: 'night'"),
    (2_003, "fares", "    return TABLE[kind]"),
    (2_003, "desk", r#"{"level":30,"msg":"booked \"A\", 2 seats","seats":2}"#),
    (2_002, "fares", r#"  File "/app/fares.py", line 8, in find"#),
    (2_001, "fares", "Traceback (most recent call last):"),
    (2_000, "fares", "2026-04-07 08:10:02,000 ERROR no fare"),
    (0, "desk", r#"{"level":50,"msg":"bank is down"}"#),
];

/// The lines as `logcli`, Grafana and the API give them.
pub(crate) fn list_loki_files() -> Vec<String> {
    const START_MILLIS: i64 = 1_775_549_400_000;
    let lines = LOKI_LINES.map(|(millis, app, text)| {
        let millis = START_MILLIS + millis;
        (millis, Micros(1_000 * millis).rfc3339(), app, text)
    });
    let print = |format: &dyn Fn(i64, &str, &str, &str) -> String| {
        lines.each_ref().map(|(millis, time, app, text)| format(*millis, time, app, text))
    };
    let logcli = print(&|_, time, app, text| {
        format!("{}Z {:13} {}\n", &time[..19], format!("{{app=\"{app}\"}}"), text.trim())
    });
    let notes = "2026/04/09 17:00:00 http://loki/loki/api/v1/query_range?limit=30\n\
        2026/04/09 17:00:00 Common labels: {zone=\"north\"}\n";
    let labels = |app: &str| json!({ "app": app, "zone": "north" });
    let jsonl = print(&|_, time, app, text| {
        format!("{}\n", json!({ "labels": labels(app), "line": text, "timestamp": time }))
    });
    let items = print(&|millis, time, app, text| {
        let (text, labels) = (json!(text), labels(app));
        format!(
            r#"{{"line":{text},"timestamp":"{millis}000000","date":"{time}","fields":{labels}}}"#
        )
    });
    let reordered = print(&|millis, time, app, text| {
        let nanos = format!("{millis}000000");
        json!({ "date": time, "fields": labels(app), "line": text, "timestamp": nanos }).to_string()
    });
    let rows = |separator: char| {
        print(&|millis, time, app, text| {
            let (millis, nanos) = (millis.to_string(), format!("{millis}000000"));
            let text = format!("\"{}\"", text.replace('"', "\"\""));
            [time, &millis, &text, &nanos, "a1", app, "north\r\n"].join(&separator.to_string())
        })
    };
    let streams = ["gate", "fares", "desk"].map(|app| {
        let own = lines.iter().filter(|line| line.2 == app);
        let values: Vec<_> = own.map(|line| json!([format!("{}000000", line.0), line.3])).collect();
        json!({ "stream": labels(app), "values": values })
    });
    let respond = |result: String| {
        format!(r#"{{"status":"success","data":{{"resultType":"streams","result":{result}}}}}"#)
    };
    vec![
        notes.to_owned() + &logcli.concat(),
        jsonl.concat(),
        format!("[{}]", items.join(",")),
        format!(
            "\u{feff}\"Date\",\"Time\",\"Line\",\"tsNs\",\"id\",\"app\",\"zone\"\r\n{}",
            rows(',').concat()
        ),
        respond(json!(streams).to_string()),
        respond(format!("{:#}", json!(streams))),
        respond(json!(streams).to_string()).replace(r#""data""#, r#""warnings":["slow"],"data""#),
        format!(
            r#"{{"data":{{"result":{},"resultType":"streams"}},"status":"success"}}"#,
            json!(streams)
        ),
        format!("sep=;\nDate;Time;Line;tsNs;id;app;zone\n{}", rows(';').concat()),
        format!("# saved at night\n// from Explore\n[{}]", items.join(",\n")),
        format!("[{}]", jsonl.join(",")),
        format!("[{}]", reordered.join(",")),
    ]
}

#[test]
fn every_file_from_loki_gives_the_same_entries() {
    for text in list_loki_files() {
        let expected = json!(["log", { "info": 1, "warn": 1, "error": 2 }, "2026-04-07T08:10:03Z"]);
        assert_eq!(pick(&read(&text), "kind levels last"), expected, "{text}");
        let lines = list_lines(&text);
        let mut found: Vec<_> = (lines.iter())
            .map(|it| {
                (
                    it.service.as_str(),
                    it.severity,
                    it.message.lines().map(str::trim).collect::<Vec<_>>(),
                )
            })
            .collect();
        found.sort();
        let traceback = [5, 4, 2, 1].map(|position| LOKI_LINES[position].2.trim());
        let expected: [(_, _, Vec<_>); 4] = [
            ("desk", Severity::Error, vec!["bank is down"]),
            ("desk", Severity::Info, vec!["booked \"A\", 2 seats"]),
            ("fares", Severity::Error, [&["no fare"][..], &traceback[..]].concat()),
            ("gate", Severity::Warn, vec!["queue is long"]),
        ];
        assert_eq!(found, expected, "{text}");
        let zone = ("zone".to_owned(), "north".to_owned());
        assert!(lines.iter().all(|line| line.fields.contains(&zone)), "{text}");
        // An entry is cited by the line that the viewer shows for it.
        let cited = lines.iter().find(|line| line.message == "bank is down").unwrap().id.index;
        let page = read_page(&mut text.as_bytes(), &options(), &Filter::default(), cited).unwrap();
        assert!(page.lines[0].text.contains("bank is down"), "{text}");
    }
}

#[test]
fn the_text_download_of_grafana_has_only_common_labels() {
    let text = "Common labels: {\"app\":\"desk\"}\n\n\n\
        1775549401000\t2026-04-07T08:10:01.000Z\t{\"level\":50,\"msg\":\"bank is down\"}\n\
        1775549400000\t2026-04-07T08:10:00.000Z\tWARN bank is slow\n";
    let expected = json!([{ "warn": 1, "error": 1 }, []]);
    assert_eq!(pick(&read(text), "levels warnings"), expected);
    let lines = list_lines(text);
    let found: Vec<_> = lines.iter().map(|it| (it.service.as_str(), it.message.as_str())).collect();
    assert_eq!(found, [("desk", "bank is slow"), ("desk", "bank is down")]);
}

#[test]
fn an_export_that_is_cut_off_says_so() {
    let text = &list_loki_files()[2];
    let result = read(&text[..text.len() - 30]);
    // Seven lines remain, four of which are the traceback of one error.
    assert_eq!(result["entries"], 3);
    assert_warns(&result, "cut off");
}
