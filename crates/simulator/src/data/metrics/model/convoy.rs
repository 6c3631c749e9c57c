//! The cluster from 1 to 11 September 2026.

use std::ops::{Range, RangeInclusive};
use std::sync::OnceLock;

use super::totals::Checkpoints;
use super::{
    Assignment, Curve, Model, Placed, Role, Target, USUAL_BATCH_CORES,
    USUAL_CONSUMER_FETCHES_PER_SEC, USUAL_PRODUCE_PER_SEC,
};
use crate::data::cluster::{
    BROKERS, Broker, HOT_TOPIC, HOT_TOPIC_PARTITIONS, Layout, NODE_BACK_AT, NODE_LOST_AT,
    REBALANCED_AT, count_partitions, leaders, replicated_partitions,
};
use crate::data::convoy::{
    self, BLOCKED_AT, CONSUMERS_STOPPED_AT, Grip, HOT_TOPIC_MOVED_AT, ONSET,
};
use crate::data::drills::{self, Fault};
use crate::data::metrics::families::{brokers, consumers, requests};
use crate::data::metrics::schedule::Schedule;
use crate::data::noise::{noise, wobble};
use crate::data::time::sep;

/// The first sample that was retained. Only the brokers' own metrics reach back to the [`drills`].
pub const FIRST: i64 = sep(2, 0, 0);
/// The last sample.
pub const LAST: i64 = sep(11, 12, 0);
/// The minutes around the onset.
pub(crate) const ONSET_SPAN: RangeInclusive<i64> = sep(2, 17, 20)..=sep(2, 18, 0);

/// The minutes around the experiment, in which [`FINE_METRICS`] are scraped more often.
const EXPERIMENT_SPAN: Range<i64> = sep(10, 17, 35)..sep(10, 17, 55);
const FINE_METRICS: [&str; 5] = [
    requests::REQUESTS.name,
    requests::ERRORS.name,
    requests::MESSAGES.name,
    brokers::REQUEST_QUEUE.name,
    consumers::MEMBERS.name,
];
/// The broker that blocks at [`BLOCKED_AT`].
const BLOCKED_BROKER: u32 = 1;

pub struct ConvoyModel;

#[derive(Clone, Copy)]
pub struct Placement {
    balanced: u32,
    concentrated: u32,
    degraded: u32,
    rebalanced: u32,
    /// Its position among all partitions, which decides who stands in for a missing leader.
    position: usize,
    messages_per_sec: f64,
}

impl Model for ConvoyModel {
    type Placement = Placement;

    fn schedule(&self, metric: &str) -> Schedule {
        let is_brokers_own =
            metric.starts_with("kafka_network_") || metric.starts_with("kafka_server_");
        let first = if is_brokers_own { drills::START } else { FIRST };
        let mut schedule = Schedule::new(first, 60);
        schedule.limit(first..LAST + 1);
        if FINE_METRICS.contains(&metric) {
            schedule.refine(EXPERIMENT_SPAN);
        }
        schedule
    }

    fn label_target(&self, target: Target) -> Vec<(&'static str, String)> {
        match target {
            Target::Broker(broker) => vec![("pod", broker.pod.into())],
            Target::BrokerScrape(broker) => {
                vec![("job", "kafka".into()), ("pod", broker.pod.into())]
            }
            Target::Kubelet(node, _) => vec![("node", node.into())],
            Target::NodeExporter(node) => vec![("instance", node.into())],
            Target::KafkaExporter(_) | Target::KubeStateMetrics | Target::Rules => Vec::new(),
        }
    }

    /// The rates have their own noise.
    fn accumulate(&self, schedule: Schedule, _: u64, per_sec: Curve<Self>) -> Curve<Self> {
        let checkpoints = OnceLock::new();
        Box::new(move |model, at| {
            let per_sec = |at| per_sec(model, at);
            let build = || Checkpoints::new(schedule.clone(), LAST, per_sec);
            checkpoints.get_or_init(build).sum_until(at, per_sec)
        })
    }

    fn find_outage(&self, broker: &Broker) -> Option<Range<i64>> {
        broker.find_outage()
    }

    fn find_start(&self, broker: &Broker, at: i64) -> i64 {
        broker.find_start(at)
    }

    fn grip(&self, broker: &Broker, at: i64) -> Grip {
        convoy::grip(broker, at)
    }

    fn find_block_start(&self, at: i64) -> i64 {
        if at < BLOCKED_AT { ONSET } else { BLOCKED_AT }
    }

    fn find_fault(&self, broker: &Broker, at: i64) -> Option<Fault> {
        drills::fault(broker, at)
    }

    fn is_node_lost(&self, at: i64) -> bool {
        (NODE_LOST_AT..NODE_BACK_AT).contains(&at)
    }

