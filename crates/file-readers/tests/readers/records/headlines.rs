//! Rows and patterns say what went wrong.

use super::{explore, list_lines, list_patterns, load_input};
use evidence::logs::headline::summarize;
use log_explorer::passes;
use serde_json::{Value, json};
use service_types::explore::{Baseline, Content, Task};

/// Writes an error `call failed` for each set of fields, one second apart.
fn write_errors(records: impl IntoIterator<Item = Value>) -> String {
    let mut text = String::new();
    for (second, mut record) in records.into_iter().enumerate() {
        record["time"] = json!(format!("2026-04-07T08:12:{second:02}Z"));
        record["level"] = json!("error");
        record["msg"] = json!("call failed");
        text += &format!("{record}\n");
    }
    text
}

fn list_rows(text: &str) -> Vec<String> {
    let lines = list_lines(text).into_iter();
    lines.map(|line| summarize(&line.message, &line.fields).unwrap_or(line.message)).collect()
}

/// Also checks that the filters of each pattern return its count and its first time.
#[track_caller]
fn assert_patterns(text: &str, expected: &[&str]) {
    assert_eq!(list_patterns(text), expected);
    let Content::Patterns(view) = explore(text, Task::Patterns { baseline: Baseline::Omitted })
    else {
        unreachable!("the patterns were just listed")
    };
    for row in view.patterns {
        let mut lines = list_lines(text);
        lines.retain(|line| row.filters.iter().all(|filter| passes(line, filter)));
        assert_eq!(lines.len() as u64, row.current.count, "{row:?}");
        assert_eq!(lines.first().and_then(|line| line.at), row.current.first, "{row:?}");
    }
}

#[test]
fn an_error_field_continues_the_message() {
    let text = write_errors([
        json!({ "grpc.error": "rpc error: code = Internal desc = disk full" }),
        json!({ "error": { "message": "no lane" } }),
        json!({ "err": "<nil>" }),
    ]);
    assert_eq!(
        list_rows(&text),
        ["call failed — disk full", "call failed — no lane", "call failed"]
    );
    assert_patterns(
        &text,
        &["1 call failed", "1 call failed — disk full", "1 call failed — no lane"],
    );
    assert!(list_lines(&text).iter().all(|line| line.message == "call failed"));
}

#[test]
fn a_pair_is_shown_once() {
    for (rest, row) in [
        (r#"level=warn msg=failed err="no lane""#, "failed — no lane"),
        (r#"WARN sync failed err="no \"lane\"""#, r#"sync failed err="no \"lane\"""#),
        (r#"level=warn msg="slow query" sql="SELECT 1""#, "slow query — SELECT 1"),
        (r#"level=info msg="searched" query="red mug""#, "searched"),
    ] {
        assert_eq!(list_rows(&format!("2026-04-07T08:12:01Z {rest}")), [row]);
    }
}

#[test]
fn a_first_line_with_only_an_id_is_passed_over() {
    assert_patterns(
        &load_input("ruby-empty-first-line.jsonl"),
        &[
            "1 [<*>] Harbour::LaneClosed (the lane takes no cars):",
            "1 [<*>] KeyError (no fare for bicycles):",
        ],
    );
}

#[test]
fn a_slow_query_is_its_statement_and_keeps_its_lines() {
    let text = load_input("slow-queries.log");
    assert_patterns(
        &text,
        &[
            "1 SELECT * FROM tickets WHERE plate LIKE '<*>';",
            "1 UPDATE lanes SET free = free - <*> WHERE id = <*>;",
        ],
    );
    assert_eq!(list_rows(&text)[1], "UPDATE lanes SET free = free - 1 WHERE id = 4;");
    let numbers: Vec<_> = list_lines(&text).iter().map(|line| line.id.index).collect();
    assert_eq!(numbers, [1, 6]);
}

#[test]
fn slow_queries_of_one_second_are_apart_whatever_they_contain() {
    let entries = ["ERROR", "sold"].map(|state| {
        format!(
            "# User@Host: desk[desk] @ [10.0.0.7]\n# Query_time: 3.1\nuse desk;\nSET timestamp=1775549521;\n\
             UPDATE sales\nSET sold = '2020-01-01 10:00:00'\nWHERE state = '{state}';\n"
        )
    });
    let file = format!("# Time: 260407  8:12:01\n{}", entries.concat());
    let shipped =
        entries.map(|entry| json!({ "time": "2026-04-07T08:12:01Z", "log": entry }).to_string());
    for text in [file, shipped.join("\n")] {
        assert_patterns(&text, &["2 UPDATE sales SET sold = '<*>' WHERE state = '<*>';"]);
    }
}

#[test]
fn a_code_in_a_field_or_an_exception_divides_a_pattern() {
    let forms: [fn(u16) -> Value; 3] = [
        |code| json!({ "status": code }),
        |code| json!({ "error": { "code": code }, "status": 500 }),
        |code| {
            let frames = "  File \"/app/a.py\", line 429, in route\n    get()\n".repeat(40);
            json!({ "exc_info": format!("Traceback (most recent call last):\n{frames}HTTPError: {code} for url") })
        },
    ];
    for form in forms {
        let text = write_errors([502, 429, 429].map(form));
        assert_patterns(&text, &["1 call failed — code 502", "2 call failed — code 429"]);
        assert_patterns(&write_errors([429, 429].map(form)), &["2 call failed"]);
    }
}

#[test]
fn a_code_in_the_message_is_kept_but_a_count_is_not() {
    let messages = [
        "maps answered 429",
        "maps answered 502",
        "write gave errno=28",
        "write gave errno=5",
        "scan returned 404 in all",
        "scan returned 17 in all",
    ];
    let text = messages.map(|message| format!("2026-04-07 08:12:01 ERROR {message}\n")).concat();
    assert_patterns(
        &text,
        &[
            "1 maps answered 429",
            "1 maps answered 502",
            "1 write gave errno=28",
            "1 write gave errno=5",
            "2 scan returned <*> in all",
        ],
    );
}

#[test]
fn a_number_before_a_unit_or_a_plural_is_no_code() {
    for (message, patterns) in [
        ("ferry left with # cars", 1),
        ("gate received # KiB", 1),
        ("printer gave an error, # tickets are lost", 1),
        ("maps answered # after a retry", 2),
        ("maps answered # status", 2),
        ("maps answered # attempts=3", 2),
        ("write gave errno=# retries are over", 2),
    ] {
        let line = format!("2026-04-07 08:12:01 ERROR {message}\n");
        let text = ["200", "500"].map(|number| line.replace('#', number)).concat();
        assert_eq!(list_patterns(&text).len(), patterns, "{message}");
    }
}

#[test]
fn a_code_with_many_forms_is_a_value() {
    let in_field = write_errors((1000..1040).map(|code| json!({ "error_code": code })));
    assert_patterns(&in_field, &["40 call failed"]);
    let in_text =
        write_errors((1000..1040).map(|code| json!({ "err": format!("bad code {code}") })));
    assert_patterns(&in_text, &["40 call failed — bad code <*>"]);
}
