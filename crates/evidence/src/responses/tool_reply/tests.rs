use super::{MAY_BE_AN_ERROR, MAY_BE_INCOMPLETE, find_failure, fit_query, read};
use crate::formats::limits::SizeLimits;
use crate::query::{Query, Statement};
use crate::reading::{Cell, Data, Line, Outcome, Reading, Total};
use crate::time::{Micros, Window};
use serde_json::{Value, json};

/// 2026-09-10 13:00:00 UTC.
const START: i64 = 1_789_045_200;
const RECORDS: &str = r#"[{"pod":"a","restarts":3},{"pod":"b","restarts":14}]"#;

fn build_call() -> Query {
    let mut statement = Statement::new("mcp", r#"run {"query":"sum(rate(requests_total[1m]))"}"#);
    statement.is_timeless = true;
    let now = Micros::from_secs(START + 86_400);
    Query { ask: statement.into(), window: Window { start: now, end: now } }
}

fn read_result(result: &Value) -> Reading {
    let body = json!({ "jsonrpc": "2.0", "id": 1, "result": result });
    read(&build_call(), 200, body.to_string().as_bytes())
}

fn to_blocks(texts: &[&str]) -> Value {
    texts.iter().map(|text| json!({ "type": "text", "text": text })).collect()
}

fn read_text(text: &str) -> Reading {
    read_result(&json!({ "content": to_blocks(&[text]) }))
}

fn list_lines(reading: &Reading) -> &[Line] {
    let Data::Lines { lines, .. } = &reading.data else { panic!("no lines in {reading:?}") };
    lines
}

fn list_messages(reading: &Reading) -> Vec<&str> {
    list_lines(reading).iter().map(|line| line.message.as_str()).collect()
}

/// The header and the rows, with spaces between cells and `#` before a number.
fn format_table(reading: &Reading) -> Vec<String> {
    let Data::Table(table) = &reading.data else { panic!("no table in {reading:?}") };
    let format_cell = |cell: &Cell| match cell {
        Cell::Number(number) => format!("#{}", number.text()),
        Cell::Text(text) => text.clone(),
        Cell::Time(at) => format!("@{}", at.secs()),
        Cell::None => "-".to_owned(),
    };
    let header: Vec<String> = table.columns.iter().map(|column| column.name.clone()).collect();
    let rows = table.rows.iter().map(|row| row.iter().map(format_cell).collect());
    std::iter::once(header).chain(rows).map(|cells| cells.join(" ")).collect()
}

/// All that the stored summary says beside the data.
fn join_notes(reading: &Reading) -> String {
    let summary = reading.summary();
    let remarks = summary.remarks.into_iter().map(|remark| remark.text);
    remarks.chain(summary.truncated).chain(summary.missing).collect::<Vec<_>>().join("\n")
}

#[test]
fn series_are_found_with_or_without_their_envelope() {
    let samples = [0, 60, 120, 300].map(|secs| json!([START + secs, "0.50"]));
    let rows = json!([{ "metric": { "job": "api" }, "values": samples }]);
    let data = json!({ "resultType": "matrix", "result": rows });
    let whole = json!({ "status": "success", "data": data });
    let wrapped = json!({ "result": whole.to_string() });
    for value in [&rows, &rows[0], &data, &whole, &wrapped] {
        let reading = read_text(&value.to_string());
        let Data::Series { series } = &reading.data else { panic!("{value}: {reading:?}") };
        assert_eq!(series[0].name(), r#"{job="api"}"#);
        assert_eq!(series[0].points[3].value.text(), "0.50");
        assert_eq!(join_notes(&reading), MAY_BE_INCOMPLETE);
        let call = build_call();
        let fitted = fit_query(&call, &reading.data);
        assert_eq!(fitted.ask.step_secs(), Some(60));
        assert_eq!(fitted.ask.text(), "sum(rate(requests_total[1m]))");
        assert_eq!((fitted.window.start.secs(), fitted.window.end.secs()), (START, START + 300));
    }
}

#[test]
fn records_are_a_table_however_they_are_packed() {
    let texts = [
        RECORDS.to_owned(),
        format!("Found 2 pods:\n```json\n{RECORDS}\n```\nAsk for more."),
        "~~~csv\npod,restarts\na,3\nb,14\n~~~".to_owned(),
        format!("Pods: {RECORDS}"),
        format!(r#"{{"pods":{RECORDS},"page":1}}"#),
        format!("{{\"page\":1}}\n{RECORDS}"),
        json!(RECORDS).to_string(),
        json!({ "result": RECORDS }).to_string(),
        "{\"pod\":\"a\",\"restarts\":3}\n{\"pod\":\"b\",\"restarts\":14}".to_owned(),
        "Pods (CSV):\r\npod,restarts\r\na,3\r\n\"b\",14\r\n".to_owned(),
        "pod\trestarts\na\t3\nb\t14".to_owned(),
        "| pod | restarts |\n|---|---:|\n| a | 3 |\n| b | 14 |\n\n2 pods".to_owned(),
        "| pod | restarts |\n|:-|-|\n| a | 3 |\n| b | 14 |".to_owned(),
        r#"{"columns":["pod","restarts"],"rows":[["a",3],["b",14]]}"#.to_owned(),
        r#"{"meta":[{"name":"pod"},{"name":"restarts"}],"data":[["a","3"],["b","14"]],"rows":2}"#
            .to_owned(),
    ];
    for text in texts {
        assert_eq!(format_table(&read_text(&text)), ["pod restarts", "a #3", "b #14"], "{text}");
    }
}

#[test]
fn columns_may_be_aligned_with_spaces() {
    let text = "Pods:\r\n\
        NAME    LAST SEEN   CPU(cores)   NODE\r\n\
        café    3 (5m)      250          a, b\r\n\
        web-2               14";
    let expected = ["NAME LAST SEEN CPU(cores) NODE", "café 3 (5m) #250 a, b", "web-2 - #14 -"];
    assert_eq!(format_table(&read_text(text)), expected);
}

#[test]
fn a_repeated_name_keeps_each_value() {
    for text in [r#"[{"id":1,"id":2}]"#, r#"{"columns":["id","id"],"rows":[[1,2]]}"#] {
        assert_eq!(format_table(&read_text(text)), ["id id (2)", "#1 #2"], "{text}");
    }
}

#[test]
fn a_table_of_another_reader_is_limited_too() {
    let columns = json!([{ "name": "restarts", "type": "long" }]);
    let response = json!({ "columns": columns, "values": vec![[1]; 100_001] });
    assert_eq!(format_table(&read_text(&response.to_string())).len(), 1 + 100_000);
}

#[test]
fn a_cell_is_converted_only_if_its_meaning_is_certain() {
    let text = r#"[{"a":"007","b":"1e5","c":"-1.50","d":"2026-09-10T13:00:00Z","e":null}]"#;
    assert_eq!(format_table(&read_text(text))[1], format!("007 1e5 #-1.50 @{START} -"));
}

#[test]
fn structured_content_repeats_or_replaces_the_text() {
    let records: Value = serde_json::from_str(RECORDS).unwrap();
    let items = [records[0].to_string(), records[1].to_string()];
    let structured = json!({ "result": records });
    for (blocks, note) in [
        (to_blocks(&[RECORDS]), ""),
        (to_blocks(&[&items[0], &items[1]]), ""),
        (to_blocks(&[]), ""),
        (to_blocks(&["Two pods."]), "\nBeside the data: Two pods."),
    ] {
        let reading = read_result(&json!({ "content": blocks, "structuredContent": structured }));
        assert_eq!(format_table(&reading), ["pod restarts", "a #3", "b #14"]);
        assert_eq!(join_notes(&reading), format!("{MAY_BE_INCOMPLETE}{note}"));
    }
}

#[test]
fn logs_get_their_times_and_messages() {
    let record = r#"{"timestamp":"2026-09-10T13:00:00Z","level":"warn","msg":"slow"}"#;
    for text in [
        record.to_owned(),
        format!("{record}\n{record}"),
        format!("{record}\n\tat Main.run\n{record}"),
        format!(r#"{{"logs":[{record}]}}"#),
        format!(r#"[{{"timestamp":"{START}000000000","line":"slow","labels":{{"app":"a"}}}}]"#),
        format!(r#"[{{"timestamp":"\"{START}000000000\"","line":"slow","labels":{{"app":"a"}}}}]"#),
        format!(r#"[{{"stream":{{"app":"a"}},"values":[["{START}000000000","slow"]]}}]"#),
        format!(r#"[{{"_id":"1","_source":{record}}}]"#),
        "timestamp,level,msg,trace\n2026-09-10T13:00:00Z,warn,slow,\"a\n\nb\"".to_owned(),
    ] {
        let reading = read_text(&text);
        let line = &list_lines(&reading)[0];
        assert_eq!((line.at, &*line.message), (Some(Micros::from_secs(START)), "slow"), "{text}");
    }
}

#[test]
fn other_text_keeps_its_lines() {
    for text in [
        "2026-09-10T13:00:00Z ERROR failed: {\"items\":[{\"a\":1}]}\n\n\tat Main.run",
        "Sorry, that failed\nPlease, try again",
        "Error: no module\n    at load (/app/main.js:3:9)",
        "web:\n  ports: [{\"port\": 80}]\n  ready: false",
        "[1] started\n[2] stopped",
        "a,b\n1,2\n1,2,3\nc,d\n4,5",
        "NAME   READY\nweb    1/1",
        "NAME   READY   AGE\nweb-1234 1/1   2d",
        "NAME   READY   AGE\nweb    1/1     2d\n\nNAME   TYPE   PORT\nweb    Node   80",
        "kind: Pod\nmetadata:\n  finalizers: []\nstatus: Failed",
    ] {
        assert_eq!(list_messages(&read_text(text)), text.lines().collect::<Vec<_>>());
    }
}

#[test]
fn an_object_is_an_indented_document() {
    let reading = read_text("Health:\n{\"load\":{\"cpu\":0.50},\"tags\":[]}");
    let expected = "Health:\n{\n  \"load\": {\n    \"cpu\": 0.50\n  },\n  \"tags\": []\n}";
    assert_eq!(list_messages(&reading).join("\n"), expected);

    let pods: Value = serde_json::from_str(RECORDS).unwrap();
    for value in [
        json!({ "spec": { "pods": pods }, "status": { "unavailable": 3 } }),
        json!({ "pods": pods, "unavailable": 3 }),
        json!({ "checks": pods, "status": "degraded" }),
        json!({ "id": 7, "items": pods }),
        json!({ "ready": pods, "waiting": pods }),
        json!({ "alerts": [], "healthy": false }),
        json!({ "author": "bot", "text": "Deployed" }),
        json!({ "body": "It fails.\nOften.", "state": "open" }),
        json!({ "error": "disk full", "name": "backup", "status": "failed" }),
        json!({ "errors": 317 }),
        json!({ "errors": [{ "count": 12, "message": "timeout" }] }),
        json!([{ "cpu": 3 }, { "owner": "shop" }]),
    ] {
        let reading = read_text(&value.to_string());
        assert_eq!(list_messages(&reading).join("\n"), format!("{value:#}"));
    }
}

#[test]
fn series_are_found_under_any_name() {
    let rows = json!([{ "metric": { "job": "api" }, "values": [[START, "3"]] }]);
    let value = json!({ "name": "cpu", "answer": { "resultType": "matrix", "result": rows } });
    assert!(matches!(read_text(&value.to_string()).data, Data::Series { .. }));
}

#[test]
fn a_sample_may_be_text_or_missing() {
    let value = json!({ "timestamps": [START, START + 60], "values": [null, "3"] });
    let Data::Series { series } = read_text(&value.to_string()).data else { panic!("no series") };
    assert_eq!((series[0].points.len(), series[0].points[0].value.text()), (1, "3"));
}

#[test]
fn rows_beside_a_failure_are_partial() {
    for member in [r#""status":"Timeout""#, r#""status":"Running""#, r#""errors":["node 2"]"#] {
        let reading = read_text(&format!(r#"{{{member},"results":{RECORDS}}}"#));
        assert_eq!((format_table(&reading).len(), reading.missing.len()), (3, 1), "{member}");
    }
}

#[test]
fn a_reply_that_states_a_cut_is_truncated() {
    for (text, is_cut) in [
        (format!(r#"{{"pods":{RECORDS},"total_count":240}}"#), true),
        (format!(r#"{{"pods":{RECORDS},"total_count":2}}"#), false),
        (format!(r#"{{"pods":{RECORDS},"total":17}}"#), false),
        (format!("Showing 2 of 1,240 pods:\n{RECORDS}"), true),
        (format!("Showing 2 of 2 pods:\n{RECORDS}"), false),
        ("started\n... [output truncated]".to_owned(), true),
        ("started\nThe table was truncated".to_owned(), false),
        (r#"[{"pod":"a"},{"po"#.to_owned(), true),
    ] {
        assert_eq!(read_text(&text).truncated.is_some(), is_cut, "{text}");
    }
}

#[test]
fn an_empty_reply_is_not_a_zero() {
    let search = r#""_shards":{"total":1,"successful":1},"hits":{"total":0,"hits":[]}"#;
    for text in [
        "",
        " \n",
        "[]",
        "{}",
        "[{}]",
        "Results:\n[]",
        "Results: []",
        r#"{"columns":["pod"],"rows":[]}"#,
        r#"{"data":null}"#,
        r#"{"metrics":[],"total_count":0,"has_more":false}"#,
        r#"{"resultType":"vector","result":[],"links":[{"href":"/graph"}]}"#,
        &format!("{{{search}}}"),
        &format!(r#"{{{search},"aggregations":{{"bytes":{{"value":0}}}}}}"#),
    ] {
        let reading = read_text(text);
        assert_eq!((reading.outcome, &reading.data), (Outcome::NoData, &Data::Nothing), "{text}");
        assert_eq!(reading.sentence(), "Empty reply.");
    }
}

#[test]
fn a_total_is_kept_only_if_it_shows_that_hits_are_missing() {
    for (total, expected) in [(1, Total::Unknown), (389, Total::Exact(389))] {
        let hits = json!({ "total": total, "hits": [{ "_source": { "message": "slow" } }] });
        let response = json!({ "_shards": { "total": 1, "successful": 1 }, "hits": hits });
        let reading = read_text(&response.to_string());
        assert!(matches!(reading.data, Data::Lines { total, .. } if total == expected));
    }
}

#[test]
fn nothing_beside_the_data_is_dropped_silently() {
    let text = format!(
        "Cluster east\n{{\"rows\":{RECORDS},\"warnings\":[\"node 2 is down\"],\"scanned\":71,\
         \"page\":{{\"has_more\":true}}}}\nCached result"
    );
    let content = json!([
        { "type": "resource", "resource": { "uri": "file:///pods", "text": text } },
        { "type": "image", "mimeType": "image/png", "data": "AAAA" },
        { "type": "audio", "mimeType": "audio/wav", "data": "AAAA" },
        { "type": "resource", "resource": { "uri": "file:///core", "blob": "AAAA" } },
    ]);
    let reading = read_result(&json!({ "content": content }));
    assert_eq!(format_table(&reading).len(), 3);
    assert_eq!(reading.truncated.as_deref(), Some("the reply has page.has_more: true"));
    let notes = join_notes(&reading);
    for part in ["east", "Cached", "node 2", "scanned: 71", "image/png", "audio/wav", "///core"] {
        assert!(notes.contains(part), "no {part} in {notes}");
    }
}

#[test]
fn failures_have_the_text_of_the_server() {
    let rpc_error = br#"{"jsonrpc":"2.0","id":1,"error":{"code":-32602,"message":"bad input"}}"#;
    for reading in [
        read_result(&json!({ "content": to_blocks(&["bad input"]), "isError": true })),
        read_result(&json!({ "resultType": "bad input" })),
        read_text(r#"{"status":"error","errorType":"bad_data","error":"bad input"}"#),
        read_text(r#"Failed: {"error":{"reason":"bad input"},"status":400}"#),
        read_text(r#"{"error":"bad input","results":[],"count":0}"#),
        read_text(r#"{"success":false,"message":"bad input","data":null}"#),
        read_text(r#"{"ok":false,"error":"bad input","needed":"read"}"#),
        read_text(r#"{"error":"bad input","retry_after":30}"#),
        read_text(r#"{"errors":["bad input"]}"#),
        read_text(r#"{"data":{"repository":null},"errors":[{"message":"bad input"}]}"#),
        read_text(r#"{"statusCode":403,"message":"bad input"}"#),
        read_text(r#"{"status":"FAILED","message":"bad input","results":[]}"#),
        read_text(r#"{"status":"Running","message":"bad input","results":[]}"#),
        read_text("ERROR: bad input\nLINE 1: selec 1\n        ^"),
        read(&build_call(), 200, rpc_error),
        read(&build_call(), 500, rpc_error),
        read(&build_call(), 200, b"<html>bad input</html>"),
    ] {
        assert_eq!(reading.outcome, Outcome::CouldNotAsk);
        assert!(reading.reason.unwrap().detail.contains("bad input"));
    }
    assert_eq!(find_failure(200, br#"{"jsonrpc":"2.0","id":1,"result":{"tools":[]}}"#), None);
}

#[test]
fn plain_text_may_be_an_error() {
    assert_eq!(join_notes(&read_text("Connection refused")), MAY_BE_AN_ERROR);
}

#[test]
fn unreadable_json_is_text_with_a_warning() {
    let (key, members) = ("k".repeat(1_000), r#""a":0,"#.repeat(10_000));
    let long_names = format!(r#"[{{"{key}":{{{members}"a":0}}}}]"#);
    let deep = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
    for text in [r#"[{"pod":"a"},{"po"#, &deep, &long_names] {
        let reading = read_text(text);
        assert_eq!(list_lines(&reading).len(), 1);
        assert!(join_notes(&reading).contains("shown as text"), "{}", join_notes(&reading));
    }
}

#[test]
fn a_reply_of_an_earlier_release_keeps_its_keys_and_lines() {
    let key = "k".repeat(300);
    let record = format!(r#"[{{"{key}":1}}]"#);
    let read_header = || format_table(&read_text(&record)).remove(0);
    assert_ne!(read_header(), key);
    assert_eq!(SizeLimits::EARLIER.apply(read_header), key);

    // Each line has 10 names of 100 bytes, so 9,000 lines exceed 8 MiB.
    let names: Vec<String> = (0..10).map(|index| format!("n{index:099}")).collect();
    let row = format!("2026-09-10T13:00:00Z,error,Failed{}\n", ",a".repeat(10));
    let log = format!("time,level,message,{}\n{}", names.join(","), row.repeat(9_000));
    assert!(read_text(&log).truncated.is_some());
    assert_eq!(list_lines(&SizeLimits::EARLIER.apply(|| read_text(&log))).len(), 9_000);
}

#[test]
fn rows_are_limited() {
    let reading = read_text(&"a\n".repeat(100_001));
    assert_eq!(list_lines(&reading).len(), 100_000);
    assert_eq!(reading.truncated.as_deref(), Some("only the first 100,000 rows are read"));
}

#[test]
fn a_time_in_yaml_makes_no_log_line() {
    let reading = read_text("job:\n  startedAt: \"2026-09-10T13:00:00Z\"\n  owner: desk");
    assert_eq!(list_lines(&reading).iter().map(|line| line.at).collect::<Vec<_>>(), [None; 3]);
}
