//! Request construction, query validation, curl commands and links to source UIs.

use evidence::import::paste::{self, Pasted};
use evidence::query::dsl::{self, DslError};
use evidence::query::request::{Payload, build_source_link, curl};
use evidence::query::{Query, QuerySpec, SourceKind, promql};
use evidence::time::{Micros, Window};
use serde_json::json;

const WINDOW: Window =
    Window { start: Micros(1_789_045_200_000_000), end: Micros(1_789_047_000_500_000) };

fn range() -> serde_json::Value {
    json!({"range": {"@timestamp": {"gte": "2026-09-10T13:00:00Z", "lte": "2026-09-10T13:30:00.500Z", "format": "strict_date_optional_time"}}})
}

fn query_dsl(text: &str, time_field: &str) -> QuerySpec {
    QuerySpec::QueryDsl {
        index: "kafka-*".into(),
        text: text.into(),
        time_field: time_field.into(),
    }
}

#[test]
fn range_request_includes_start_end_and_step() {
    let spec = QuerySpec::PromqlRange { text: "up".into(), step_secs: 60, piece_secs: None };
    let (path, params) = promql::request(&spec, WINDOW).expect("PromQL");
    assert_eq!(path, "/api/v1/query_range");
    let params: Vec<(&str, &str)> =
        params.iter().map(|(key, value)| (key.as_str(), value.as_str())).collect();
    assert_eq!(
        params,
        [("query", "up"), ("start", "1789045200"), ("end", "1789047000.5"), ("step", "60")]
    );
}

