//! Common forms of alert rules, with the words and figures that describe them.

use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, Omits, Says, Verdict};
use crate::harness::expect::Text::{self, Change, Measures, Now, Threshold, Title, Worst};
use crate::harness::series::{counter, gauge, ramp, steps};
use crate::harness::time::{HOUR, MINUTE, near, to_micros};
use ledger::rules::assessment::Judgement::NoData;

const ONSET: i64 = -20 * MINUTE;
const NOW: i64 = 12 * MINUTE;
/// Two scrapes.
const TOLERANCE_SECS: i64 = 60;
/// A round is too long after four hours, so its alert fires about 15 minutes before the action.
const ROUND_START: i64 = -4 * HOUR - 15 * MINUTE;
const FIGURES: [Text; 4] = [Measures, Worst, Now, Change];

const WAITING_POD: &str = r#"kube_pod_container_status_waiting_reason{job="state",instance="s:80",pod="mailer-1",reason="ErrImagePull"}"#;
const OLD_SPOOL: &str =
    r#"spool_broken_folders{job="spool",pod="spool-1",instance="10.4.0.5:9404"}"#;
const NEW_SPOOL: &str =
    r#"spool_broken_folders{job="spool",pod="spool-1",instance="10.4.0.9:9404"}"#;
const GROUP_LAG: &str = r#"kafka_consumergroup_lag{job="kafka/metrics",instance="10.4.0.20:9404",pod="post-kafka-exporter-6b7c8-x2k4p",namespace="post",consumergroup="mailer",topic="letters",partition="0"}"#;

