//! Lets a person query a stream that has no owner, without taking it first.
//!
//! The write that records the query first records what the query needs:
//!
//! | Who queries | What is recorded before the query |
//! |---|---|
//! | An investigator, or the coordinator in solo mode | They own the stream |
//! | A coordinator without investigators | Solo mode starts, and they own the stream |
//! | The first person in an incident that a webhook opened | They also take over coordination |
//!
//! For example, Alertmanager opens an incident with Ada's token, which makes Ada its coordinator.
//! Ben is paged and opens a lead in the logs. He now coordinates in solo mode and owns the logs. The
//! other streams stay free for whoever joins.
//!
//! While a person's [own agent](crate::access::agents) works alone, its query does all this for that person.

use crate::access::agents::{SeatRole, find_agent_role, find_seat, is_open_to_solo_agent};
use crate::access::authorization::{Act, may};
use crate::access::invitations::has_invited;
use crate::access::team::can_start_solo;
use crate::id::{ActorId, AnyId, StreamKey};
use crate::model::actor::{Actor, ActorKind, AuthMethod};
use crate::model::command::{Command, TeamCommand};
use crate::model::event::{Event, Role, TeamEvent, TimelineEntryKind};
use crate::model::state::{LifecycleChange, Stamp, State, Stream, TimelineEntry};
use crate::model::webhook;
use evidence::time::Micros;

/// What a query changes besides the stream's owner.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Nothing,
    StartSolo,
    CoordinateSolo,
}

/// The events that let `actor` query `stream`. Empty if they own it, or if they may not take it.
pub fn plan_taking(state: &State, actor: &Actor, stream: &StreamKey) -> Vec<Event> {
    if let Some(owner) = state.find_agent_owner(&actor.id) {
        return plan_taking_by_agent(state, actor, &owner, stream);
    }
    let take = Command::Team(TeamCommand::OwnStream {
        stream: stream.clone(),
        owner: Some(actor.id.clone()),
    });
    let Ok(permit) = may(state, actor, Act::Write(&take)) else { return Vec::new() };
    let may_take = actor.nature == ActorKind::Person
        && matches!(actor.via, AuthMethod::Account { .. } | AuthMethod::Link { .. })
        && matches!(permit.role(), Role::Investigator | Role::Coordinator)
        && state.stream(stream).is_some_and(|stream| is_free(stream));
    if may_take { plan_changes(state, &actor.id, stream) } else { Vec::new() }
}

/// The events that let a person's own agent query a stream. Unlike the person's query, the agent's
/// query starts solo mode even on a stream that the person already owns. Otherwise the agent could
/// query several streams without the incident being marked as solo.
fn plan_taking_by_agent(
    state: &State,
    agent: &Actor,
    owner: &ActorId,
    key: &StreamKey,
) -> Vec<Event> {
    let may_take = agent.via == AuthMethod::Link { role: Role::Investigator }
        && find_seat(state, &agent.id, owner) == Some(SeatRole::Alone)
        && state.stream(key).is_some_and(|stream| {
            stream.source.is_some() && is_open_to_solo_agent(state, stream, owner)
        });
    if may_take { plan_changes(state, owner, key) } else { Vec::new() }
}

/// The events of the table above, for a `person` who may have the stream.
fn plan_changes(state: &State, person: &ActorId, key: &StreamKey) -> Vec<Event> {
    let (Some(change), Some(incident)) = (find_change(state, person), &state.incident) else {
        return Vec::new();
    };
    let mut events = Vec::new();
    let mut replaced = None;
    if change == Change::CoordinateSolo {
        let from = incident.coordinator.clone();
        replaced = Some(from.clone());
        events.push(Event::Team(TeamEvent::CommandHandedOver { from, to: person.clone() }));
    }
    if change != Change::Nothing {
        events.push(Event::Team(TeamEvent::SoloStarted {}));
        events.push(TeamEvent::SoloStartedByQuery { replaced }.into());
    }
    if state.stream(key).is_some_and(|stream| is_free(stream)) {
        events.push(Event::Team(TeamEvent::StreamOwned {
            stream: key.clone(),
            owner: Some(person.clone()),
        }));
    }
    events
}

