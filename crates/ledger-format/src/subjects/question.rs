//! The stored form of the events about questions and their answers.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use ledger::id::AnyId;
use ledger::model::event::{Event, QuestionEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("question.asked", "Asked"),
    Kind::new("question.seen", "Seen"),
    Kind::new("question.taken", "Taken"),
    Kind::new("question.reassigned", "Reassigned"),
    Kind::new("question.answered", "Answered"),
    Kind::new("question.closed", "Closed"),
];

pub(super) fn encode(event: &QuestionEvent) -> Form {
    match event {
        QuestionEvent::Asked { .. } => Form::Kind("question.asked"),
        QuestionEvent::Seen { .. } => Form::Kind("question.seen"),
        QuestionEvent::Taken { .. } => Form::Kind("question.taken"),
        QuestionEvent::Reassigned { .. } => Form::Kind("question.reassigned"),
        QuestionEvent::Answered { .. } => Form::Kind("question.answered"),
        QuestionEvent::Closed { .. } => Form::Kind("question.closed"),
        QuestionEvent::Withdrawn { question } => {
            Stored::from_text(Name::Withdrawn, "yes").on(*question).into()
        }
        QuestionEvent::Disputed { question, why, cites } => {
            Stored::from_text(Name::Dispute, why).on(*question).citing(cites).into()
        }
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let Some(AnyId::QuestionId(question)) = stored.item else { return None };
    let event = match stored.name {
        Name::Withdrawn if stored.flag() => QuestionEvent::Withdrawn { question },
        Name::Dispute => {
            QuestionEvent::Disputed { question, why: stored.text(), cites: stored.cites.clone() }
        }
        _ => return None,
    };
    Some(event.into())
}
