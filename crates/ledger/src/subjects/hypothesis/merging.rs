//! Decides the merge of two hypotheses that say the same, and its undoing.
//!
//! The survivor keeps its words, its age and its role. The fold gives it the tests and findings of the
//! absorbed hypothesis. Steps are one list that people edit, so this module copies them.

use super::steps;
use crate::decide::Context;
use crate::decide::marked_cause::apply_draft;
use crate::id::HypothesisId;
use crate::model::event::{Event, HypothesisEvent};
use crate::model::refusal::Refusal;
use crate::model::state::State;
use crate::rules::root_causes;
use crate::rules::steps::Step;

/// Merges `id` into `survivor`. `None` undoes that.
pub(crate) fn merge(
    context: &Context<'_>,
    id: HypothesisId,
    survivor: Option<HypothesisId>,
) -> Result<Vec<Event>, Refusal> {
    let Some(survivor_id) = survivor else { return undo(context, id) };
    let state = context.state;
    if state.absorbed_by(id) == Some(survivor_id) {
        return Ok(Vec::new());
    }
    // Both lookups refuse an absorbed hypothesis, which also rules out cycles.
    let (absorbed, survivor) = (context.hypothesis(id)?, context.hypothesis(survivor_id)?);
    if id == survivor_id {
        let why = "a hypothesis cannot be merged into itself";
        return Err(context.invalid(why, "Choose another hypothesis."));
    }
    context.require_active(id)?;
    context.require_active(survivor_id)?;
    let other_way = format!("Merge {survivor_id} into {id} instead.");
    if absorbed.cause.is_some() && survivor.cause.is_none() {
        return Err(context.conflict(format!("{id} was marked as the root cause"), other_way));
    }
    if let Some(successor) = state.superseded_by(survivor_id) {
        let why = format!("{survivor_id} was superseded by {successor}");
        return Err(context.conflict(why, other_way));
    }
    let mut events = Vec::new();
    if absorbed.proposed.is_some() && survivor.proposed.is_none() {
        let (text, cites) = (survivor.text.clone(), survivor.cites.clone());
        events.push(Event::Hypothesis(HypothesisEvent::Proposed {
            hypothesis: survivor_id,
            text,
            cites,
        }));
    }
    events.extend(copy_steps(context, id, survivor_id)?);
    events.push(HypothesisEvent::Merged { hypothesis: id, survivor: Some(survivor_id) }.into());
    check_root_cause_stays(context, &events, [id, survivor_id])?;
    Ok(events)
}

/// A tidier table must not cost the incident its root cause.
fn check_root_cause_stays(
    context: &Context<'_>,
    events: &[Event],
    [absorbed, survivor]: [HypothesisId; 2],
) -> Result<(), Refusal> {
    let is_cause =
        |state: &State, id: HypothesisId| root_causes(state).iter().any(|cause| cause.id == id);
    let (cause, other) = if is_cause(context.state, survivor) {
        (survivor, absorbed)
    } else if is_cause(context.state, absorbed) {
        (absorbed, survivor)
    } else {
        return Ok(());
    };
    let mut merged = context.state.clone();
    for event in events {
        apply_draft(context, &mut merged, event);
    }
    if is_cause(&merged, survivor) {
        return Ok(());
    }
    Err(context.conflict(
        format!("{cause} is the root cause, and would stop being it because {other} was set aside"),
        format!("Reopen {other} first, or rule out {cause}."),
    ))
}

/// Adds the steps that the survivor lacks, in the order of the roles, and records which they were.
fn copy_steps(
    context: &Context<'_>,
    absorbed: HypothesisId,
    survivor: HypothesisId,
) -> Result<Vec<Event>, Refusal> {
    let mut all = context.state.steps(survivor);
    let mut copied = Vec::new();
    for (position, step) in context.state.steps(absorbed).into_iter().enumerate() {
        let is_same = |other: &Step| {
            *other == step || step.finding.is_some() && other.finding == step.finding
        };
        if !all.iter().any(is_same) {
            steps::insert(&mut all, step);
            copied.push(position);
        }
    }
    if copied.is_empty() {
        return Ok(Vec::new());
    }
    let mut events = steps::write(context, survivor, &all)?;
    events.push(HypothesisEvent::StepsCopied { hypothesis: absorbed, positions: copied }.into());
    Ok(events)
}

/// What was added to the survivor since the merge stays with it, as does a copied step that somebody
/// has edited.
fn undo(context: &Context<'_>, id: HypothesisId) -> Result<Vec<Event>, Refusal> {
    let state = context.state;
    let Some(survivor) = state.absorbed_by(id) else { return Ok(Vec::new()) };
    if let Some(later) = state.absorbed_by(survivor) {
        let why = format!("{id} was merged into {survivor}, which was then merged into {later}");
        return Err(context.conflict(why, format!("Undo the merge of {survivor} first.")));
    }
    let mut events = vec![HypothesisEvent::Merged { hypothesis: id, survivor: None }.into()];
    if let Some(absorbed) = state.hypotheses.get(&id).filter(|found| !found.copied_steps.is_empty())
    {
        let positions = &absorbed.copied_steps;
        let originals = state.steps(id);
        let mut kept = state.steps(survivor);
        kept.retain(|step| positions.iter().all(|position| originals.get(*position) != Some(step)));
        events.extend(steps::write(context, survivor, &kept)?);
        events.push(HypothesisEvent::StepsCopied { hypothesis: id, positions: Vec::new() }.into());
    }
    Ok(events)
}