/// The streams that `person` would take by querying them.
pub fn list_takeable_streams(state: &State, person: &ActorId) -> Vec<StreamKey> {
    let free: Vec<StreamKey> = (state.streams.iter())
        .filter(|stream| is_free(stream))
        .map(|stream| stream.key.clone())
        .collect();
    if free.is_empty() || find_change(state, person).is_none() { Vec::new() } else { free }
}

fn is_free(stream: &Stream) -> bool {
    stream.source.is_some() && stream.owner.is_none()
}

/// `None` if the person's role does not let them query.
fn find_change(state: &State, person: &ActorId) -> Option<Change> {
    let incident = state.incident.as_ref()?;
    if incident.coordinator == *person {
        return if incident.solo {
            Some(Change::Nothing)
        } else if can_start_solo(state) {
            Some(Change::StartSolo)
        } else {
            None
        };
    }
    let member = state.members.get(person);
    let is_removed = state.assigned_roles.get(person) == Some(&None);
    if is_removed || member.is_some_and(|member| member.role != Role::Investigator) {
        return None;
    }
    let is_guest = member.is_some_and(|member| member.by_link);
    let is_first = (state.members.keys())
        .all(|id| state.is_same_person(id, person) || *id == incident.coordinator);
    if is_first && !is_guest && is_unattended(state) {
        Some(Change::CoordinateSolo)
    } else {
        Some(Change::Nothing)
    }
}

/// Whether `person` has no team, and coordinates or would after a query.
pub(crate) fn works_alone(state: &State, person: &ActorId) -> bool {
    let coordinates =
        state.incident.as_ref().is_some_and(|incident| incident.coordinator == *person);
    !has_team(state, person)
        && (coordinates || find_change(state, person) == Some(Change::CoordinateSolo))
}

/// Whether anyone investigates besides `person` and their own agents. An account that only a
/// webhook has used does not count, nor does an agent whose owner may no longer investigate.
pub(crate) fn has_team(state: &State, person: &ActorId) -> bool {
    state.members.iter().any(|(id, member)| match state.find_agent_owner(id) {
        Some(owner) => {
            owner != *person && find_agent_role(state, &owner) == Some(Role::Investigator)
        }
        None => id != person && member.role == Role::Investigator && !is_idle_opener(state, id),
    })
}

/// Whether the incident is ongoing, and has a coordinator only because a webhook used their token.
pub fn is_unattended(state: &State) -> bool {
    let mut changes = state.lifecycle.iter().map(|entry| &entry.change);
    state.incident.as_ref().is_some_and(|incident| {
        !incident.solo
            && state.assigned_roles.is_empty()
            && changes.all(is_automatic)
            && is_idle_opener(state, &incident.coordinator)
    })
}

/// The webhook opens an incident and raises its severity. Only people make the other changes.
fn is_automatic(change: &LifecycleChange) -> bool {
    matches!(change, LifecycleChange::Opened | LifecycleChange::Severity(_))
}

/// Whether a webhook opened the incident with this account's token, and the account has done
/// nothing that only a person does. Files in the webhook's stream and timeline entries that cite
/// them do not count, since alerts add them.
pub fn is_idle_opener(state: &State, account: &ActorId) -> bool {
    let is_opener = state.incident.as_ref().is_some_and(|incident| {
        incident.opened.by == *account && incident.labels.contains_key(webhook::WEBHOOK_LABEL)
    });
    is_opener
        && !state.assigned_roles.contains_key(account)
        && state.streams.iter().all(|stream| stream.owner.as_ref() != Some(account))
        && !state.list_own_agents().any(|joined| joined.owner == *account)
        && !has_contributed(state, account)
        && !has_invited(state, account)
}

/// Whether `actor` has written anything that a webhook does not.
pub fn has_contributed(state: &State, actor: &ActorId) -> bool {
    list_manual_writes(state).any(|stamp| stamp.by == *actor)
}

