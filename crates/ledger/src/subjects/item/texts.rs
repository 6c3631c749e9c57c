//! Decides changes to the title, the text and the comments of an item.

use super::TITLE;
use crate::access::authorization::{Act, may};
use crate::decide::check::{MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::AnyId;
use crate::model::command::{ActionCommand, Command};
use crate::model::event::{Cite, ItemEvent};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::subjects::hypothesis::revision;
use crate::subjects::report::commands::require_open;
use crate::text::citations;

pub(crate) fn edit_text(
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
        AnyId::FollowUpId(id) => {
            let found = require_open(context, id)?;
            Some((&found.text, &found.cites))
        }
        _ => {
            let why = format!("{item} is not a hypothesis, an action or a follow-up");
            return Err(context.invalid(why, "Correct it on its own page."));
        }
    };
    let (old_text, old_cites) = current.ok_or_else(|| context.not_found(item))?;
    context.require_active(item)?;
    let text = context.text("the text", text, MAX_SENTENCE_CHARS)?;
    let mut cites = context.resolve_edit(old_cites, &text)?;
    cites.retain(|cite| cite.id != item);
    // A hypothesis also cites the reason why it is only a trigger, which no edit of its text drops.
    let in_text = citations(old_text);
    let is_attached = |old: &&Cite| !in_text.contains(&(old.id, old.line)) && !cites.contains(old);
    let attached: Vec<Cite> = old_cites.iter().filter(is_attached).copied().collect();
    cites.extend(attached);
    if *old_text == text && *old_cites == cites {
        return Ok(Decision::default());
    }
    check_may_reword(context, item)?;
    if let AnyId::HypothesisId(id) = item {
        revision::check_may_revise(context, id)?;
    }
    Ok(ItemEvent::TextEdited { item, text, cites }.into())
}

/// An approval or refusal applies to an action's exact wording. Until a decided action is done,
/// only someone who may decide actions can reword it.
pub(crate) fn check_may_reword(context: &Context<'_>, item: AnyId) -> Result<(), Refusal> {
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

pub(crate) fn set_title(
    context: &Context<'_>,
    item: AnyId,
    title: &str,
) -> Result<Decision, Refusal> {
    context.require_item(item)?;
    let title = context.field_text(TITLE, title, MAX_TITLE_CHARS)?;
    if context.state.title(item).unwrap_or_default() == title {
        return Ok(Decision::default());
    }
    check_may_reword(context, item)?;
    Ok(ItemEvent::Titled { item, title }.into())
}

pub(crate) fn comment(context: &Context<'_>, on: AnyId, text: &str) -> Result<Decision, Refusal> {
    context.require_item(on)?;
    let text = context.text("the comment", text, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&text)?;
    Ok(ItemEvent::CommentMade { on, text }.into())
}
