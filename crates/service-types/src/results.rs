//! Diagnoses, comparisons and histograms of query results.

use evidence::query::{Query, QuerySpec};
use evidence::reading::{Outcome, Summary, Table};
use ledger::id::EvidenceId;
use ledger::model::linked_runs::{Diagnosis, RunLink};
use ledger::model::state::{Progress, State};
use serde::{Deserialize, Serialize};

/// Whether a result is empty, and in a language that can be diagnosed.
pub fn can_diagnose(query: &Query, summary: &Summary) -> bool {
    match (&query.ask, &summary.reason) {
        // Sorting by a time field that the index lacks is an error.
        (
            QuerySpec::QueryDsl { time_field, .. } | QuerySpec::QueryString { time_field, .. },
            Some(reason),
        ) => {
            reason.code == "no_such_index"
                || reason.detail.contains(&format!("No mapping found for [{time_field}]"))
        }
        (QuerySpec::PromqlRange { .. } | QuerySpec::PromqlInstant { .. }, None) => {
            summary.outcome == Outcome::NoData && summary.series == 0
        }
        (QuerySpec::QueryDsl { .. } | QuerySpec::QueryString { .. }, None) => {
            matches!(summary.outcome, Outcome::Zero | Outcome::NoData)
        }
        _ => false,
    }
}

/// What other runs add to a result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResultLinks {
    pub link: Option<RunLink>,
    pub diagnosis: Option<Diagnosis>,
    /// The run to compare with, and whether it has finished.
    pub baseline: Option<(EvidenceId, bool)>,
}

impl ResultLinks {
    pub fn find(state: &State, id: EvidenceId) -> Self {
        let has_finished =
            |id| state.find_run(id).is_some_and(|run| !matches!(run.progress, Progress::Pending));
        Self {
            link: state.find_link(id),
            diagnosis: state.find_diagnosis(id).cloned(),
            baseline: state.find_baseline(id).map(|id| (id, has_finished(id))),
        }
    }
}

/// The window to repeat a query over. It always has the length of the original.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BaselineWindow {
    /// Runs the query again.
    Same,
    PreviousPeriod,
    PreviousDay,
    PreviousWeek,
    /// An absolute UTC or relative time.
    StartingAt(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figure {
    pub caption: String,
    /// Markup in which all user text is escaped.
    pub html: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComparisonView {
    pub summary: String,
    /// Why some values cannot be compared or trusted.
    pub warnings: Vec<String>,
    pub figures: Vec<Figure>,
    pub table: Table,
    /// Says what the figures and the table leave out.
    pub footnote: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistogramView {
    pub figure: Figure,
    pub table: Table,
}
