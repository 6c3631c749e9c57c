//! The cluster before, during and after a [`Drill`].
//!
//! Leader counts are tallied from the partitions, and a broker's traffic is that of the partitions
//! that it leads, so the brokers and kafka_exporter agree.

mod partitions;

use std::ops::Range;

pub use self::partitions::Placement;
use self::partitions::place_partitions;
use super::totals::Intervals;
use super::{
    Assignment, Curve, Model, Placed, Role, TRAFFIC, Target, USUAL_BATCH_CORES,
    USUAL_CONSUMER_FETCHES_PER_SEC, USUAL_PRODUCE_PER_SEC,
};
use crate::data::cluster::{BROKERS, Broker, HOT_TOPIC_PARTITIONS, REPLICAS, count_partitions};
use crate::data::convoy::Grip;
use crate::data::drills::Fault;
use crate::data::metrics::schedule::{FINE_SECS, Schedule};
use crate::data::noise::{mix, wobble};
use crate::data::time::DAY;
use crate::drill::{Drill, NAMESPACE, Remedy};

const MESSAGES_PER_REQUEST: f64 = 1.02;
/// Produce requests per second of the healthy publisher, and of all other clients at any time.
const HALF_OF_THE_TRAFFIC: f64 = USUAL_PRODUCE_PER_SEC / 2.0;
/// The publisher awaits each message, so one blocked broker takes most of its throughput. The
/// cluster is left with the 7,900 requests a second of September.
const STALLED_PUBLISHER_PER_SEC: f64 = 1_450.0;
/// The publisher's rate while it works off its backlog.
const CATCHING_UP_PUBLISHER_PER_SEC: f64 = 16_450.0;

pub struct DrillModel {
    pub drill: Drill,
    schedule: Schedule,
    /// The times between which every rate is steady, in order.
    turning_points: Vec<i64>,
    tallies: Vec<Tallies>,
    /// When the brokers of the drained node are down.
    outage: Option<Range<i64>>,
    /// The produce requests to the publisher's topic.
    hot_requests: Intervals,
    /// The produce requests to all other topics.
    cold_requests: Intervals,
    cold_partitions: f64,
}

/// The partitions that a broker leads.
#[derive(Clone, Copy, Default)]
struct Tally {
    all: u32,
    replicated: u32,
    hot: u32,
}

struct Tallies {
    broker: u32,
    even: Tally,
    skewed: Tally,
}

impl DrillModel {
    pub fn new(drill: Drill) -> Self {
        let partitions = place_partitions();
        let tallies = BROKERS.iter().map(|broker| Tallies {
            broker: broker.id,
            even: tally(&partitions, |placement| placement.preferred == broker.id),
            skewed: tally(&partitions, |placement| placement.skewed == broker.id),
        });
        let turning_points = list_turning_points(&drill);
        Self {
            schedule: Schedule::new(drill.history_starts_at(), FINE_SECS),
            tallies: tallies.collect(),
            outage: BROKERS.iter().find_map(|broker| drill.find_outage(broker)),
            hot_requests: Intervals::new(&turning_points, TRAFFIC, |at| {
                publisher_per_sec(&drill, at)
            }),
            cold_requests: Intervals::new(&turning_points, TRAFFIC, |_| HALF_OF_THE_TRAFFIC),
            cold_partitions: f64::from(count_partitions() - HOT_TOPIC_PARTITIONS),
            turning_points,
            drill,
        }
    }

    pub(crate) fn find_end_offset(&self, placement: Placement, at: i64) -> f64 {
        let requests = if placement.is_hot {
            self.hot_requests.sum_until(at) / f64::from(HOT_TOPIC_PARTITIONS)
        } else {
            self.cold_requests.sum_until(at) / self.cold_partitions
        };
        (placement.first_offset + requests * MESSAGES_PER_REQUEST).floor()
    }

    /// A replica is out of sync for as long as its broker is down.
    pub(crate) fn count_in_sync(&self, placement: Placement, at: i64) -> f64 {
        let is_down = self.outage.as_ref().is_some_and(|outage| outage.contains(&at));
        f64::from(REPLICAS - u32::from(is_down && placement.has_drained_replica))
    }

    /// A group has committed what was the end of the partition a little earlier.
    pub(crate) fn find_committed_offset(&self, assignment: Assignment<Placement>, at: i64) -> f64 {
        let Assignment { group, placement, noise_key } = assignment;
        let stopped_at = match group.role {
            Role::Replicator(_) => self.drill.find_applied(Remedy::StopReplication),
            Role::Downstream { .. } => None,
        };
        let last_commit = match stopped_at {
            Some(stopped_at) if stopped_at <= at => self.schedule.round_down(stopped_at),
            _ => at,
        };
        // Consumers commit every five seconds. That is less than the time between two scrapes, so
        // the offset never falls.
        let uncommitted_secs = 1 + mix(noise_key ^ last_commit.cast_unsigned()) % 5;
        let behind_secs = self.count_behind_secs(placement, last_commit);
        self.find_end_offset(placement, last_commit - behind_secs - uncommitted_secs.cast_signed())
    }

