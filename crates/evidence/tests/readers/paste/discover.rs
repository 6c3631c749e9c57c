//! The documents that translated queries return are tested against Elasticsearch, in `tests/lab/kql.test.mjs`.

use super::*;

fn build_kql_url(kql: &str) -> String {
    discover(&format!("(index:'k-*',query:(language:kuery,query:'{}'))", encode(kql)))
}

#[test]
fn kql_becomes_query_dsl() {
    let is = |field: &str, value: &str| json!({ "match": { field: value } });
    let or = |left: Value, right: Value| json!({ "bool": { "should": [left, right], "minimum_should_match": 1 } });
    let not = |clause: Value| json!({ "bool": { "must_not": [clause] } });
    for (kql, expected) in [
        ("level:error or not svc:a", or(is("level", "error"), not(is("svc", "a")))),
        (
            "a:1 and b:2 OR c:3",
            or(json!({"bool": {"must": [is("a", "1"), is("b", "2")]}}), is("c", "3")),
        ),
        ("not pod: (a or b)", not(or(is("pod", "a"), is("pod", "b")))),
        ("state:OR or message: cannot order", or(is("state", "OR"), is("message", "cannot order"))),
        (r"x: a\:b \or \*", is("x", "a:b or *")),
        (r#"m: "x ( \" y""#, json!({"match_phrase": {"m": "x ( \" y"}})),
        (r#"ms > "500""#, json!({"range": {"ms": {"gt": "500"}}})),
        (
            "n: { a: 1 }",
            json!({"nested": {"path": "n", "query": is("n.a", "1"), "score_mode": "none"}}),
        ),
    ] {
        assert_eq!(parse_body(&build_kql_url(kql))["query"], expected, "{kql}");
    }
}

#[test]
fn invalid_or_ambiguous_kql_stays_a_link() {
    for kql in [
        "a: 1 and",
        "a:",
        "a:1 b:2",
        "(a",
        "a)",
        "\"a",
        "a not b",
        "a or or b",
        "()",
        "m* > 1",
        "m: *a b*",
        r"a:\d",
    ] {
        assert_refused(&build_kql_url(kql), &format!("): {kql}"));
    }
    assert_refused(&build_kql_url(&"(".repeat(10_000)), "nested deeper");
    assert_refused(&build_kql_url(&["a"; 1_000].join(" or ")), "longer than");
}

#[test]
fn unreadable_state_never_matches_everything() {
    let deep =
        format!("(x:{}{},query:(language:kuery,query:a))", "!(".repeat(100), ")".repeat(100));
    assert_refused(&discover(&deep), "nested too deeply");
    assert_refused(&discover("").replace("#/", "#/view/abc"), "saved search");
    assert_refused(&build_kql_url("").replace("#/", "#/view/abc"), "saved search");
    assert_refused(&build_kql_url("").replace("discover", "dashboards"), "supported query");
    assert_refused(&discover("h@1a2b3c"), "browser session");
    assert_refused(&discover("(query:(language:PPL,query:a))"), "PPL");
    assert_refused(&discover("(query:(sql:a))"), "unsupported format");
    assert_refused(
        &discover("(filters:!((meta:(key:ms),query:())),query:(language:kuery,query:''))"),
        "filter on ms",
    );
    let url = build_kql_url("level:error");
    for length in 0..url.len() {
        assert!(!matches!(paste(&url[..length]), Pasted::Query { .. }), "{}", &url[..length]);
    }
}

#[test]
fn esql_mode_keeps_its_query() {
    let (_, query, _) = query(&discover(
        "(dataSource:(type:esql),query:(esql:'FROM app | WHERE level == \"fatal\"'))",
    ));
    assert_eq!(
        query.ask,
        QuerySpec::Esql {
            text: "FROM app | WHERE level == \"fatal\"".into(),
            time_field: "@timestamp".into()
        }
    );
}

#[test]
fn a_managed_data_view_is_not_an_index() {
    let url = discover("(index:security-solution-default,query:(language:kuery,query:a))");
    assert_eq!(query(&url).1.ask.index(), Some(""));
    assert_noted(&url, "saved data view");
}

#[test]
fn share_links_are_decompressed() {
    // Compressed with the JavaScript lz-string library.
    let state = "N4IgJghgLhBqCWBTA7gZQA6IMYgFyinigBtE8QJ10QAaEQgW0QDEliwA5CJ86EAXzoBHAK6IATgE88oYhAB2AcxERFZXCADWYqbRCiJ0jaQBuiYrgniA9uIF1GiAEoK1MkADMbDcvOvIAWgBGAFYfB2tffwF%2BIA%3D";
    let url = format!("http://kibana.example/app/r?l=DISCOVER_APP_LOCATOR&v=8.19.0&lz={state}");
    let (_, query, _) = query(&url);
    assert_eq!((query.ask.index(), window(&query)), (Some("app"), times("13:15:00", "13:30:00")));
    assert_eq!(
        parse_body(&url),
        json!({"query": {"match": {"level": "error"}}, "sort": [{"at": {"order": "desc"}}], "size": 500})
    );
    assert_refused(&url[..url.len() - 40], "cut off");
}

#[test]
fn the_source_supplies_the_time_field_and_the_user_the_zone() {
    let sources = sources();
    let mut context = Context::new(&sources, NOW);
    context
        .search_defaults
        .insert("logs".into(), SearchDefaults { index: String::new(), time_field: "ts".into() });
    context.zone = Some(Zone { name: "America/New_York".into(), offsets: vec![(Micros(0), -240)] });
    let url = "http://kibana.example/app/discover#/?_g=(time:(from:now%2Fd,to:now))&_a=(query:(language:kuery,query:'due%3E2026-09-01'))";
    let Pasted::Query { query, .. } = read_with(url, &context) else { panic!("expected a query") };
    assert_eq!(window(&query), times("04:00:00", "13:30:00"));
    let QuerySpec::QueryDsl { text, time_field, .. } = query.ask else {
        panic!("expected Query DSL")
    };
    assert_eq!(time_field, "ts");
    assert!(text.contains(r#"{"gt":"2026-09-01","time_zone":"America/New_York"}"#), "{text}");
}
