//! The stored form of the events about who takes part.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, TeamEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("member.joined", "MemberJoined"),
    Kind::new("command.handed_over", "CommandHandedOver"),
    Kind::new("solo.ended", "SoloEnded"),
    Kind::new("stream.opened", "StreamOpened"),
    Kind::new("stream.owned", "StreamOwned"),
    Kind::new("role.assigned", "RoleAssigned"),
    Kind::new("solo.started", "SoloStarted"),
];

pub(super) fn encode(event: &TeamEvent) -> Form {
    match event {
        TeamEvent::MemberJoined { .. } => Form::Kind("member.joined"),
        TeamEvent::CommandHandedOver { .. } => Form::Kind("command.handed_over"),
        TeamEvent::SoloEnded { .. } => Form::Kind("solo.ended"),
        TeamEvent::StreamOpened { .. } => Form::Kind("stream.opened"),
        TeamEvent::StreamOwned { .. } => Form::Kind("stream.owned"),
        TeamEvent::RoleAssigned { .. } => Form::Kind("role.assigned"),
        TeamEvent::SoloStarted { .. } => Form::Kind("solo.started"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
