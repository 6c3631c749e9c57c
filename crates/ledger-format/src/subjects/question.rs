//! The stored form of the events about questions and their answers.

use super::{Form, Kind};
use crate::attribute::Stored;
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
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
