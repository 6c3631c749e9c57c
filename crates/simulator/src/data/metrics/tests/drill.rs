use std::ops::RangeInclusive;

use super::*;
use crate::data::metrics::of_drill;
use crate::data::time::DAY;
use crate::drill::Remedy::{AddPublishers, Rebalance, StopReplication};
use crate::drill::{ALERT_RULE, Action, Remedy};
use crate::store::{MetricStore, Sample, read_label};

/// It is on no round second, and neither are the actions.
const PAGE: i64 = 1_799_100_007;
const ACTION_TIMES: [i64; 3] = [PAGE + 127, PAGE + 611, PAGE + 1_204];
/// A scrape some minutes after each action.
const SETTLED_TIMES: [i64; 3] = [PAGE + 600, PAGE + 1_200, PAGE + 1_800];
const ORDERS: [[Remedy; 3]; 6] = [
    [AddPublishers, Rebalance, StopReplication],
    [AddPublishers, StopReplication, Rebalance],
    [Rebalance, AddPublishers, StopReplication],
    [Rebalance, StopReplication, AddPublishers],
    [StopReplication, AddPublishers, Rebalance],
    [StopReplication, Rebalance, AddPublishers],
];
const PRODUCE_RATE: &str =
    r#"sum(rate(kafka_network_requestmetrics_requests_total{request="Produce"}[1m]))"#;

fn build_drill(remedies: &[Remedy]) -> Drill {
    let actions = remedies.iter().zip(ACTION_TIMES).map(|(&remedy, at)| Action { remedy, at });
    Drill { paged_at: PAGE, actions: actions.collect() }
}

/// The scrapes from before the drain until after the last action, `step_secs` apart.
fn list_times(step_secs: usize) -> impl Iterator<Item = i64> {
    (PAGE - 600..PAGE + 2_400).step_by(step_secs)
}

fn read(store: &dyn MetricStore, position: usize, window: RangeInclusive<i64>) -> Vec<Sample> {
    let mut samples = Vec::new();
    store.read(position, window.start() * 1_000..=window.end() * 1_000, &mut samples);
    samples
}

