//! Reduces the chart of an alert to one line and one figure.
//!
//! The line is the worst series at each time, or the one that moved most if they cannot be ranked.
//! Each series ends where its own [data ends](evidence::responses::data_end). The figure is the worst value since
//! the onset, and it is compared with the median before the onset. If the alert's history shows an
//! older fault, it is compared with the level from before that.
//!
//! For example, `rate(errors_total[1m]) > 2` fires at 14:00, and the data ends at 14:03. The series
//! goes on until 14:04, and is cut at 14:03. With a median of 0.1 before the onset and a peak of 9
//! after it, the figure is `9/s`, `up from 0.1/s`.

use super::Charts;
use analysis::framework::registry::EvidenceStore;
use core_services::parsing::StoredEvidence;
use core_services::results::effects::series_of;
use evidence::display::format_value;
use evidence::query::promql::BRANCH_LABEL;
use evidence::query::title_line_with;
use evidence::reading::Series;
use evidence::reading::onset::is_drifting;
use evidence::responses::data_end::Tail;
use evidence::time::Micros;
use evidence::values::statistics::median;
use futures::FutureExt;
use kafka_analysis::consumer_groups::title_lag;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::Direction;
use ledger::model::state::State;
use ledger::rules::alert::Alert;
use ledger::rules::episodes::Lookback;
use scan::changes::find_metric_title;
use serde_json::json;
use service_types::alerts::AlertChart;
use service_types::error::ApiError;
use std::collections::BTreeMap;

/// A series with less data than this before the onset appeared with the fault. Its first scrapes show
/// no normal level, unless they are zero.
const MIN_NORMAL_SECS: i64 = 120;

type Point = (Micros, f64);

/// All that a summary depends on besides its evidence.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct FigureKey {
    alert_json: String,
    lookback_json: Option<String>,
    onset: Micros,
    unit: Option<String>,
}

impl Charts {
    /// `None` unless the alert has a chart with values. A single series is parsed once, for the
    /// pinned chart too.
    pub(crate) async fn summarize_alert_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Option<AlertChart>, ApiError> {
        let (Some(alert), Some(id)) = (state.alert(), state.find_fullest_alert_chart()) else {
            return Ok(None);
        };
        let onset = ledger::rules::onset(state).unwrap_or(alert.started).min(alert.started);
        let key = FigureKey {
            alert_json: json!(alert).to_string(),
            lookback_json: state.find_lookback().map(|lookback| json!(lookback).to_string()),
            onset,
            unit: state.find_unit(id).map(str::to_owned),
        };
        let reduce = self.reduce_alert_chart(ledger, state, id, &alert, onset).boxed();
        match self.memory.alert_figures.get_or_parse(ledger, state, id, key, reduce).await {
            Err(ApiError::Missing) => Ok(None),
            summary => summary.map(Some),
        }
    }

    /// `Missing` unless the chart has values.
    async fn reduce_alert_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
        alert: &Alert,
        onset: Micros,
    ) -> Result<AlertChart, ApiError> {
        let chart = self.load_chart(ledger, state, id.into(), true, None).await?;
        let query = &state.find_run(id).ok_or(ApiError::Missing)?.query;
        let mut lines = chart.list_samples();
        // The branches of an `or` measure different things.
        let are_ranked = alert.recovery.is_some() && !query.ask.text().contains(BRANCH_LABEL);
        if are_ranked && lines.len() > 1 {
            lines = self.read_whole_lines(ledger, state, id).await?;
        }
        let chart_end = lines.iter().filter_map(|line| line.last()).map(|(at, _)| *at).max();
        if let Some((tail, end)) = Tail::of(query).zip(chart_end) {
            for line in &mut lines {
                cut_tail(line, tail, end, alert.started);
            }
        }
        lines.retain(|line| !line.is_empty());
        let points = if are_ranked {
            lines.into_iter().reduce(|one, other| join_worst(alert, one, other))
        } else {
            lines.into_iter().max_by(|one, other| spread(one).total_cmp(&spread(other)))
        };
        let points = points.ok_or(ApiError::Missing)?;

        let lookback = state.find_lookback().filter(Lookback::decides_normal);
        let mut summary = summarize(alert, points, onset, lookback.as_ref(), chart.unit());
        let custom = self.custom_entries.get().cloned().unwrap_or_default();
        let labels = alert.labels.as_deref().unwrap_or_default();
        let described = state.find_description(id).map(|description| description.title.clone());
        let described = described.filter(|title| !title.is_empty());
        summary.title = title_line_with(&query.ask, labels, |metric| {
            let lag = title_lag(query.ask.text(), labels).map(str::to_owned);
            lag.or_else(|| find_metric_title(metric, &custom)).or_else(|| described.clone())
        });
        summary.evidence = Some(id);
        Ok(summary)
    }

    /// A chart of many series thins each of them at other times, so its lines cannot be joined.
    async fn read_whole_lines(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<Vec<Vec<Point>>, ApiError> {
        let store: &dyn EvidenceStore =
            &StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        let lines = store.parse(id, |body| {
            let (query, mut reading) = body.response()?;
            reading.cut_at_data_end(query);
            Some(series_of(reading.data).iter().map(list_points).collect::<Vec<_>>())
        });
        lines.await
    }
}

