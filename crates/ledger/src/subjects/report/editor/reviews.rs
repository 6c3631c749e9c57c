//! Decides requests to review the post-mortem, and their answers.

use crate::decide::Context;
use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::id::ActorId;
use crate::model::event::{Event, ReportEvent, Role};
use crate::model::refusal::Refusal;

pub(super) fn ask(context: &Context<'_>, reviewer: ActorId) -> Result<Event, Refusal> {
    let asked_by = context.permit.actor().id.clone();
    let member = context.state.members.get(&reviewer);
    if reviewer == asked_by || member.is_none_or(|member| member.role == Role::Reader) {
        let why = "a reviewer must be another member who may write to the incident";
        return Err(context.invalid(why, "Choose such a member, or invite one on People."));
    }
    Ok(ReportEvent::ReviewRequested { reviewer, asked_by }.into())
}

/// Nobody approves a section that was edited after `base`, the last event that they saw.
pub(super) fn approve(context: &Context<'_>, base: Option<u64>) -> Result<Event, Refusal> {
    let mut sections = context.state.list_section_edits();
    if let Some(unseen) = sections.find(|edits| base.is_some_and(|base| base < edits.stamp.seq)) {
        return Err(super::sections::refuse_as_changed(context, &unseen.value.key));
    }
    let reviewer = context.permit.actor().id.clone();
    Ok(ReportEvent::Reviewed { reviewer, is_approved: true, comment: String::new() }.into())
}

pub(super) fn comment(context: &Context<'_>, text: &str) -> Result<Event, Refusal> {
    let comment = context.text("the comment", text, MAX_SENTENCE_CHARS)?;
    let reviewer = context.permit.actor().id.clone();
    Ok(ReportEvent::Reviewed { reviewer, is_approved: false, comment }.into())
}
