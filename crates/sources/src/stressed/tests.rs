use super::*;
use crate::config::Config;
use evidence::time::Micros;
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::{Value, json};
use std::path::Path;

const END: Micros = Micros(1_789_045_200_000_000);

fn configure(spec: &QuerySpec, policy: &str) -> SourceConfig {
    let kind = json!(spec.source_kind());
    let text = format!(
        "[[source]]\nname = 's'\nkind = {kind}\nurl = 'http://127.0.0.1'\npolicy = {{ {policy} }}"
    );
    Config::parse(&text, Path::new("inquest.toml"), &|_| None).unwrap().sources.remove(0)
}

fn over(secs: i64, spec: QuerySpec) -> Query {
    Query { ask: spec, window: Window { start: END.plus_secs(-secs), end: END } }
}

fn range(text: &str) -> QuerySpec {
    QuerySpec::PromqlRange { text: text.into(), step_secs: 60, piece_secs: None }
}

fn dsl(body: &Value) -> QuerySpec {
    QuerySpec::QueryDsl { index: "logs".into(), text: body.to_string(), time_field: "at".into() }
}

fn esql(text: &str) -> QuerySpec {
    QuerySpec::Esql { text: text.into(), time_field: "at".into() }
}

/// `None` if the query is accepted.
fn first_offer(query: &Query, failed: &[Query]) -> Option<Query> {
    Some(check(&configure(&query.ask, ""), query, failed).err()?.offers.remove(0).query)
}

#[test]
fn narrow_aggregations_are_accepted() {
    for spec in [
        range("sum by (job) (rate(errors[1h] offset 1w)) / sum by (job) (up) > 0.1"),
        range("histogram_quantile(0.99, sum by (le) (rate(latency_bucket[5m])))"),
        range("max_over_time(sum(rate(errors{path='[7d]'}[5m]))[55m:])"),
        range("absent(up)"),
        range("sum without (pod) (up)"),
        dsl(&json!({"size": 0, "aggs": {"a": {"terms": {"min_doc_count": 1}}}})),
        dsl(&json!({"size": 0, "aggs": {"a": {"date_histogram": {"min_doc_count": 0}}}})),
        dsl(&json!({"size": 0, "aggs": {"global": {"terms": {"field": "top_hits"}}}})),
        esql("from logs | stats count(*) by host | limit 5"),
    ] {
        assert_eq!(first_offer(&over(3_600, spec), &[]), None);
    }
}

fn lucene(text: &str, size: u32) -> QuerySpec {
    QuerySpec::lucene("logs", text, "at", size)
}

