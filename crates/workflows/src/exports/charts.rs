//! The charts of an incident: as ECharts options for browsers, as SVG for pages without scripts and
//! for files.

pub(crate) mod alert_figure;
mod cache;
mod cards;
mod colours;
mod documents;
mod downloads;
mod effects;
mod figures;
mod live;
mod markers;

pub(crate) use downloads::{Caption, to_window};
pub(crate) use effects::prove_effect;
pub(crate) use figures::load_figure;

use analysis::framework::selection::{reduce_for_chart, step_of};
use charts::{Chart, ChartParams, EffectChart, Side};
use core_services::access::Access;
use core_services::analyzer::Analyzer;
use core_services::audit::AuditLog;
use core_services::caches::Caches;
use core_services::failed;
use core_services::files::{Files, preview};
use core_services::handle::Handle;
use core_services::parsing::{
    ParseCache, hold_memory, parse_evidence, parse_measurement, parse_response,
};
use core_services::renderer::{ChartRenderer, Size};
use core_services::results::Results;
use core_services::results::effects::series_namer;
use evidence::query::{Query, promql};
use evidence::reading::{Data, Headline, Reading, Series};
use evidence::responses::tool_reply::fit_query;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, AnyId, LedgerId};
use ledger::model::state::{Evidence, EvidenceKind, State};
use ledger::rules::action_status::judge_action;
use ledger::rules::{Verdict, current_verdict, describe_change};
use markers::list_markers;
use scan::changes::CustomEntries;
use service_types::alerts::AlertChart;
use service_types::error::ApiError;
use sources::Sources;
use std::sync::{Arc, OnceLock};
use store::blobs::BlobStore;
use store::coordination::Coordination;

/// The zoomed range and the unit that was set.
pub(crate) type ChartKey = (Option<(Micros, Micros)>, Option<String>);

/// Draws an incident's charts, and exports their data.
#[derive(Clone)]
pub struct Charts {
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub coordination: Coordination,
    pub renderer: ChartRenderer,
    pub custom_entries: Arc<OnceLock<CustomEntries>>,
    pub audit: Handle<AuditLog>,
    pub access: Handle<Access>,
    pub files: Handle<Files>,
    pub results: Handle<Results>,
    pub analyzer: Handle<Analyzer>,
    pub memory: Handle<ChartsMemory>,
}

pub struct ChartsMemory {
    models: ParseCache<ChartKey, Chart>,
    alert_figures: ParseCache<alert_figure::FigureKey, AlertChart>,
    series_names: ParseCache<(), Vec<String>>,
    pub(crate) cards: cards::CardCache,
}

impl ChartsMemory {
    pub fn new(caches: &Caches) -> Self {
        Self {
            models: ParseCache::new(caches),
            alert_figures: ParseCache::new(caches),
            series_names: ParseCache::new(caches),
            cards: cards::CardCache::new(caches),
        }
    }
}

impl Charts {
    /// An item's chart; `Missing` if there is nothing to draw. `zoom` limits a time chart to a
    /// window, at the highest resolution that fits. Without it, the chart is cropped to its data.
    pub(crate) async fn load_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: AnyId,
        omit_annotations: bool,
        zoom: Option<Window>,
    ) -> Result<Chart, ApiError> {
        let parse = build_chart(self.bodies.as_ref(), ledger, state, id, zoom);
        let chart = match id {
            AnyId::EvidenceId(id) => {
                let unit = state.find_unit(id).map(str::to_owned);
                let key = (zoom.map(|zoom| (zoom.start, zoom.end)), unit);
                self.memory.models.get_or_parse(ledger, state, id, key, parse).await?
            }
            _ => parse.await?,
        };
        let chart = self.load_palette(ledger, state).await.paint(chart.with_time_range(zoom));
        let AnyId::EvidenceId(id) = id else { return Ok(chart) };
        let chart = if omit_annotations {
            chart
        } else {
            // A tool call has no window, so its markers are those within its data.
            let is_call = state.find_run(id).is_some_and(|run| run.query.ask.is_tool_call());
            let window = if is_call { chart.find_time_range() } else { None };
            let (markers, omitted) = list_markers(state, id, window);
            chart.with_markers(&markers, omitted).with_episodes(state.list_lanes().list_episodes())
        };
        Ok(if zoom.is_some() { chart } else { chart.fit_to_data() })
    }

    pub(crate) async fn render_svg(
        &self,
        option: String,
        size: Size,
    ) -> Result<Arc<str>, ApiError> {
        self.renderer.draw(option, size).await.map_err(failed)
    }
}

/// Charts the result of evidence or the effect of a measured action; `Missing` if there is nothing
/// to draw.
async fn build_chart(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    id: AnyId,
    zoom: Option<Window>,
) -> Result<Chart, ApiError> {
    match id {
        AnyId::EvidenceId(id) => {
            let unit = state.find_unit(id).map(str::to_owned);
            parse_evidence(blobs, ledger, state, id, move |record, bytes| {
                if let EvidenceKind::Material { .. } = record.what {
                    return preview::build_chart(bytes);
                }
                let (query, reading) = parse_response(record, bytes)?;
                result_chart(query, reading, zoom, unit.as_deref())
            })
            .await
        }
        AnyId::ActionId(id) => effect_chart(blobs, ledger, state, id, None).await,
        _ => Err(ApiError::Missing),
    }
}

