//! Decides a person's conclusion: how the trigger caused the impact.
//!
//! The conclusion becomes the text of its hypothesis, so every page, export and message that names
//! the root cause has those words. The earlier text stays in the history of edits.

use super::proposals::require_support;
use super::revision;
use crate::access::authorization::{Act, may};
use crate::decide::Context;
use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::marked_cause::apply_draft;
use crate::id::HypothesisId;
use crate::model::command::{Command, NoteCommand};
use crate::model::event::{Attribute, Event};
use crate::model::refusal::Refusal;
use crate::rules::drafts::quote_root_causes;
use crate::rules::root_causes;
use crate::rules::summary::find_own_status;
use crate::subjects::item::texts;
use crate::subjects::note::writing;

pub(crate) fn conclude(
    context: &Context<'_>,
    id: HypothesisId,
    text: &str,
) -> Result<Vec<Event>, Refusal> {
    let state = context.state;
    let hypothesis = context.active_hypothesis(id)?;
    let is_marked = root_causes(state).iter().any(|cause| cause.id == id);
    if !is_marked {
        if state.incident.as_ref().is_some_and(|incident| incident.closed.is_some()) {
            return Err(context.conflict("the incident is closed", "Reopen the incident first."));
        }
        require_support(context, hypothesis)?;
    }
    let text = context.text("the conclusion", text, MAX_SENTENCE_CHARS)?;
    let mut events = revision::clear_roles(context, id)?;
    events.extend(texts::edit_text(context, id.into(), &text)?.events);
    if events.is_empty() && state.find_conclusion(id).is_some() {
        return Ok(events);
    }
    events.push(Event::AttributeSet {
        item: Some(id.into()),
        attribute: Attribute::Conclusion,
        value: true.to_string(),
        cites: Vec::new(),
    });
    if may_replace_status(context, id)
        && let Some(status) = word_status(context, &events, is_marked)
    {
        events.extend(writing::write_status_summary(context, &status)?.events);
    }
    Ok(events)
}

/// A status in a person's own words stays, with its author and its time. An agent's summary does not,
/// because it was the draft of this conclusion. Where the status stays, the coordinator is offered a draft.
fn may_replace_status(context: &Context<'_>, id: HypothesisId) -> bool {
    let (state, actor) = (context.state, context.permit.actor());
    let suggested = state.attribute(Some(id.into()), Attribute::DraftConclusion);
    let write = Command::Note(NoteCommand::WriteStatus { text: String::new() });
    may(state, actor, Act::Write(&write)).is_ok()
        && find_own_status(state).is_none_or(|status| {
            suggested == Some(status.text.as_str()) && status.stamp.by != actor.id
        })
}

/// The status to write with a conclusion. A new root cause replaces the whole status. Rewording
/// replaces only the quote of the cause at the start of the status, and gives `None` without that quote.
fn word_status(context: &Context<'_>, events: &[Event], is_reworded: bool) -> Option<String> {
    let state = context.state;
    let mut concluded = state.clone();
    for event in events {
        apply_draft(context, &mut concluded, event);
    }
    let mut status = quote_root_causes(&concluded);
    if is_reworded {
        status.push_str(state.stand.last()?.text.strip_prefix(&quote_root_causes(state))?);
    }
    Some(status)
}