fn list_points(series: &Series) -> Vec<Point> {
    let points = series.points.iter().map(|point| (point.at, point.value.value()));
    points.filter(|(_, value)| value.is_finite()).collect()
}

/// A fade stays as far as the alert may have fired for it.
fn cut_tail(line: &mut Vec<Point>, tail: Tail, chart_end: Micros, fired: Micros) {
    let Some(data_end) = tail.find_start(line, chart_end) else { return };
    let reaches_alert = line.last().is_some_and(|(at, _)| *at >= fired);
    line.retain(|(at, _)| *at <= data_end || reaches_alert && *at <= fired);
}

fn choose_worse(alert: &Alert, one: f64, other: f64) -> f64 {
    if alert.recovery == Some(Direction::Up) { one.min(other) } else { one.max(other) }
}

fn join_worst(alert: &Alert, one: Vec<Point>, other: Vec<Point>) -> Vec<Point> {
    let mut joined: BTreeMap<_, _> = one.into_iter().collect();
    for (at, value) in other {
        let worst = joined.entry(at).or_insert(value);
        *worst = choose_worse(alert, *worst, value);
    }
    joined.into_iter().collect()
}

fn summarize(
    alert: &Alert,
    points: Vec<Point>,
    onset: Micros,
    lookback: Option<&Lookback>,
    unit: &str,
) -> AlertChart {
    let (before, after) = points.split_at(points.partition_point(|(at, _)| *at <= onset));
    let normal = match lookback {
        Some(lookback) => lookback.normal,
        None => find_normal(alert, before),
    };
    let fires_below = alert.recovery == Some(Direction::Up);
    let worse = |one, other| choose_worse(alert, one, other);
    let worst = list_values(after).reduce(worse).or(list_values(before).last());

    let mut chart = AlertChart::default();
    chart.name.clone_from(&alert.name);
    chart.figure = worst.map(|value| format_value(value, unit)).unwrap_or_default();
    if let (Some(normal), Some(worst)) = (normal, worst)
        && format_value(normal, unit) != chart.figure
        && (lookback.is_some()
            || !is_drifting(&list_values(before).collect::<Vec<_>>(), worst - normal))
    {
        let direction = if worst > normal { "up" } else { "down" };
        chart.comparison = format!("{direction} from {}", format_value(normal, unit));
    }
    unit.clone_into(&mut chart.unit);
    chart.threshold = parse_threshold(alert);
    chart.is_level = alert.level.is_some();
    chart.fires_below = fires_below;
    chart.fired = alert.started;
    chart.points = points;
    chart
}

/// The median of the points up to the onset. `None` if they are already part of the fault.
fn find_normal(alert: &Alert, before: &[Point]) -> Option<f64> {
    let level = median(&mut list_values(before).collect::<Vec<_>>())?;
    let ((start, _), (end, _)) = (before.first()?, before.last()?);
    let has_appeared = end.secs() - start.secs() < MIN_NORMAL_SECS && level != 0.0;
    let is_failing = match (alert.recovery, parse_threshold(alert)) {
        (Some(Direction::Down), Some(threshold)) => level > threshold,
        (Some(Direction::Up), Some(threshold)) => level < threshold,
        _ => false,
    };
    (!has_appeared && !is_failing).then_some(level)
}

fn parse_threshold(alert: &Alert) -> Option<f64> {
    alert.threshold.as_ref()?.parse().ok()
}

fn spread(points: &[Point]) -> f64 {
    list_values(points).fold(f64::MIN, f64::max) - list_values(points).fold(f64::MAX, f64::min)
}

fn list_values(points: &[Point]) -> impl Iterator<Item = f64> {
    points.iter().map(|(_, value)| *value)
}
