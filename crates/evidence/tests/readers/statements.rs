//! Nothing becomes a statement by accident.

use evidence::import::paste::{Pasted, read};
use evidence::time::Micros;
use serde_json::json;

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
