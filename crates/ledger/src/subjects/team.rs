//! Who takes part: members, streams and solo mode.

use crate::access::invitations::Invitations;
use crate::access::stream_requests::StreamRequest;
use crate::id::{ActorId, StreamKey};
use crate::model::event::Role;
use crate::model::state::{Question, Stamp, State, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, row};
use crate::replay::apply::{Touched, incident_mut, not_found};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub mod joining;
pub(crate) mod members;
pub(crate) mod stream_request;
pub(crate) mod streams;

const DISMISSED_STREAMS: &str = "list of dismissed streams";
const REQUEST: &str = "request for a stream";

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
    /// Follows [`Self::SoloStarted`] if a query has started [solo mode](crate::access::solo).
    SoloStartedByQuery {
        /// The coordinator before the query, if that was someone else.
        replaced: Option<ActorId>,
    },
    /// The agents of these streams may stop. The list replaces the previous one.
    StreamsDismissed {
        streams: Vec<StreamKey>,
    },
    /// A member asked for a stream, or the coordinator declined that.
    StreamRequestChanged {
        /// `None` if a redaction has damaged it.
        request: Option<StreamRequest>,
    },
    InvitationsChanged {
        invitations: Invitations,
    },
    /// The author is the [own agent](crate::access::agents) of `owner`.
    AgentJoined {
        owner: ActorId,
    },
    /// The author set the status for the [absent](crate::access::absence) coordinator.
    StoodIn {
        coordinator: ActorId,
    },
    /// Precedes a write of the coordinator whose author and time the state does not keep.
    CoordinatorActive {},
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
pub struct Team {
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) solo_start: Option<SoloStart>,
    #[serde(skip_serializing_if = "is_default")]
    dismissal: Option<Dismissal>,
    /// Each has the event that made or declined it. The oldest is first.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) stream_requests: Vec<(StreamRequest, Stamp)>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) invitations: Invitations,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) own_agents: Vec<OwnAgent>,
    /// The latest of each member.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) stand_ins: Vec<StandIn>,
}

impl Team {
    fn forget_request(&mut self, stream: &StreamKey, member: &ActorId) {
        self.stream_requests.retain(|(old, _)| old.stream != *stream || old.member != *member);
    }
}

/// The latest query that started solo mode.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SoloStart {
    pub stamp: Stamp,
    /// The coordinator before the query, if that was someone else.
    pub replaced: Option<ActorId>,
}

/// The streams whose agents were told to stop at event `seq`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Dismissal {
    seq: u64,
    streams: Vec<StreamKey>,
}

/// An agent that has joined for its owner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnAgent {
    pub agent: ActorId,
    pub owner: ActorId,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StandIn {
    pub stamp: Stamp,
    pub coordinator: ActorId,
}

impl State {
    /// Whether the stream's agent was told to stop, and has not been asked anything since.
    pub fn is_dismissed(&self, stream: &StreamKey) -> bool {
        self.team.dismissal.as_ref().is_some_and(|dismissal| {
            let mut questions = self
                .questions
                .values()
                .filter(|asked| asked.stream == *stream && self.find_assignment(asked).is_none());
            let last_asked = |question: &Question| {
                self.dispute(question.id).map_or(question.asked.seq, |dispute| dispute.stamp.seq)
            };
            dismissal.streams.contains(stream)
                && questions.all(|question| last_asked(question) < dismissal.seq)
        })
    }
}

