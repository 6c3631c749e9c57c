//! Playbook checks and their results.

use evidence::time::Window;
use ledger::id::{EvidenceId, HypothesisId, StreamKey};
use serde::{Deserialize, Serialize};
use views::chip::Chips;

/// Selects the results to show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RunSelection {
    /// Any query of the run. Defaults to the latest run.
    pub run: Option<EvidenceId>,
    /// Ignores all runs, and checks the uploaded files regardless of their time.
    pub files_only: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunChecksRequest {
    pub stream: StreamKey,
    /// A playbook ID, or empty for all playbooks.
    pub playbook: String,
    pub from: String,
    pub to: String,
    /// PromQL label matchers that select one cluster or service. May be empty.
    pub matchers: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlaybookReport {
    /// The run that the results belong to.
    pub run: Option<CheckRun>,
    /// Newest first.
    pub runs: Vec<CheckRun>,
    /// Suggested playbooks first.
    pub playbooks: Vec<PlaybookResult>,
    /// The key and name of each stream in which the caller can run checks.
    pub streams: Vec<(StreamKey, String)>,
    /// Whether the caller may file hypotheses.
    pub can_file: bool,
    pub chips: Chips,
}

/// The check queries that share a stream, time range and label filter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckRun {
    /// The latest query.
    pub id: EvidenceId,
    pub stream: StreamKey,
    pub window: Window,
    pub matchers: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlaybookResult {
    pub id: String,
    pub title: String,
    pub description: String,
    /// Whether a key check matched, and the matches share a subject and a time. This is a reason to
    /// test the hypothesis, not a conclusion.
    pub suggested: bool,
    pub checks: Vec<CheckResult>,
    pub hypotheses: Vec<String>,
    /// The hypotheses that are already in the incident.
    pub filed: Vec<HypothesisId>,
    /// Observations that would refute a hypothesis.
    pub tests: Vec<String>,
    pub questions: Vec<String>,
    pub mitigations: Vec<String>,
    pub follow_ups: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckResult {
    pub id: String,
    pub title: String,
    /// Whether a match suggests the playbook.
    pub key: bool,
    pub status: CheckStatus,
    /// For example, `> 10 ms`.
    pub threshold: String,
    /// The value that is furthest in the direction of the threshold.
    pub value: Option<f64>,
    /// The value, rounded and with its unit.
    pub measured: Option<String>,
    /// Where and when the value was measured, or what is missing.
    pub detail: String,
    pub note: String,
    pub evidence: Vec<EvidenceId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckStatus {
    Matched,
    NotMatched,
    NotEnoughData,
    Running,
}
