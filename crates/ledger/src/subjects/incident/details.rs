//! Decides commands for the incident's details and status.

use super::{CALL_LINK, NEXT_STEP, is_web_url, visibility};
use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS, list_cites};
use crate::decide::{Context, Decision};
use crate::model::command::NewIncident;
use crate::model::event::{
    Event, IncidentEvent, IncidentState, NoteEvent, Part, ReportEvent, Role, TeamEvent,
};
use crate::model::refusal::Refusal;
use crate::rules::action_status::describe_pending_actions;
use crate::rules::drafts::quote_given_cause;
use crate::rules::milestone_times;
use crate::subjects::team::streams::stream_opened_event;
use evidence::time::Micros;

/// Applies separately to the labels and the initial streams of a new incident.
const MAX_INITIAL_ITEMS: usize = 64;

pub(crate) fn open(context: &Context<'_>, new: &NewIncident) -> Result<Decision, Refusal> {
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
        Event::Incident(IncidentEvent::Opened {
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
        }),
        Event::Team(TeamEvent::MemberJoined {
            member: actor.id.clone(),
            role: Role::Coordinator,
            by_link: false,
        }),
    ];
    let mut taken = Vec::new();
    for stream in &new.streams {
        let mut opened = stream_opened_event(context, stream, &taken)?;
        if let Event::Team(TeamEvent::StreamOpened { stream, owner, .. }) = &mut opened {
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

pub(crate) fn describe(
    context: &Context<'_>,
    title: Option<&str>,
    onset: Option<Micros>,
    description: Option<&str>,
) -> Result<Decision, Refusal> {
    check_past(context, "the onset", onset)?;
    if title.is_none() && onset.is_none() && description.is_none() {
        return Ok(Decision::default());
    }
    Ok(IncidentEvent::Described {
        title: title.map(|title| context.text("the title", title, MAX_TITLE_CHARS)).transpose()?,
        onset,
        description: description
            .map(|text| context.optional_text("the description", text, MAX_PARAGRAPH_CHARS))
            .transpose()?,
    }
    .into())
}

pub(crate) fn edit_details(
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
    let link = context.field_text(CALL_LINK, call_link, MAX_SENTENCE_CHARS)?;
    if !link.is_empty() && !is_web_url(&link) {
        return Err(context.invalid_field(
            CALL_LINK,
            &link,
            "Enter a URL that starts with https://.",
        ));
    }
    if link != context.state.settings.call_link {
        decision.events.push(IncidentEvent::CallLinkSet { link }.into());
    }
    Ok(decision)
}

/// An empty text clears the next step.
pub(crate) fn set_next_step(context: &Context<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = context.field_text(NEXT_STEP, text, MAX_SENTENCE_CHARS)?;
    let to_event = |text, cites| IncidentEvent::NextStepSet { text, cites }.into();
    context.replace_summary_text(context.state.next_step(), text, to_event)
}

pub(crate) fn show_kafka_views(context: &Context<'_>, is_shown: bool) -> Decision {
    if context.state.settings.shows_kafka_views == Some(is_shown) {
        return Decision::default();
    }
    IncidentEvent::KafkaViewsChosen { is_shown: Some(is_shown) }.into()
}

/// The summary replaces the status summary and starts the post-mortem. It may be empty once a person
/// has given the root cause. The status then quotes that cause, because an earlier status describes an
/// incident that is still going on.
pub(crate) fn resolve(
    context: &Context<'_>,
    summary: &str,
    at: Option<Micros>,
) -> Result<Decision, Refusal> {
    let state = context.state;
    let texts = match quote_given_cause(state).filter(|_| summary.trim().is_empty()) {
        Some(cause) => announce_cause(context, cause)?.into_iter().collect::<Vec<_>>(),
        None => write_summary(context, summary)?,
    };
    check_resolution_time(context, at)?;
    let mut events = change_state(context, IncidentState::Resolved, "")?.events;
    events.extend(at.map(|at| Event::Incident(IncidentEvent::StatusBackdated { at })));
    events.extend(texts);
    events.extend(set_next_step(context, "")?.events);
    events.extend(set_update_due(context, None)?.events);
    Ok(Decision { events, hint: describe_pending_actions(state) })
}

/// `None` if a conclusion in the same write has just written this status.
fn announce_cause(context: &Context<'_>, text: String) -> Result<Option<Event>, Refusal> {
    let status = context.state.stand.last();
    if status.is_some_and(|status| status.text == text && status.stamp.at == context.now) {
        return Ok(None);
    }
    let cites = context.resolve_edit(list_cites(status.map(AsRef::as_ref)), &text)?;
    Ok(Some(Event::Note(NoteEvent::StatusWritten { text, cites })))
}

fn write_summary(context: &Context<'_>, summary: &str) -> Result<Vec<Event>, Refusal> {
    let state = context.state;
    let text = context.text("the summary", summary, MAX_PARAGRAPH_CHARS)?;
    let cites = context.resolve_edit(list_cites(state.stand.last().map(AsRef::as_ref)), &text)?;
    let mut events = Vec::new();
    // A summary from an earlier resolution is replaced, but one written in the editor is kept.
    let is_copy = |text: &str| state.stand.iter().any(|status| status.text == text);
    if state.parts.get(&Part::Summary).is_none_or(|summary| is_copy(&summary.text)) {
        events.push(Event::Report(ReportEvent::PartWritten {
            part: Part::Summary,
            text: text.clone(),
            cites: cites.clone(),
        }));
    }
    events.push(Event::Note(NoteEvent::StatusWritten { text, cites }));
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

pub(crate) fn change_state(
    context: &Context<'_>,
    state: IncidentState,
    why: &str,
) -> Result<Decision, Refusal> {
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    if context.state.incident.as_ref().is_some_and(|incident| incident.state == state) {
        return Ok(Decision::default());
    }
    Ok(IncidentEvent::StateChanged { state, why }.into())
}

pub(crate) fn change_severity(
    context: &Context<'_>,
    severity: u8,
    why: &str,
) -> Result<Decision, Refusal> {
    check_severity(context, severity)?;
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    if context.state.incident.as_ref().is_some_and(|incident| incident.severity == severity) {
        return Ok(Decision::default());
    }
    Ok(IncidentEvent::SeverityChanged { severity, why }.into())
}

pub(crate) fn close(context: &Context<'_>, why: &str) -> Result<Decision, Refusal> {
    if context.state.incident.as_ref().is_some_and(|incident| incident.closed.is_some()) {
        return Err(context.conflict("the incident is already closed", "Nothing needs to be done."));
    }
    Ok(IncidentEvent::Closed { why: context.text("the reason", why, MAX_SENTENCE_CHARS)? }.into())
}

pub(crate) fn reopen(context: &Context<'_>, why: &str) -> Result<Decision, Refusal> {
    if context.state.incident.as_ref().is_some_and(|incident| incident.closed.is_none()) {
        return Err(context.conflict("the incident is not closed", "Nothing needs to be done."));
    }
    Ok(IncidentEvent::Reopened { why: context.text("the reason", why, MAX_SENTENCE_CHARS)? }.into())
}

pub(crate) fn set_update_due(
    context: &Context<'_>,
    at: Option<Micros>,
) -> Result<Decision, Refusal> {
    if at.is_some_and(|at| at < context.now) {
        return Err(context.invalid("that time has passed", "Enter a future time in UTC."));
    }
    if context.state.update_due == at {
        return Ok(Decision::default());
    }
    Ok(IncidentEvent::UpdateDue { at }.into())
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
