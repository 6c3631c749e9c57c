//! Lets a person's own agent join an incident, and take or open a stream.

use crate::access::agents::{
    SeatRole, advise_on_second_stream, find_agent_role, find_seat, is_open_to_solo_agent,
    list_takeable, may_open_stream,
};
use crate::access::authorization::{Act, may};
use crate::decide::decide;
use crate::id::{ActorId, StreamKey};
use crate::model::actor::{Actor, ActorKind, AuthMethod};
use crate::model::command::{Command, NewStream, TeamCommand};
use crate::model::event::{Event, Role, TeamEvent};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{State, Stream};

const OPERATION: &str = "joining the incident";

/// What an agent wants to query.
#[derive(Clone, Copy, Debug)]
pub enum Wanted<'a> {
    Stream(&'a StreamKey),
    /// A configured source. Its stream is opened if it has none.
    Source(&'a str),
}

impl Wanted<'_> {
    pub fn find_stream(self, state: &State) -> Option<&Stream> {
        let found = state.streams.iter().find(|stream| match self {
            Self::Stream(key) => stream.key == *key,
            Self::Source(name) => stream.source.as_deref() == Some(name),
        });
        found.map(AsRef::as_ref)
    }
}

/// The events that `agent` writes to join for `owner`. Empty if it already has what it wants.
pub fn plan_joining(
    state: &State,
    agent: &ActorId,
    owner: &ActorId,
    wanted: Option<Wanted<'_>>,
) -> Result<Vec<Event>, Refusal> {
    let role = find_agent_role(state, owner).filter(|role| *role != Role::Reader);
    let Some(role) = role else {
        let why = "you or your owner have read-only access to it";
        return Err(forbid(why, "Read it without joining, or ask the coordinator for a role."));
    };
    let mut events = Vec::new();
    if state.find_agent_owner(agent).as_ref() != Some(owner) {
        events.push(Event::Team(TeamEvent::MemberJoined {
            member: agent.clone(),
            role,
            by_link: true,
        }));
        events.push(TeamEvent::AgentJoined { owner: owner.clone() }.into());
    }
    if let Some(wanted) = wanted {
        if role == Role::Responder {
            let why = "you or your owner are a responder here, and responders run no queries";
            return Err(forbid(why, "Join without a stream, and ask the streams questions."));
        }
        events.extend(plan_stream(state, agent, owner, wanted)?);
    }
    if !events.is_empty() && state.unreadable > 0 {
        let why = "this server cannot read some of its events, so it must not add to them";
        return Err(Refusal::new(RefusalKind::ReadOnly, OPERATION, why, "Use a newer server."));
    }
    Ok(events)
}

fn plan_stream(
    state: &State,
    agent: &ActorId,
    owner: &ActorId,
    wanted: Wanted<'_>,
) -> Result<Vec<Event>, Refusal> {
    let seat = find_seat(state, agent, owner);
    let existing = wanted.find_stream(state);
    if let Some(SeatRole::Team { stream: Some(own) }) = &seat {
        if existing.is_some_and(|stream| stream.key == *own) {
            return Ok(Vec::new());
        }
        let why = format!("in a team you have one stream, and yours is {own}");
        return Err(forbid(&why, &advise_on_second_stream(existing)));
    }
    let is_alone = seat == Some(SeatRole::Alone);
    match (existing, wanted) {
        (Some(stream), _) if is_alone && is_open_to_solo_agent(state, stream, owner) => {
            Ok(Vec::new())
        }
        (Some(stream), _) if list_takeable(state, agent, owner).contains(&stream.key) => {
            Ok(vec![Event::Team(TeamEvent::StreamOwned {
                stream: stream.key.clone(),
                owner: Some(agent.clone()),
            })])
        }
        (Some(stream), _) => {
            let why = format!("someone else owns the stream {}", stream.key);
            Err(forbid(&why, "Choose a free stream, or ask this one a question."))
        }
        (None, Wanted::Source(source)) if may_open_stream(state, agent, owner) => {
            // Alone, the stream stays free until a query gives it to the agent's owner.
            let holder = if is_alone { None } else { Some(agent) };
            plan_opening(state, owner, source, holder)
        }
        (None, Wanted::Source(_)) => {
            Err(forbid("a closed incident gets no new streams", "Choose one of its streams."))
        }
        (None, Wanted::Stream(key)) => {
            let keys: Vec<&str> = state.streams.iter().map(|known| known.key.0.as_str()).collect();
            let why = format!("it has no stream \"{key}\"");
            let hint = format!("Choose one of its streams: {}.", keys.join(", "));
            Err(Refusal::new(RefusalKind::Missing, OPERATION, why, hint))
        }
    }
}

/// Opens a stream for `holder`, if `owner` could open it without an administrator's rights.
fn plan_opening(
    state: &State,
    owner: &ActorId,
    source: &str,
    holder: Option<&ActorId>,
) -> Result<Vec<Event>, Refusal> {
    let via = AuthMethod::Account { admin: false };
    let account = Actor { id: owner.clone(), nature: ActorKind::Person, via };
    let new = NewStream { name: source.to_owned(), source: Some(source.to_owned()), owner: None };
    let command = Command::Team(TeamCommand::OpenStream(new));
    let permit = may(state, &account, Act::Write(&command))?;
    let decided = decide(state, &permit, &command, state.at)?.events;
    // The decision would also make the owner a member, who has done nothing here.
    let opened = decided.into_iter().filter_map(|event| match event {
        Event::Team(TeamEvent::StreamOpened { stream, name, source, .. }) => {
            Some(Event::Team(TeamEvent::StreamOpened {
                stream,
                name,
                source,
                owner: holder.cloned(),
            }))
        }
        _ => None,
    });
    Ok(opened.collect())
}

fn forbid(why: &str, next_step: &str) -> Refusal {
    Refusal::new(RefusalKind::Forbidden, OPERATION, why, next_step)
}
