//! Decides which episodes of an alert rule are set aside as unrelated.

use crate::decide::check::MAX_PARAGRAPH_CHARS;
use crate::decide::{Context, Decision};
use crate::id::TimelineEntryId;
use crate::model::refusal::Refusal;
use crate::rules::episodes::SetAside;
use crate::subjects::alert::{AlertEvent, SET_ASIDE};

pub(crate) fn choose(
    context: &Context<'_>,
    rule: TimelineEntryId,
    choice: &SetAside,
) -> Result<Decision, Refusal> {
    const HINT: &str = "Open the dialog again, and choose from its list.";
    context.require_item(rule)?;
    let lanes = context.state.list_lanes();
    let Some(lane) = lanes.find(rule) else {
        return Err(context.invalid(format!("{rule} is not an alert rule of this incident"), HINT));
    };
    let episodes = || lane.earlier.iter().chain(&lane.episodes).chain(&lane.unrelated);
    if let SetAside::Episodes(times) = choice
        && let Some(at) = times.iter().find(|at| !episodes().any(|episode| episode.includes(**at)))
    {
        let why = format!("{rule} has no episode at {} UTC", at.day_time());
        return Err(context.invalid(why, HINT));
    }
    context.field_text(SET_ASIDE, &choice.to_value(), MAX_PARAGRAPH_CHARS)?;
    if context.state.find_set_aside(rule).map_or(choice.is_empty(), |current| current == *choice) {
        return Ok(Decision::default());
    }
    Ok(AlertEvent::SetAside { entry: rule, choice: Some(choice.clone()) }.into())
}
