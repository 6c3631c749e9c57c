//! Says whether a rule's metric has moved back, where the rule's clearing does not show that.
//!
//! That is so if the limit can move, or if the charted comparison also held before the fault, as
//! `waiting > 0` does in `waiting > 0 and workers == 0`. A metric with a guard inside it, such as
//! `sum(errors unless maintenance == 1)`, must also keep a value if it had one before the fault.

use super::comparison::{Comparison, Limit, find_charted_metric};
use super::ranges::measure_range;
use crate::metrics::recovery::fill_absent_errors;
use ledger::model::event::Direction;
use ledger::rules::episodes::Progress;
use promql_parser::parser::Expr;

/// A metric that is below an independent limit need only have made this share of its way back.
const RETURN_SHARE: f64 = 0.5;
/// A baseline clears its rule at any level, so the metric must be nearly back to normal.
const BASELINE_RETURN_SHARE: f64 = 0.8;
/// A failing level within this share of the normal one means that the limit moved, and not the metric.
const SAME_LEVEL_SHARE: f64 = 0.05;
/// Without a way back to measure, the metric must improve by this share of its failing level.
const MIN_IMPROVEMENT_SHARE: f64 = 0.2;
/// A metric gets the length of its range to show its new level, but a doubt waits no longer than this.
const MAX_SETTLING_SECS: i64 = 600;

/// How to check the metric of one rule.
#[derive(Clone)]
pub(super) struct MovementCheck {
    /// The query for the metric's level.
    pub text: String,
    /// How long that level takes to follow a fix.
    pub settling_secs: i64,
    has_moving_limit: bool,
    has_inner_guard: bool,
    return_share: f64,
}

impl MovementCheck {
    /// `None` for a rule with neither a guard nor a limit that moves.
    pub fn new(comparison: &Comparison) -> Option<Self> {
        let limit = Limit::of(&comparison.expr);
        let has_moving_limit = !matches!(limit, Limit::Fixed);
        let (metric, return_share) = match limit {
            Limit::OwnPast(metric) => (metric, BASELINE_RETURN_SHARE),
            Limit::OtherMetric(metric) => (metric, RETURN_SHARE),
            Limit::Fixed if !comparison.has_guard && !has_filter(&comparison.expr) => return None,
            Limit::Fixed => (find_charted_metric(&comparison.expr)?, BASELINE_RETURN_SHARE),
        };
        let has_inner_guard = has_filter(&metric);
        (has_moving_limit || comparison.has_guard || has_inner_guard).then(|| Self {
            text: format!("avg({})", fill_absent_errors(&metric.to_string())),
            settling_secs: measure_range(&metric).min(MAX_SETTLING_SECS),
            has_moving_limit,
            has_inner_guard,
            return_share,
        })
    }

    /// Whether a metric without a value speaks against a recovery. One that exists only during its fault
    /// has no normal level.
    pub fn objects_to_absence(&self, progress: &Progress) -> bool {
        self.has_inner_guard && progress.normal_level.is_some()
    }

    /// Whether a metric that is now at `level` speaks against a recovery. `better` is the direction in
    /// which it recovers, if the rule shows that.
    pub fn objects(&self, level: f64, progress: &Progress, better: Option<Direction>) -> bool {
        let is_needed = self.has_moving_limit || progress.is_comparison_usual;
        let Some(failing) = progress.failing_level.filter(|_| is_needed) else { return false };
        let way = progress.normal_level.map(|normal| failing - normal);
        if let Some(way) = way.filter(|way| way.abs() > SAME_LEVEL_SHARE * failing.abs()) {
            return (failing - level) / way < self.return_share;
        }
        // A steady metric that was always above its limit may be a minimum of traffic, which has gone.
        let may_be_guard = progress.is_comparison_usual && way.is_some();
        let improvement = match better {
            Some(Direction::Down) if !may_be_guard => failing - level,
            Some(Direction::Up) => level - failing,
            _ => return true,
        };
        improvement <= MIN_IMPROVEMENT_SHARE * failing.abs()
    }
}

/// Whether an `and` or an `unless` can remove the expression's series.
fn has_filter(expr: &Expr) -> bool {
    let text = expr.to_string();
    text.contains(" and ") || text.contains(" unless ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::promql::parse;

    #[test]
    fn a_metric_that_its_own_guard_can_hide_must_keep_its_value() {
        let objects = |condition: &str, normal_level: Option<f64>| {
            let mut progress = Progress::default();
            progress.normal_level = normal_level;
            let check = MovementCheck::new(&Comparison::of(&parse(condition).unwrap()));
            check.is_some_and(|check| check.objects_to_absence(&progress))
        };
        assert!(objects("sum(waiting unless maintenance == 1) > 100", Some(5.0)));
        assert!(!objects("count(nodes unless ready == 1) > 0", None));
        assert!(!objects("waiting > 100 unless maintenance == 1", Some(5.0)));
        assert!(!objects("rate(errors[1h]) > 1 and rate(errors[5m]) > 1", Some(0.0)));
    }
}
