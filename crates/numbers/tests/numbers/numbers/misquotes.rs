//! A wrong number gets a warning whatever its wording, and a confirmation names the right place.

use super::meaning::{assert_outcomes, cite_text};
use super::{cite, index_response, index_series, origin_of};
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use numbers::checked_numbers::{Check, Cited};
use serde_json::json;

const LATENCY_MS: [f64; 8] = [21.0, 19.0, 20.0, 22.0, 64.0, 95.0, 93.0, 94.0];

#[test]
fn a_latency_after_an_event_is_not_a_time_between_events() {
    let cases = [
        ("Latency was 95 ms after the deploy.", "found"),
        ("Latency was 950 ms after the deploy.", "absent"),
        ("Latency was 95 s after the deploy.", "absent"),
        ("Requests took about 45 s before the rollback.", "absent"),
        ("It rose to 95 s after the deploy.", "absent"),
        ("p99 45 s after the deploy.", "absent"),
        ("Checkout answered in 45 s.", "absent"),
        ("It rose 45 s after the deploy.", "ambiguous"),
        ("The first slow request was 2 min after the deploy.", "ambiguous"),
        ("The first spike in latency was 2 min after the deploy.", "ambiguous"),
        ("This service's latency was 95 s after the deploy.", "absent"),
        ("The p99 of this service was 95 s after the deploy.", "absent"),
        // The samples are a minute apart, and cover ten minutes.
        ("It rose 950 ms after the deploy.", "absent"),
        ("It rose 45 min after the deploy.", "absent"),
    ];
    assert_outcomes(&cite([index_series("latency_ms", &LATENCY_MS, &[])]), &cases);
}

#[test]
fn a_multiple_or_a_change_needs_two_levels_that_give_it() {
    let errors = cite([index_series("errors", &[0.0, 2.0, 2.0, 2.0, 70.0, 180.0, 178.0], &[])]);
    let cases = [
        ("Errors rose 90x.", "ambiguous"),
        ("Errors rose 5,000x.", "absent"),
        ("Errors rose 9x.", "absent"),
        ("Errors rose by 8,900%.", "ambiguous"),
        ("Errors rose by 890%.", "absent"),
        ("Errors rose by 175.", "ambiguous"),
        ("Errors rose by 45.", "absent"),
    ];
    assert_outcomes(&errors, &cases);
    let table = cite_text("pod,errors\na,0\nb,12\nc,360\n");
    assert_outcomes(
        &table,
        &[("It had 30x as many.", "ambiguous"), ("It had 70x as many.", "absent")],
    );
}

#[test]
fn a_sample_on_the_way_up_is_not_a_peak() {
    let shares = [0.02, 0.31, 0.03, 0.02, 0.21, 0.49, 0.72, 0.8, 0.77];
    let cases = [
        ("GC peaked at 80%.", "found"),
        ("GC peaked at 49%.", "absent"),
        ("GC peaked at 49% after the deploy.", "absent"),
        ("GC peaked at 49% at 12:05.", "absent"),
        ("The highest share was 49%.", "absent"),
        ("Before the deploy it peaked at 31%.", "ambiguous"),
    ];
    assert_outcomes(&cite([index_series("gc_ratio", &shares, &[])]), &cases);
    let two = cite([index_series("gc_ratio", &shares, &[0.1, 0.44, 0.2])]);
    assert_outcomes(&two, &[("GC peaked at 44%.", "ambiguous"), ("web-b peaked at 44%.", "found")]);
}

#[test]
fn a_query_that_divides_by_a_constant_has_the_unit_that_results() {
    for query in [
        "sum by (pod) (heap_bytes) / 1048576",
        "sum by (pod) (heap_bytes / 1024 / 1024)",
        "heap_bytes / (1024 * 1024) > 0",
        "max by (pod) (heap_bytes) / 2^20",
    ] {
        let cases = [
            ("It held 85.4 MiB.", "found"),
            ("It held 89.5 MB.", "found"),
            ("It held 85.4 KiB.", "absent"),
        ];
        assert_outcomes(&cite([index_series(query, &[27.0, 85.38], &[])]), &cases);
    }
    let cases = [("It took 85.4 ms.", "found"), ("It took 85.4 s.", "absent")];
    assert_outcomes(&cite([index_series("1000 * wait_seconds", &[27.0, 85.38], &[])]), &cases);
    let cases = [("It was 40 hours behind.", "found"), ("It was 40 s behind.", "absent")];
    assert_outcomes(&cite([index_series("job:lag_seconds:max / 3600", &[2.0, 40.0], &[])]), &cases);
}

#[test]
fn each_part_of_a_combined_query_has_its_own_unit() {
    let query = r#"label_replace(sum(heap_bytes)/1e6,"pod","web-a","","")
        or label_replace(sum(wait_seconds),"pod","web-b","","")"#;
    let cases = [
        ("It held 85.38 MB.", "found"),
        ("It held 85.38 kB.", "absent"),
        ("It waited 437 ms.", "found"),
    ];
    assert_outcomes(&cite([index_series(query, &[27.0, 85.38], &[0.1, 0.437])]), &cases);
    let query = r#"label_replace(sum(heap_bytes)/1e6,"m","heap","","")"#;
    let cases = [("It held 85.38 MB.", "ambiguous")];
    assert_outcomes(&cite([index_series(query, &[27.0, 85.38], &[])]), &cases);
}

