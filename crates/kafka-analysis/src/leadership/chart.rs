//! The charts of the leadership page. Each has its own URL.

use super::analysis::ClusterAnalysis;
use super::kinds::is_snapshot;
use super::ranked::RankedRow;
use super::scrapes::summarize_scrapes;
use super::{Loader, is_close};
use analysis_base::framework::registry::EvidenceStore;
use analysis_base::framework::selection::step_of;
use api::records::LeadershipParams;
use charts::{Chart, ChartParams, Mark, RankingRow};
use evidence::kafka::Totals;
use evidence::reading::Data;
use evidence::time::Micros;
use ledger::id::EvidenceId;

/// Whether the axis of a signal has the ID of its evidence. A proof has no IDs.
#[derive(Clone, Copy)]
pub(super) enum Naming {
    WithEvidence,
    WordsOnly,
}

/// The chart that documents use for a leadership snapshot, ranked as on the page. `None`
/// for other evidence.
pub async fn build_document_chart(store: &dyn EvidenceStore, id: EvidenceId) -> Option<Chart> {
    if !is_snapshot(store.state(), id) {
        return None;
    }
    let loader = Loader::new(store);
    let params = LeadershipParams { of: id.to_string(), ..LeadershipParams::default() };
    let reading = loader.load_reading(id).await?;
    let (analysis, _) = loader.analyze(reading, params, &[], Micros(0)).await.ok()?;
    analysis.ranking_chart(Naming::WithEvidence)
}

impl ClusterAnalysis {
    /// Builds the chart named `part`. `broker` selects a per-broker chart.
    pub fn chart(&self, part: &str, broker: &str) -> Option<Chart> {
        match part {
            "ranking" => self.ranking_chart(Naming::WithEvidence),
            "history" => {
                Some(self.history.as_ref()?.combined_chart().with_markers(&self.markers, 0))
            }
            "broker" => {
                let history = self.history.as_ref()?;
                let shifts = history
                    .shifts
                    .iter()
                    .map(|shift| Mark { id: history.id.into(), at: shift.end });
                let marks = self.marks.iter().map(|(id, at, _)| Mark { id: *id, at: *at });
                history.chart(broker, &marks.chain(shifts).collect::<Vec<_>>())
            }
            "scrapes" => {
                let (_, query, series) = self.scrapes.as_ref()?;
                let durations = series
                    .iter()
                    .filter(|one| one.label("__name__") == Some("scrape_duration_seconds"))
                    .cloned()
                    .collect();
                let (summary, _) = summarize_scrapes(query, series);
                let chart_params = ChartParams {
                    query,
                    step_secs: step_of(query),
                    unanswered: None,
                    near: None,
                    unit: "s",
                    description: &summary,
                };
                Chart::of_result(&Data::Series { series: durations }, &chart_params)
            }
            _ => None,
        }
    }

    pub(super) fn ranking_chart(&self, naming: Naming) -> Option<Chart> {
        let distribution = &self.snapshot.distribution;
        let Some(ranked) = &self.ranking else { return Chart::of_distribution(distribution) };
        let row = |row: &RankedRow| RankingRow {
            name: row.label(),
            led: row.broker.led,
            value: row.value,
            paint: row.colour(),
        };
        let rows: Vec<RankingRow> = ranked.rows.iter().map(row).collect();
        let mut axis_title = match naming {
            Naming::WithEvidence => format!("{}, {}", ranked.signal.label(), ranked.id),
            Naming::WordsOnly => ranked.signal.label(),
        };
        if !is_close(ranked.at, self.snapshot.at) {
            axis_title.push_str(&format!(", of {}", ranked.at.short()));
        }
        Chart::of_ranking(
            &rows,
            distribution.totals().map(Totals::even_share),
            &axis_title,
            &ranked.sentence,
        )
    }
}
