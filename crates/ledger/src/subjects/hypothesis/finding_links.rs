//! Decides what a finding means for a hypothesis.

use super::{Bearing, revision, steps};
use crate::decide::{Context, Decision};
use crate::id::{FindingId, HypothesisId};
use crate::model::event::{Event, HypothesisEvent};
use crate::model::refusal::Refusal;
use crate::rules::steps::Step;
use crate::rules::{find_dismissal, find_flaw, linked_findings, underlying_evidence};

/// Links a finding or, without a `bearing`, unlinks it. A hunch becomes a hypothesis.
pub(crate) fn link(
    context: &Context<'_>,
    id: HypothesisId,
    bearing: Option<Bearing>,
    finding: FindingId,
) -> Result<Decision, Refusal> {
    let mut decision = Decision::default();
    if bearing.is_none() {
        context.finding(finding)?;
        revision::check_may_revise(context, id)?;
    } else {
        decision = check_finding(context, id, finding)?;
    }
    let is_support = bearing == Some(Bearing::Supports);
    if is_support {
        warn_of_dismissal(context, id, &mut decision)?;
    }
    let mut kept = context.state.steps(id);
    let count = kept.len();
    kept.retain(|step| is_support || step.finding != Some(finding));
    if kept.len() < count {
        decision.events.extend(steps::write(context, id, &kept)?);
    }
    decision.events.push(set_link(id, bearing, finding));
    Ok(decision)
}

/// Adds a step. If a step already has the same finding, that step is moved and gets the new role.
pub(crate) fn add_step(
    context: &Context<'_>,
    id: HypothesisId,
    mut step: Step,
) -> Result<Decision, Refusal> {
    let Some(finding) = step.finding else {
        return Err(context.invalid("the step has no finding", "Choose a finding."));
    };
    let state = context.state;
    let role = step.role;
    let mut decision = check_finding(context, id, finding)?;
    warn_of_dismissal(context, id, &mut decision)?;
    let mut all = state.steps(id);
    if let Some(index) = all.iter().position(|other| other.finding == Some(finding)) {
        let old = all.remove(index);
        step = Step { role, at: step.at.or(old.at), ..old };
    }
    steps::insert(&mut all, step);
    decision.events.extend(steps::write(context, id, &all)?);
    let bearing = role.is_support().then_some(Bearing::Supports);
    let was_linked = linked_findings(state, id).any(|(found, _)| found.id == finding);
    if was_linked || bearing.is_some() {
        decision.events.push(set_link(id, bearing, finding));
    }
    Ok(decision)
}

/// Replaces all the steps.
pub(crate) fn replace_steps(
    context: &Context<'_>,
    id: HypothesisId,
    new_steps: &[Step],
) -> Result<Decision, Refusal> {
    context.active_hypothesis(id)?;
    let mut decision = Decision::from(steps::write(context, id, new_steps)?);
    if !new_steps.is_empty() {
        warn_of_dismissal(context, id, &mut decision)?;
    }
    Ok(decision)
}

/// The finding is recorded all the same, because the dismissal may be what is wrong.
fn warn_of_dismissal(
    context: &Context<'_>,
    id: HypothesisId,
    decision: &mut Decision,
) -> Result<(), Refusal> {
    if let Some(dismissal) = find_dismissal(context.state, context.hypothesis(id)?) {
        let hint = format!(
            "Saved, but {id} was {}. A trigger, cause or support for it is a contradiction, which \
             the coordinator sees and can settle by reopening it.",
            dismissal.kind.label()
        );
        add_hint(decision, hint);
    }
    Ok(())
}

fn add_hint(decision: &mut Decision, hint: String) {
    decision.hint = Some(match decision.hint.take() {
        Some(earlier) => format!("{earlier} {hint}"),
        None => hint,
    });
}

fn check_finding(
    context: &Context<'_>,
    id: HypothesisId,
    finding: FindingId,
) -> Result<Decision, Refusal> {
    let state = context.state;
    if state.incident.as_ref().is_some_and(|incident| incident.closed.is_some()) {
        let next_step = "Reopen the incident first.";
        return Err(context.conflict("the incident is closed", next_step));
    }
    let (hypothesis, found) = (context.hypothesis(id)?, context.active_finding(finding)?);
    let evidence = underlying_evidence(state, finding, None);
    context.require_successful_evidence(&evidence, "Record a finding with current evidence.")?;
    let proposed = hypothesis.proposed.is_none().then(|| {
        Event::Hypothesis(HypothesisEvent::Proposed {
            hypothesis: id,
            text: hypothesis.text.clone(),
            cites: hypothesis.cites.clone(),
        })
    });
    let hint = find_flaw(state, found)
        .map(|flaw| format!("{finding} is saved, but does not count for or against {id}. {flaw}"));
    Ok(Decision { events: proposed.into_iter().collect(), hint })
}

pub(crate) fn set_link(
    hypothesis: HypothesisId,
    bearing: Option<Bearing>,
    finding: FindingId,
) -> Event {
    HypothesisEvent::FindingLinked { hypothesis, finding: Some(finding), bearing }.into()
}
