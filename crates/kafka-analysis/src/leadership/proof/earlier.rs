//! The pictures of versions that were published before versions were stored, and so are rebuilt.

use crate::leadership::analysis::ClusterAnalysis;
use crate::leadership::chart::Naming;
use analysis_base::framework::proofs::Wording;
use charts::Chart;
use charts::inline::FigureOptions;
use ledger::model::state::State;
use ledger::proof::{ChartProof, Claim, Proof, ProofContent};

impl ClusterAnalysis {
    /// The lanes, or else the ranking at one time.
    pub(super) fn rebuild_proof(
        &self,
        state: &State,
        claim: &Claim,
        mut options: FigureOptions,
    ) -> Option<Proof> {
        let id = self.snapshot.id;
        let wording = Wording::of(state, claim);
        let is_about_ranking =
            self.ranking.as_ref().is_some_and(|ranked| wording.contains(&ranked.sentence));
        if let Some(history) = &self.history
            && !is_about_ranking
        {
            let title = self.add_topics("Partitions led over time");
            let svg = self.draw_proof_lanes()?;
            let html = format!("<div class=\"figure-drawing\">{svg}</div>");
            let chart = ChartProof::new(html, svg, history.describe());
            return Some(Proof::new(id, title, String::new(), ProofContent::Chart(chart)));
        }
        options.is_key_chart = true;
        let mut rows = self.ranking.iter().flat_map(|ranked| &ranked.rows);
        // A signal that names none of these brokers would be a column without values.
        let chart = if rows.any(|row| row.value.is_some()) {
            self.ranking_chart(Naming::WordsOnly)?
        } else {
            Chart::of_distribution(&self.snapshot.distribution)?
        };
        let figure = chart.to_figure(&options)?;
        let mut proof = figure.into_proof(id, self.add_topics("Leadership per broker"));
        let mut details = vec![self.snapshot.at.short(), std::mem::take(&mut proof.detail)];
        details.extend(self.find_warning());
        details.retain(|detail| !detail.is_empty());
        proof.detail = details.join(". ");
        Some(proof)
    }
}
