//! Draws stored results as static figures.

use super::read_for_chart;
use analysis::framework::selection::within;
use charts::inline::{Figure, FigureOptions};
use charts::{Chart, ChartParams};
use core_services::files::preview;
use core_services::parsing::{StoredEvidence, parse_evidence, parse_response};
use evidence::query::promql::{metric_names, split_by_metric};
use evidence::reading::Data;
use evidence::secrets::mask_data;
use evidence::time::Window;
use ledger::id::EvidenceId;
use ledger::model::state::EvidenceKind;
use service_types::error::ApiError;
use views::proof::{ChartProof, ProofContent};

/// Draws a proof, with likely secrets masked. `Missing` if there is nothing to draw.
pub(crate) async fn load_figure(
    stored: StoredEvidence<'_>,
    id: EvidenceId,
    options: FigureOptions,
) -> Result<Figure, ApiError> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let unit = state.find_unit(id).map(str::to_owned);
    parse_evidence(blobs, ledger, state, id, move |record, bytes| {
        if let EvidenceKind::Material { .. } = record.what {
            return preview::build_chart(bytes)?.to_figure(&options);
        }
        let (query, mut reading) = parse_response(record, bytes)?;
        mask_data(&mut reading.data);
        let is_truncated = reading.truncated.is_some();
        let last_match = reading.find_data_end(query).and_then(|end| end.last_match);
        let mut figure =
            read_for_chart(query, reading, None, unit.as_deref(), |data, params| match data {
                Data::Series { series } => Figure::of_series(series, params, &options),
                _ => Chart::of_result(data, params)?.to_figure(&options),
            })?;
        if let Some(at) = last_match {
            figure.add_detail(&format!("No matches after {}", at.day_time()));
        }
        if is_truncated {
            figure.add_detail("Truncated result");
        }
        Some(figure)
    })
    .await
}

/// A document or a file shows a result with several metrics as one small chart each. `None` for any
/// other result, whose usual chart has only one meaning.
pub(super) async fn draw_mixed_result(
    stored: StoredEvidence<'_>,
    id: EvidenceId,
    zoom: Option<Window>,
) -> Option<ChartProof> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let spec = &state.find_run(id)?.query.ask;
    // This saves parsing the response of most queries a second time.
    let has_alternatives =
        spec.text().split(|letter: char| !letter.is_alphabetic()).any(|word| word == "or");
    if !spec.is_promql() || (metric_names(spec.text()).len() == 1 && !has_alternatives) {
        return None;
    }
    let draw = move |data: &Data, params: &ChartParams<'_>| {
        let Data::Series { series } = data else { return None };
        if split_by_metric(params.query.ask.text(), series).len() <= 1 {
            return None;
        }
        let visible = within(series, zoom.unwrap_or(params.query.window));
        Figure::of_series(&visible, params, &FigureOptions::default())
    };
    let parsed = parse_evidence(blobs, ledger, state, id, move |record, bytes| {
        let (query, reading) = parse_response(record, bytes)?;
        read_for_chart(query, reading, None, None, draw)
    });
    let Figure { content, detail, .. } = parsed.await.ok()?;
    let ProofContent::Chart(mut chart) = content else { return None };
    if !detail.is_empty() {
        chart.description.push_str(&format!(" {detail}."));
    }
    Some(chart)
}
