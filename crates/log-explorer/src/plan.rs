//! Builds the first requests of a task. They use only what Elasticsearch 7 to 9 and OpenSearch offer free.
//!
//! Each request is the search's clause from `filter`, inside a body for the task, with an annotation
//! that says what it is for. For example, the top values of the text field `service` become:
//!
//! ```json
//! { "query": { "match_all": {} }, "size": 0, "track_total_hits": true,
//!   "aggs": { "value": { "terms": { "field": "service.keyword", "size": 10 } } },
//!   "explore": { "title": "Top values of service in logs", "kind": "top_values", "part": "main", … } }
//! ```
//!
//! The engine reuses the response to an earlier request with the same text, so the order of keys matters.

mod aggregations;
mod context;
mod listing;
mod samples;

pub use samples::shrink_sample;

pub(super) use aggregations::build_aggregation_body;

use super::annotation::{Annotation, Part};
use super::filter::build_query;
use super::schema::{FieldType, Schema};
use super::stored::load_hit;
use analysis::framework::registry::{EvidenceStore, refuse};
use context::{Position, load_position};
use evidence::query::explore::ANNOTATION_KEY;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use serde_json::{Map, Value, json};
use service_types::error::ApiError;
use service_types::explore::{Language, LogLine, LogSearch, Task};

// These limits also apply to uploaded logs.

/// Every page is stored as evidence, so pages are small, and the user asks for more.
pub(super) const PAGE_LINES: u32 = 100;
/// The default of `index.max_result_window`, beyond which a source refuses to page.
pub(super) const MAX_LINES: u32 = 10_000;
/// On each side of a line, so that both sides together make about a page.
pub(super) const SURROUNDING_LINES: u32 = 50;
/// The lines of a trace have no later pages, so they get two pages at once.
pub(super) const TRACE_LINES: u32 = 200;
/// How many values of a field or wildcard are listed. The rest are counted together.
pub(super) const MAX_VALUES: u32 = 10;

const NO_FIELD: &str = "no field is named";
const NO_LINE: &str = "there is no such line";

/// Builds requests about the lines of one search.
#[derive(Clone, Copy, Debug)]
pub struct Planner<'a> {
    /// With its index and time field filled in.
    pub search: &'a LogSearch,
    pub window: Window,
    pub schema: &'a Schema,
    /// When the incident began, which decides the automatic baseline.
    pub onset: Option<Micros>,
    /// Patterns that may select all permitted indices, in order of preference.
    pub all_indices: &'a [String],
}

/// The first requests of a task.
#[derive(Clone, Debug)]
pub struct Plan {
    /// Forms of the main request. Send the first that the source's policy permits. Never empty.
    pub alternatives: Vec<Query>,
    /// The sample of the baseline, or the lines after a line. Send it as a probe of the main request.
    pub companion: Option<Query>,
}

impl From<Query> for Plan {
    fn from(query: Query) -> Self {
        Self { alternatives: vec![query], companion: None }
    }
}

