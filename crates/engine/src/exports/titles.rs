//! Titles evidence with what the ledger does not hold: the catalog of instrumentation, the subject of
//! a commit, and the operation of a trace.

use super::proofs::ProofOptions;
use crate::Engine;
use analysis::changes::find_catalog_title;
use evidence::secrets::mask;
use ledger::evidence_title::{
    find_given_title, is_named_by_response, title_evidence, title_without_query,
};
use ledger::id::{EvidenceId, LedgerId};
use ledger::post_mortem::report::Report;
use ledger::proof::{CitedEvidence, Claim, ProofRequest};
use ledger::state::{Evidence, State};

impl Engine {
    /// The given title, or else the catalog's, or else the query if `options` allow that.
    pub(super) fn title_proof(
        &self,
        state: &State,
        record: &Evidence,
        options: ProofOptions,
    ) -> String {
        let title = match self.title_from_catalog(state, record.id) {
            Some(title) => title,
            None if options.hides_queries => title_without_query(state, record),
            None => title_evidence(state, record),
        };
        mask(&title).into_owned()
    }

    fn title_from_catalog(&self, state: &State, id: EvidenceId) -> Option<String> {
        let ask = &state.find_run(id)?.query.ask;
        if !ask.is_promql() || find_given_title(state, id).is_some() {
            return None;
        }
        let custom = self.0.custom_entries.get().cloned().unwrap_or_default();
        find_catalog_title(&mask(ask.text()), &custom)
    }

    /// A reference whose response cannot be read keeps its query as its title.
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
            } else if let Some(title) = self.title_from_catalog(state, reference.evidence) {
                reference.title = title;
            }
        }
    }
}

fn request_whole(id: EvidenceId) -> ProofRequest {
    let mut claim = Claim::default();
    claim.evidence = vec![CitedEvidence::new(id, Vec::new())];
    ProofRequest::Claim(claim)
}
