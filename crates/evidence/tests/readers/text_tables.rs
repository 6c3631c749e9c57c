//! Delimited and aligned text, with and without a header.

use evidence::logs::entries::entries;
use evidence::query::{Query, Statement};
use evidence::reading::Data;
use evidence::time::{Micros, Window};
use serde_json::json;

fn read_reply(text: &str) -> Data {
    let window = Window { start: Micros(0), end: Micros(0) };
    let query = Query { ask: Statement::new("mcp", "list {}").into(), window };
    let result = json!({ "content": [{ "type": "text", "text": text }] });
    let body = json!({ "jsonrpc": "2.0", "id": 1, "result": result });
    evidence::responses::tool_reply::read(&query, 200, body.to_string().as_bytes()).data
}

#[test]
fn a_reply_without_a_certain_header_keeps_every_line() {
    for rows in [
        "payments,down\norders,up\nmail,up",
        "Payments,DOWN\norders,up\nmail,up",
        "payments,timeout\norders,12\nmail,15",
        "web-1,draining\nweb-2,12",
        "user,down\norders,up",
        "user_service,core_team,down\nmail_service,core_team,up",
        "status,degraded\nreplicas,3\nready,1",
        "apple,red\nlime,green",
        "fa39c1d,revert\n9bc21e0,deploy",
        "API   EU   DOWN\nWEB   EU   UP",
    ] {
        for separator in ["\t", ",", ";", " | "] {
            let text = rows.replace(',', separator);
            let Data::Lines { lines, .. } = read_reply(&text) else { panic!("{text}") };
            assert_eq!(lines.len(), text.lines().count(), "{text}");
        }
    }
}

#[test]
fn a_certain_header_names_the_columns() {
    for (text, names) in [
        ("service\tstatus\npayments\tdown\norders\tup", "service status"),
        ("queue,p99\nmail,n/a\nprint,12 ms", "queue p99"),
        ("Fruit;Colour\napple;red\nlime;green", "Fruit Colour"),
        ("|fruit|colour|\r\n|-|-|\r\n|apple|red|\r\n|lime|green|", "fruit colour"),
        (" a | b\n---+---\n x | y\n v | w\n(2 rows)", "a b"),
        ("+---+---+\n| a | b |\n+---+---+\n| x | y |\n| v | w |\n+---+---+\n2 rows in set", "a b"),
        ("LANE   GATE   SHIP\nwest   open   tern\nnorth-east   shut   gull", "LANE GATE SHIP"),
    ] {
        let Data::Table(table) = read_reply(text) else { panic!("{text}") };
        let found: Vec<_> = table.columns.iter().map(|column| column.name.as_str()).collect();
        assert_eq!((found.join(" ").as_str(), table.rows.len()), (names, 2), "{text}");
    }
}

#[test]
fn the_number_of_an_entry_counts_rules_and_blank_rows() {
    let text = "|time|event|\n|-|-|\n|2026-04-07 08:12|Stops|\n\n|||\n|2026-04-07 08:20|Starts|\n";
    let read = entries(text, Micros(0)).expect("a table");
    assert_eq!(read.entries.iter().map(|entry| entry.index).collect::<Vec<_>>(), [2, 4]);
    assert_eq!(read.left_out, 0);
}

/// 1 January 2027.
const RECORDED: Micros = Micros(1_798_761_600_000_000);

#[test]
fn a_time_column_is_known_by_its_values_and_its_rows_are_cited_by_line() {
    let histogram = include_str!("../../../../tests/samples/inputs/histogram.csv");
    for (text, lines) in [
        (histogram, [2, 3]),
        ("\nFehler,\nZeit,Anzahl\n14.12.2026 09:00,4\n\n14.12.2026 10:00,31\n", [3, 5]),
        ("Datum;Uhrzeit;Anzahl\n14.12.2026;09:00;4\n14.12.2026;10:00;31\n", [2, 3]),
        ("bucket\tcount\n1797238800000\t4\n1797242400000\t31\n", [2, 3]),
        (",writes\n2026-12-14 09:00:00,950 ops/s\n2026-12-14 10:00:00,120 ops/s\n", [2, 3]),
    ] {
        let read = entries(text, RECORDED).expect(text);
        assert_eq!((read.form, read.left_out), ("CSV", 0), "{text}");
        let found: Vec<_> = read.entries.iter().map(|row| (row.index, row.at.secs())).collect();
        assert_eq!(found, [(lines[0], 1_797_238_800), (lines[1], 1_797_242_400)], "{text}");
    }
}

#[test]
fn a_log_with_separators_is_no_table() {
    for text in [
        "Packer, build 7\n2026-12-14 09:00:00,123 INFO Started\n2026-12-14 09:00:01,500 WARN Slow\n",
        "\tat Packer.run\n2026-12-14T09:00:00Z\tStarted\n2026-12-14T09:00:01Z\tSlow\n",
        "2026-12-14 09:00:00 INFO Jobs:\njob,due\npack,2026-12-15 09:00\nship,2026-12-15 10:00\n",
    ] {
        assert_eq!(entries(text, RECORDED).expect(text).form, "log", "{text}");
    }
}
