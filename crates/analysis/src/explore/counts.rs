//! The requests that follow a sample of patterns: a second sample for the rare ones, and then exact
//! counts and times.

use super::annotation::{Annotation, Part};
use super::filter::{all_of, any_of, build_query, match_filters, none_of};
use super::levels::match_severe;
use super::patterns::PatternCount;
use super::plan::{Planner, count};
use super::read::read;
use super::stored::find_part;
use crate::registry::EvidenceStore;
use api::explore::{Baseline, Change, Content, Exploration, PatternRow, PatternsView, Tally, Task};
use evidence::query::{MAX_QUERY_CHARS, Query};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use serde_json::{Map, Value, json};

/// The name of the aggregation that counts patterns.
const PATTERNS: &str = "pattern";
/// The patterns are counted in at most this many requests for each window.
const MAX_BATCHES: usize = 2;
const MAX_BATCH_PATTERNS: usize = 60;
/// A pattern with more than one in this many lines is left out of the second sample.
const FREQUENT: u64 = 100;

impl Planner<'_> {
    /// The request that samples the lines outside the frequent patterns, if the first sample may
    /// have missed some.
    pub async fn plan_remainder(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
    ) -> Option<Query> {
        let (window, task, view) = read_unless_sent(store, result, Part::Remainder).await?;
        let query = build_query(self.search, self.schema).ok()?;
        let mut frequent = view.patterns;
        frequent.retain(|it| {
            it.current.is_estimate
                && it.current.count > view.sample.total / FREQUENT
                && !it.filters.is_empty()
        });
        frequent.sort_by_key(|it| std::cmp::Reverse(it.current.count));
        let build = |rows: &[PatternRow]| {
            let clauses = rows.iter().map(|it| match_filters(&it.filters, self.schema));
            let rest = all_of(vec![query.clone(), none_of(clauses.collect())]);
            let body = self.sample(&rest, match_severe(self.schema).as_ref(), window);
            let mut annotation = Annotation::new(self.search, &task, Part::Remainder);
            annotation.excluded = rows.iter().map(|it| it.filters.clone()).collect();
            self.record_in(&self.search.index, annotation, window, body)
        };
        fit(&frequent, &build).map(|(request, _)| request)
    }

    /// The requests that count the patterns in both windows, and look for new ones between them.
    pub async fn plan_counts(&self, store: &dyn EvidenceStore, result: EvidenceId) -> Vec<Query> {
        let (Some((window, task, view)), Ok(query)) = (
            read_unless_sent(store, result, Part::Counts).await,
            build_query(self.search, self.schema),
        ) else {
            return Vec::new();
        };
        let baseline = match task {
            Task::Patterns { baseline: Baseline::Window(baseline) } => {
                view.baseline.map(|_| baseline)
            }
            _ => None,
        };
        let mut rows = view.patterns;
        rows.retain(|it| !it.filters.is_empty());
        rows.sort_by_key(|it| {
            !it.change.is_some_and(Change::is_significant) && it.baseline.count > 0
        });
        let field = json!({ "field": self.search.time_field });
        let times = json!({ "first": { "min": field }, "last": { "max": field } });
        let build = |rows: &[PatternRow], window: Window, is_narrowed: bool| {
            let filters: Map<_, _> = rows
                .iter()
                .map(|it| (it.id.clone(), match_filters(&it.filters, self.schema)))
                .collect();
            let narrowed = is_narrowed.then(|| any_of(filters.values().cloned().collect()));
            let query = all_of([query.clone()].into_iter().chain(narrowed).collect());
            let patterns =
                json!({ PATTERNS: { "filters": { "filters": filters }, "aggs": times } });
            self.record(&task, Part::Counts, window, count(&query, patterns))
        };
        let (mut requests, mut rest) = (Vec::new(), rows.as_slice());
        let is_sampled = [Some(view.sample), view.baseline.map(|(_, size)| size)]
            .into_iter()
            .flatten()
            .any(|size| size.sampled < size.total);
        for _ in (0..MAX_BATCHES).filter(|_| is_sampled) {
            let Some((request, length)) = fit(rest, &|rows| build(rows, window, false)) else {
                break;
            };
            requests.extend(baseline.map(|window| Query { window, ..request.clone() }));
            requests.push(request);
            rest = rest.get(length..).unwrap_or_default();
        }
        if let Some(gap) = baseline.and_then(|baseline| find_gap(baseline, window)) {
            rows.retain(|it| it.baseline.count == 0);
            requests.extend(fit(&rows, &|rows| build(rows, gap, true)).map(|(request, _)| request));
        }
        requests
    }
}

/// The time between a baseline and a later window.
pub(super) fn find_gap(baseline: Window, window: Window) -> Option<Window> {
    (baseline.end < window.start).then_some(Window { start: baseline.end, end: window.start })
}

/// `None` if the result has no patterns, or already has this part.
async fn read_unless_sent(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    part: Part,
) -> Option<(Window, Task, PatternsView)> {
    let state = store.state();
    let task = Annotation::find(&state.find_run(result)?.query)?.task;
    let is_sent = state.find_stored_rows(result).or(find_part(state, result, part, &|_| true));
    if !matches!(task, Task::Patterns { .. }) || is_sent.is_some() {
        return None;
    }
    match read(store, result).await.ok()? {
        Exploration { window, content: Content::Patterns(view), .. } => Some((window, task, view)),
        _ => None,
    }
}

/// The request for as many of the first rows as can be recorded, and their number.
fn fit(rows: &[PatternRow], build: &dyn Fn(&[PatternRow]) -> Query) -> Option<(Query, usize)> {
    let lengths = (1..=rows.len().min(MAX_BATCH_PATTERNS)).rev();
    let mut requests = lengths.filter_map(|length| Some((build(rows.get(..length)?), length)));
    requests.find(|(request, _)| request.ask.text().len() <= MAX_QUERY_CHARS)
}

/// The ID and the lines of each pattern in a response.
pub(super) fn read_counts(body: &[u8]) -> Option<Vec<(String, Tally)>> {
    let response: Value = serde_json::from_slice(body).ok()?;
    let buckets = response.get("aggregations")?.get(PATTERNS)?.get("buckets")?.as_object()?;
    let read = |(id, bucket): (&String, &Value)| {
        let [first, last] = ["first", "last"].map(|name| {
            let millis = bucket.get(name)?.get("value")?.as_f64()?;
            Micros::from_secs_f64(millis / 1e3)
        });
        let count = bucket.get("doc_count")?.as_u64()?;
        Some((id.clone(), Tally { count, is_estimate: false, first, last }))
    };
    buckets.iter().map(read).collect()
}

impl PatternCount {
    /// Adds what one request has counted in `counted`, given the two windows of the comparison.
    pub(super) fn add(
        &mut self,
        tally: Tally,
        counted: Window,
        window: Window,
        baseline: Option<Window>,
    ) {
        if counted == window {
            self.current = Some(tally);
        } else if Some(counted) == baseline {
            self.baseline = Some(tally);
        } else {
            self.earlier = tally.first;
        }
    }
}
