//! Decides disputes of tests, and the roles that a hypothesis can have besides being a cause.

use super::{Bearing, CONTRIBUTION, conclusion, finding_links, merging, reopening};
use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::id::{HypothesisId, QuestionId};
use crate::model::actor::ActorKind;
use crate::model::command::HypothesisChange;
use crate::model::event::{Event, HypothesisEvent, QuestionEvent};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::State;
use crate::rules::{HypothesisState, state_of};

pub(crate) fn decide(
    context: &Context<'_>,
    id: HypothesisId,
    command: &HypothesisChange,
) -> Result<Decision, Refusal> {
    context.require_item(id)?;
    // A finding for a hypothesis that was merged meanwhile joins the others of its survivor.
    let holder = context.state.find_survivor(id);
    let link = |bearing, finding| finding_links::link(context, holder, bearing, finding);
    Ok(match command {
        HypothesisChange::Support(finding) => link(Some(Bearing::Supports), *finding)?,
        HypothesisChange::RuleOut(finding) => link(Some(Bearing::RulesOut), *finding)?,
        HypothesisChange::Unlink(finding) => link(None, *finding)?,
        HypothesisChange::AddStep(step) => finding_links::add_step(context, holder, step.clone())?,
        HypothesisChange::WriteSteps(steps) => finding_links::replace_steps(context, id, steps)?,
        HypothesisChange::Reopen { why } => reopening::reopen(context, id, why)?.into(),
        HypothesisChange::MarkContributing { how } => mark_contributing(context, id, how)?.into(),
        HypothesisChange::Supersede { successor } => supersede(context, id, *successor)?.into(),
        HypothesisChange::Merge { survivor } => merging::merge(context, id, *survivor)?.into(),
        HypothesisChange::DraftConclusion { text } => conclusion::draft(context, id, text)?,
        HypothesisChange::Conclude { text } => conclusion::conclude(context, id, text)?.into(),
    })
}

/// A dispute cannot be withdrawn: the test is answered again instead.
pub(crate) fn dispute(
    context: &Context<'_>,
    test: QuestionId,
    why: &str,
) -> Result<Event, Refusal> {
    let state = context.state;
    let Some(id) = context.question(test)?.refutes else {
        let why = format!("{test} is not a test of a hypothesis");
        let next_step = "Retract the finding that answers it, or ask a new question.";
        return Err(context.invalid(why, next_step));
    };
    let hypothesis = context.active_hypothesis(id)?;
    let disputed = state.dispute(test).map_or(0, |dispute| dispute.stamp.seq);
    let refuters = hypothesis.refuters.iter().filter(|refuter| refuter.question == test);
    if refuters.flat_map(|refuter| &refuter.looks).all(|result| result.stamp.seq < disputed) {
        let why = "the test has no undisputed result";
        return Err(context.conflict(why, "Wait for its next result."));
    }
    let why = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    let cites = context.resolve_citations(&why)?;
    Ok(QuestionEvent::Disputed { question: test, why, cites }.into())
}

/// An empty `how` removes the mark.
fn mark_contributing(
    context: &Context<'_>,
    id: HypothesisId,
    how: &str,
) -> Result<Vec<Event>, Refusal> {
    let hypothesis = context.active_hypothesis(id)?;
    check_may_revise(context, id)?;
    if how.trim().is_empty() {
        return Ok(clear_contribution(context.state, id).into_iter().collect());
    }
    if matches!(
        state_of(context.state, hypothesis),
        HypothesisState::Refuted | HypothesisState::Demoted
    ) {
        let why = format!("{id} was ruled out or marked as only a trigger");
        let next_step = "Propose a new hypothesis that says how it contributed.";
        return Err(context.conflict(why, next_step));
    }
    let how = context.field_text(CONTRIBUTION, how, MAX_SENTENCE_CHARS)?;
    let cites = context.resolve_citations(&how)?;
    let mut events: Vec<_> = set_successor(context.state, id, None).into_iter().collect();
    if hypothesis.contribution.as_ref().is_none_or(|old| old.text != how || old.cites != cites) {
        events.push(HypothesisEvent::MarkedContributing { hypothesis: id, how, cites }.into());
    }
    Ok(events)
}

/// Without a `successor`, it restores the hypothesis.
pub(crate) fn supersede(
    context: &Context<'_>,
    id: HypothesisId,
    successor: Option<HypothesisId>,
) -> Result<Vec<Event>, Refusal> {
    context.active_hypothesis(id)?;
    check_may_revise(context, id)?;
    let state = context.state;
    let Some(successor) = successor else {
        return Ok(set_successor(state, id, None).into_iter().collect());
    };
    context.active_hypothesis(successor)?;
    // Requiring a current successor also rules out cycles.
    if successor == id || state.superseded_by(successor).is_some() {
        let why = format!("{successor} is superseded, or is the same hypothesis");
        return Err(context.invalid(why, "Choose a current hypothesis."));
    }
    let replacement = set_successor(state, id, Some(successor));
    Ok(clear_contribution(state, id).into_iter().chain(replacement).collect())
}

/// Makes a hypothesis a candidate for the cause again.
pub(super) fn clear_roles(state: &State, id: HypothesisId) -> Vec<Event> {
    clear_contribution(state, id).into_iter().chain(set_successor(state, id, None)).collect()
}

/// Only a person marks a root cause, so only a person may reword it or change its role.
pub(crate) fn check_may_revise(context: &Context<'_>, id: HypothesisId) -> Result<(), Refusal> {
    if context.hypothesis(id)?.cause.is_some() && context.permit.actor().nature != ActorKind::Person
    {
        let why = format!("a person marked {id} as a root cause");
        let next_step = "Suggest the change in the note, or dispute one of its tests.";
        return Err(context.refuse(RefusalKind::Forbidden, why, next_step));
    }
    Ok(())
}

fn clear_contribution(state: &State, hypothesis: HypothesisId) -> Option<Event> {
    state.contribution(hypothesis)?;
    let (how, cites) = (String::new(), Vec::new());
    Some(HypothesisEvent::MarkedContributing { hypothesis, how, cites }.into())
}

/// `None` if nothing changes.
fn set_successor(
    state: &State,
    hypothesis: HypothesisId,
    successor: Option<HypothesisId>,
) -> Option<Event> {
    (state.superseded_by(hypothesis) != successor)
        .then(|| HypothesisEvent::Superseded { hypothesis, successor }.into())
}
