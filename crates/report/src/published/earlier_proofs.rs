//! Keeps the proofs of the versions that were published before their content was stored.
//!
//! Those showed a step's cited lines at full length. Without any, they showed the result that matched
//! the step best. It is no longer known which one that was, so an appendix has all but the first.

use super::is_from_earlier_release;
use crate::model::{Content, PlacedProof, Placement, Report, ReportSection};
use ledger::claim::{CitedEvidence, Claim};
use ledger::model::state::State;
use views::proof::ProofRequest;

/// Those releases chose among this many results.
const MAX_CANDIDATES: usize = 8;

/// `state` is the state that the version was published from.
pub fn restore_proofs(report: &mut Report, state: &State) {
    let mut others = Vec::new();
    for content in report.sections.iter_mut().flat_map(|section| &mut section.content) {
        match content {
            Content::Proof(placed) => restore_length(placed),
            Content::Steps(steps) => {
                for placed in steps.iter_mut().filter_map(|step| step.proof.as_mut()) {
                    restore_length(placed);
                    if let ProofRequest::Claim(claim) = &mut placed.request {
                        claim.evidence.sort_by_key(|cited| cited.lines.is_empty());
                    }
                    others.extend(list_other_candidates(placed));
                }
            }
            _ => {}
        }
    }
    // The earliest releases have an appendix of their own for this.
    if !others.is_empty() && !is_from_earlier_release(state) {
        let heading = "Appendix: other evidence of the steps";
        report.sections.push(ReportSection::new(
            "steps-evidence",
            heading,
            Placement::Appendix,
            others,
        ));
    }
}

fn restore_length(placed: &mut PlacedProof) {
    placed.max_height = None;
    if let ProofRequest::Claim(claim) = &mut placed.request {
        claim.keeps_hunks = true;
    }
}

fn list_other_candidates(placed: &PlacedProof) -> Vec<Content> {
    let ProofRequest::Claim(claim) = &placed.request else { return Vec::new() };
    if claim.evidence.iter().any(|cited| !cited.lines.is_empty()) {
        return Vec::new();
    }
    let place = |cited: &CitedEvidence| {
        let request = ProofRequest::Claim(Claim { evidence: vec![cited.clone()], ..claim.clone() });
        Content::Proof(PlacedProof { request, ..placed.clone() })
    };
    claim.evidence.iter().take(MAX_CANDIDATES).skip(1).map(place).collect()
}
