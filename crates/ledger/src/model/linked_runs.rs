//! Queries that explain another result, and the diagnoses drawn from them.

mod analysis;
mod check;

pub use analysis::{AnalysisRequest, AnalysisRun};
pub use check::PlaybookCheck;

use crate::id::EvidenceId;
use crate::model::event::BlobRef;
use crate::model::state::{Evidence, Progress, Run, State};
use evidence::query::Query;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Ties a run to the result that it was made for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunLink {
    /// A request that supports that result, such as a check of why it is empty, or its next page.
    ProbeOf(EvidenceId),
    /// The same query over another window.
    BaselineOf(EvidenceId),
}

/// Why a result is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnosis {
    pub evidence: EvidenceId,
    /// A stable code such as `unknown_metric`.
    pub cause: String,
    /// The cause in a few words.
    pub title: String,
    /// What the probes showed, as plain text.
    pub explanation: String,
    pub correction: Option<Query>,
    pub probes: Vec<EvidenceId>,
}

impl State {
    pub fn find_run(&self, id: EvidenceId) -> Option<&Run> {
        self.evidence.get(&id)?.run()
    }

    /// Whether it is a query that has not ended yet.
    pub fn is_pending(&self, id: EvidenceId) -> bool {
        self.find_run(id).is_some_and(|run| run.progress == Progress::Pending)
    }

    /// The stored content of evidence. `None` if it has none, or it was redacted.
    pub fn find_blob(&self, id: EvidenceId) -> Option<&BlobRef> {
        let raw = self.evidence.get(&id)?.blob()?;
        self.redactions.iter().all(|it| !it.bodies.contains(&raw.body)).then_some(raw)
    }

    pub fn find_link(&self, id: EvidenceId) -> Option<RunLink> {
        let position = self.run_links.partition_point(|(run, _)| *run < id);
        self.run_links.get(position).filter(|(run, _)| *run == id).map(|(_, link)| *link)
    }

    /// The result whose query Inquest adapted and ran again to make `rerun`.
    pub fn find_rerun_original(&self, rerun: EvidenceId) -> Option<EvidenceId> {
        self.find_details(rerun)?.original
    }

    pub fn is_probe(&self, id: EvidenceId) -> bool {
        matches!(self.find_link(id), Some(RunLink::ProbeOf(_)))
    }

    /// Whether lists of evidence show it. A probe is listed only once something cites it.
    pub fn is_listed(&self, id: EvidenceId) -> bool {
        !self.is_probe(id) || self.cited_by.contains_key(&id.into())
    }

    /// All evidence except probes and baselines, which must not be taken for the latest reading.
    pub fn primary_evidence(&self) -> impl DoubleEndedIterator<Item = &Arc<Evidence>> + Clone {
        self.evidence.values().filter(|record| self.find_link(record.id).is_none())
    }

    /// The latest diagnosis of a result.
    pub fn find_diagnosis(&self, id: EvidenceId) -> Option<&Diagnosis> {
        self.diagnoses.iter().map(Arc::as_ref).rfind(|diagnosis| diagnosis.evidence == id)
    }

    /// The run to compare a result with: its latest baseline, or else the run that it repeats.
    pub fn find_baseline(&self, id: EvidenceId) -> Option<EvidenceId> {
        let linked = self.run_links.iter().rfind(|(_, link)| *link == RunLink::BaselineOf(id));
        linked.map(|(run, _)| *run).or(self.find_run(id)?.rerun_of)
    }
}
