//! Who takes part: members, streams and solo mode.

use crate::access::stream_requests::name_request;
use crate::id::{ActorId, StreamKey};
use crate::model::event::{Attribute, Role};
use crate::model::state::{Question, Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, row};
use crate::replay::apply::{Touched, incident_mut, not_found};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub mod joining;
pub(crate) mod members;
pub(crate) mod stream_request;
pub(crate) mod streams;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum TeamEvent {
    MemberJoined {
        member: ActorId,
        role: Role,
        /// Joined through a link, so the display name is unverified.
        by_link: bool,
    },
    /// The coordinator changed. The previous coordinator becomes an investigator.
    CommandHandedOver {
        from: ActorId,
        to: ActorId,
    },
    /// Solo mode ended, so the coordinator can no longer run queries.
    SoloEnded {},
    /// A stream: one evidence source with one owner.
    StreamOpened {
        stream: StreamKey,
        name: String,
        /// Name of a configured source. `None` for manual evidence such as statements, code or
        /// dumps.
        source: Option<String>,
        owner: Option<ActorId>,
    },
    /// The owner of a stream was set or cleared.
    StreamOwned {
        stream: StreamKey,
        owner: Option<ActorId>,
    },
    /// The coordinator set a member's role, or removed the member if `role` is `None`.
    RoleAssigned {
        member: ActorId,
        role: Option<Role>,
    },
    SoloStarted {},
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub role: Role,
    /// Joined through a link.
    pub by_link: bool,
    pub since: Micros,
}

/// A line of investigation with at most one source and one owner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stream {
    pub key: StreamKey,
    pub name: String,
    /// Name of a configured source.
    pub source: Option<String>,
    pub owner: Option<ActorId>,
    pub opened: Stamp,
}

/// What is known about the team, besides its members and streams.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Team {}

impl State {
    /// Whether the stream's agent was told to stop, and has not been asked anything since.
    pub fn is_dismissed(&self, stream: &StreamKey) -> bool {
        self.authored_attribute(None, Attribute::DismissedStreams).is_some_and(|dismissal| {
            let mut questions = self.questions.values().filter(|asked| asked.stream == *stream);
            let last_asked = |question: &Question| {
                self.dispute(question.id).map_or(question.asked.seq, |dispute| dispute.stamp.seq)
            };
            dismissal.text.split_whitespace().any(|key| key == stream.0)
                && questions.all(|question| last_asked(question) < dismissal.stamp.seq)
        })
    }
}

impl TeamEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::MemberJoined { .. } | Self::SoloStarted {} | Self::SoloEnded {} => {
                Synopsis::default().unprinted()
            }
            Self::StreamOpened { name, .. } => Synopsis::default().searching(name).unprinted(),
            Self::StreamOwned { stream, .. } => {
                Synopsis::default().replacing_unquoted("owner").held_by(stream).unprinted()
            }
            Self::RoleAssigned { member, .. } => {
                Synopsis::default().replacing_unquoted("role").held_by(&member.0).unprinted()
            }
            Self::CommandHandedOver { .. } => Synopsis::default(),
        }
    }

    pub(crate) fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::MemberJoined { role, .. } => {
                let label = match role {
                    Role::Coordinator => "coordinates",
                    Role::Investigator => "investigates",
                    Role::Responder => "responds",
                    Role::Reader => "reads",
                };
                row(None, label, "")
            }
            Self::StreamOpened { name, .. } => row(None, "stream opened", name),
            Self::CommandHandedOver { from, to } => row(
                None,
                "coordinator changed",
                &format!("{} to {}", wording.person(from), wording.person(to)),
            ),
            Self::SoloEnded {} => row(None, "solo mode ended", ""),
            Self::StreamOwned { stream, owner } => row(
                None,
                "stream has a new owner",
                &format!(
                    "{}: {}",
                    wording.stream(stream),
                    owner
                        .as_ref()
                        .map_or_else(|| "nobody".to_owned(), |owner| wording.person(owner))
                ),
            ),
            Self::RoleAssigned { member, role } => row(
                None,
                if role.is_some() { "role assigned" } else { "member removed" },
                &wording.person(member),
            ),
            Self::SoloStarted {} => row(None, "solo mode started", ""),
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &TeamEvent,
) -> Result<Touched, String> {
    match event {
        TeamEvent::SoloStarted {} => {
            incident_mut(state)?.solo = true;
            Ok(Touched::HEADER)
        }
        TeamEvent::SoloEnded {} => {
            let incident = incident_mut(state)?;
            incident.solo = false;
            incident.solo_ended = Some(stamp.clone());
            Ok(Touched::HEADER)
        }
        TeamEvent::MemberJoined { member, role, by_link } => {
            let since = state.members.get(member).map_or(stamp.at, |existing| existing.since);
            state.members.insert(member.clone(), Member { role: *role, by_link: *by_link, since });
            if *role == Role::Coordinator
                && let Some(incident) = &mut state.incident
            {
                Arc::make_mut(incident).coordinator = member.clone();
            }
            Ok(Touched::HEADER)
        }
        TeamEvent::CommandHandedOver { from, to } => {
            incident_mut(state)?.coordinator = to.clone();
            for (member, role) in [(from, Role::Investigator), (to, Role::Coordinator)] {
                let entry = state.members.entry(member.clone());
                entry.or_insert(Member { role, by_link: false, since: stamp.at }).role = role;
                if let Some(assigned) = state.assigned_roles.get_mut(member) {
                    *assigned = Some(role);
                }
            }
            Ok(Touched::HEADER)
        }
        TeamEvent::RoleAssigned { member, role } => {
            let previous = state.members.remove(member);
            if let Some(role) = *role {
                let (by_link, since) =
                    previous.map_or((false, stamp.at), |known| (known.by_link, known.since));
                state.members.insert(member.clone(), Member { role, by_link, since });
            }
            state.assigned_roles.insert(member.clone(), *role);
            Ok(Touched::ALL)
        }
        TeamEvent::StreamOpened { stream, name, source, owner } => {
            if state.stream(stream).is_some() {
                return Err(format!("the stream {stream} is open already"));
            }
            state.streams.push(Arc::new(Stream {
                key: stream.clone(),
                name: name.clone(),
                source: source.clone(),
                owner: owner.clone(),
                opened: stamp.clone(),
            }));
            Ok(Touched::STREAMS)
        }
        TeamEvent::StreamOwned { stream, owner } => {
            let found = state
                .streams
                .iter_mut()
                .find(|existing| existing.key == *stream)
                .ok_or_else(|| not_found(stream))?;
            Arc::make_mut(found).owner.clone_from(owner);
            if let Some(granted) = owner.as_ref().map(|owner| name_request(stream, owner)) {
                state
                    .attributes
                    .retain(|(name, old)| !name.is_about_stream_request() || old.text != granted);
            }
            Ok(Touched::STREAMS)
        }
    }
}
