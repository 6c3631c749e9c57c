//! Starting an incident from an alert.

mod past;
pub mod present;

pub use past::{AlertEpisode, AlertPattern, AlertRow, AlertSource, PastAlerts};
pub use present::{Firing, MetricSeries, Outage, Present};

use crate::changes::{ServicesView, Windows};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// An alert, and the results of its first look. Those are left out once there is a root cause.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AlertReport {
    pub view: AlertView,
    /// `None` until a first look has scanned a source, and after its leads were redacted.
    pub leads: Option<FirstLeads>,
    /// A sentence for each source without a complete result.
    pub skipped: Vec<String>,
    /// Set only for a recorded incident with a root cause, because the fix would give the cause away.
    pub fix: Option<KnownFix>,
    /// The metric over the alert's history, if it drifted. It has no figure, and stays after a root cause.
    pub drift: Option<AlertChart>,
}

/// The change that ended a previous incident, or a recorded one such as the demo's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownFix {
    pub text: String,
    pub done_at: Micros,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlertView {
    /// An HTTP or HTTPS URL.
    pub runbook: Option<String>,
    /// When the impact began and how that is known, until a person corrects it.
    pub onset: Option<String>,
    pub is_running: bool,
    /// The sentence of "What changed", and its first services. Empty once there is a hypothesis.
    pub headline: String,
    pub leads: Vec<String>,
    pub skipped: Vec<String>,
    /// The end of the time that the leads describe.
    #[serde(default)]
    pub scanned_until: Option<Micros>,
    /// The list of leads, as the lines that the chat gets in place of `headline` and `leads`.
    /// Empty if no question has an answer, and once there is a hypothesis.
    #[serde(default)]
    pub order: Vec<String>,
}

/// The series behind an alert, cropped to its data.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct AlertChart {
    /// The alert's name.
    pub name: String,
    /// What the series measures.
    pub title: String,
    /// Its worst value since the onset, such as `8.9 s`.
    pub figure: String,
    /// Such as `up from 94 ms`; may be empty.
    pub comparison: String,
    /// As [`evidence::display::format_tick`] names it; may be empty.
    pub unit: String,
    pub threshold: Option<f64>,
    /// Whether the alert fires below the threshold instead of above it.
    pub fires_below: bool,
    pub fired: Micros,
    /// Whether the threshold is a level that a person set, so that no alert fired.
    #[serde(default)]
    pub is_level: bool,
    /// Of the worst series at each time. Gaps have no point.
    pub points: Vec<(Micros, f64)>,
    pub evidence: Option<EvidenceId>,
}

impl AlertChart {
    /// What follows the figure, such as `at worst, up from 94 ms, as of 14:03:00`.
    pub fn qualify_figure(&self) -> String {
        let mut text = "at worst".to_owned();
        text.extend((!self.comparison.is_empty()).then(|| format!(", {}", self.comparison)));
        text.extend(
            self.points.last().map(|(at, _)| format!(", as of {}", at.clock_on(self.fired))),
        );
        text
    }
}

/// What the first look found, without the leads that were dismissed since.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FirstLeads {
    pub headline: String,
    /// `None` if the leads are outdated, or were recorded without their windows.
    pub windows: Option<Windows>,
    /// The list of leads, and the rows that are listed. The view's events are those of all services.
    /// It is empty if the leads are outdated.
    pub view: ServicesView,
}
