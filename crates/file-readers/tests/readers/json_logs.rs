//! JSON logs. Field names and level numbers follow each library's documentation.

use crate::{NOW, assert_warns, load_text, pick, read};
use evidence::logs::entries::entries;
use evidence::time::Micros;
use file_readers::files::readers::log::Level;
use file_readers::files::viewer::{Filter, read_page};
use file_readers::{Options, Report, analyze};
use serde_json::json;

/// 8 April 2026 09:10:00.250 UTC.
const AT: Micros = Micros(1_775_639_400_250_000);

/// The error "Disk full" at [`AT`], as each library writes it.
const ERRORS: &[&str] = &[
    r#"{"@timestamp":"2026-04-08T09:10:00.250Z","log.level":"ERROR","message":"Disk full","ecs.version":"1.2.0"}"#,
    r#"{"log":{"level":"error"},"event":{"dataset":"a"},"message":"Disk full","@timestamp":"2026-04-08T09:10:00.250Z"}"#,
    r#"{"timeUnixNano":"1775639400250000000","severityNumber":17,"body":{"stringValue":"Disk full"}}"#,
    r#"{"Timestamp":"2026-04-08T09:10:00.250Z","SeverityText":"Error","Body":"Disk full"}"#,
    r#"{"level":"error","ts":1775639400.25,"caller":"a.go:1","msg":"Disk full"}"#,
    r#"{"level":"dpanic","ts":1.77563940025e+09,"msg":"Disk full"}"#,
    r#"{"level":50,"time":1775639400250,"pid":1,"msg":"Disk full","user":"ann"}"#,
    r#"{"name":"a","level":60,"msg":"Disk full","time":"2026-04-08T09:10:00.250Z","v":0}"#,
    r#"{"err":{"level":"info","time":"2020-01-01T00:00:00Z"},"level":"error","msg":"Disk full","time":"2026-04-08T11:10:00.25+02:00"}"#,
    r#"{"time":"2026-04-08T09:10:00.250Z","level":"ERROR+2","msg":"Disk full"}"#,
    r#"{"@t":"2026-04-08T09:10:00.2500000Z","@mt":"Disk {State}","@m":"Disk full","@l":"Fatal"}"#,
    r#"{"@timestamp":"2026-04-08T09:10:00.250Z","@version":"1","message":"Disk full","level":"ERROR","level_value":40000}"#,
    r#"{"instant":{"epochSecond":1775639400,"nanoOfSecond":250000000},"level":"ERROR","message":"Disk full"}"#,
    r#"{"message":"Disk full","level":400,"level_name":"ERROR","datetime":"2026-04-08T09:10:00.250000+00:00"}"#,
    r#"{"version":"1.1","level":3,"short_message":"Disk full","timestamp":1775639400.25}"#,
    r#"{"asctime": "2026-04-08 09:10:00,250", "levelname": "CRITICAL", "message": "Disk full"}"#,
    r#"{"timestamp":"2026-04-08T09:10:00.250Z","level":"ERROR","fields":{"message":"Disk full"}}"#,
    r#"{"t":{"$date":"2026-04-08T09:10:00.250+00:00"},"s":"E","c":"STORAGE","msg":"Disk full"}"#,
];

#[test]
fn each_library_gives_time_level_and_message() {
    for line in ERRORS {
        for (before, after) in [
            ("", "\n"),
            ("\u{feff}", "\r\n"),
            ("gateway-1  | ", "\n"),
            ("[pod/a-0/app] 2026-04-08T09:10:00.250Z ", "\n"),
            ("2026-04-08T09:10:00.250Z stdout F ", "\n"),
            ("Apr  8 09:10:00 node-1 app[7]: ", "\n"),
        ] {
            let text = format!("{before}{line}{after}");
            assert_eq!(
                pick(&read(text.repeat(2)), "kind entries levels first warnings"),
                json!(["log", 2, { "error": 2 }, "2026-04-08T09:10:00.250Z", []]),
                "{text}"
            );
            let found = entries(&text, NOW).unwrap();
            assert_eq!((found.form, found.entries[0].at), ("log", AT), "{text}");
            assert!(found.entries[0].text.split_once(' ').unwrap().1.starts_with("Disk full"));
        }
    }
}

#[test]
fn the_samples_have_two_errors_and_a_warning() {
    for name in ["json-log.jsonl", "json-log-late-time.jsonl", "json-log-epoch.log"] {
        let result = read(load_text(&format!("inputs/{name}")));
        assert_eq!(
            pick(&result, "kind summary"),
            json!([
                "log",
                "4 entries, 8 Apr 2026 09:10:00 to 09:13:00 UTC. 2 errors and 1 warning."
            ]),
            "{name}"
        );
    }
}

