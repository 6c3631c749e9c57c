use super::*;

#[test]
fn every_spelling_of_a_command_keeps_its_body() {
    for command in [
        "curl URL \\\n-d BODY",
        "curl URL \\\r\n  -d BODY",
        "curl URL \\ -d BODY",
        "curl 'URL'\\   -d BODY",
        "curl URL -sd BODY",
        "curl -sku user:pw http://URL -dBODY",
        "curl -sX POST URL --json BODY",
        "curl -sXPOST --url URL --data=BODY",
        "curl URL -d BODY | cut -d, -f1",
        "curl URL -d BODY|jq .",
        "curl URL 2>/dev/null -d BODY > out.json 2>&1 && date -d now",
        "curl -H \"Authorization: Bearer $TOKEN\" -w '%{http_code}' \"$ES/app/_search\" -d BODY",
        r#"curl URL --data-raw $'{"query":{"term":{"level":"\x66\141\u0074al"}}}'"#,
    ] {
        let text = r#"{"query":{"term":{"level":"fatal"}}}"#;
        let command = command
            .replace("URL", "localhost:9200/app/_search")
            .replace("BODY", &format!("'{text}'"));
        assert_eq!(
            query(&command).1.ask,
            QuerySpec::QueryDsl {
                index: "app".into(),
                text: text.into(),
                time_field: String::new()
            },
            "{command}"
        );
    }
    assert_eq!(query("curl localhost:9090/api/v1/query?query=up").1.ask.text(), "up");
    assert_eq!(query(r"curl 'localhost:9090/api/v1/query?query=up\[5m\]'").1.ask.text(), "up[5m]");
}

#[test]
fn arguments_that_cannot_be_used_are_refused() {
    for (arguments, reason) in [
        ("'{}'", "extra argument"),
        ("-d '{}", "unclosed quote"),
        ("-d", "has no value"),
        ("-d @query.json", "from a file"),
        ("-T query.json", "-T is not supported"),
        ("-X DELETE", "only GET and POST"),
        (r#"-d "{\"query\":{\"term\":{\"pod\":\"$POD\"}}}""#, "shell variable"),
    ] {
        assert_refused(&format!("curl localhost:9200/app/_search {arguments}"), reason);
    }
    assert_refused("curl localhost:9200/app/_search?q=pod:$POD", "shell variable");
}

#[test]
fn parameters_are_kept_or_named() {
    let search = "curl 'localhost:9200/app/_search?size=0&track_total_hits=true&sort=ms:desc&q=a:b&routing=x&pretty' -d '{\"size\":5}'";
    let expected = json!({"size": 0, "track_total_hits": true, "sort": [{"ms": "desc"}], "query": {"query_string": {"query": "a:b"}}});
    assert_eq!(parse_body(search), expected);
    assert_noted(search, "may differ: routing.");
    let metrics = "curl 'localhost:9090/api/v1/query?query=up&extra_label=env=prod&dedup=false' -H 'X-Scope-OrgID: a'";
    assert_noted(metrics, "may differ: dedup, extra_label.");
    assert_noted(metrics, "may differ: X-Scope-OrgID.");
}

#[test]
fn the_window_is_the_time_range_that_every_hit_must_match() {
    let range = |bounds: Value| json!({ "range": { "@timestamp": bounds } });
    let recent = range(json!({"gte": "now-6h"}));
    for (filter, start, end) in [
        (
            range(
                json!({"gte": "2026-09-10T20:00:00", "lte": "2026-09-10T21:00:00", "time_zone": "+02:00"}),
            ),
            "18:00:00",
            "19:00:00",
        ),
        (
            range(json!({"gte": "2026-09-10T10:00:00Z", "lt": "now/h", "time_zone": "+02:00"})),
            "10:00:00",
            "13:00:00",
        ),
        (range(json!({"gte": "2026-09-10", "lte": "2026-09-10"})), "00:00:00", "23:59:59.999"),
        (recent.clone(), "07:30:00", "13:30:00"),
        (
            json!({"bool": {"must": recent, "filter": [range(json!({"lte": "now-1h"}))]}}),
            "07:30:00",
            "12:30:00",
        ),
        (json!({"bool": {"must_not": recent}}), "13:30:00", "13:30:00"),
        (json!({"range": {"bytes": {"gte": 1_000_000_000}}}), "13:30:00", "13:30:00"),
    ] {
        let (_, query, _) =
            query(&format!("curl localhost:9200/app/_search -d '{}'", json!({ "query": filter })));
        assert_eq!(window(&query), times(start, end), "{filter}");
    }
}

#[test]
fn an_esql_filter_is_applied_or_refused() {
    let command = |key: &str, value: Value| {
        format!("curl localhost:9200/_query -d '{}'", json!({ "query": "FROM app", key: value }))
    };
    let minute =
        json!({"range": {"ts": {"gte": "2026-09-10T13:00:00Z", "lt": "2026-09-10T13:01:00Z"}}});
    let (_, query, _) = query(&command("filter", minute.clone()));
    assert_eq!(query.ask, QuerySpec::Esql { text: "FROM app".into(), time_field: "ts".into() });
    assert_eq!(window(&query), times("13:00:00", "13:00:59.999"));
    for occurrence in ["must", "must_not"] {
        assert_refused(
            &command("filter", json!({"bool": {"filter": minute, occurrence: {"term": {"a": 1}}}})),
            "WHERE clause",
        );
    }
    assert_refused(&command("params", json!([1])), "\"params\"");
}
