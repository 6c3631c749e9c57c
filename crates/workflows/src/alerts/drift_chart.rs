//! Loads the chart of a metric that drifted before its alert.

use super::Alerts;
use evidence::time::Micros;
use ledger::id::LedgerId;
use ledger::model::event::Direction;
use ledger::model::state::State;
use service_types::alerts::AlertChart;

/// The drawing is sent with every reading, so it has only one point for every few pixels.
const MAX_POINTS: i64 = 200;
/// The chart begins this many times the length of the drift before it, to show the usual range.
const LEAD_IN_FACTOR: i64 = 4;

impl Alerts {
    /// `None` without a drift, or if its evidence cannot be read. That page then gives the reason.
    pub(super) async fn load_drift_chart(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Option<AlertChart> {
        let (drift, alert) = (state.find_drift()?, state.alert()?);
        let stored =
            self.charts.load_chart(ledger, state, drift.chart.into(), true, None).await.ok()?;
        let drift_secs = alert.started.secs() - drift.began.secs();
        let start = drift.began.plus_secs(-LEAD_IN_FACTOR * drift_secs);
        let mut points = stored.list_samples().pop()?;
        points.retain(|(at, _)| *at >= start);

        let mut chart = AlertChart::default();
        chart.fires_below = alert.recovery == Some(Direction::Up);
        chart.points = keep_worst(&points, chart.fires_below)?;
        // The history's query wraps the metric, which can hide its unit.
        let recent = self.charts.summarize_alert_chart(ledger, state).await.ok().flatten();
        chart.unit = recent.map_or_else(|| stored.unit().to_owned(), |recent| recent.unit);
        chart.threshold = alert.threshold.and_then(|text| text.parse().ok());
        chart.is_level = alert.level.is_some();
        chart.fired = alert.started;
        chart.name = alert.name;
        chart.evidence = Some(drift.chart);
        Some(chart)
    }
}

/// The worst point of each of `MAX_POINTS` equal periods. `None` without points.
fn keep_worst(points: &[(Micros, f64)], is_low_worse: bool) -> Option<Vec<(Micros, f64)>> {
    let ((start, _), (end, _)) = (points.first()?, points.last()?);
    let period = (end.0 - start.0) / MAX_POINTS + 1;
    let sign = if is_low_worse { -1.0 } else { 1.0 };
    let periods = points.chunk_by(|(one, _), (next, _)| one.0 / period == next.0 / period);
    let worst = periods.filter_map(|points| {
        points.iter().max_by(|(_, one), (_, other)| f64::total_cmp(&(sign * one), &(sign * other)))
    });
    Some(worst.copied().collect())
}
