//! Decides commands for incident details, members and streams.

use super::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use super::{Context, Decision, field, visibility};
use crate::access::agents::find_stream_to_give_up;
use crate::access::authorization::{Act, Audience, may};
use crate::id::{ActorId, StreamKey, slug_of};
use crate::model::actor::{ActorKind, AuthMethod};
use crate::model::command::{Command, NewIncident, NewStream};
use crate::model::event::{Attribute, Event, IncidentState, Part, Role};
use crate::model::refusal::Refusal;
use crate::rules::action_status::describe_pending_actions;
use crate::rules::drafts::quote_given_cause;
use crate::rules::milestone_times;
use crate::rules::summary::find_kept_status;
use evidence::time::Micros;

/// Applies separately to the labels and the initial streams of a new incident.
const MAX_INITIAL_ITEMS: usize = 64;

pub(super) fn open(context: &Context<'_>, new: &NewIncident) -> Result<Decision, Refusal> {
    if context.state.incident.is_some() {
        return Err(context.conflict("the incident is already open", "Open a new incident."));
    }
    check_severity(context, new.severity)?;
    check_past(context, "the onset", new.onset)?;
    if new.labels.len() > MAX_INITIAL_ITEMS || new.streams.len() > MAX_INITIAL_ITEMS {
        let why = format!(
            "at most {MAX_INITIAL_ITEMS} labels and {MAX_INITIAL_ITEMS} streams can be given"
        );
        return Err(context.invalid(why, "Leave some out; streams can be opened later."));
    }
    let actor = context.permit.actor();
    let mut events = vec![
        Event::IncidentOpened {
            title: context.text("the title", &new.title, MAX_TITLE_CHARS)?,
            severity: new.severity,
            onset: new.onset,
            description: context.optional_text(
                "the description",
                &new.description,
                MAX_PARAGRAPH_CHARS,
            )?,
            labels: new.labels.clone(),
            solo: new.solo,
        },
        Event::MemberJoined { member: actor.id.clone(), role: Role::Coordinator, by_link: false },
    ];
    let mut taken = Vec::new();
    for stream in &new.streams {
        let mut opened = stream_opened_event(context, stream, &taken)?;
        if let Event::StreamOpened { stream, owner, .. } = &mut opened {
            taken.push(stream.clone());
            // In solo mode the coordinator owns every stream by default.
            if new.solo && owner.is_none() {
                *owner = Some(actor.id.clone());
            }
        }
        events.push(opened);
    }
    if new.private {
        let owners = new.streams.iter().filter_map(|stream| stream.owner.as_ref());
        events.extend(visibility::make_private(context, owners.collect()));
    }
    Ok(Decision { events, hint: None })
}

pub(super) fn describe(
    context: &Context<'_>,
    title: Option<&str>,
    onset: Option<Micros>,
    description: Option<&str>,
) -> Result<Decision, Refusal> {
    check_past(context, "the onset", onset)?;
    if title.is_none() && onset.is_none() && description.is_none() {
        return Ok(Decision::default());
    }
    Ok(Event::IncidentDescribed {
        title: title.map(|title| context.text("the title", title, MAX_TITLE_CHARS)).transpose()?,
        onset,
        description: description
            .map(|text| context.optional_text("the description", text, MAX_PARAGRAPH_CHARS))
            .transpose()?,
    }
    .into())
}

pub(super) fn edit_details(
    context: &Context<'_>,
    title: &str,
    onset: Option<Micros>,
    description: &str,
    call_link: &str,
) -> Result<Decision, Refusal> {
    let Some(incident) = &context.state.incident else { return Ok(Decision::default()) };
    let mut decision = describe(
        context,
        (title.trim() != incident.title).then_some(title),
        onset.filter(|_| onset != incident.onset),
        (description.trim() != incident.description).then_some(description),
    )?;
    decision.events.extend(field::set(context, None, Attribute::CallLink, call_link)?.events);
    Ok(decision)
}

/// The summary replaces the status summary and starts the post-mortem. It may be empty once a person
/// has given the root cause. The status then quotes that cause, unless it is in somebody's own words.
pub(super) fn resolve(
    context: &Context<'_>,
    summary: &str,
    at: Option<Micros>,
) -> Result<Decision, Refusal> {
    let state = context.state;
    let texts = match quote_given_cause(state).filter(|_| summary.trim().is_empty()) {
        Some(_) if find_kept_status(state).is_some() => Vec::new(),
        Some(cause) => announce_cause(context, cause)?.into_iter().collect::<Vec<_>>(),
        None => write_summary(context, summary)?,
    };
    check_resolution_time(context, at)?;
    let mut events = change_state(context, IncidentState::Resolved, "")?.events;
    events.extend(at.map(|at| Event::StatusBackdated { at }));
    events.extend(texts);
    events.extend(field::set(context, None, Attribute::NextStep, "")?.events);
    events.extend(set_update_due(context, None)?.events);
    Ok(Decision { events, hint: describe_pending_actions(state) })
}

/// `None` if a conclusion in the same write has just written this status.
fn announce_cause(context: &Context<'_>, text: String) -> Result<Option<Event>, Refusal> {
    let status = context.state.stand.last();
    if status.is_some_and(|status| status.text == text && status.stamp.at == context.now) {
        return Ok(None);
    }
    let cites = context.resolve_citations(&text)?;
    Ok(Some(Event::StandWritten { text, cites }))
}

