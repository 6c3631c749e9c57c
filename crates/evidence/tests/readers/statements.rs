//! Nothing becomes a statement, or a setting of one, by accident.

use evidence::import::paste::{Pasted, read};
use evidence::query::Statement;
use evidence::time::Micros;
use serde_json::json;
use std::collections::BTreeMap;

#[test]
fn a_value_that_json_cannot_hold_is_not_stored_as_null() {
    let keyed_by_pairs = BTreeMap::from([((1, 2), 3)]);
    let statement = Statement::new("sql", "x").with("cells", &keyed_by_pairs);
    assert_eq!(json!(statement), json!({ "language": "sql", "text": "x" }));
}

#[test]
fn pasted_esql_stays_esql_whatever_its_time_field() {
    let range = json!({ "gte": "2026-09-10T13:00:00Z", "lt": "2026-09-10T13:01:00Z" });
    let body = json!({ "query": "FROM app", "filter": { "range": { "\ngit": range } } });
    let command = format!("curl localhost:9200/_query -d '{body}'");
    let Pasted::Query { query, .. } = read(&command, &[], Micros(1_789_047_000_000_000)) else {
        panic!("a query expected");
    };
    assert_eq!(query.ask.language_key(), "esql");
}
