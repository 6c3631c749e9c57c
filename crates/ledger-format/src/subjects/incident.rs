//! The stored form of the events about the incident itself.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, IncidentEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("incident.opened", "Opened"),
    Kind::new("incident.described", "Described"),
    Kind::new("incident.state_changed", "StateChanged"),
    Kind::new("incident.severity_changed", "SeverityChanged"),
    Kind::new("incident.closed", "Closed"),
    Kind::new("incident.reopened", "Reopened"),
    Kind::new("update.due", "UpdateDue"),
    Kind::new("incident.visibility_set", "VisibilitySet"),
    Kind::new("source.mode_set", "SourceModeSet"),
    Kind::new("status.backdated", "StatusBackdated"),
    Kind::new("text.redacted", "TextRedacted"),
];

pub(super) fn encode(event: &IncidentEvent) -> Form {
    match event {
        IncidentEvent::Opened { .. } => Form::Kind("incident.opened"),
        IncidentEvent::Described { .. } => Form::Kind("incident.described"),
        IncidentEvent::StateChanged { .. } => Form::Kind("incident.state_changed"),
        IncidentEvent::SeverityChanged { .. } => Form::Kind("incident.severity_changed"),
        IncidentEvent::Closed { .. } => Form::Kind("incident.closed"),
        IncidentEvent::Reopened { .. } => Form::Kind("incident.reopened"),
        IncidentEvent::UpdateDue { .. } => Form::Kind("update.due"),
        IncidentEvent::VisibilitySet { .. } => Form::Kind("incident.visibility_set"),
        IncidentEvent::SourceModeSet { .. } => Form::Kind("source.mode_set"),
        IncidentEvent::StatusBackdated { .. } => Form::Kind("status.backdated"),
        IncidentEvent::TextRedacted { .. } => Form::Kind("text.redacted"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
