//! The fields that choose the metric by which an action is measured.
//!
//! The style sheet hides the fields that the chosen chart does not need, so they work without
//! JavaScript.

use crate::api::actions::forms::{ALERT_CHART, TYPED_QUERY};
use crate::ui::dialog::DialogRequest;
use crate::ui::field::{SelectField, TextField, hidden, options};
use evidence::reading::Outcome;
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::event::{Direction, Effect};
use ledger::model::state::State;
use leptos::prelude::*;
use views::item_title::item_title;

/// A longer list is slower to read than the query is to paste.
const MAX_CHARTS: usize = 20;

/// A chart of the incident that can serve as the metric.
struct Chart<'a> {
    /// The value of the field `chart`.
    value: String,
    label: String,
    query: &'a str,
    stream: &'a StreamKey,
    /// Known only for the alert's chart.
    direction: Option<Direction>,
}

impl Chart<'_> {
    fn shows(&self, effect: &Effect) -> bool {
        *self.stream == effect.stream
            && self.query.trim() == effect.ask.text()
            && self.direction.is_none_or(|direction| direction == effect.direction)
    }
}

/// `None` if no stream can run PromQL. Starts as the `current` metric, or else the alert's chart.
pub(super) fn render_metric_fields(
    request: &DialogRequest<'_>,
    current: Option<&Effect>,
    is_required: bool,
) -> Option<AnyView> {
    let streams = list_metric_streams(request);
    let stream = current.map(|effect| effect.stream.0.clone()).unwrap_or_default();
    let stream_field = match streams.as_slice() {
        [] => return None,
        [(only, _)] => hidden("stream", only),
        _ => view! { <SelectField name="stream" label="Stream" options=streams value=stream/> }
            .into_any(),
    };
    let charts = list_charts(request.state);
    let chosen = choose_default(&charts, current, is_required).to_owned();
    let mut choices = if is_required { Vec::new() } else { options(&[("", "None")]) };
    choices.extend(charts.into_iter().map(|chart| (chart.value, chart.label)));
    choices.extend(options(&[(TYPED_QUERY, "Another query…")]));

    let query = current.map(|effect| effect.ask.text().replace('\n', " ")).unwrap_or_default();
    let goals = options(&[("", "Choose…"), ("up", "Increase"), ("down", "Decrease")]);
    let goal = match current.map(|effect| effect.direction) {
        Some(Direction::Up) => "up",
        Some(Direction::Down) => "down",
        None => "",
    };
    let [before, wait, after] = current
        .map_or([600, 0, 600], |effect| [effect.before_secs, effect.settle_secs, effect.after_secs])
        .map(|secs| (secs / 60).to_string());
    let fields = view! {
        <div class="stack metric-fields">
            <SelectField name="chart" label="Metric to watch" options=choices value=chosen/>
            <div class="stack metric-query">
                <TextField name="metric" label="PromQL" value=query is_query=true/> {stream_field}
            </div>
            <div class="metric-goal">
                <SelectField name="direction" label="It should" options=goals value=goal/>
            </div>
            <details open=current.is_some()>
                <summary>"Comparison windows"</summary>
                <div class="columns">
                    <TextField name="before_mins" label="Minutes before" kind="number" value=before/>
                    <TextField name="settle_mins" label="Minutes to wait" kind="number" value=wait/>
                    <TextField name="after_mins" label="Minutes after" kind="number" value=after/>
                </div>
            </details>
        </div>
    };
    Some(fields.into_any())
}

/// Whether a new action is measured without any input.
pub(super) fn has_default_metric(state: &State) -> bool {
    !choose_default(&list_charts(state), None, false).is_empty()
}

/// An optional metric starts as the alert's chart only if that leaves nothing more to fill in.
fn choose_default<'a>(
    charts: &'a [Chart<'_>],
    current: Option<&Effect>,
    is_required: bool,
) -> &'a str {
    let chart = match current {
        Some(effect) => charts.iter().find(|chart| chart.shows(effect)),
        None => charts.first().filter(|chart| is_required || chart.direction.is_some()),
    };
    match chart {
        Some(chart) => &chart.value,
        None if is_required || current.is_some() => TYPED_QUERY,
        None => "",
    }
}

/// The alert's chart, the watched one, the pinned ones, and then the newest. Each query once.
fn list_charts(state: &State) -> Vec<Chart<'_>> {
    let watched = state.watch.as_ref().map(|watch| watch.evidence);
    let pinned = state.overview_pins.iter().map(|pin| pin.evidence);
    let newest = state.primary_evidence_except_checks().rev().map(|record| record.id);
    let ids = state.find_alert_chart().into_iter().chain(watched).chain(pinned).chain(newest);
    let mut charts: Vec<Chart<'_>> = Vec::new();
    for chart in ids.filter_map(|id| describe_chart(state, id)) {
        if !charts.iter().any(|other| other.query == chart.query && other.stream == chart.stream) {
            charts.push(chart);
        }
        if charts.len() == MAX_CHARTS {
            break;
        }
    }
    charts
}

/// `None` unless it is a PromQL query that returned data and is not retracted.
fn describe_chart(state: &State, id: EvidenceId) -> Option<Chart<'_>> {
    let record = state.evidence.get(&id)?;
    let spec = &record.run()?.query.ask;
    let has_data = matches!(record.summary()?.outcome, Outcome::Value | Outcome::Zero);
    if !spec.is_promql() || !has_data || state.is_retracted(id) {
        return None;
    }
    let title = item_title(state, id)?;
    let alert = state.alert().filter(|alert| alert.chart == Some(id));
    let direction = alert.as_ref().and_then(|alert| alert.recovery);
    let label = match direction {
        Some(Direction::Up) => format!("The alert's chart, to increase: {title}"),
        Some(Direction::Down) => format!("The alert's chart, to decrease: {title}"),
        None if alert.is_some() => format!("The alert's chart: {title}"),
        None => format!("{title} ({id})"),
    };
    let value = if direction.is_some() { ALERT_CHART.to_owned() } else { id.to_string() };
    Some(Chart { value, label, query: spec.text(), stream: &record.stream, direction })
}

/// The key and name of each stream that can run PromQL.
fn list_metric_streams(request: &DialogRequest<'_>) -> Vec<(String, String)> {
    let sources = request.page.sources.get_untracked();
    let has_metrics = |name: &String| {
        sources.iter().any(|source| source.name == *name && source.descriptor().has_metrics())
    };
    let streams = request.state.streams.iter();
    let streams = streams.filter(|stream| stream.source.as_ref().is_some_and(has_metrics));
    streams.map(|stream| (stream.key.0.clone(), stream.name.clone())).collect()
}