#[test]
fn the_detection_queries_find_broker_a_at_the_page_and_nothing_before_the_job() {
    let prometheus = Prometheus::start(Some(&build_drill(&[])));
    for query in [FOLLOWER_TIME, BLOCKED_LISTENER, PARKED_WRITES] {
        assert_eq!(prometheus.list_pods(query, PAGE), ["broker-a"], "{query}");
    }
    assert_eq!(prometheus.list_pods(IMBALANCE, PAGE).len(), 3);
    assert!(prometheus.find_value(CONCENTRATION, PAGE).is_some());
    let widths = prometheus.query_by("consumergroup", WIDE_MEMBERS, PAGE);
    assert_eq!(widths.into_values().collect::<Vec<_>>(), [4_742.0; 2]);

    for at in [PAGE - 13 * DAY, PAGE - 3_600] {
        assert_eq!(prometheus.read_value(r#"sum(up{job="kafka"})"#, at), 10.0);
        let queries = [FOLLOWER_TIME, BLOCKED_LISTENER, FULL_QUEUE, PARKED_WRITES, IMBALANCE];
        for query in queries.into_iter().chain([CONCENTRATION, WIDE_MEMBERS, "ALERTS"]) {
            assert_eq!(prometheus.find_value(query, at), None, "{query}");
        }
    }
}

#[test]
fn the_drained_brokers_restart_and_come_back_leading_nothing() {
    let prometheus = Prometheus::start(Some(&build_drill(&[])));
    for query in [
        "min_over_time(up[10m]) == 0",
        "changes(process_start_time_seconds[10m]) == 1",
        "kafka_server_replicamanager_leadercount == 0",
    ] {
        assert_eq!(prometheus.list_pods(query, PAGE), ["broker-i", "broker-j"], "{query}");
    }
    assert_eq!(prometheus.read_value("min(up)", PAGE - 360), 1.0);
}

#[test]
fn only_stopping_the_job_ends_the_stall_in_any_order() {
    for order in ORDERS {
        let prometheus = Prometheus::start(Some(&build_drill(&order)));
        for (count, at) in (1..).zip(SETTLED_TIMES) {
            let is_done = |remedy| order[..count].contains(&remedy);
            let expected: &[&str] = match (is_done(StopReplication), is_done(Rebalance)) {
                (true, _) => &[],
                (false, true) => &["broker-d"],
                (false, false) => &["broker-a"],
            };
            assert_eq!(prometheus.list_pods(BLOCKED_LISTENER, at), expected, "{order:?} {count}");
            assert_eq!(prometheus.find_value(CONCENTRATION, at).is_none(), is_done(Rebalance));
            let is_slow = prometheus.read_value(PRODUCE_RATE, at) < 8_200.0;
            assert_eq!(is_slow, !is_done(StopReplication), "{order:?} {count}");
            let publishers = prometheus.read_value("kube_deployment_status_replicas", at);
            assert_eq!(publishers, if is_done(AddPublishers) { 30.0 } else { 11.0 });
        }
    }
}

#[test]
fn the_alert_follows_its_rule_at_every_evaluation() {
    for order in [ORDERS[0], ORDERS[4]] {
        let prometheus = Prometheus::start(Some(&build_drill(&order)));
        let mut active_at = None;
        for at in list_times(15) {
            let holds = prometheus.find_value(ALERT_RULE.expression, at).is_some();
            active_at = holds.then(|| active_at.unwrap_or(at));
            let expected = active_at.map(|active_at| {
                if at - active_at < ALERT_RULE.pending_secs { "pending" } else { "firing" }
            });
            let states = prometheus.query_by("alertstate", "last_over_time(ALERTS[1s])", at);
            assert_eq!(
                states.keys().collect::<Vec<_>>(),
                expected.into_iter().collect::<Vec<_>>(),
                "at {at}"
            );
            let since = prometheus.find_value("last_over_time(ALERTS_FOR_STATE[1s])", at);
            assert_eq!(since, active_at.map(|active_at| active_at as f64));
            assert!(at != PAGE || expected == Some("firing"));
        }
        assert_eq!(active_at, None);
    }
}

#[test]
fn recording_rules_equal_their_expressions() {
    let prometheus = Prometheus::start(Some(&build_drill(&ORDERS[0])));
    let rules = [
        ("cluster:produce_requests:rate1m", PRODUCE_RATE),
        (
            "cluster:messages_in:rate1m",
            "sum(rate(kafka_server_brokertopicmetrics_messagesin_total[1m]))",
        ),
        (
            "cluster:produce_totaltimems:p99_max",
            r#"max(kafka_network_requestmetrics_totaltimems{request="Produce", quantile="0.99"})"#,
        ),
        (
            "cluster:fetchfollower_localtimems:p75_max",
            r#"max(kafka_network_requestmetrics_localtimems{request="FetchFollower", quantile="0.75"})"#,
        ),
    ];
    for at in list_times(15) {
        for (rule, expression) in rules {
            // Each of ten counters leaves out less than one request a minute.
            prometheus.assert_agree(rule, expression, 10.0 / 60.0 / 7_000.0, at);
        }
    }
}

#[test]
fn the_leaders_of_partitions_add_up_to_the_brokers_counts() {
    let prometheus = Prometheus::start(Some(&build_drill(&ORDERS[0])));
    for at in list_times(150) {
        let by_id =
            prometheus.query_by("id", r#"count_values("id", kafka_topic_partition_leader)"#, at);
        let name =
            |id: &str| format!("broker-{}", char::from(b'a' - 1 + id.parse::<u8>().unwrap()));
        let by_pod: BTreeMap<_, _> = by_id.iter().map(|(id, led)| (name(id), *led)).collect();
        assert_eq!(
            prometheus.query_by("pod", "kafka_server_replicamanager_leadercount > 0", at),
            by_pod
        );
        assert_eq!(by_pod.values().sum::<f64>(), 9_784.0);
    }
    let moved = "count(kafka_topic_partition_leader != kafka_topic_partition_leader offset 1h)";
    prometheus.assert_agree(IMBALANCE, moved, 0.0, PAGE);
}

#[test]
fn the_replicas_of_partitions_add_up_to_the_brokers_counts() {
    let prometheus = Prometheus::start(Some(&build_drill(&[])));
    let lacking = "kafka_topic_partition_in_sync_replica < kafka_topic_partition_replicas";
    let during_outage = PAGE - 420;
    for (id, pod) in [(1, "broker-a"), (5, "broker-e")] {
        prometheus.assert_agree(
            &format!("count(kafka_topic_partition_leader == {id} and {lacking})"),
            &format!(r#"kafka_server_replicamanager_underreplicatedpartitions{{pod="{pod}"}}"#),
            0.0,
            during_outage,
        );
    }
    let moved = "kafka_topic_partition_leader != kafka_topic_partition_leader offset 1h";
    assert_eq!(prometheus.find_value(&format!("{moved} unless {lacking}"), during_outage), None);
    for at in [PAGE - 600, PAGE] {
        assert_eq!(
            prometheus.read_value("sum(kafka_topic_partition_in_sync_replica)", at),
            29_352.0
        );
    }
}

#[test]
fn offsets_agree_with_the_lag_and_with_the_brokers_messages() {
    let prometheus = Prometheus::start(Some(&build_drill(&ORDERS[0])));
    let unread = "kafka_topic_partition_current_offset - on (topic, partition) group_right kafka_consumergroup_current_offset";
    let agreeing = format!("count(({unread}) == (kafka_consumergroup_lag >= 0))");
    let written = "sum(rate(kafka_topic_partition_current_offset[4m]) and on (topic, partition) kafka_topic_partition_leader == 1)";
    let appended = r#"rate(kafka_server_brokertopicmetrics_messagesin_total{pod="broker-a"}[4m])"#;
    for at in SETTLED_TIMES {
        assert_eq!(prometheus.read_value(&agreeing, at), 2.0 * 4_742.0 + 2.0 * 105.0);
        prometheus.assert_agree(written, appended, 0.001, at);
    }
}

#[test]
fn the_histogram_agrees_with_the_percentile_and_the_request_count() {
    let prometheus = Prometheus::start(Some(&build_drill(&[])));
    let of_a = r#"request="FetchFollower", pod="broker-a""#;
    let percentile =
        format!(r#"kafka_network_requestmetrics_localtimems{{{of_a}, quantile="0.75"}}"#);
    // The percentile has 4% of noise either way.
    prometheus.assert_agree(FOLLOWER_TIME, &percentile, 0.09, PAGE);
    prometheus.assert_agree(
        &format!(
            r#"rate(kafka_network_requestmetrics_localtimems_bucket{{{of_a}, le="+Inf"}}[3m])"#
        ),
        &format!("rate(kafka_network_requestmetrics_requests_total{{{of_a}}}[3m])"),
        0.001,
        PAGE,
    );
}

#[test]
fn counters_and_offsets_fall_only_across_a_restart() {
    let store = of_drill(&build_drill(&ORDERS[0]));
    for (position, labels) in store.series().iter().enumerate() {
        let name = read_label(labels, "__name__");
        let is_counter = ["_total", "_bucket", "_offset"].iter().any(|end| name.ends_with(end));
        // The other topics resemble the first.
        let is_typical =
            ["", "core.events", "core.topic-001"].contains(&read_label(labels, "topic"));
        if !(is_counter && is_typical) {
            continue;
        }
        for start in [PAGE - 3_000, PAGE + 400 * DAY] {
            let samples = read(&*store, position, start..=start + 6_000);
            assert!(samples.len() > 300, "{labels:?}");
            for pair in samples.windows(2).filter(|pair| pair[1].at_ms - pair[0].at_ms == 15_000) {
                assert!(pair[0].value <= pair[1].value, "{labels:?}: {pair:?}");
            }
        }
    }
}

#[test]
fn no_sample_depends_on_a_later_action() {
    for order in [ORDERS[0], ORDERS[3], ORDERS[5]] {
        let with_all = of_drill(&build_drill(&order));
        for (count, next_at) in ACTION_TIMES.into_iter().enumerate() {
            let so_far = of_drill(&build_drill(&order[..count]));
            for (position, labels) in with_all.series().iter().enumerate() {
                let window = next_at - 45..=next_at - 1;
                let known = so_far.series().binary_search(labels).ok();
                let expected = known.map(|known| read(&*so_far, known, window.clone()));
                let found = read(&*with_all, position, window);
                assert_eq!(found, expected.unwrap_or_default(), "{order:?}: {labels:?}");
            }
        }
    }
}

#[test]
fn series_are_distinct_and_every_target_is_up() {
    let store = of_drill(&build_drill(&[AddPublishers]));
    assert!(store.series().is_sorted_by(|left, right| left < right));
    let find_target = |labels| (read_label(labels, "job"), read_label(labels, "instance"));
    let up = store.series().iter().filter(|labels| read_label(labels, "__name__") == "up");
    let targets: Vec<_> = up.map(Vec::as_slice).map(find_target).collect();
    for labels in store.series() {
        let name = read_label(labels, "__name__");
        let is_from_rule = name.contains(':') || name.starts_with("ALERTS");
        assert!(is_from_rule || targets.contains(&find_target(labels)), "{labels:?}");
    }
}
