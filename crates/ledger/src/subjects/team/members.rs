//! Decides who takes part in an incident and who coordinates it.

use crate::access::team::{can_start_solo, streams_to_release};
use crate::decide::{Context, Decision};
use crate::id::ActorId;
use crate::model::event::{Event, Role, TeamEvent};
use crate::model::refusal::Refusal;
use crate::model::state::Stream;

pub(crate) fn set_member(
    context: &Context<'_>,
    member: &ActorId,
    role: Option<Role>,
) -> Result<Decision, Refusal> {
    let state = context.state;
    if role == Some(Role::Coordinator) || coordinator(context) == Some(member) {
        return Err(context.conflict(
            "an incident has exactly one coordinator",
            "Hand over coordination instead.",
        ));
    }
    let loses = |stream: &Stream| match role {
        None | Some(Role::Reader) => true,
        Some(Role::Responder) => stream.source.is_some(),
        Some(Role::Investigator | Role::Coordinator) => false,
    };
    // The role of a person, or of one of their own agents, limits all of those agents.
    let is_limited = |holder: &ActorId| {
        holder == member
            || state.find_agent_owner(holder).is_some() && state.is_same_person(holder, member)
    };
    let released: Vec<&Stream> = state
        .streams
        .iter()
        .map(AsRef::as_ref)
        .filter(|stream: &&Stream| stream.owner.as_ref().is_some_and(is_limited) && loses(stream))
        .collect();
    if role_of(context, member) == role && released.is_empty() {
        return Ok(Decision::default());
    }
    Ok(reassign_after(
        Event::Team(TeamEvent::RoleAssigned { member: member.clone(), role }),
        &released,
        None,
    ))
}

pub(crate) fn transfer_command(
    context: &Context<'_>,
    to: &ActorId,
    streams_to: Option<&ActorId>,
) -> Result<Decision, Refusal> {
    let Some(from) = coordinator(context).filter(|from| *from != to) else {
        return Ok(Decision::default());
    };
    // Whoever may take over need not be a member yet.
    if *to != context.permit.actor().id {
        require_writer(context, to)?;
    }
    let streams = streams_to_release(context.state, to);
    let can_query =
        |owner| owner == from || owner != to && role_of(context, owner) == Some(Role::Investigator);
    if !streams.is_empty() && !streams_to.is_none_or(can_query) {
        return Err(context.invalid(
            "the new stream owner could not run queries",
            "Choose another investigator, or leave the streams unassigned.",
        ));
    }
    let handover = Event::Team(TeamEvent::CommandHandedOver { from: from.clone(), to: to.clone() });
    Ok(reassign_after(handover, &streams, streams_to))
}

pub(crate) fn start_solo(context: &Context<'_>) -> Result<Decision, Refusal> {
    let state = context.state;
    if state.incident.as_ref().is_some_and(|incident| incident.solo) {
        return Ok(Decision::default());
    }
    if !can_start_solo(state) {
        return Err(context
            .conflict("the incident has an investigator", "Ask a stream owner to run queries."));
    }
    let unowned: Vec<&Stream> = state
        .streams
        .iter()
        .filter(|stream| stream.source.is_some() && stream.owner.is_none())
        .map(AsRef::as_ref)
        .collect();
    Ok(reassign_after(Event::Team(TeamEvent::SoloStarted {}), &unowned, coordinator(context)))
}

/// Follows `cause` with a change of owner for `streams`, and names them in the hint.
fn reassign_after(cause: Event, streams: &[&Stream], owner: Option<&ActorId>) -> Decision {
    let mut events = vec![cause];
    events.extend(streams.iter().map(|stream| {
        Event::Team(TeamEvent::StreamOwned { stream: stream.key.clone(), owner: owner.cloned() })
    }));
    let names: Vec<&str> = streams.iter().map(|stream| stream.name.as_str()).collect();
    let change = if owner.is_some() { "Reassigned" } else { "Now unassigned" };
    Decision {
        events,
        hint: (!names.is_empty()).then(|| format!("{change}: {}.", names.join(", "))),
    }
}

fn require_writer(context: &Context<'_>, member: &ActorId) -> Result<(), Refusal> {
    match role_of(context, member) {
        None => Err(context.missing(
            "that person is not a member of this incident",
            "Add them to the incident first.",
        )),
        Some(Role::Reader) => {
            Err(context.invalid("that person has read-only access", "Change their role first."))
        }
        Some(Role::Coordinator | Role::Investigator | Role::Responder) => Ok(()),
    }
}

fn coordinator<'a>(context: &Context<'a>) -> Option<&'a ActorId> {
    context.state.incident.as_ref().map(|incident| &incident.coordinator)
}

fn role_of(context: &Context<'_>, member: &ActorId) -> Option<Role> {
    context.state.members.get(member).map(|member| member.role)
}
