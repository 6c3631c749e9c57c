//! Builds the requests that follow the first samples of patterns, and reads their counts.
//!
//! A sample consists mostly of a few frequent patterns, so the *remainder* samples the window again
//! without them. The source then counts the lines that pass each pattern's filters, in the window and
//! in the baseline. If there is a *gap* between the two, a last request looks there for the first
//! line of each pattern that the baseline lacks.
//!
//! For example, a window has 100,000 lines, of which an estimated 99,000 are `GET <*> 200`. That is
//! more than 1%, so the remainder excludes them, and spends its whole sample on the other 1,000.

use super::annotation::{Annotation, Part};
use super::filter::{all_of, any_of, build_query, match_filters, none_of};
use super::levels::match_severe;
use super::plan::{Planner, build_aggregation_body};
use super::read::read;
use super::stored::{find_annotation, find_part, list_parts, load};
use crate::framework::registry::EvidenceStore;
use api::changes::Windows;
use api::explore::{Baseline, Change, Content, PatternRow, PatternsView, Tally, Task};
use evidence::query::{MAX_QUERY_CHARS, Query};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use serde_json::{Map, Value, json};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The name of the aggregation that counts patterns.
const PATTERNS: &str = "pattern";
/// Limits the load on the source: each window is counted in at most this many requests. Patterns that
/// do not fit keep their estimates.
const MAX_BATCHES: usize = 2;
/// The source runs a search for each pattern of a request. The limit on a recorded query's length
/// often allows even fewer.
const MAX_BATCH_PATTERNS: usize = 60;
/// A pattern is frequent if it has more than one in this many lines. Excluding a rarer one would
/// lengthen the request, and hardly make the remainder denser.
const FREQUENT_ONE_IN: u64 = 100;

