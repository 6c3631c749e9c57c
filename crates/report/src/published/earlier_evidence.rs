//! The evidence that the internal versions of earlier releases showed: every cited line, the start
//! of each cited text, and the result of each query.

use crate::evidence_list::describe_plain_outcome;
use crate::figures::is_quoted;
use crate::findings::active_findings;
use crate::material_of;
use crate::model::{Content, Placement, Report, ReportSection};
use crate::references::{build_reference, place_proof};
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::actor::Names;
use ledger::model::event::{Material, Profile};
use ledger::model::state::State;
use ledger::rules::steps::claims::claim_of_finding;
use ledger::rules::steps::rows::{StepRow, list_steps};
use ledger::rules::{explanations, supporting_evidence, supporting_findings};
use std::collections::BTreeSet;
use views::proof::ProofRequest;

/// Those releases showed at most this many claims' cited lines, and this many whole results.
const MAX_FIGURES: usize = 60;
const MAX_WHOLE_RESULTS_PER_CLAIM: usize = 3;
/// How many cited lines, or lines of a text, they quoted.
const MAX_QUOTED_LINES: usize = 60;

/// The evidence that stood beneath the steps and findings, and the pasted texts. A proof that a step
/// shows in full is not printed again.
pub(super) fn prove_findings(state: &State, names: &Names) -> ReportSection {
    let mut claims = split_by_evidence(state, &list_claims(state));
    claims.extend(list_pasted(state).map(|id| quote(Claim::of_evidence(id))));
    let proofs = claims.into_iter().map(|claim| {
        Content::Proof(place_proof(state, names, Profile::Internal, ProofRequest::Claim(claim)))
    });
    let heading = "Appendix: evidence of the findings";
    ReportSection::new("findings-evidence", heading, Placement::Appendix, proofs.collect())
}

/// Gives the pasted texts among the attachments the length that they had.
pub(super) fn lengthen_quotes(report: &mut Report) {
    for content in report.sections.iter_mut().flat_map(|section| &mut section.content) {
        if let Content::Proof(placed) = content
            && let ProofRequest::Claim(Claim { quoted_lines: Some(limit), .. }) =
                &mut placed.request
        {
            *limit = MAX_QUOTED_LINES;
        }
    }
}

/// Adds the results to the table of evidence, and rows for what the report no longer cites.
pub(super) fn complete_references(report: &mut Report, state: &State, names: &Names) {
    if report.references.is_empty() {
        return;
    }
    let mut listed: BTreeSet<EvidenceId> =
        report.references.iter().map(|reference| reference.evidence).collect();
    let cited = list_claims(state).into_iter().flat_map(|claim| claim.evidence);
    let pinned = state.overview_pins.iter().map(|pin| pin.evidence);
    let missing = cited.map(|cited| cited.id).chain(pinned).filter(|id| listed.insert(*id));
    let records = missing.filter_map(|id| state.evidence.get(&id));
    report.references.extend(records.map(|record| build_reference(state, names, record)));
    for reference in &mut report.references {
        if let Some(record) = state.evidence.get(&reference.evidence) {
            reference.result = describe_plain_outcome(state, record);
        }
    }
}

/// Those of the causes come first, so that the limits drop only other findings.
fn list_claims(state: &State) -> Vec<Claim> {
    let mut claims = Vec::new();
    for cause in explanations(state) {
        if !state.steps(cause.id).is_empty() {
            claims.extend(list_steps(state, cause).iter().filter_map(StepRow::claim));
        }
        let findings = supporting_findings(state, cause).into_iter();
        claims.extend(findings.map(|finding| claim_of_finding(state, finding)));
        claims.extend(supporting_evidence(state, cause).into_iter().map(Claim::of_evidence));
    }
    claims.extend(active_findings(state).map(|finding| claim_of_finding(state, finding)));
    claims
}

/// One claim for each piece of evidence that was shown, and none twice. Evidence whose lines have
/// been quoted is not also shown whole.
fn split_by_evidence(state: &State, claims: &[Claim]) -> Vec<Claim> {
    let mut parts = Vec::new();
    let mut shown: BTreeSet<&CitedEvidence> = BTreeSet::new();
    let mut quoting_claims = 0;
    let mut whole_results = 0;
    for claim in claims {
        let narrow =
            |cited: &CitedEvidence| Claim { evidence: vec![cited.clone()], ..claim.clone() };
        let new = claim.evidence.iter().filter(|cited| !shown.contains(cited));
        let (mut whole, picked): (Vec<&CitedEvidence>, Vec<&CitedEvidence>) =
            new.partition(|cited| cited.lines.is_empty());
        if !picked.is_empty() && quoting_claims < MAX_FIGURES {
            quoting_claims += 1;
            parts.extend(picked.iter().map(|cited| quote(narrow(cited))));
            shown.extend(picked);
        }
        whole.retain(|cited| shown.iter().all(|known| known.id != cited.id));
        let room = MAX_WHOLE_RESULTS_PER_CLAIM.min(MAX_FIGURES - whole_results);
        for cited in whole.into_iter().take(room) {
            whole_results += 1;
            shown.insert(cited);
            let is_text = state.find_run(cited.id).is_none() && is_quoted(state, cited.id);
            parts.push(if is_text { quote(narrow(cited)) } else { narrow(cited) });
        }
    }
    parts
}

fn list_pasted(state: &State) -> impl Iterator<Item = EvidenceId> {
    let is_listed = |id: &EvidenceId| {
        let item = AnyId::from(*id);
        state.cited_by.contains_key(&item)
            || state.pinned.contains(&item)
            || state.overview_pins.iter().any(|pin| pin.evidence == *id)
    };
    let is_pasted = |id: &EvidenceId| matches!(material_of(state, *id), Some(Material::Paste));
    state.evidence.keys().copied().filter(is_pasted).filter(is_listed)
}

fn quote(claim: Claim) -> Claim {
    Claim { quoted_lines: Some(MAX_QUOTED_LINES), ..claim }
}
