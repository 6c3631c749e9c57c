//! Finds the new errors that were logged just before a scan's window, and not within it.
//!
//! The window starts where the metrics show the onset, which is a little late. The error that began a
//! failure may be logged only once. For example, a broker logs that its disk is full at 10:00:03 and
//! stops using it, and the window starts with the scrape at 10:00:15.

use super::annotation::{Annotation, Part};
use super::filter::{all_of, build_query};
use super::levels::match_errors;
use super::members::{Members, describe_each};
use super::patterns::find_patterns_with_roles;
use super::plan::Planner;
use super::sample::Sample;
use super::stored::{find_part, list_supporting, load_groups, load_page};
use crate::framework::registry::EvidenceStore;
use crate::logs::patterns::Grouping;
use api::changes::MAX_LEAD_IN_SECS;
use api::explore::{LogSearch, PatternRow, Severity, Sort, Task};
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::EvidenceId;
use serde_json::json;

/// Only the first errors matter, and this many are few beside a sample.
const PAGE_LINES: usize = 200;

/// The patterns that ended before the window, the earliest first.
pub(crate) struct LeadIn {
    pub evidence: EvidenceId,
    pub rows: Vec<PatternRow>,
    /// One for each row.
    pub members: Vec<Members>,
}

impl Planner<'_> {
    /// A scan's request for the errors just before its window. `None` if the index shows no levels.
    pub fn plan_lead_in(&self) -> Option<Query> {
        let sort = Sort { field: String::new(), is_ascending: true };
        let search = LogSearch { sort, ..self.search.clone() };
        let planner = Planner { search: &search, ..*self };
        let query =
            all_of(vec![build_query(&search, self.schema).ok()?, match_errors(self.schema)?]);
        let body = json!({
            "query": query, "size": PAGE_LINES,
            "sort": planner.build_sort().ok()?, "track_total_hits": true,
        });
        let end = self.window.start;
        let window = Window { start: end.plus_secs(-MAX_LEAD_IN_SECS), end };
        let annotation = Annotation::new(&search, &Task::Lines, Part::Main).for_lead_in();
        Some(planner.annotate_for_index(&search.index, annotation, window, body))
    }
}

/// `None` if the scan has no such errors, or lacks a response that is needed to judge them.
pub(crate) async fn load_lead_in(store: &dyn EvidenceStore, scan: EvidenceId) -> Option<LeadIn> {
    let state = store.state();
    let (evidence, run) = list_supporting(state, scan)
        .find(|(_, run)| Annotation::find(&run.query).is_some_and(|own| own.is_lead_in))?;
    let (window, roles) = (run.query.window, run.query.ask.roles());
    let hits = load_page(store, evidence).await.ok().filter(|page| !page.hits.is_empty())?.hits;
    let [later, _] = load_groups(store, scan).await.ok()?;
    let [usual, _] = load_groups(store, find_part(state, scan, Part::Companion)?).await.ok()?;
    let compare = move || {
        let is_cut = hits.len() >= PAGE_LINES;
        let total = hits.len() as u64;
        let early =
            Sample { window, total, lines: hits.into_iter().map(|hit| (hit.line, 1.0)).collect() };
        let [early, later] = Sample::drop_fragments([early, later], &roles);
        let whole = Window { end: later.window.end, ..window };
        let current = Sample { window: whole, ..early.clone().join(later) };
        let mut rows =
            find_patterns_with_roles(&current, Some(&usual), &[], &roles, Grouping::ByHeadline)
                .patterns;
        rows.retain(|row| {
            row.severity == Severity::Error
                && row.baseline.count == 0
                && !row.baseline.is_estimate
                && row.current.last.is_some_and(|last| last < window.end)
        });
        rows.sort_by_key(|row| row.current.first);
        for row in &mut rows {
            row.current.is_estimate |= is_cut;
            row.trend.clear();
        }
        let members = describe_each(&rows.iter().cloned().enumerate().collect(), &[early], &roles);
        LeadIn { evidence, rows, members: members.into_values().collect() }
    };
    store.compute(compare).await.ok()
}
