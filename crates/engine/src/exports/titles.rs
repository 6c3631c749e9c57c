//! Improves the titles in the evidence appendix with what only a stored response holds: the subject
//! of a commit, and the operation of a trace.

use super::ProofOptions;
use crate::Engine;
use ledger::evidence_title::is_named_by_response;
use ledger::id::LedgerId;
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
        let options = ProofOptions::new(report.profile);
        for reference in &mut report.references {
            if !is_named_by_response(state, reference.evidence) {
                continue;
            }
            let mut claim = Claim::default();
            claim.evidence = vec![CitedEvidence { id: reference.evidence, lines: Vec::new() }];
            let proofs =
                self.load_proofs(ledger, state, &[ProofRequest::Claim(claim)], options).await;
            if let Some(proof) = proofs.into_values().next() {
                reference.title = proof.title;
            }
        }
    }
}
