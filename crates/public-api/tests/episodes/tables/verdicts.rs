//! The verdict on an action, where the source has only the series and the incident is opened late.

use crate::harness::case::Case;
use crate::harness::expect::Expect::{
    self, Basis, Omits, Onset, Outcomes, RecoveredAt, Says, Verdict,
};
use crate::harness::expect::Text::{Change, Now, Summary};
use crate::harness::series::{Exporter, Sample, Scrape, draw_failures, gauge, ramp, steps};
use crate::harness::time::near;
use lab::data::noise::wobble;
use ledger::rules::assessment::Judgement::{
    self, AlreadyRecovering, Improved, LostTraffic, NoData, NoEffect, Recovered, RecoveredBriefly,
    StillFailing, TooEarly, Worse,
};

const ONSET: i64 = -420;
/// The window after the action is still open at the first of these times, and over at the second.
const EARLY: i64 = 170;
const FINAL: i64 = 900;
/// Two scrapes.
const TOLERANCE_SECS: i64 = 30;

const SHARE: &str = r#"sum by (job) (rate(requests_total{code=~"5.."}[1m])) / sum by (job) (rate(requests_total[1m])) > 0.05"#;
const LONG_SHARE: &str = r#"sum by (job) (rate(requests_total{code=~"5.."}[10m])) / sum by (job) (rate(requests_total[10m])) > 0.05"#;
const COUNT: &str = r#"sum by (job) (rate(requests_total{code=~"5.."}[1m])) > 2"#;
const BACKLOG: &str = "level > 1000";
const DOWN: &str = "level == 0";

