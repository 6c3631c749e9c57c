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
