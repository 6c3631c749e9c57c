//! Decides the steps of a hypothesis.

use super::{STEPS, revision};
use crate::decide::Context;
use crate::id::HypothesisId;
use crate::model::event::{Event, HypothesisEvent};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::rules::steps::{MAX_STEP_CHARS, Step, StepRole};

/// Bounds the size of one event. More than a thousand findings fit.
const MAX_STEP_LIST_CHARS: usize = 100_000;

/// Inserts a step after the steps with the same or an earlier role.
pub(crate) fn insert(steps: &mut Vec<Step>, step: Step) {
    let rank = |role| StepRole::ALL.iter().position(|other| *other == role);
    let before = steps.iter().rposition(|other| rank(other.role) <= rank(step.role));
    steps.insert(before.map_or(0, |index| index + 1), step);
}

/// A step may keep a retracted finding, so that the others stay editable. Views flag it.
pub(crate) fn write(
    context: &Context<'_>,
    id: HypothesisId,
    steps: &[Step],
) -> Result<Vec<Event>, Refusal> {
    revision::check_may_revise(context, id)?;
    for (step, number) in steps.iter().zip(1..) {
        check_step(context, step, number)?;
    }
    let lines = context.field_text(STEPS, &Step::write_all(steps), MAX_STEP_LIST_CHARS)?;
    let current = context.hypothesis(id)?.steps.as_ref();
    let cites = context.resolve_edit(current.map_or(&[], |current| &current.cites), &lines)?;
    if current.map_or(steps.is_empty(), |current| current.steps == steps && current.cites == cites)
    {
        return Ok(Vec::new());
    }
    Ok(vec![HypothesisEvent::StepsWritten { hypothesis: id, steps: steps.to_vec(), cites }.into()])
}

fn check_step(context: &Context<'_>, step: &Step, number: usize) -> Result<(), Refusal> {
    let refuse =
        |why: String, next_step: &str| context.refuse(RefusalKind::Invalid, why, next_step);
    if step.role == StepRole::Unknown {
        return Err(refuse(format!("step {number} cannot be read"), "Edit the steps first."));
    }
    context.optional_text(&format!("step {number}"), &step.text, MAX_STEP_CHARS)?;
    if step.at.is_some_and(|at| at > context.now) {
        return Err(refuse(format!("step {number} is in the future"), "Enter an earlier time."));
    }
    match step.finding {
        Some(finding) => context.finding(finding).map(drop),
        None if step.text.is_empty() => {
            let why = format!("step {number} has no text and no finding");
            Err(refuse(why, "Say what happened, or choose a finding."))
        }
        None => Ok(()),
    }
}
