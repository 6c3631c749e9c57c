//! Where the leader and the replicas of each partition lie during a drill.

use std::iter;

use crate::data::cluster::{
    BROKERS, HOT_TOPIC, Layout, Partition, count_under_replicated, leaders, replicated_partitions,
};
use crate::data::metrics::model::Placed;
use crate::data::noise::{mix, noise};
use crate::drill::DRAINED_NODE;

/// The partitions of each topic that the replication job does not read.
const OTHER_TOPIC_WIDTH: u32 = 48;

#[derive(Clone, Copy)]
pub struct Placement {
    pub(super) preferred: u32,
    /// The leader from the drain until leadership is rebalanced.
    pub(super) skewed: u32,
    /// Whether one of its replicas lies on the drained node.
    pub(super) has_drained_replica: bool,
    /// Whether it belongs to the publisher's topic.
    pub(super) is_hot: bool,
    /// Its end offset when the history starts.
    pub(super) first_offset: f64,
}

/// Lists every partition of the cluster. The preferred leaders are those of early September.
pub(super) fn place_partitions() -> Vec<Placed<Placement>> {
    let replicated = replicated_partitions();
    let replicated_count = replicated.len();
    let mut preferred = leaders(&replicated, Layout::Balanced);
    preferred.extend(deal_other_leaders());
    let others = (0..).map(|position: u32| Partition {
        topic: format!("app.topic-{:03}", position / OTHER_TOPIC_WIDTH + 1),
        number: position % OTHER_TOPIC_WIDTH,
        since: i64::MIN,
    });

    let on_drained_node = BROKERS.iter().filter(|broker| broker.node == DRAINED_NODE);
    let drained: Vec<u32> = on_drained_node.map(|broker| broker.id).collect();
    // Broker A is the next replica of every third partition. Brokers B to H share the others.
    let mut heirs = (0..).map(|turn: u32| if turn.is_multiple_of(3) { 1 } else { 2 + turn % 7 });
    let partitions = replicated.into_iter().chain(others).zip(preferred);
    let placed = partitions.enumerate().map(|(position, (partition, preferred))| {
        let heir = if drained.contains(&preferred) { heirs.next() } else { None };
        let placement = Placement {
            preferred,
            skewed: heir.unwrap_or(preferred),
            has_drained_replica: heir.is_some(),
            is_hot: partition.topic == HOT_TOPIC,
            first_offset: 1.0e6 + 4.0e7 * noise(position as u64, 0),
        };
        Placed { partition, is_replicated: position < replicated_count, placement }
    });
    let mut placed: Vec<_> = placed.collect();
    for broker in &BROKERS {
        place_drained_followers(&mut placed, broker.id, drained.len());
    }
    placed
}

/// The preferred leaders of the partitions that the replication job does not read. The brokers take
/// turns until each has its number.
fn deal_other_leaders() -> Vec<u32> {
    let mut turns: Vec<(u32, u32)> = BROKERS
        .iter()
        .flat_map(|broker| {
            let [all, replicated] =
                [broker.leads, broker.leads_replicated].map(|led| led.under(Layout::Balanced));
            (0..all - replicated).zip(iter::repeat(broker.id))
        })
        .collect();
    turns.sort_unstable();
    turns.into_iter().map(|(_, id)| id).collect()
}

/// Gives as many of a leader's partitions a replica on the drained node as it reports to be
/// under-replicated. Those that it took over have one already, and the others are picked at random.
fn place_drained_followers(partitions: &mut [Placed<Placement>], leader: u32, missing: usize) {
    let placements = partitions.iter_mut().map(|placed| &mut placed.placement);
    let mut led: Vec<_> = placements.filter(|placement| placement.skewed == leader).collect();
    let lacking = count_under_replicated(led.len() as f64, missing as f64);
    led.sort_by_key(|placement| {
        (!placement.has_drained_replica, mix(placement.first_offset.to_bits()))
    });
    for (rank, placement) in led.into_iter().enumerate() {
        placement.has_drained_replica |= (rank as f64) < lacking;
    }
}