fn result_chart(
    query: &Query,
    reading: Reading,
    zoom: Option<Window>,
    set_unit: Option<&str>,
) -> Option<Chart> {
    read_for_chart(query, reading, zoom, set_unit, Chart::of_result)
}

/// Passes `draw` the data that is to be charted: up to its end, with the series that changed first.
fn read_for_chart<T>(
    query: &Query,
    mut reading: Reading,
    zoom: Option<Window>,
    set_unit: Option<&str>,
    draw: impl FnOnce(&Data, &ChartParams<'_>) -> Option<T>,
) -> Option<T> {
    let query = &*fit_query(query, &reading.data);
    reduce_for_chart(&mut reading, query);
    reading.cut_at_data_end(query);
    reading.data.put_changes_first();
    let series = if let Data::Series { series } = &reading.data { series.as_slice() } else { &[] };
    let unit = set_unit.or_else(|| promql::infer_share_unit(query.ask.text(), series));
    let context = ChartParams {
        query,
        step_secs: step_of(query),
        unanswered: reading.unanswered,
        near: zoom,
        unit: unit.unwrap_or(&reading.headline.unit),
        description: &describe_chart(&reading, query, unit),
    };
    draw(&reading.data, &context)
}

/// The text alternative of a chart: the extent of its data, and the values of its main series.
fn describe_chart(reading: &Reading, query: &Query, unit: Option<&str>) -> String {
    let Some(text) = reading.describe_course(Some(query.window), &[]) else {
        return reading.sentence();
    };
    let mut headline = Headline { text, unit: reading.headline.unit.clone() };
    if let Some(unit) = unit {
        headline.set_chart_unit(unit);
    }
    format!("{} In it, {}.", reading.sentence(), headline.rounded().phrase())
}

/// Charts an action's metric before and after it. `series` selects one series by its name in the
/// comparison.
pub(crate) async fn effect_chart(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    id: ActionId,
    series: Option<&str>,
) -> Result<Chart, ApiError> {
    hold_memory(build_effect_chart(blobs, ledger, state, id, series)).await
}

async fn build_effect_chart(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    id: ActionId,
    series: Option<&str>,
) -> Result<Chart, ApiError> {
    let action = state.actions.get(&id).ok_or(ApiError::Missing)?;
    let (Some(done), Some((_, effect)), Some((_, before, after))) =
        (&action.done, &action.expects, &action.measured)
    else {
        return Err(ApiError::Missing);
    };
    let [mut first, mut second] = effects::load_sides(blobs, ledger, state, action).await?;
    let after_id = after.evidence;
    let (before, after) = match series {
        None => (before, after),
        Some(series) => {
            let name_of = series_namer(&first.series, &second.series);
            first.series.retain(|one| name_of(one) == series);
            second.series.retain(|one| name_of(one) == series);
            before.series.get(series).zip(after.series.get(series)).ok_or(ApiError::Missing)?
        }
    };
    let all = first.series.iter().chain(&second.series);
    let assessment = state.find_assessment(action);
    let unit = effects::find_unit(state, after_id, assessment.as_ref())
        .or_else(|| promql::infer_share_unit(effect.ask.text(), all));
    let is_judged = |name: &str| assessment.as_ref().is_some_and(|found| found.series == name);
    let change = if series.is_none_or(is_judged) {
        judge_action(state, action).describe_change().unwrap_or_default()
    } else {
        describe_change(before, after)
    };
    let chart = EffectChart {
        before: Side { window: first.window, series: &first.series },
        after: Side { window: second.window, series: &second.series },
        done: done.at,
        // Multiple series have no common noise band.
        noise: before
            .low
            .parse()
            .ok()
            .zip(before.high.parse().ok())
            .filter(|_| before.series.is_empty()),
        expected: (current_verdict(state, action) != Some(Verdict::StatedAfterwards))
            .then_some(effect.direction),
        unit: unit.unwrap_or(&first.unit),
        step_secs: first.step_secs,
        leaves_out: promql::filters_result(effect.ask.text()),
        description: &format!(
            "{} {}Before ({}) and after ({}): {}.",
            action.text,
            series.map_or_else(String::new, |series| format!("{series}. ")),
            before.evidence,
            after.evidence,
            change.replace('`', "")
        ),
    };
    chart.to_chart().ok_or(ApiError::Missing)
}

struct SeriesResult {
    window: Window,
    series: Vec<Series>,
    unit: String,
    step_secs: Option<u32>,
}

fn parse_series_result(record: &Evidence, bytes: &[u8]) -> Option<SeriesResult> {
    let (query, reading) = parse_measurement(record, bytes)?;
    let Data::Series { series } = reading.data else { return None };
    Some(SeriesResult {
        window: query.window,
        series,
        unit: reading.headline.unit,
        step_secs: step_of(query),
    })
}