table! {
    burn_rates_over_recorded_series: act_on(build_burn_rule(), ONSET)
        .with(counter(r#"post_requests_total{code="200"}"#, phases(99.9, 50.0, 99.9)))
        .with(counter(r#"post_requests_total{code="500"}"#, phases(0.1, 50.0, 0.1)))
        // The shortest window is a recorded average of five minutes.
        .measure(NOW, Expect::fixed(-TOLERANCE_SECS..=5 * MINUTE + TOLERANCE_SECS))
        .read(NOW, [Says(Now, r"^0(\.\d+)?%"), Says(Threshold, r"^0\.09$")])
        .read(NOW, FIGURES.map(|text| Omits(text, "alert_branch"))),
    an_increase_of_rare_events: act_on(Rule::new("increase(sorter_restarts_total[30m]) > 2"), -1900)
        .with(counter(r#"sorter_restarts_total{pod="sorter-0"}"#, steps(0.0, [(-1900, 0.0032)])))
        .measure(NOW, Expect::still_broken(&["no_effect"]))
        .read(NOW, [Says(Now, r"^[56]\b"), Omits(Change, r"^0 |from 60\b")]),
    a_series_that_exists_only_during_its_fault:
        fix(r#"kube_pod_container_status_waiting_reason{pod="mailer-1"} > 0"#)
            .with(gauge(WAITING_POD, phases(None, Some(1.0), None)))
            .with(gauge(r#"up{job="state",instance="s:80"}"#, |_| 1.0)),
    a_share_of_targets_that_are_down:
        fix(r#"100 * count(up{job="franker"} == 0) / count(up{job="franker"}) > 20"#)
            .with(gauge(r#"up{job="franker",instance="a:80"}"#, phases(1.0, 0.0, 1.0)))
            .with(gauge(r#"up{job="franker",instance="b:80"}"#, |_| 1.0))
            .read(NOW, [Says(Worst, "^50%"), Says(Measures, r"^Calculated from up \(.*== 0")]),
    a_counter_without_changes: fix("changes(belt_parcels_total[10m]) == 0")
        .with(counter(r#"belt_parcels_total{instance="dock-2"}"#, phases(5.0, 0.0, 5.0))),
    a_pod_that_returns_at_a_new_address: fix("spool_broken_folders > 0")
        .with(gauge(OLD_SPOOL, phases(Some(0.0), Some(1.0), None)))
        .with(gauge(NEW_SPOOL, phases(None, None, Some(0.0)))),
    a_ratio_below_its_limit: fix("spool_free_bytes / spool_size_bytes < 0.1")
        .with(gauge(r#"spool_free_bytes{instance="dock-3"}"#, drift(60e9, 1e9, 45e9)))
        .with(gauge(r#"spool_size_bytes{instance="dock-3"}"#, |_| 100e9)),
    an_absent_target: fix(r#"absent(up{job="stamper"})"#)
        .with(gauge(r#"up{job="stamper",instance="st:80"}"#, phases(Some(1.0), None, Some(1.0))))
        .read(NOW, [Says(Worst, r"^(1\b|[Aa]bsent)")]),
    the_age_of_a_timestamp:
        act_on(Rule::new("time() - round_start_time_seconds > 14400"), ROUND_START)
            .with(gauge(r#"round_start_time_seconds{job="round"}"#, |at| {
                (ROUND_START..0).contains(&at).then_some(to_micros(ROUND_START).secs() as f64)
            }))
            // The job has no `up`, so the end of its series cannot be told from a dead exporter.
            .measure(NOW, [Verdict(NoData)])
            .read(NOW, FIGURES.map(|text| Omits(text, "[Ii]nverted|[Nn]ormally|[Uu]p from"))),
    a_percentage_of_a_capacity: fix("100 * tray_slots_used / tray_slots > 90")
        .with(gauge(r#"tray_slots_used{instance="dock-1"}"#, phases(120.0, 388.0, 120.0)))
        .with(gauge(r#"tray_slots{instance="dock-1"}"#, |_| 400.0))
        .read(NOW, [Says(Worst, "^97%.* 30%")]),
    a_workload_that_was_never_healthy: fix("van_drivers == 0 and van_parcels > 0")
        .with(gauge(r#"van_drivers{van="v7"}"#, phases(None, Some(0.0), Some(1.0))))
        .with(gauge(r#"van_parcels{van="v7"}"#, phases(None, Some(30.0), Some(30.0)))),
    a_lag_with_the_labels_of_its_exporter: act_on(build_lag_rule(), ONSET)
        .with(gauge(GROUP_LAG, drift(20.0, 9000.0, 20.0)))
        .measure(NOW, Expect::fixed(near(0, TOLERANCE_SECS)))
        .read(NOW, [Says(Title, "mailer"), Says(Title, "letters")])
        .read(NOW, [Omits(Title, r"10\.4\.0\.20|exporter")]),
}

/// The source also has a healthy target, which says nothing about the rule.
fn act_on(rule: Rule, onset: i64) -> Case {
    Case::of_rules([rule])
        .with(gauge(r#"up{job="other",instance="o:80"}"#, |_| 1.0))
        .scraped_from(onset - 3 * HOUR + 11, 30)
        .act(0)
}

/// The rule must read as recovered at the action.
fn fix(expr: &str) -> Case {
    act_on(Rule::new(expr), ONSET).measure(NOW, Expect::fixed(near(0, TOLERANCE_SECS)))
}

fn phases<V: Copy>(healthy: V, failing: V, fixed: V) -> impl Fn(i64) -> V {
    steps(healthy, [(ONSET, failing), (0, fixed)])
}

fn drift(healthy: f64, worst: f64, fixed: f64) -> impl Fn(i64) -> f64 {
    ramp([(ONSET, healthy), (0, worst), (0, fixed)])
}

fn build_burn_rule() -> Rule {
    let record = |range| {
        let errors = format!(r#"sum(rate(post_requests_total{{code="500"}}[{range}]))"#);
        let share = format!("{errors} / sum(rate(post_requests_total[{range}]))");
        (format!("post:error:ratio_rate{range}"), share)
    };
    let expr = "(post:error:ratio_rate5m > (10 * 0.01) and post:error:ratio_rate1h > (10 * 0.01)) \
        or (post:error:ratio_rate30m > (9 * 0.01) and post:error:ratio_rate3h > (9 * 0.01))";
    Rule { records: ["5m", "30m", "1h", "3h"].map(record).into(), ..Rule::new(expr) }
}

fn build_lag_rule() -> Rule {
    Rule { summary: Some("A group is behind"), ..Rule::new("kafka_consumergroup_lag > 500") }
}
