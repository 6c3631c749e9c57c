use crate::{assert_warns, load, load_text, pick, read};
use file_readers::input::{Decoder, decode_document};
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

fn decode(mut bytes: &[u8]) -> String {
    decode_document(&mut bytes).expect("no I/O").expect("small")
}

/// A ZIP archive's entries with these names, without their sizes and content.
fn list_zip_entries(names: &[&str]) -> Vec<u8> {
    let padding = "\0".repeat(26);
    names.iter().flat_map(|name| format!("PK\x03\x04{padding}{name}").into_bytes()).collect()
}

#[test]
fn workbooks_and_documents_are_not_called_archives() {
    // Apache POI writes these parts before all others.
    let shared = ["[Content_Types].xml", "_rels/.rels", "docProps/app.xml", "docProps/core.xml"];
    let office = |part: &str| [list_zip_entries(&shared), list_zip_entries(&[part])].concat();
    for (bytes, advice) in [
        (load("inputs/report.xlsx"), "Save it as CSV"),
        (load("inputs/report.ods"), "Save it as CSV"),
        (load("inputs/report.xls"), "save it as CSV"),
        (office("xl/workbook.xml"), "Save it as CSV"),
        (load("inputs/report.odt"), "This is a document"),
        (office("word/document.xml"), "This is a document"),
        (office("ppt/presentation.xml"), "This is a document"),
        ([list_zip_entries(&["lag.xlsx"]), load("inputs/report.xlsx")].concat(), "ZIP archive"),
    ] {
        let result = read(&bytes);
        assert_eq!(pick(&result, "kind input/lines"), json!(["binary", 0]), "{advice}");
        assert_warns(&result, advice);
        assert!(!Decoder::can_read_whole(&mut bytes.as_slice()).unwrap(), "{advice}");
    }
}

#[test]
fn text_that_begins_like_a_signature_is_text() {
    let like_tar = format!("{:256}mustard", "x");
    for start in ["BM", "MZ", "#!", "<?xml", "GIF", "SQLite", "PK", "Serving %PDF-1.7", &like_tar] {
        let text = format!("{start} one\ntwo\n");
        assert_eq!(decode(text.as_bytes()), text);
        assert!(Decoder::can_read_whole(&mut text.as_bytes()).unwrap(), "{start}");
    }
}

#[test]
fn each_encoding_is_read_when_its_first_letter_comes_late() {
    let start = "A line in ASCII.\n".repeat(50_000);
    let text = format!("{start}J\u{f6}rg paid 5 \u{20ac}\n");
    let marked = format!("\u{feff}{text}");
    let cases: [(&str, Vec<u8>); 4] = [
        ("UTF-8", text.clone().into_bytes()),
        ("windows-1252", [start.as_bytes(), b"J\xf6rg paid 5 \x80\n"].concat()),
        ("UTF-16LE", marked.encode_utf16().flat_map(u16::to_le_bytes).collect()),
        ("UTF-16BE", text.encode_utf16().flat_map(u16::to_be_bytes).collect()),
    ];
    for (encoding, bytes) in cases {
        assert!(decode(&bytes) == text, "{encoding}");
        assert_eq!(pick(&read(bytes), "input/encoding input/lines"), json!([encoding, 50_001]));
    }
}

#[test]
fn writers_with_different_encodings_can_share_a_log() {
    assert_eq!(decode(b"J\xc3\xb6rg\nJ\xf6rg\n"), "J\u{f6}rg\nJ\u{f6}rg\n");
}

#[test]
fn a_broken_escape_sequence_hides_no_text_and_no_line() {
    let text = "one\x1b]0;title\ntwo \x1bPassword\nthree \x1bsecret\n35=D\x0149=A\n";
    assert_eq!(decode(text.as_bytes()), "one\ntwo Password\nthree secret\n35=D\x0149=A\n");
}

#[test]
fn an_overlong_line_counts_once() {
    let result = read(format!("first\n{}\nlast", "\u{e9}".repeat(2_500_000)));
    assert_eq!(pick(&result, "input/lines input/encoding"), json!([3, "UTF-8"]));
    assert_warns(&result, "longer than 4 MiB");
}
