//! The stored form of the events about questions and their answers.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::id::AnyId;
use ledger::model::event::{Event, QuestionEvent};

stored_forms! {
    QuestionEvent
    kinds {
        Asked => "question.asked",
        Seen => "question.seen",
        Taken => "question.taken",
        Reassigned => "question.reassigned",
        Assigned => "question.assigned",
        Answered => "question.answered",
        Closed => "question.closed",
    }
    attributes {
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