    fn follower_local_p75_ms(&self, broker: &Broker, at: i64) -> f64 {
        convoy::follower_local_p75_ms(broker, at)
    }

    fn produce_p99_ms(&self, broker: &Broker, at: i64) -> f64 {
        convoy::produce_p99_ms(broker, at)
    }

    /// Shares the cluster's rate by leader counts, as whole numbers. Broker A gets the remainder.
    fn produce_per_sec(&self, broker: &Broker, at: i64) -> f64 {
        let layout = Layout::at(at);
        let count_led =
            |broker: &Broker| if broker.is_up(at) { broker.leads.under(layout) } else { 0 };
        let all_led = f64::from(BROKERS.iter().map(count_led).sum::<u32>());
        let total = convoy::produce_per_sec(at);
        let share = |broker: &Broker| (total * f64::from(count_led(broker)) / all_led).floor();
        let [first, others @ ..] = &BROKERS;
        if broker.id == first.id {
            total - others.iter().map(share).sum::<f64>()
        } else {
            share(broker)
        }
    }

    fn average_produce_per_sec(&self, at: i64) -> f64 {
        convoy::produce_per_sec(at)
    }

    fn messages_per_request(&self, at: i64) -> f64 {
        convoy::messages_per_request(at)
    }

    fn follower_fetches_per_sec(&self, broker: &Broker, at: i64) -> f64 {
        convoy::follower_fetches_per_sec(broker, at)
    }

    fn consumer_fetches_per_sec(&self, broker: &Broker, at: i64) -> f64 {
        wobble(USUAL_CONSUMER_FETCHES_PER_SEC, 0.05, broker.key(80), at / 300)
    }

    fn broker_cores(&self, broker: &Broker, at: i64) -> f64 {
        hold_cores(at, |at| wobble(self.grip(broker, at).cores(), 0.05, broker.key(90), at / 300))
    }

    /// The batch workload bursts on two evenings.
    fn batch_cores(&self, at: i64) -> f64 {
        let bursts = [sep(8, 18, 25)..sep(8, 20, 5), sep(9, 18, 55)..sep(9, 21, 15)];
        hold_cores(at, |at| {
            let is_bursting = bursts.iter().any(|burst| burst.contains(&at));
            wobble(if is_bursting { 14.0 } else { USUAL_BATCH_CORES }, 0.08, 91, at / 300)
        })
    }

    fn count_publishers(&self, at: i64) -> i64 {
        convoy::publisher_instances(at)
    }

    /// The report's counts are of the replication job's partitions, so only those are reported.
    fn list_partitions(&self) -> Vec<Placed<Placement>> {
        let partitions = replicated_partitions();
        let layouts =
            [Layout::Balanced, Layout::Concentrated, Layout::Degraded, Layout::Rebalanced]
                .map(|layout| leaders(&partitions, layout));
        let cold_partitions = count_partitions() - HOT_TOPIC_PARTITIONS;
        let placed = partitions.into_iter().enumerate().map(|(position, partition)| {
            let [balanced, concentrated, degraded, rebalanced] =
                layouts.each_ref().map(|leaders| leaders.get(position).copied().unwrap_or(0));
            let peers =
                if partition.topic == HOT_TOPIC { HOT_TOPIC_PARTITIONS } else { cold_partitions };
            let messages_per_sec = USUAL_PRODUCE_PER_SEC / 2.0 / f64::from(peers);
            let placement = Placement {
                balanced,
                concentrated,
                degraded,
                rebalanced,
                position,
                messages_per_sec,
            };
            Placed { partition, is_replicated: true, placement }
        });
        placed.collect()
    }

    fn find_leader(&self, placement: Placement, at: i64) -> u32 {
        let leader = match Layout::at(at) {
            Layout::Balanced => placement.balanced,
            Layout::Concentrated => placement.concentrated,
            Layout::Degraded => placement.degraded,
            Layout::Rebalanced => placement.rebalanced,
        };
        let running = || BROKERS.iter().filter(|broker| broker.is_up(at)).map(|broker| broker.id);
        if running().any(|id| id == leader) {
            return leader;
        }
        running().nth(placement.position % running().count()).unwrap_or(leader)
    }

    fn count_led(&self, broker: &Broker, at: i64) -> u32 {
        let layout = Layout::at(at);
        // The partitions of a broker that left go to the other nine in equal parts.
        let missing = BROKERS.iter().filter(|other| !other.is_up(at));
        broker.leads.under(layout) + missing.map(|other| other.leads.under(layout)).sum::<u32>() / 9
    }

    fn count_replicated_led(&self, broker: &Broker, at: i64) -> u32 {
        broker.leads_replicated.under(Layout::at(at))
    }

