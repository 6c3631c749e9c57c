//! Authorized access to charts and tables.

use super::figures::draw_mixed_result;
use super::{Charts, effect_chart};
use charts::Chart;
use core_services::files::ByteStream;
use core_services::parsing::StoredEvidence;
use core_services::renderer::{Size, add_title_and_caption};
use evidence::time::{Micros, Window};
use ledger::id::{AnyId, EvidenceId, LedgerId, Slug};
use ledger::model::actor::Names;
use ledger::model::state::State;
use ledger::rules::action_status::judge_action;
use ledger::rules::effect_title;
use ledger::rules::evidence_title::title_evidence;
use ledger::text::one_line;
use service_types::charts::ChartRequest;
use service_types::error::ApiError;
use services::caller::Session;

const MAX_TITLE_CHARS: usize = 200;

/// The text around a chart in a file.
pub(crate) struct Caption {
    pub title: String,
    pub source: String,
}

impl Charts {
    /// An item's ECharts option as JSON; `Missing` if there is nothing to draw.
    pub async fn chart_option(
        &self,
        session: &Session,
        slug: &Slug,
        id: AnyId,
        request: &ChartRequest,
    ) -> Result<String, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        Ok(self.load_requested_chart(&ledger, &state, id, request).await?.to_json())
    }

    /// An item's lines as an SVG image without axes. It has no height if there are no lines.
    pub async fn draw_sparkline(
        &self,
        session: &Session,
        slug: &Slug,
        id: AnyId,
    ) -> Result<String, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let lines = match self.load_chart(&ledger, &state, id, true, None).await {
            Ok(chart) => chart.draw_sparkline(),
            Err(ApiError::Missing) if state.has(id) => None,
            Err(error) => return Err(error),
        };
        let height = if lines.is_some() { 40 } else { 0 };
        // The margin of the view box keeps a line at either edge whole.
        Ok(format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"144\" height=\"{height}\" \
             viewBox=\"0 -2 144 44\" fill=\"none\" stroke-width=\"1.5\" stroke-linecap=\"round\">\
             <style>svg{{overflow:visible}}path{{vector-effect:non-scaling-stroke}}</style>\
             <svg width=\"144\" height=\"40\">{}</svg></svg>",
            lines.unwrap_or_default()
        ))
    }

    /// An item's chart as SVG, with CSS variables for colours.
    pub async fn chart_svg(
        &self,
        session: &Session,
        slug: &Slug,
        id: AnyId,
        request: &ChartRequest,
    ) -> Result<String, ApiError> {
        let (ledger, state, names) = self.access.authorize_read(session, slug).await?;
        let chart = self.load_requested_chart(&ledger, &state, id, request).await?;
        let caption = request.file.then(|| Caption {
            // A historical view must not show a title that was written later.
            title: find_title(&state, id).filter(|_| !request.alone).unwrap_or_default(),
            source: format!("{id} of {slug}{}, Inquest", describe_source(&state, &names, id)),
        });
        if request.file {
            self.audit.record_export(session, slug, &format!("Chart of {id}")).await?;
        }
        if let AnyId::EvidenceId(id) = id
            && request.document
            && !request.alone
        {
            let charts = self.open_document_charts(&ledger, &state, false).await;
            if let Some(chart) = Box::pin(charts.draw_leadership(&self.renderer, id)).await? {
                return Ok(caption_drawing(&chart.svg, "", caption));
            }
        }
        if let AnyId::EvidenceId(id) = id
            && (request.file || request.document)
        {
            let stored =
                StoredEvidence { blobs: self.bodies.as_ref(), ledger: &ledger, state: &state };
            let zoom = to_window(request.from, request.to);
            if let Some(mixed) = Box::pin(draw_mixed_result(stored, id, zoom)).await {
                return Ok(caption_drawing(&mixed.svg, &mixed.description, caption));
            }
        }
        self.render_with_caption(&chart, size_of(request), caption).await
    }

    /// An item's chart as a post-mortem shows it. The internal one has the words of all markers.
    pub async fn draw_document_chart(
        &self,
        session: &Session,
        slug: &Slug,
        id: AnyId,
        is_internal: bool,
    ) -> Result<String, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let charts = self.open_document_charts(&ledger, &state, is_internal).await;
        Ok(charts.draw(&self.renderer, id).await?.to_string())
    }

    /// Streams the whole table of a piece of evidence; `Missing` if it has none.
    pub async fn download_csv(
        &self,
        session: &Session,
        slug: &Slug,
        id: EvidenceId,
    ) -> Result<ByteStream, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let file = self.stream_csv(&ledger, &state, id).await?;
        self.audit.record_export(session, slug, &format!("Table of {id}")).await?;
        Ok(file)
    }

    async fn load_requested_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: AnyId,
        request: &ChartRequest,
    ) -> Result<Chart, ApiError> {
        let zoom = to_window(request.from, request.to);
        let chart = match id {
            _ if request.document && !request.alone => {
                self.open_document_charts(ledger, state, false).await.build_chart(id).await?
            }
            AnyId::ActionId(id) if !request.series.is_empty() => {
                let (blobs, series) = (self.bodies.as_ref(), Some(request.series.as_str()));
                effect_chart(blobs, ledger, state, id, series).await?.with_time_range(zoom)
            }
            _ => self.load_chart(ledger, state, id, request.alone, zoom).await?,
        };
        Ok(if size_of(request) == Size::SMALL {
            chart.shrink(to_window(request.noise_from, request.noise_to))
        } else {
            chart
        })
    }

    pub(crate) async fn render_with_caption(
        &self,
        chart: &Chart,
        size: Size,
        caption: Option<Caption>,
    ) -> Result<String, ApiError> {
        let svg = self.render_svg(chart.to_json(), size).await?;
        Ok(caption_drawing(&svg, chart.description(), caption))
    }
}

fn caption_drawing(svg: &str, description: &str, caption: Option<Caption>) -> String {
    match caption {
        Some(Caption { title, source }) => add_title_and_caption(svg, &title, description, &source),
        None => svg.to_owned(),
    }
}

fn size_of(request: &ChartRequest) -> Size {
    if request.noise_from.is_some() || !request.series.is_empty() {
        Size::SMALL
    } else {
        Size::WIDE
    }
}

pub(crate) fn to_window(from_millis: Option<i64>, to_millis: Option<i64>) -> Option<Window> {
    let [start, end] = [from_millis?, to_millis?].map(|at| Micros(at.saturating_mul(1_000)));
    (start < end).then_some(Window { start, end })
}

fn find_title(state: &State, id: AnyId) -> Option<String> {
    match id {
        AnyId::EvidenceId(id) => Some(title_evidence(state, state.evidence.get(&id)?)),
        AnyId::ActionId(id) => {
            let action = state.actions.get(&id)?;
            Some(one_line(
                &effect_title(&action.text, &judge_action(state, action).describe_for_title()),
                MAX_TITLE_CHARS,
            ))
        }
        _ => None,
    }
}

/// A caption suffix that names the queried source or the supplier. A file may leave the team, so a
/// supplier goes by their role.
fn describe_source(state: &State, names: &Names, id: AnyId) -> String {
    if let Some(sourcing) = state.find_sourcing(id, names) {
        return format!(", {}", sourcing.describe(state, &Names::default()));
    }
    let record = if let AnyId::EvidenceId(id) = id { state.evidence.get(&id) } else { None };
    let source = record.and_then(|record| Some(state.label_source(record.id, record.run()?)));
    source.map(|source| format!(", queried from {source}")).unwrap_or_default()
}
