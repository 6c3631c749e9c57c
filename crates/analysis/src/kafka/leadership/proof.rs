//! The chart of the Leadership page that proves a claim: the ranking at one time, or the lanes.

use super::analysis::ClusterAnalysis;
use super::chart::Naming;
use super::kinds::is_ranking_signal;
use super::{Loader, NAME, is_close, read_params};
use crate::framework::proofs::{Wording, find_settings, list_cited};
use crate::framework::registry::Context;
use crate::framework::selection::query_of;
use api::records::{LeadershipParams, NOTHING};
use charts::Chart;
use charts::inline::FigureOptions;
use evidence::kafka::origin_of;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::proof::{ChartProof, Claim, Proof, ProofContent};

/// The cited evidence that may have leader counts. Pasted output is a table of its own, so it counts
/// only if the page drafted the finding.
pub(super) fn list_readings(state: &State, claim: &Claim) -> Vec<EvidenceId> {
    let is_drafted = find_settings(state, claim, NAME).is_some();
    let readings = list_cited(state, claim).filter(|record| match query_of(record) {
        Some((query, _)) => origin_of(query.ask.text()).is_some(),
        None => is_drafted && record.run().is_none(),
    });
    readings.map(|record| record.id).collect()
}

pub(super) async fn prove(context: &dyn Context, claim: &Claim) -> Option<Proof> {
    let loader = Loader::new(context.evidence());
    let state = loader.state;
    let settings = find_settings(state, claim, NAME);
    let is_drafted = settings.is_some();
    let mut params = read_params(&settings.unwrap_or_default());
    if params.signal.is_empty()
        && let Some(signal) = list_cited(state, claim).find(|record| is_ranking_signal(record))
    {
        params.signal = signal.id.to_string();
    }
    // A time such as `now-5m` means what it did when the finding was recorded.
    let finding = claim.finding.and_then(|id| state.findings.get(&id));
    let now = finding.map_or_else(|| context.now(), |finding| finding.recorded.at);
    for id in list_readings(state, claim) {
        let Some(reading) = loader.load_reading(id).await else { continue };
        let over = if is_drafted { NOTHING.to_owned() } else { id.to_string() };
        let params = LeadershipParams { of: id.to_string(), over, ..params.clone() };
        let (analysis, _) = loader.analyze(reading, params, &[], now).await.ok()?;
        return analysis.to_proof(state, claim);
    }
    None
}

impl ClusterAnalysis {
    /// The page drafts findings about its ranking, even if the reading also has a history.
    fn to_proof(&self, state: &State, claim: &Claim) -> Option<Proof> {
        let id = self.snapshot.id;
        let wording = Wording::of(state, claim);
        let mut options = FigureOptions::for_claim(state, &wording.join());
        if let Some(presentation) = &claim.presentation {
            options.present(state, id, presentation);
        }
        let is_about_ranking =
            self.ranking.as_ref().is_some_and(|ranked| wording.contains(&ranked.sentence));
        if let Some(history) = &self.history
            && !is_about_ranking
        {
            let title = self.add_topics("Partitions led over time");
            if claim.presentation.is_some() {
                return Some(self.draw_figure_lanes(&options)?.into_proof(id, title));
            }
            let svg = self.draw_proof_lanes()?;
            let html = format!("<div class=\"figure-drawing\">{svg}</div>");
            let chart = ChartProof::new(html, svg, history.describe());
            return Some(Proof::new(id, title, String::new(), ProofContent::Chart(chart)));
        }
        // An order needs the healthy brokers at its end too, so it gets as many bars as a key chart.
        options.is_key_chart = true;
        // A caption gives one time for the figure, so it has a signal of another only if that is cited.
        let is_distant = |at| !state.predates_editor() && !is_close(at, self.snapshot.at);
        let is_cited = |id| claim.evidence.iter().any(|cited| cited.id == id);
        let ranking = (self.ranking.as_ref())
            .filter(|ranked| !is_distant(ranked.at) || is_about_ranking || is_cited(ranked.id));
        let mut rows = ranking.iter().flat_map(|ranked| &ranked.rows);
        // A signal that names none of these brokers would be a column without values.
        let chart = if rows.any(|row| row.value.is_some()) {
            self.ranking_chart(Naming::WordsOnly)?
        } else {
            Chart::of_distribution(&self.snapshot.distribution)?
        };
        let figure = chart.to_figure(&options)?;
        let mut proof = figure.into_proof(id, self.add_topics("Leadership per broker"));
        let mut details = vec![self.snapshot.at.short(), std::mem::take(&mut proof.detail)];
        let signal_time = ranking.map(|ranked| ranked.at).filter(|at| is_distant(*at));
        details.extend(signal_time.map(|at| format!("The signal is from {}", at.short())));
        details.extend(self.find_warning());
        details.retain(|detail| !detail.is_empty());
        proof.detail = details.join(". ");
        Some(proof)
    }
}
