//! Levels, zones and years of text logs, and output that only resembles a log.

use crate::{NOW, assert_warns, load_text, pick, read};
use evidence::import::timeline::parse_paste;
use evidence::logs::entries::entries;
use evidence::time::Zone;
use file_readers::input::gunzip;
use file_readers::{Options, analyze_as};
use serde_json::{Value, json};
use std::io::Read;

/// The sample as it is, from Windows, and from Compose.
fn load_layouts(name: &str) -> [String; 3] {
    let text = load_text(&format!("inputs/{name}"));
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [add_prefix("booking-1  | ", &text), windows, text]
}

fn add_prefix(prefix: &str, text: &str) -> String {
    text.lines().flat_map(|line| [prefix, line, "\n"]).collect()
}

fn read_as(kind: &str, text: &str) -> Value {
    let options = Options { recorded_at: NOW, ..Options::default() };
    let reader = kind.parse().expect("a file kind");
    json!(analyze_as(Some(reader), &mut text.as_bytes(), &options).expect("no I/O"))
}

#[test]
fn levels_are_counted_in_each_notation() {
    for (name, levels) in [
        ("levels-letter.log", json!({ "info": 1, "warn": 3, "error": 1 })),
        ("levels-mixed-case.log", json!({ "info": 1, "warn": 2, "error": 1 })),
        ("levels-redis.log", json!({ "info": 2, "warn": 1 })),
        ("long-stack-traces.log", json!({ "error": 3 })),
    ] {
        for text in load_layouts(name) {
            assert_eq!(
                pick(&read(&text), "kind levels warnings"),
                json!(["log", levels, []]),
                "{text}"
            );
        }
    }
    let quoted = read_as("log", &load_text("inputs/quoted-columns.tsv"));
    assert_eq!(pick(&quoted, "entries levels/warn"), json!([2, 1]));
    for (line, level) in [
        ("[Wed Apr 08 09:10:01.120 2026] [core:error] [pid 7] gone", "error"),
        ("Apr  8 09:10:01 node-1 daemon.err app: gone", "error"),
        ("Apr  8 09:10:01 node-1 sshd[7]: error: gone", "error"),
        ("2026-04-08 09:10:01.120 +02:00 [WRN] slow", "warn"),
        ("2026-04-08T09:10:01Z warn: slow", "warn"),
        ("2026-04-08T09:10:01Z E! [inputs.cpu] gone", "error"),
        ("2026.04.08 09:10:01.120 [ 7 ] {} <Warning> slow", "warn"),
        ("[pod/a/b] W0408 09:10:01.120 1 a.go:1] slow", "warn"),
        ("time=2026-04-08T09:10:01Z status=error msg=\"no ERROR\" level=\"info\"", "info"),
        ("Apr 08, 2026 9:10:01 AM a.B run\nSEVERE: gone", "error"),
    ] {
        assert_eq!(read(line)["levels"], json!({ level: 1 }), "{line}");
    }
}

#[test]
fn unknown_levels_are_reported() {
    let text = "2026-04-08 09:10:01 Error rate is back to normal\n2026-04-08 09:10:02 I am done\n";
    assert_eq!(read(text)["levels"], json!({}));
    assert_warns(&read(text), "No levels were recognized");
    assert_warns(&read(format!("{text}2026-04-08 09:10:03 ERROR a")), "in 2 of 3 entries");
}

#[test]
fn a_zone_is_applied_or_named() {
    for text in load_layouts("zone-hours-only.log") {
        assert_eq!(read(text)["first"], "2026-04-08T09:10:01.500Z");
    }
    for text in load_layouts("zone-abbreviation.log") {
        assert_warns(&read(text), "MSK");
    }
    for (line, first) in [
        ("2026-04-08 06:10:01-03 a", "2026-04-08T09:10:01Z"),
        ("2026-04-08 20:10:01 +11 [7] LOG:  a", "2026-04-08T09:10:01Z"),
        ("2026-04-08 09:10:01 +10 requests", "2026-04-08T09:10:01Z"),
        ("2026-04-08 09:10:01 -05% traffic", "2026-04-08T09:10:01Z"),
    ] {
        assert_eq!(read(line)["first"], first, "{line}");
    }
}

#[test]
fn stated_years_are_kept() {
    for (name, first, last) in [
        ("year-first.log", "2024-04-08T09:10:01Z", "2024-04-08T09:12:44Z"),
        ("two-digit-year.log", "2026-04-18T09:10:01Z", "2026-04-18T09:13:02Z"),
        ("mixed-years.log", "2024-04-08T09:10:01Z", "2024-04-08T09:10:03Z"),
    ] {
        for text in load_layouts(name) {
            assert_eq!(pick(&read(&text), "first last"), json!([first, last]), "{text}");
            assert_eq!(entries(&text, NOW).unwrap().entries[0].at.rfc3339(), first);
        }
    }
    assert_warns(&read(load_text("inputs/two-digit-year.log")), "26/04/18 is ambiguous");
    let day_first = read("18/04/26 23:59:00 INFO a\n19/04/26 00:01:00 INFO b");
    assert_eq!(pick(&day_first, "first warnings"), json!(["2026-04-18T23:59:00Z", []]));
    let klog = read("Log file created at: 2023/12/31 23:59:00\nI0101 00:00:10.000 1 a.go:1] a");
    assert_eq!(klog["last"], "2024-01-01T00:00:10Z");
    let late = "Apr  8 09:10:01 a b[1]: c\n".repeat(20_000) + "2024-04-08 09:10:02 d";
    assert_warns(&read(late), "Some lines state no year");
}