    /// A partition is read at half the speed while its leader is blocked, and at four times the speed
    /// afterwards.
    fn count_behind_secs(&self, placement: Placement, at: i64) -> i64 {
        let leaders = [placement.skewed, placement.preferred];
        let blocks = self.drill.list_blocks().into_iter().zip(leaders);
        let own = blocks.filter(|(block, leader)| block.broker.id == *leader);
        own.map(|(block, _)| {
            let Range { start, end } = block.span;
            let lost_secs = (at.min(end) - start.min(at)).max(0) / 2;
            (lost_secs - 3 * (at - end.min(at))).max(0)
        })
        .sum()
    }

    fn tally(&self, broker: &Broker, at: i64) -> Tally {
        let tallies = self.tallies.iter().find(|tallies| tallies.broker == broker.id);
        let is_skewed = self.drill.is_skewed(at);
        tallies.map_or_else(Tally::default, |own| if is_skewed { own.skewed } else { own.even })
    }

    /// Nobody fetches from a broker that leads nothing.
    fn count_fetches(&self, broker: &Broker, at: i64, usual_per_sec: f64) -> f64 {
        if self.count_led(broker, at) == 0 { 0.0 } else { usual_per_sec }
    }
}

impl Model for DrillModel {
    type Placement = Placement;

    fn schedule(&self, _: &str) -> Schedule {
        self.schedule.clone()
    }

    fn label_target(&self, target: Target) -> Vec<(&'static str, String)> {
        let scrape = |job: &str, instance| vec![("job", job.to_owned()), ("instance", instance)];
        let in_namespace = |mut labels: Vec<_>| {
            labels.push(("namespace", NAMESPACE.to_owned()));
            labels
        };
        match target {
            Target::Broker(broker) | Target::BrokerScrape(broker) => {
                let mut labels = in_namespace(scrape("kafka", format!("{}:9404", broker.pod)));
                labels.push(("pod", broker.pod.into()));
                labels
            }
            Target::KafkaExporter(_) => {
                in_namespace(scrape("kafka-exporter", "kafka-exporter:9308".into()))
            }
            Target::Kubelet(node, _) => {
                let mut labels = in_namespace(scrape("kubelet", format!("{node}:10250")));
                labels.push(("node", node.into()));
                labels
            }
            Target::NodeExporter(node) => scrape("node-exporter", node.into()),
            Target::KubeStateMetrics => {
                in_namespace(scrape("kube-state-metrics", "kube-state-metrics:8080".into()))
            }
            Target::Rules => Vec::new(),
        }
    }

    fn accumulate(&self, _: Schedule, noise_key: u64, per_sec: Curve<Self>) -> Curve<Self> {
        let total = Intervals::new(&self.turning_points, noise_key, |at| per_sec(self, at));
        Box::new(move |_, at| total.sum_until(at))
    }

    fn find_outage(&self, broker: &Broker) -> Option<Range<i64>> {
        self.drill.find_outage(broker)
    }

    fn find_start(&self, broker: &Broker, at: i64) -> i64 {
        let restarted_at = self.find_outage(broker).map(|outage| outage.end);
        restarted_at.filter(|end| *end <= at).unwrap_or(self.drill.history_starts_at() - 9 * DAY)
    }

    /// Broker A begins to suffer at the drain, which is before the publisher's release.
    fn grip(&self, broker: &Broker, at: i64) -> Grip {
        let [first_block, _] = self.drill.list_blocks();
        let is_approaching = (self.drill.drained_at()..first_block.span.start).contains(&at);
        match self.drill.find_blocked(at) {
            Some(blocked) if blocked.id == broker.id => Grip::Blocked,
            _ if is_approaching && first_block.broker.id == broker.id => Grip::Elevated,
            _ => Grip::Clean,
        }
    }

    fn find_block_start(&self, at: i64) -> i64 {
        let block = self.drill.list_blocks().into_iter().find(|block| block.span.contains(&at));
        block.map_or(at, |block| block.span.start)
    }

    fn find_fault(&self, _: &Broker, _: i64) -> Option<Fault> {
        None
    }

    fn is_node_lost(&self, _: i64) -> bool {
        false
    }

    fn follower_local_p75_ms(&self, broker: &Broker, at: i64) -> f64 {
        let usual_ms = match self.grip(broker, at) {
            Grip::Blocked => broker.stalled_p75_ms,
            Grip::Elevated | Grip::Signature => 7.0,
            Grip::Clean => 1.4,
        };
        wobble(usual_ms, 0.04, broker.key(2), at / FINE_SECS)
    }

