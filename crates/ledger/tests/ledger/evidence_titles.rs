//! Titles of evidence say what a query does, in words, and never more.

use crate::fixture::{Fixture, person};
use evidence::query::{Ask, Statement};
use evidence::reading::Outcome;
use ledger::command::Command;
use ledger::event::Attribute;
use ledger::evidence_title::{title_evidence, title_query};

#[track_caller]
fn assert_titles(to_ask: impl Fn(&str) -> Ask, cases: &[(&str, &str)]) {
    for (query, expected) in cases {
        assert_eq!(title_query(&to_ask(query)), *expected, "{query}");
    }
}

#[test]
fn a_metric_is_titled_with_its_aggregation_and_labels() {
    assert_titles(
        |text| Ask::promql_instant(text),
        &[
            (
                r#"histogram_quantile(0.9, sum by (le) (rate(gateway_http_request_duration_seconds_bucket{method="POST",route="/v1/shipments"}[1m])))"#,
                "p90 of gateway HTTP request duration, POST /v1/shipments",
            ),
            (
                r#"(sum(rate(http_requests_total{job="api",code=~"5.."}[20s])) or vector(0)) / sum(rate(http_requests_total{job="api"}[20s]))"#,
                "Share of HTTP requests with code 5xx, api",
            ),
            (
                "sum(rate(jvm_gc_pause_seconds_sum[1m])) by (instance)",
                "JVM GC pause time per second, by instance",
            ),
            ("rate(wait_seconds_sum[1m]) / rate(wait_seconds_count[1m])", "Average wait"),
            (
                "rate(http_requests_seconds_sum[1m]) / rate(http_requests_seconds_count[1m])",
                "Average duration of HTTP requests",
            ),
            (
                r#"queue_size{app="api",area="heap",env="prod",pool="old",instance="api-02.prod.example:8080",job="api"}"#,
                "Queue size, api, heap, old, api-02, filtered",
            ),
            (r#"queue_size{instance="10.0.0.7:9100"}"#, "Queue size, instance 10.0.0.7:9100"),
            ("cluster:produce_requests:rate1m", "Produce requests per second"),
            ("sum(rate(shop_orders_total[1m])) * 60", "Shop orders per minute"),
            ("max by (pod) (queue_size) >= 450", "Highest queue size, by pod, where at least 450"),
            (
                r#"errors{kind!="NONE",route=~"/a/(b|c)"}"#,
                "Errors, kind other than NONE, filtered by route",
            ),
            (r#"sum(latency{quantile="0.999"})"#, "Sum of p99.9 of latency"),
        ],
    );
}

#[test]
fn a_query_that_is_too_complex_gets_a_general_title() {
    let nested = format!("{}up{}", "(".repeat(5_000), ")".repeat(5_000));
    assert_titles(
        |text| Ask::promql_instant(text),
        &[
            (
                r#"1 - avg(rate(node_cpu_seconds_total{mode="idle"}[1m]))"#,
                "Calculation on node CPU",
            ),
            (
                "jvm_memory_used_bytes - jvm_memory_used_bytes offset 1h",
                "Calculation on JVM memory used",
            ),
            ("count(leader == 1)", "Calculation on leader"),
            ("up == bool 0", "Calculation on up"),
            ("rate(calls[1m]) * 1000", "Calculation on calls"),
            (r#"calls{zone="a"} / calls{zone="b"}"#, "Calculation on calls"),
            ("reads or writes", "Calculation on reads and writes"),
            (r#"{__name__=~"a|b"}"#, "Selected metrics"),
            (&nested, "Calculation on up"),
        ],
    );
}

#[test]
fn a_search_names_only_conditions_that_every_line_meets() {
    assert_titles(
        |text| Ask::lucene("logs", text, "@timestamp", 10),
        &[
            ("*", "Log lines"),
            (r#"application:rating AND message:"Flag""#, "Log lines with “Flag” from rating"),
            ("service.name:(a OR b) AND log.level:error", "Errors from a or b"),
            ("event:failed AND NOT duration_ms:120000", "Selected log lines with event failed"),
            ("service:a OR level:error", "Selected log lines"),
            ("service:a level:error", "Selected log lines"),
            ("trace_id:ccaf81893e617f8b", "Selected log lines"),
        ],
    );
    assert_titles(
        |text| Ask::dsl("logs", text, "@timestamp"),
        &[
            (
                r#"{"size": 0, "query": {"term": {"status": 504}},
                    "aggs": {"a": {"terms": {"field": "tenant.keyword"}}}}"#,
                "Log lines with status 504, by tenant",
            ),
            (
                r#"{"query": {"bool": {"filter": [{"match": {"app": "web"}}],
                    "should": [{"term": {"level": "error"}}]}}}"#,
                "Selected log lines from web",
            ),
            (r#"{"query": {"match": {"message": "pool timeout"}}}"#, "Selected log lines"),
        ],
    );
}

#[test]
fn code_and_traces_are_titled_without_hashes() {
    assert_titles(
        |text| Statement::new("git", text).into(),
        &[
            ("show 45b73afdf4b1", "Changes of one commit"),
            ("show rating@2.8.0:src/Quote.java:10-40", "Quote.java in rating 2.8.0"),
            ("log v1.2..v1.3 -- services/web", "Commits from v1.2 to v1.3 in web"),
            ("diff 45b73af..971e87b", "Code changes between two revisions"),
            ("grep -F -e 'rate card' HEAD", "Search of the code for “rate card”"),
        ],
    );
    assert_titles(
        |text| Statement::new("traces", text).into(),
        &[
            ("*", "Traces"),
            ("trace=ccaf81893e617f8b0468f5fc7c38e979", "Trace of one request"),
            (
                "service=gateway operation='POST /v1/shipments' error=true",
                "Traces of POST /v1/shipments through gateway, with a failed span",
            ),
        ],
    );
}

#[test]
fn a_typed_title_wins() {
    let mut fixture = Fixture::open();
    let id = fixture.run_past_query("jvm_memory_used_bytes", 1, None, Outcome::Value);
    let title = |fixture: &Fixture| title_evidence(&fixture.state, &fixture.state.evidence[&id]);
    assert_eq!(title(&fixture), "JVM memory used");
    let rename = Command::set_attribute(Some(id.into()), Attribute::Title, "Heap");
    fixture.execute(&person("max"), rename);
    assert_eq!(title(&fixture), "Heap");
}

#[test]
fn no_query_of_a_playbook_shows_in_its_title() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../analysis/playbooks");
    let mut count = 0;
    for file in std::fs::read_dir(folder).expect("the playbooks") {
        let text = std::fs::read_to_string(file.expect("a playbook").path()).expect("a playbook");
        // Queries are TOML's literal strings, on one line or several.
        let lists = text.split("\nqueries = [").skip(1).map(|rest| rest.replace("'''", "'"));
        for list in lists {
            let list = list.split("\n\n").next().unwrap_or_default();
            for query in list.split('\'').skip(1).step_by(2) {
                let title = title_query(&Ask::promql_instant(query));
                assert!(!title.contains(['{', '(', '[', '"', '=']), "{title}");
                count += 1;
            }
        }
    }
    assert!(count > 20, "only {count} queries were found");
}
