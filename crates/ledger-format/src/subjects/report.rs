//! The attributes of the report.

use crate::attribute::Stored;
use ledger::model::event::Event;

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}

pub(super) fn encode(_event: &Event) -> Option<Stored> {
    None
}
