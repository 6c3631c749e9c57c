//! Asks an index for the values of the fields that say whose a line is.
//!
//! The response supports no claim, and is not stored.

use super::fields::{Field, Role, list_fields};
use super::selection::Selector;
use super::{LogScope, digest};
use crate::filter::exists;
use crate::schema::Schema;
use crate::settings::LOOKBACKS_SECS;
use analysis::framework::places::{Expectation, find_own_stage};
use evidence::query::{Query, QuerySpec};
use evidence::time::Window;
use ledger::model::state::State;
use ledger::rules::scope::Scope;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use service_types::explore::LogSearch;
use std::collections::BTreeMap;

/// All fields together stay below the 65,536 buckets that a source allows by default. A rarer value is
/// selected only under the name that the metrics have for it.
const MAX_VALUES: usize = 1_000;
/// The longest query that a source's policy accepts.
const MAX_BODY_BYTES: usize = 65_536;
/// The names of this many services that log inside the scope still fit into the search for deploys.
const MAX_RESIDENTS: usize = 30;
/// A service may log as much in staging and in another cluster as it does inside the scope.
const MAX_COPIES: u64 = 3;

/// Translates an incident's scope for the index of a search.
pub struct ScopeSurvey<'a> {
    scope: &'a Scope,
    search: &'a LogSearch,
    fields: Vec<Field>,
    has_mapping: bool,
    /// Whether fields that may name a place were left out, because the request had no room for them.
    has_unread_places: bool,
}

#[derive(Deserialize)]
struct Response {
    #[serde(default)]
    timed_out: bool,
    #[serde(default, rename = "_shards")]
    shards: Shards,
    /// By the position of the field.
    aggregations: BTreeMap<String, Usage>,
}

#[derive(Default, Deserialize)]
struct Shards {
    failed: u64,
}

/// The lines that have a field.
#[derive(Deserialize)]
struct Usage {
    doc_count: u64,
    listed: Option<Listed>,
    guessed: Option<Guessed>,
    inside: Option<Inside>,
}

/// The lines from the scope's whole namespaces and its hosts.
#[derive(Deserialize)]
struct Inside {
    listed: Listed,
}

#[derive(Deserialize)]
struct Listed {
    sum_other_doc_count: u64,
    buckets: Vec<Bucket>,
}

#[derive(Deserialize)]
struct Guessed {
    buckets: BTreeMap<String, Bucket>,
}

#[derive(Deserialize)]
struct Bucket {
    #[serde(default)]
    key: String,
    doc_count: u64,
}

impl<'a> ScopeSurvey<'a> {
    pub fn new(scope: &'a Scope, search: &'a LogSearch, schema: &Schema) -> Self {
        let has_mapping = schema.list_names().next().is_some();
        let fields = list_fields(schema, scope);
        let mut survey = Self { scope, search, fields, has_mapping, has_unread_places: false };
        survey.fit_places();
        survey
    }

    /// Keeps as many fields of places as the request has room for, but at least one.
    fn fit_places(&mut self) {
        let lengths: Vec<_> =
            self.fields.iter().map(|one| self.count(one).to_string().len()).collect();
        let mut excess = self.write_body().len().saturating_sub(MAX_BODY_BYTES);
        // The fields of places come first.
        let places = self.fields.iter().filter(|field| field.role == Role::Place).count();
        for (position, length) in lengths.into_iter().enumerate().take(places).skip(1).rev() {
            if excess > 0 {
                excess = excess.saturating_sub(length);
                self.fields.remove(position);
                self.has_unread_places = true;
            }
        }
    }

    /// The latest translation of this scope for the same index. With it, the link of a lead finds
    /// exactly the lines that the scan counted.
    pub fn recall(&self, state: &State, source: &str) -> Option<LogScope> {
        let runs = state.primary_evidence().rev().filter_map(|record| record.run());
        let index = Some(self.search.index.as_str());
        let runs = runs.filter(|run| run.source == source && run.query.ask.index() == index);
        let latest = runs
            .filter_map(|run| LogScope::find(&run.query))
            .find(|used| used.stands_for(self.scope));
        latest.filter(|used| used.is_surveyed && used.gap.is_none())
    }

    /// Forms of the request. Send the first that the source's policy permits. Empty if none is needed.
    pub fn plan(&self, window: Window) -> Vec<Query> {
        if self.fields.is_empty() {
            return Vec::new();
        }
        let ask = QuerySpec::dsl(&self.search.index, self.write_body(), &self.search.time_field);
        let request = |secs: &i64| {
            let window = Window { start: window.start.plus_secs(-secs), ..window };
            Query { ask: ask.clone(), window }
        };
        LOOKBACKS_SECS.iter().map(request).collect()
    }

