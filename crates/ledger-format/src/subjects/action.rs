//! The stored form of the events about actions on the affected system.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::id::{ActionId, ActorId, AnyId};
use ledger::model::event::{ActionEvent, Event};
use std::sync::Arc;

/// The value of `fixes` which says that no recorded action fixed the incident.
const NO_FIX: &str = "none";

stored_forms! {
    ActionEvent
    kinds {
        Proposed => "action.proposed",
        EffectExpected => "action.expects" up to 2,
        Decided => "action.decided",
        Done => "action.done",
        Corrected => "action.corrected",
        Confirmed => "action.confirmed",
        EffectMeasured => "effect.measured",
        MetricChosen => "action.metric_chosen" up to 2,
    }
    attributes {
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
