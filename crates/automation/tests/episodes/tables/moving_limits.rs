//! Rules that compare a metric with its own past, and so clear once the fault has become that past.

use super::scene::{NOW, ONSET, act_on_shop, fixed_at_once, phases, shop_counter, shop_gauge};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, Doubted, VerdictAmong};
use crate::harness::series::{Exporter, steps};
use crate::harness::time::{HOUR, MINUTE};
use lab::data::noise::wobble;
use ledger::rules::assessment::Judgement::{Inconclusive, NoEffect};
use ledger::rules::episodes::Doubt::Unchanged;
use ledger::rules::episodes::RuleStatus::Unconfirmed;

const SINKING_LIMIT: &str = "sum(rate(letters_sorted_total[5m])) < 0.5 * avg_over_time(sum(rate(letters_sorted_total[5m]))[1h:1m])";
const OFFSET: &str = "latency_seconds > 3 * (latency_seconds offset 1h)";
const RATIO_TO_PAST: &str = "latency_seconds / (latency_seconds offset 1h) > 3";
const RECORDED_BAND: &str = "latency_seconds > latency_seconds:upper_band";
/// A step stays three deviations from the mean until it fills a tenth of the range, or 24 minutes.
const Z_SCORE: &str = "(latency_seconds - avg_over_time(latency_seconds[4h])) / stddev_over_time(latency_seconds[4h]) > 3";
/// A fault that begins at this time is an hour old five minutes after the action.
const EARLY_ONSET: i64 = -55 * MINUTE;

table! {
    a_limit_that_sinks_with_the_traffic:
        sort(steps(20.0, [(-3150, 2.0)])).at_every_age(unchanged()),
    traffic_that_returns_above_a_sinking_limit:
        sort(phases(20.0, 2.0, 20.0)).measure(NOW, fixed_at_once()),

    a_recorded_band_that_rises_past_the_fault:
        slow_down(RECORDED_BAND, ONSET, None).with(band(Some(0))).measure(NOW, unchanged()),
    a_fix_under_a_recorded_band:
        slow_down(RECORDED_BAND, ONSET, Some(0)).with(band(None)).measure(NOW, fixed_at_once()),

    a_useless_action_under_an_offset:
        slow_down(OFFSET, EARLY_ONSET, None).at_every_age(unchanged()),
    a_fix_under_an_offset: slow_down(OFFSET, ONSET, Some(0)).at_every_age(fixed_at_once()),
    a_fix_after_the_offset_has_cleared_the_alert:
        slow_down(OFFSET, -90 * MINUTE, Some(0)).measure(NOW, fixed_at_once()),

    a_useless_action_under_a_ratio_to_the_past:
        slow_down(RATIO_TO_PAST, EARLY_ONSET, None).at_every_age(unchanged()),
    a_fix_under_a_ratio_to_the_past:
        slow_down(RATIO_TO_PAST, ONSET, Some(0)).measure(NOW, fixed_at_once()),
    a_useless_action_under_a_z_score: slow_down(Z_SCORE, ONSET, None)
        .measure(NOW, unchanged())
        .read(5 * HOUR, unchanged()),
    a_fix_under_a_z_score: slow_down(Z_SCORE, ONSET, Some(0)).measure(NOW, fixed_at_once()),
}

/// The limit has cleared the alert, and the metric is where it was.
fn unchanged() -> Vec<Expect> {
    let doubt = vec![Doubted(Unchanged), VerdictAmong(&[NoEffect, Inconclusive])];
    [Expect::cleared_as(&[Unconfirmed]), doubt].concat()
}

fn sort(letters_per_sec: impl Fn(i64) -> f64 + 'static) -> Case {
    act_on_shop(Rule::new(SINKING_LIMIT))
        .with(shop_counter("letters_sorted_total", letters_per_sec))
}

/// A band of half a second, which has learned the fault's latency at the time `widened`.
fn band(widened: Option<i64>) -> Exporter {
    shop_gauge("latency_seconds:upper_band", steps(0.5, [(widened.unwrap_or(i64::MAX), 3.0)]))
}

/// The latency rises from about 0.1 to 2 seconds.
fn slow_down(expr: &str, onset: i64, end: Option<i64>) -> Case {
    let level = steps(0.1, [(onset, 2.0), (end.unwrap_or(i64::MAX), 0.1)]);
    act_on_shop(Rule::new(expr))
        .with(shop_gauge("latency_seconds", move |at| wobble(level(at), 0.02, 0, at)))
}