#[test]
fn diagnostic_output_is_not_a_log() {
    for (name, kind) in [
        ("describe-pod.txt", "kubectl"),
        ("events.txt", "kubectl"),
        ("goroutines.txt", "goroutines"),
        ("hot-threads.txt", "hot-threads"),
    ] {
        let layouts = load_layouts(name);
        let text = &layouts[2];
        let others = [
            add_prefix("2026-04-08T09:10:01.5Z ", text),
            format!("$ date\nWed Apr  8 09:10:01 UTC 2026\n{text}"),
            text.replace("  ", " "),
        ];
        for text in layouts.iter().chain(&others) {
            assert_eq!(read(text)["kind"], kind, "{text}");
        }
    }
    let events = "TIME                   TYPE      REASON    MESSAGE\n\
        2026-04-08T09:10:01Z   Warning   BackOff   Restarting\n";
    let status = "status:\n  startedAt: \"2026-04-08T09:10:01Z\"\n  phase: Running\n";
    assert_eq!(read(events)["events"][0]["last_seen"]["at"], "2026-04-08T09:10:01Z");
    assert_eq!(read(status)["kind"], "text");
    let crash = "2026/04/08 09:10:01 serving\n".repeat(5) + &load_text("inputs/goroutines.txt");
    assert_eq!(pick(&read(crash), "kind entries"), json!(["log", 5]));
}

#[test]
fn a_failed_command_is_reported_with_its_cause() {
    let cause = "Timed out waiting for a node assignment. Call: listTopics";
    let exception = format!("org.apache.kafka.common.errors.TimeoutException: {cause}");
    let retries = "[2026-04-08 09:10:01,120] WARN [AdminClient clientId=adminclient-1] Connection \
        to node -1 could not be established. (org.apache.kafka.clients.NetworkClient)\n"
        .repeat(30);
    let stdout = format!("Error while executing topic command : {cause}\n");
    let stderr = format!(
        "[2026-04-08 09:11:01,120] ERROR {exception}\n (org.apache.kafka.tools.TopicCommand)\n"
    );
    let groups = format!("Error: Executing consumer group command failed due to {exception}\n");
    let expected = format!("The command failed: {cause}");
    for text in
        [&stdout, &stderr, &format!("{retries}{stdout}{stderr}"), &format!("{retries}{groups}")]
    {
        assert_eq!(read(text)["summary"], expected, "{text}");
    }
    assert_eq!(read_as("topics", &stdout)["summary"], expected);
    assert_eq!(read_as("log", &stderr)["kind"], "log");
    assert_warns(&read("Error from server (NotFound): pods \"a\" not found"), "command failed");
    assert_warns(&read(load_text("inputs/topics-for-groups.txt") + &stdout), "may be incomplete");
    assert_eq!(read(format!("2026-04-08 09:10:00 INFO setup\n{stdout}"))["kind"], "log");
}

#[test]
fn a_heading_with_a_time_takes_the_text_below_it() {
    for notes in [
        "## 09:14\nLag alert\nfires\n\n## 09:31\n- Broker 2: restarted",
        "# Outage\n\n## 2026-04-08\n\n### 09:14 UTC ###\r\n\r\nLag alert fires\n\n---\n\n### 09:31 Broker 2\nrestarted",
        "**09:14**\nLag alert fires\n\n**09:31** \nBroker 2: restarted",
        "## [09:14]\nLag alert fires\n## [09:31]\nBroker 2: restarted",
    ] {
        let found = parse_paste(notes, "2026-04-08".parse().ok(), &Zone::utc(), NOW).entries;
        let found: Vec<_> =
            found.iter().map(|it| format!("{} {}", it.at.clock(), it.text)).collect();
        assert_eq!(found, ["09:14:00 Lag alert fires", "09:31:00 Broker 2: restarted"], "{notes}");
    }
    let file = entries("## 2026-04-08 09:14\n\nLag alert fires\n", NOW).unwrap();
    assert_eq!(file.entries[0].text, "Lag alert fires");
}

#[test]
fn a_gzipped_response_is_unpacked_unchanged() {
    let body = "{\"label\":\"a\u{a0}b\"}\r\n".as_bytes();
    let mut packed = Vec::new();
    flate2::read::GzEncoder::new(body, flate2::Compression::fast())
        .read_to_end(&mut packed)
        .unwrap();
    assert_eq!(gunzip(packed.clone()).unwrap(), body);
    assert_eq!(gunzip(body.to_vec()).unwrap(), body);
    // The last eight bytes are the checksum and the length.
    let checksum = packed.len() - 8;
    packed[checksum] ^= 1;
    assert!(gunzip(packed).is_err());
}
