//! Layouts and encodings that people paste, from the bytes to the entries.

use crate::{NOW, assert_warns, load, load_text, pick, read};
use evidence::import::timeline::parse_paste;
use evidence::logs::entries::entries;
use evidence::responses::saved::read_any;
use evidence::time::Zone;
use file_readers::input::decode_document;
use serde_json::json;

/// Each entry as `time|author|text`.
fn list_entries(mut bytes: &[u8]) -> Vec<String> {
    let text = decode_document(&mut bytes).expect("no I/O").expect("small");
    let found = entries(&text, NOW).expect(&text).entries;
    found.iter().map(|it| format!("{}|{}|{}", it.at.clock(), it.who, it.text)).collect()
}

fn paste(text: &str) -> Vec<String> {
    let found = parse_paste(text, "2025-03-11".parse().ok(), &Zone::utc(), NOW).entries;
    found
        .iter()
        .map(|entry| format!("{}|{}|{}", entry.at.clock(), entry.author, entry.text))
        .collect()
}

#[test]
fn no_entry_of_a_file_is_lost() {
    for (name, count, expected) in [
        ("log-two-pods.log", 4, "09:14:04|depot-kafka-2 kafka|WARN No answer from broker 1"),
        ("notes-mixed-bullets.txt", 4, "09:31:00||Lag begins to fall"),
        ("notes-indented-bullets.txt", 3, "09:50:00||All clear"),
        ("log-coloured-error.log", 4, "09:14:09||ERROR The disk is full"),
        ("log-after-prompt.log", 2, "09:14:01||INFO Broker 1 starts"),
        ("log-one-line.log", 1, "09:14:01|metrics[812]|caller=store.go:40"),
        ("log-journal-inner-time.log", 2, "09:19:44|mon-1 metrics[812]|level=info"),
        ("log-logfmt.log", 2, "09:19:44||level=warn caller"),
        (
            "slack-alert-in-attachment.json",
            2,
            "09:14:00|Alerts|[FIRING:2] SorterLag: sorter is 40000 records behind",
        ),
        ("table-title-rows.csv", 2, "09:31:00|Teo Lund|Broker 2 restarted"),
        ("table-windows-1252.csv", 2, "09:14:00|J\u{f6}rg Lund|Lag alert fires"),
    ] {
        let bytes = load(&format!("inputs/{name}"));
        let found = list_entries(&bytes);
        assert!(
            found.len() == count && found.iter().any(|entry| entry.starts_with(expected)),
            "{name}: {found:?}"
        );
        assert_eq!(read(bytes)["entries"], count, "{name}");
    }
}

