//! A quantity means the same in a table, in a checked sentence, in a search of traces and in a step.
//! Expected values are from the definitions of the units.

use crate::NOW;
use evidence::reading::{Cell, Data};
use evidence::time::parse_duration;
use evidence::traces::Search;
use file_readers::{Options, analyze};
use ledger::id::EvidenceId;
use numbers::calculation::{Database, TIME_LIMIT, read_file};
use numbers::checked_numbers::{Check, Cited, Index};
use service_types::numbers::NumberStatus;
use std::sync::Arc;

fn options() -> Options {
    Options { name: "export.csv".to_owned(), recorded_at: NOW, ..Options::default() }
}

/// The value that SQL gets for the text in a column of this name.
fn read_cell(column: &str, text: &str) -> Option<f64> {
    let file = format!("name,{column}\na,{text}\nb,{text}\n");
    let analysis = analyze(file.as_bytes(), &options()).expect("no I/O");
    let table = read_file(EvidenceId(1), &analysis, &mut file.as_bytes(), &options());
    let mut database = Database::open().expect("a database");
    database.load(table.expect("no I/O").expect("a table")).expect("a small table");
    let reading = database.run(&format!("SELECT max({column}) FROM E_1"), TIME_LIMIT).expect(text);
    let Data::Table(table) = reading.data else { return None };
    let Cell::Number(number) = &table.rows[0][0] else { return None };
    Some(number.value())
}

/// Whether the text in a sentence is traced to this value of a column.
fn is_traced(text: &str, column: &str, value: f64) -> bool {
    let file = format!("name,{column}\na,{value}\nb,0\n");
    let analysis = analyze(file.as_bytes(), &options()).expect("no I/O");
    let index = Index::of_file(EvidenceId(1), &analysis, &mut file.as_bytes(), &options());
    let cited = Cited { indexes: vec![Arc::new(index.expect("an index"))], ..Cited::default() };
    let numbers = Check::new(&format!("It was {text}."), &cited).into_numbers();
    matches!(&numbers[..], [only] if matches!(only.status, NumberStatus::Found { .. }))
}

#[test]
fn every_reader_agrees_on_a_duration() {
    for (text, secs) in [
        ("457s", 457.0),
        ("457m", 27_420.0),
        ("137h", 493_200.0),
        ("123d", 10_627_200.0),
        ("1h37m", 5_820.0),
        ("457 minutes", 27_420.0),
        ("1.25hr", 4_500.0),
        ("375ms", 0.375),
        ("125µs", 0.000_125),
    ] {
        assert_eq!(read_cell("wait_s", text), Some(secs), "{text}");
        assert!(is_traced(text, "wait_s", secs), "{text}");
        let search: Search = format!("min='{text}'").parse().expect(text);
        assert_eq!(search.min_micros.map(|micros| micros as f64 / 1e6), Some(secs), "{text}");
        // A step accepts only the spellings of Prometheus.
        if let Ok(step) = parse_duration(text) {
            assert_eq!(f64::from(step), secs, "{text}");
        }
    }
}

#[test]
fn every_reader_agrees_on_what_is_no_duration() {
    for (text, column, value) in [
        ("137M", "orders", 137_000_000.0),
        ("137 million", "orders", 137_000_000.0),
        ("137MB", "heap_bytes", 137_000_000.0),
        ("137Mi", "heap_bytes", 143_654_912.0),
        ("137 pct", "busy_percent", 137.0),
        ("137 RPS", "load_rps", 137.0),
    ] {
        assert_eq!(read_cell(column, text), Some(value), "{text}");
        assert!(is_traced(text, column, value), "{text}");
        assert!(format!("min='{text}'").parse::<Search>().is_err(), "{text}");
        assert!(parse_duration(text).is_err(), "{text}");
    }
}

#[test]
fn bits_are_not_bytes() {
    assert_eq!(read_cell("network_kbps", "1.5 MB/s"), Some(12_000.0));
    assert!(is_traced("1.37 Mb/s", "network (kb/s)", 1_370.0));
    assert!(is_traced("1.37 Mbps", "throughput", 1_370_000.0));
    assert!(!is_traced("1.37 MB/s", "network (kb/s)", 1_370.0));
}
