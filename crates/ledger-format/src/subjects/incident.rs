//! The stored form of the events about the incident itself.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::model::drill::DrillRecord;
use ledger::model::event::{Event, IncidentEvent};

stored_forms! {
    IncidentEvent
    kinds {
        Opened => "incident.opened",
        Described => "incident.described",
        StateChanged => "incident.state_changed",
        SeverityChanged => "incident.severity_changed",
        Closed => "incident.closed",
        Reopened => "incident.reopened",
        UpdateDue => "update.due",
        VisibilitySet => "incident.visibility_set",
        SourceModeSet => "source.mode_set",
        StatusBackdated => "status.backdated",
        TextRedacted => "text.redacted",
    }
    attributes {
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
