//! What a scene tells about the cluster at any time. The families derive their series from it.
//! Times are seconds since 1970.

mod convoy;
mod drill;
mod totals;

use std::ops::Range;

pub use convoy::{ConvoyModel, FIRST, LAST};
pub(crate) use convoy::{ONSET_SPAN, count_delay_secs};
pub(crate) use drill::publisher_per_sec;
pub use drill::{DrillModel, Placement};

use super::schedule::Schedule;
use crate::data::cluster::{BROKERS, Broker, HOT_TOPIC, Partition};
use crate::data::convoy::Grip;
use crate::data::drills::Fault;

/// A quantity as a function of time.
pub type Curve<M> = Box<dyn Fn(&M, i64) -> f64 + Send + Sync>;

/// Produce requests per second of the healthy cluster. Half of them are the publisher's.
const USUAL_PRODUCE_PER_SEC: f64 = 12_900.0;
/// Fetches of consumers that a broker serves per second.
const USUAL_CONSUMER_FETCHES_PER_SEC: f64 = 900.0;
/// CPU cores that the batch workload uses outside its bursts.
const USUAL_BATCH_CORES: f64 = 1.5;

/// The noise key of the counters that follow the producers' traffic.
pub const TRAFFIC: u64 = 5;

/// Where a series comes from.
#[derive(Clone, Copy)]
pub enum Target {
    /// The JMX exporter inside a broker.
    Broker(&'static Broker),
    /// What Prometheus itself notes about scraping a broker, even one that is down.
    BrokerScrape(&'static Broker),
    /// kafka_exporter. It reports on a broker only while that is up.
    KafkaExporter(Option<&'static Broker>),
    /// The kubelet of a node. It reports on a broker only while that is up.
    Kubelet(&'static str, Option<&'static Broker>),
    NodeExporter(&'static str),
    KubeStateMetrics,
    /// Prometheus's own rules.
    Rules,
}

impl Target {
    /// The broker without which the series has no samples.
    pub fn find_subject(self) -> Option<&'static Broker> {
        match self {
            Self::Broker(broker) => Some(broker),
            Self::KafkaExporter(broker) | Self::Kubelet(_, broker) => broker,
            Self::BrokerScrape(_)
            | Self::NodeExporter(_)
            | Self::KubeStateMetrics
            | Self::Rules => None,
        }
    }
}

pub struct Group {
    pub name: &'static str,
    pub role: Role,
}

#[derive(Clone, Copy)]
pub enum Role {
    /// One of the replication job's groups, counted from 0. Its one member reads 285 topics.
    Replicator(i64),
    /// A group of ordinary width that reads the publisher's topic.
    Downstream {
        members: f64,
        /// The messages a second by which it falls behind on broker A's partitions on 10 September.
        falls_behind_per_sec: f64,
        /// How far it is behind on 7 September.
        peak_delay_secs: f64,
    },
}

/// How far the fastest of the delayed consumers is behind at the worst time.
pub(crate) const LEAST_PEAK_DELAY_SECS: f64 = 2.0 * 3_600.0;
/// How far the slowest consumer is behind at the worst time.
pub(crate) const GREATEST_PEAK_DELAY_SECS: f64 = 40.0 * 3_600.0;

const GROUPS: [Group; 10] = [
    Group { name: "replicator-1", role: Role::Replicator(0) },
    Group { name: "replicator-2", role: Role::Replicator(1) },
    Group { name: "replicator-3", role: Role::Replicator(2) },
    Group { name: "replicator-4", role: Role::Replicator(3) },
    Group { name: "replicator-5", role: Role::Replicator(4) },
    Group { name: "replicator-6", role: Role::Replicator(5) },
    Group { name: "replicator-7", role: Role::Replicator(6) },
    Group { name: "replicator-8", role: Role::Replicator(7) },
    Group {
        name: "search-indexer",
        role: Role::Downstream {
            members: 15.0,
            falls_behind_per_sec: 12.0,
            peak_delay_secs: LEAST_PEAK_DELAY_SECS,
        },
    },
    Group {
        name: "audit-sink",
        role: Role::Downstream {
            members: 7.0,
            falls_behind_per_sec: 19.0,
            peak_delay_secs: GREATEST_PEAK_DELAY_SECS,
        },
    },
];

/// A partition, and what a model needs to know about it.
pub struct Placed<Placement> {
    pub partition: Partition,
    /// Whether the replication job reads it.
    pub is_replicated: bool,
    pub placement: Placement,
}

impl<Placement> Placed<Placement> {
    pub(crate) fn is_read_by(&self, group: &Group) -> bool {
        match group.role {
            Role::Replicator(_) => self.is_replicated,
            Role::Downstream { .. } => self.partition.topic == HOT_TOPIC,
        }
    }
}

/// A group on one of its partitions.
#[derive(Clone, Copy)]
pub struct Assignment<Placement> {
    pub group: &'static Group,
    pub placement: Placement,
    pub noise_key: u64,
}

pub trait Model: Send + Sync + Sized + 'static {
    /// Who leads a partition in the course of the scene.
    type Placement: Copy + Send + Sync + 'static;

    // How the cluster is scraped.

    fn schedule(&self, metric: &str) -> Schedule;

    /// The labels that a scrape adds.
    fn label_target(&self, target: Target) -> Vec<(&'static str, String)>;

    /// Sums a rate from the first scrape on. The result never falls.
    fn accumulate(&self, schedule: Schedule, noise_key: u64, per_sec: Curve<Self>) -> Curve<Self>;

    // The brokers.

    fn find_outage(&self, broker: &Broker) -> Option<Range<i64>>;

    fn is_up(&self, broker: &Broker, at: i64) -> bool {
        self.find_outage(broker).is_none_or(|outage| !outage.contains(&at))
    }

    fn count_missing_brokers(&self, at: i64) -> f64 {
        BROKERS.iter().filter(|broker| !self.is_up(broker, at)).count() as f64
    }

    /// When the broker's process was started.
    fn find_start(&self, broker: &Broker, at: i64) -> i64;

    fn grip(&self, broker: &Broker, at: i64) -> Grip;

    /// Since when requests have been piling up on the broker that is blocked at `at`.
    fn find_block_start(&self, at: i64) -> i64;

    /// A fault other than the convoy.
    fn find_fault(&self, broker: &Broker, at: i64) -> Option<Fault>;

    /// Whether a node has failed without handing over its partitions.
    fn is_node_lost(&self, at: i64) -> bool;

    fn follower_local_p75_ms(&self, broker: &Broker, at: i64) -> f64;

    fn produce_p99_ms(&self, broker: &Broker, at: i64) -> f64;

    // The load.

    fn produce_per_sec(&self, broker: &Broker, at: i64) -> f64;

    /// Produce requests per second of the whole cluster, over the minute that ends at `at`.
    fn average_produce_per_sec(&self, at: i64) -> f64;

    fn messages_per_request(&self, at: i64) -> f64;

    fn follower_fetches_per_sec(&self, broker: &Broker, at: i64) -> f64;

    fn consumer_fetches_per_sec(&self, broker: &Broker, at: i64) -> f64;

    fn broker_cores(&self, broker: &Broker, at: i64) -> f64;

    fn batch_cores(&self, at: i64) -> f64;

    fn count_publishers(&self, at: i64) -> i64;

    // Leadership.

    /// The partitions that kafka_exporter reports.
    fn list_partitions(&self) -> Vec<Placed<Self::Placement>>;

    /// The ID of the broker that leads a partition.
    fn find_leader(&self, placement: Self::Placement, at: i64) -> u32;

    fn count_led(&self, broker: &Broker, at: i64) -> u32;

    /// The partitions of the replication job that the broker leads.
    fn count_replicated_led(&self, broker: &Broker, at: i64) -> u32;

    /// The partitions whose leader is not the preferred one.
    fn count_displaced(&self, at: i64) -> u32;

    // The consumers.

    /// How many groups the replication job has.
    const REPLICATION_GROUPS: i64;

    fn list_groups() -> impl Iterator<Item = &'static Group> {
        GROUPS.iter().filter(|group| match group.role {
            Role::Replicator(index) => index < Self::REPLICATION_GROUPS,
            Role::Downstream { .. } => true,
        })
    }

    /// From when the groups of the replication job exist.
    fn job_started_at(&self) -> i64;

    /// Whether any member of the replication job fetches.
    fn is_replicating(&self, at: i64) -> bool;

    fn count_replicator_members(&self, index: i64, at: i64) -> f64;

    fn count_lag(&self, assignment: Assignment<Self::Placement>, at: i64) -> f64;
}
