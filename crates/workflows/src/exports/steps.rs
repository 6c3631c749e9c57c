//! Draws the proofs of the steps of a hypothesis.

use super::Reports;
use super::proofs::ProofOptions;
use core_services::parsing::track_reads;
use ledger::id::{HypothesisId, LedgerId, Slug};
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use ledger::rules::steps::rows::StepRow;
use service_types::charts::ProofSize;
use views::proof::{Proof, ProofContent, ProofRequest};
use views::steps::{StepsView, steps_view};

impl Reports {
    pub(crate) async fn load_steps(
        &self,
        ledger: &LedgerId,
        slug: &Slug,
        state: &State,
        id: HypothesisId,
        size: ProofSize,
    ) -> Option<StepsView> {
        let mut view = steps_view(state, id)?;
        // Tracked as a whole, so that proofs and sparklines wait for a failing store only once.
        track_reads(self.add_proofs(ledger, slug, state, &mut view.steps, size)).await;
        Some(view)
    }

    async fn add_proofs(
        &self,
        ledger: &LedgerId,
        slug: &Slug,
        state: &State,
        steps: &mut [StepRow],
        size: ProofSize,
    ) {
        let to_request = |step: &StepRow| step.claim().map(ProofRequest::Claim);
        let requests: Vec<ProofRequest> = steps.iter().filter_map(to_request).collect();
        let options = ProofOptions::default();
        let proofs = self.load_proofs(ledger, state, &requests, options).await;
        for step in steps {
            let loaded = to_request(step).and_then(|request| proofs.get(&request)).cloned();
            let Some(proof) = loaded.or_else(|| name_evidence(state, step)) else { continue };
            step.proof_evidence = vec![proof.evidence];
            step.proof = match size {
                ProofSize::Line => self.draw_line(ledger, state, proof).await,
                ProofSize::Full => {
                    let incident_url = format!("/i/{slug}");
                    let parts = proof.split();
                    step.proof_evidence = parts.iter().map(|part| part.evidence).collect();
                    let render = |part: &Proof| {
                        let image_url = format!("{incident_url}/{}/raw", part.evidence);
                        part.to_html(&incident_url, Some(&image_url))
                    };
                    parts.iter().map(render).collect()
                }
            };
        }
    }

    /// A chart becomes the sparkline of its evidence, or else only its title.
    async fn draw_line(&self, ledger: &LedgerId, state: &State, mut proof: Proof) -> String {
        if let ProofContent::Chart(drawn) = &mut proof.content {
            let chart =
                self.charts.load_chart(ledger, state, proof.evidence.into(), true, None).await;
            drawn.html = chart.ok().and_then(|chart| chart.draw_sparkline()).unwrap_or_default();
        }
        proof.to_line_html()
    }
}

/// A link, a code reference or redacted evidence has nothing to show, but the step does have evidence.
fn name_evidence(state: &State, step: &StepRow) -> Option<Proof> {
    let (id, _) = step.evidence.first()?;
    let title = title_evidence(state, state.evidence.get(id)?);
    Some(Proof::new(*id, title, String::new(), ProofContent::Outcome))
}