impl Planner<'_> {
    /// Loads the line that a task refers to, if any, and builds the task's first requests.
    ///
    /// # Errors
    /// A refusal that says why the task cannot be carried out.
    pub async fn plan(&self, store: &dyn EvidenceStore, task: &Task) -> Result<Plan, ApiError> {
        let plan = match task {
            Task::Surrounding { line } | Task::Trace { line } => {
                let hit = load_hit(store, *line).await;
                let position = load_position(store, *line).await;
                self.build_with_position(task, hit.as_ref().map(|hit| &hit.line), position)
            }
            _ => self.build(task, None),
        };
        plan.map_err(|why| {
            refuse("could not search the logs", why, "Correct it and run again; nothing was sent.")
        })
    }

    /// Like [`plan`](Self::plan), given the line.
    ///
    /// # Errors
    /// Why the task cannot be carried out.
    pub fn build(&self, task: &Task, line: Option<&LogLine>) -> Result<Plan, String> {
        self.build_with_position(task, line, None)
    }

    fn build_with_position(
        &self,
        task: &Task,
        line: Option<&LogLine>,
        position: Option<Position>,
    ) -> Result<Plan, String> {
        self.check_search()?;
        let query = build_query(self.search, self.schema)?;
        let body = match task {
            // These choose their own windows, or have more than one request.
            Task::Lines => return self.plan_first_page(&query),
            Task::Surrounding { .. } => {
                return self.plan_surrounding(task, line.ok_or(NO_LINE)?, position);
            }
            Task::Trace { .. } => return self.plan_trace(task, line.ok_or(NO_LINE)?),
            Task::Indices => return Ok(self.plan_indices()),
            Task::Patterns { baseline } => return Ok(self.plan_patterns(&query, *baseline)),
            Task::Fields { selection } => return self.plan_fields(query, selection),

            // These are one request over the search's window.
            Task::More { offset } => self.build_page_body(&query, *offset)?,
            Task::TopValues { field } => self.build_top_values_body(&query, field)?,
            Task::Complete { field, prefix } => self.build_completion_body(field, prefix)?,
            Task::Count { by, over_time } => {
                self.build_grouped_body(&query, by, *over_time, None)?
            }
            Task::Percentiles { field, by, over_time } => {
                self.check_numeric(field)?;
                self.build_grouped_body(&query, by, *over_time, Some(field))?
            }
            Task::PatternValues { template, wildcard, filters } => {
                self.build_wildcard_body(query, template, *wildcard, filters)?
            }
        };
        Ok(self.annotate(task, Part::Main, self.window, body).into())
    }

    fn check_search(&self) -> Result<(), String> {
        if matches!(self.search.time_field.as_str(), "" | "-") {
            return Err("the search has no time field".to_owned());
        }
        if self.search.filters.iter().any(|filter| filter.field.is_empty()) {
            return Err("a filter names no field".to_owned());
        }
        Ok(())
    }

    /// Makes a body into a query of the search's index that says which part of which task it is.
    pub(super) fn annotate(&self, task: &Task, part: Part, window: Window, body: Value) -> Query {
        let annotation = Annotation::new(self.search, task, part);
        self.annotate_for_index(&self.search.index, annotation, window, body)
    }

    /// Also adds to the annotation what the reader needs from the schema, which is not recorded.
    pub(super) fn annotate_for_index(
        &self,
        index: &str,
        mut annotation: Annotation,
        window: Window,
        body: Value,
    ) -> Query {
        let LogSearch { text, time_field, language, filters, .. } = self.search;
        annotation.roles.clone_from(&self.schema.roles);
        if let Some(scope) = &self.schema.scope {
            annotation.set_scope(scope);
        }
        if let Ok(query) = build_query(self.search, self.schema) {
            annotation.unknown_fields = self.schema.list_unknown_fields(&query);
        }
        let mut entries = Map::new();
        // A search that is nothing but KQL is shown, checked for traps and diagnosed as KQL.
        let is_kql = *language == Language::Kql && filters.is_empty() && !text.trim().is_empty();
        if is_kql && annotation.task == Task::Lines && self.schema.find_selection().is_none() {
            entries.insert(evidence::query::kql::TEXT_KEY.to_owned(), json!(text));
        }
        if let Value::Object(body) = body {
            entries.extend(body);
        }
        entries.insert(ANNOTATION_KEY.to_owned(), json!(annotation));
        Query { ask: QuerySpec::dsl(index, Value::Object(entries).to_string(), time_field), window }
    }

    /// The form of a field that can be sorted and aggregated, such as `service.keyword`.
    fn find_exact(&self, field: &str) -> Result<String, String> {
        if field.is_empty() {
            return Err(NO_FIELD.to_owned());
        }
        self.schema.find_exact(field)
    }

    /// Accepts a field that the schema lacks, because the mapping may have been unavailable.
    fn check_numeric(&self, field: &str) -> Result<(), String> {
        if field.is_empty() {
            return Err(NO_FIELD.to_owned());
        }
        match self.schema.find_type(field) {
            Some(FieldType::Number) | None => Ok(()),
            Some(_) => {
                let types = self.schema.list_types(field).join(" and ");
                Err(format!("\"{field}\" is not a numeric field: the index maps it as {types}"))
            }
        }
    }
}
