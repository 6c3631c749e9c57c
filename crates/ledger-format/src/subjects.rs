//! Translates between `attribute.set` and the events of each subject.

mod action;
mod alert;
mod evidence;
mod finding;
mod hypothesis;
mod incident;
mod item;
mod note;
mod question;
mod report;
mod retraction;
mod team;
mod timeline;

use crate::attribute::Stored;
use ledger::model::event::Event;

/// `None` if no subject has this attribute for this item.
pub(crate) fn decode(stored: &Stored) -> Option<Event> {
    let decoders = [
        action::decode,
        alert::decode,
        evidence::decode,
        finding::decode,
        hypothesis::decode,
        incident::decode,
        item::decode,
        note::decode,
        question::decode,
        report::decode,
        retraction::decode,
        team::decode,
        timeline::decode,
    ];
    decoders.iter().find_map(|decode| decode(stored))
}

/// `None` if the event has a kind of its own.
pub(crate) fn encode(event: &Event) -> Option<Stored> {
    let encoders = [
        action::encode,
        alert::encode,
        evidence::encode,
        finding::encode,
        hypothesis::encode,
        incident::encode,
        item::encode,
        note::encode,
        question::encode,
        report::encode,
        retraction::encode,
        team::encode,
        timeline::encode,
    ];
    encoders.iter().find_map(|encode| encode(event))
}
