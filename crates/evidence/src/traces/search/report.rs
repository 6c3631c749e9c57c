//! What the responses of a search do not say themselves.

use crate::time::{Micros, Window};
use crate::traces::{Record, Traces};
use serde::{Deserialize, Serialize};

/// The last line of a stored search, under the key `search_report`. Files and the results of
/// version 0.3.0 have none, so all their traces stay.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SearchReport {
    /// The times that were searched. Empty for a trace that was fetched by its ID.
    pub windows: Vec<Window>,
    /// Why the search ended before its last request, as a clause.
    pub stopped: Option<String>,
    /// A sentence for each other reason why traces or spans are missing.
    pub gaps: Vec<String>,
    /// How many traces were left out on reading, because they lie outside `windows`.
    #[serde(skip)]
    pub traces_outside: usize,
}

impl SearchReport {
    /// Whether the source may have matches that the result lacks, apart from sampling.
    pub fn is_partial(&self) -> bool {
        self.stopped.is_some() || !self.gaps.is_empty()
    }
}

impl Traces {
    /// Leaves out the traces of other times, and adds the report's gaps to `missing`. The spans must
    /// be ordered by trace.
    pub(in crate::traces) fn apply_report(&mut self) {
        let SearchReport { windows, stopped, gaps, .. } = &self.report;
        self.missing.extend(stopped.iter().map(|why| format!("The search stopped: {why}.")));
        self.missing.extend(gaps.iter().cloned());
        if windows.is_empty() {
            return;
        }
        let is_inside = |record: &Record| {
            let span = Window { start: Micros(record.start), end: Micros(record.end) };
            windows.iter().any(|window| window.overlaps(span))
        };
        let outside: Vec<u128> = (self.group())
            .filter(|records| !records.iter().any(is_inside))
            .filter_map(|records| Some(records.first()?.trace))
            .collect();
        self.records.retain(|record| outside.binary_search(&record.trace).is_err());
        self.report.traces_outside = outside.len();
    }
}
