//! Decides the steps of a hypothesis.

use super::Context;
use super::edit::set_attribute;
use crate::event::{Attribute, Event};
use crate::id::HypothesisId;
use crate::refusal::{Refusal, RefusalKind};
use crate::steps::{MAX_STEP_CHARS, MAX_STEPS, Step};

/// A step may keep a retracted finding, so that the others stay editable. Views flag it.
pub(super) fn write(
    context: &Context<'_>,
    id: HypothesisId,
    lines: &str,
) -> Result<Vec<Event>, Refusal> {
    super::revision::check_may_revise(context, id)?;
    let steps =
        lines.trim().lines().zip(1..).map(|(line, number)| check_step(context, line, number));
    let value = Step::write_all(&steps.collect::<Result<Vec<_>, _>>()?);
    Ok(Vec::from_iter(set_attribute(context, Some(id.into()), Attribute::Steps, &value)?))
}

fn check_step(context: &Context<'_>, line: &str, number: usize) -> Result<Step, Refusal> {
    let refuse =
        |why: String, next_step: &str| context.refuse(RefusalKind::Invalid, why, next_step);
    if number > MAX_STEPS {
        let why = format!("a hypothesis can have at most {MAX_STEPS} steps");
        return Err(refuse(why, "Combine or remove some steps."));
    }
    let step = Step::parse(line).ok_or_else(|| {
        refuse(
            format!("step {number} cannot be read"),
            "Write it as: role | time | finding | text.",
        )
    })?;
    context.optional_text(&format!("step {number}"), &step.text, MAX_STEP_CHARS)?;
    if step.at.is_some_and(|at| at > context.now) {
        return Err(refuse(format!("step {number} is in the future"), "Enter an earlier time."));
    }
    match step.finding {
        Some(finding) => context.finding(finding).map(|_| step),
        None if step.text.is_empty() => {
            let why = format!("step {number} has no text and no finding");
            Err(refuse(why, "Say what happened, or choose a finding."))
        }
        None => Ok(step),
    }
}
