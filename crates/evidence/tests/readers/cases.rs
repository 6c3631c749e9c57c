//! Real inputs that naive readers get wrong, one test each.

use crate::support::load;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Outcome, Reading, RemarkLevel, Total};
use evidence::responses::elasticsearch;
use evidence::responses::prometheus::{self, Endpoint};
use evidence::time::{Micros, Window};

fn query(status: u16, body: &str) -> Reading {
    prometheus::read(Endpoint::Query, status, Some("application/json"), body.as_bytes())
}

fn search(status: u16, body: &str) -> Reading {
    elasticsearch::read(
        elasticsearch::Endpoint::Search,
        status,
        Some("application/json"),
        body.as_bytes(),
    )
}

fn code(reading: &Reading) -> &str {
    reading.reason.as_ref().map_or("", |reason| &reason.code)
}

fn hint(reading: &Reading) -> &str {
    reading.reason.as_ref().map_or("", |reason| &reason.todo)
}

#[test]
fn too_many_points_suggests_a_larger_step() {
    // 252 days and some hours at a step of one second; 21,820,200 s / 10,999 = 1,983.8 s, and the
    // next round step is one hour.
    let mut reading = prometheus::read(
        Endpoint::QueryRange,
        400,
        None,
        &load("prometheus3/too-many-points.json"),
    );
    let window =
        Window { start: Micros::from_secs(1_767_225_600), end: Micros::from_secs(1_789_045_800) };
    prometheus::apply_query_context(
        &mut reading,
        &Query {
            ask: QuerySpec::PromqlRange { text: "up".into(), step_secs: 1, piece_secs: None },
            window,
        },
    );
    assert_eq!(
        hint(&reading),
        "Use a step of 1h (3600 s) or more: the whole window then has 6062 points per series."
    );
}

#[test]
fn too_many_samples_is_a_failure() {
    let reading = query(
        422,
        r#"{"status":"error","errorType":"execution","error":"query processing would load too many samples into memory in query execution"}"#,
    );
    assert_eq!((reading.outcome, code(&reading)), (Outcome::CouldNotAsk, "too_many_samples"));
}

#[test]
fn timeout_with_status_400_is_recognized() {
    let reading = query(
        400,
        r#"{"status":"error","errorType":"invalid_input","error":"timeout: the query took too long"}"#,
    );
    assert_eq!(code(&reading), "timed_out");
}

#[test]
fn quoted_query_text_does_not_affect_classification() {
    let reading = query(
        422,
        r#"{"status":"error","errorType":"422","error":"error when executing query=\"rate(timeout_total\" for (time=1): argList: unexpected token \"\""}"#,
    );
    assert_eq!(code(&reading), "syntax");
}

#[test]
fn nan_and_infinities_are_values() {
    let reading = query(
        200,
        r#"{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":[[1700000000,"NaN"],[1700000015,"+Inf"],[1700000030,"1e-7"]]}]}}"#,
    );
    let Data::Series { series } = &reading.data else { panic!("series expected") };
    let texts: Vec<&str> = series[0].points.iter().map(|point| point.value.text()).collect();
    assert_eq!(texts, ["NaN", "+Inf", "1e-7"]);
}

#[test]
fn nan_and_infinities_are_excluded_from_extremes() {
    let reading = query(
        200,
        r#"{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":[[1700000000,"NaN"],[1700000015,"+Inf"],[1700000030,"1e-7"]]}]}}"#,
    );
    assert_eq!(reading.headline.phrase(), "1e-7");
    assert!(reading.sentence().contains("2 points are NaN or infinite"), "{}", reading.sentence());
}

#[test]
fn infos_are_hints() {
    let reading =
        prometheus::read(Endpoint::Query, 200, None, &load("prometheus3/infos-rate-of-gauge.json"));
    assert!(!reading.partial());
    assert_eq!(reading.remarks[0].level, RemarkLevel::Info);
}

#[test]
fn store_warning_marks_the_response_partial() {
    let reading = query(
        200,
        r#"{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[1,"5"]}]},"warnings":["No StoreAPIs matched for this query"]}"#,
    );
    assert_eq!(reading.missing, ["the source warns: No StoreAPIs matched for this query"]);
}

#[test]
fn promql_warning_leaves_the_response_complete() {
    let reading = prometheus::read(
        Endpoint::Query,
        200,
        None,
        &load("prometheus3/warning-quantile-out-of-range.json"),
    );
    assert!(!reading.partial());
}

