//! Builds the [`Claim`] of a finding or a step, which says what its proof must show.

use super::rows::list_steps;
use crate::claim::{CitedEvidence, Claim};
use crate::id::{AnyId, EvidenceId, FindingId};
use crate::model::event::{CitationKind, Cite};
use crate::model::linked_runs::AnalysisRequest;
use crate::model::state::{Finding, Stamp, State};
use crate::rules::{evidence_behind, explanations};
use crate::text::{citations, cited_lines};
use std::sync::Arc;

pub fn claim_of_finding(state: &State, finding: &Finding) -> Claim {
    Claim { finding: Some(finding.id), ..claim_of_text(state, &finding.text, &finding.cites) }
        .with_stored_view(state)
}

/// The first citation comes first, and then the evidence with cited lines.
pub fn claim_of_text(state: &State, text: &str, cites: &[Cite]) -> Claim {
    let first = evidence_behind(state, cites).first().copied();
    let mut evidence = to_cited_evidence(list_evidence(state, text, cites));
    evidence.sort_by_key(|cited| Some(cited.id) != first);
    Claim { text: text.to_owned(), evidence, ..Claim::default() }
}

fn to_cited_evidence(evidence: Vec<(EvidenceId, Vec<u32>)>) -> Vec<CitedEvidence> {
    let convert = |(id, mut lines): (EvidenceId, Vec<u32>)| {
        lines.sort_unstable();
        lines.dedup();
        CitedEvidence { id, lines }
    };
    evidence.into_iter().map(convert).collect()
}

/// Evidence with cited lines comes first.
pub(super) fn list_evidence(
    state: &State,
    text: &str,
    cites: &[Cite],
) -> Vec<(EvidenceId, Vec<u32>)> {
    let findings = cites.iter().filter_map(|cite| match cite.id {
        AnyId::FindingId(id) => state.findings.get(&id),
        _ => None,
    });
    let texts: Vec<&str> = findings.map(|finding| finding.text.as_str()).chain([text]).collect();
    let with_lines = |id: EvidenceId| {
        let own = cites.iter().filter(|cite| cite.id == AnyId::from(id));
        let mut lines: Vec<u32> = own.filter_map(|cite| cite.line).collect();
        lines.extend(texts.iter().flat_map(|text| cited_lines(text, id.into())));
        (id, lines)
    };
    let (mut evidence, whole): (Vec<_>, Vec<_>) = (evidence_behind(state, cites).into_iter())
        .map(with_lines)
        .partition(|(_, lines)| !lines.is_empty());
    evidence.extend(whole);
    evidence
}

/// The claim whose view `owner` stores, as the report has it. `None` if it has no evidence.
pub fn find_claim(state: &State, owner: AnyId) -> Option<Claim> {
    let causes = explanations(state);
    let steps = causes.iter().flat_map(|cause| list_steps(state, cause));
    let of_steps = steps.filter_map(|step| step.claim());
    let of_causes = causes.iter().flat_map(|cause| {
        let claim = claim_of_text(state, &cause.text, &cause.cites);
        let evidence = claim.evidence.clone().into_iter();
        evidence.map(move |cited| {
            Claim { evidence: vec![cited], ..claim.clone() }.with_stored_view(state)
        })
    });
    let of_finding = match owner {
        AnyId::FindingId(id) => state.findings.get(&id).map(|found| claim_of_finding(state, found)),
        _ => None,
    };
    let mut claims = of_steps.chain(of_causes).chain(of_finding);
    claims.find(|claim| claim.find_owner() == Some(owner) && !claim.evidence.is_empty())
}

/// Adds a finding that is still being typed to a copy of the `state`, and returns its claim. `page` is
/// the analysis that drafted it. `None` unless its first `evidence` exists.
pub fn draft_claim(
    state: &mut State,
    text: &str,
    evidence: &[EvidenceId],
    page: Option<AnalysisRequest>,
) -> Option<Claim> {
    let result = state.evidence.get(evidence.first()?)?;
    let stamp = Stamp { seq: state.seq + 1, ..result.recorded.clone() };
    let cited = evidence.iter().map(|id| (AnyId::from(*id), None)).chain(citations(text));
    let finding = Finding {
        id: FindingId::next(&state.findings),
        stream: result.stream.clone(),
        text: text.to_owned(),
        cites: cited.map(|(id, line)| Cite { id, line, how: CitationKind::RestsOn }).collect(),
        severity: None,
        pass: state.current_pass(),
        recorded: stamp,
        answers: Vec::new(),
        reasoning: None,
        ruled_out: None,
        could_not_check: None,
        amended: Vec::new(),
        mended: None,
        describes_impact: false,
    };
    if let Some(page) = page {
        let facts = Arc::make_mut(&mut state.evidence_facts);
        facts.analysis_requests.insert(finding.id.into(), Arc::new(page));
    }
    let claim = claim_of_finding(state, &finding);
    state.findings.insert(finding.id, Arc::new(finding));
    Some(claim)
}
