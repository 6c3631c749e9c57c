//! Draws the evidence of the steps of a hypothesis.

use super::charts::title_of;
use super::quotes::{describe_unreadable, load_quote};
use crate::Engine;
use crate::parsing::{check_reads, track_reads};
use api::charts::ProofSize;
use ledger::id::{HypothesisId, LedgerId};
use ledger::post_mortem::{Quote, render_excerpt};
use ledger::state::State;
use ledger::text::escape_html;
use ledger::view::describe_result;
use ledger::view::steps::{StepsView, steps_view};

const MAX_PROOFS: usize = 2;

#[derive(Clone, Default)]
pub(crate) struct Proof {
    html: String,
    /// Whether it shows more than a headline.
    has_content: bool,
}

impl Engine {
    pub(crate) async fn load_steps(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: HypothesisId,
        size: ProofSize,
    ) -> Option<StepsView> {
        // Tracked as a whole, so that all proofs together wait for a failing store only once.
        track_reads(self.add_proofs(ledger, state, id, size)).await.0
    }

    async fn add_proofs(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: HypothesisId,
        size: ProofSize,
    ) -> Option<StepsView> {
        let mut view = steps_view(state, id)?;
        for step in &mut view.steps {
            let mut proofs = Vec::new();
            for (evidence, lines) in std::mem::take(&mut step.evidence).into_iter().take(MAX_PROOFS)
            {
                let quote = Quote::new(evidence, lines, step.occurred.map(|occurred| occurred.at));
                let drawing = Box::pin(self.draw_proof(ledger, state, quote, size));
                proofs.push((evidence, drawing.await));
            }
            if size == ProofSize::Line {
                proofs.sort_by_key(|(_, proof)| !proof.has_content);
                proofs.truncate(1);
            }
            step.proof_evidence = proofs.iter().map(|(evidence, _)| *evidence).collect();
            step.proof = proofs.into_iter().map(|(_, proof)| proof.html).collect();
        }
        Some(view)
    }

    /// A chart, or else lines, or else only the headline.
    async fn draw_proof(
        &self,
        ledger: &LedgerId,
        state: &State,
        quote: Quote,
        size: ProofSize,
    ) -> Proof {
        let Some(record) = state.evidence.get(&quote.evidence) else { return Proof::default() };
        let (id, is_line) = (record.id, size == ProofSize::Line);
        let content = if record.summary().is_some_and(|summary| summary.series > 0) {
            let chart = self.load_chart(ledger, state, id.into(), true, None).await.ok();
            chart.and_then(|chart| chart.draw_sparkline())
        } else if is_line && record.run().is_none() && quote.lines.is_empty() {
            // The title of a file says more than its first line.
            None
        } else {
            let excerpt = load_quote(self.bodies.as_ref(), ledger, state, quote, Some(size)).await;
            excerpt.map(|excerpt| render_excerpt(&excerpt))
        };
        let headline = describe_result(state, record).headline.rounded().phrase();
        let has_content = content.is_some();
        let notice = || check_reads().is_err().then(|| render_excerpt(&describe_unreadable(id)));
        let html = format!(
            "<figure>{}<figcaption><b>{}</b> <span>{}</span></figcaption></figure>",
            content.or_else(notice).unwrap_or_default(),
            escape_html(&headline),
            escape_html(&title_of(state, record)),
        );
        Proof { html, has_content }
    }
}
