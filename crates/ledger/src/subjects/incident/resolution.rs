//! Decides the answers that [`crate::rules::resolution`] reads. An answer that has lapsed is recorded
//! again, even with the same value.

use crate::decide::check::MAX_PARAGRAPH_CHARS;
use crate::decide::{Context, Decision};
use crate::id::ActionId;
use crate::model::command::ResolutionCommand;
use crate::model::event::{ActionEvent, TimelineEvent};
use crate::model::refusal::Refusal;
use crate::rules::incident_start;
use crate::rules::resolution::{are_in_order, encode_period};
use crate::subjects::action::{FIXES, format_fixes};
use evidence::time::Window;

/// Bounds the size of one event. More than a thousand periods fit.
const MAX_PERIOD_LIST_CHARS: usize = 100_000;
/// The key chart is queried from the first period on, and no episode is found a year before the onset.
const MAX_LEAD_SECS: i64 = 366 * 86_400;

pub(crate) fn decide(
    context: &Context<'_>,
    command: &ResolutionCommand,
) -> Result<Decision, Refusal> {
    match command {
        ResolutionCommand::NameFixes(fixes) => name_fixes(context, fixes),
        ResolutionCommand::ChoosePeriods(periods) => choose_periods(context, periods),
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

fn choose_periods(context: &Context<'_>, periods: &[Window]) -> Result<Decision, Refusal> {
    let text = periods.iter().copied().map(encode_period).collect::<Vec<_>>().join(" ");
    context.optional_text("the list of periods", &text, MAX_PERIOD_LIST_CHARS)?;
    if !are_in_order(periods) {
        let hint = "Give each as START/END in RFC 3339 format, oldest first and without overlap.";
        return Err(context.invalid("the periods of impact are not valid", hint));
    }
    if periods.iter().any(|period| context.now < period.end) {
        return Err(context.invalid("a period of impact ends in the future", "Leave it out."));
    }
    let earliest = incident_start(context.state).plus_secs(-MAX_LEAD_SECS);
    if periods.iter().any(|period| period.start < earliest) {
        let why = "a period of impact begins more than a year before the onset";
        return Err(context.invalid(why, "Leave it out."));
    }
    if context.state.list_chosen_periods() == periods {
        return Ok(Decision::default());
    }
    Ok(TimelineEvent::PeriodsChosen { periods: periods.to_vec() }.into())
}
