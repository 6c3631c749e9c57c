//! The stored form of the events about the post-mortem and its follow-ups.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, ReportEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("thing.pinned", "ItemPinned"),
    Kind::new("part.written", "PartWritten"),
    Kind::new("follow_up.recorded", "FollowUpRecorded"),
    Kind::new("follow_up.assigned", "FollowUpAssigned"),
    Kind::new("follow_up.closed", "FollowUpClosed"),
    Kind::new("alias.set", "AliasSet"),
    Kind::new("post_mortem.published", "Published"),
    Kind::new("post_mortem.signed", "Signed"),
];

pub(super) fn encode(event: &ReportEvent) -> Form {
    match event {
        ReportEvent::ItemPinned { .. } => Form::Kind("thing.pinned"),
        ReportEvent::PartWritten { .. } => Form::Kind("part.written"),
        ReportEvent::FollowUpRecorded { .. } => Form::Kind("follow_up.recorded"),
        ReportEvent::FollowUpAssigned { .. } => Form::Kind("follow_up.assigned"),
        ReportEvent::FollowUpClosed { .. } => Form::Kind("follow_up.closed"),
        ReportEvent::AliasSet { .. } => Form::Kind("alias.set"),
        ReportEvent::Published { .. } => Form::Kind("post_mortem.published"),
        ReportEvent::Signed { .. } => Form::Kind("post_mortem.signed"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
