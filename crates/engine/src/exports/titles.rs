//! Improves the titles in the evidence appendix with what only a stored response holds: the subject
//! of a commit, and the operation of a trace.

use super::proofs::ProofOptions;
use crate::Engine;
use ledger::evidence_title::is_named_by_response;
use ledger::id::{EvidenceId, LedgerId};
use ledger::post_mortem::report::Report;
use ledger::proof::{CitedEvidence, Claim, ProofRequest};
use ledger::state::State;

impl Engine {
    /// A reference whose response cannot be read keeps its general title.
    pub(super) async fn title_references(
        &self,
        ledger: &LedgerId,
        state: &State,
        report: &mut Report,
    ) {
        let references = report.references.iter().map(|reference| reference.evidence);
        let requests: Vec<ProofRequest> =
            references.filter(|id| is_named_by_response(state, *id)).map(request_whole).collect();
        let proofs = self.load_proofs(ledger, state, &requests, ProofOptions::default()).await;
        for reference in &mut report.references {
            if let Some(proof) = proofs.get(&request_whole(reference.evidence)) {
                reference.title.clone_from(&proof.title);
            }
        }
    }
}

fn request_whole(id: EvidenceId) -> ProofRequest {
    let mut claim = Claim::default();
    claim.evidence = vec![CitedEvidence::new(id, Vec::new())];
    ProofRequest::Claim(claim)
}
