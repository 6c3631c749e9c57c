//! SQL over stored evidence. Expected values come from `awk` on the samples, or are worked by hand.

mod exports;

use crate::{NOW, load};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Cell, Data, Outcome, Reading};
use evidence::responses::saved::{Kind, read_any};
use evidence::time::Window;
use file_readers::{Options, analyze};
use ledger::id::EvidenceId;
use numbers::calculation::{
    CalculationError, Database, InputTable, TIME_LIMIT, build_catalog, build_comparison, read_file,
    read_response,
};
use service_types::calculations::Statistic;
use std::time::Duration;

const GC_LOG: &str = "kafka/logs/broker-1-gc-start1.log.gz";
const REQUEST_LOG: &str = "kafka/logs/request-log.txt";
const PARTITIONS: &str = "kafka/cli/topics-describe-0-baseline.txt";
const LEADERS: &str = "prometheus3/range.json";
const NUMBERS: &str = "x,y\n1,10\n2,20\n3,20\n4,\n10,5\n";

fn file(id: u32, bytes: impl AsRef<[u8]>) -> InputTable {
    named_file(id, "", bytes)
}

fn named_file(id: u32, name: &str, bytes: impl AsRef<[u8]>) -> InputTable {
    let options = Options { name: name.to_owned(), recorded_at: NOW, ..Options::default() };
    let analysis = analyze(bytes.as_ref(), &options).expect("no I/O");
    let table = read_file(EvidenceId(id), &analysis, &mut bytes.as_ref(), &options);
    table.expect("no I/O").expect("a table")
}

fn sample(name: &str) -> InputTable {
    let body = load(name);
    let kind = match name.split('/').next() {
        Some("prometheus3") => Kind::Prometheus,
        Some("search") => Kind::Search,
        _ => return file(1, body),
    };
    let reading = read_any(kind, 200, None, &body);
    let spec = QuerySpec::PromqlInstant { text: String::new() };
    let query = Query { ask: spec, window: Window { start: NOW, end: NOW } };
    read_response(EvidenceId(1), (&query, &reading.summary()), reading.data, &body).expect(name)
}

fn open(tables: impl IntoIterator<Item = InputTable>) -> Database {
    let mut database = Database::open().expect("a database");
    tables.into_iter().for_each(|table| database.load(table).expect("a small table"));
    database
}

fn run(table: InputTable, sql: &str) -> Reading {
    open([table]).run(sql, TIME_LIMIT).expect(sql)
}

/// Cells separated by spaces, and rows by semicolons.
fn format_rows(reading: &Reading) -> String {
    let Data::Table(table) = &reading.data else { return String::new() };
    let format = |cell: &Cell| match cell {
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(text) => format!("'{text}'"),
        Cell::Time(at) => at.rfc3339(),
        Cell::None => "null".to_owned(),
    };
    let rows = table.rows.iter().map(|row| row.iter().map(format).collect::<Vec<_>>().join(" "));
    rows.collect::<Vec<_>>().join("; ")
}

#[test]
fn every_kind_of_evidence_is_a_table() {
    for (name, sql, expected) in [
        (LEADERS, "SELECT count(*), max(value) / 5 FROM E_1 WHERE broker = 8", "11 15.4"),
        ("prometheus3/nan-and-inf.json", "SELECT value FROM E_1", "null; +Inf; -Inf"),
        (
            "search/es8/search_two_hits.json",
            "SELECT api, total_ms FROM E_1",
            "'Produce' 22.931; 'Fetch' 1.635",
        ),
        ("search/es8/search_partial_shards.json", "SELECT count(*), min(a) FROM E_1", "5 'Fetch'"),
        (GC_LOG, "SELECT count(*), round(sum(duration_ms), 3) FROM E_1", "1049 158529.836"),
        (REQUEST_LOG, "SELECT count(*), round(sum(total_ms), 3) FROM E_1", "38 7459.801"),
        (PARTITIONS, "SELECT leader, count(*) FROM E_1 GROUP BY 1", "1 63; 2 145; 3 87"),
        ("inputs/rpk-group-describe.txt", "SELECT consumer_group, lag FROM E_1", "'sorter' 50"),
        ("shop/raw/checkout-1.log.gz", "SELECT count(*), min(service) FROM E_1", "3430 'checkout'"),
    ] {
        assert_eq!(format_rows(&run(sample(name), sql)), expected, "{name}");
    }
}

