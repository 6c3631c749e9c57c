//! Builds the requests that count the patterns of the samples, and reads their responses.
//!
//! The source counts the lines that pass each pattern's filters, in the window and in the baseline. If
//! there is a *gap* between the two, a last request looks there for the first line of each pattern
//! that the baseline lacks.

use super::annotation::Part;
use super::clause::{Clause, is_substring};
use super::filter::{all_of, any_of, build_query};
use super::plan::{Planner, build_aggregation_body};
use super::read::read;
use super::selector::{Matcher, Matching};
use super::stored::{find_annotation, find_part, list_parts, load, load_known_lines};
use analysis::framework::registry::EvidenceStore;
use evidence::query::{MAX_QUERY_CHARS, Query};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use serde_json::{Map, Value, json};
use service_types::changes::Windows;
use service_types::explore::{Baseline, Change, Content, PatternRow, PatternsView, Tally, Task};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The name of the aggregation that counts patterns.
pub(super) const PATTERNS: &str = "pattern";
/// Limits the load on the source: each window is counted in at most this many requests. Patterns that
/// do not fit keep their estimates.
pub(super) const MAX_BATCHES: usize = 2;
/// The source runs a search for each pattern of a request. The limit on a recorded query's length
/// often allows even fewer.
const MAX_BATCH_PATTERNS: usize = 60;

/// The clause that selects each pattern, by the pattern's ID.
type Clauses = BTreeMap<String, Clause>;

impl Planner<'_> {
    /// The requests that count the patterns in both windows, and look for new ones between them.
    pub async fn plan_counts(&self, store: &dyn EvidenceStore, result: EvidenceId) -> Vec<Query> {
        let Some(found) = FoundPatterns::read_if_lacking(store, result, Part::Counts).await else {
            return Vec::new();
        };
        let Ok(query) = build_query(self.search, self.schema) else { return Vec::new() };
        let clauses = self.write_clauses(store, result, &found.list_countable()).await;
        let mut requests = Vec::new();
        // Samples that hold every line already have exact counts.
        if found.is_sampled() {
            requests.extend(self.request_window_counts(&found, &query, &clauses));
        }
        requests.extend(self.request_gap_counts(&found, &query, &clauses));
        requests
    }

    /// For each batch of patterns, one request for the baseline and one for the window.
    fn request_window_counts(
        &self,
        found: &FoundPatterns,
        query: &Value,
        clauses: &Clauses,
    ) -> Vec<Query> {
        let build = |rows: &[PatternRow]| {
            let body = self.build_counts_body(query, list_queries(rows, clauses));
            self.annotate(&found.task, Part::Counts, found.window, body)
        };
        let rows = found.list_countable();
        let mut uncounted = rows.as_slice();
        let mut requests = Vec::new();
        for _ in 0..MAX_BATCHES {
            let Some(Batch { request, patterns }) = fit_batch(uncounted, &build) else { break };
            if let Some(baseline) = found.find_baseline() {
                requests.push(Query { window: baseline, ..request.clone() });
            }
            requests.push(request);
            uncounted = uncounted.get(patterns..).unwrap_or_default();
        }
        requests
    }

    /// The gap may be long, so the query itself is narrowed to the patterns that the baseline lacks.
    fn request_gap_counts(
        &self,
        found: &FoundPatterns,
        query: &Value,
        clauses: &Clauses,
    ) -> Option<Query> {
        let gap = find_gap(found.find_baseline()?, found.window)?;
        let build = |rows: &[PatternRow]| {
            let clauses = list_queries(rows, clauses);
            let narrowed = all_of(vec![query.clone(), any_of(clauses.values().cloned().collect())]);
            let body = self.build_counts_body(&narrowed, clauses);
            self.annotate(&found.task, Part::Counts, gap, body)
        };
        let mut rows = found.list_countable();
        rows.retain(|row| row.baseline.count == 0);
        fit_batch(&rows, &build).map(|batch| batch.request)
    }

    /// Reads the sampled lines only if a row seeks a part of a keyword, to see how that keyword begins.
    pub(super) async fn write_clauses(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
        rows: &[PatternRow],
    ) -> Clauses {
        let mut samples = Vec::new();
        if rows.iter().flat_map(|row| &row.filters).any(|filter| is_substring(filter, self.schema))
        {
            for id in [result].into_iter().chain(find_part(store.state(), result, Part::Companion))
            {
                samples.extend(load_known_lines(store, result, id).await);
            }
        }
        let (rows, schema) = (rows.to_vec(), self.schema.clone());
        let write = move || {
            let weighted = samples.iter().flat_map(|sample| &sample.lines);
            let lines: Vec<_> = weighted.map(|(line, _)| line).collect();
            let mut matcher = Matcher::new(lines.clone(), Matching::Words);
            let mut clauses = Clauses::new();
            for PatternRow { id, template, filters, .. } in rows {
                let kept = matcher.keep_all(&filters, (0..lines.len()).collect());
                let own: Vec<_> =
                    kept.iter().filter_map(|index| lines.get(*index).copied()).collect();
                clauses.insert(id, Clause::new(&template, &filters, &own, &schema));
            }
            clauses
        };
        store.compute(write).await.unwrap_or_default()
    }

    /// Asks for the number of lines of each clause, and the times of its first and last line.
    fn build_counts_body(&self, query: &Value, clauses: Map<String, Value>) -> Value {
        let field = json!({ "field": self.search.time_field });
        let times = json!({ "first": { "min": field }, "last": { "max": field } });
        let patterns = json!({ PATTERNS: { "filters": { "filters": clauses }, "aggs": times } });
        build_aggregation_body(query, patterns)
    }
}