#[test]
fn empty_matrix_is_no_data() {
    let reading = query(200, r#"{"status":"success","data":{"resultType":"matrix","result":[]}}"#);
    assert_eq!(reading.outcome, Outcome::NoData);
}

#[test]
fn exporter_page_is_recognized() {
    let page = b"<html><head><title>Node Exporter</title></head><body><a href=\"/metrics\">Metrics</a></body></html>";
    let reading = prometheus::read(Endpoint::Query, 200, Some("text/html"), page);
    assert_eq!(code(&reading), "exporter_page");
}

#[test]
fn login_page_is_recognized() {
    let page =
        b"<html><head><title>Sign in</title></head><form><input type=\"password\"></form></html>";
    assert_eq!(
        code(&prometheus::read(Endpoint::Query, 200, Some("text/html"), page)),
        "login_page"
    );
}

#[test]
fn proxy_error_is_recognized() {
    let page = b"<html><head><title>502 Bad Gateway</title></head><body></body></html>";
    assert_eq!(
        code(&elasticsearch::read(elasticsearch::Endpoint::Search, 502, Some("text/html"), page)),
        "proxy_error"
    );
}

#[test]
fn duplicate_series_hint_lists_differing_labels() {
    let reading =
        prometheus::read(Endpoint::Query, 422, None, &load("prometheus3/many-to-many.json"));
    assert!(
        hint(&reading).starts_with("The two series differ in broker, pod."),
        "{}",
        hint(&reading)
    );
}

#[test]
fn step_is_suggested_from_a_victoriametrics_error() {
    // 21,820,200 s / 29,999 = 727.4 s, and the next round step is 15 minutes.
    let reading = prometheus::read(
        Endpoint::QueryRange,
        422,
        None,
        &load("victoriametrics/too-many-points.json"),
    );
    assert_eq!(
        hint(&reading),
        "Use a step of 15m (900 s) or more: the whole window then has 24245 points per series."
    );
}

#[test]
fn is_partial_flag_is_reported() {
    let reading = query(
        200,
        r#"{"status":"success","isPartial":true,"data":{"resultType":"vector","result":[{"metric":{},"value":[1,"0"]}]},"stats":{"seriesFetched":"7"}}"#,
    );
    assert!(reading.partial());
}

#[test]
fn gte_total_is_a_lower_bound() {
    let reading = search(
        200,
        r#"{"took":9,"timed_out":false,"_shards":{"total":355,"successful":355,"skipped":331,"failed":0},"hits":{"total":{"value":10000,"relation":"gte"},"hits":[]}}"#,
    );
    assert_eq!(
        (reading.headline.text.as_str(), reading.headline.unit.as_str()),
        ("10000", "hits or more")
    );
}

#[test]
fn skipped_shards_are_not_missing() {
    let reading = search(
        200,
        r#"{"_shards":{"total":355,"successful":355,"skipped":331,"failed":0},"hits":{"total":{"value":1,"relation":"eq"},"hits":[]}}"#,
    );
    assert!(!reading.partial());
}

#[test]
fn integer_total_is_exact() {
    let reading = search(
        200,
        r#"{"_shards":{"total":5,"successful":5,"failed":0},"hits":{"total":837,"max_score":0.0,"hits":[]}}"#,
    );
    assert_eq!(reading.data, Data::Total(Total::Exact(837)));
}

#[test]
fn absent_total_is_unknown() {
    let reading = search(
        200,
        r#"{"_shards":{"total":1,"successful":1},"hits":{"hits":[{"_index":"a","_id":"1","_source":{"message":"x"}}]}}"#,
    );
    assert!(matches!(reading.data, Data::Lines { total: Total::Unknown, .. }));
}

#[test]
fn unallocated_shards_are_reported_missing() {
    let reading = search(
        200,
        r#"{"_shards":{"total":10,"successful":7,"failed":0},"hits":{"total":{"value":4,"relation":"eq"},"hits":[]}}"#,
    );
    assert_eq!(reading.missing, ["3 of 10 shards did not respond"]);
}

#[test]
fn failed_shards_are_reported_with_their_index() {
    let reading = elasticsearch::read(
        elasticsearch::Endpoint::Search,
        200,
        None,
        &load("search/es8/search_partial_shards.json"),
    );
    assert_eq!(
        reading.missing,
        [
            "1 of 2 shards did not respond: texty (illegal_argument_exception: Fielddata is disabled on [api] in [texty])"
        ]
    );
}

#[test]
fn total_with_failed_shards_is_a_lower_bound() {
    let reading = search(
        200,
        r#"{"_shards":{"total":10,"successful":7,"failed":3},"hits":{"total":{"value":4,"relation":"eq"},"hits":[]}}"#,
    );
    assert_eq!(reading.data, Data::Total(Total::AtLeast(4)));
}

#[test]
fn fielddata_error_suggests_the_keyword_field() {
    let reading = elasticsearch::read(
        elasticsearch::Endpoint::Search,
        400,
        None,
        &load("search/es8/text_terms_agg_400.json"),
    );
    assert!(
        hint(&reading).starts_with("Use api.keyword if the mapping has it."),
        "{}",
        hint(&reading)
    );
}

#[test]
fn permanent_circuit_breaker_advises_against_waiting() {
    let reading = search(
        429,
        r#"{"error":{"root_cause":[{"type":"circuit_breaking_exception","reason":"[parent] Data too large","bytes_wanted":1,"bytes_limit":1,"durability":"PERMANENT"}],"type":"circuit_breaking_exception","reason":"[parent] Data too large","durability":"PERMANENT"},"status":429}"#,
    );
    assert_eq!(code(&reading), "circuit_breaker");
    assert!(hint(&reading).contains("waiting does not help"), "{}", hint(&reading));
}

#[test]
fn missing_index_and_unmatched_pattern_fail_alike() {
    let name = elasticsearch::read(
        elasticsearch::Endpoint::Search,
        404,
        None,
        &load("search/es9/search_missing_index_404.json"),
    );
    let pattern = elasticsearch::read(
        elasticsearch::Endpoint::Search,
        200,
        None,
        &load("search/es9/search_wildcard_no_index.json"),
    );
    assert_eq!((code(&name), &name.headline), (code(&pattern), &pattern.headline));
}

#[test]
fn partial_esql_response_is_reported() {
    let body = br#"{"is_running":false,"is_partial":true,"took":6,"columns":[{"name":"c","type":"long"}],"values":[],"_clusters":{"total":2,"successful":1,"skipped":1,"details":{"far":{"status":"skipped"}}}}"#;
    let reading = elasticsearch::read(elasticsearch::Endpoint::Esql, 200, None, body);
    assert_eq!(
        reading.missing,
        ["the source reported a partial response", "1 of 2 clusters skipped (far)"]
    );
}

#[test]
fn nanosecond_values_keep_their_precision() {
    let reading = search(
        200,
        r#"{"_shards":{"total":1,"successful":1},"hits":{"total":{"value":1,"relation":"eq"},"hits":[{"_index":"a","_id":"1","_source":{"n":1667907553123456789},"sort":[1667907553123456789]}]}}"#,
    );
    let Data::Lines { lines, .. } = &reading.data else { panic!("lines expected") };
    assert_eq!(lines[0].fields, [("n".to_owned(), "1667907553123456789".to_owned())]);
    assert_eq!(lines[0].at.map(Micros::rfc3339).as_deref(), Some("2022-11-08T11:39:13.123456Z"));
}

#[test]
fn nanosecond_maximum_is_not_read_as_milliseconds() {
    let reading = search(
        200,
        r#"{"_shards":{"total":1,"successful":1},"hits":{"total":{"value":1,"relation":"eq"},"hits":[]},"aggregations":{"last":{"value":1.66790755312345e18,"value_as_string":"+52855856-04-21T13:24:10"}}}"#,
    );
    assert_eq!(reading.headline.text, "2022-11-08T11:39:13.123450Z");
}

#[test]
fn ignored_fields_produce_a_warning() {
    let reading = search(
        200,
        r#"{"_shards":{"total":1,"successful":1},"hits":{"total":{"value":1,"relation":"eq"},"hits":[{"_index":"a","_id":"1","_ignored":["error.keyword"],"_source":{"error":"x"}}]}}"#,
    );
    assert!(
        reading.remarks[0].text.starts_with("error.keyword was not indexed in 1 line"),
        "{:?}",
        reading.remarks
    );
}

#[test]
fn zero_from_an_unknown_field_is_unproven() {
    let reading = elasticsearch::read(
        elasticsearch::Endpoint::Search,
        200,
        None,
        &load("search/es8/search_query_string_unknown_field.json"),
    );
    assert_eq!(reading.to_json()["proven"], false);
}
