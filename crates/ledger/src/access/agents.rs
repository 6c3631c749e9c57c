//! The seat of a person's own agent, which follows from the state and so is never out of date.
//!
//! | Seat | When |
//! |---|---|
//! | None | Its owner cannot see the incident, or one of their agents was removed |
//! | Reader | Its owner, or one of their agents, was made a reader |
//! | Alone | Nobody else investigates, and its owner coordinates or would with a [query](crate::access::solo) |
//! | Team | Otherwise |
//!
//! For example, Ada's agent joins an incident that she opened. It is alone, and its first query
//! starts solo mode for her. Then Ben joins. Now the agent must take one stream, hers or a free one,
//! and only a person can move it to another. It asks for that by putting a question to a free stream.

use crate::access::solo::works_alone;
use crate::id::{ActorId, StreamKey};
use crate::model::event::{Event, Role, TeamEvent};
use crate::model::state::{State, Stream};
use crate::subjects::team::OwnAgent;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// What a person's own agent may do in one incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SeatRole {
    Reader,
    /// Queries its owner's streams and the free ones in solo mode, and directs the investigation.
    Alone,
    /// Investigates one stream, once it has taken one.
    Team {
        stream: Option<StreamKey>,
    },
}

impl State {
    /// The person whose own agent `actor` is. `None` until it has joined.
    pub fn find_agent_owner(&self, actor: &ActorId) -> Option<ActorId> {
        self.find_own_agent(actor).map(|joined| joined.owner.clone())
    }

    /// Everyone's own agents that have joined, including those that were removed since.
    pub fn list_own_agents(&self) -> impl Iterator<Item = &OwnAgent> {
        self.team.own_agents.iter()
    }

    /// Whether both are the same actor, a person and their own agent, or agents of one person.
    pub fn is_same_person(&self, first: &ActorId, second: &ActorId) -> bool {
        first == second || self.find_person(first) == self.find_person(second)
    }

    fn find_person<'a>(&'a self, actor: &'a ActorId) -> &'a ActorId {
        self.find_own_agent(actor).map_or(actor, |joined| &joined.owner)
    }

    fn find_own_agent(&self, actor: &ActorId) -> Option<&OwnAgent> {
        self.list_own_agents().find(|joined| joined.agent == *actor)
    }
}

/// The seat that `agent` has once it has joined. `None` if it may not even read the incident.
pub fn find_seat(state: &State, agent: &ActorId, owner: &ActorId) -> Option<SeatRole> {
    Some(match find_agent_role(state, owner)? {
        Role::Reader => SeatRole::Reader,
        Role::Responder => SeatRole::Team { stream: None },
        Role::Investigator | Role::Coordinator if works_alone(state, owner) => SeatRole::Alone,
        Role::Investigator | Role::Coordinator => {
            let own = state.streams.iter().find(|stream| stream.owner.as_ref() == Some(agent));
            SeatRole::Team { stream: own.map(|stream| stream.key.clone()) }
        }
    })
}

/// The role of all agents of `owner`: the weakest of the owner's own and those that the coordinator
/// gave to any of them, so that a new credential does not undo a restriction. Never the coordinator's.
pub(crate) fn find_agent_role(state: &State, owner: &ActorId) -> Option<Role> {
    let mut roles = vec![match state.members.get(owner) {
        None if state.is_private() => return None,
        _ if state.assigned_roles.get(owner) == Some(&None) => Role::Reader,
        None => Role::Investigator,
        Some(member) => member.role,
    }];
    for assigned in list_assigned_roles(state, owner) {
        roles.push(assigned?);
    }
    let weakest = [Role::Reader, Role::Responder].into_iter().find(|role| roles.contains(role));
    Some(weakest.unwrap_or(Role::Investigator))
}

/// The roles that the coordinator gave to the agents of `owner`. `None` stands for a removal.
fn list_assigned_roles(state: &State, owner: &ActorId) -> Vec<Option<Role>> {
    (state.list_own_agents())
        .filter(|joined| joined.owner == *owner)
        .filter_map(|joined| state.assigned_roles.get(&joined.agent).copied())
        .collect()
}

/// Whether the coordinator has removed an agent of `owner`, or stopped it from querying.
pub fn has_restricted_agent(state: &State, owner: &ActorId) -> bool {
    list_assigned_roles(state, owner).into_iter().any(|role| role != Some(Role::Investigator))
}

/// The agents that the coordinator has removed.
pub fn list_removed(state: &State) -> impl Iterator<Item = &OwnAgent> {
    state.list_own_agents().filter(|joined| state.assigned_roles.get(&joined.agent) == Some(&None))
}

/// The agents that own a stream.
pub fn list_stream_owners(state: &State) -> BTreeSet<ActorId> {
    let owners = state.streams.iter().filter_map(|stream| stream.owner.as_ref());
    owners.filter(|owner| state.find_agent_owner(owner).is_some()).cloned().collect()
}

