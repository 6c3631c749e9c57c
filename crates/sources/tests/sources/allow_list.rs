//! The allow-list of indices.

use super::fixture::{Fixture, range, request};
use super::stub::Stub;
use evidence::query::{Query, QuerySpec};
use sources::{CompletionRequest, QueryOutcome, QueryRequest};

const ALLOWED: &str = "allowed_indices = ['logs-*', 'app', 'a*-prod', 'eu:logs-*', '.enrich-geo']";

async fn assert_verdicts(build: fn(&str) -> QuerySpec, allowed: &[&str], refused: &[&str]) {
    let stub = Stub::with_json("{}").await;
    let fixture = Fixture::with_options("search", &stub.url, ALLOWED).unwrap();
    let query = |text: &str| Query { ask: build(text), ..range("") };
    for text in allowed {
        assert_eq!(fixture.sources.check("search", &query(text)), Ok(()), "{text}");
    }
    for text in refused {
        let outcome = fixture
            .run_query(QueryRequest {
                source: "search".into(),
                query: query(text),
                ..request("E-1", "a", "")
            })
            .await;
        assert!(
            matches!(&outcome, QueryOutcome::Refused(reason) if reason.code == "index_not_allowed"),
            "{text}: {outcome:?}"
        );
    }
    assert_eq!(stub.arrived().len(), 0);
}

fn dsl(index: &str, text: &str) -> QuerySpec {
    QuerySpec::QueryDsl { index: index.into(), text: text.into(), time_field: "ts".into() }
}

#[tokio::test]
async fn an_expression_may_match_only_allowed_indices() {
    let allowed = [
        "app",
        "logs-*",
        "logs-a*b,app",
        "api-*-prod",
        "logs-*,-logs-old",
        "eu:logs-1",
        "<logs-{now/d}>",
        "<logs-{now/d{yyyy.MM.dd|+12:00}}>",
        "eu:<logs-{now/d}>",
    ];
    let refused = [
        "hr",
        "*",
        "_all",
        "app*",
        "logs*",
        "a*",
        "app,hr",
        "app,",
        "app,_all",
        "-app",
        "*,-hr",
        "logs-*,+hr",
        "us:logs-1",
        "*:logs-1",
        "logs-eu:hr",
        "eu:app",
        "logs-1%2Chr",
        "logs-1/../hr",
        "<hr-{now/d}>",
        "<{now/d}>",
        "<logs-{now/d{',hr'}}>",
        "logs-<hr>",
    ];
    assert_verdicts(|index| dsl(index, "{}"), &allowed, &refused).await;
}

#[tokio::test]
async fn lookups_in_a_body_are_checked() {
    let allowed = [
        r#"{"query":{"terms":{"user":{"index":"logs-1","id":"1","path":"users"}}}}"#,
        r#"{"query":{"term":{"index":"hr"}},"post_filter":{"term":{"_index":"hr"}}}"#,
    ];
    let refused = [
        r#"{"aggs":{"a":{"filter":{"terms":{"user":{"\u0069ndex":"hr","id":"1","path":"users"}}}}}}"#,
        r#"{"query":{"more_like_this":{"like":["a",{"_index":"hr","_id":"1"}]}}}"#,
        r#"{"query":{"percolate":{"field":"q","index":2026,"id":"1"}}}"#,
        r#"{"query":{"geo_shape":{"at":{"indexed_shape":{"id":"1"}}}}}"#,
        r#"{"runtime_mappings":{"pay":{"type":"lookup","target_index":"hr"}}}"#,
        r#"{"query":{"wrapper":{"query":"e30="}}}"#,
        r#"{"suggest":{"a":{"phrase":{"collate":{"query":{"source":"{}"}}}}}}"#,
        r#"{"pit":{"id":"abc"}}"#,
    ];
    assert_verdicts(|text| dsl("app", text), &allowed, &refused).await;
}

#[tokio::test]
async fn every_esql_command_that_reads_an_index_is_checked() {
    let allowed = [
        "ROW a = 1",
        "// FROM hr\nfrom app, \"logs-*\" METADATA _id | STATS MAX(ts) BY BUCKET(ts, 1h)",
        r#"FROM app | WHERE (ts IS NULL) OR `a|b` == "\" | ENRICH hr" /* | FROM hr */"#,
        "FROM <logs-{now/d}>|LOOKUP JOIN app ON id|ENRICH geo ON ip",
    ];
    let refused = [
        "FROM hr",
        "TS hr",
        "FROM app /* a */ ,\nhr",
        "FROM \"app,hr\"",
        r#"FROM """hr""""#,
        "FROM logs-a),hr",
        "FROM logs-a:\"hr\"",
        "FROM app, (FROM hr)",
        "FROM app | WHERE a IN (FROM hr)",
        "ROW id = 1 | lookup/**/join hr ON id",
        "FROM app | ENRICH hr",
        "FROM app | FORK (ENRICH hr ON id) (LIMIT 1)",
        "FROM app // a\r| ENRICH hr",
        r#"FROM app | EVAL a = """\"""" | ENRICH hr // ""#,
        "/* /* */ FROM app | */ FROM hr",
        "SET a = 1; FROM hr",
    ];
    assert_verdicts(
        |text| QuerySpec::Esql { text: text.into(), time_field: "ts".into() },
        &allowed,
        &refused,
    )
    .await;
}

#[tokio::test]
async fn completion_lists_only_the_fields_of_allowed_indices() {
    let stub = Stub::with_json(r#"{"indices":["app"],"fields":{}}"#).await;
    let fixture =
        Fixture::with_options("search", &stub.url, "allowed_indices = ['app', 'logs-*']").unwrap();
    fixture.sources.complete("search", CompletionRequest::Fields).await.unwrap();
    assert_eq!(stub.arrived()[0].target, "/app,logs-*/_field_caps?fields=*");
}