table! {
    a_restart_that_removes_the_error_series:
        judge(SHARE, fail_until(10, 0.18).restarted_at(10), recovered(10)),
    a_new_pod_without_an_error_series:
        judge(SHARE, fail_until(20, 0.4).replaced_at(20), recovered(20)),
    a_fix_with_few_requests: judge(SHARE, fail_until(0, 0.5).with_rate(|_| 0.5), recovered(0)),
    errors_that_stop_while_requests_go_on:
        judge(COUNT, fail_until(10, 0.35).restarted_at(10), recovered(10)),
    a_database_that_comes_back:
        judge(DOWN, level(steps(1.0, [(ONSET, 0.0), (10, 1.0)])), recovered(10)),
    a_backlog_that_empties: judge(BACKLOG, drain_until(60), recovered(57)),

    a_fix_under_a_long_range:
        judge_in_stages(LONG_SHARE, fail_until(5, 0.45), awaits_range(), recovered(5)),
    a_restart_under_a_long_range: judge_in_stages(
        LONG_SHARE, fail_until(5, 0.45).restarted_at(5), awaits_range(), recovered(5),
    ),
    a_backlog_that_drains_slowly:
        judge_in_stages(BACKLOG, drain_until(898), is(StillFailing), recovered(800)),

    a_backlog_that_goes_on_growing:
        judge(BACKLOG, level(|at| (20 + 21 * (at - ONSET).max(0)) as f64), is(NoEffect)),
    a_dip_that_stays_above_the_threshold:
        judge(SHARE, fail(steps(0.7, [(0, 0.55)])), is(StillFailing)),
    a_useless_action: judge(SHARE, fail(|_| 0.3), is(NoEffect)),
    a_useless_restart: judge(SHARE, fail(|_| 0.3).restarted_at(5), is(NoEffect)),
    a_useless_action_with_few_requests:
        judge(SHARE, fail(|_| 0.3).with_rate(|_| 0.5), is(NoEffect)),
    a_useless_action_in_a_crash_loop:
        judge(SHARE, fail(|at| if (at - ONSET) % 90 < 45 { 0.9 } else { 0.0 }), is(NoEffect)),
    an_action_that_does_harm: judge(SHARE, fail(steps(0.2, [(0, 0.6)])), is(Worse)),
    a_recovery_that_was_under_way:
        judge(SHARE, fail(ramp([(-180, 0.36), (60, 0.0)])), is(AlreadyRecovering)),
    a_recovery_before_the_action: judge(SHARE, fail_until(-90, 0.36), is(AlreadyRecovering)),
    a_pause_too_short_for_the_rule_to_clear:
        judge(SHARE, fail(steps(0.4, [(0, 0.0), (70, 0.4)])), is(NoEffect)),
    a_recovery_that_lasts_a_minute:
        judge(DOWN, level(steps(1.0, [(ONSET, 0.0), (0, 1.0), (75, 0.0)])), is(RecoveredBriefly)),

    requests_that_stop:
        judge(COUNT, fail(|_| 0.35).with_rate(steps(20.0, [(5, 0.0)])), is(LostTraffic)),
    requests_that_stop_under_a_share:
        judge(SHARE, fail(|_| 0.35).with_rate(steps(20.0, [(5, 0.0)])), is(LostTraffic)),
    a_service_that_dies: judge(COUNT, fail(|_| 0.35).dead_from(5), is(NoData)),
    a_service_that_dies_under_a_long_range:
        judge(LONG_SHARE, fail(|_| 0.35).dead_from(5), is(NoData)),

    half_a_minute_is_too_early: alert_on(LONG_SHARE, fail_until(5, 0.45))
        .act(0)
        .opened_at(30)
        .measure(30, [Verdict(TooEarly), Outcomes(&["inconclusive"])])
        .read(30, [Omits(Change, "after the action")]),
    a_second_outage_has_its_own_onset:
        alert_on(SHARE, fail(steps(0.3, [(-200, 0.0), (20, 0.6)])).restarted_at(-200))
            .fired_elsewhere(120)
            .opened_at(200)
            .read(200, [Onset(near(20, TOLERANCE_SECS))]),
    errors_in_a_new_series_began_before_their_first_scrape: alert_on(SHARE, fail(|_| 0.3))
        .opened_at(ONSET + 130)
        .read(ONSET + 130, [Onset(ONSET - 11..=ONSET + 4)]),
    a_failing_value_is_as_of_its_own_scrape: alert_on(SHARE, fail(|_| 0.3))
        .opened_at(ONSET + 130)
        .read(ONSET + 130, [Says(Now, "as of 11:55:04")]),
    an_untimed_action_may_have_come_before_the_recovery: alert_on(LONG_SHARE, fail_until(5, 0.45))
        .opened_at(40)
        .act_untimed(40)
        .restart_inquest(700)
        .measure(700, [Verdict(Recovered), Says(Summary, "began before the action was recorded")]),
    the_fix_of_a_relapse_is_not_still_failing_while_its_recovery_is_awaited:
        alert_on(SHARE, fail(steps(0.5, [(-210, 0.0), (-100, 0.5), (5, 0.0)])).restarted_at(5))
            .act(6)
            .opened_at(65)
            .measure(65, [Verdict(Improved), Says(Change, "^0% after the action")]),
    a_stop_at_an_action_does_not_count_for_the_action_just_before:
        alert_on(DOWN, level(steps(1.0, [(ONSET, 0.0), (10, 1.0)])))
            .act(-35)
            .act(10)
            .opened_at(300)
            .measure(300, [Outcomes(&["no_effect", "improved"]), Verdict(Recovered)]),
}