#[test]
fn every_example_runs() {
    let odd_names =
        "group,\"a \"\"b\"\"\",Group,,when\nx,1,a,,2026-09-10 13:00\ny,2,b,,2026-09-10 13:05\n";
    let names = [LEADERS, GC_LOG, REQUEST_LOG, PARTITIONS, "search/es8/search_aggs.json"];
    let pairs = names.map(|name| [sample(name), file(2, odd_names)]);
    for tables in pairs.into_iter().chain([[file(1, odd_names), file(2, odd_names)]]) {
        let examples = build_catalog(&tables).examples;
        assert!(examples.len() > 1);
        let mut database = open(tables);
        for example in examples {
            let reading = database.run(&example.sql, TIME_LIMIT).expect(&example.sql);
            assert_eq!(reading.outcome, Outcome::Value, "{}", example.sql);
        }
    }
}

#[test]
fn columns_get_the_type_of_their_values() {
    for (text, sql, expected) in [
        (
            "id,n\n007,9\n12e456,10\n",
            "SELECT min(id), max(id), max(n) FROM E_1",
            "'007' '12e456' 10",
        ),
        ("a,ms\nx,0.010\ny,-\n", "SELECT avg(ms), count(ms) FROM E_1", "0.01 1"),
        ("a;ms\nx;1,5\ny;2,5\n", "SELECT sum(ms) FROM E_1", "4"),
        ("a,version\nx,1.10\ny,1.1\n", "SELECT count(DISTINCT version) FROM E_1", "2"),
        ("a,A\n1,2\n", "SELECT a, a_2 FROM E_1", "1 2"),
        ("2026-09-10 13:00:01,120 INFO done took=12\n", "SELECT took FROM E_1", "12"),
    ] {
        assert_eq!(format_rows(&run(file(1, text), sql)), expected, "{text}");
    }
}

#[test]
fn times_compare_at_any_precision() {
    let text =
        "at,n\n2026-09-10T12:59:59.900Z,1\n2026-09-10T13:00:00Z,2\n2026-09-10T13:00:00.250Z,4\n";
    for (condition, expected) in [
        ("at >= '2026-09-10 13:00'", "6"),
        ("at > '2026-09-10T13:00:00Z'", "4"),
        ("at = '2026-09-10 13:00:00.000'", "2"),
        ("at >= '2026-09-10T15:00:00+02:00'", "6"),
        ("time_bucket(at, 60) >= '2026-09-10 13:00'", "6"),
        ("time_bucket(at, 60) NOT IN ('2026-09-10 13:00', '2026-09-10 13:01')", "1"),
        ("datetime(at) BETWEEN '2026-09-10T13:00:00Z' AND '2026-09-10T13:01:00Z'", "6"),
        ("time_bucket(at, 60) = datetime('2026-09-10 12:59', '+1 minute')", "6"),
        ("n > 1 HAVING max(at) < '2026-09-10 23:00' AND max(at) > min(at)", "6"),
        ("iif(at > '2026-09-10 13:00', 'a b', '') != 'aTb'", "7"),
    ] {
        let sql = format!("SELECT sum(n) FROM E_1 WHERE {condition}");
        assert_eq!(format_rows(&run(file(1, text), &sql)), expected, "{condition}");
    }
}

#[test]
fn added_functions_give_the_textbook_values() {
    let mut database = open([file(1, NUMBERS)]);
    for (expression, expected) in [
        ("median(x), median(y)", "3 15"),
        ("percentile(x, 0), percentile(x, 90), percentile(x, 100)", "1 7.6 10"),
        ("round(power(stddev(x), 2), 6)", "12.5"),
        // Ranks 1 2 3 4 against 2 3.5 3.5 1.
        ("round(rank_correlation(x, y), 4)", "-0.3162"),
        ("median(NULL), sqrt(NULL), max(0.1 + 0.2)", "null null 0.3"),
        (r"max(regexp_extract('took 12.5 ms', '(\S+) ms')), 'ab' REGEXP '(?i)^A'", "12.5 1"),
        ("max(time_bucket('2026-09-10 13:04:59', 300))", "2026-09-10T13:00:00Z"),
        ("max(trim('xyaxy', 'xy')), ltrim('xax', 'x'), rtrim('xax', 'x')", "'a' 'ax' 'xa'"),
        ("max((SELECT sum(value) FROM json_each('[1, 2]')))", "3"),
    ] {
        let reading = database.run(&format!("SELECT {expression} FROM E_1"), TIME_LIMIT);
        assert_eq!(format_rows(&reading.expect(expression)), expected, "{expression}");
    }
}

