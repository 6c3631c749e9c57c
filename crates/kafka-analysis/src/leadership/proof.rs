//! The chart of leadership beneath a claim, or in a document.

use super::analysis::ClusterAnalysis;
use super::kinds::is_ranking_signal;
use super::ranked::{RankedBrokers, RankedRow};
use super::{Loader, NAME, is_close, read_params};
use analysis::framework::proofs::{Wording, find_settings, list_cited};
use analysis::framework::registry::{Context, EvidenceStore};
use analysis::framework::selection::query_of;
use charts::inline::{Bar, BarChart, FigureOptions, LeadershipFigure};
use charts::{LeadershipChart, LeadershipLayout, Marker};
use evidence::time::Micros;
use kafka::origin_of;
use ledger::claim::Claim;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use service_types::records::{LeadershipParams, NOTHING};
use views::proof::{ChartProof, Proof, ProofContent};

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

/// The figure that documents have for a query of leader counts. `None` for other evidence.
pub async fn load_document_figure(
    store: &dyn EvidenceStore,
    id: EvidenceId,
    markers: Vec<Marker>,
) -> Option<LeadershipFigure> {
    origin_of(store.state().find_run(id)?.query.ask.text())?;
    let params = LeadershipParams {
        of: id.to_string(),
        over: id.to_string(),
        ..LeadershipParams::default()
    };
    let analysis = Loader::new(store).analyze_cited(id, params, Micros(0)).await?;
    let options = FigureOptions::default();
    let mut chart = analysis.to_chart();
    chart.markers = markers;
    let signal =
        analysis.choose_signal(false).and_then(|ranked| analysis.draw_signal(ranked, &options));
    Some(LeadershipFigure::new(chart, id, &options)?.with_signal(signal))
}

pub(super) async fn prove(context: &dyn Context, claim: &Claim) -> Option<Proof> {
    let loader = Loader::new(context.evidence());
    let state = loader.state;
    let settings = find_settings(state, claim, NAME);
    // In a version that predates the editor, a drafted finding is about one time, even if its reading has
    // a history.
    let omits_history = settings.is_some() && state.predates_editor();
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
        let over = if omits_history { NOTHING.to_owned() } else { id.to_string() };
        let params = LeadershipParams { of: id.to_string(), over, ..params.clone() };
        let Some(mut analysis) = loader.analyze_cited(id, params.clone(), now).await else {
            continue;
        };
        let mut options = FigureOptions::for_claim(state, &Wording::of(state, claim).join());
        if let Some(presentation) = &claim.presentation {
            options.present(state, id, presentation);
        }
        let claimed_at = claim.at.filter(|_| params.at.is_empty());
        if let Some(at) = analysis.choose_other_time(claimed_at, &options) {
            let params = LeadershipParams { at: at.rfc3339(), ..params };
            analysis = loader.analyze_cited(id, params, now).await?;
        }
        return analysis.draw_proof(context, claim, &options).await;
    }
    None
}

impl Loader<'_> {
    async fn analyze_cited(
        &self,
        id: EvidenceId,
        params: LeadershipParams,
        now: Micros,
    ) -> Option<ClusterAnalysis> {
        let reading = self.load_reading(id).await?;
        Some(self.analyze(reading, params, &[], now).await.ok()?.0)
    }
}

impl ClusterAnalysis {
    /// The bars show the time that the claim gives, and never a time outside the figure's range. `None`
    /// if the selected time will do.
    fn choose_other_time(
        &self,
        claimed_at: Option<Micros>,
        options: &FigureOptions,
    ) -> Option<Micros> {
        let history = self.history.as_ref()?;
        let shown = options.crop_window(history.window)?;
        let is_shown = |at: &Micros| (shown.start..=shown.end).contains(at);
        let mut times = history.times.iter().copied().filter(is_shown);
        let at = match claimed_at.filter(is_shown) {
            Some(claimed) => times.find(|at| *at >= claimed),
            None if is_shown(&self.snapshot.at) => None,
            None => times.rfind(|at| *at < shown.end),
        };
        at.filter(|at| *at != self.snapshot.at)
    }

