//! Finds the rare lines that the first sample of patterns missed.
//!
//! A sample consists mostly of frequent kinds of line. So the window is sampled again without the kinds
//! that are known, until one *page* of random lines holds all that is left. For example, the first sample
//! of 180,000 lines shows 200 kinds. A page of the 18,000 other lines shows 100 more, and the next page
//! has all 300 lines that remain, with the only one about a full disk.
//!
//! Warnings and errors have their own pages, so that other lines cannot crowd them out or hide them. In
//! a scan, those pages start a minute early, because the metrics show an onset a little late, and the
//! error that began a failure may be logged only once.
//!
//! The baseline's sample lacks many of these kinds by chance. A page of the baseline with only those
//! kinds leaves few enough for the source to count.

use super::annotation::{Annotation, Part, find_comparison};
use super::counts::find_unfinished;
use super::filter::{all_of, build_query, none_of};
use super::kinds::{Kind, fit_kinds, list_kinds};
use super::levels::match_severe;
use super::plan::Planner;
use super::sample::Sample;
use super::stored::{find_part, load_pages, load_whole_groups};
use analysis::framework::registry::EvidenceStore;
use evidence::query::Query;
use evidence::responses::elasticsearch::sample::shuffle;
use evidence::time::Window;
use ledger::id::EvidenceId;
use serde_json::{Value, json};
use service_types::changes::MAX_LEAD_IN_SECS;
use service_types::explore::{Baseline, Task};
use std::sync::Arc;

/// Enough to show nearly all of several hundred kinds, and fewer lines than a first sample has.
const PAGE_LINES: u64 = 1_000;
/// Limits the load on the source. Each page leaves about a tenth of the lines for the next.
const MAX_PAGES: usize = 3;
/// Up to this many kinds that the baseline's sample lacks are simply counted, in half of one request.
const MAX_COUNTED_KINDS: usize = 30;

/// The lines of a period that are sampled together, as far as their responses have arrived.
struct Group {
    part: Part,
    /// The first sample with all pages.
    known: Sample,
    is_first_whole: bool,
    pages: usize,
    is_last_page_whole: bool,
}

impl Group {
    /// `None` if a page cannot be read.
    async fn load(
        store: &dyn EvidenceStore,
        result: EvidenceId,
        part: Part,
        first: Sample,
    ) -> Option<Self> {
        let loaded = load_pages(store, result, part).await;
        let pages: Vec<Sample> = loaded.into_iter().collect::<Result<_, _>>().ok()?;
        Some(Self {
            part,
            is_first_whole: first.is_whole(),
            pages: pages.len(),
            is_last_page_whole: pages.last().is_some_and(Sample::is_whole),
            known: pages.into_iter().fold(first, Sample::add_page),
        })
    }

    fn takes_more_pages(&self) -> bool {
        !self.is_last_page_whole && self.pages < MAX_PAGES
    }
}

