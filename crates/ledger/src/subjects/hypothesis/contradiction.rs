//! Contradictions: claims that cannot all be true.

use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::id::{AnyId, ContradictionId, FindingId};
use crate::model::actor::ActorKind;
use crate::model::event::{Cite, HypothesisEvent};
use crate::model::refusal::Refusal;
use crate::model::state::{Stamp, State, is_default};
use crate::replay::apply::Touched;
use crate::rules::{find_dismissal, find_dispute, find_support_conflict};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const MAX_SIDES: usize = 12;

/// Claims that cannot all be true.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contradiction {
    pub id: ContradictionId,
    pub text: String,
    /// The conflicting claims. There is only one if a finding is disputed, or if an agent objects
    /// to a marked root cause without citing anything.
    pub sides: Vec<AnyId>,
    pub noted: Stamp,
    pub explained: Option<Explanation>,
    /// When an agent last amended the finding during this dispute.
    #[serde(default, skip_serializing_if = "is_default")]
    pub agent_amendment: Option<Stamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    pub stamp: Stamp,
    pub text: String,
    pub cites: Vec<Cite>,
}

pub(crate) fn note(
    context: &Context<'_>,
    text: &str,
    sides: &[AnyId],
) -> Result<Decision, Refusal> {
    let text = context.text("the contradiction", text, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&text)?;
    let mut existing: Vec<AnyId> = Vec::new();
    for side in sides {
        match side {
            AnyId::EvidenceId(id) => drop(context.usable_evidence(*id)?),
            AnyId::FindingId(_) | AnyId::HypothesisId(_) | AnyId::MomentId(_)
                if context.state.claimed_at(*side).is_none() =>
            {
                return Err(context.not_found(*side));
            }
            // A retracted hypothesis can be a side while findings support it.
            AnyId::HypothesisId(id)
                if find_support_conflict(context.state, context.hypothesis(*id)?).is_some() => {}
            AnyId::FindingId(_) | AnyId::HypothesisId(_) | AnyId::MomentId(_) => {
                context.require_active(*side)?
            }
            _ => {
                let next_step = "Choose evidence, findings, hypotheses or timeline entries.";
                return Err(context
                    .invalid(format!("{side} can't be a side of a contradiction"), next_step));
            }
        }
        if !existing.contains(side) {
            existing.push(*side);
        }
    }
    if let [finding @ AnyId::FindingId(_)] = existing.as_slice() {
        if let Some(open) = find_dispute(context.state, *finding) {
            let next_step = format!("Add your reason as a comment on {}.", open.id);
            return Err(context.invalid(format!("{finding} is already disputed"), next_step));
        }
    } else if existing.len() < 2 || existing.len() > MAX_SIDES {
        let why = format!("{} distinct sides were given", existing.len());
        let next_step = format!("List the conflicting claims: at least 2, at most {MAX_SIDES}.");
        return Err(context.invalid(why, next_step));
    }
    let contradiction = ContradictionId::next(&context.state.contradictions);
    Ok(HypothesisEvent::ContradictionNoted { contradiction, text, sides: existing }.into())
}

/// An explanation must cite support, unless one of the sides has been retracted, or is a
/// hypothesis that was ruled out or superseded. A second person upholds a disputed finding with a
/// reason alone.
pub(crate) fn explain(
    context: &Context<'_>,
    contradiction: ContradictionId,
    text: &str,
) -> Result<Decision, Refusal> {
    let existing = context
        .state
        .contradictions
        .get(&contradiction)
        .ok_or_else(|| context.not_found(contradiction.into()))?;
    let text = context.text("the explanation", text, MAX_SENTENCE_CHARS)?;
    let before = existing.explained.as_ref().map_or(&[][..], |explained| &explained.cites);
    let cites = context.resolve_edit(before, &text)?;
    if existing
        .explained
        .as_ref()
        .is_some_and(|explained| explained.text == text && explained.cites == cites)
    {
        return Ok(Decision::default());
    }
    let has_dismissed_side = existing.sides.iter().any(|side| is_dismissed(context, *side));
    let disputed = existing.disputed_finding().and_then(|id| context.state.findings.get(&id));
    if disputed.is_some() && existing.explained.is_some() {
        let why = format!("the dispute {contradiction} has already ended");
        return Err(context.invalid(why, "Open it to see how."));
    }
    let is_second_opinion =
        disputed.is_some_and(|finding| finding.recorded.by != context.permit.actor().id);
    if !has_dismissed_side && !is_second_opinion && !cites.iter().any(Cite::is_support) {
        let next_step = "Cite evidence (E-17) or a finding (F-12) in the text, or retract the incorrect side first.";
        return Err(context.invalid("the explanation cites no supporting evidence", next_step));
    }
    Ok(HypothesisEvent::ContradictionExplained { contradiction, text, cites }.into())
}

/// What must directly precede an agent's amendment of a disputed finding. A dispute that an agent
/// opened is kept too, because a finding has only one, and people add their objections to it.
pub(crate) fn keep_dispute_open(context: &Context<'_>, finding: FindingId) -> Option<Decision> {
    if context.permit.actor().nature != ActorKind::Agent {
        return None;
    }
    let dispute = find_dispute(context.state, finding.into())?.id;
    let mark = HypothesisEvent::DisputeKeptOpen { contradiction: dispute }.into();
    let hint = format!("The dispute {dispute} stays open until a person accepts your amendment.");
    Some(Decision { events: vec![mark], hint: Some(hint) })
}

fn is_dismissed(context: &Context<'_>, side: AnyId) -> bool {
    let state = context.state;
    let AnyId::HypothesisId(id) = side else { return state.is_retracted(side) };
    state.hypotheses.get(&id).is_some_and(|hypothesis| find_dismissal(state, hypothesis).is_some())
}

/// Once one side is retracted, the others can all be true.
pub(crate) fn end_by_retraction(state: &mut State, stamp: &Stamp, claim: AnyId) -> Touched {
    end(state, stamp, &format!("{claim} was retracted."), |open| open.sides.contains(&claim))
}

/// Ends the disputes of an amended finding, because they were about its earlier wording. An
/// amendment that is marked as an agent's ends none.
pub(crate) fn end_by_amendment(state: &mut State, stamp: &Stamp, finding: FindingId) -> Touched {
    let mark = find_dispute(state, finding.into()).and_then(|open| open.agent_amendment.as_ref());
    if mark.is_some_and(|mark| mark.seq + 1 == stamp.seq) {
        return Touched::CONTRADICTIONS | Touched::HYPOTHESES;
    }
    let is_its_dispute = |open: &Contradiction| open.disputed_finding() == Some(finding);
    end(state, stamp, &format!("{finding} was amended."), is_its_dispute)
}

fn end(
    state: &mut State,
    stamp: &Stamp,
    reason: &str,
    is_ended: impl Fn(&Contradiction) -> bool,
) -> Touched {
    let mut touched = Touched::NOTHING;
    for contradiction in state.contradictions.values_mut() {
        if contradiction.explained.is_none() && is_ended(contradiction) {
            Arc::make_mut(contradiction).explained = Some(Explanation {
                stamp: stamp.clone(),
                text: reason.to_owned(),
                cites: Vec::new(),
            });
            touched = Touched::CONTRADICTIONS | Touched::HYPOTHESES;
        }
    }
    touched
}
