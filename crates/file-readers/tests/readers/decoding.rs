use crate::{assert_warns, load, load_text, pick, read};
use serde_json::json;

/// Each sample, and the fields that must not depend on how it was captured.
const SAMPLES: [(&str, &str); 6] = [
    ("jvm/jdk17-jstack-l.txt", "kind summary dumps/0/pools"),
    ("kafka/cli/topics-describe-1-broker2-down.txt", "kind brokers"),
    ("kafka/cli/group-search-indexer-offsets-verbose.txt", "kind groups"),
    ("kafka/logs/request-log.txt", "kind percentiles"),
    ("jvm/jdk25-zgc.log", "kind pauses total_pause_ms"),
    ("kafka-recording/logs/broker23-server.log.gz", "kind groups/0/reasons"),
];

#[test]
fn encodings_and_framing_do_not_change_the_result() {
    for (name, fields) in SAMPLES {
        let text = load_text(name);
        let wrap = |before: &str, after: &str| {
            text.lines().flat_map(|line| [before, line, after]).collect::<String>().into_bytes()
        };
        let docker = text
            .lines()
            .map(|line| format!("{}\n", json!({ "log": line, "time": "2026-12-25T10:00:00Z" })));
        let variants = [
            ("UTF-16LE", text.encode_utf16().flat_map(u16::to_le_bytes).collect()),
            (
                "UTF-16BE",
                format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_be_bytes).collect(),
            ),
            ("BOM", format!("\u{feff}{text}").into_bytes()),
            ("CRLF", wrap("", "\r\n")),
            ("CR", wrap("", "\r")),
            ("double spacing", wrap("", "\n\n")),
            ("colours", wrap("\x1b[1;31m", "\x1b[0m\n")),
            ("no-break spaces", text.replace([' ', '\t'], "\u{a0}").into_bytes()),
            ("fence", format!("```text\n[ops@jump ~]$ cat file\n{text}\n```\n").into_bytes()),
            ("kubectl", wrap("[pod/kafka-0/kafka] 2026-12-25T10:00:00.123456789Z ", "\n")),
            ("stern", wrap("depot-kafka-0 kafka ", "\n")),
            ("Compose", wrap("kafka_1  | ", "\n")),
            ("journald", wrap("Dec 25 10:00:00 node-1 java[812]: ", "\n")),
            ("Docker", docker.collect::<String>().into_bytes()),
        ];
        let expected = pick(&read(&text), fields);
        assert_ne!(expected[0], "text");
        for (variant, bytes) in variants {
            assert_eq!(pick(&read(bytes), fields), expected, "{name}, {variant}");
        }
    }
}

#[test]
fn truncated_gzip_yields_its_start_and_says_so() {
    let bytes = load("kafka/logs/broker-1-server.log.gz");
    let result = read(&bytes[..bytes.len() / 2]);
    assert_eq!(result["kind"], "broker-log");
    assert_warns(&result, "truncated or damaged");
}

#[test]
fn an_archive_is_named_instead_of_shown() {
    let result = read(load("kafka-recording/prometheus-tsdb.tar.gz"));
    assert_eq!(pick(&result, "kind input/lines"), json!(["binary", 0]));
    assert_warns(&result, "tar archive");
}

#[test]
fn an_overlong_line_counts_once() {
    let result = read(format!("first\n{}\nlast", "\u{e9}".repeat(2_500_000)));
    assert_eq!(pick(&result, "input/lines input/encoding"), json!([3, "UTF-8"]));
    assert_warns(&result, "longer than 4 MiB");
}
