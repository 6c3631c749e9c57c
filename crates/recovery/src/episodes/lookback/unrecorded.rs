//! Notices that a fault may be older than its rule, so that `ALERTS` lacks its earlier episodes.
//!
//! For example, a queue has been full every night for two weeks, and a rule for it is added today.
//! The metric is then beyond the threshold long before the first point of `ALERTS`.

use super::{LookbackPlan, STEP_SECS, Sample, list_samples, select, span_secs};
use evidence::reading::Series;
use evidence::time::{Micros, join_episodes};
use ledger::model::event::Direction;

/// It divides the two values of a metric that says whether something works, as `up` does.
const SWITCH_THRESHOLD: f64 = 0.5;

impl LookbackPlan {
    /// The start of the source's own record of the rule, if the metric was failing well before it. Only
    /// the expression can tell whether the rule would have fired then.
    pub fn find_late_record(&self, chart: &[Series], alerts: &[Series]) -> Option<Micros> {
        let rule = &self.rule;
        let recovery = rule.recovery.filter(|_| self.has_alerts)?;
        let sign = if recovery == Direction::Down { 1.0 } else { -1.0 };
        let samples = list_samples(chart);
        let recorded = alerts.iter().flat_map(|series| &series.points).map(|point| point.at.secs());
        let record_start = recorded.clone().min().unwrap_or(rule.fired.secs());

        let is_switch = samples.iter().all(|sample| [0.0, 1.0].contains(&sample.value));
        let threshold = if is_switch { Some(SWITCH_THRESHOLD) } else { rule.threshold };
        // A forecast or a moving limit gives no threshold, but the alert shows how bad is bad enough.
        let is_alerting = |sample: &&Sample| {
            recorded.clone().any(|secs| (0..STEP_SECS).contains(&(sample.secs - secs)))
        };
        let alerting = samples.last().filter(is_alerting).map(|sample| sample.value);
        let is_failing = |sample: &Sample| {
            threshold.is_some_and(|threshold| sign * sample.value > sign * threshold)
                || alerting.is_some_and(|value| sign * sample.value >= sign * value)
        };

        // The metric may fail for this long before even an old rule leaves a record.
        let lead_secs = rule.range_secs + rule.hold_secs + STEP_SECS;
        let earlier = select(&samples, i64::MIN, record_start - lead_secs).iter();
        // A series is also absent before the source's data begins, which is no failure.
        let tests_absence = rule.tests_absence();
        let earlier = earlier.skip_while(|sample| tests_absence && is_failing(sample));
        let steps = (earlier.filter(|sample| is_failing(sample)))
            .map(|sample| span_secs(sample.secs - STEP_SECS, sample.secs));
        let runs = join_episodes(steps.collect(), 0, |_| false);
        runs.iter().any(|run| run.secs() >= rule.hold_secs).then(|| Micros::from_secs(record_start))
    }
}
