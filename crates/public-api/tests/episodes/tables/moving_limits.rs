//! Rules whose limit can move, so that they also clear while their fault goes on.

use super::scene::{NOW, ONSET, act_on_shop, fixed_at_once, phases, shop_counter, shop_gauge};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, Doubted, Recovery, Says, Statuses, VerdictAmong};
use crate::harness::expect::Text::Now;
use crate::harness::series::{Exporter, ramp, steps};
use crate::harness::time::{HOUR, MINUTE, near};
use lab::data::noise::wobble;
use ledger::rules::assessment::Judgement::{Inconclusive, NoEffect};
use ledger::rules::episodes::Doubt::Unproven;
use ledger::rules::episodes::RuleStatus::{Clear, Unconfirmed};

const SINKING_LIMIT: &str = "sum(rate(letters_sorted_total[5m])) < 0.5 * avg_over_time(sum(rate(letters_sorted_total[5m]))[1h:1m])";
const OFFSET: &str = "latency_seconds > 3 * (latency_seconds offset 1h)";
const RATIO_TO_PAST: &str = "latency_seconds / (latency_seconds offset 1h) > 3";
const RECORDED_BAND: &str = "latency_seconds > latency_seconds:upper_band";
const MISMATCH: &str = "wanted != ready";
const READY_SHARE: &str = "ready / wanted < 0.5";
/// A step stays three deviations from the mean until it fills a tenth of the range, or 24 minutes.
const Z_SCORE: &str = "(latency_seconds - avg_over_time(latency_seconds[4h])) / stddev_over_time(latency_seconds[4h]) > 3";
/// A fault that begins at this time is an hour old five minutes after the action.
const EARLY_ONSET: i64 = -55 * MINUTE;

table! {
    a_limit_that_sinks_with_the_traffic:
        sort(steps(20.0, [(-3150, 2.0)])).at_every_age(unproven()),
    traffic_that_returns_above_a_sinking_limit: confirm(sort(phases(20.0, 2.0, 20.0))),

    a_recorded_band_that_rises_past_the_fault:
        slow_down(RECORDED_BAND, ONSET, None).with(band(Some(0))).measure(NOW, unproven()),
    a_fix_under_a_recorded_band: confirm(slow_down(RECORDED_BAND, ONSET, Some(0)).with(band(None))),

    a_useless_action_under_an_offset:
        slow_down(OFFSET, EARLY_ONSET, None).at_every_age(unproven()),
    a_fix_under_an_offset: confirm(slow_down(OFFSET, ONSET, Some(0))),
    a_useless_action_under_a_ratio_to_the_past: slow_down(RATIO_TO_PAST, EARLY_ONSET, None)
        .at_every_age(unproven())
        .read(HOUR, [Says(Now, r"^(2|1\.9\d*|2\.0\d*) s now, normally (99|10)\d* ms")]),
    a_useless_action_under_a_z_score: slow_down(Z_SCORE, ONSET, None)
        .measure(NOW, unproven())
        .read(5 * HOUR, unproven()),
    a_gauge_that_is_named_like_a_counter:
        act_on_shop(Rule::new("thread_count / (thread_count offset 1h) > 3"))
            .with(shop_gauge("thread_count", steps(40.0, [(EARLY_ONSET, 400.0)])))
            .measure(NOW, unproven()),
    a_forecast_of_a_disk_that_stays_full:
        act_on_shop(Rule::new("predict_linear(free_bytes[10m], 3600) < 0"))
            .with(shop_gauge("free_bytes", ramp([(-30 * MINUTE, 50e9), (-5 * MINUTE, 0.0)])))
            .measure(NOW, unproven()),

    replicas_that_become_ready: lose_replicas(MISMATCH, 4.0, 4.0).measure(NOW, fixed_at_once()),
    fewer_replicas_are_wanted: lose_replicas(MISMATCH, 1.0, 1.0).measure(NOW, unproven()),
    a_share_of_replicas_that_become_ready:
        lose_replicas(READY_SHARE, 4.0, 4.0).measure(NOW, fixed_at_once()),
    a_share_of_fewer_wanted_replicas: lose_replicas(READY_SHARE, 1.0, 1.0).measure(NOW, unproven()),
    sessions_that_fall_below_their_limit: fill_sessions(20.0, 100.0).measure(NOW, fixed_at_once()),
    a_limit_that_is_raised_above_the_sessions: fill_sessions(95.0, 200.0).measure(NOW, unproven()),
}

/// The alert has cleared, which proves nothing.
fn unproven() -> Vec<Expect> {
    let doubt = vec![Doubted(Unproven), VerdictAmong(&[NoEffect, Inconclusive])];
    [Expect::cleared_as(&[Unconfirmed]), doubt].concat()
}

/// A real fix, which needs a person's confirmation.
fn confirm(case: Case) -> Case {
    case.measure(NOW, unproven())
        .confirm_recovery(NOW + MINUTE)
        .read(NOW + 2 * MINUTE, [Statuses(&[Clear]), Recovery(near(NOW + MINUTE, 1))])
}

/// Three of four replicas are missing until the action.
fn lose_replicas(expr: &str, wanted_afterwards: f64, ready_afterwards: f64) -> Case {
    act_on_shop(Rule::new(expr))
        .with(shop_gauge("wanted", phases(4.0, 4.0, wanted_afterwards)))
        .with(shop_gauge("ready", phases(4.0, 1.0, ready_afterwards)))
}

fn fill_sessions(sessions_afterwards: f64, limit_afterwards: f64) -> Case {
    act_on_shop(Rule::new("sessions > 0.8 * session_limit"))
        .with(shop_gauge("sessions", phases(20.0, 95.0, sessions_afterwards)))
        .with(shop_gauge("session_limit", phases(100.0, 100.0, limit_afterwards)))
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