/// When a person or an agent first wrote something. Every page calls this function, so it reads
/// only the first item of each kind.
pub(crate) fn find_first_manual_write(state: &State) -> Option<Micros> {
    let change = state.lifecycle.iter().find(|entry| !is_automatic(&entry.change));
    let evidence = state.evidence.values().find(|record| {
        let is_from_webhook = record.run().is_none() && record.stream.0 == webhook::WEBHOOK_STREAM;
        !is_from_webhook && !state.is_from_first_look(record.id)
    });
    let entry = (state.moments.values())
        .find(|entry| entry.kind != TimelineEntryKind::Alert && !cites_notification(state, entry));
    let stamps = [
        change.map(|entry| &entry.stamp),
        evidence.map(|record| &record.recorded),
        entry.map(|entry| &entry.recorded),
        state.impact.first().map(|text| &text.stamp),
        state.stand.first().map(|text| &text.stamp),
        state.questions.values().next().map(|question| &question.asked),
        state.findings.values().next().map(|finding| &finding.recorded),
        state.hypotheses.values().next().map(|hypothesis| &hypothesis.noted),
        state.actions.values().next().map(|action| &action.proposed),
        state.paragraphs.values().next().map(|paragraph| &paragraph.written),
    ];
    stamps.into_iter().flatten().map(|stamp| stamp.at).min()
}

pub(super) fn list_manual_writes(state: &State) -> impl Iterator<Item = &Stamp> {
    let fields = state.field_writes.of_incident().filter(|write| write.is_manual);
    let changes = state.lifecycle.iter().filter(|entry| !is_automatic(&entry.change));
    let decisions = state.actions.values().filter_map(|action| action.decided.as_ref());
    let evidence = (state.evidence.values())
        .filter(|record| record.run().is_some() || record.stream.0 != webhook::WEBHOOK_STREAM);
    let entries = state.moments.values().filter(move |entry| !cites_notification(state, entry));
    fields
        .map(|write| &write.stamp)
        .chain(changes.map(|entry| &entry.stamp))
        .chain(state.impact.iter().chain(&state.stand).map(|text| &text.stamp))
        .chain(state.questions.values().map(|question| &question.asked))
        .chain(state.findings.values().map(|finding| &finding.recorded))
        .chain(state.hypotheses.values().map(|hypothesis| &hypothesis.noted))
        .chain(state.actions.values().map(|action| &action.proposed))
        .chain(decisions.map(|(stamp, ..)| stamp))
        .chain(state.paragraphs.values().map(|paragraph| &paragraph.written))
        .chain(state.comments.values().flatten().map(|comment| &comment.stamp))
        .chain(state.passes.iter().map(|pass| &pass.started))
        .chain(evidence.map(|record| &record.recorded))
        .chain(entries.map(|entry| &entry.recorded))
}

fn cites_notification(state: &State, entry: &TimelineEntry) -> bool {
    entry.cites.iter().any(|cite| {
        let AnyId::EvidenceId(id) = cite.id else { return false };
        state.evidence.get(&id).is_some_and(|record| record.stream.0 == webhook::WEBHOOK_STREAM)
    })
}

/// The query that started solo mode, for as long as that can be undone: until a finding or a
/// hypothesis is recorded, or another investigator takes part.
pub fn find_solo_start(state: &State) -> Option<&Stamp> {
    let incident = state.incident.as_ref().filter(|incident| incident.solo)?;
    let start = &state.team.solo_start.as_ref()?.stamp;
    let findings = state.findings.values().map(|finding| &finding.recorded);
    let hypotheses = state.hypotheses.values().map(|hypothesis| &hypothesis.noted);
    let mut later = findings.chain(hypotheses).chain(&incident.solo_ended);
    let is_current = state.is_same_person(&incident.coordinator, &start.by)
        && incident.closed.is_none()
        && !has_team(state, &incident.coordinator)
        && later.all(|stamp| stamp.seq < start.seq);
    is_current.then_some(start)
}

/// Whether the present coordinator took over from `account` with a query.
pub(crate) fn was_replaced(state: &State, account: &ActorId) -> bool {
    let (Some(start), Some(incident)) = (&state.team.solo_start, &state.incident) else {
        return false;
    };
    start.replaced.as_ref() == Some(account)
        && state.is_same_person(&incident.coordinator, &start.stamp.by)
}

/// The commands that end solo mode, free its streams and return coordination. The queries stay on
/// record. `None` unless [`find_solo_start`] finds one.
pub fn plan_undo(state: &State) -> Option<Vec<Command>> {
    find_solo_start(state)?;
    let replaced = state.team.solo_start.as_ref()?.replaced.clone();
    let mut commands = vec![Command::Team(TeamCommand::EndSolo { streams_to: None })];
    if let Some(to) = replaced.filter(|previous| state.members.contains_key(previous)) {
        commands.push(Command::Team(TeamCommand::HandOver { to, streams_to: None }));
    }
    Some(commands)
}