impl Planner<'_> {
    /// The request that samples the lines outside the frequent patterns, if the first sample may
    /// have missed some.
    pub async fn plan_remainder(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
    ) -> Option<Query> {
        let found = FoundPatterns::read_if_lacking(store, result, Part::Remainder).await?;
        let query = build_query(self.search, self.schema).ok()?;
        let build = |frequent: &[PatternRow]| self.request_remainder(&found, &query, frequent);
        fit_batch(&found.list_frequent(), &build).map(|batch| batch.request)
    }

    /// The requests that count the patterns in both windows, and look for new ones between them.
    pub async fn plan_counts(&self, store: &dyn EvidenceStore, result: EvidenceId) -> Vec<Query> {
        let Some(found) = FoundPatterns::read_if_lacking(store, result, Part::Counts).await else {
            return Vec::new();
        };
        let Ok(query) = build_query(self.search, self.schema) else { return Vec::new() };
        let mut requests = Vec::new();
        // Samples that hold every line already have exact counts.
        if found.is_sampled() {
            requests.extend(self.request_window_counts(&found, &query));
        }
        requests.extend(self.request_gap_counts(&found, &query));
        requests
    }

    fn request_remainder(
        &self,
        found: &FoundPatterns,
        query: &Value,
        frequent: &[PatternRow],
    ) -> Query {
        let excluded = frequent.iter().map(|row| match_filters(&row.filters, self.schema));
        let others = all_of(vec![query.clone(), none_of(excluded.collect())]);
        let body =
            self.build_sample_body(&others, match_severe(self.schema).as_ref(), found.window);
        let mut annotation = Annotation::new(self.search, &found.task, Part::Remainder);
        annotation.excluded = frequent.iter().map(|row| row.filters.clone()).collect();
        self.annotate_for_index(&self.search.index, annotation, found.window, body)
    }

    /// For each batch of patterns, one request for the baseline and one for the window.
    fn request_window_counts(&self, found: &FoundPatterns, query: &Value) -> Vec<Query> {
        let build = |rows: &[PatternRow]| {
            let body = self.build_counts_body(query, self.match_patterns(rows));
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
    fn request_gap_counts(&self, found: &FoundPatterns, query: &Value) -> Option<Query> {
        let gap = find_gap(found.find_baseline()?, found.window)?;
        let build = |rows: &[PatternRow]| {
            let clauses = self.match_patterns(rows);
            let narrowed = all_of(vec![query.clone(), any_of(clauses.values().cloned().collect())]);
            let body = self.build_counts_body(&narrowed, clauses);
            self.annotate(&found.task, Part::Counts, gap, body)
        };
        let mut rows = found.list_countable();
        rows.retain(|row| row.baseline.count == 0);
        fit_batch(&rows, &build).map(|batch| batch.request)
    }

    /// The clause that selects each pattern, by the pattern's ID.
    fn match_patterns(&self, rows: &[PatternRow]) -> Map<String, Value> {
        rows.iter().map(|row| (row.id.clone(), match_filters(&row.filters, self.schema))).collect()
    }

    /// Asks for the number of lines of each clause, and the times of its first and last line.
    fn build_counts_body(&self, query: &Value, clauses: Map<String, Value>) -> Value {
        let field = json!({ "field": self.search.time_field });
        let times = json!({ "first": { "min": field }, "last": { "max": field } });
        let patterns = json!({ PATTERNS: { "filters": { "filters": clauses }, "aggs": times } });
        build_aggregation_body(query, patterns)
    }
}

/// A result of patterns, as far as its responses have arrived.
struct FoundPatterns {
    window: Window,
    task: Task,
    view: PatternsView,
}

impl FoundPatterns {
    /// `None` if the result has no patterns, already has this part, or is final because its rows are stored.
    async fn read_if_lacking(
        store: &dyn EvidenceStore,
        result: EvidenceId,
        part: Part,
    ) -> Option<Self> {
        let state = store.state();
        let task = find_annotation(state, result)?.task;
        if !matches!(task, Task::Patterns { .. })
            || state.find_stored_rows(result).is_some()
            || find_part(state, result, part).is_some()
        {
            return None;
        }
        let exploration = read(store, result).await.ok()?;
        let Content::Patterns(view) = exploration.content else { return None };
        Some(Self { window: exploration.window, task, view })
    }

    /// The baseline's window as it was requested, if its sample could be loaded.
    fn find_baseline(&self) -> Option<Window> {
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

    /// The patterns that the remainder can exclude, most frequent first.
    fn list_frequent(&self) -> Vec<PatternRow> {
        let mut rows = self.view.patterns.clone();
        rows.retain(|row| {
            row.current.is_estimate
                && row.current.count > self.view.sample.total / FREQUENT_ONE_IN
                && !row.filters.is_empty()
        });
        rows.sort_by_key(|row| Reverse(row.current.count));
        rows
    }

    /// The patterns that have filters. Those that changed or that the baseline lacks come first,
    /// because a count matters most for them, and not all may fit.
    fn list_countable(&self) -> Vec<PatternRow> {
        let mut rows = self.view.patterns.clone();
        rows.retain(|row| !row.filters.is_empty());
        rows.sort_by_key(|row| {
            Reverse(row.change.is_some_and(Change::is_significant) || row.baseline.count == 0)
        });
        rows
    }
}

/// One request about several patterns.
struct Batch {
    request: Query,
    /// How many patterns it covers.
    patterns: usize,
}

/// The request for as many of the first rows as fit into a recorded query.
fn fit_batch(rows: &[PatternRow], build: &dyn Fn(&[PatternRow]) -> Query) -> Option<Batch> {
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
pub(crate) async fn load_gap_counts(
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
    let response: Value = serde_json::from_slice(body).ok()?;
    let buckets = response.get("aggregations")?.get(PATTERNS)?.get("buckets")?.as_object()?;
    buckets.iter().map(|(id, bucket)| Some((id.clone(), read_tally(bucket)?))).collect()
}

fn read_tally(bucket: &Value) -> Option<Tally> {
    let read_time = |name: &str| {
        let millis = bucket.get(name)?.get("value")?.as_f64()?;
        Micros::from_secs_f64(millis / 1e3)
    };
    let count = bucket.get("doc_count")?.as_u64()?;
    Some(Tally { count, is_estimate: false, first: read_time("first"), last: read_time("last") })
}
