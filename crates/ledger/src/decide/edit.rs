//! Decides changes to texts and overview pins.

use super::check::MAX_SENTENCE_CHARS;
use super::{Context, Decision, revision};
use crate::access::authorization::{Act, may};
use crate::id::AnyId;
use crate::model::command::{ActionCommand, Command};
use crate::model::event::{Event, Pin};
use crate::model::refusal::{Refusal, RefusalKind};

const MAX_PINS: usize = 12;

pub(super) fn edit_text(
    context: &Context<'_>,
    item: AnyId,
    text: &str,
) -> Result<Decision, Refusal> {
    let state = context.state;
    let current = match item {
        AnyId::HypothesisId(id) => {
            state.hypotheses.get(&id).map(|found| (&found.text, &found.cites))
        }
        AnyId::ActionId(id) => state.actions.get(&id).map(|found| (&found.text, &found.cites)),
        _ => {
            let why = format!("{item} is not a hypothesis or an action");
            return Err(context.invalid(why, "Correct it on its own page."));
        }
    };
    let current = current.ok_or_else(|| context.not_found(item))?;
    context.require_active(item)?;
    let text = context.text("the text", text, MAX_SENTENCE_CHARS)?;
    let mut cites = context.resolve_citations(&text)?;
    cites.retain(|cite| cite.id != item);
    if current == (&text, &cites) {
        return Ok(Decision::default());
    }
    check_may_reword(context, item)?;
    if let AnyId::HypothesisId(id) = item {
        revision::check_may_revise(context, id)?;
    }
    Ok(Event::TextEdited { item, text, cites }.into())
}

/// An approval or refusal applies to an action's exact wording. Until a decided action is done,
/// only someone who may decide actions can reword it.
pub(super) fn check_may_reword(context: &Context<'_>, item: AnyId) -> Result<(), Refusal> {
    let AnyId::ActionId(id) = item else { return Ok(()) };
    let action = context.state.actions.get(&id);
    let is_locked = action.is_some_and(|action| action.decided.is_some() && action.done.is_none());
    let approve =
        Command::Action(ActionCommand::Decide { action: id, approve: true, why: String::new() });
    if is_locked && may(context.state, context.permit.actor(), Act::Write(&approve)).is_err() {
        return Err(context.refuse(
            RefusalKind::Forbidden,
            "only the coordinator can edit an approved or declined action",
            "Ask the coordinator, or propose a new action.",
        ));
    }
    Ok(())
}

pub(super) fn pin_chart(
    context: &Context<'_>,
    pin: &Pin,
    pinned: bool,
) -> Result<Decision, Refusal> {
    let view = context.optional_text("the chart name", &pin.view, MAX_SENTENCE_CHARS)?;
    let pin = Pin { evidence: context.evidence(pin.evidence)?.id, view };
    let pins = &context.state.overview_pins;
    if pins.contains(&pin) == pinned {
        return Ok(Decision::default());
    }
    if pinned {
        context.usable_evidence(pin.evidence)?;
        if pins.len() >= MAX_PINS {
            let why = format!("the overview already has {MAX_PINS} charts");
            return Err(context.conflict(why, "Unpin one first."));
        }
    }
    Ok(Event::ChartPinned { pin, pinned }.into())
}