    /// Without a readable response, the selection rests on the mapping and the scope's own names.
    pub fn finish(mut self, response: Option<&[u8]>) -> LogScope {
        let response = response.and_then(|body| serde_json::from_slice::<Response>(body).ok());
        let is_surveyed = self.has_mapping && (self.fields.is_empty() || response.is_some());
        if let Some(response) = response {
            self.read(response);
        }
        self.fields.retain(|field| field.is_confirmed(self.scope));
        let selector = Selector::new(self.scope, &self.fields);
        let mut selected = selector.select(&self.search.time_field);
        selected.digest = digest(self.scope);
        selected.is_surveyed = is_surveyed;
        if !self.has_mapping {
            selected.gap = Some("the source did not list its fields".to_owned());
        } else if !is_surveyed && self.fields.iter().any(|field| field.role == Role::Place) {
            selected.gap = Some("the source did not list its environments".to_owned());
        } else if self.has_unread_places && selected.gap.is_none() {
            selected.gap = Some("too many fields may name an environment".to_owned());
        }
        selected
    }

    fn write_body(&self) -> String {
        let numbered = self.fields.iter().enumerate();
        let aggregations =
            Map::from_iter(numbered.map(|(number, field)| (number.to_string(), self.count(field))));
        json!({ "size": 0, "aggs": aggregations }).to_string()
    }

    fn count(&self, field: &Field) -> Value {
        let values = match (&field.exact, Expectation::find(self.scope, &field.name)) {
            // These have too many values to list.
            _ if matches!(field.role, Role::Pod | Role::ObjectName) => json!({}),
            (Some(exact), _) => {
                let list = |size: usize| json!({ "terms": { "field": exact, "size": size } });
                // The places inside matter only if the scope does not know its stage.
                let needs_inside = field.role == Role::Service
                    || field.role == Role::Place && find_own_stage(self.scope).is_none();
                match self.select_homes().filter(|_| needs_inside) {
                    Some(homes) => json!({
                        "listed": list(MAX_VALUES),
                        "inside": { "filter": homes, "aggs": { "listed": list(MAX_RESIDENTS) } },
                    }),
                    None => json!({ "listed": list(MAX_VALUES) }),
                }
            }
            (None, Some(expected)) => {
                let name = field.name.as_str();
                let seek =
                    |value: &str| (value.to_owned(), json!({ "match_phrase": { name: value } }));
                let filters = Map::from_iter(expected.list_likely().map(seek));
                json!({ "guessed": { "filters": { "filters": filters } } })
            }
            (None, None) => json!({}),
        };
        json!({ "filter": exists(&field.name), "aggs": values })
    }

    fn select_homes(&self) -> Option<Value> {
        let homes = Selector::new(self.scope, &self.fields).select_homes();
        homes.to_dsl(&self.search.time_field).ok().filter(|_| !homes.is_nothing())
    }

    /// Also drops the fields that no line has, of which a predefined mapping lists many.
    fn read(&mut self, Response { timed_out, shards, mut aggregations }: Response) {
        let is_whole = !timed_out && shards.failed == 0;
        for (number, mut field) in std::mem::take(&mut self.fields).into_iter().enumerate() {
            match aggregations.remove(&number.to_string()) {
                Some(Usage { doc_count: 0, .. }) if is_whole => continue,
                Some(Usage { doc_count, listed: Some(listed), inside, .. }) => {
                    let mut inside = inside.map_or_else(Vec::new, |inside| inside.listed.buckets);
                    inside.retain(|own| field.role == Role::Place || is_typical(own, &listed));
                    field.inside = inside.into_iter().map(|bucket| bucket.key).collect();
                    let counted: u64 = listed.buckets.iter().map(|bucket| bucket.doc_count).sum();
                    field.is_complete = is_whole && listed.sum_other_doc_count == 0;
                    // One of the indices has the field only as text.
                    if counted + listed.sum_other_doc_count < doc_count {
                        (field.exact, field.is_complete) = (None, false);
                    }
                    field.values = listed.buckets.into_iter().map(|bucket| bucket.key).collect();
                }
                Some(Usage { guessed: Some(mut guessed), .. }) => {
                    guessed.buckets.retain(|_, bucket| bucket.doc_count > 0);
                    field.values = guessed.buckets.into_keys().collect();
                }
                _ => {}
            }
            self.fields.push(field);
        }
    }
}

/// Whether a service belongs to the scope, unlike a name that every team uses, such as `worker`.
fn is_typical(inside: &Bucket, all: &Listed) -> bool {
    let total = all.buckets.iter().find(|bucket| bucket.key == inside.key);
    total.is_none_or(|total| total.doc_count / MAX_COPIES <= inside.doc_count)
}
