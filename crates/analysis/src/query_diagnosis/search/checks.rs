//! Counts several clauses in one search that returns no hits.

use crate::query_diagnosis::Response;
use evidence::display::format_count;
use evidence::logs::entries::list_fields;
use serde_json::{Map, Value, json};

const SAMPLE_SIZE: usize = 5;
const TIMEOUT: &str = "10s";

#[derive(Default)]
pub(super) struct Checks {
    /// Limits everything else to the documents that match.
    pub scope: Option<Value>,
    pub clauses: Vec<Value>,
    /// Fetches a few documents that match.
    pub sample: Option<Value>,
    pub aggregations: Vec<(&'static str, Value)>,
}

impl Checks {
    pub fn of(clauses: impl IntoIterator<Item = Value>) -> Self {
        let mut checks = Self::default();
        for clause in clauses {
            if !checks.clauses.contains(&clause) {
                checks.clauses.push(clause);
            }
        }
        checks
    }

    pub(crate) fn to_body(&self, with_samples: bool) -> String {
        let mut aggregations: Map<_, _> = self
            .aggregations
            .iter()
            .map(|(name, body)| ((*name).to_owned(), body.clone()))
            .collect();
        for (position, clause) in self.clauses.iter().enumerate() {
            aggregations.insert(name_check(position), json!({ "filter": clause }));
        }
        if let Some(clause) = self.sample.as_ref().filter(|_| with_samples) {
            let documents = json!({ "documents": { "top_hits": { "size": SAMPLE_SIZE } } });
            aggregations
                .insert("sample".to_owned(), json!({ "filter": clause, "aggs": documents }));
        }
        let query = self.scope.clone().unwrap_or_else(match_all);
        json!({ "size": 0, "timeout": TIMEOUT, "query": query, "aggs": aggregations }).to_string()
    }
}

pub(super) struct Counts {
    counts: Vec<(Value, u64)>,
    pub aggregations: Value,
}

impl Counts {
    /// Returns `None` unless every clause was counted.
    pub fn read(checks: &Checks, response: &Response) -> Option<Self> {
        let mut body: Value = serde_json::from_slice(&response.body).ok()?;
        let aggregations = body.get_mut("aggregations")?.take();
        let counts = checks.clauses.iter().enumerate().map(|(position, clause)| {
            let count = aggregations.get(name_check(position))?.get("doc_count")?.as_u64()?;
            Some((clause.clone(), count))
        });
        Some(Self { counts: counts.collect::<Option<_>>()?, aggregations })
    }

    pub fn get(&self, clause: &Value) -> u64 {
        self.counts.iter().find(|(counted, _)| counted == clause).map_or(0, |(_, count)| *count)
    }

    pub fn has(&self, clause: &Value) -> bool {
        self.get(clause) > 0
    }

    /// The dotted name and value of each field in the sample documents.
    pub(crate) fn list_sample_fields(&self) -> Vec<(String, &Value)> {
        let hits = self.aggregations.pointer("/sample/documents/hits/hits");
        let hits = hits.and_then(Value::as_array).into_iter().flatten();
        hits.filter_map(|hit| hit.get("_source")).flat_map(list_fields).collect()
    }
}

fn name_check(position: usize) -> String {
    format!("check_{}", position + 1)
}

pub(super) fn match_all() -> Value {
    json!({ "match_all": {} })
}

pub(super) fn exists(field: &str) -> Value {
    json!({ "exists": { "field": field } })
}

/// Documents whose value of the field was left out of the index.
pub(super) fn ignored(field: &str) -> Value {
    json!({ "term": { "_ignored": field } })
}

/// Documents that match the clause and have no indexed value of the field.
pub(super) fn without(field: &str, clause: &Value) -> Value {
    json!({ "bool": { "filter": clause, "must_not": exists(field) } })
}

pub(super) fn describe_count(count: u64) -> String {
    format_count(count, "document")
}
