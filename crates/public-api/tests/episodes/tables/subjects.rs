//! Which series and targets speak for an alert, and which are only its neighbours.

use super::scene::{NOW, ONSET, act_under, combine, fixed_at_once, phases};
use crate::harness::case::{Case, Rule};
use crate::harness::expect::Expect::{self, NoRecovery, Verdict};
use crate::harness::series::{Exporter, counter, gauge, steps};
use crate::harness::time::{HOUR, MINUTE};
use ledger::rules::assessment::Judgement::NoEffect;

const DISK: &str = "100 * node_filesystem_avail_bytes / node_filesystem_size_bytes < 5";
const DEPTH: &str = "queue_depth > 100";
const ORDERS: &str =
    "sum by (job) (rate(orders_failed_total[3m])) / sum by (job) (rate(orders_total[3m])) > 0.03";
const BACK_OFF: &str = r#"max_over_time(kube_pod_container_status_waiting_reason{reason="CrashLoopBackOff"}[5m]) >= 1"#;

/// The pods of a DaemonSet, which only export their nodes' series.
const NODE_A: &str = r#"job="node-exporter",instance="node-a:9100",pod="node-exporter-w7bb7""#;
const NODE_B: &str = r#"job="node-exporter",instance="node-b:9100",pod="node-exporter-kpfcc""#;
/// Two pods of a Deployment, and one that a rollback brings.
const POD: &str = r#"job="cart",instance="10.0.0.1:80",pod="cart-7d9c6b5f4d-x2x9q""#;
const SIBLING: &str = r#"job="cart",instance="10.0.0.2:80",pod="cart-7d9c6b5f4d-m4k2p""#;
const ROLLED_BACK: &str = r#"job="cart",instance="10.0.0.3:80",pod="cart-5b8f6c7d9c-q7w9z""#;
const STATE_EXPORTER: &str = r#"job="kube-state-metrics",instance="10.0.0.9:8080""#;

