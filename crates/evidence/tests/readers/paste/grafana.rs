use super::*;

fn build_url(from: &str, queries: Value) -> String {
    let panes = json!({ "a": { "queries": queries, "range": { "from": from, "to": "now" } } });
    format!("https://grafana.example/explore?panes={}", encode(&panes.to_string()))
}

#[test]
fn min_step_is_a_lower_bound_and_replaces_the_scrape_interval() {
    for (from, min_step, expr, text, step_secs) in [
        ("now-1h", "1m", "rate(x[$__rate_interval])", "rate(x[4m])", 60),
        ("now-5m", "", "rate(x[${__interval}]) * $__interval_ms", "rate(x[15s]) * 15000", 15),
        ("now-7d", "15s", "increase(x[$__range]) / $__range_s", "increase(x[7d]) / 604800", 3_600),
    ] {
        let (_, query, _) =
            query(&build_url(from, json!([{ "expr": expr, "interval": min_step }])));
        assert_eq!(
            query.ask,
            QuerySpec::PromqlRange { text: text.into(), step_secs, piece_secs: None }
        );
    }
}

#[test]
fn a_sent_query_is_recognized_by_its_text_with_variables() {
    let (_, query, _) = query(&build_url("now-1h", json!([{ "expr": "up" }])));
    for (typed, sent, expected) in [
        ("rate(x[$__rate_interval])", "rate(x[2m15s])", true),
        ("rate(x[${__range_s}s]) * $__interval_ms", "rate(x[3600s]) * 15000", true),
        ("rate(x{a=\"$a\"}[$__interval])\n> 1", "rate(x{a=\"$a\"}[1m])\r\n> 1", true),
        ("rate(x{a=\"$a\"}[$__interval])", "rate(x{a=\"b\"}[1m])", false),
        ("rate(x[$__rate_interval])", "rate(y[1m])", false),
        ("rate(x[$__rate_interval])", "rate(x[1m]) > 1", false),
        ("rate(x[5m])", "rate(x[1m])", false),
    ] {
        let sent = Query { ask: QuerySpec::promql_range(sent, 60), window: query.window };
        assert_eq!(evidence::query::variables::is_filled_from(&sent, typed), expected, "{typed}");
    }
}

#[test]
fn capture_groups_are_not_variables() {
    let expr = r#"label_replace(up, "a", "${1}-$2-$port", "instance", "(.)(.*):(?P<port>.*)$")"#;
    assert_eq!(query(&build_url("now-1h", json!([{ "expr": expr }]))).1.ask.text(), expr);
}

#[test]
fn the_first_visible_query_keeps_its_type() {
    let url = build_url(
        "now-1h",
        json!([{ "expr": "hidden", "hide": true }, { "expr": "up", "instant": true, "range": false }]),
    );
    assert_eq!(query(&url).1.ask, QuerySpec::PromqlInstant { text: "up".into() });
    assert_refused(&build_url("now-1h", json!([{ "expr": "hidden", "hide": true }])), "no visible");
}

#[test]
fn the_data_source_selects_among_sources_that_share_a_grafana() {
    let mut sources = sources();
    sources[1].base_urls.push("https://grafana.example".into());
    for (uid, expected) in [("prom-b", Some("prom-b")), ("P1809F7", None)] {
        let url = build_url(
            "now-1h",
            json!([{ "expr": "up", "datasource": { "type": "prometheus", "uid": uid } }]),
        );
        let Pasted::Query { source, .. } = read(&url, &sources, NOW) else {
            panic!("expected a query")
        };
        assert_eq!(source.as_deref(), expected);
    }
}

#[test]
fn the_data_source_type_selects_the_language() {
    assert_refused(
        &build_url("now-1h", json!([{ "expr": "{job=\"a\"}", "datasource": { "type": "loki" } }])),
        "\"loki\"",
    );
    let url = build_url(
        "now-1h",
        json!([{ "query": "level:error", "timeField": "ts", "datasource": { "type": "elasticsearch" } }]),
    );
    assert_eq!(
        query(&url).1.ask,
        QuerySpec::QueryString {
            index: String::new(),
            text: "level:error".into(),
            time_field: "ts".into(),
            size: 500
        }
    );
}

#[test]
fn an_overlong_query_is_refused_before_its_variables_are_read() {
    let expr = format!("{}<a>", "$a".repeat(8_000));
    assert_refused(&build_url("now-1h", json!([{ "expr": expr }])), "longer than 16000");
}
