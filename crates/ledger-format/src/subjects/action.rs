//! The stored form of the events about actions on the affected system.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use ledger::id::{ActionId, ActorId, AnyId};
use ledger::model::event::{ActionEvent, Event};
use std::sync::Arc;

/// The value of `fixes` which says that no recorded action fixed the incident.
const NO_FIX: &str = "none";

pub(super) const KINDS: &[Kind] = &[
    Kind::new("action.proposed", "Proposed"),
    Kind::new("action.expects", "EffectExpected").up_to(2),
    Kind::new("action.decided", "Decided"),
    Kind::new("action.done", "Done"),
    Kind::new("action.corrected", "Corrected"),
    Kind::new("action.confirmed", "Confirmed"),
    Kind::new("effect.measured", "EffectMeasured"),
    Kind::new("action.metric_chosen", "MetricChosen").up_to(2),
];

pub(super) fn encode(event: &ActionEvent) -> Form {
    match event {
        ActionEvent::Proposed { .. } => Form::Kind("action.proposed"),
        ActionEvent::EffectExpected { .. } => Form::Kind("action.expects"),
        ActionEvent::Decided { .. } => Form::Kind("action.decided"),
        ActionEvent::Done { .. } => Form::Kind("action.done"),
        ActionEvent::Corrected { .. } => Form::Kind("action.corrected"),
        ActionEvent::Confirmed { .. } => Form::Kind("action.confirmed"),
        ActionEvent::EffectMeasured { .. } => Form::Kind("effect.measured"),
        ActionEvent::MetricChosen { .. } => Form::Kind("action.metric_chosen"),
        ActionEvent::Assigned { action, to } => {
            let person = to.as_ref().map(|person| &person.0);
            Stored::from_optional_text(Name::Assignee, person).on(*action).into()
        }
        ActionEvent::OutcomeStated { action, outcome } => {
            Stored::from_optional_json(Name::Outcome, outcome.as_ref()).on(*action).into()
        }
        ActionEvent::OutcomeNoted { action, text, cites } => {
            Stored::from_text(Name::OutcomeNote, text).on(*action).citing(cites).into()
        }
        ActionEvent::Assessed { action, verdict } => {
            Stored::from_optional_json(Name::Assessment, verdict.as_deref()).on(*action).into()
        }
        ActionEvent::FixesNamed { fixes } => match fixes.as_deref() {
            None => Stored::cleared(Name::Fixes).into(),
            Some([]) => Stored::from_text(Name::Fixes, NO_FIX).into(),
            Some(fixes) => Stored::from_words(Name::Fixes, fixes).into(),
        },
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let event = match (stored.name, stored.item) {
        (Name::Assignee, Some(AnyId::ActionId(action))) => {
            ActionEvent::Assigned { action, to: stored.optional_text().map(ActorId) }
        }
        (Name::Outcome, Some(AnyId::ActionId(action))) => {
            ActionEvent::OutcomeStated { action, outcome: stored.json() }
        }
        (Name::OutcomeNote, Some(AnyId::ActionId(action))) => {
            ActionEvent::OutcomeNoted { action, text: stored.text(), cites: stored.cites.clone() }
        }
        (Name::Assessment, Some(AnyId::ActionId(action))) => {
            ActionEvent::Assessed { action, verdict: stored.json().map(Arc::new) }
        }
        (Name::Fixes, None) => ActionEvent::FixesNamed { fixes: stored.read_with(parse_fixes) },
        _ => return None,
    };
    Some(event.into())
}

fn parse_fixes(text: &str) -> Option<Vec<ActionId>> {
    if text == NO_FIX {
        return Some(Vec::new());
    }
    text.split_whitespace().map(|id| id.parse().ok()).collect()
}
