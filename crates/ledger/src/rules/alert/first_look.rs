//! Whether an incident's first look runs, and how it ended.

use crate::id::{ActorId, EvidenceId};
use crate::model::event::Event;
use crate::model::state::{Stamp, State};
use crate::subjects::alert::AlertEvent;
use serde::{Deserialize, Serialize};

/// For how long after its start a first look may query.
pub const MAX_FIRST_LOOK_SECS: i64 = 600;

/// The time for which scans are repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScanPeriod {
    /// The last period of the impact, up to now.
    Latest,
    /// The first episode or the start of a climb.
    Origin,
    /// The time of the latest scans, so that only the scope differs.
    Scanned,
}

/// A first look that somebody started after the alert was recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScanRequest {
    pub by: ActorId,
    pub period: ScanPeriod,
}

/// What an alert said about its rule, if no stored notification has that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastedRule {
    pub expression: Option<String>,
    pub source: Option<String>,
}

/// Every status but [`Self::Running`] is final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FirstLookStatus {
    Running,
    /// The first look tried everything, although parts may have failed.
    Finished,
    /// No query was sent, because the alert's source kept failing for other first looks.
    LeftOut,
    Redacted,
    Closed,
    TimedOut,
    ServerStopped,
    /// The stored status is not recognized, so the first look must stop. This is never recorded.
    Unreadable,
}

impl FirstLookStatus {
    /// How the first look ended, if this event ends it.
    pub fn find_end(event: &Event) -> Option<Self> {
        let Event::Alert(AlertEvent::FirstLookChanged { status }) = event else { return None };
        (*status != Self::Running).then_some(*status)
    }

    pub fn to_event(self) -> Event {
        AlertEvent::FirstLookChanged { status: self }.into()
    }
}

impl State {
    /// The recorded status of the first look. `None` if there was no first look, or if it recorded only
    /// the [`Alert`](super::Alert).
    pub fn first_look_status(&self) -> Option<FirstLookStatus> {
        Some(self.alerts.first_look.as_ref()?.value)
    }

    pub fn is_first_look_running(&self) -> bool {
        self.first_look_status() == Some(FirstLookStatus::Running)
    }

    /// Why a running first look must stop, if it must. The first look holds its own copy of the
    /// alert, so after any redaction it could bring the redacted text back.
    pub fn find_first_look_interruption(&self) -> Option<FirstLookStatus> {
        if !self.redactions.is_empty() {
            return Some(FirstLookStatus::Redacted);
        }
        self.incident.as_ref()?.closed.as_ref().map(|_| FirstLookStatus::Closed)
    }

    /// Whether Inquest may query under its own name.
    pub fn permits_first_look(&self) -> bool {
        self.is_first_look_running()
            && self.find_first_look_interruption().is_none()
            && self
                .find_first_look_stamp()
                .is_some_and(|start| self.at < start.at.plus_secs(MAX_FIRST_LOOK_SECS))
    }

    /// Whether the first look recorded this evidence.
    pub fn is_from_first_look(&self, id: EvidenceId) -> bool {
        let author = self.evidence.get(&id).map(|record| &record.recorded.by);
        self.find_first_look_stamp().is_some_and(|stamp| Some(&stamp.by) == author)
    }

    fn find_first_look_stamp(&self) -> Option<&Stamp> {
        Some(&self.alerts.first_look.as_ref()?.stamp)
    }
}
