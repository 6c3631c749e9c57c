//! `top_metrics` and `_ignored`, in the shapes that Elasticsearch documents.

use evidence::reading::{Cell, Data, Outcome, Reading};
use evidence::responses::elasticsearch::{self, Endpoint};
use serde_json::{Value, json};

fn read(hits: &Value, aggregations: &Value) -> Reading {
    let body = json!({
        "_shards": { "total": 1, "successful": 1 },
        "hits": { "total": { "value": 3, "relation": "eq" }, "hits": hits },
        "aggregations": aggregations,
    });
    elasticsearch::read(
        Endpoint::Search,
        200,
        Some("application/json"),
        body.to_string().as_bytes(),
    )
}

fn build_top(values: &[Value]) -> Value {
    let document = |value| json!({ "sort": ["2026-09-10T13:00:00Z"], "metrics": { "lag": value } });
    json!({ "top": values.iter().map(document).collect::<Vec<_>>() })
}

#[test]
fn a_top_metric_is_the_value_of_the_result() {
    let read_top = |values: &[Value]| read(&json!([]), &json!({ "last": build_top(values) }));
    assert_eq!(read_top(&[json!(2.5)]).headline.text, "2.5");
    assert_eq!(read_top(&[json!(0)]).outcome, Outcome::Zero);
    assert_eq!(read_top(&[Value::Null]).outcome, Outcome::NoData);
    assert_eq!(read_top(&[]).outcome, Outcome::NoData);
}

#[test]
fn several_top_metrics_are_rows_of_their_bucket() {
    let buckets = json!([
        { "key": "a", "doc_count": 2, "last": build_top(&[json!(7), json!(9)]) },
        { "key": "b", "doc_count": 1, "last": build_top(&[json!(4)]) },
    ]);
    let Data::Table(table) = read(&json!([]), &json!({ "host": { "buckets": buckets } })).data
    else {
        panic!("expected a table")
    };
    let lag = table.columns.iter().position(|column| column.name == "host > last > lag").unwrap();
    let values = table.rows.iter().filter_map(|row| match (&row[0], &row[lag]) {
        (Cell::Text(host), Cell::Number(lag)) => Some(format!("{host} {}", lag.text())),
        _ => None,
    });
    assert_eq!(values.collect::<Vec<_>>(), ["a 7", "a 9", "b 4"]);
}

#[test]
fn an_ignored_value_is_not_assumed_to_be_too_long() {
    let hits = json!([{ "_ignored": ["status"], "_source": { "status": "-" } }]);
    let reading = read(&hits, &json!({}));
    let text = &reading.remarks[0].text;
    assert!(text.starts_with("status was not indexed in 1 line"), "{text}");
    assert!(text.contains("malformed") && text.contains("too many fields"), "{text}");
}

#[test]
fn the_histogram_completes_a_count_that_the_search_stopped() {
    let headline = |timed_out: bool| {
        let buckets =
            [20_000, 5_815].map(|count| serde_json::json!({ "key": 0, "doc_count": count }));
        let body = serde_json::json!({
            "timed_out": timed_out,
            "_shards": { "total": 1, "successful": 1 },
            "hits": { "total": { "value": 10_000, "relation": "gte" }, "hits": [] },
            "aggregations": { evidence::responses::elasticsearch::histogram::AGGREGATION: { "buckets": buckets } },
        });
        let endpoint = evidence::responses::elasticsearch::Endpoint::Search;
        evidence::responses::elasticsearch::read(endpoint, 200, None, body.to_string().as_bytes())
            .headline
            .phrase()
    };
    assert_eq!([headline(false), headline(true)], ["25815 hits", "25815 hits or more"]);
}
