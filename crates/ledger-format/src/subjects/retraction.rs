//! The stored form of the events about retractions and reaffirmations.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, RetractionEvent};

pub(super) const KINDS: &[Kind] =
    &[Kind::new("claim.retracted", "Retracted"), Kind::new("claims.affirmed", "Affirmed")];

pub(super) fn encode(event: &RetractionEvent) -> Form {
    match event {
        RetractionEvent::Retracted { .. } => Form::Kind("claim.retracted"),
        RetractionEvent::Affirmed { .. } => Form::Kind("claims.affirmed"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