    async fn draw_proof(
        &self,
        context: &dyn Context,
        claim: &Claim,
        options: &FigureOptions,
    ) -> Option<Proof> {
        let id = self.snapshot.id;
        let wording = Wording::of(context.evidence().state(), claim);
        let is_about_signal = self.ranking.as_ref().is_some_and(|ranked| {
            wording.contains(&ranked.sentence)
                || claim.evidence.iter().any(|cited| cited.id == ranked.id)
        });
        let signal = self.choose_signal(is_about_signal);
        let bars = signal.and_then(|ranked| self.draw_signal(ranked, options));
        let figure = LeadershipFigure::new(self.chart_figure(options), id, options)?;
        let drawn = context.draw_leadership(figure.chart(), LeadershipLayout::Figure).await.ok()?;
        let title = self.add_topics("Leadership per broker");
        let mut proof = figure.with_signal(bars).finish(&drawn).into_proof(id, title);
        for name in &mut proof.series {
            *name = self.find_hidden_name(name, options).unwrap_or_else(|| name.clone());
        }
        let time = self.history.is_none().then(|| self.snapshot.at.short());
        let signal_time =
            signal.map(|ranked| ranked.at).filter(|at| !is_close(*at, self.snapshot.at));
        let details: Vec<String> = time
            .into_iter()
            .chain([std::mem::take(&mut proof.detail)])
            .chain(signal_time.map(|at| format!("The signal is from {}", at.short())))
            .chain(self.find_warning())
            .filter(|detail| !detail.is_empty())
            .collect();
        proof.detail = details.join(". ");
        Some(proof)
    }

    /// The page's markers are left out, because their words are not for every reader of a document.
    fn chart_figure(&self, options: &FigureOptions) -> LeadershipChart {
        let mut chart = self.to_chart();
        chart.markers.clear();
        for broker in &mut chart.brokers {
            broker.is_hidden = self.find_hidden_name(&broker.name, options).is_some();
        }
        chart
    }

    /// The name under which an author left out the broker `label`. A stored figure may name a broker
    /// with its ID and its state.
    fn find_hidden_name(&self, label: &str, options: &FigureOptions) -> Option<String> {
        let all = &self.snapshot.distribution.counts().brokers;
        if options.hides(label) {
            return Some(label.to_owned());
        }
        let broker = all.iter().find(|broker| broker.has_label(label, all))?;
        let rows = self.ranking.iter().flat_map(|ranked| &ranked.rows);
        let ranked_names = rows.filter(|row| row.broker.id == broker.id).map(RankedRow::label);
        ranked_names.chain([broker.name(), broker.called()]).find(|name| options.hides(name))
    }

    /// Unless the claim is about it, the signal is shown only beside a snapshot of the same time.
    fn choose_signal(&self, is_about_signal: bool) -> Option<&RankedBrokers> {
        let is_beside = |at| self.history.is_none() && is_close(at, self.snapshot.at);
        self.ranking.as_ref().filter(|ranked| is_about_signal || is_beside(ranked.at))
    }

    /// The brokers are in the order of their counts. `None` if the signal names none of them.
    fn draw_signal(&self, ranked: &RankedBrokers, options: &FigureOptions) -> Option<ChartProof> {
        let all = &self.snapshot.distribution.counts().brokers;
        let to_bar =
            |row: &RankedRow| Bar { name: row.broker.label(all), value: row.value, status: None };
        let bars = ranked.rows.iter().map(to_bar);
        let bars = bars.filter(|bar| self.find_hidden_name(&bar.name, options).is_none()).collect();
        let chart = BarChart { title: ranked.signal.label(), bars, ..BarChart::default() };
        // An order needs the healthy brokers at its end too, so it gets as many bars as a key chart.
        let mut options = options.clone();
        options.is_key_chart = true;
        match chart.to_chart("").to_figure(&options)?.content {
            ProofContent::Chart(drawn) => Some(drawn),
            _ => None,
        }
    }
}
