//! The histogram above a search's hits.

use super::Results;
use crate::parsing::{parse_evidence, parse_response};
use charts::inline::draw_histogram;
use evidence::display::format_grouped;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::responses::elasticsearch::histogram::{self, MatchHistogram};
use evidence::time::duration_text;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{Evidence, Progress, State};
use service_types::error::ApiError;
use service_types::results::{Figure, HistogramView};

impl Results {
    /// `None` unless the stored response accounts for all matches.
    pub(crate) async fn load_histogram(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<Option<HistogramView>, ApiError> {
        let Some(Progress::Answered(answered)) = state.find_run(id).map(|run| &run.progress) else {
            return Ok(None);
        };
        let missing = answered.summary.missing.clone();
        let build = |record: &Evidence, body: &[u8]| Some(build_histogram(record, body, missing));
        parse_evidence(self.bodies.as_ref(), ledger, state, id, build).await
    }
}

fn build_histogram(record: &Evidence, body: &[u8], missing: Vec<String>) -> Option<HistogramView> {
    let (query, mut reading) = parse_response(record, body)?;
    reading.missing = missing;
    let MatchHistogram { interval_secs, buckets } = histogram::read(query, &reading, body)?;
    let total = buckets.iter().map(|(_, count)| *count).fold(0, u64::saturating_add);
    let bound = if reading.partial() || reading.truncated.is_some() { "at least " } else { "" };
    let (interval, total) = (duration_text(interval_secs), format_grouped(total));
    let mut caption = format!("Matches per {interval}, {bound}{total} in total");
    // Some stored results have the search's own count as their headline.
    if bound.is_empty() && record.summary().is_some_and(|it| it.headline.is_partial_count()) {
        caption.push_str(". The search itself stopped counting earlier.");
    }
    let html = draw_histogram(query.window, interval_secs, &buckets, &caption);
    let table = Table {
        columns: vec![
            Column::new("From", ColumnRole::Key),
            Column::new("Matches", ColumnRole::Count),
        ],
        rows: buckets
            .iter()
            .map(|(at, count)| vec![Cell::Time(*at), Cell::count(Some(*count))])
            .collect(),
        total: None,
    };
    Some(HistogramView { figure: Figure { caption, html }, table })
}
