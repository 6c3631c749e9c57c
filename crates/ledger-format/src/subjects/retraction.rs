//! The stored form of the events about retractions and reaffirmations.

use super::stored_forms;
use crate::attribute::Stored;
use ledger::model::event::{Event, RetractionEvent};

stored_forms! {
    RetractionEvent
    kinds {
        Retracted => "claim.retracted",
        Affirmed => "claims.affirmed",
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
