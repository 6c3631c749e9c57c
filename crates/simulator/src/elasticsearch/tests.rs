//! The clock and the limits, in which the simulator cannot be compared with the lab's server.

use axum::http::Method;
use serde_json::{Value, json};

use super::budget::Budget;
use super::endpoints::{Request, answer};
use crate::data::Stores;
use crate::data::time::{DAY, sep};
use crate::drill::Drill;
use crate::store::Snapshot;

const PAGED_AT: i64 = sep(1, 12, 0) + 100 * DAY;

fn post(stores: &Stores, now_ms: i64, path: &str, body: &Value) -> Value {
    let request = Request {
        method: Method::POST,
        path,
        parameters: json!({}),
        body: &body.to_string().into_bytes(),
        snapshot: Snapshot { store: stores.logs.clone(), now_ms },
        budget: Budget::start(),
    };
    answer(&request).unwrap_or_else(|error| error.to_json())
}

fn start_drill() -> Stores {
    Stores::of_drill(&Drill { paged_at: PAGED_AT, actions: Vec::new() })
}

fn find_refusal(body: &Value) -> String {
    let response = post(&Stores::of_convoy(), i64::MAX, "_search", body);
    response["error"]["root_cause"][0]["reason"].as_str().expect("a refusal").to_owned()
}

#[test]
fn a_line_appears_at_its_own_millisecond() {
    let (stores, last_failure_ms) = (Stores::of_convoy(), sep(10, 16, 48) * 1_000);
    let body = json!({ "query": { "range": { "@timestamp": { "gte": last_failure_ms } } } });
    let count = |now_ms| post(&stores, now_ms, "app-logs-*/_count", &body)["count"].clone();
    assert_eq!([count(last_failure_ms - 1), count(last_failure_ms)], [0, 1]);
}

#[test]
fn the_index_of_a_later_day_does_not_exist() {
    let response = post(
        &Stores::of_convoy(),
        sep(10, 23, 59) * 1_000,
        "app-logs-2026.09.11/_count",
        &json!({}),
    );
    assert_eq!(response["error"]["type"], "index_not_found_exception");
}

/// The brokers roll ten segments every half hour.
#[test]
fn date_math_starts_from_the_clock() {
    let body = json!({ "query": { "query_string": { "query": "rolled AND @timestamp:[now-1d/d TO now-1d/d]" } } });
    let response = post(&Stores::of_convoy(), sep(8, 9, 0) * 1_000, "broker-logs-*/_count", &body);
    assert_eq!(response["count"], 480);
}

#[test]
fn a_search_may_read_the_whole_history_of_a_drill() {
    let response = post(&start_drill(), (PAGED_AT + 3_600) * 1_000, "_count", &json!({}));
    // Each family has at least one line a minute.
    assert!(response["count"].as_i64().is_some_and(|count| count > 2 * 14 * 1_440), "{response}");
}

#[test]
fn months_of_a_drill_are_searched_only_in_parts() {
    let count = |body| post(&start_drill(), (PAGED_AT + 90 * DAY) * 1_000, "_count", &body);
    assert!(count(json!({})).to_string().contains("choose fewer days"));
    let recent = count(json!({ "query": { "range": { "@timestamp": { "gt": "now-2m" } } } }));
    assert!(recent["count"].as_i64().is_some_and(|count| count > 0), "{recent}");
}

#[test]
fn a_search_past_a_limit_is_refused() {
    let parse = |query: String| json!({ "query": { "query_string": { "query": query } } });
    let per = |interval| json!({ "field": "@timestamp", "fixed_interval": interval });
    let lines = json!({ "lines": { "top_hits": { "size": 100 } } });
    for (body, words) in [
        (json!({ "aggs": { "times": { "date_histogram": per("1ms") } } }), "too many buckets"),
        (
            json!({ "aggs": { "times": { "date_histogram": per("1h"), "aggs": lines } } }),
            "[15000] hits",
        ),
        (parse("a OR ".repeat(5_000) + "b"), "maxClauseCount"),
        (parse("(".repeat(100_000)), "nested parentheses"),
        (
            json!({ "query": { "simple_query_string": { "query": "a|b+".repeat(100) } } }),
            "levels of operators",
        ),
        (json!({ "query": { "regexp": { "pod": "(a{999}){999}" } } }), "the size"),
        (json!({ "timeout": "0ms" }), "took longer"),
    ] {
        let reason = find_refusal(&body);
        assert!(reason.contains(words), "{words}: {reason}");
    }
}

#[test]
fn esql_is_refused_by_name() {
    let response = post(&Stores::of_convoy(), 0, "_query", &json!({ "query": "ROW one = 1" }));
    assert_eq!(response["status"], 400);
    assert!(response["error"]["reason"].to_string().contains("does not support ES|QL"));
}
