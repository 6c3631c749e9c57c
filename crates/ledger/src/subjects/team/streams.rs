//! Decides who joins, which streams there are, and who owns them.

use crate::access::agents::find_stream_to_give_up;
use crate::access::authorization::{Act, Audience, may};
use crate::decide::check::MAX_TITLE_CHARS;
use crate::decide::{Context, Decision};
use crate::id::{ActorId, StreamKey, slug_of};
use crate::model::actor::{ActorKind, AuthMethod};
use crate::model::command::{Command, NewStream, TeamCommand};
use crate::model::event::{Event, Role, TeamEvent};
use crate::model::refusal::Refusal;

pub(crate) fn join(context: &Context<'_>, role: Role) -> Result<Decision, Refusal> {
    let actor = context.permit.actor();
    // Recording a coordinating agent as the coordinator would take command from the person.
    let is_agent = actor.nature == ActorKind::Agent;
    let role = if is_agent && role == Role::Coordinator { Role::Responder } else { role };
    let by_link = matches!(actor.via, AuthMethod::Link { .. });
    if context
        .state
        .members
        .get(&actor.id)
        .is_some_and(|member| member.role == role && member.by_link == by_link)
    {
        return Ok(Decision::default());
    }
    Ok(TeamEvent::MemberJoined { member: actor.id.clone(), role, by_link }.into())
}

/// Outside solo mode the coordinator cannot run queries, so their streams are reassigned or
/// released.
pub(crate) fn end_solo(
    context: &Context<'_>,
    streams_to: Option<&ActorId>,
) -> Result<Decision, Refusal> {
    let Some(incident) = context.state.incident.as_ref().filter(|incident| incident.solo) else {
        return Ok(Decision::default());
    };
    if let Some(to) = streams_to
        && (incident.coordinator == *to || !context.state.members.contains_key(to))
    {
        let next_step = "Choose another member, or leave the streams unowned.";
        return Err(context.invalid("the streams cannot be assigned to that person", next_step));
    }
    let mut decision = Decision::from(Event::Team(TeamEvent::SoloEnded {}));
    let own = context.state.streams.iter().filter(|stream| {
        stream.source.is_some() && stream.owner.as_ref() == Some(&incident.coordinator)
    });
    decision.events.extend(own.map(|stream| {
        Event::Team(TeamEvent::StreamOwned {
            stream: stream.key.clone(),
            owner: streams_to.cloned(),
        })
    }));
    Ok(decision)
}

pub(crate) fn open_stream(context: &Context<'_>, stream: &NewStream) -> Result<Decision, Refusal> {
    let audience = Audience::of(context.state);
    if stream.owner.as_ref().is_some_and(|owner| !audience.includes_id(owner)) {
        return Err(context.missing(
            "the owner is not a member of this private incident",
            "Add them to the incident first.",
        ));
    }
    Ok(stream_opened_event(context, stream, &[])?.into())
}

/// Derives the stream key from the name, adding a numeric suffix if the key is taken.
pub(crate) fn stream_opened_event(
    context: &Context<'_>,
    stream: &NewStream,
    taken: &[StreamKey],
) -> Result<Event, Refusal> {
    let name = context.text("the name of the stream", &stream.name, MAX_TITLE_CHARS)?;
    let base = match slug_of(&name) {
        slug if slug.is_empty() => "stream".to_owned(),
        slug => slug,
    };
    let is_free = |key: &StreamKey| context.state.stream(key).is_none() && !taken.contains(key);
    let numbered = (2u32..).map(|number| StreamKey(format!("{base}-{number}")));
    let key = std::iter::once(StreamKey(base.clone()))
        .chain(numbered)
        .find(is_free)
        .unwrap_or(StreamKey(base));
    Ok(Event::Team(TeamEvent::StreamOpened {
        stream: key,
        name,
        source: stream.source.clone(),
        owner: stream.owner.clone(),
    }))
}

/// A person's own agent gives up its other stream, if the actor may take that from it.
pub(crate) fn own_stream(
    context: &Context<'_>,
    stream: &StreamKey,
    owner: Option<&ActorId>,
) -> Result<Decision, Refusal> {
    let existing = context.stream(stream)?;
    if existing.owner.as_ref() == owner {
        return Ok(Decision::default());
    }
    if let Some(new) = owner
        && *new != context.permit.actor().id
        && !context.state.members.contains_key(new)
    {
        return Err(context
            .missing("the new owner is not a member of this incident", "Let them join first."));
    }
    let mut decision = Decision::default();
    if let Some(left) = owner.and_then(|new| find_stream_to_give_up(context.state, new)) {
        let release =
            Command::Team(TeamCommand::OwnStream { stream: left.key.clone(), owner: None });
        may(context.state, context.permit.actor(), Act::Write(&release))?;
        decision
            .events
            .push(Event::Team(TeamEvent::StreamOwned { stream: left.key.clone(), owner: None }));
        decision.hint = Some(format!("Now unassigned: {}.", left.name));
    }
    decision.events.push(Event::Team(TeamEvent::StreamOwned {
        stream: stream.clone(),
        owner: owner.cloned(),
    }));
    Ok(decision)
}

/// Tells the agents of the streams in `keys` to stop. Streams dismissed earlier stay dismissed.
pub(crate) fn dismiss(context: &Context<'_>, keys: &[StreamKey]) -> Result<Decision, Refusal> {
    for key in keys {
        context.stream(key)?;
    }
    let streams = context.state.streams.iter().map(|stream| &stream.key);
    let dismissed = streams.filter(|key| keys.contains(key) || context.state.is_dismissed(key));
    Ok(TeamEvent::StreamsDismissed { streams: dismissed.cloned().collect() }.into())
}