/// An instant query with one value for each of two hosts.
fn cite_hosts(label: &str, values: [u32; 2]) -> Cited {
    let series = |(host, value): (&str, u32)| json!({"metric": {label: format!("{host}.prod.example")}, "value": [1, value.to_string()]});
    let result: Vec<_> = ["rating-01", "rating-02"].into_iter().zip(values).map(series).collect();
    let body = json!({"status": "success", "data": {"resultType": "vector", "result": result}});
    let spec = QuerySpec::PromqlInstant { text: "errors".to_owned() };
    let query =
        Query { ask: spec, window: Window { start: Micros(1_000_000), end: Micros(1_000_000) } };
    cite([index_response(EvidenceId(1), &query, body.to_string().as_bytes())])
}

#[test]
fn a_host_is_known_without_its_domain() {
    for label in ["instance", "client_name"] {
        let cases = [
            ("rating-02 logged 35 errors.", "found"),
            ("rating-02 logged 53 errors.", "absent"),
            ("rating-03 logged 53 errors.", "ambiguous"),
        ];
        assert_outcomes(&cite_hosts(label, [53, 35]), &cases);
        let origin = origin_of("rating-02 logged 35 errors.", &cite_hosts(label, [35, 35]));
        assert_eq!(origin.unwrap().series, format!("{{{label}=\"rating-02.prod.example\"}}"));
    }
    let log = cite_text("host=rating-01 paused for 4012 ms\n");
    assert_outcomes(&log, &[("rating-02 paused for 4,012 ms.", "ambiguous")]);
}

#[test]
fn a_value_that_several_places_have_is_not_ascribed_to_one() {
    let series =
        origin_of("One host logged 35 errors.", &cite_hosts("instance", [35, 35])).unwrap().series;
    assert!(series.contains("rating-01") && series.contains("rating-02"), "{series}");
    let log = cite_text("host=web-a paused for 4012 ms\nhost=web-b paused for 4012 ms\n");
    assert_eq!(origin_of("It paused for 4,012 ms.", &log).unwrap().line, None);
    assert_eq!(origin_of("web-b paused for 4,012 ms.", &log).unwrap().line, Some(2));
}

#[test]
fn a_cited_row_of_a_long_table_is_not_confirmed_by_another() {
    let rows: String = (0..150).map(|row| format!("lookup,{}\n", 10_000 + 613 * row)).collect();
    let mut cited = cite_text(format!("operation,duration_ms\n{rows}"));
    cited.lines = vec![(EvidenceId(1), 2)];
    assert_outcomes(
        &cited,
        &[("It took 10,000 ms.", "found"), ("It took 10,613 ms.", "ambiguous")],
    );
}

#[test]
fn every_ambiguous_number_has_a_candidate() {
    let series = cite([index_series("latency_ms", &LATENCY_MS, &[])]);
    let rows = cite_text("route,requests\na,137\nb,208\nc,274\nd,1500\n");
    for (text, cited) in [
        ("It got 4.6 times slower.", &series),
        ("It averaged 20.5 ms before the deploy.", &series),
        ("It was slow for 4 min.", &series),
        ("It was 21 ms. Later it was 95 ms. That is 74 ms.", &series),
        ("Two routes had 345.", &rows),
        ("One route had 71%.", &rows),
    ] {
        let traced = Check::new(text, cited).into_traced().pop().unwrap();
        assert_eq!(traced.reason.map(|reason| reason.name()), Some("ambiguous"), "{text}");
        assert!(!traced.candidates.is_empty(), "{text}");
    }
}

#[test]
fn a_negative_subject_reverses_a_bound() {
    let cases = [
        ("No broker reported a latency above 95 ms.", "found"),
        ("No alert fired although the latency was above 950 ms.", "absent"),
    ];
    assert_outcomes(&cite([index_series("latency_ms", &LATENCY_MS, &[])]), &cases);
}

#[test]
fn a_nested_aggregation_does_not_take_the_unit_of_its_buckets() {
    let (index, time_field) = ("logs".to_owned(), "@timestamp".to_owned());
    let spec = QuerySpec::QueryDsl { index, text: "{}".to_owned(), time_field };
    let query = Query { ask: spec, window: Window { start: Micros(0), end: Micros(1_000_000) } };
    let bucket = json!({"key": 120_000, "doc_count": 1_850, "failed": {"value": 2_470_000.0}});
    let body = json!({
        "took": 1, "timed_out": false, "_shards": {"total": 1, "successful": 1, "failed": 0},
        "hits": {"total": {"value": 1_850, "relation": "eq"}, "hits": []},
        "aggregations": {"duration_ms": {"buckets": [bucket]}},
    });
    let cited = cite([index_response(EvidenceId(1), &query, body.to_string().as_bytes())]);
    assert_outcomes(&cited, &[("2.47 million batches failed.", "found")]);
}
