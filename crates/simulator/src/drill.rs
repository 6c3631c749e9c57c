//! The course of the drill, and what each action does to it. Times are seconds since 1970.
//!
//! Somebody has restarted the replication job without sharding it. A drained node then leaves
//! broker A with far more than its share of the leaders, and the lock convoy forms there again. The
//! publisher's release just before has nothing to do with it.

use std::ops::Range;

use crate::data::cluster::{BROKERS, Broker};
use crate::store::AlertRule;

const MINUTE: i64 = 60;

/// How many of the replication job's eight groups are restarted. One wide fetch is enough for a convoy,
/// and each group adds 9,500 series, which slow every query about consumers.
pub(crate) const REPLICATION_GROUPS: i64 = 2;
/// The Kubernetes namespace of the brokers and the publisher.
pub const NAMESPACE: &str = "kafka";
/// The node of brokers I and J.
pub const DRAINED_NODE: &str = "kafka-node-5";
/// The publisher's version before its release.
pub(crate) const FORMER_VERSION: &str = "2.14.0";
/// The publisher's version from its release on.
pub const RELEASED_VERSION: &str = "2.14.1";

/// Everything that the cluster's state follows from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drill {
    /// When the alert starts to fire.
    pub paged_at: i64,
    /// In any order.
    pub actions: Vec<Action>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    pub remedy: Remedy,
    /// When the cluster begins to react. No earlier sample or line depends on the action.
    pub at: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// More senders wait for the same lock, so nothing changes.
    AddPublishers,
    /// Leadership becomes even, and the stall moves to another broker.
    Rebalance,
    /// The wide fetches end, and the stall with them.
    StopReplication,
}

/// A time during which the convoy blocks a broker.
#[derive(Clone, Debug)]
pub struct Block {
    pub broker: &'static Broker,
    pub span: Range<i64>,
}

impl Drill {
    /// When the data begins. The cluster is healthy until the job restarts.
    pub(crate) fn history_starts_at(&self) -> i64 {
        self.paged_at - 14 * 24 * 60 * MINUTE
    }

    /// When the groups of the replication job start, with one member each.
    pub(crate) fn job_restarted_at(&self) -> i64 {
        self.paged_at - 40 * MINUTE
    }

    /// When the brokers of the drained node hand over their partitions.
    pub fn drained_at(&self) -> i64 {
        self.paged_at - 9 * MINUTE
    }

    /// When the publisher's innocent release goes out.
    pub(crate) fn released_at(&self) -> i64 {
        self.paged_at - 7 * MINUTE
    }

    /// When broker A blocks.
    pub(crate) fn blocked_at(&self) -> i64 {
        self.paged_at - 5 * MINUTE
    }

    /// When the cluster begins to react to a remedy, if it has been applied. Nobody acts before the page.
    pub(crate) fn find_applied(&self, remedy: Remedy) -> Option<i64> {
        let applied = self.actions.iter().filter(|action| action.remedy == remedy);
        applied.map(|action| action.at.max(self.paged_at)).min()
    }

    /// When the stall ends. The requests that have queued up take a moment to drain.
    pub fn find_recovery(&self) -> Option<i64> {
        self.find_applied(Remedy::StopReplication).map(|stopped_at| stopped_at + 15)
    }

    /// When a broker of the drained node is down, after it has handed over its partitions.
    pub fn find_outage(&self, broker: &Broker) -> Option<Range<i64>> {
        (broker.node == DRAINED_NODE).then(|| self.drained_at() + MINUTE..self.drained_at() + 165)
    }

    pub fn is_up(&self, broker: &Broker, at: i64) -> bool {
        self.find_outage(broker).is_none_or(|outage| !outage.contains(&at))
    }

    /// Whether each group of the replication job has its one member.
    pub(crate) fn is_replicating(&self, at: i64) -> bool {
        at >= self.job_restarted_at() && !self.has_applied(Remedy::StopReplication, at)
    }

    /// Whether the drained node's brokers lead nothing, and broker A most of what they led.
    /// At all other times, every partition has its preferred leader.
    pub fn is_skewed(&self, at: i64) -> bool {
        at >= self.drained_at() && !self.has_applied(Remedy::Rebalance, at)
    }

    /// The convoy forms on broker A, and moves to broker D once leadership is even. A span that
    /// has not ended reaches to the end of time, and one that never begins is empty.
    pub(crate) fn list_blocks(&self) -> [Block; 2] {
        let [broker_a, _, _, broker_d, ..] = &BROKERS;
        let recovery = self.find_recovery().unwrap_or(i64::MAX);
        let moved_at = self.find_applied(Remedy::Rebalance).unwrap_or(i64::MAX).min(recovery);
        [
            Block { broker: broker_a, span: self.blocked_at()..moved_at },
            Block { broker: broker_d, span: moved_at..recovery },
        ]
    }

    /// The broker on which the convoy has formed.
    pub(crate) fn find_blocked(&self, at: i64) -> Option<&'static Broker> {
        let block = self.list_blocks().into_iter().find(|block| block.span.contains(&at));
        block.map(|block| block.broker)
    }

    /// The number of the publisher's instances.
    pub(crate) fn count_publishers(&self, at: i64) -> i64 {
        if self.has_applied(Remedy::AddPublishers, at) { 30 } else { 11 }
    }

    /// Whether the cluster has begun to react to a remedy by `at`.
    pub(crate) fn has_applied(&self, remedy: Remedy, at: i64) -> bool {
        self.find_applied(remedy).is_some_and(|applied_at| applied_at <= at)
    }
}

/// The rule that pages. It holds while any broker is blocked.
pub const ALERT_RULE: AlertRule = AlertRule {
    name: "KafkaProduceSlow",
    expression: r#"max(kafka_network_requestmetrics_totaltimems{request="Produce", quantile="0.99"}) > 1000"#,
    pending_secs: 5 * MINUTE,
    labels: &[("severity", "critical")],
    annotations: &[(
        "summary",
        "Writes to Kafka take seconds, and the publisher's batches time out",
    )],
};
