//! The course of the drill, and what each action does to it. Times are seconds since 1970.
//!
//! Somebody has restarted the replication job without sharding it. A drained node then leaves
//! broker A with far more than its share of the leaders, and the lock convoy forms there again. The
//! publisher's release just before has nothing to do with it.

use crate::store::AlertRule;

const MINUTE: i64 = 60;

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

impl Drill {
    /// When the eight groups of the replication job start, with one member each.
    pub fn job_restarted_at(&self) -> i64 {
        self.paged_at - 40 * MINUTE
    }

    /// When the brokers of the drained node hand over their partitions.
    pub fn drained_at(&self) -> i64 {
        self.paged_at - 9 * MINUTE
    }

    /// When the publisher's innocent release goes out.
    pub fn released_at(&self) -> i64 {
        self.paged_at - 7 * MINUTE
    }

    /// When broker A blocks.
    pub fn blocked_at(&self) -> i64 {
        self.paged_at - 5 * MINUTE
    }

    /// When the cluster begins to react to a remedy, if it has been applied.
    pub fn find_applied(&self, remedy: Remedy) -> Option<i64> {
        self.actions.iter().filter(|action| action.remedy == remedy).map(|action| action.at).min()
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
