//! Decides how evidence is read and shown. A choice that changes nothing gives no event.

use super::{
    ANALYSIS_REQUEST, CAPTURE_TIME, EvidenceEvent, FILE_KIND, PROOF_VIEW, TIME_ZONE, UNIT, UNITS,
};
use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::{AnyId, EvidenceId};
use crate::model::event::Event;
use crate::model::linked_runs::AnalysisRequest;
use crate::model::proof_view::ProofView;
use crate::model::refusal::Refusal;
use evidence::time::Micros;
use serde_json::json;
use std::sync::Arc;

pub(super) fn name_analysis(
    context: &Context<'_>,
    item: AnyId,
    request: &AnalysisRequest,
) -> Result<Decision, Refusal> {
    context.require_item(item)?;
    if !matches!(item, AnyId::QuestionId(_) | AnyId::FindingId(_)) {
        return Err(Refusal::misplaced(ANALYSIS_REQUEST, item));
    }
    context.field_text(ANALYSIS_REQUEST, &json!(request).to_string(), MAX_PARAGRAPH_CHARS)?;
    if context.state.evidence_facts.analysis_requests.get(&item).map(Arc::as_ref) == Some(request) {
        return Ok(Decision::default());
    }
    Ok(EvidenceEvent::AnalysisNamed { item, request: Some(request.clone()) }.into())
}

pub(super) fn choose_proof(
    context: &Context<'_>,
    owner: AnyId,
    view: &ProofView,
) -> Result<Decision, Refusal> {
    context.require_item(owner)?;
    if !matches!(owner, AnyId::FindingId(_) | AnyId::EvidenceId(_)) {
        return Err(Refusal::misplaced(PROOF_VIEW, owner));
    }
    context.field_text(PROOF_VIEW, &json!(view).to_string(), MAX_PARAGRAPH_CHARS)?;
    if context.state.evidence_facts.proof_views.get(&owner).map(Arc::as_ref) == Some(view) {
        return Ok(Decision::default());
    }
    Ok(EvidenceEvent::ProofChosen { owner, view: Some(Box::new(view.clone())) }.into())
}

pub(super) fn set_unit(
    context: &Context<'_>,
    evidence: EvidenceId,
    unit: &str,
) -> Result<Decision, Refusal> {
    context.require_item(evidence)?;
    let unit = context.field_text(UNIT, unit, MAX_TITLE_CHARS)?;
    let known = UNITS.map(|(name, _)| name);
    if !unit.is_empty() && !known.contains(&unit.as_str()) {
        let hint = format!("Choose one of: {}.", known.join(", "));
        return Err(context.invalid_field(UNIT, &unit, hint));
    }
    if context.state.find_chosen_unit(evidence).unwrap_or_default() == unit {
        return Ok(Decision::default());
    }
    Ok(EvidenceEvent::UnitSet { evidence, unit }.into())
}

pub(super) fn correct_file(
    context: &Context<'_>,
    evidence: EvidenceId,
    kind: &str,
    taken_at: Option<Micros>,
    zone: &str,
) -> Result<Decision, Refusal> {
    context.require_item(evidence)?;
    let kind = context.field_text(FILE_KIND, kind, MAX_TITLE_CHARS)?;
    if let Some(future) = taken_at.filter(|at| *at > context.now) {
        let hint = "Enter a date and time in the past.";
        return Err(context.invalid_field(CAPTURE_TIME, &future.rfc3339(), hint));
    }
    let zone = context.field_text(TIME_ZONE, zone, MAX_TITLE_CHARS)?;
    let current = context.state.file_corrections(evidence);
    let changes = [
        (kind != current.kind).then_some(EvidenceEvent::FileKindSet { evidence, kind }),
        (taken_at != current.taken_at)
            .then_some(EvidenceEvent::CaptureTimeSet { evidence, taken_at }),
        (zone != current.zone).then_some(EvidenceEvent::TimeZoneSet { evidence, zone }),
    ];
    Ok(changes.into_iter().flatten().map(Event::Evidence).collect::<Vec<_>>().into())
}
