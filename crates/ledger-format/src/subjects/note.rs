//! The stored form of the events about the note.

use super::stored_forms;
use crate::attribute::Stored;
use ledger::model::event::{Event, NoteEvent};

stored_forms! {
    NoteEvent
    kinds {
        PassStarted => "pass.started",
        PassEnded => "pass.ended",
        ImpactWritten => "impact.written",
        StatusWritten => "stand.written",
        ParagraphWritten => "paragraph.written",
        ParagraphRevised => "paragraph.revised",
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
