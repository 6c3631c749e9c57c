//! Builds the query for a dashboard's list of documents.

use super::{Result, search};
use crate::query::{MAX_QUERY_CHARS, QuerySpec, dsl};
use serde_json::{Value, json};

/// The number of documents that Discover and Grafana list by default.
const SIZE: u32 = 500;

pub(super) struct DocumentSearch {
    pub index: String,
    pub time_field: String,
    /// A query string; may be blank.
    pub lucene: String,
    /// Query DSL clauses that must match as well.
    pub clauses: Vec<Value>,
    /// Query DSL sort keys; empty if the URL gives no order.
    pub sort: Vec<Value>,
}

impl DocumentSearch {
    /// Keeps a lone query string as written. Anything more needs Query DSL.
    pub fn build(self, notes: &mut Vec<String>) -> Result<QuerySpec> {
        let Self { index, time_field, lucene, mut clauses, mut sort } = self;
        let lucene = Some(lucene).filter(|text| !text.trim().is_empty());
        if clauses.is_empty() && sort.is_empty() {
            notes.push(format!("The oldest {SIZE} matching documents are listed."));
            return Ok(QuerySpec::lucene(
                index,
                lucene.unwrap_or_else(|| "*".to_owned()),
                time_field,
                SIZE,
            ));
        }
        clauses
            .extend(lucene.map(
                |text| json!({ "query_string": { "query": text, "analyze_wildcard": true } }),
            ));
        if sort.is_empty() {
            sort.push(sort_by(&time_field, "desc"));
        }
        let text = json!({ "query": all_of(clauses), "sort": sort, "size": SIZE }).to_string();
        if text.chars().count() > MAX_QUERY_CHARS {
            return Err(format!(
                "the translated query is longer than {MAX_QUERY_CHARS} characters"
            )
            .into());
        }
        dsl::check(&text).map_err(|_| "the translated query is nested too deeply")?;
        search::note_relative_times(&text, notes);
        Ok(QuerySpec::dsl(index, text, time_field))
    }
}

pub(super) fn sort_by(field: &str, order: &str) -> Value {
    json!({ field: { "order": order } })
}

pub(super) fn all_of(clauses: Vec<Value>) -> Value {
    match <[Value; 1]>::try_from(clauses) {
        Ok([only]) => only,
        Err(clauses) if clauses.is_empty() => json!({ "match_all": {} }),
        Err(clauses) => json!({ "bool": { "must": clauses } }),
    }
}

pub(super) fn any_of(clauses: Vec<Value>) -> Value {
    json!({ "bool": { "should": clauses, "minimum_should_match": 1 } })
}

pub(super) fn negate(clause: Value) -> Value {
    json!({ "bool": { "must_not": [clause] } })
}