fn write_summary(context: &Context<'_>, summary: &str) -> Result<Vec<Event>, Refusal> {
    let state = context.state;
    let text = context.text("the summary", summary, MAX_PARAGRAPH_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    let mut events = Vec::new();
    // A summary from an earlier resolution is replaced, but one written in the editor is kept.
    let is_copy = |text: &str| state.stand.iter().any(|status| status.text == text);
    if state.parts.get(&Part::Summary).is_none_or(|summary| is_copy(&summary.text)) {
        events.push(Event::PartWritten {
            part: Part::Summary,
            text: text.clone(),
            cites: cites.clone(),
        });
    }
    events.push(Event::StandWritten { text, cites });
    Ok(events)
}

fn check_resolution_time(context: &Context<'_>, at: Option<Micros>) -> Result<(), Refusal> {
    let [onset, ..] = milestone_times(context.state);
    if let Some((_, onset)) = at.zip(onset.at).filter(|(at, onset)| at < onset) {
        let why = format!("the impact only began on {} UTC", onset.day_time());
        return Err(context.invalid(why, "Enter a later time."));
    }
    check_past(context, "the resolution time", at)
}

pub(super) fn change_state(
    context: &Context<'_>,
    state: IncidentState,
    why: &str,
) -> Result<Decision, Refusal> {
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    if context.state.incident.as_ref().is_some_and(|incident| incident.state == state) {
        return Ok(Decision::default());
    }
    Ok(Event::StateChanged { state, why }.into())
}

pub(super) fn change_severity(
    context: &Context<'_>,
    severity: u8,
    why: &str,
) -> Result<Decision, Refusal> {
    check_severity(context, severity)?;
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    if context.state.incident.as_ref().is_some_and(|incident| incident.severity == severity) {
        return Ok(Decision::default());
    }
    Ok(Event::SeverityChanged { severity, why }.into())
}

pub(super) fn close(context: &Context<'_>, why: &str) -> Result<Decision, Refusal> {
    if context.state.incident.as_ref().is_some_and(|incident| incident.closed.is_some()) {
        return Err(context.conflict("the incident is already closed", "Nothing needs to be done."));
    }
    Ok(Event::IncidentClosed { why: context.text("the reason", why, MAX_SENTENCE_CHARS)? }.into())
}

pub(super) fn reopen(context: &Context<'_>, why: &str) -> Result<Decision, Refusal> {
    if context.state.incident.as_ref().is_some_and(|incident| incident.closed.is_none()) {
        return Err(context.conflict("the incident is not closed", "Nothing needs to be done."));
    }
    Ok(Event::IncidentReopened { why: context.text("the reason", why, MAX_SENTENCE_CHARS)? }.into())
}

pub(super) fn join(context: &Context<'_>, role: Role) -> Result<Decision, Refusal> {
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
    Ok(Event::MemberJoined { member: actor.id.clone(), role, by_link }.into())
}

/// Outside solo mode the coordinator cannot run queries, so their streams are reassigned or
/// released.
pub(super) fn end_solo(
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
    let mut decision = Decision::from(Event::SoloEnded {});
    let own = context.state.streams.iter().filter(|stream| {
        stream.source.is_some() && stream.owner.as_ref() == Some(&incident.coordinator)
    });
    decision.events.extend(own.map(|stream| Event::StreamOwned {
        stream: stream.key.clone(),
        owner: streams_to.cloned(),
    }));
    Ok(decision)
}

pub(super) fn open_stream(context: &Context<'_>, stream: &NewStream) -> Result<Decision, Refusal> {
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
fn stream_opened_event(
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
    Ok(Event::StreamOpened {
        stream: key,
        name,
        source: stream.source.clone(),
        owner: stream.owner.clone(),
    })
}

/// A person's own agent gives up its other stream, if the actor may take that from it.
pub(super) fn own_stream(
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
        let release = Command::OwnStream { stream: left.key.clone(), owner: None };
        may(context.state, context.permit.actor(), Act::Write(&release))?;
        decision.events.push(Event::StreamOwned { stream: left.key.clone(), owner: None });
        decision.hint = Some(format!("Now unassigned: {}.", left.name));
    }
    decision.events.push(Event::StreamOwned { stream: stream.clone(), owner: owner.cloned() });
    Ok(decision)
}

pub(super) fn set_update_due(
    context: &Context<'_>,
    at: Option<Micros>,
) -> Result<Decision, Refusal> {
    if at.is_some_and(|at| at < context.now) {
        return Err(context.invalid("that time has passed", "Enter a future time in UTC."));
    }
    if context.state.update_due == at {
        return Ok(Decision::default());
    }
    Ok(Event::UpdateDue { at }.into())
}

fn check_severity(context: &Context<'_>, severity: u8) -> Result<(), Refusal> {
    if (1..=5).contains(&severity) {
        return Ok(());
    }
    Err(context.invalid(
        format!("{severity} is not a valid severity"),
        "Enter a number from 1 (most severe) to 5.",
    ))
}

fn check_past(context: &Context<'_>, name: &str, at: Option<Micros>) -> Result<(), Refusal> {
    match at {
        Some(at) if at > context.now => {
            let why = format!("{name}, {} UTC, is in the future", at.day_time());
            Err(context.invalid(why, "Give the time in UTC; it may be corrected later."))
        }
        _ => Ok(()),
    }
}

/// Tells the agents of the streams in `keys` to stop. Streams dismissed earlier stay dismissed.
pub(super) fn dismiss(context: &Context<'_>, keys: &[StreamKey]) -> Result<Decision, Refusal> {
    for key in keys {
        context.stream(key)?;
    }
    let streams = context.state.streams.iter().map(|stream| &stream.key);
    let dismissed = streams.filter(|key| keys.contains(key) || context.state.is_dismissed(key));
    let value = dismissed.map(|key| key.0.as_str()).collect::<Vec<_>>().join(" ");
    let attribute = Attribute::DismissedStreams;
    Ok(Event::AttributeSet { item: None, attribute, value, cites: Vec::new() }.into())
}