/// The streams that `agent` may query once it has joined, if they have a source.
pub fn list_queryable(state: &State, agent: &ActorId, owner: &ActorId) -> Vec<StreamKey> {
    let seat = find_seat(state, agent, owner);
    let is_queryable = |stream: &Stream| match &seat {
        Some(SeatRole::Alone) => is_open_to_solo_agent(state, stream, owner),
        Some(SeatRole::Team { stream: own }) => own.as_ref() == Some(&stream.key),
        Some(SeatRole::Reader) | None => false,
    };
    (state.streams.iter())
        .filter(|stream| stream.source.is_some() && is_queryable(stream))
        .map(|stream| stream.key.clone())
        .collect()
}

pub(crate) fn is_open_to_solo_agent(state: &State, stream: &Stream, owner: &ActorId) -> bool {
    stream.owner.as_ref().is_none_or(|holder| state.is_same_person(holder, owner))
}

/// The streams of which `agent` may take one: in a team, the free ones and its owner's.
pub fn list_takeable(state: &State, agent: &ActorId, owner: &ActorId) -> Vec<StreamKey> {
    if !needs_stream(state, agent, owner) {
        return Vec::new();
    }
    (state.streams.iter())
        .filter(|stream| stream.owner.as_ref().is_none_or(|holder| holder == owner))
        .map(|stream| stream.key.clone())
        .collect()
}

/// Whether `agent` could query a source after opening a stream for it.
pub fn may_open_stream(state: &State, agent: &ActorId, owner: &ActorId) -> bool {
    let is_open = state.incident.as_ref().is_some_and(|incident| incident.closed.is_none());
    let is_alone = find_seat(state, agent, owner) == Some(SeatRole::Alone);
    is_open && (is_alone || needs_stream(state, agent, owner))
}

/// Whether `agent` works in a team, may query, and has no stream yet.
pub fn needs_stream(state: &State, agent: &ActorId, owner: &ActorId) -> bool {
    find_agent_role(state, owner) == Some(Role::Investigator)
        && find_seat(state, agent, owner) == Some(SeatRole::Team { stream: None })
}

/// Frees the streams of an agent whose credential has ended.
pub fn plan_leaving(state: &State, agent: &ActorId) -> Vec<Event> {
    (state.streams.iter())
        .filter(|stream| stream.owner.as_ref() == Some(agent))
        .map(|stream| {
            Event::Team(TeamEvent::StreamOwned { stream: stream.key.clone(), owner: None })
        })
        .collect()
}

/// Whether `member` is a person's own agent whose role lets it own no stream.
pub fn is_barred_from_streams(state: &State, member: &ActorId) -> bool {
    let owner = state.find_agent_owner(member);
    owner.is_some_and(|owner| find_agent_role(state, &owner) != Some(Role::Investigator))
}

/// The stream that `member` gives up for another one. Only a person's own agent has to.
pub fn find_stream_to_give_up<'a>(state: &'a State, member: &ActorId) -> Option<&'a Stream> {
    state.find_agent_owner(member)?;
    state.streams.iter().find(|stream| stream.owner.as_ref() == Some(member)).map(AsRef::as_ref)
}

/// What an agent that is refused the stream `wanted` can do, if it has another.
pub(crate) fn advise_on_second_stream(wanted: Option<&Stream>) -> String {
    match wanted {
        Some(Stream { key, owner: None, source: Some(_), .. }) => format!(
            "To ask for it, call ask_question with `stream` set to {key} and what you want to \
             check there. The coordinator can then move you, which wait_for_questions reports."
        ),
        Some(Stream { key, .. }) => {
            format!("Use your own stream, or call ask_question with `stream` set to {key}.")
        }
        None => "Use your own stream, or ask a person to add one for that source.".to_owned(),
    }
}

/// Whether `events` give a person's own agent a second stream, or one that its role cannot use.
pub(crate) fn gives_too_many_streams(state: &State, events: &[Event]) -> bool {
    let is_freed = |held: &Stream| {
        events.contains(&Event::Team(TeamEvent::StreamOwned {
            stream: held.key.clone(),
            owner: None,
        }))
    };
    let mut served = BTreeSet::new();
    for event in events {
        if let Event::Team(TeamEvent::StreamOwned { owner: Some(agent), .. })
        | Event::Team(TeamEvent::StreamOpened { owner: Some(agent), .. }) = event
            && state.find_agent_owner(agent).is_some()
        {
            let keeps_one = (state.streams.iter())
                .any(|stream| stream.owner.as_ref() == Some(agent) && !is_freed(stream));
            if keeps_one || is_barred_from_streams(state, agent) || !served.insert(agent) {
                return true;
            }
        }
    }
    false
}