    /// Only a blocked broker exceeds the second at which the alert's rule holds.
    fn produce_p99_ms(&self, broker: &Broker, at: i64) -> f64 {
        let vary = |usual_ms, part| wobble(usual_ms, part, broker.key(4), at / FINE_SECS);
        let has_more_publishers = self.drill.has_applied(Remedy::AddPublishers, at);
        match self.grip(broker, at) {
            Grip::Blocked => vary(if has_more_publishers { 7_300.0 } else { 7_050.0 }, 0.025),
            Grip::Elevated | Grip::Signature => vary(420.0, 0.1),
            Grip::Clean => vary(62.0, 0.2),
        }
    }

    fn produce_per_sec(&self, broker: &Broker, at: i64) -> f64 {
        let Tally { all, hot, .. } = self.tally(broker, at);
        publisher_per_sec(&self.drill, at) * f64::from(hot) / f64::from(HOT_TOPIC_PARTITIONS)
            + HALF_OF_THE_TRAFFIC * f64::from(all - hot) / self.cold_partitions
    }

    fn average_produce_per_sec(&self, at: i64) -> f64 {
        let total = |at| self.hot_requests.sum_until(at) + self.cold_requests.sum_until(at);
        (total(at) - total(at - 60)) / 60.0
    }

    fn messages_per_request(&self, _: i64) -> f64 {
        MESSAGES_PER_REQUEST
    }

    fn follower_fetches_per_sec(&self, broker: &Broker, at: i64) -> f64 {
        self.count_fetches(broker, at, self.grip(broker, at).follower_fetches_per_sec())
    }

    fn consumer_fetches_per_sec(&self, broker: &Broker, at: i64) -> f64 {
        self.count_fetches(broker, at, USUAL_CONSUMER_FETCHES_PER_SEC)
    }

    fn broker_cores(&self, broker: &Broker, at: i64) -> f64 {
        self.grip(broker, at).cores()
    }

    fn batch_cores(&self, _: i64) -> f64 {
        USUAL_BATCH_CORES
    }

    fn count_publishers(&self, at: i64) -> i64 {
        self.drill.count_publishers(at)
    }

    fn list_partitions(&self) -> Vec<Placed<Placement>> {
        place_partitions()
    }

    fn find_leader(&self, placement: Placement, at: i64) -> u32 {
        if self.drill.is_skewed(at) { placement.skewed } else { placement.preferred }
    }

    fn count_led(&self, broker: &Broker, at: i64) -> u32 {
        self.tally(broker, at).all
    }

    fn count_replicated_led(&self, broker: &Broker, at: i64) -> u32 {
        self.tally(broker, at).replicated
    }

    fn count_displaced(&self, at: i64) -> u32 {
        let lost = |own: &Tallies| own.even.all.saturating_sub(own.skewed.all);
        if self.drill.is_skewed(at) { self.tallies.iter().map(lost).sum() } else { 0 }
    }

    const REPLICATION_GROUPS: i64 = crate::drill::REPLICATION_GROUPS;

    fn job_started_at(&self) -> i64 {
        self.drill.job_restarted_at()
    }

    fn is_replicating(&self, at: i64) -> bool {
        self.drill.is_replicating(at)
    }

    fn count_replicator_members(&self, _: i64, at: i64) -> f64 {
        f64::from(self.is_replicating(at))
    }

    fn count_lag(&self, assignment: Assignment<Placement>, at: i64) -> f64 {
        self.find_end_offset(assignment.placement, at) - self.find_committed_offset(assignment, at)
    }
}

/// The publisher's produce requests per second.
pub(crate) fn publisher_per_sec(drill: &Drill, at: i64) -> f64 {
    if drill.find_blocked(at).is_some() {
        STALLED_PUBLISHER_PER_SEC
    } else if find_catching_up(drill).is_some_and(|span| span.contains(&at)) {
        CATCHING_UP_PUBLISHER_PER_SEC
    } else {
        HALF_OF_THE_TRAFFIC
    }
}

/// The publisher makes up its backlog twice as fast as it built it.
fn find_catching_up(drill: &Drill) -> Option<Range<i64>> {
    let recovery = drill.find_recovery()?;
    Some(recovery..recovery + (recovery - drill.blocked_at()) / 2)
}

fn list_turning_points(drill: &Drill) -> Vec<i64> {
    let outages = BROKERS.iter().filter_map(|broker| drill.find_outage(broker));
    let mut times = vec![drill.history_starts_at(), drill.drained_at(), drill.blocked_at()];
    times.extend(drill.find_applied(Remedy::Rebalance));
    times.extend(outages.chain(find_catching_up(drill)).flat_map(|span| [span.start, span.end]));
    times.sort_unstable();
    times.dedup();
    times
}

fn tally(partitions: &[Placed<Placement>], is_led: impl Fn(&Placement) -> bool) -> Tally {
    let led = partitions.iter().filter(|placed| is_led(&placed.placement));
    led.fold(Tally::default(), |tally, placed| Tally {
        all: tally.all + 1,
        replicated: tally.replicated + u32::from(placed.is_replicated),
        hot: tally.hot + u32::from(placed.placement.is_hot),
    })
}
