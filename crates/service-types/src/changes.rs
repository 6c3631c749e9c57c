//! "What changed": the leads that scans of metrics and logs have found.

mod commits;
mod drafts;
mod event;
mod first_screen;
mod groups;
mod interpretation;
mod order;
mod services;
mod signal;
mod start;
mod target;

pub use commits::{keep_own_commits, write_configuration_query};
pub use drafts::{quote_name, quote_text};
pub use event::{CLOCK_SECS, Event, EventKind};
pub use first_screen::FIRST_ROWS;
pub use groups::Group;
pub use interpretation::{
    CustomEntry, GuessedMetric, Interpretation, InterpretationSummary, NamedService,
};
pub use order::{Answer, ChangedSetting, OrderOfEvents, ResolvedIncident};
pub use services::{Call, Comparison, Instance, Sentence, Service, ServiceState, ServicesView};
pub use signal::{Messages, STANDS_OUT, Signal, SignalKind};
pub use start::{Start, StartKind};
pub use target::{MAX_LEAD_IN_SECS, Target};

use crate::explore::{FieldDifference, PatternRow};
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, StreamKey, TimelineEntryId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The name of the analysis.
pub const NAME: &str = "changes";
/// The option of a scan that says where it looks. Without it, a scan reads the whole source.
pub const SCOPE_OPTION: &str = "scope";
/// The value of [`SCOPE_OPTION`] that selects the incident's scope.
pub const INCIDENT_SCOPE: &str = "incident";
/// An entry of [`Scan::skipped`] that puts the whole comparison in doubt.
pub const UNHEALTHY_BASELINE: &str =
    "The baseline has errors that the window lacks, so it may not be healthy.";

/// Combines the latest scan of each source. Lists are ordered best first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ChangesView {
    /// Newest first. Empty until a scan has been started.
    pub scans: Vec<Scan>,
    /// Nearest to the start of the window first.
    pub changes: Vec<Change>,
    pub metrics: Vec<MetricLead>,
    /// The best metrics of a few other services, which moved too little to be leads.
    pub weaker: Vec<MetricShift>,
    pub patterns: Vec<PatternLead>,
    /// One line of each of the patterns, by its key.
    #[serde(default)]
    pub quotations: BTreeMap<String, String>,
    pub fields: Vec<FieldLead>,
    /// What a scan uses for the times that it is not given.
    pub default_windows: Option<Windows>,
    /// A label filter from the labels that say where the incident's alert fired, such as its cluster.
    pub default_matchers: String,
    /// Matchers for the alert's other labels. They may hide a cause in another service.
    pub narrower_matchers: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Windows {
    pub baseline: Window,
    pub incident: Window,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Scan {
    /// What to cite, and what to cancel.
    pub evidence: EvidenceId,
    pub stream: StreamKey,
    pub source: String,
    pub kind: ScanKind,
    pub windows: Windows,
    /// PromQL label matchers without braces; may be empty.
    pub matchers: String,
    pub status: ScanStatus,
    /// What was checked, in a sentence or two.
    pub coverage: String,
    /// One sentence for each thing that was left out.
    pub skipped: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScanKind {
    Metrics,
    Logs,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScanStatus {
    /// The leads so far are shown. Progress is not an event, so ask again. `total` is 0 until it is
    /// known.
    Running {
        done: usize,
        total: usize,
    },
    Complete,
    /// Why it failed, or that it was cancelled.
    Stopped(String),
}

/// An [`Event`] as stored scans and the API have it in their field `changes`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    pub kind: ChangeKind,
    pub at: Micros,
    /// The service, workload or alert.
    pub subject: String,
    /// Such as `api deployed`.
    pub title: String,
    /// Such as the instances; may be empty.
    pub detail: String,
    /// The version, if there is one.
    pub before: String,
    pub after: String,
    /// Each label of a deploy that got a new value, such as `version` and `revision`.
    pub labels: Vec<LabelChange>,
    /// The scan that found it; `None` if it comes from the timeline.
    pub evidence: Option<EvidenceId>,
    /// PromQL that shows it; empty if it comes from the timeline.
    pub query: String,
    /// Set if it comes from the timeline.
    pub entry: Option<TimelineEntryId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChangeKind {
    Deploy,
    Rollout,
    Restart,
    OomKill,
    TargetAppeared,
    TargetVanished,
    /// Its scrapes began to fail, which does not show that the process stopped.
    TargetDown,
    Alert,
    Timeline,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelChange {
    pub name: String,
    pub before: String,
    pub after: String,
}

/// A metric that changed, and others that changed with it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MetricLead {
    pub evidence: EvidenceId,
    pub shift: MetricShift,
    pub similar: Vec<MetricShift>,
}

/// How the most changed series of a metric differs from its baseline.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MetricShift {
    /// Identifies the lead across scans.
    pub key: String,
    /// The name of the metric.
    pub name: String,
    /// From its help text or name.
    pub title: String,
    /// All labels of the series.
    pub labels: Vec<(String, String)>,
    /// The labels that set the changed series apart, such as `job api, only on instance 3`.
    pub scope: String,
    /// How many series of the metric changed in this way.
    pub series: usize,
    /// `None` if the series did not exist.
    pub before: Option<f64>,
    pub after: Option<f64>,
    /// Rounded, with the unit.
    pub before_text: String,
    pub after_text: String,
    pub began: Option<Micros>,
    /// Comparable only within a scan.
    pub score: f64,
    /// PromQL for the series.
    pub query: String,
    /// From the start of the baseline to the end of the window, thinned out. Gaps have no point.
    pub points: Vec<(Micros, f64)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PatternLead {
    /// Identifies the lead across scans.
    pub key: String,
    /// A result of the log explorer.
    pub evidence: EvidenceId,
    pub pattern: PatternRow,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FieldLead {
    /// Identifies the lead across scans.
    pub key: String,
    /// A result of the log explorer.
    pub evidence: EvidenceId,
    pub difference: FieldDifference,
    /// The lines that have the value more often, and those that they were compared with.
    pub selection_label: String,
    pub others_label: String,
}

fn cite(evidence: Option<EvidenceId>, row: Option<usize>) -> Option<String> {
    Some(format!("{}{}", evidence?, row.map(|row| format!(":{row}")).unwrap_or_default()))
}
