//! The stored form of the events about timeline entries and milestones.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, TimelineEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("moment.added", "Added"),
    Kind::new("moment.corrected", "Corrected"),
    Kind::new("milestone.named", "MilestoneNamed"),
];

pub(super) fn encode(event: &TimelineEvent) -> Form {
    match event {
        TimelineEvent::Added { .. } => Form::Kind("moment.added"),
        TimelineEvent::Corrected { .. } => Form::Kind("moment.corrected"),
        TimelineEvent::MilestoneNamed { .. } => Form::Kind("milestone.named"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
