//! The variants of a query, its constructors, and the settings of a statement. The stored forms
//! are those of STORAGE.md.

use evidence::query::{QuerySpec, Statement};
use serde_json::{Value, json};
use std::collections::BTreeMap;

fn load(stored: Value) -> QuerySpec {
    serde_json::from_value(stored).expect("a stored query")
}

#[test]
fn constructors_write_the_stored_forms() {
    let range =
        json!({ "language": "promql_range", "text": "up", "step_secs": 15, "piece_secs": 600 });
    assert_eq!(
        json!(QuerySpec::promql_range("up", 60).with_step(15).with_pieces(Some(600))),
        range
    );
    assert_eq!(
        json!(QuerySpec::promql_instant("up")),
        json!({ "language": "promql_instant", "text": "up" })
    );
    let dsl = json!({ "language": "query_dsl", "index": "logs", "text": "{}", "time_field": "at" });
    assert_eq!(json!(QuerySpec::dsl("logs", "{}", "at")), dsl);
    let lucene = json!({ "language": "query_string", "index": "logs", "text": "a", "time_field": "at", "size": 5 });
    assert_eq!(json!(QuerySpec::lucene("logs", "a", "at", 5)), lucene);
    let esql = json!({ "language": "esql", "text": "FROM a", "time_field": "at" });
    assert_eq!(json!(QuerySpec::esql("FROM a", "at")), esql);
}

#[test]
fn a_statement_is_told_from_esql_in_both_stored_forms() {
    let esql = load(json!({ "language": "esql", "text": "FROM a", "time_field": "at" }));
    assert_eq!(esql, QuerySpec::esql("FROM a", "at"));
    for stored in [
        json!({ "language": "git", "text": "log", "view": "code", "timeless": true }),
        json!({ "language": "esql", "text": "log", "time_field": "\ngit\nview=code\nwindow=unused" }),
    ] {
        let spec = load(stored);
        let QuerySpec::Statement(git) = &spec else { panic!("{spec:?} is no statement") };
        assert_eq!(
            (git.language.as_str(), git.text.as_str(), git.view.as_str(), git.is_timeless),
            ("git", "log", "code", true)
        );
    }
}

#[test]
fn query_dsl_knows_its_origin() {
    let find_origin = |body| {
        let spec = QuerySpec::dsl("logs", body, "at");
        (spec.exploration(), spec.kql())
    };
    assert_eq!(find_origin(r#"{"size":1,"query":{"term":{"explore":1}}}"#), (None, None));
    assert!(
        matches!(find_origin(r#"{"kql":"a: 1","size":5}"#), (None, Some(kql)) if kql.text == "a: 1")
    );
    let explored = r#"{"kql":"a: 1","size":5,"explore":{"title":"Logs","kind":"lines"}}"#;
    let (Some(task), Some(kql)) = find_origin(explored) else {
        panic!("a task with KQL expected");
    };
    assert_eq!((task.kind.as_str(), kql.text.as_str()), ("lines", "a: 1"));
}

#[test]
fn a_new_time_field_changes_only_searches() {
    let git = QuerySpec::from(Statement::new("git", "log"));
    assert_eq!(git.clone().with_time_field("at"), git);
    for search in [
        QuerySpec::dsl("logs", "{}", ""),
        QuerySpec::lucene("logs", "a", "", 0),
        QuerySpec::esql("FROM a", ""),
    ] {
        assert_eq!(search.with_time_field("at").time_field(), Some("at"));
    }
}

#[test]
fn a_setting_that_cannot_be_stored_is_an_error() {
    let keyed_by_pairs = BTreeMap::from([((1, 2), 3)]);
    let error = Statement::new("sql", "x").try_with("cells", &keyed_by_pairs).expect_err("no JSON");
    assert_eq!(error.to_string(), "the setting \"cells\" cannot be stored: key must be a string");
    assert!(Statement::new("sql", "x").try_with("ratio", &f64::NAN).is_err());
}

#[test]
fn a_setting_of_another_type_is_not_missing() {
    let statement = Statement::new("sql", "x").try_with("limit", "ten").expect("a string");
    assert_eq!(statement.try_get::<u32>("offset"), Ok(None));
    let error = statement.try_get::<u32>("limit").expect_err("no number");
    let cause = "invalid type: string \"ten\", expected u32";
    assert_eq!(error.to_string(), format!("the setting \"limit\" cannot be read: {cause}"));
    let error = statement.require::<u32>("offset").expect_err("no setting");
    assert_eq!(error.to_string(), "the setting \"offset\" is missing");
}
