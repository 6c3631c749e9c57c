//! What scans measured about a service.

use super::{MetricShift, cite};
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// The score at which a signal stands out: three times the worst level of its baseline.
pub const STANDS_OUT: f64 = 1.584;

/// One measurement of a service, over all of its instances.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Signal {
    pub service: String,
    /// Set if it measures the calls to this other service.
    pub callee: Option<String>,
    pub kind: SignalKind,
    /// Whether it covers all operations of the service, or all of its calls to the callee.
    pub is_total: bool,
    /// Its score is in doublings beyond the baseline's worst level.
    pub shift: MetricShift,
    /// The scan that measured it, and the row of its table, counted from 1.
    pub evidence: Option<EvidenceId>,
    pub row: Option<usize>,
    /// The page that shows it, relative to the incident. Empty if `shift` has a query.
    pub link: String,
}

impl Signal {
    pub fn new(service: &str, kind: SignalKind, shift: MetricShift) -> Self {
        let (service, link) = (service.to_owned(), String::new());
        Self {
            service,
            callee: None,
            kind,
            is_total: false,
            shift,
            evidence: None,
            row: None,
            link,
        }
    }

    /// Such as `E-4:17`.
    pub fn cite(&self) -> Option<String> {
        cite(self.evidence, self.row)
    }

    /// What it adds to the score of its service.
    pub fn weigh(&self) -> f64 {
        if self.kind == SignalKind::Other { 0.0 } else { self.shift.score }
    }

    pub fn stands_out(&self) -> bool {
        self.weigh() >= STANDS_OUT
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum SignalKind {
    Errors,
    Latency,
    /// The duration of a request without its calls.
    OwnTime,
    /// The duration that callers saw, minus the one that the service measured.
    Waiting,
    /// Instances that are not ready, or cannot be scraped.
    Down,
    Restarts,
    Cpu,
    Memory,
    Traffic,
    /// Any other level that rose, such as the length of a queue.
    Gauge,
    /// Describes a service but never makes it stand out, such as a counter of work done.
    Other,
}

impl SignalKind {
    /// The columns of a service's row.
    pub const OVERALL: [Self; 3] = [Self::Traffic, Self::Errors, Self::Latency];

    /// Whether a rise is trouble in itself.
    pub fn is_symptom(self) -> bool {
        !matches!(self, Self::Traffic | Self::Gauge | Self::Other)
    }
}
