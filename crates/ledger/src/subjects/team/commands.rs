//! The commands about who takes part: members, streams and solo mode.

use super::{members, stream_request, streams};
use crate::access::authorization::{EDITING_INCIDENT, Rule};
use crate::decide::{Context, Decision};
use crate::id::{ActorId, StreamKey};
use crate::model::command::NewStream;
use crate::model::event::Role;
use crate::model::refusal::Refusal;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TeamCommand {
    /// Adds the actor as a member, with a role that their account or link allows.
    Join {
        role: Role,
    },
    /// Leaves solo mode. The coordinator's streams go to `streams_to` or become unowned.
    EndSolo {
        streams_to: Option<ActorId>,
    },
    OpenStream(NewStream),
    /// Sets or clears the owner of a stream.
    OwnStream {
        stream: StreamKey,
        owner: Option<ActorId>,
    },
    Stream(StreamCommand),
    /// Adds a member or changes their role. `None` removes them.
    SetMember {
        member: ActorId,
        role: Option<Role>,
    },
    /// Makes `to` the coordinator. Their source streams go to `streams_to` or become unowned.
    HandOver {
        to: ActorId,
        streams_to: Option<ActorId>,
    },
    /// Lets a coordinator without investigators run queries.
    StartSolo,
}

/// Says who works on a stream.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StreamCommand {
    /// Asks the coordinator to make the actor its owner.
    Request {
        stream: StreamKey,
    },
    DeclineRequest {
        stream: StreamKey,
        member: ActorId,
    },
    /// Lets the agents of these streams stop.
    Dismiss {
        streams: Vec<StreamKey>,
    },
}

impl TeamCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Join { role } => Rule::Join(*role),
            Self::SetMember { .. }
            | Self::HandOver { .. }
            | Self::StartSolo
            | Self::EndSolo { .. }
            | Self::Stream(StreamCommand::DeclineRequest { .. }) => Rule::Coordinate,
            Self::Stream(StreamCommand::Dismiss { .. }) => Rule::Direct,
            Self::OpenStream(stream) => Rule::OpenStream(stream),
            Self::OwnStream { stream, owner } => Rule::OwnStream(stream, owner.as_ref()),
            Self::Stream(StreamCommand::Request { .. }) => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Join { .. } => "joining the incident".to_owned(),
            Self::HandOver { .. } => "handing over command".to_owned(),
            Self::Stream(_) => EDITING_INCIDENT.to_owned(),
            Self::SetMember { role: Some(_), .. } => "assigning a role".to_owned(),
            Self::SetMember { role: None, .. } => "removing a member".to_owned(),
            Self::StartSolo => "starting solo mode".to_owned(),
            Self::EndSolo { .. } => "ending solo mode".to_owned(),
            Self::OpenStream(stream) => format!("opening the stream \"{}\"", stream.name),
            Self::OwnStream { stream, .. } => format!("giving stream {stream} an owner"),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::Join { .. }
            | Self::OwnStream { .. }
            | Self::Stream(..)
            | Self::SetMember { .. }
            | Self::HandOver { .. } => true,
            Self::EndSolo { .. } | Self::OpenStream(..) | Self::StartSolo => false,
        }
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &TeamCommand) -> Result<Decision, Refusal> {
    match command {
        TeamCommand::Join { role } => streams::join(context, *role),
        TeamCommand::HandOver { to, streams_to } => {
            members::transfer_command(context, to, streams_to.as_ref())
        }
        TeamCommand::SetMember { member, role } => members::set_member(context, member, *role),
        TeamCommand::StartSolo => members::start_solo(context),
        TeamCommand::Stream(StreamCommand::Request { stream }) => {
            stream_request::request(context, stream)
        }
        TeamCommand::Stream(StreamCommand::DeclineRequest { stream, member }) => {
            stream_request::decline(context, stream, member)
        }
        TeamCommand::Stream(StreamCommand::Dismiss { streams }) => {
            streams::dismiss(context, streams)
        }
        TeamCommand::EndSolo { streams_to } => streams::end_solo(context, streams_to.as_ref()),
        TeamCommand::OpenStream(stream) => streams::open_stream(context, stream),
        TeamCommand::OwnStream { stream, owner } => {
            streams::own_stream(context, stream, owner.as_ref())
        }
    }
}
