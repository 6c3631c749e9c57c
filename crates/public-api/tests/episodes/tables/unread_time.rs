//! Times in which Inquest could not read a rule. They are neither healthy nor failing.

use super::scene::{NOW, ONSET, TOLERANCE_SECS, act_on_shop, fixed_at_once, shop_gauge};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{
    self, AlertEnded, Episodes, FailedAgainAt, NoRecovery, Recovery, Statuses,
};
use crate::harness::series::steps;
use crate::harness::time::{DAY, HOUR, MINUTE, near};
use ledger::rules::episodes::RuleStatus::{Clear, Firing, NotRead};

const BACKLOG: &str = "jobs_waiting > 100";
const CUT: i64 = 15 * MINUTE;

table! {
    an_unreachable_source_shows_no_recovery:
        cut_off_until(HOUR, []).read(30 * MINUTE, [Statuses(&[NotRead]), NoRecovery]),
    a_healthy_gap_leaves_the_recovery_as_it_was:
        cut_off_until(HOUR, []).at_every_age(fixed_at_once()),
    a_relapse_while_the_source_was_unreachable:
        cut_off_until(HOUR, [(20 * MINUTE, 900.0), (40 * MINUTE, 5.0)])
            .at_every_age(relapsed(20 * MINUTE, 40 * MINUTE)),
    a_relapse_within_three_days_without_the_source:
        cut_off_until(3 * DAY, [(DAY, 900.0), (DAY + HOUR, 5.0)])
            .read(3 * DAY - 5 * MINUTE, [NoRecovery])
            .read(3 * DAY, relapsed(DAY, DAY + HOUR)),

    a_rule_that_clears_during_a_restart_after_15_days: silence(-15 * DAY, 0)
        .read(-8 * DAY, [Statuses(&[Firing])])
        .read(-10 * MINUTE, [Statuses(&[Firing])])
        .restart_inquest(20 * MINUTE)
        .read(20 * MINUTE, Expect::over(near(0, 2 * MINUTE))),
    a_rule_that_cleared_during_27_days_of_downtime: silence(-27 * DAY - HOUR, -26 * DAY)
        .read(-27 * DAY, [Statuses(&[Firing])])
        .restart_inquest(0)
        .read(0, [Statuses(&[Clear]), Episodes { ended: 1, open: 0 }]),
    // The group runs ten seconds after every fifth minute, so its alert outlasts the fault by 250 seconds.
    a_slow_group_that_cleared_during_ten_hours_of_downtime:
        Case::of_rules([Rule { hold_secs: 0, interval_secs: Some(5 * MINUTE), ..Rule::new(BACKLOG) }])
            .with(shop_gauge("jobs_waiting", steps(5.0, [(-10 * HOUR, 900.0), (-HOUR + MINUTE, 5.0)])))
            .with(shop_gauge("up", |_| 1.0))
            .scraped_from(-12 * HOUR - 598, 30)
            .paged_between(-10 * HOUR, -10 * HOUR + 10 * MINUTE)
            .read(-10 * HOUR + 20 * MINUTE, [Statuses(&[Firing])])
            .restart_inquest(0)
            .read(0, Expect::over(near(-HOUR + MINUTE, TOLERANCE_SECS)))
            .read(0, [AlertEnded(near(-HOUR + 310, TOLERANCE_SECS))]),
}

/// The action works, and the source then becomes unreachable. Later changes are not notified.
fn cut_off_until<const N: usize>(end: i64, later: [(i64, f64); N]) -> Case {
    let afterwards = steps(5.0, later);
    let backlog = move |at| if (ONSET..0).contains(&at) { 900.0 } else { afterwards(at) };
    act_on_shop(Rule::new(BACKLOG))
        .with(shop_gauge("jobs_waiting", backlog))
        .paged_between(ONSET, NOW)
        .measure(NOW, fixed_at_once())
        .cut_off_source(CUT, end)
        .read(CUT + MINUTE, [])
}

fn relapsed(start: i64, end: i64) -> Vec<Expect> {
    vec![
        Episodes { ended: 2, open: 0 },
        FailedAgainAt(near(start, TOLERANCE_SECS)),
        Recovery(near(end, TOLERANCE_SECS)),
    ]
}

/// Only the start of the alert is notified.
fn silence(onset: i64, end: i64) -> Case {
    Case::new(BACKLOG)
        .with(shop_gauge("jobs_waiting", steps(5.0, [(onset, 900.0), (end, 5.0)])))
        .with(shop_gauge("up", |_| 1.0))
        .scraped_from(onset - 2 * HOUR, MINUTE)
        .paged_between(onset, onset + 10 * MINUTE)
}
