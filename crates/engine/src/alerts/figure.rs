//! Reduces the chart of an alert to one line and one figure.
//!
//! The line is the series that moved most. Like the chart, it ends where its own
//! [data ends](evidence::data_end). The figure is the worst value since the onset, and it is compared
//! with the median before the onset.
//!
//! For example, `rate(errors_total[1m]) > 2` fires at 14:00, and the data ends at 14:03. The series
//! goes on until 14:04, and is cut at 14:03. With a median of 0.1 before the onset and a peak of 9
//! after it, the figure is `9/s`, `up from 0.1/s`.

use crate::Engine;
use api::alerts::AlertChart;
use api::error::ApiError;
use evidence::data_end::Tail;
use evidence::display::{format_value, title_line};
use evidence::statistics::median;
use evidence::time::Micros;
use futures::FutureExt;
use ledger::alert::Alert;
use ledger::event::{Attribute, Direction};
use ledger::id::{EvidenceId, LedgerId};
use ledger::state::State;
use ledger::view::timeline;

type Point = (Micros, f64);

/// All that a summary depends on besides its evidence.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct FigureKey {
    alert_json: Option<String>,
    onset: Micros,
    unit: Option<String>,
}

impl Engine {
    /// `None` unless the alert has a chart with values. It is parsed once, for the pinned chart too.
    pub(crate) async fn summarize_alert_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Option<AlertChart>, ApiError> {
        let (Some(alert), Some(id)) = (state.alert(), state.find_fullest_alert_chart()) else {
            return Ok(None);
        };
        let onset = timeline::onset(state).unwrap_or(alert.started).min(alert.started);
        let key = FigureKey {
            alert_json: state.attribute(None, Attribute::Alert).map(str::to_owned),
            onset,
            unit: state.find_unit(id).map(str::to_owned),
        };
        let reduce = self.reduce_alert_chart(ledger, state, id, &alert, onset).boxed();
        match self.0.alert_figures.get_or_parse(ledger, state, id, key, reduce).await {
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
        let lines = chart.list_samples();
        let chart_end = lines.iter().filter_map(|line| line.last()).map(|(at, _)| *at).max();
        let lines = lines.into_iter().filter(|line| !line.is_empty());
        let by_spread =
            |one: &Vec<Point>, other: &Vec<Point>| spread(one).total_cmp(&spread(other));
        let mut points = lines.max_by(by_spread).ok_or(ApiError::Missing)?;
        let tail = Tail::of(query).zip(chart_end);
        if let Some(data_end) = tail.and_then(|(tail, end)| tail.find_start(&points, end)) {
            points.retain(|(at, _)| *at <= data_end.max(alert.started));
        }

        let mut summary = summarize(alert, points, onset, chart.unit());
        summary.title = title_line(&query.ask, alert.labels.as_deref().unwrap_or_default());
        summary.evidence = Some(id);
        Ok(summary)
    }
}

fn summarize(alert: &Alert, points: Vec<Point>, onset: Micros, unit: &str) -> AlertChart {
    let (before, after) = points.split_at(points.partition_point(|(at, _)| *at <= onset));
    let normal = median(&mut list_values(before).collect::<Vec<_>>());
    let fires_below = alert.recovery == Some(Direction::Up);
    let worse = if fires_below { f64::min } else { f64::max };
    let worst = list_values(after).reduce(worse).or(list_values(before).last());

    let mut chart = AlertChart::default();
    chart.name.clone_from(&alert.name);
    chart.figure = worst.map(|value| format_value(value, unit)).unwrap_or_default();
    if let (Some(normal), Some(worst)) = (normal, worst)
        && format_value(normal, unit) != chart.figure
    {
        let direction = if worst > normal { "up" } else { "down" };
        chart.comparison = format!("{direction} from {}", format_value(normal, unit));
    }
    unit.clone_into(&mut chart.unit);
    chart.threshold = alert.threshold.as_ref().and_then(|text| text.parse().ok());
    chart.fires_below = fires_below;
    chart.fired = alert.started;
    chart.points = points;
    chart
}

fn spread(points: &[Point]) -> f64 {
    list_values(points).fold(f64::MIN, f64::max) - list_values(points).fold(f64::MAX, f64::min)
}

fn list_values(points: &[Point]) -> impl Iterator<Item = f64> {
    points.iter().map(|(_, value)| *value)
}
