//! Faults that repeat, are noisy, or end in stages. Each row looks at the incident at time zero.

use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{
    self, Cleared, DistinctRules, NoRecovery, Recovery, Statuses,
};
use crate::harness::series::{counter, draw_failures, gauge, steps};
use crate::harness::time::{MINUTE, near};
use ledger::rules::episodes::RuleStatus::{Clear, Firing};

table! {
    a_crash_loop_that_goes_on: crash(|at| (at + 2515) / 300)
        .act(-1310)
        .act(-100)
        .measure(0, Expect::still_broken(&["no_effect", "inconclusive"])),
    a_crash_loop_that_is_fixed: crash(|at| (at.min(-1200) + 2470) / 120)
        .act(-1200)
        .measure(0, Expect::fixed(near(-1200, 2 * MINUTE))),
    errors_for_one_minute_in_six:
        fail("10m", |at| if at >= -2345 && (at + 2345) % 360 < 60 { 0.9 } else { 0.0 })
            .act(-1210)
            .act(-130)
            .measure(0, Expect::still_broken(&["no_effect", "inconclusive"])),
    noise_for_40_minutes_after_a_recovery: fail("5m", steps(0.005, [(-3600, 0.4), (-2400, 0.005)]))
        .read(0, Expect::over(near(-2400, MINUTE))),
    noise_for_160_minutes_after_a_recovery:
        fail("5m", steps(0.005, [(-10_800, 0.4), (-9600, 0.005)]))
            .read(0, Expect::over(near(-9600, MINUTE))),
    errors_that_have_ended: fail("5m", steps(0.0, [(-900, 0.4), (-400, 0.0)]))
        .read(0, Expect::over(near(-400, MINUTE))),
    errors_that_go_on: fail("5m", steps(0.0, [(-900, 0.6)])).read(0, Expect::still_broken(&[])),
    a_critical_alert_ends_while_the_warning_of_the_same_name_fires:
        fail_in_tiers(steps(0.0, [(-1199, 0.4), (-599, 0.08), (601, 0.0)]))
            // The first notification has both alerts.
            .paged_between(-1090, 1000)
            .read(0, [Statuses(&[Clear, Firing]), DistinctRules, NoRecovery])
            // The share of two minutes falls below 20% about 75 seconds after the errors do.
            .read(0, [Cleared(near(-525, 30))])
            .read(1000, [Recovery(near(600, 30))]),
}

/// The rule also covers another job, which keeps crashing.
fn crash(restarts_until: fn(i64) -> i64) -> Case {
    Case::new("increase(restarts_total[15m]) > 1")
        .with(gauge(r#"restarts_total{job="shop"}"#, move |at| restarts_until(at).max(0) as f64))
        .with(counter(r#"restarts_total{job="other"}"#, steps(0.0, [(-2000, 0.005)])))
        .paged_for("job", "shop")
}

fn fail(range: &str, share: impl Fn(i64) -> f64 + Copy + 'static) -> Case {
    add_requests(Case::new(&write_share_rule(range, 0.05)), share)
}

fn fail_in_tiers(share: impl Fn(i64) -> f64 + Copy + 'static) -> Case {
    let build_tier = |severity: &str, limit| Rule {
        labels: [("severity".to_owned(), severity.to_owned())].into(),
        ..Rule::new(&write_share_rule("2m", limit))
    };
    add_requests(Case::of_rules([build_tier("critical", 0.2), build_tier("warning", 0.02)]), share)
}

/// Each of the 600 requests between two scrapes fails by chance. Another job keeps failing.
fn add_requests(case: Case, share: impl Fn(i64) -> f64 + Copy + 'static) -> Case {
    let error_rate = move |at| draw_failures(600.0, share(at), at) / 15.0;
    case.with(counter(r#"requests_total{job="shop",code="500"}"#, error_rate))
        .with(counter(r#"requests_total{job="shop",code="200"}"#, move |at| 40.0 - error_rate(at)))
        .with(counter(r#"requests_total{job="other",code="500"}"#, steps(0.0, [(-900, 24.0)])))
        .with(counter(r#"requests_total{job="other",code="200"}"#, steps(40.0, [(-900, 16.0)])))
        .paged_for("job", "shop")
}

fn write_share_rule(range: &str, limit: f64) -> String {
    let errors = format!(r#"sum by (job) (rate(requests_total{{code=~"5.."}}[{range}]))"#);
    format!("{errors} / sum by (job) (rate(requests_total[{range}])) > {limit}")
}
