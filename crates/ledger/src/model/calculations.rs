//! Traces calculations back to the evidence that they read.

use crate::id::EvidenceId;
use crate::model::state::{Evidence, State};
use evidence::query::QuerySpec;
use evidence::query::calculation::MAX_PAGE_SIZE;
use evidence::time::Micros;
use std::collections::BTreeSet;

/// The evidence that a calculation reads; none for any other query.
pub fn list_inputs(query: &QuerySpec) -> Vec<EvidenceId> {
    query.inputs().filter_map(|id| id.parse().ok()).collect()
}

impl Evidence {
    pub fn is_calculation(&self) -> bool {
        self.run().is_some_and(|run| run.query.ask.is_calculation())
    }

    /// Whether this is a search for lines that may have more of them for a calculation to fetch.
    pub fn is_page(&self) -> bool {
        let Some((run, summary)) = self.run().zip(self.summary()) else { return false };
        let is_later = run.query.ask.exploration().is_some_and(|label| label.kind == "more");
        let is_full = |size| size < u64::from(MAX_PAGE_SIZE) && summary.items >= size;
        run.query.ask.page_size().is_some_and(|size| is_later || is_full(size))
    }

    /// Empty unless this is a calculation.
    pub fn inputs(&self) -> Vec<EvidenceId> {
        self.run().map(|run| list_inputs(&run.query.ask)).unwrap_or_default()
    }
}

impl State {
    /// The queries and files behind a calculation, through any calculations in between. Other
    /// evidence is its own origin.
    pub fn list_origins(&self, id: EvidenceId) -> Vec<&Evidence> {
        let (mut origins, mut visited, mut pending) = (Vec::new(), BTreeSet::new(), vec![id]);
        while let Some(id) = pending.pop() {
            match self.evidence.get(&id).filter(|_| visited.insert(id)) {
                Some(record) if record.is_calculation() => pending.extend(record.inputs()),
                Some(record) => origins.push(record.as_ref()),
                None => {}
            }
        }
        origins
    }

    /// When the data was collected. A calculation is as old as its newest input.
    pub(crate) fn collected_at(&self, id: EvidenceId) -> Option<Micros> {
        let origins = self.list_origins(id).into_iter();
        origins.filter_map(Evidence::executed_at).max().or(self.evidence.get(&id)?.executed_at())
    }
}
