//! The charts and tables of Kafka's Leadership page.

use super::charts::{Caption, Charts, to_window};
use crate::exports::csv::{format_table, write_rows};
use charts::{Chart, LeadershipLayout};
use core_services::failed;
use core_services::renderer::{Size, add_title_and_caption};
use kafka_analysis::leadership;
use ledger::id::{LedgerId, Slug};
use ledger::model::state::State;
use service_types::charts::LeadershipChartRequest;
use service_types::error::ApiError;
use service_types::records::LeadershipParams;
use services::caller::Session;
use std::sync::Arc;

/// The data behind the charts and tables of the Leadership page.
pub struct View(Arc<leadership::View>);

impl std::ops::Deref for View {
    type Target = leadership::View;

    fn deref(&self) -> &leadership::View {
        &self.0
    }
}

impl Charts {
    /// The Leadership page's data at `seq`, by default the latest. `Missing` if `seq` is in the
    /// future.
    pub async fn leadership_view(
        &self,
        ledger: &LedgerId,
        latest: &Arc<State>,
        seq: Option<u64>,
        params: LeadershipParams,
    ) -> Result<Arc<View>, ApiError> {
        let context = self.analyzer.open_context(ledger, latest);
        let view = leadership::load_view(&context, seq.unwrap_or(latest.seq), params).await?;
        Ok(Arc::new(View(view)))
    }

    /// The ECharts option of the chart of scrapes, the only interactive one on the Leadership page.
    pub async fn leadership_option(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<String, ApiError> {
        let view = self.load_requested_view(session, slug, request).await?;
        Ok(chart_scrapes(&view, request)?.to_json())
    }

    /// A chart of the Leadership page as SVG, with CSS variables for colours.
    pub async fn leadership_svg(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<String, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let load = |params| self.leadership_view(&ledger, &state, request.seq, params);
        let mut view = load(request.params.clone()).await?;
        if request.part == "history"
            && let Some(params) = view.find_page_of_history()?
        {
            view = load(params).await?;
        }
        let caption = request.file.then(|| {
            let (title, source) = view.caption(&request.part);
            Caption { title, source: format!("{source} of {slug}, Inquest") }
        });
        if request.file {
            self.audit.record_export(session, slug, "Leadership chart").await?;
        }
        if matches!(request.part.as_str(), "history" | "ranking") {
            let mut chart = view.to_chart();
            let lanes = chart.window.filter(|_| request.part == "history");
            chart.window = lanes.map(|whole| to_window(request.from, request.to).unwrap_or(whole));
            let drawing = self.renderer.draw_leadership(&chart, LeadershipLayout::Figure).await;
            let svg = drawing.map_err(failed)?.svg.into_string();
            return Ok(match caption {
                Some(Caption { title, source }) => add_title_and_caption(&svg, &title, "", &source),
                None => svg,
            });
        }
        self.render_with_caption(&chart_scrapes(&view, request)?, Size::WIDE, caption).await
    }

    /// A complete table of the Leadership page.
    pub async fn leadership_csv(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<Vec<u8>, ApiError> {
        let view = self.load_requested_view(session, slug, request).await?;
        let table = view.tabulate(&request.part, request.sheet).ok_or(ApiError::Missing)?;
        let file = write_rows(format_table(&table))?;
        self.audit.record_export(session, slug, "Leadership table").await?;
        Ok(file)
    }

    async fn load_requested_view(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<Arc<View>, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        self.leadership_view(&ledger, &state, request.seq, request.params.clone()).await
    }
}

fn chart_scrapes(view: &View, request: &LeadershipChartRequest) -> Result<Chart, ApiError> {
    if request.part != "scrapes" {
        return Err(ApiError::Missing);
    }
    Ok(view.chart_scrapes()?.with_time_range(to_window(request.from, request.to)))
}
