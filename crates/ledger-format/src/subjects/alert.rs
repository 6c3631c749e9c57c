//! The stored form of the events about alerts.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{AlertEvent, Event};

pub(super) const KINDS: &[Kind] = &[];

pub(super) fn encode(event: &AlertEvent) -> Form {
    match *event {}
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
