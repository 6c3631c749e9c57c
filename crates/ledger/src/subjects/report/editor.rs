//! Decides the edits of the post-mortem. Each one applies to the current state, and stores the whole
//! outline or section that results.

use crate::decide::{Context, Decision};
use crate::model::authoring::{ReportEdit, SuggestedChange};
use crate::model::event::Event;
use crate::model::refusal::Refusal;
use replacing::Rewording;

mod limits;
mod outline;
mod replacing;
mod reviews;
mod sections;
mod suggestions;

pub(crate) fn edit(context: &Context<'_>, edit: &ReportEdit) -> Result<Decision, Refusal> {
    let decision = decide_edit(context, edit.clone())?;
    limits::check_editor_size(context, &decision.events)?;
    Ok(decision)
}

pub(crate) fn suggest(
    context: &Context<'_>,
    change: &SuggestedChange,
) -> Result<Decision, Refusal> {
    let events = suggestions::suggest(context, change.clone())?;
    limits::check_editor_size(context, &events)?;
    Ok(Decision { events, hint: None })
}

fn decide_edit(context: &Context<'_>, edit: ReportEdit) -> Result<Decision, Refusal> {
    let events: Vec<Event> = match edit {
        ReportEdit::Write { section, text, base, basis } => {
            return sections::write(context, &section, &text, base, &basis);
        }
        ReportEdit::WriteReworded { section, suggestion, heading, text, base, basis } => {
            let rewording = Rewording { section, suggestion, heading, text, base, basis };
            return replacing::write_reworded(context, &rewording);
        }
        ReportEdit::Restore { section, base } => {
            let mut events = sections::restore(context, &section, base)?;
            events.extend(replacing::keep_replaced(context, &section, Some(""), None));
            events
        }
        ReportEdit::ShowRow { row, is_shown } => sections::show_row(context, &row, is_shown)?,
        ReportEdit::ChangeFigure { section, slot, figure } => {
            sections::change_figure(context, &section, &slot, &figure)?
        }
        ReportEdit::KeepAsPastBelief { section, belief } => {
            sections::keep_as_past_belief(context, &section, belief)?
        }
        ReportEdit::Add { heading, text, before } => {
            let key = outline::name_next_section(context);
            let mut events = outline::add(context, &key, &heading, before.as_ref())?;
            events.extend(sections::set_text(context, &key, &text, "")?);
            events
        }
        ReportEdit::Rename { section, heading } => outline::rename(context, &section, &heading)?,
        ReportEdit::RenameFrom { section, seen, heading } => {
            return replacing::rename_from(context, &section, &seen, &heading);
        }
        ReportEdit::Move { section, before } => outline::place(context, &section, before.as_ref())?,
        ReportEdit::Include { section, is_included } => {
            outline::include(context, &section, is_included)?
        }
        ReportEdit::ShowToManagement { section, is_shown } => {
            outline::change_entry(context, &section, |entry| entry.is_for_management = is_shown)?
        }
        ReportEdit::Accept { suggestion, text, base, basis } => {
            replacing::accept(context, &suggestion, text.as_deref(), base, &basis)?
        }
        ReportEdit::Dismiss { suggestion } => suggestions::dismiss(context, &suggestion),
        ReportEdit::AskForReview { reviewer } => vec![reviews::ask(context, reviewer)?],
        ReportEdit::Approve { base } => vec![reviews::approve(context, base)?],
        ReportEdit::Comment { text } => vec![reviews::comment(context, &text)?],
    };
    Ok(Decision { events, hint: None })
}
