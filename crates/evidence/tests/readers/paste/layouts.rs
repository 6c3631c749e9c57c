//! URLs of older versions, URLs that omit their query language, and short links.

use super::*;

/// The same query in each layout of Explore, without the type of its data source.
fn build_explore_urls(query: &Value) -> [String; 3] {
    let pane = json!({ "datasource": "Qx7", "queries": [query], "range": { "from": "now-1h", "to": "now" } });
    [
        ("panes", json!({ "a": pane })),
        ("left", pane),
        ("left", json!(["now-1h", "now", "Qx7", query])),
    ]
    .map(|(name, state)| {
        format!("https://grafana.example/explore?{name}={}", encode(&state.to_string()))
    })
}

#[test]
fn logql_stays_a_link() {
    for query in [
        json!({ "expr": "{app=\"booking\"} |= `timeout`", "queryType": "range" }),
        json!({ "expr": r#"{app="a"} != "debug""# }),
        json!({ "expr": r#"sum(rate({app="a\"b"} | json [5m]))"# }),
        json!({ "expr": r#"bytes_rate({app="a"}[5m])"# }),
        json!({ "expr": r#"count_over_time({app="a"}[5m])"#, "queryType": "instant" }),
        json!({ "expr": r#"{app="a"}"#, "maxLines": 100 }),
    ] {
        for url in build_explore_urls(&query) {
            assert_refused(&url, "LogQL");
        }
    }
}

#[test]
fn promql_that_resembles_logql_is_imported() {
    for expr in [r#"up{job=~"a|b"} != 1"#, "up # a | b", r#"{__name__="up"}"#, r#"{"a.b"}"#] {
        for url in build_explore_urls(&json!({ "expr": expr, "queryType": "range" })) {
            assert_eq!(query(&url).1.ask.text(), expr);
        }
    }
    for url in build_explore_urls(&json!({ "expr": r#"{app="a"}"# })) {
        assert_noted(&url, "read as PromQL");
    }
}

#[test]
fn older_discover_queries_are_lucene() {
    for (written, expected) in [
        (
            "(query_string:(query:'service:booking AND status:503'))",
            "service:booking AND status:503",
        ),
        ("(query_string:(analyze_wildcard:!t,query:'a:b'))", "a:b"),
        ("(language:lucene,query:(query_string:(query:'a:b')))", "a:b"),
        ("'a:b'", "a:b"),
        ("(match_all:())", "*"),
    ] {
        let url = discover(&format!("(index:'ferry-*',query:{written})"));
        let (_, query, _) = query(&url.replace("/app/discover#/", "/app/kibana#/discover"));
        assert!(matches!(query.ask, QuerySpec::QueryString { .. }), "{written}");
        assert_eq!((query.ask.text(), query.ask.index()), (expected, Some("ferry-*")));
    }
}

#[test]
fn older_discover_queries_keep_their_options() {
    let url = discover("(index:'k-*',query:(query_string:(default_operator:AND,query:'a b')))");
    let expected = json!({ "query_string": { "default_operator": "AND", "query": "a b" } });
    assert_eq!(parse_body(&url)["query"], expected);
}

#[test]
fn a_short_link_says_how_to_get_the_query() {
    for path in ["goto/5b1e0c7a", "s/ops/goto/5b1e/", "app/r/s/Ab3dE", "grafana/goto/x1?orgId=1"] {
        assert_refused(&format!("https://ui.example/{path}"), "short link");
        assert_refused(&format!("https://ui.example/{path}"), "copy the full URL");
    }
    assert_refused("https://ui.example/docs/goto", "supported query");
}