#[test]
fn tables_give_spans_or_say_why_not() {
    let first = &read(load("inputs/pager-created-on.csv"))["preview"][0];
    assert_eq!(pick(first, "at until"), json!(["2025-03-11T09:14:00Z", "2025-03-11T09:50:00Z"]));
    assert_warns(&read(r#"[{"text":"a"},]"#), "line 1 column 15");
    assert_warns(&read(load("inputs/table-header-only.csv")), "no rows");
    assert_warns(&read("time,text\n2025-03-11 09:14 CST,a\n"), "CST is an ambiguous");
    assert_warns(
        &read("time,text\n2025-03-11 09:14,a\nnoon,b\n"),
        "without a readable time (row 2)",
    );
}

#[test]
fn other_layouts_of_one_message_read_the_same() {
    for text in [
        "sep=;\ntime;author;message\n2025-03-11 09:14;ann;lag #C1",
        "```csv\nTime (PDT),who,what\n2025-03-11 02:14,ann,lag #C1\n```",
        "| Time | Who | What |\n|---|---|---|\n| 2025-03-11 09:14 | ann | lag #C1 |",
        "AuthorID,Author,Date,Content\n1,ann,2025-03-11T09:14:00Z,lag #C1",
        "ann [11/Mar/2025:10:14:00 +0100] lag #C1",
        "ann I0311 09:14:00.000 lag #C1",
        r#"[{"ts":"1741684440.0","user":"ann","text":"lag <#C1|>"}]"#,
        r#"[{"timestamp":"2025-03-11T09:14:00Z","author":{"name":"ann"},"content":"","embeds":[{"title":"lag <#C1>"}]}]"#,
        r#"{"type":"post","post":{"type":"system_join_channel","message":"x","create_at":1741684400000,"replies":[{"user_id":"ann","message":"lag #C1","create_at":1741684440000}]}}"#,
        r#"[{"createdDateTime":"2025-03-11T09:14:00Z","from":{"application":{"displayName":"ann"}},"body":{"content":"<tr><td>lag</td><td>#C1</td></tr>"}},
            {"createdDateTime":"2025-03-11T09:15:00Z","body":{"content":"<systemEventMessage/>"}}]"#,
    ] {
        assert_eq!(list_entries(text.as_bytes()), ["09:14:00|ann|lag #C1"], "{text}");
    }
    let alerts = br#"{"data":{"alerts":[{"labels":{"alertname":"Lag"},"activeAt":"2025-03-11T09:14:00Z"}]}}"#;
    assert_eq!(list_entries(alerts), ["09:14:00||Alert Lag"]);
}

#[test]
fn pasted_lines_keep_their_zone_and_lose_their_markup() {
    let plain = ["09:14:00||Lag alert fires", "09:31:00||Broker 2 restarted"];
    for (name, expected) in [
        ("lines-zone-unknown.txt", plain),
        ("lines-zone-in-brackets.txt", plain),
        ("lines-zone-named-once.txt", plain),
        ("lines-bold-times.md", [plain[0], "13:31:00||Broker 2 restarted"]),
        (
            "lines-heading-and-second-line.md",
            ["09:14:00||Lag alert fires and the sorter falls behind", plain[1]],
        ),
        (
            "lines-markdown-table.md",
            ["09:14:00||Degraded · Lag alert fires", "09:31:00||Recovering · Broker 2 restarted"],
        ),
        (
            "slack-copied-text.txt",
            [
                "09:16:00|Mira Voss|I am on it",
                "09:20:00|Teo Lund|broker 2 has a full disk clearing it now",
            ],
        ),
    ] {
        assert_eq!(paste(&load_text(&format!("inputs/{name}"))), expected, "{name}");
    }
    assert_eq!(
        paste("## Timeline (PDT)\n1. `02:14` Lag alert fires\n2. _02:31_ Broker 2 restarted"),
        plain
    );
    assert_eq!(
        paste("mira\n  3:16 PM\nDone\n3:17\nand back"),
        ["15:16:00|mira|Done", "15:17:00|mira|and back"]
    );
}

#[test]
fn each_whole_partition_counts_once() {
    for (name, leaders) in [
        ("topics-run-twice", [2, 1, 0]),
        ("topics-cut-off", [1, 1, 1]),
        ("topics-utf-16", [1, 1, 1]),
        ("rpk-partitions-table-only", [2, 0, 1]),
        ("rpk-topic-describe", [1, 0, 2]),
    ] {
        let result = read(load(&format!("inputs/{name}.txt")));
        assert_eq!(
            pick(&result["brokers"], "leaders"),
            json!(leaders.map(|count| [count])),
            "{name}"
        );
        assert_eq!(result["without_leader"], 0, "{name}");
    }
    assert_warns(
        &read(load("inputs/topics-cut-off.txt")),
        "announces 24 partitions, but lists only 3",
    );
    let wrapped = load_text("inputs/topics-for-groups.txt").replace("Leader: ", "Leader:\n");
    assert_eq!(pick(&read(wrapped)["brokers"], "leaders"), json!([[2], [1], [1]]));
}

#[test]
fn responses_keep_their_numbers_and_doubts() {
    for (kind, name, expected) in [
        ("search", "error-without-bound", "too low by an unknown amount"),
        ("search", "significant-terms", "9.75"),
        ("search", "significant-terms", "401000"),
        ("prometheus", "empty-result-type", "no_data"),
    ] {
        let reading = read_any(
            kind.parse().unwrap(),
            200,
            None,
            &load(&format!("inputs/{kind}-{name}.json")),
        );
        assert!(reading.to_json().to_string().contains(expected), "{name}");
    }
}
