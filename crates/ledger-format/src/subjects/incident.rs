//! The stored form of the events about the incident itself.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use ledger::model::drill::DrillRecord;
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
        IncidentEvent::NextStepSet { text, cites } => {
            Stored::from_text(Name::NextStep, text).citing(cites).into()
        }
        IncidentEvent::CallLinkSet { link } => Stored::from_text(Name::CallLink, link).into(),
        IncidentEvent::KafkaViewsChosen { is_shown } => {
            let choice = is_shown.map(|is_shown| if is_shown { "show" } else { "hide" });
            Stored::from_optional_text(Name::KafkaViews, choice).into()
        }
        IncidentEvent::DrillRecorded { record } => Stored::from_json(Name::Drill, record).into(),
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    if stored.item.is_some() {
        return None;
    }
    let event = match stored.name {
        Name::NextStep => {
            IncidentEvent::NextStepSet { text: stored.text(), cites: stored.cites.clone() }
        }
        Name::CallLink => IncidentEvent::CallLinkSet { link: stored.text() },
        Name::KafkaViews => {
            // A damaged choice hides the views.
            let is_shown = stored.flag().then(|| stored.value == "show");
            IncidentEvent::KafkaViewsChosen { is_shown }
        }
        Name::Drill if !stored.is_cleared() => {
            // With a damaged record the incident is still a drill, but its simulation cannot go on.
            let ended = DrillRecord { is_replaced: true, ..DrillRecord::default() };
            IncidentEvent::DrillRecorded { record: stored.json().unwrap_or(ended) }
        }
        _ => return None,
    };
    Some(event.into())
}
