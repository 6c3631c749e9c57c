//! Decides a person's conclusion: how the trigger caused the impact.
//!
//! The conclusion becomes the text of its hypothesis, so every page, export and message that names
//! the root cause has those words. The earlier text stays in the history of edits.

use super::proposals::require_support;
use super::{DRAFT_CONCLUSION, revision};
use crate::access::authorization::{Act, may};
use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS};
use crate::decide::marked_cause::apply_draft;
use crate::decide::{Context, Decision};
use crate::id::HypothesisId;
use crate::model::command::{Command, NoteCommand};
use crate::model::event::{Event, HypothesisEvent};
use crate::model::refusal::Refusal;
use crate::model::state::State;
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
    let mut events = revision::clear_roles(state, id);
    events.extend(texts::edit_text(context, id.into(), &text)?.events);
    if events.is_empty() && state.find_conclusion(id).is_some() {
        return Ok(events);
    }
    events.push(HypothesisEvent::Concluded { hypothesis: id }.into());
    if may_replace_status(context, id)
        && let Some(status) = word_status(context, &events, is_marked)
    {
        events.extend(writing::write_status_summary(context, &status)?.events);
    }
    Ok(events)
}

/// An empty text withdraws the draft.
pub(super) fn draft(
    context: &Context<'_>,
    id: HypothesisId,
    text: &str,
) -> Result<Decision, Refusal> {
    let text = context.field_text(DRAFT_CONCLUSION, text, MAX_PARAGRAPH_CHARS)?;
    if find_draft(context.state, id).unwrap_or_default() == text {
        return Ok(Decision::default());
    }
    Ok(HypothesisEvent::ConclusionDrafted { hypothesis: id, text }.into())
}

fn find_draft(state: &State, id: HypothesisId) -> Option<&str> {
    Some(&state.hypotheses.get(&id)?.draft_conclusion.as_ref()?.text)
}

/// A status in a person's own words stays, with its author and its time. An agent's summary does not,
/// because it was the draft of this conclusion. Where the status stays, the coordinator is offered a draft.
fn may_replace_status(context: &Context<'_>, id: HypothesisId) -> bool {
    let (state, actor) = (context.state, context.permit.actor());
    let suggested = find_draft(state, id);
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
