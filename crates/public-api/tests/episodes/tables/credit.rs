//! Whether an action gets the credit for an improvement that follows it.

use super::scene::{
    NOW, SHARE, TOLERANCE_SECS, act_on_shop, fixed_at_once, shop_gauge, shop_requests, shop_traffic,
};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, FailedAgainAt, Outcomes, UnprovenUntil, Verdict};
use crate::harness::series::{ramp, steps};
use crate::harness::time::{DAY, HOUR, MINUTE, near};
use ledger::rules::assessment::Judgement::{NoEffect, Recovered, StillFailing, UsualPause};
use std::f64::consts::TAU;

/// The third episode of the recurring fault ends by itself this long after the action.
const THIRD_END: i64 = 2 * MINUTE;
const EPISODE_SECS: i64 = 20 * MINUTE;
const PAUSE_SECS: i64 = HOUR - EPISODE_SECS;

table! {
    a_dip_gets_no_credit_for_an_ending_90_minutes_later:
        load(steps(30.0, [(-30 * MINUTE, 85.0), (0, 65.0), (90 * MINUTE, 30.0)]))
            .measure(HOUR, [Verdict(StillFailing)])
            .read(2 * HOUR, partly_fixed(90 * MINUTE))
            .read_for_days(partly_fixed(90 * MINUTE)),
    halved_errors_get_no_credit_for_an_ending_hours_later: act_on_shop(Rule::new(SHARE))
        .with(shop_requests(steps(0.0, [(-30 * MINUTE, 0.4), (0, 0.2), (270 * MINUTE, 0.0)])))
        .opened_at(5 * HOUR + 30 * MINUTE)
        .measure(5 * HOUR + 30 * MINUTE, partly_fixed(270 * MINUTE)),
    // The load falls below its threshold of 50 after 44 minutes, and is back at its usual 5 after 45.
    a_steady_fall_gets_the_credit_for_its_ending:
        load(ramp([(-30 * MINUTE, 5.0), (-30 * MINUTE, 2030.0), (0, 2030.0), (45 * MINUTE, 5.0)]))
            .measure(NOW, [Verdict(StillFailing)])
            .read(HOUR, fixed_after_a_fall(44 * MINUTE, 45 * MINUTE)),
    a_swing_that_is_usual_within_the_outage: load(|at| match at.div_euclid(10 * MINUTE) {
        ..-11 => 30.0,
        period if period % 2 == 0 => 67.5,
        _ => 75.0,
    })
    .measure(NOW, [Verdict(NoEffect)]),
    a_fix_at_night_is_not_taken_for_lost_traffic: act_on_shop(Rule::new(SHARE))
        .with(shop_traffic(follow_day, steps(0.0, [(-9 * HOUR, 0.2), (0, 0.0)])))
        .scraped_from(-13 * HOUR, 30)
        .at_every_age(fixed_at_once()),

    an_action_before_a_usual_pause_is_unproven: recur(THIRD_END + HOUR)
        .measure(NOW, [UnprovenUntil(near(THIRD_END + PAUSE_SECS * 11 / 10, 5 * MINUTE))]),
    an_action_before_a_usual_pause_loses_its_credit: recur(THIRD_END + HOUR)
        .measure(NOW, [])
        .read(HOUR, disproved())
        .read_for_days(disproved()),
    a_usual_pause_is_known_from_the_history: recur(THIRD_END + HOUR)
        .paged_between(-EPISODE_SECS, NOW)
        .opened_at(90 * MINUTE)
        .measure(90 * MINUTE, disproved()),
    a_pause_that_is_far_longer_than_usual_keeps_its_credit: recur(5 * HOUR)
        .measure(NOW, [])
        .read(6 * HOUR, [Verdict(Recovered), FailedAgainAt(near(5 * HOUR - EPISODE_SECS, MINUTE))]),
}

fn load(value: impl Fn(i64) -> f64 + 'static) -> Case {
    act_on_shop(Rule::new("belt_load > 50")).with(shop_gauge("belt_load", value))
}

/// The verdict dates the end of the failure, and the incident the return to the usual level.
fn fixed_after_a_fall(stopped: i64, returned: i64) -> Vec<Expect> {
    let stop = Expect::RecoveredAt(near(stopped, TOLERANCE_SECS));
    let credit = vec![Verdict(Recovered), stop, Expect::Lasting];
    [Expect::over(near(returned, TOLERANCE_SECS)), credit].concat()
}

/// The incident is over, but the action only lessened its fault.
fn partly_fixed(end: i64) -> Vec<Expect> {
    [Expect::over(near(end, TOLERANCE_SECS)), vec![Verdict(StillFailing)]].concat()
}

/// 200 requests a second at the onset, and 80 at the action.
fn follow_day(at: i64) -> f64 {
    130.0 + 70.0 * (TAU * (at + 9 * HOUR) as f64 / DAY as f64).cos()
}

/// The fault comes once an hour until the action, and once more after it.
fn recur(last_end: i64) -> Case {
    let ends = [THIRD_END - 2 * HOUR, THIRD_END - HOUR, THIRD_END, last_end];
    let is_failing = move |at| ends.iter().any(|&end| (end - EPISODE_SECS..end).contains(&at));
    load(move |at| if is_failing(at) { 95.0 } else { 5.0 })
}

fn disproved() -> [Expect; 2] {
    [Verdict(UsualPause), Outcomes(&["inconclusive"])]
}
