//! Draws since when a fault has recurred or drifted: a heading, a strip of episodes and a chart.
//!
//! Only the heading has links, because the rest is replaced with every reading.

use super::lanes::{ShownLanes, draw_track};
use super::present::draw_fold;
use crate::markup::changes::alert_chart::draw_drift_chart;
use crate::markup::changes::axis::Axis;
use crate::markup::html::{Html, html};
use evidence::time::Window;
use ledger::id::{EvidenceId, Slug};
use ledger::model::state::State;
use ledger::rules::episodes::{Background, Drift, Lane};
use service_types::alerts::AlertChart;
use service_types::changes::Windows;

/// In pixels. A higher chart would push the leads off the first screen.
const CHART_HEIGHT: f64 = 96.0;

#[derive(Default)]
pub(super) struct History {
    pub heading: Html,
    pub plot: Html,
}

/// `None` for a first episode without a drift. There is no strip if the time `axis` shows all of it.
pub(super) fn draw_history(
    slug: &Slug,
    state: &State,
    lanes: &ShownLanes,
    drift_chart: Option<&AlertChart>,
    axis: Option<Window>,
) -> Option<History> {
    let background = state.find_background(&lanes.lanes).filter(Background::is_notable)?;
    let lane = &background.lane;
    let is_on_axis = |axis: Window| {
        lane.earlier.is_empty() && lane.episodes.iter().all(|episode| axis.start <= episode.began)
    };
    let strip = choose_strip_window(&background, lanes).filter(|_| !axis.is_some_and(is_on_axis));
    let drift = background.drift.zip(drift_chart);
    let chart = drift.and_then(|(drift, chart)| draw_drift(state, drift, chart, strip));
    let plot = chart.into_iter().chain(strip.map(|window| draw_strip(lane, window))).collect();
    let is_named = lanes.lanes.rules.len() == 1 && state.alert().is_some() && lane.is_opening;
    Some(History { heading: draw_heading(slug, &background, is_named), plot })
}

fn draw_heading(slug: &Slug, background: &Background, is_named_on_axis: bool) -> Html {
    let Background { drift, evidence, lane, .. } = background;
    // A strip on one line has no room for the name, so it is also the heading's title.
    let name = &lane.name;
    let draw_fact = |text: String, evidence: Option<EvidenceId>| match evidence {
        Some(id) => html! { h3 { a href={ "/i/" (slug) "/" (id) } title=(name) { (text) } } " " },
        None => html! { h3 title=(name) { (text) } " " },
    };
    html! {
        @if let Some(text) = background.describe_episodes() { (draw_fact(text, *evidence)) }
        @if let Some(drift) = drift { (draw_fact(drift.describe(), Some(drift.chart))) }
        @if !is_named_on_axis { span class="meta" { (name) } }
        (draw_fold("meta", "History is incomplete", &background.caveats))
    }
}

/// Above a strip, the chart shares its axis.
fn draw_drift(
    state: &State,
    drift: Drift,
    chart: &AlertChart,
    strip: Option<Window>,
) -> Option<Html> {
    let ((start, _), (end, _)) = (chart.points.first()?, chart.points.last()?);
    let window = Window { start: drift.began.min(*start), end: chart.fired.max(*end) };
    let axis = Axis { onset: ledger::rules::onset(state), ..to_axis(strip.unwrap_or(window)) };
    let drawing = draw_drift_chart(axis, chart, drift, CHART_HEIGHT);
    Some(html! { div class="chart alert-plot" { (drawing) } })
}

/// `None` unless the fault has recurred.
fn choose_strip_window(background: &Background, lanes: &ShownLanes) -> Option<Window> {
    let Background { recurrence, drift, lane, window: searched, .. } = background;
    let mut window = lanes.find_axis()?;
    window.start = window.start.min(recurrence.as_ref()?.since);
    window.start = lane.unrelated.first().map_or(window.start, |old| old.began.min(window.start));
    window.start = drift.map_or(window.start, |drift| drift.began.min(window.start));
    window.end = window.end.max(lane.as_of.unwrap_or_default());
    // Over two weeks, the episodes of one hour would merge into a single mark.
    if let Some(searched) = searched {
        let earliest = window.start.plus_secs(-2 * window.secs());
        window.start = window.start.min(searched.start.max(earliest));
    }
    Some(window)
}

fn draw_strip(lane: &Lane, window: Window) -> Html {
    let axis = to_axis(window);
    html! {
        div class="episode-strip" {
            (draw_track(lane, &lane.earlier, window))
            p aria-hidden="true" {
                @for tick in axis.list_ticks() {
                    span style=(format!("left:{:.2}%", axis.locate(tick.at))) { (tick.label) }
                    " "
                }
            }
        }
    }
}

/// An axis without a baseline.
fn to_axis(window: Window) -> Axis {
    let baseline = Window { end: window.start, ..window };
    Axis { windows: Windows { baseline, incident: window }, onset: None }
}
