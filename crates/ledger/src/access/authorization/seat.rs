//! What the [seat](crate::access::agents) of a person's own agent adds to the rules of its role.

use super::{AccessLevel, Act, describe_act};
use crate::access::agents::{SeatRole, advise_on_second_stream, find_agent_role, find_seat};
use crate::id::{ActorId, StreamKey};
use crate::model::actor::{Actor, AuthMethod};
use crate::model::command::{Command, EvidenceCommand, FindingCommand, TeamCommand};
use crate::model::event::Role;
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::State;

pub(super) struct Seat {
    owner: ActorId,
    /// `None` if it has lost all access.
    role: Option<SeatRole>,
}

impl Seat {
    /// `None` unless `actor` has joined as a person's own agent.
    pub(super) fn of(state: &State, actor: &Actor) -> Option<Self> {
        if !matches!(actor.via, AuthMethod::Link { .. } | AuthMethod::Upload { .. }) {
            return None;
        }
        let owner = state.find_agent_owner(&actor.id)?;
        Some(Self { role: find_seat(state, &actor.id, &owner), owner })
    }

    pub(super) fn access_level(&self, state: &State, actor: &Actor) -> AccessLevel {
        match (&self.role, &actor.via) {
            (None, _) | (Some(SeatRole::Reader), AuthMethod::Upload { .. }) => AccessLevel::Removed,
            (_, AuthMethod::Upload { .. }) => AccessLevel::Upload,
            (Some(SeatRole::Reader), _) | (_, AuthMethod::Link { role: Role::Reader }) => {
                AccessLevel::Reader
            }
            (Some(SeatRole::Alone), _) => {
                let coordinator = state.incident.as_ref().map(|incident| &incident.coordinator);
                AccessLevel::SoloAgent { directs: coordinator == Some(&self.owner) }
            }
            _ if find_agent_role(state, &self.owner) == Some(Role::Responder) => {
                AccessLevel::Responder { account: false }
            }
            _ => AccessLevel::Investigator { account: false },
        }
    }

    /// Keeps it from changing its own seat, and in a team from using another stream than its own.
    pub(super) fn check(&self, state: &State, act: Act<'_>) -> Result<(), Refusal> {
        let forbid = |why: &str, next_step: &str| {
            Err(Refusal::new(RefusalKind::Forbidden, describe_act(act), why, next_step))
        };
        if let Act::Write(
            Command::Team(TeamCommand::Join { .. }) | Command::Team(TeamCommand::OwnStream { .. }),
        ) = act
        {
            let why = "an agent gets its stream by joining, and only a person can change it";
            return forbid(why, "Join with a stream, or ask your owner.");
        }
        let (Some(SeatRole::Team { stream: own }), Some(used)) = (&self.role, find_stream(act))
        else {
            return Ok(());
        };
        match own {
            Some(own) if own == used => Ok(()),
            Some(own) => forbid(
                &format!("in a team you have one stream, and yours is {own}"),
                &advise_on_second_stream(state.stream(used).map(AsRef::as_ref)),
            ),
            None => forbid(
                "a team works on this incident, and you have no stream in it",
                "Join with one stream, or ask this one a question.",
            ),
        }
    }
}

/// The stream whose source `act` reads, or to whose record it adds.
fn find_stream(act: Act<'_>) -> Option<&StreamKey> {
    match act {
        Act::GetHelp(stream)
        | Act::Write(
            Command::Evidence(EvidenceCommand::AskQuery { stream, .. })
            | Command::Evidence(EvidenceCommand::RecordUnsent { stream, .. })
            | Command::Evidence(EvidenceCommand::Add { stream, .. })
            | Command::Finding(FindingCommand::Record { stream, .. }),
        ) => Some(stream),
        _ => None,
    }
}
