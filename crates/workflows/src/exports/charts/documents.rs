//! Charts as documents show them.

use super::figures::draw_mixed_result;
use super::markers::{generalize, list_markers};
use super::{Charts, build_chart};
use charts::{Chart, LeadershipLayout, Marker, Palette};
use core_services::failed;
use core_services::parsing::StoredEvidence;
use core_services::renderer::{ChartRenderer, Size};
use kafka_analysis::leadership::load_document_figure;
use ledger::id::{AnyId, EvidenceId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;
use std::sync::Arc;
use views::proof::{ChartProof, ProofContent};

impl Charts {
    pub(super) async fn open_document_charts<'a>(
        &'a self,
        ledger: &'a LedgerId,
        state: &'a State,
        is_internal: bool,
    ) -> DocumentCharts<'a> {
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        DocumentCharts { stored, palette: self.load_palette(ledger, state).await, is_internal }
    }
}

/// An analysis may replace the plain chart of its evidence.
pub(super) struct DocumentCharts<'a> {
    stored: StoredEvidence<'a>,
    palette: Palette,
    is_internal: bool,
}

impl DocumentCharts<'_> {
    pub async fn draw(&self, renderer: &ChartRenderer, id: AnyId) -> Result<Arc<str>, ApiError> {
        if let AnyId::EvidenceId(id) = id {
            if let Some(chart) = Box::pin(self.draw_leadership(renderer, id)).await? {
                return Ok(chart.svg.into());
            }
            if let Some(chart) = Box::pin(draw_mixed_result(self.stored, id, None)).await {
                return Ok(chart.svg.into());
            }
        }
        renderer.draw(self.build_chart(id).await?.to_json(), Size::WIDE).await.map_err(failed)
    }

    /// `None` unless the evidence is a query of leader counts.
    pub(crate) async fn draw_leadership(
        &self,
        renderer: &ChartRenderer,
        id: EvidenceId,
    ) -> Result<Option<ChartProof>, ApiError> {
        let (markers, _) = self.list_markers(id);
        let Some(figure) = load_document_figure(&self.stored, id, markers).await else {
            return Ok(None);
        };
        let drawing = renderer.draw_leadership(figure.chart(), LeadershipLayout::Figure);
        let drawn = drawing.await.map_err(failed)?;
        Ok(match figure.finish(&drawn).content {
            ProofContent::Chart(chart) => Some(chart),
            _ => None,
        })
    }

    pub(crate) async fn build_chart(&self, id: AnyId) -> Result<Chart, ApiError> {
        let StoredEvidence { blobs, ledger, state } = self.stored;
        let chart = self.palette.paint(build_chart(blobs, ledger, state, id, None).await?);
        let AnyId::EvidenceId(id) = id else { return Ok(chart) };
        let (markers, omitted) = self.list_markers(id);
        Ok(chart.with_markers(&markers, omitted).fit_to_data())
    }

    fn list_markers(&self, id: EvidenceId) -> (Vec<Marker>, usize) {
        let (mut markers, omitted) = list_markers(self.stored.state, id, None);
        if !self.is_internal {
            markers.iter_mut().for_each(|marker| generalize(self.stored.state, marker));
        }
        (markers, omitted)
    }
}