#[test]
fn window_is_added_as_a_filter() {
    let (path, body) = dsl::build_search(
        &query_dsl(r#"{"size":0,"query":{"term":{"api":"Produce"}}}"#, "@timestamp"),
        WINDOW,
    )
    .expect("valid");
    assert_eq!(path, "/kafka-*/_search");
    assert_eq!(
        body,
        json!({"size": 0, "query": {"bool": {"must": [{"term": {"api": "Produce"}}], "filter": [range()]}}})
    );
}

#[test]
fn body_without_a_time_field_is_sent_unchanged() {
    let (_, body) = dsl::build_search(&query_dsl(r#"{"size":0}"#, ""), WINDOW).expect("valid");
    assert_eq!(body, json!({"size": 0}));
}

#[test]
fn bucket_size_is_read_only_from_fixed_intervals() {
    let step = |histogram: &str| {
        dsl::bucket_secs(&format!(
            r#"{{"size":0,"aggs":{{"t":{{"aggs":{{}},"date_histogram":{histogram}}}}}}}"#
        ))
    };
    assert_eq!(step(r#"{"field":"@timestamp","fixed_interval":"10m"}"#), Some(600));
    assert_eq!(step(r#"{"field":"@timestamp","calendar_interval":"1M"}"#), None);
    assert_eq!(dsl::bucket_secs(r#"{"size":0}"#), None);
}

#[test]
fn a_query_string_is_sorted_by_time() {
    let spec = QuerySpec::QueryString {
        index: "logs-2026.09.10".into(),
        text: "level:ERROR".into(),
        time_field: "@timestamp".into(),
        size: 20,
    };
    let (path, body) = dsl::build_search(&spec, WINDOW).expect("valid");
    assert_eq!(path, "/logs-2026.09.10/_search");
    let query = json!({"bool": {"must": [{"query_string": {"query": "level:ERROR"}}], "filter": [range()]}});
    assert_eq!(
        body,
        json!({"size": 20, "query": query, "sort": [{"@timestamp": {"order": "asc"}}]})
    );
}

#[test]
fn esql_takes_the_window_as_a_filter() {
    let spec = QuerySpec::Esql { text: "FROM t".into(), time_field: "@timestamp".into() };
    assert_eq!(
        dsl::build_search(&spec, WINDOW).expect("valid"),
        ("/_query".to_owned(), json!({"query": "FROM t", "filter": range()}))
    );
}

#[test]
fn invalid_json_error_includes_its_position() {
    let error = dsl::check("{\n  \"size\": ,\n}").expect_err("not JSON");
    assert!(matches!(error, DslError::Syntax { line: 2, column: 11, .. }), "{error:?}");
}

#[test]
fn invalid_index_names_are_rejected() {
    for index in ["", " ", "_cluster", "..", "_search"] {
        let spec = QuerySpec::QueryDsl {
            index: index.into(),
            text: "{}".into(),
            time_field: String::new(),
        };
        assert!(matches!(dsl::build_search(&spec, WINDOW), Err(DslError::Index(_))), "{index}");
    }
}

#[test]
fn index_name_is_percent_encoded() {
    let spec = QuerySpec::QueryDsl {
        index: "a/../_cluster?x#y".into(),
        text: "{}".into(),
        time_field: String::new(),
    };
    assert_eq!(
        dsl::build_search(&spec, WINDOW).expect("encoded").0,
        "/a%2F..%2F_cluster%3Fx%23y/_search"
    );
}

#[test]
fn curl_command_omits_credentials_and_escapes_quotes() {
    let params = [("query".to_owned(), "up{job='a'}".to_owned())];
    let line = curl(
        "https://user:secret@prom.example/p/",
        "GET",
        "/api/v1/query",
        Payload::Params(&params),
    );
    assert_eq!(
        line,
        r"curl -sS -G 'https://prom.example/p/api/v1/query' --data-urlencode 'query=up{job='\''a'\''}'"
    );
}

#[test]
fn curl_command_includes_the_json_body() {
    let body = json!({"size": 0});
    let line = curl("http://search.example:9200", "POST", "/a/_search", Payload::Json(&body));
    assert_eq!(
        line,
        r#"curl -sS -X POST 'http://search.example:9200/a/_search' -H 'Content-Type: application/json' --data-raw '{"size":0}'"#
    );
}

#[test]
fn prometheus_link_preserves_the_window() {
    let window =
        Window { start: Micros::from_secs(1_789_036_200), end: Micros::from_secs(1_789_047_000) };
    let query = Query {
        ask: QuerySpec::PromqlRange { text: "up == 0".into(), step_secs: 60, piece_secs: None },
        window,
    };
    assert_eq!(
        build_source_link(SourceKind::Prometheus, "http://prom.example:9090/", &query).as_deref(),
        Some(
            "http://prom.example:9090/graph?g0.expr=up+%3D%3D+0&g0.tab=0&g0.range_input=3h&g0.end_input=2026-09-10+13%3A30%3A00&g0.step_input=60"
        )
    );
}

/// Round-trips through the paste parser, which is based on real Kibana URLs.
#[test]
fn discover_link_preserves_query_and_window() {
    let window =
        Window { start: Micros::from_secs(1_789_036_200), end: Micros::from_secs(1_789_047_000) };
    let text = "level:ERROR AND message:\"it's (late)!\" & more";
    let spec = QuerySpec::QueryString {
        index: "kafka-*".into(),
        text: text.into(),
        time_field: "@timestamp".into(),
        size: 20,
    };
    let url = build_source_link(
        SourceKind::Search,
        "https://kibana.example/s/ops/",
        &Query { ask: spec, window },
    )
    .expect("a URL");
    let Pasted::Query { query, .. } = paste::read(&url, &[], Micros(0)) else {
        panic!("not read as a query: {url}")
    };
    assert_eq!((query.ask.text(), query.window), (text, window));
}

#[test]
fn valid_promql_is_accepted() {
    assert!(
        promql::check("sum by (pod) (rate(http_requests_total{job=~\"a|b\"}[5m])) > 0.5").is_ok()
    );
}

#[test]
fn common_kafka_queries_are_valid() {
    for text in [
        "histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request=\"FetchFollower\"}[3m]))) > 10",
        "min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2",
        "max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount) > 1.3",
        "count by (consumergroup) (kafka_consumergroup_lag) / on (consumergroup) sum by (consumergroup) (kafka_consumergroup_members) > 300",
        "max_over_time(sum(kafka_server_replicamanager_leadercount)[5m:15s])",
        "kafka_topic_partitions unless on(topic) kafka_topic_partition_leader offset 1h",
        "{__name__=~\"kafka_server_kafkarequesthandlerpool_.*percent\"}",
        "count_values(\"broker\", kafka_topic_partition_leader)",
    ] {
        assert_eq!(promql::check(text), Ok(()), "{text}");
    }
}

#[test]
fn unclosed_bracket_error_includes_its_position() {
    let error = promql::check("sum(rate(up[5m])").expect_err("open");
    assert_eq!((error.message.as_str(), error.position), ("( is never closed", Some(3)));
}

#[test]
fn brackets_in_strings_and_comments_are_ignored() {
    assert!(promql::check("up{job=\"a(\"} # (").is_ok());
}

#[test]
fn deep_nesting_is_refused() {
    let text = format!("{}up{}", "(".repeat(5_000), ")".repeat(5_000));
    assert!(promql::check(&text).is_err());
}

#[test]
fn metric_names_are_unique_and_ordered() {
    let text = "sum(b_total) / on(pod) a_total + rate(b_total[5m]) + {__name__=\"c\"}";
    assert_eq!(promql::metric_names(text), ["b_total", "a_total", "c"]);
}

#[test]
fn metric_names_are_listed_for_alternations_but_not_wildcards() {
    assert_eq!(promql::listed("{__name__=~\"up|a:b|up\",job=\"x\"}", "__name__"), ["up", "a:b"]);
    assert!(promql::listed("{__name__=~\"kafka_.*\"} + up", "__name__").is_empty());
}

#[test]
fn component_requires_all_matchers_to_agree() {
    assert_eq!(
        promql::component("rate(a{pod=\"kafka-2\",topic=\"x\"}[5m]) / b{pod=\"kafka-2\"}")
            .as_deref(),
        Some("kafka-2")
    );
    assert_eq!(promql::component("a{pod=\"kafka-1\"} / b{pod=\"kafka-2\"}"), None);
    assert_eq!(promql::component("a{pod=~\"kafka-.*\"}"), None);
    assert_eq!(promql::component("a{broker=\"3\"}").as_deref(), Some("3"));
}