impl Planner<'_> {
    /// The next pages for a result of patterns. Ask again once they are answered, until there are none.
    pub async fn plan_pages(&self, store: &dyn EvidenceStore, result: EvidenceId) -> Vec<Query> {
        self.find_next_pages(store, result).await.unwrap_or_default()
    }

    async fn find_next_pages(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
    ) -> Option<Vec<Query>> {
        let (main, task) = find_unfinished(store.state(), result, Part::Counts)?;
        let query = build_query(self.search, self.schema).ok()?;
        let [severe, others] = Arc::unwrap_or_clone(load_whole_groups(store, result).await.ok()?);
        let severe = Group::load(store, result, Part::RareSevere, severe).await?;
        let others = Group::load(store, result, Part::RareOthers, others).await?;
        let is_severe = match_severe(self.schema);
        let mut requests = Vec::new();
        if let Some(is_severe) = &is_severe {
            let window = choose_window(&severe, add_lead_in(main));
            let clauses = vec![query.clone(), is_severe.clone()];
            requests.extend(self.request_unknown(store, &task, &severe, window, clauses).await);
        }
        let mut clauses = vec![query.clone()];
        clauses.extend(is_severe.map(|is_severe| none_of(vec![is_severe])));
        let window = choose_window(&others, main.window);
        requests.extend(self.request_unknown(store, &task, &others, window, clauses).await);
        if requests.is_empty() {
            let current = severe.known.join(others.known);
            requests.extend(self.request_usual(store, result, &task, current, query).await);
        }
        Some(requests)
    }

    /// A page of the lines that match `clauses` and are of no known kind.
    async fn request_unknown(
        &self,
        store: &dyn EvidenceStore,
        task: &Task,
        group: &Group,
        window: Window,
        clauses: Vec<Value>,
    ) -> Option<Query> {
        if !group.takes_more_pages() || window.start >= window.end {
            return None;
        }
        let (known, schema) = (group.known.clone(), self.schema.clone());
        let mut kinds = store.compute(move || list_kinds(&known, None, &schema)).await.ok()?;
        keep_frequent(&mut kinds);
        fit_kinds(&kinds, &|known| {
            let mut annotation = Annotation::new(self.search, task, group.part);
            annotation.excludes_by_words = !known.is_exact;
            let unknown = [clauses.clone(), vec![none_of(vec![known.clause])]].concat();
            self.request_page(annotation, window, unknown)
        })
    }

    /// A page of the baseline with only the kinds that its sample lacks.
    async fn request_usual(
        &self,
        store: &dyn EvidenceStore,
        result: EvidenceId,
        task: &Task,
        current: Sample,
        query: Value,
    ) -> Option<Query> {
        let Task::Patterns { baseline: Baseline::Window(window) } = *task else { return None };
        let companion = find_part(store.state(), result, Part::Companion)?;
        let [severe, others] =
            Arc::unwrap_or_clone(load_whole_groups(store, companion).await.ok()?);
        let baseline = Group::load(store, result, Part::Usual, severe.join(others)).await?;
        if baseline.is_first_whole || !baseline.takes_more_pages() {
            return None;
        }
        let schema = self.schema.clone();
        let list = move || list_kinds(&current, Some(&baseline.known), &schema);
        let mut kinds = store.compute(list).await.ok()?;
        kinds.retain(|kind| !kind.is_in_baseline);
        if kinds.len() <= MAX_COUNTED_KINDS {
            return None;
        }
        fit_kinds(&kinds, &|lacking| {
            let annotation = Annotation::new(self.search, task, Part::Usual);
            self.request_page(annotation, window, vec![query.clone(), lacking.clause])
        })
    }

    fn request_page(&self, annotation: Annotation, window: Window, clauses: Vec<Value>) -> Query {
        let query = shuffle(&all_of(clauses));
        let mut body = json!({ "query": query, "size": PAGE_LINES, "track_total_hits": true });
        if let Some((body, fields)) = body.as_object_mut().zip(self.choose_sampled_fields()) {
            body.insert("_source".to_owned(), fields);
        }
        self.annotate_for_index(&self.search.index, annotation, window, body)
    }
}

/// The window of a scan with the minute before it, as far as that is after the baseline.
fn add_lead_in(main: &Query) -> Window {
    let window = main.window;
    let Some(baseline) = find_comparison(main) else { return window };
    let start = baseline.end.clamp(window.start.plus_secs(-MAX_LEAD_IN_SECS), window.start);
    Window { start, ..window }
}

/// The part of `wanted` whose lines are not all in the first sample. It may be empty.
fn choose_window(group: &Group, wanted: Window) -> Window {
    if group.is_first_whole { Window { end: group.known.window.start, ..wanted } } else { wanted }
}

/// Removes the rarest kinds, as long as their lines fill at most a quarter of a page. The page then also
/// counts them better. About as many lines again are of kinds that no sample has shown yet.
fn keep_frequent(kinds: &mut Vec<Kind>) {
    let mut room = PAGE_LINES / 4;
    while let Some(rest) = kinds.last().and_then(|kind| room.checked_sub(kind.lines)) {
        room = rest;
        kinds.pop();
    }
}