/// The scrapes come four seconds after each quarter of a minute. The rules also cover another job,
/// which never recovers.
fn alert_on(rule: &str, exporter: impl Into<Exporter>) -> Case {
    Case::new(rule)
        .with(exporter)
        .with(Service { job: "other", ..fail(|_| 0.5) })
        .with(gauge(r#"level{job="other",pod="a"}"#, steps(1.0, [(ONSET, 0.0)])))
        .with(gauge(r#"level{job="other",pod="b"}"#, steps(1.0, [(ONSET, 5000.0)])))
        .scraped_from(-4196, 15)
        .without_staleness_markers()
        .paged_for("job", "shop")
        .fired_elsewhere(ONSET + 120)
}

fn judge(rule: &str, exporter: impl Into<Exporter>, expected: Vec<Expect>) -> Case {
    judge_in_stages(rule, exporter, expected.clone(), expected)
}

/// The final verdict must be the same with and without an early one.
fn judge_in_stages(
    rule: &str,
    exporter: impl Into<Exporter>,
    mut early: Vec<Expect>,
    mut last: Vec<Expect>,
) -> Case {
    early.push(Basis("early_reading"));
    last.push(Basis("measured"));
    let case = alert_on(rule, exporter).act(0).opened_at(EARLY).opened_at(FINAL);
    case.measure(EARLY, early).measure(FINAL, last)
}

fn is(kind: Judgement) -> Vec<Expect> {
    vec![Verdict(kind)]
}

fn recovered(at: i64) -> Vec<Expect> {
    vec![Verdict(Recovered), RecoveredAt(near(at, TOLERANCE_SECS))]
}

fn awaits_range() -> Vec<Expect> {
    let reason = r"errors stopped at about 12:00:[0-3]\d; \S+ still fires, as it looks back 10 min";
    vec![Verdict(Improved), Says(Summary, reason)]
}

fn level(value: impl Fn(i64) -> f64 + 'static) -> Exporter {
    gauge(r#"level{job="shop"}"#, value)
}

/// A backlog that grows until the action.
fn drain_until(end: i64) -> Exporter {
    level(ramp([(ONSET, 20.0), (0, 9000.0), (end, 20.0)]))
}

/// A service's counters. Like a client library, it has no series of errors until the first error
/// since its start.
struct Service {
    job: &'static str,
    error_share: Box<dyn Fn(i64) -> f64>,
    rate: Box<dyn Fn(i64) -> f64>,
    restart: Option<i64>,
    pod_after_restart: &'static str,
    death: Option<i64>,
}

/// A service in which this share of the requests fails from the onset.
fn fail(share: impl Fn(i64) -> f64 + 'static) -> Service {
    Service {
        job: "shop",
        error_share: Box::new(move |at| if at < ONSET { 0.0 } else { share(at) }),
        rate: Box::new(|_| 20.0),
        restart: None,
        pod_after_restart: "a",
        death: None,
    }
}

fn fail_until(end: i64, share: f64) -> Service {
    fail(steps(share, [(end, 0.0)]))
}

impl Service {
    fn with_rate(self, requests_per_sec: impl Fn(i64) -> f64 + 'static) -> Self {
        Self { rate: Box::new(requests_per_sec), ..self }
    }

    fn restarted_at(self, at: i64) -> Self {
        Self { restart: Some(at), ..self }
    }

    fn replaced_at(self, at: i64) -> Self {
        Self { pod_after_restart: "b", ..self.restarted_at(at) }
    }

    fn dead_from(self, at: i64) -> Self {
        Self { death: Some(at), ..self }
    }
}

impl From<Service> for Exporter {
    fn from(mut service: Service) -> Self {
        let (job, mut pod, mut successes, mut failures) = (service.job, "a", 0.0, 0.0);
        Box::new(move |Scrape { at, interval_secs }| {
            if service.death.is_some_and(|death| death <= at) {
                return Vec::new();
            }
            if service.restart.take_if(|restart| *restart < at).is_some() {
                (pod, successes, failures) = (service.pod_after_restart, 0.0, 0.0);
            }
            let requests = wobble((service.rate)(at) * interval_secs, 0.1, 0, at).round();
            let failed = draw_failures(requests, (service.error_share)(at), at);
            successes += requests - failed;
            failures += failed;
            let to_sample = |code: u16, value| Sample {
                selector: format!(r#"requests_total{{job="{job}",pod="{pod}",code="{code}"}}"#),
                value,
            };
            let mut samples = vec![to_sample(200, successes)];
            samples.extend((failures > 0.0).then(|| to_sample(500, failures)));
            samples
        })
    }
}