/// The queries of these rows, by the pattern's ID.
pub(super) fn list_queries(rows: &[PatternRow], clauses: &Clauses) -> Map<String, Value> {
    let to_entry = |row: &PatternRow| Some((row.id.clone(), clauses.get(&row.id)?.query.clone()));
    rows.iter().filter_map(to_entry).collect()
}

/// The main request and the task of a result of patterns. `None` for another result, and for one that
/// already has this part, or is final because its rows are stored.
pub(super) fn find_unfinished(
    state: &State,
    result: EvidenceId,
    part: Part,
) -> Option<(&Query, Task)> {
    let task = find_annotation(state, result)?.task;
    let is_unfinished = matches!(task, Task::Patterns { .. })
        && state.find_stored_rows(result).is_none()
        && find_part(state, result, part).is_none();
    is_unfinished.then_some((&state.find_run(result)?.query, task))
}

/// A result of patterns, as far as its responses have arrived.
pub(super) struct FoundPatterns {
    pub window: Window,
    pub task: Task,
    pub view: PatternsView,
}

impl FoundPatterns {
    /// `None` unless the result is [unfinished](find_unfinished).
    pub(crate) async fn read_if_lacking(
        store: &dyn EvidenceStore,
        result: EvidenceId,
        part: Part,
    ) -> Option<Self> {
        let (_, task) = find_unfinished(store.state(), result, part)?;
        let exploration = read(store, result).await.ok()?;
        let Content::Patterns(view) = exploration.content else { return None };
        Some(Self { window: exploration.window, task, view })
    }

    /// The baseline's window as it was requested, if its sample could be loaded.
    pub fn find_baseline(&self) -> Option<Window> {
        match self.task {
            Task::Patterns { baseline: Baseline::Window(window) }
                if self.view.baseline.is_some() =>
            {
                Some(window)
            }
            _ => None,
        }
    }

    /// Whether either window has more lines than its sample.
    fn is_sampled(&self) -> bool {
        let PatternsView { sample, baseline, .. } = &self.view;
        sample.sampled < sample.total || baseline.is_some_and(|(_, size)| size.sampled < size.total)
    }

    /// The patterns that have filters. Those that changed or that the baseline lacks come first,
    /// because a count matters most for them, and not all may fit.
    pub(crate) fn list_countable(&self) -> Vec<PatternRow> {
        let mut rows = self.view.patterns.clone();
        rows.retain(|row| !row.filters.is_empty());
        rows.sort_by_key(|row| {
            Reverse(row.change.is_some_and(Change::is_significant) || row.baseline.count == 0)
        });
        rows
    }
}

/// One request about several patterns.
pub(super) struct Batch {
    pub request: Query,
    /// How many patterns it covers.
    pub patterns: usize,
}

/// The request for as many of the first rows as fit into a recorded query.
pub(super) fn fit_batch(
    rows: &[PatternRow],
    build: &dyn Fn(&[PatternRow]) -> Query,
) -> Option<Batch> {
    let batches: Vec<&[PatternRow]> =
        (1..=MAX_BATCH_PATTERNS).map_while(|count| rows.get(..count)).collect();
    let patterns =
        batches.partition_point(|batch| build(batch).ask.text().len() <= MAX_QUERY_CHARS);
    Some(Batch { request: build(batches.get(patterns.checked_sub(1)?)?), patterns })
}

/// The time between a baseline and a later window.
pub(super) fn find_gap(baseline: Window, window: Window) -> Option<Window> {
    if baseline.end >= window.start {
        return None;
    }
    Some(Window { start: baseline.end, end: window.start })
}

/// The lines of each new pattern between the baseline and the window, by the pattern's ID.
pub async fn load_gap_counts(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    Windows { baseline, incident }: Windows,
) -> Option<BTreeMap<String, Tally>> {
    let gap = find_gap(baseline, incident)?;
    let (id, _) = list_parts(store.state(), result, Part::Counts)
        .into_iter()
        .find(|(_, run)| run.query.window == gap)?;
    load(store, id, |_, _, body| read_counts(body)).await.ok()
}

/// The lines of each pattern in a response, by the pattern's ID.
pub(super) fn read_counts(body: &[u8]) -> Option<BTreeMap<String, Tally>> {
    read_buckets(body)?.into_iter().map(|(id, bucket)| Some((id, read_tally(&bucket)?))).collect()
}

pub(super) fn read_buckets(body: &[u8]) -> Option<Map<String, Value>> {
    let response: Value = serde_json::from_slice(body).ok()?;
    response.get("aggregations")?.get(PATTERNS)?.get("buckets")?.as_object().cloned()
}

pub(super) fn read_tally(bucket: &Value) -> Option<Tally> {
    let read_time = |name: &str| {
        let millis = bucket.get(name)?.get("value")?.as_f64()?;
        Micros::from_secs_f64(millis / 1e3)
    };
    let count = bucket.get("doc_count")?.as_u64()?;
    Some(Tally { count, is_estimate: false, first: read_time("first"), last: read_time("last") })
}
