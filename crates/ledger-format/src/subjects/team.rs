//! The stored form of the events about who takes part.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::access::stream_requests::StreamRequest;
use ledger::id::{ActorId, StreamKey};
use ledger::model::event::{Event, TeamEvent};
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
struct SoloStart {
    replaced: Option<ActorId>,
}

stored_forms! {
    TeamEvent
    kinds {
        MemberJoined => "member.joined",
        CommandHandedOver => "command.handed_over",
        SoloEnded => "solo.ended",
        StreamOpened => "stream.opened",
        StreamOwned => "stream.owned",
        RoleAssigned => "role.assigned",
        SoloStarted => "solo.started",
    }
    attributes {
        TeamEvent::SoloStartedByQuery { replaced } => {
            Stored::from_json(Name::SoloStart, &SoloStart { replaced: replaced.clone() }).into()
        }
        TeamEvent::StreamsDismissed { streams } => {
            Stored::from_words(Name::DismissedStreams, streams).into()
        }
        TeamEvent::StreamRequestChanged { request } => request
            .as_ref()
            .map_or_else(|| Stored::cleared(Name::StreamRequest), write_request)
            .into(),
        TeamEvent::InvitationsChanged { invitations } => {
            Stored::from_json(Name::Invitations, invitations).into()
        }
        TeamEvent::AgentJoined { owner } => Stored::from_text(Name::AgentOwner, owner).into(),
        TeamEvent::StoodIn { coordinator } => Stored::from_text(Name::StandIn, coordinator).into(),
        TeamEvent::CoordinatorActive {} => Stored::from_flag(Name::CoordinatorActive, true).into(),
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    if stored.item.is_some() {
        return None;
    }
    let event = match stored.name {
        Name::SoloStart if !stored.is_cleared() => {
            let replaced = stored.json::<SoloStart>().and_then(|start| start.replaced);
            TeamEvent::SoloStartedByQuery { replaced }
        }
        Name::DismissedStreams => {
            let streams = stored.text().split_whitespace().map(StreamKey::from).collect();
            TeamEvent::StreamsDismissed { streams }
        }
        Name::StreamRequest | Name::DeclinedStreamRequest => {
            TeamEvent::StreamRequestChanged { request: read_request(stored) }
        }
        Name::Invitations => {
            TeamEvent::InvitationsChanged { invitations: stored.json().unwrap_or_default() }
        }
        Name::AgentOwner => TeamEvent::AgentJoined { owner: ActorId(stored.optional_text()?) },
        Name::StandIn => TeamEvent::StoodIn { coordinator: ActorId(stored.optional_text()?) },
        Name::CoordinatorActive if stored.flag() => TeamEvent::CoordinatorActive {},
        _ => return None,
    };
    Some(event.into())
}

/// A request and its refusal have the same value, such as `metrics:ben`.
fn write_request(request: &StreamRequest) -> Stored {
    let name = if request.is_declined { Name::DeclinedStreamRequest } else { Name::StreamRequest };
    Stored::from_text(name, format!("{}:{}", request.stream, request.member))
}

fn read_request(stored: &Stored) -> Option<StreamRequest> {
    stored.read_with(|text| {
        let (stream, member) = text.split_once(':')?;
        let is_declined = stored.name == Name::DeclinedStreamRequest;
        Some(StreamRequest { stream: stream.into(), member: member.into(), is_declined })
    })
}