    fn count_displaced(&self, at: i64) -> u32 {
        match Layout::at(at) {
            Layout::Balanced => 6,
            // The partitions that brokers A and D lead beyond their share.
            Layout::Concentrated => 1_337,
            // Plus the partitions that brokers I and J used to lead.
            Layout::Degraded => 2_958,
            Layout::Rebalanced => 3,
        }
    }

    const REPLICATION_GROUPS: i64 = 8;

    fn job_started_at(&self) -> i64 {
        FIRST
    }

    fn is_replicating(&self, at: i64) -> bool {
        at < CONSUMERS_STOPPED_AT
    }

    fn count_replicator_members(&self, index: i64, at: i64) -> f64 {
        convoy::replicator_members(index, at)
    }

    fn count_lag(&self, assignment: Assignment<Placement>, at: i64) -> f64 {
        let Assignment { group, placement, noise_key } = assignment;
        // A few hundred messages are always in flight.
        let in_flight = |at| 900.0 * noise(noise_key, at);
        let lag = match group.role {
            Role::Replicator(_) => {
                let read_until = at.min(CONSUMERS_STOPPED_AT);
                placement.messages_per_sec * (at - read_until) as f64 + in_flight(read_until)
            }
            Role::Downstream { falls_behind_per_sec, peak_delay_secs, .. } => {
                let is_affected = placement.degraded == BLOCKED_BROKER;
                let missed_secs = if is_affected { count_missed_secs(at) } else { 0.0 };
                placement.messages_per_sec * count_delay_secs(at, peak_delay_secs)
                    + falls_behind_per_sec * missed_secs
                    + in_flight(at)
            }
        };
        lag.round()
    }
}

/// CPU use is steady for five minutes at a time, or for one around the onset. It comes to whole
/// seconds in each such span, and `cores` is asked at the span's end.
fn hold_cores(at: i64, cores: impl Fn(i64) -> f64) -> f64 {
    let span_secs =
        if ONSET_SPAN.contains(&(at - 1)) && ONSET_SPAN.contains(&at) { 60 } else { 300 };
    let span_end = at + (-at).rem_euclid(span_secs);
    (cores(span_end) * span_secs as f64).round() / span_secs as f64
}

/// Grows while broker A is blocked on 10 September, and is made up by the time of the experiment.
fn count_missed_secs(at: i64) -> f64 {
    let blocked_secs = at.clamp(BLOCKED_AT, REBALANCED_AT) - BLOCKED_AT;
    let made_up = (at - REBALANCED_AT) as f64 / (CONSUMERS_STOPPED_AT - REBALANCED_AT) as f64;
    blocked_secs as f64 * (1.0 - made_up.clamp(0.0, 1.0))
}

/// A consumer's delay rises to two hours by the first night, and to `peak_secs` when the hot topic is
/// moved. It then drains within a day.
pub(crate) fn count_delay_secs(at: i64, peak_secs: f64) -> f64 {
    let first_night = sep(3, 0, 0);
    let part = |from: i64, to: i64| (at - from) as f64 / (to - from) as f64;
    match at {
        _ if at < ONSET => 0.0,
        _ if at < first_night => (7_200.0 * part(ONSET, first_night)).round(),
        _ if at < HOT_TOPIC_MOVED_AT => {
            (7_200.0 + (peak_secs - 7_200.0) * part(first_night, HOT_TOPIC_MOVED_AT)).round()
        }
        _ if at < sep(8, 0, 0) => peak_secs,
        _ => (peak_secs * (1.0 - part(sep(8, 0, 0), sep(9, 0, 0)))).round().max(0.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn consumers_are_2_to_40_hours_behind_from_3_to_7_september() {
        let times = || (sep(3, 0, 0)..sep(8, 0, 0)).step_by(300);
        let lowest = times().map(|at| count_delay_secs(at, 7_200.0)).fold(f64::INFINITY, f64::min);
        let highest = times().map(|at| count_delay_secs(at, 144_000.0)).fold(0.0, f64::max);
        assert_eq!((lowest, highest), (2.0 * 3_600.0, 40.0 * 3_600.0));
    }

    #[test]
    fn broker_shares_sum_to_the_reported_rate() {
        let minutes = [
            11_870.0, 11_400.0, 12_160.0, 17_059.0, 32_600.0, 35_900.0, 36_300.0, 35_000.0,
            33_100.0, 33_100.0,
        ];
        for (minute, expected) in (0..).zip(minutes) {
            let share = |broker| ConvoyModel.produce_per_sec(broker, sep(10, 17, 40 + minute));
            assert_eq!(BROKERS.iter().map(share).sum::<f64>(), expected);
        }
    }
}