impl TeamEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        let record = |label| Synopsis::default().setting(label, true).unprinted();
        match self {
            Self::MemberJoined { .. } | Self::SoloStarted {} | Self::SoloEnded {} => {
                Synopsis::default().unprinted()
            }
            Self::StreamOpened { name, .. } => Synopsis::default().searching(name).unprinted(),
            Self::StreamOwned { stream, owner } => {
                let synopsis =
                    Synopsis::default().replacing_unquoted("owner").held_by(stream).unprinted();
                match owner {
                    Some(owner) => {
                        synopsis.setting(REQUEST, false).keyed(name_request(stream, owner))
                    }
                    None => synopsis,
                }
            }
            Self::RoleAssigned { member, .. } => {
                Synopsis::default().replacing_unquoted("role").held_by(&member.0).unprinted()
            }
            Self::CommandHandedOver { .. } => Synopsis::default(),
            Self::SoloStartedByQuery { .. } => record("start of solo mode"),
            Self::StreamsDismissed { streams } => {
                Synopsis::default().editing(DISMISSED_STREAMS, join_keys(streams))
            }
            Self::StreamRequestChanged { request: Some(request) } => {
                record(label_request(request)).keyed(name_request(&request.stream, &request.member))
            }
            Self::StreamRequestChanged { request: None } => Synopsis::default().unprinted(),
            Self::InvitationsChanged { .. } => record("list of invitations"),
            Self::AgentJoined { .. } => record("owner of an agent").per_author(),
            Self::StoodIn { .. } => record("stand-in").per_author(),
            Self::CoordinatorActive {} => record("activity of the coordinator"),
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
            Self::StreamsDismissed { streams } if streams.is_empty() => {
                field_row(None, DISMISSED_STREAMS, "")
            }
            Self::StreamsDismissed { streams } => {
                row(None, "agents dismissed", &join_keys(streams))
            }
            Self::StreamRequestChanged { request } => {
                let request = request.as_ref()?;
                let name = wording.person(&request.member);
                row(None, format!("{}: {name}", label_request(request)), &request.stream.0)
            }
            Self::StoodIn { coordinator } => {
                row(None, format!("stood in for {}", wording.person(coordinator)), "")
            }
            Self::SoloStartedByQuery { .. }
            | Self::InvitationsChanged { .. }
            | Self::AgentJoined { .. }
            | Self::CoordinatorActive {} => None,
        }
    }
}

fn join_keys(streams: &[StreamKey]) -> String {
    streams.iter().map(|key| key.0.as_str()).collect::<Vec<_>>().join(" ")
}

fn label_request(request: &StreamRequest) -> &'static str {
    if request.is_declined { "declined request for a stream" } else { REQUEST }
}

fn name_request(stream: &StreamKey, member: &ActorId) -> String {
    format!("request of {member} for {stream}")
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
            if let Some(owner) = owner {
                Arc::make_mut(&mut state.team).forget_request(stream, owner);
            }
            Ok(Touched::STREAMS)
        }
        TeamEvent::SoloStartedByQuery { replaced } => {
            let start = SoloStart { stamp: stamp.clone(), replaced: replaced.clone() };
            Arc::make_mut(&mut state.team).solo_start = Some(start);
            Ok(Touched::ALL)
        }
        TeamEvent::StreamsDismissed { streams } => {
            let dismissal = Dismissal { seq: stamp.seq, streams: streams.clone() };
            Arc::make_mut(&mut state.team).dismissal = Some(dismissal);
            Ok(Touched::ALL)
        }
        TeamEvent::StreamRequestChanged { request } => {
            if let Some(request) = request {
                let team = Arc::make_mut(&mut state.team);
                team.forget_request(&request.stream, &request.member);
                team.stream_requests.push((request.clone(), stamp.clone()));
            }
            Ok(Touched::ALL)
        }
        TeamEvent::InvitationsChanged { invitations } => {
            Arc::make_mut(&mut state.team).invitations.clone_from(invitations);
            Ok(Touched::ALL)
        }
        TeamEvent::AgentJoined { owner } => {
            let agents = &mut Arc::make_mut(&mut state.team).own_agents;
            agents.retain(|joined| joined.agent != stamp.by);
            agents.push(OwnAgent { agent: stamp.by.clone(), owner: owner.clone() });
            Ok(Touched::ALL)
        }
        TeamEvent::StoodIn { coordinator } => {
            let stand_ins = &mut Arc::make_mut(&mut state.team).stand_ins;
            stand_ins.retain(|earlier| earlier.stamp.by != stamp.by);
            stand_ins.push(StandIn { stamp: stamp.clone(), coordinator: coordinator.clone() });
            Ok(Touched::ALL)
        }
        // The state's index of field writes keeps its time.
        TeamEvent::CoordinatorActive {} => Ok(Touched::HEADER),
    }
}