#[test]
fn only_reading_the_loaded_evidence_is_allowed() {
    let mut database = open([file(1, NUMBERS)]);
    for sql in [
        "DELETE FROM E_1",
        "WITH a AS (SELECT 1) UPDATE E_1 SET x = 0 RETURNING x",
        "CREATE TEMP TABLE copy AS SELECT * FROM E_1",
        "SELECT 1; DROP TABLE E_1",
        "SELECT 1; SELECT 2",
        "ATTACH ':memory:' AS other",
        "VACUUM",
        "PRAGMA database_list",
        "SELECT * FROM pragma_database_list",
        "SELECT * FROM sqlite_schema",
        "-- nothing",
    ] {
        assert_eq!(
            database.run(sql, TIME_LIMIT).err(),
            Some(CalculationError::NotAllowed),
            "{sql}"
        );
    }
    for sql in ["SELECT load_extension('x')", "SELECT random()", "SELECT \"typo\" FROM E_1"] {
        assert!(matches!(database.run(sql, TIME_LIMIT), Err(CalculationError::Sql(_))), "{sql}");
    }
    let reading = database.run("SELECT sum(x) FROM E_1;", TIME_LIMIT).expect("a sum");
    assert_eq!(reading.headline.text, "20");
}

#[test]
fn only_a_table_that_the_sql_reads_is_asked_for() {
    let sql = "SELECT 'E_2' AS E_3 FROM e_4 AS E_5 -- E_6";
    let error = open([]).run(sql, TIME_LIMIT).err();
    assert_eq!(error, Some(CalculationError::MissingTable(EvidenceId(4))));
}

#[test]
fn each_limit_has_its_own_error() {
    let endless = "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c)";
    for (select, limit, expected) in [
        ("SELECT count(*) FROM c", Duration::from_millis(20), CalculationError::Time),
        ("SELECT x FROM c", TIME_LIMIT, CalculationError::ResultSize),
        ("SELECT hex(zeroblob(1000000000))", TIME_LIMIT, CalculationError::ValueSize),
    ] {
        assert_eq!(open([]).run(&format!("{endless} {select}"), limit).err(), Some(expected));
    }
}

#[test]
fn a_result_inherits_what_its_inputs_lack() {
    let count = |table| run(table, "SELECT count(*) FROM E_1");
    assert!(count(sample("search/es8/search_partial_shards.json")).missing[0].starts_with("E-1: "));
    let truncated = count(sample("search/es8/search_two_hits.json")).truncated;
    assert!(truncated.expect("truncated").contains("E-1: 2 of at least 10,000 matching lines"));
    assert!(count(file(1, &load(GC_LOG)[..20_000])).partial(), "the gzip file is cut off");
    assert!(count(file(1, "a,b\n1,2\n3,4\n5,6,7\n")).partial(), "a row has a third field");
    let whole = count(sample(LEADERS));
    assert!(!whole.partial() && whole.truncated.is_none());
}

#[test]
fn a_comparison_pairs_two_results_by_their_shared_label() {
    let stalls = "pod,latency\nkafka-0,9\nkafka-0,7\nkafka-1,5\nkafka-2,6\nkafka-7,1\nother,3\n";
    let tables = [sample(LEADERS), file(2, stalls)];
    let sides = [(&tables[0], "Leaders"), (&tables[1], "Stalls\n\"x\"")];
    let sql = build_comparison(sides, None, Statistic::Mean).expect("a shared label");
    let reading = open(tables).run(&sql, TIME_LIMIT).expect(&sql);
    // One swap among four: 1 - 6 * 2 / (4 * 15).
    assert_eq!(reading.headline.text, "Rank correlation 0.8, n = 4");
    let rows = format_rows(&reading);
    assert!(rows.starts_with("'kafka-0' 864 8 0.8 4; 'kafka-1' 771 5 0.8 4;"), "{rows}");
    assert!(rows.ends_with("'other' null 3 0.8 4"), "{rows}");
    assert!(charts::has_chart(&reading.data));
}
