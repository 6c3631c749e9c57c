//! Decides which episodes of an alert rule are set aside as unrelated.

use crate::decide::{Context, Decision, field};
use crate::id::TimelineEntryId;
use crate::model::event::Attribute;
use crate::model::refusal::Refusal;
use crate::rules::episodes::SetAside;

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
    field::set(context, Some(rule.into()), Attribute::SetAside, &choice.to_value())
}
