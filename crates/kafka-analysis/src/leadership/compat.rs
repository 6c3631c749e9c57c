//! The lanes of earlier releases, for the functions that they released and the reports that are rebuilt.

use super::Loader;
use super::analysis::ClusterAnalysis;
use super::cards::to_status;
use super::history::BrokerHistory;
use analysis_base::framework::registry::EvidenceStore;
use analysis_base::framework::selection::step_of;
use api::records::LeadershipParams;
use charts::Marker;
use charts::inline::{Lane, LaneChart, Status};
use evidence::kafka::Broker;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;

/// How many lanes show their counts before the rest is folded.
const DOCUMENT_LANES: usize = 24;
const PROOF_LANES: usize = 6;

/// The SVG that documents used for leader counts over time. `None` for other evidence.
pub async fn draw_document_lanes(
    store: &dyn EvidenceStore,
    id: EvidenceId,
    markers: &[Marker],
) -> Option<String> {
    step_of(&store.state().find_run(id)?.query)?;
    let loader = Loader::new(store);
    if !loader.list_readings_up_to(0).await.contains(&id) {
        return None;
    }
    let params = LeadershipParams {
        of: id.to_string(),
        over: id.to_string(),
        ..LeadershipParams::default()
    };
    let reading = loader.load_reading(id).await?;
    let (analysis, _) = loader.analyze(reading, params, &[], Micros(0)).await.ok()?;
    analysis.draw_lanes(markers, |chart| chart.to_svg(DOCUMENT_LANES))
}

impl ClusterAnalysis {
    pub(super) fn draw_file_lanes(&self) -> Option<String> {
        self.draw_lanes(&self.markers, |chart| chart.to_svg(usize::MAX))
    }

    /// Markers are left out, because their words are not for every reader of a document.
    pub(super) fn draw_proof_lanes(&self) -> Option<String> {
        self.draw_lanes(&[], |chart| chart.to_narrow_svg(PROOF_LANES))
    }

    fn draw_lanes<T>(
        &self,
        markers: &[Marker],
        draw: impl FnOnce(&LaneChart<'_>) -> T,
    ) -> Option<T> {
        let history = self.history.as_ref()?;
        let list_states = |one: &BrokerHistory| self.list_states(&one.broker, history.window);
        let states: Vec<_> = history.brokers.iter().map(list_states).collect();
        let lanes = history.brokers.iter().zip(&states).map(|(one, states)| Lane {
            name: &one.label,
            led: &one.sampled,
            states,
            status: self.find_current_status(&one.broker),
        });
        Some(draw(&LaneChart {
            window: history.window,
            times: &history.times,
            step_secs: history.step_secs,
            even_share: &history.released_share,
            lanes: lanes.collect(),
            markers,
            cursor: None,
        }))
    }

    /// A broker's stall states within a window. Each sample stands for one step.
    fn list_states(&self, broker: &Broker, window: Window) -> Vec<(Window, Status)> {
        let Some(stalled) = &self.stalled else { return Vec::new() };
        let samples = stalled.conditions.find_history(broker, &self.known).into_iter().flatten();
        let mut states: Vec<(Window, Status)> = Vec::new();
        for (at, condition) in samples.filter(|(at, _)| (window.start..window.end).contains(*at)) {
            let (end, status) =
                (at.plus_secs(stalled.step_secs.into()).min(window.end), to_status(*condition));
            match states.last_mut() {
                Some((period, last)) if period.end >= *at && *last == status => period.end = end,
                _ => states.push((Window { start: *at, end }, status)),
            }
        }
        states
    }

    /// The status that the bars show at the selected time.
    fn find_current_status(&self, broker: &Broker) -> Option<Status> {
        let brokers = &self.snapshot.distribution.counts().brokers;
        let current = brokers.iter().find(|one| one.has_name(&broker.id, &self.known))?;
        let mut rows = self.ranking.iter().flat_map(|ranked| &ranked.rows);
        let condition = rows.find(|row| row.broker.id == current.id).and_then(|row| row.condition);
        self.find_status(current, condition)
    }
}
