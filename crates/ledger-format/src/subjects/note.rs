//! The stored form of the events about the note.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, NoteEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("pass.started", "PassStarted"),
    Kind::new("pass.ended", "PassEnded"),
    Kind::new("impact.written", "ImpactWritten"),
    Kind::new("stand.written", "StatusWritten"),
    Kind::new("paragraph.written", "ParagraphWritten"),
    Kind::new("paragraph.revised", "ParagraphRevised"),
];

pub(super) fn encode(event: &NoteEvent) -> Form {
    match event {
        NoteEvent::PassStarted { .. } => Form::Kind("pass.started"),
        NoteEvent::PassEnded { .. } => Form::Kind("pass.ended"),
        NoteEvent::ImpactWritten { .. } => Form::Kind("impact.written"),
        NoteEvent::StatusWritten { .. } => Form::Kind("stand.written"),
        NoteEvent::ParagraphWritten { .. } => Form::Kind("paragraph.written"),
        NoteEvent::ParagraphRevised { .. } => Form::Kind("paragraph.revised"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