#[test]
fn fields_reach_the_preview_and_the_timeline() {
    let line = r#"{"msg":"Payment \"7\" failed","host":{"name":"pay-1"},"http":{"status":503},"level":40,"time":1775639400250}"#;
    let entry = &entries(line, NOW).unwrap().entries[0];
    assert_eq!((&*entry.who, &*entry.text), ("pay-1", "WARN Payment \"7\" failed http.status=503"));
    let analysis = analyze(line.as_bytes(), &Options::default()).unwrap();
    let Report::Log(log) = &analysis.report else { panic!("a log expected") };
    assert_eq!(
        json!(log.preview[0].fields),
        json!([["level", "WARN"], ["host.name", "pay-1"], ["http.status", "503"]])
    );
    assert!(analysis.build_sections().iter().any(|section| section.title == "Entries"));
}

#[test]
fn an_otlp_batch_has_an_entry_per_record() {
    let record = |severity: u8| {
        json!({
            "timeUnixNano": "0", "observedTimeUnixNano": "1775639400250000000",
            "severityNumber": severity, "body": { "stringValue": "Slow" },
            "attributes": [{ "key": "ms", "value": { "intValue": "900" } }],
        })
    };
    let batch = json!({ "resourceLogs": [{
        "resource": { "attributes": [{ "key": "service.name", "value": { "stringValue": "pay" } }] },
        "scopeLogs": [{ "logRecords": [record(13), record(9)] }],
    }] })
    .to_string();
    assert_eq!(read(&batch)["levels"], json!({ "info": 1, "warn": 1 }));
    let entry = &entries(&batch, NOW).unwrap().entries[0];
    assert_eq!((entry.at, &*entry.who, &*entry.text), (AT, "pay", "WARN Slow ms=900"));
}

#[test]
fn the_viewer_filters_by_the_level_field() {
    let text = "{\"msg\":\"ERROR budget is fine\",\"level\":30,\"time\":1775639400000}\n\
        {\"msg\":\"a\",\"level\":50,\"time\":1775639401000}\n\
        {\"msg\":\"b\",\"level\":50,\"time\":1775639460000}\n";
    let filter =
        Filter { min_level: Some(Level::Warn), to: Some(AT.plus_secs(5)), ..Filter::default() };
    let page = read_page(&mut text.as_bytes(), &Options::default(), &filter, 0).unwrap();
    let lines: Vec<_> = page.lines.iter().map(|line| (line.number, line.level)).collect();
    assert_eq!(lines, [(2, Some(Level::Error))]);
}

#[test]
fn other_lines_and_unknown_levels_are_reported() {
    let result = read(format!(
        "> node server.js\n{}\n{}\n{{\"level\":\"error\",\"msg\":\"cut o",
        ERRORS[4], r#"{"level":2,"ts":1775639400,"msg":"a"}"#
    ));
    assert_eq!(pick(&result, "kind entries input/lines_skipped"), json!(["log", 2, 2]));
    assert_warns(&result, "No level was recognized in 1 of 2 entries");
    let serilog = read(r#"{"@t":"2026-04-08T09:10:00Z","@mt":"ERROR is only a word"}"#);
    assert_eq!(serilog["levels"], json!({ "info": 1 }));
}

#[test]
fn json_inside_a_message_is_not_the_entry() {
    for start in [
        "2026-04-09T10:00:00Z INFO got ",
        "2026-04-09 10:00:00 INFO body: ",
        "2026-04-09T10:00:00Z\tinfo\tgot\t",
    ] {
        let result = read(format!("{start}{}", ERRORS[4]));
        assert_eq!(pick(&result, "first levels"), json!(["2026-04-09T10:00:00Z", { "info": 1 }]));
    }
}

#[test]
fn chats_alerts_and_arrays_stay_entries() {
    for line in [
        r#"{"type":"message","ts":"1775639400.000200","user":"U1","text":"ERROR again"}"#,
        r#"{"ts":{"$date":"2026-04-08T09:10:00Z"},"msg":"hello","u":{"username":"ann"}}"#,
        r#"{"timestamp":"2026-04-08T09:10:00Z","content":"hello","author":{"name":"ann"}}"#,
        r#"{"time":"2026-04-08T09:10:00Z","severity":"critical","summary":"Disk full"}"#,
        r#"{"time":"2026-04-08T09:10:00Z","message":"Deployed 1.4"}"#,
    ] {
        assert_eq!(pick(&read(format!("{line}\n{line}")), "kind entries"), json!(["entries", 2]));
    }
    let export = r#"{"date":"2026-04-09T00:00:00Z","messages":[{"ts":"1775639400.0","text":"a"}]}"#;
    assert_eq!(read(export)["kind"], "entries");
    let array = format!("[\n{0},\n{0}\n]", ERRORS[4]);
    assert_eq!(pick(&read(array), "kind entries"), json!(["entries", 2]));
}
