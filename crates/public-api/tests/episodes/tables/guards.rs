//! Rules with a further clause, which can clear the alert while the fault goes on.

use super::scene::{
    NOW, ONSET, SHARE, TOLERANCE_SECS, act_on_shop, fixed_at_once, phases, shop_gauge,
    shop_requests,
};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, AlertEnded, Doubted, Onset, Says, Verdict};
use crate::harness::expect::Text::Measures;
use crate::harness::series::steps;
use crate::harness::time::{HOUR, MINUTE, near};
use ledger::rules::assessment::Judgement::NoEffect;
use ledger::rules::episodes::Doubt::StillFailing;
use ledger::rules::episodes::RuleStatus::Unconfirmed;

table! {
    errors_that_go_on_during_maintenance:
        maintain_from(5 * MINUTE, phases(0.0, 0.4, 0.4)).at_every_age(hidden()),
    an_alert_that_a_guard_clears_has_its_own_end: maintain_from(5 * MINUTE, phases(0.0, 0.4, 0.4))
        .measure(NOW, [AlertEnded(near(5 * MINUTE, TOLERANCE_SECS))]),
    errors_that_are_fixed_during_maintenance:
        maintain_from(-10 * MINUTE, phases(0.0, 0.4, 0.0)).at_every_age(fixed_at_once()),
    a_guard_inside_the_compared_operand:
        hide_backlog("(jobs_waiting unless on (job) maintenance == 1) > 100").measure(NOW, hidden()),
    a_guard_inside_an_aggregation:
        hide_backlog("max by (job) (jobs_waiting > 100 unless on (job) maintenance == 1)")
            .measure(NOW, hidden()),
    a_useless_rollout_pauses_its_rule: roll_out(1.0).measure(7 * MINUTE, hidden()),
    a_pause_of_the_rule_does_not_split_its_episode: roll_out(1.0)
        .measure(7 * MINUTE, [])
        .measure(HOUR, Expect::still_broken(&["no_effect"])),
    a_rollout_that_helps_while_its_rule_is_paused: roll_out(4.0).measure(NOW, fixed_at_once()),
    a_repair_of_the_second_test: free_lockers(5.0, 2.0)
        .measure(NOW, fixed_at_once())
        .read(NOW, [Onset(near(ONSET, TOLERANCE_SECS)), Says(Measures, "lockers_free")]),
    the_first_test_lapses_while_the_second_holds: free_lockers(0.0, 0.0).measure(NOW, hidden()),
}

/// The first test always held, so it is the guard.
fn free_lockers(installed_afterwards: f64, free_afterwards: f64) -> Case {
    act_on_shop(Rule::new("lockers_installed > 0 and lockers_free < 1"))
        .with(shop_gauge("lockers_installed", phases(5.0, 5.0, installed_afterwards)))
        .with(shop_gauge("lockers_free", phases(3.0, 0.0, free_afterwards)))
}

/// A guard has cleared the alert, and the charted comparison still holds.
pub(super) fn hidden() -> Vec<Expect> {
    [Expect::cleared_as(&[Unconfirmed]), vec![Doubted(StillFailing), Verdict(NoEffect)]].concat()
}

pub(super) fn maintain_from(start: i64, error_share: impl Fn(i64) -> f64 + Copy + 'static) -> Case {
    act_on_shop(Rule::new(&format!("{SHARE} unless on (job) maintenance == 1")))
        .with(shop_requests(error_share))
        .with(shop_gauge("maintenance", steps(0.0, [(start, 1.0)])))
}

/// The action only begins a maintenance.
fn hide_backlog(expr: &str) -> Case {
    act_on_shop(Rule::new(expr))
        .with(shop_gauge("jobs_waiting", phases(5.0, 900.0, 900.0)))
        .with(shop_gauge("maintenance", phases(0.0, 0.0, 1.0)))
}

/// Three of four replicas are missing. The action is a rollout, which pauses the rule for 10 min.
fn roll_out(available_afterwards: f64) -> Case {
    let rule = "replicas_wanted > replicas_available and changes(replicas_updated[10m]) == 0";
    act_on_shop(Rule::new(rule))
        .with(shop_gauge("replicas_wanted", |_| 4.0))
        .with(shop_gauge("replicas_available", phases(4.0, 1.0, available_afterwards)))
        .with(shop_gauge("replicas_updated", phases(4.0, 4.0, 2.0)))
}