table! {
    a_full_node_that_vanishes: fill_node(None)
        .with(node(NODE_B, |_| Some(50.0)))
        .at_every_age(Expect::without_data()),
    a_repaired_node_beside_a_silenced_one: fill_node(Some(50.0))
        .with(node(NODE_B, |_| Some(4.0)))
        .at_every_age(fixed_at_once()),
    a_repaired_node_beside_one_that_goes_down: fill_node(Some(50.0))
        .with(disk(NODE_B, phases(Some(50.0), Some(50.0), None)))
        .with(up(NODE_B, phases(1.0, 1.0, 0.0)))
        .measure(NOW, fixed_at_once()),
    the_first_alert_of_a_node_whose_neighbour_often_fills: fill_node(Some(50.0))
        .with(node(NODE_B, fill_every_eight_hours))
        .scraped_from(-30 * HOUR, MINUTE)
        .measure(NOW, fixed_at_once()),

    a_repaired_site_beside_another_that_its_exporter_probes:
        probe(Some(1.0), 0.0).measure(NOW, fixed_at_once()),
    a_site_that_its_exporter_stops_probing: probe(None, 1.0).measure(NOW, Expect::without_data()),
    a_pod_of_a_stateful_set_that_vanishes: act_under(Rule::new(DEPTH))
        .with(queue(r#"job="db",instance="10.0.1.1:80",pod="db-0""#, |_| Some(5.0)))
        .with(queue(r#"job="db",instance="10.0.1.2:80",pod="db-1""#, fail_then(None)))
        .with(queue(r#"job="db",instance="10.0.1.3:80",pod="db-2""#, |_| Some(5.0)))
        .measure(NOW, Expect::without_data()),

    a_healthy_pod_that_replaces_the_failing_one: act_under(Rule::new(DEPTH))
        .with(queue(POD, fail_then(None)))
        .with(queue(ROLLED_BACK, phases(None, None, Some(5.0))))
        .measure(NOW, fixed_at_once()),
    // At the first look, the sibling's alert is still pending.
    a_fault_that_moves_to_a_sibling: act_under(wait_long(DEPTH))
        .with(queue(POD, fail_then(Some(5.0))))
        .with(queue(SIBLING, phases(Some(5.0), Some(5.0), Some(900.0))))
        .measure(NOW, [NoRecovery, Verdict(NoEffect)])
        .read(HOUR, [NoRecovery, Verdict(NoEffect)]),
    a_crash_loop_whose_series_ends_with_it: crash().measure(NOW, fixed_at_once()),
    a_crash_loop_that_goes_on_in_a_new_pod: crash()
        .with(back_off("cart-7d9c6b5f4d-m4k2p", steps(None, [(MINUTE, Some(1.0))])))
        .measure(NOW, [NoRecovery, Verdict(NoEffect)]),

    the_failing_exporter_of_a_sum_dies: act_under(Rule::new("sum by (job) (queue_depth) > 100"))
        .with(gauge(&format!("queue_depth{{{POD}}}"), fail_then(None)))
        .with(up(POD, phases(1.0, 1.0, 0.0)))
        .with(queue(SIBLING, |_| Some(5.0)))
        .at_every_age(Expect::without_data()),
    the_failing_exporter_of_a_ratio_dies: act_under(Rule::new(ORDERS))
        .with(orders(POD, steps(Some(80.0), [(0, None)]), phases(Some(0.0), Some(72.0), None)))
        .with(up(POD, phases(1.0, 1.0, 0.0)))
        .with(orders(SIBLING, |_| Some(240.0), |_| Some(0.0)))
        .with(up(SIBLING, |_| 1.0))
        .measure(NOW, Expect::without_data()),
    // A labelled counter appears with its first increment.
    a_rollback_whose_pod_has_no_error_counter: act_under(Rule::new(ORDERS))
        .with(orders(POD, phases(Some(20.0), Some(20.0), None), phases(None, Some(8.0), None)))
        .with(up(POD, phases(Some(1.0), Some(1.0), None)))
        .with(orders(ROLLED_BACK, phases(None, None, Some(20.0)), |_| None))
        .with(up(ROLLED_BACK, phases(None, None, Some(1.0))))
        .at_every_age(fixed_at_once()),
    a_fleet_that_recovers_beside_a_retired_target: act_under(Rule::new(ORDERS))
        .with(combine((0..51).map(serve_in_fleet)))
        .with(up(r#"job="cart",instance="retired:80""#, |_| 0.0))
        .scraped_from(ONSET - HOUR, 30)
        .measure(NOW, fixed_at_once()),
}

fn up<V: Into<Option<f64>>>(target: &str, value: impl Fn(i64) -> V + 'static) -> Exporter {
    gauge(&format!("up{{{target}}}"), value)
}

/// Only the alert of node-a is notified.
fn fill_node(free_percent_afterwards: Option<f64>) -> Case {
    act_under(Rule::new(DISK))
        .with(node(NODE_A, phases(Some(50.0), Some(1.0), free_percent_afterwards)))
        .paged_for("instance", "node-a:9100")
}

/// The disk was last full from two hours until one hour before the action.
fn fill_every_eight_hours(at: i64) -> Option<f64> {
    Some(if (at + 2 * HOUR).rem_euclid(8 * HOUR) < HOUR { 3.0 } else { 50.0 })
}

/// The target is listed for as long as it has a disk.
fn node(target: &str, free_percent: impl Fn(i64) -> Option<f64> + Copy + 'static) -> Exporter {
    combine([disk(target, free_percent), up(target, move |at| free_percent(at).and(Some(1.0)))])
}

fn disk(target: &str, free_percent: impl Fn(i64) -> Option<f64> + Copy + 'static) -> Exporter {
    let select = |name: &str| format!(r#"node_filesystem_{name}_bytes{{{target},mountpoint="/"}}"#);
    combine([
        gauge(&select("avail"), move |at| free_percent(at).map(|percent| percent * 1e9)),
        gauge(&select("size"), move |at| free_percent(at).and(Some(100e9))),
    ])
}

/// One pod of a Deployment probes two sites, and only the alert of the shop is notified.
fn probe(shop_afterwards: Option<f64>, blog: f64) -> Case {
    let probe_site = |site: &str| {
        format!(r#"job="probes",instance="{site}",pod="blackbox-exporter-6b7c8d9f5d-x2k4p""#)
    };
    let (shop_target, blog_target) = (probe_site("shop.example"), probe_site("blog.example"));
    let shop = phases(Some(1.0), Some(0.0), shop_afterwards);
    act_under(Rule::new("probe_success == 0"))
        .with(gauge(&format!("probe_success{{{shop_target}}}"), shop))
        .with(up(&shop_target, move |at| shop(at).and(Some(1.0))))
        .with(gauge(&format!("probe_success{{{blog_target}}}"), move |_| blog))
        .with(up(&blog_target, |_| 1.0))
        .paged_for("instance", "shop.example")
}

/// The target is listed for as long as it has a queue.
fn queue(target: &str, depth: impl Fn(i64) -> Option<f64> + Copy + 'static) -> Exporter {
    let listed = up(target, move |at| depth(at).and(Some(1.0)));
    combine([gauge(&format!("queue_depth{{{target}}}"), depth), listed])
}

fn fail_then(depth_afterwards: Option<f64>) -> impl Fn(i64) -> Option<f64> + Copy {
    phases(Some(5.0), Some(900.0), depth_afterwards)
}

fn wait_long(expr: &str) -> Rule {
    Rule { hold_secs: 15 * MINUTE, ..Rule::new(expr) }
}

fn crash() -> Case {
    act_under(wait_long(BACK_OFF))
        .with(up(STATE_EXPORTER, |_| 1.0))
        .with(back_off("cart-7d9c6b5f4d-x2x9q", phases(None, Some(1.0), None)))
}

fn back_off(pod: &str, value: impl Fn(i64) -> Option<f64> + 'static) -> Exporter {
    let labels = format!(r#"{STATE_EXPORTER},pod="{pod}",reason="CrashLoopBackOff""#);
    gauge(&format!("kube_pod_container_status_waiting_reason{{{labels}}}"), value)
}

/// Both functions give a number per second.
fn orders(
    target: &str,
    all: impl Fn(i64) -> Option<f64> + 'static,
    failed: impl Fn(i64) -> Option<f64> + 'static,
) -> Exporter {
    combine([
        counter(&format!("orders_total{{{target}}}"), all),
        counter(&format!("orders_failed_total{{{target}}}"), failed),
    ])
}

fn serve_in_fleet(number: u32) -> Exporter {
    let target = format!(r#"job="cart",instance="cart-{number}:80""#);
    let failed = phases(Some(0.0), Some(8.0), Some(0.0));
    combine([orders(&target, |_| Some(20.0), failed), up(&target, |_| 1.0)])
}
