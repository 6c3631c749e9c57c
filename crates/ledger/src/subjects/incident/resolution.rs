//! Decides the answers that [`crate::rules::resolution`] reads. An answer that has lapsed is recorded
//! again, even with the same value.

use crate::decide::check::MAX_PARAGRAPH_CHARS;
use crate::decide::{Context, Decision};
use crate::id::ActionId;
use crate::model::command::ResolutionCommand;
use crate::model::event::ActionEvent;
use crate::model::refusal::Refusal;
use crate::subjects::action::{FIXES, format_fixes};
use crate::subjects::timeline::impact;

pub(crate) fn decide(
    context: &Context<'_>,
    command: &ResolutionCommand,
) -> Result<Decision, Refusal> {
    match command {
        ResolutionCommand::NameFixes(fixes) => name_fixes(context, fixes),
        ResolutionCommand::SetImpact { began, ended } => impact::set_times(context, *began, *ended),
    }
}

fn name_fixes(context: &Context<'_>, fixes: &[ActionId]) -> Result<Decision, Refusal> {
    context.field_text(FIXES, &format_fixes(Some(fixes)), MAX_PARAGRAPH_CHARS)?;
    for &id in fixes {
        context.done(id)?;
        context.require_active(id)?;
    }
    if context.state.find_answered_fixes() == Some(fixes) {
        return Ok(Decision::default());
    }
    Ok(ActionEvent::FixesNamed { fixes: Some(fixes.to_vec()) }.into())
}
