//! Alerts that do not fire exactly while their expression holds.

use super::scene::{
    NOW, ONSET, SHARE, TOLERANCE_SECS, act_on_shop, act_under, fixed_at_once, phases, shop_gauge,
    shop_requests,
};
use crate::harness::case::{Case, Evaluator, Rule};
use crate::harness::expect::Expect::{self, AlertEnded, AlertStates, NoRecovery, Verdict};
use crate::harness::series::{Exporter, gauge, steps};
use crate::harness::time::{MINUTE, near};
use lab::data::noise::noise;
use ledger::rules::assessment::Judgement::{AlreadyRecovering, Improved, StillFailing};
use ledger::rules::episodes::{AlertState, RuleStatus};

const BACKLOG: &str = "jobs_waiting > 100";
const QUICK_SHARE: &str = r#"sum by (job) (rate(requests_total{code=~"5.."}[1m])) / sum by (job) (rate(requests_total[1m])) > 0.02"#;
const SEVERITY: &str = "{{ if gt $value 0.2 }}critical{{ else }}warning{{ end }}";
const JOIN: &str = "jobs_waiting * on (pod) group_left (node) kube_pod_info > 100";
const DATABASE: &str = r#"job="db",instance="db:80",pod="db-0""#;
/// Two exporters report the same pod in this period, in which the rule cannot be evaluated.
const OVERLAP: [(i64, Option<f64>); 2] = [(ONSET - 630, Some(1.0)), (ONSET - 600, None)];

table! {
    a_fix_is_dated_before_its_kept_alert_ends:
        empty_at(0, keep_firing(7)).at_every_age(fixed_at_once()),
    a_kept_alert_ends_at_its_own_time:
        empty_at(0, keep_firing(7)).measure(NOW, [AlertEnded(near(7 * MINUTE, TOLERANCE_SECS))]),
    a_kept_alert_is_neither_a_failure_nor_a_recovery: empty_at(0, keep_firing(7))
        .measure(4 * MINUTE, [AlertStates(&[AlertState::Firing]), NoRecovery, Verdict(Improved)]),
    an_action_while_only_the_alert_is_kept: empty_at(-5 * MINUTE, keep_firing(10))
        .measure(NOW, Expect::over(near(-5 * MINUTE, TOLERANCE_SECS)))
        .read(NOW, [Verdict(AlreadyRecovering)]),
    // The group's last evaluation during the fault is 41 seconds before the action.
    a_group_that_runs_every_four_minutes:
        empty_at(0, Rule { hold_secs: 0, interval_secs: Some(4 * MINUTE), ..Rule::new(BACKLOG) })
            .scraped_from(-60 * 4 * MINUTE - 649, 30)
            .measure(NOW, fixed_at_once()),
    an_alert_without_a_staleness_marker: empty_at(0, evaluate_by(Evaluator::Restarting, BACKLOG))
        .measure(4 * MINUTE, fixed_at_once())
        .measure(NOW, fixed_at_once()),

    a_healthy_backlog_that_crosses_the_threshold_every_minute:
        read_repeatedly(rely_on_wait(BACKLOG, work_in_batches), &fixed_at_once()),
    a_healthy_backlog_that_often_grows: read_repeatedly(
        rely_on_wait("delta(jobs_waiting[2m]) > 0", grow_in_noise),
        &Expect::cleared_as(&[RuleStatus::Unconfirmed]),
    ),

    a_silenced_alert_that_the_source_does_not_record:
        act_on_shop(evaluate_by(Evaluator::External, SHARE))
            .with(shop_requests(phases(0.0, 0.4, 0.0)))
            .paged_between(ONSET, 0)
            .at_every_age(fixed_at_once()),
    a_blip_that_is_shorter_than_an_unknown_wait:
        act_on_shop(Rule { hold_secs: 5 * MINUTE, ..evaluate_by(Evaluator::External, QUICK_SHARE) })
            .with(shop_requests(steps(0.0, [(ONSET, 0.4), (0, 0.0), (290, 0.4), (335, 0.0)])))
            .scraped_from(ONSET - 90 * MINUTE, 15)
            .measure(NOW, fixed_at_once()),
    a_templated_severity_that_falls: act_on_shop(Rule {
        labels: [("severity".to_owned(), SEVERITY.to_owned())].into(),
        ..Rule::new(QUICK_SHARE)
    })
    .with(shop_requests(phases(0.0, 0.4, 0.08)))
    .scraped_from(ONSET - 90 * MINUTE, 15)
    .measure(NOW, [AlertStates(&[AlertState::Cleared, AlertState::Firing]), NoRecovery])
    .read(NOW, [Verdict(StillFailing)]),
    a_join_that_failed_once_before_the_fault: act_under(Rule::new(JOIN))
        .with(gauge(&format!("jobs_waiting{{{DATABASE}}}"), phases(5.0, 900.0, 5.0)))
        .with(gauge(&format!("up{{{DATABASE}}}"), |_| 1.0))
        .with(describe_pod("old:80", |_| Some(1.0)))
        .with(describe_pod("new:80", steps(None, OVERLAP)))
        .measure(NOW, fixed_at_once()),
}

fn empty_at(end: i64, rule: Rule) -> Case {
    act_on_shop(rule).with(shop_gauge("jobs_waiting", steps(5.0, [(ONSET, 900.0), (end, 5.0)])))
}

fn keep_firing(minutes: i64) -> Rule {
    Rule { keep_secs: Some(minutes * MINUTE), ..Rule::new(BACKLOG) }
}

fn evaluate_by(evaluator: Evaluator, expr: &str) -> Rule {
    Rule { evaluator: Some(evaluator), ..Rule::new(expr) }
}

/// The expression often holds in health, but never for the five minutes of its `for`.
fn rely_on_wait(expr: &str, backlog: impl Fn(i64) -> f64 + 'static) -> Case {
    act_on_shop(Rule { hold_secs: 5 * MINUTE, ..Rule::new(expr) })
        .with(shop_gauge("jobs_waiting", backlog))
        .scraped_from(ONSET - 90 * MINUTE + 11, 15)
}

fn work_in_batches(at: i64) -> f64 {
    if (ONSET..0).contains(&at) { 900.0 } else { (at.rem_euclid(MINUTE) * 3) as f64 }
}

fn grow_in_noise(at: i64) -> f64 {
    let growth = if (ONSET..0).contains(&at) { at - ONSET } else { 0 };
    (50.0 * noise(0, at)).floor() + growth as f64
}

fn describe_pod(exporter: &str, value: impl Fn(i64) -> Option<f64> + 'static) -> Exporter {
    gauge(&format!(r#"kube_pod_info{{instance="{exporter}",pod="db-0",node="n1"}}"#), value)
}

/// The answer must not depend on the moment at which somebody looks.
fn read_repeatedly(case: Case, expected: &[Expect]) -> Case {
    let moments = (1..=8).map(|count| NOW + 20 * count);
    moments.fold(case.measure(NOW, expected), |case, at| case.read(at, expected))
}
