//! Timeline entries that are derived from changes to the incident itself.

use super::{Stamp, State};
use crate::id::ActorId;
use crate::model::actor::Names;
use crate::model::event::{IncidentState, Milestone, SourceMode};
use crate::model::webhook::WEBHOOK_LABEL;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// An automatic timeline entry. It has no ID and cannot be edited or retracted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LifecycleEntry {
    pub stamp: Stamp,
    /// When the change took effect, which may be before it was recorded.
    pub at: Micros,
    pub change: LifecycleChange,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LifecycleChange {
    Opened,
    HandedOver { to: ActorId },
    Status(IncidentState),
    Severity(u8),
    Closed,
    Reopened,
    MadePrivate,
    MadePublic,
    SourceMode(String, SourceMode),
}

impl LifecycleEntry {
    /// Returns plain text that mentions only the people in `names`.
    pub fn describe(&self, names: &Names) -> String {
        let name = |actor| names.0.get(actor).map(|known| known.name.as_str());
        match &self.change {
            LifecycleChange::Opened => match name(&self.stamp.by) {
                Some(name) => format!("{name} opened the incident"),
                None => "Incident opened".to_owned(),
            },
            LifecycleChange::HandedOver { to } => match name(to) {
                Some(name) => format!("{name} took over coordination"),
                None => "Coordination handed over".to_owned(),
            },
            LifecycleChange::Status(IncidentState::Investigating) => {
                "Investigation resumed".to_owned()
            }
            LifecycleChange::Status(IncidentState::Mitigated) => "Incident mitigated".to_owned(),
            LifecycleChange::Status(IncidentState::Resolved) => "Incident resolved".to_owned(),
            LifecycleChange::Severity(severity) => format!("Severity changed to SEV {severity}"),
            LifecycleChange::Closed => "Incident closed".to_owned(),
            LifecycleChange::Reopened => "Incident reopened".to_owned(),
            LifecycleChange::MadePrivate => "Incident made private".to_owned(),
            LifecycleChange::MadePublic => "Incident made visible to all accounts".to_owned(),
            LifecycleChange::SourceMode(source, mode) => {
                format!("Source {source} marked as {}", mode.as_str())
            }
        }
    }

    /// The milestone that this kind of change reaches.
    pub fn milestone(&self) -> Option<Milestone> {
        match self.change {
            LifecycleChange::Opened => Some(Milestone::Responding),
            LifecycleChange::Status(IncidentState::Mitigated) => Some(Milestone::Mitigated),
            LifecycleChange::Status(IncidentState::Resolved) => Some(Milestone::Resolved),
            _ => None,
        }
    }
}

impl State {
    /// Like [`LifecycleEntry::describe`]. A webhook writes under the account of its token, whose owner
    /// did not open the incident.
    pub fn describe_lifecycle(&self, entry: &LifecycleEntry, names: &Names) -> String {
        let is_from_webhook =
            self.incident.as_ref().is_some_and(|found| found.labels.contains_key(WEBHOOK_LABEL));
        if entry.change == LifecycleChange::Opened && is_from_webhook {
            return "Alertmanager opened the incident".to_owned();
        }
        entry.describe(names)
    }
}
