//! Decides which episodes of an alert rule are set aside as unrelated.

use super::{Context, edit};
use crate::id::TimelineEntryId;
use crate::model::event::{Attribute, Event};
use crate::model::refusal::Refusal;
use crate::rules::episodes::SetAside;

/// An empty value restores the rule and all its episodes. Returns `None` if nothing changes.
pub(super) fn choose(
    context: &Context<'_>,
    rule: TimelineEntryId,
    value: &str,
) -> Result<Option<Event>, Refusal> {
    const HINT: &str = "Open the dialog again, and choose from its list.";
    let lanes = context.state.list_lanes();
    let Some(lane) = lanes.find(rule) else {
        return Err(context.invalid(format!("{rule} is not an alert rule of this incident"), HINT));
    };
    let Some(choice) = SetAside::parse(value) else {
        return Err(
            context.invalid("the choice is neither a rule nor the time of an episode", HINT)
        );
    };
    let episodes = || lane.earlier.iter().chain(&lane.episodes).chain(&lane.unrelated);
    if let SetAside::Episodes(times) = &choice
        && let Some(at) = times.iter().find(|at| !episodes().any(|episode| episode.includes(**at)))
    {
        let why = format!("{rule} has no episode at {} UTC", at.day_time());
        return Err(context.invalid(why, HINT));
    }
    edit::set_attribute(context, Some(rule.into()), Attribute::SetAside, &choice.to_value())
}
