//! Decides retractions and reaffirmations.

use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::id::{AnyId, EvidenceId, RetractionId};
use crate::model::event::{AffirmedClaim, RetractionEvent};
use crate::model::refusal::Refusal;
use crate::rules::retraction_impact::RetractionImpact;
use crate::rules::{needs_second_review, underlying_evidence};
use crate::text::citations;

fn retract_on_evidence(
    context: &Context<'_>,
    claim: AnyId,
    refuted_by: &[EvidenceId],
    why: &str,
    believed: &str,
) -> Result<Decision, Refusal> {
    check_retractable(context, claim)?;
    let next_step = "Cite the evidence that refutes it. To cite a person, add their statement as evidence first.";
    let refuted_by = context.require_successful_evidence(refuted_by, next_step)?;
    if refuted_by.iter().any(|refuting| AnyId::from(*refuting) == claim) {
        return Err(context.invalid(
            format!("{claim} cannot be the evidence for its own retraction"),
            "Cite other evidence that refutes it.",
        ));
    }
    record_retraction(context, claim, refuted_by, why, believed)
}

fn check_retractable(context: &Context<'_>, claim: AnyId) -> Result<(), Refusal> {
    let refuse = |why: String, next_step: &str| Err(context.invalid(why, next_step));
    match claim {
        AnyId::FindingId(id) => drop(context.active_finding(id)?),
        AnyId::HypothesisId(_) | AnyId::MomentId(_)
            if context.state.claimed_at(claim).is_none() =>
        {
            return Err(context.not_found(claim));
        }
        AnyId::HypothesisId(id) => context.require_active(context.hypothesis(id)?.id)?,
        AnyId::MomentId(_) => context.require_active(claim)?,
        AnyId::EvidenceId(id) => drop(context.usable_evidence(id)?),
        AnyId::ParagraphId(id) => context.require_active(context.paragraph(id)?.id)?,
        AnyId::QuestionId(_) => return refuse(format!("{claim} is a question"), "Close it."),
        AnyId::ActionId(_) => {
            return refuse(format!("{claim} is an action"), "Measure its effect instead.");
        }
        AnyId::FollowUpId(_) => {
            return refuse(format!("{claim} is a follow-up"), "Close it, and say why.");
        }
        AnyId::PredictionId(_) => {
            return refuse(
                format!("{claim} is a test"),
                "Record its outcome instead. An unexpected result is valid too.",
            );
        }
        AnyId::ContradictionId(_) => {
            return refuse(format!("{claim} is a contradiction"), "Explain it.");
        }
        AnyId::RetractionId(_) => {
            return refuse(
                format!("{claim} is a retraction"),
                "Record the claim again, with new supporting evidence.",
            );
        }
    }
    Ok(())
}

fn record_retraction(
    context: &Context<'_>,
    claim: AnyId,
    refuted_by: Vec<EvidenceId>,
    why: &str,
    believed: &str,
) -> Result<Decision, Refusal> {
    let why = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    let believed = context.optional_text("why it was believed", believed, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&why)?;
    context.resolve_citations(&believed)?;
    let retraction = RetractionId::next(&context.state.retractions);
    Ok(RetractionEvent::Retracted { retraction, claim, killed_by: refuted_by, why, believed }
        .into())
}

/// A claim that says more than its evidence shows needs no other evidence to be withdrawn.
pub(crate) fn retract(
    context: &Context<'_>,
    claim: AnyId,
    reasons: &[AnyId],
    why: &str,
    believed: &str,
) -> Result<Decision, Refusal> {
    if reasons.is_empty() {
        check_retractable(context, claim)?;
        return record_retraction(context, claim, Vec::new(), why, believed);
    }
    let mut why = why.trim().to_owned();
    let mut evidence = Vec::new();
    for reason in reasons {
        match *reason {
            AnyId::EvidenceId(id) => evidence.push(id),
            AnyId::FindingId(id) if *reason != claim => {
                context.active_finding(id)?;
                evidence.extend(underlying_evidence(context.state, id, Some(claim)));
                if !why.is_empty()
                    && !citations(&why).into_iter().any(|(cited, _)| cited == *reason)
                {
                    why = format!("{why} ({id})");
                }
            }
            _ => {
                return Err(context.invalid(
                    format!("{reason} cannot be the reason for this retraction"),
                    "Choose evidence or another finding.",
                ));
            }
        }
    }
    retract_on_evidence(context, claim, &evidence, &why, believed)
}

/// Whether the actor is reviewing a finding that someone else produced alone.
fn is_second_review(context: &Context<'_>, claim: AnyId) -> bool {
    let AnyId::FindingId(id) = claim else { return false };
    let Some(finding) = context.state.findings.get(&id) else { return false };
    finding.recorded.by != context.permit.actor().id && needs_second_review(context.state, finding)
}

pub(crate) fn affirm(
    context: &Context<'_>,
    claims: &[AnyId],
    why: &str,
) -> Result<Decision, Refusal> {
    let why = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&why)?;
    let impact = RetractionImpact::of(context.state);
    let mut affirmed: Vec<AffirmedClaim> = Vec::new();
    for claim in claims {
        if context.state.claimed_at(*claim).is_none() {
            return Err(context.not_found(*claim));
        }
        context.require_active(*claim)?;
        if is_second_review(context, *claim) {
            affirmed.push(AffirmedClaim { claim: *claim, despite: Vec::new() });
            continue;
        }
        // Nothing to do if the claim has already been reaffirmed or revised.
        let Some(flagged) = impact.for_item(*claim) else { continue };
        if !affirmed.iter().any(|existing| existing.claim == *claim) {
            affirmed.push(AffirmedClaim {
                claim: *claim,
                despite: flagged.falls.iter().map(|dependency| dependency.retraction).collect(),
            });
        }
    }
    if affirmed.is_empty() {
        return Ok(Decision::default());
    }
    Ok(RetractionEvent::Affirmed { claims: affirmed, why }.into())
}