#[test]
fn ten_lines_with_a_term_are_accepted_over_fourteen_days() {
    let both =
        json!({"bool": {"must": [{"term": {"dc": "fra"}}, {"match_phrase": {"message": "a b"}}]}});
    for spec in [
        lucene(r#"message:"token triggered?" AND (dc:fra OR dc:ams)"#, 10),
        dsl(&json!({"query": both, "size": 1, "sort": [{"at": "desc"}]})),
    ] {
        assert_eq!(first_offer(&over(14 * 86_400, spec.clone()), &[]), None);
        assert!(first_offer(&over(14 * 86_400 + 1, spec.clone()), &[]).is_some());
        let limited = configure(&spec, "max_window_hours = 24");
        assert!(check(&limited, &over(2 * 86_400, spec), &[]).is_err());
    }
}

#[test]
fn other_searches_for_lines_are_refused() {
    let search = |query: Value| dsl(&json!({"query": query, "size": 1, "sort": "at"}));
    let term = json!({"term": {"a": 1}});
    let texts =
        ["", "*", "time*", "a:b?", "/a.+/", "a~2", "NOT a", "a:[1 TO 2]", "a:>1", "_exists_:a"];
    let others = [
        lucene("timeout", 11),
        search(json!({"match_all": {}})),
        search(json!({"bool": {}})),
        search(json!({"bool": {"must_not": term}})),
        search(json!({"bool": {"should": [term, {"wildcard": {"a": "*b"}}]}})),
        search(json!({"match": {"a": {"query": "b", "fuzziness": 2}}})),
        search(json!({"multi_match": {"query": "b", "type": "phrase_prefix"}})),
        dsl(&json!({"query": term, "size": 1, "sort": "bytes"})),
        dsl(&json!({"query": term, "size": 1, "sort": "at", "from": 9_000})),
        dsl(
            &json!({"query": term, "size": 1, "sort": "at", "aggs": {"a": {"terms": {"field": "a"}}}}),
        ),
    ];
    for spec in texts.map(|text| lucene(text, 1)).into_iter().chain(others) {
        assert!(first_offer(&over(600, spec.clone()), &[]).is_some(), "{spec:?}");
    }
}

#[test]
fn a_longer_list_is_offered_with_ten_lines_over_its_whole_window() {
    let query = over(11 * 86_400, lucene("timeout", 20));
    let offers = check(&configure(&query.ask, ""), &query, &[]).unwrap_err().offers;
    assert_eq!(offers[1].query, over(11 * 86_400, lucene("timeout", 10)));
}

#[test]
fn other_queries_are_rewritten() {
    for (refused, offered) in [
        (range("up # all"), "max(up)"),
        (range("sum without () (up)"), "max(sum without () (up))"),
        (range("up{job=~'a.+'} / 2"), r#"max(up{job=~"a.+"} / 2)"#),
        (range("sum(up) or up"), "max(sum(up) or up)"),
        (range("sum(rate(errors[61m]))"), "sum(rate(errors[1h]))"),
        (
            range("max_over_time(sum(rate(a[45m]))[45m:1m])"),
            "max_over_time(sum(rate(a[30m]))[30m:1m])",
        ),
        (QuerySpec::PromqlInstant { text: "up[5m]".into() }, "max(max_over_time(up[5m]))"),
        (dsl(&json!({"sort": "at"})), r#"{"size":0}"#),
        (dsl(&json!({"size": 0, "aggs": {"all": {"global": {}}}})), r#"{"size":0}"#),
        (
            dsl(&json!({"size": 0, "aggs": {"a": {"aggs": {"b": {"top_hits": {}}}}}})),
            r#"{"size":0}"#,
        ),
        (esql("FROM logs | SORT at | LIMIT 5"), "FROM logs | STATS COUNT(*)"),
        (
            esql(r#"FROM a | WHERE b == "| STATS c" // | STATS d"#),
            r#"FROM a | WHERE b == "| STATS c" | STATS COUNT(*)"#,
        ),
    ] {
        assert_eq!(first_offer(&over(600, refused), &[]).unwrap().ask.text(), offered);
    }
}

#[test]
fn aggregations_that_read_beyond_the_window_are_refused() {
    for definition in [
        json!({"significant_terms": {"field": "pod"}}),
        json!({"significant_text": {"field": "message"}}),
        json!({"terms": {"field": "pod", "min_doc_count": 0}}),
        json!({"terms": {"field": "pod", "min_doc_count": "0"}}),
    ] {
        let query = over(600, dsl(&json!({"size": 0, "aggs": {"a": definition}})));
        assert_eq!(first_offer(&query, &[]).unwrap().ask.text(), r#"{"size":0}"#);
    }
}

#[test]
fn a_long_or_failed_window_is_narrowed_towards_its_end() {
    let query = |secs| over(secs, range("sum(up)"));
    assert_eq!(first_offer(&query(3_601), &[]), Some(query(3_600)));
    assert_eq!(first_offer(&query(600), &[query(600)]), Some(query(300)));
    assert_eq!(first_offer(&query(600), &[over(600, range("max(up)"))]), None);
}

#[test]
fn promql_that_cannot_be_parsed_is_refused() {
    let query = over(600, range("sum(rollup(up[30d])) keep_metric_names"));
    assert!(check(&configure(&query.ask, ""), &query, &[]).is_err());
}

#[test]
fn an_offer_keeps_the_permitted_aggregations() {
    let terms = json!({"field": "pod"});
    let body = json!({"aggs": {"pods": {"terms": terms, "aggs": {"last": {"top_hits": {}}}}}});
    let offer = first_offer(&over(600, dsl(&body)), &[]).unwrap();
    let offered: Value = serde_json::from_str(offer.ask.text()).unwrap();
    assert_eq!(offered, json!({"size": 0, "aggs": {"pods": {"terms": terms}}}));
}

#[test]
fn no_offer_drops_the_conditions_of_a_search() {
    let body = json!({"retriever": {"standard": {"query": {"term": {"level": "FATAL"}}}}});
    let query = over(600, dsl(&body));
    assert!(check(&configure(&query.ask, ""), &query, &[]).unwrap_err().offers.is_empty());
}

fn any_promql() -> impl Strategy<Value = String> {
    let leaf = r#"up|up\{a=~"b\\\\[.]c"\}|rate\(x\[[1-9][0-9]?[smhd]\]( offset 1d| @ 100)?\)"#;
    leaf.prop_recursive(4, 12, 2, |inner| {
        prop_oneof![
            ("sum|count by \\(a\\) |abs|-|", inner.clone())
                .prop_map(|(name, x)| format!("{name}({x})")),
            (inner.clone(), "/|or|> bool", inner.clone())
                .prop_map(|(a, op, b)| format!("{a} {op} {b}")),
            (inner, "[1-9]0?[mh]:(5m)?")
                .prop_map(|(x, range)| format!("max_over_time(({x})[{range}])")),
        ]
    })
}

fn any_spec() -> impl Strategy<Value = QuerySpec> {
    let bodies = select(vec![
        json!({}),
        json!({"size": "5", "from": 10, "query": {"term": {"a": 1}}}),
        json!({"size": 0, "suggest": {}, "aggs": {"a": {"terms": {"field": "a"}}}}),
        json!({"aggregations": {"a": {"top_hits": {}}}}),
    ]);
    let commands = r"FROM logs( \| (WHERE a > 1|LIMIT 5|KEEP a|STATS MAX\(a\))){0,3}( // a)?";
    prop_oneof![
        4 => (any_promql(), 1..600_u32, prop::option::of(60..9_000_u32))
            .prop_map(|(text, step_secs, piece_secs)| QuerySpec::PromqlRange { text, step_secs, piece_secs }),
        1 => any_promql().prop_map(|text| QuerySpec::PromqlInstant { text }),
        1 => bodies.prop_map(|body| dsl(&body)),
        1 => (commands, "(at)?").prop_map(|(text, time_field)| QuerySpec::Esql { text, time_field }),
        1 => (0..3_u32, "(at)?").prop_map(|(size, time_field)| {
            QuerySpec::QueryString { index: "logs".into(), text: "error".into(), time_field, size }
        }),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]

    #[test]
    fn every_refusal_offers_queries_that_pass(
        ask in any_spec(),
        secs in prop_oneof![2..4_000_i64, 4_000..3_000_000_i64],
        policy in "|max_points = [2-9]0?|max_window_hours = [1-9]|stressed = true",
        has_failed in any::<bool>(),
    ) {
        let (source, query) = (configure(&ask, &policy), over(secs, ask));
        // An instant query has no window to narrow.
        let has_window = !matches!(query.ask, QuerySpec::PromqlInstant { .. });
        let failed: Vec<_> = (has_failed && has_window).then(|| query.clone()).into_iter().collect();
        if let Err(rejection) = check(&source, &query, &failed) {
            prop_assert!(!rejection.offers.is_empty(), "{:?}", rejection);
            for offer in rejection.offers {
                prop_assert_eq!(check(&source, &offer.query, &failed), Ok(()));
                let lists_lines = matches!(offer.query.ask, QuerySpec::QueryString { size: 1.., .. });
                let max_secs = if lists_lines { 14 * 86_400 } else { 3_600 };
                prop_assert!(offer.query.window.secs() <= max_secs && !offer.words.is_empty());
            }
        }
    }
}
