//! Metadata exporter metrics: partition leaders, consumer lag and group members.

use super::brokers::for_each_running_broker;
use super::schedule;
use crate::data::cluster::{
    CONCENTRATED_AT, HOT_TOPIC, Layout, Partition, REBALANCED_AT, leaders, replicated_partitions,
};
use crate::data::convoy::{BLOCKED_AT, CONSUMERS_STOPPED_AT, replicator_members};
use crate::data::noise::{mix, noise};
use crate::data::openmetrics::OpenMetrics;
use crate::data::time::{Scrapes, sep};

const LAG: &str = "kafka_consumergroup_lag";

/// The eight groups of one member each.
pub const REPLICATORS: [&str; 8] = [
    "replicator-1",
    "replicator-2",
    "replicator-3",
    "replicator-4",
    "replicator-5",
    "replicator-6",
    "replicator-7",
    "replicator-8",
];

/// A group of ordinary width that reads the hot topic.
struct DownstreamGroup {
    name: &'static str,
    members: f64,
    /// The messages a second by which it falls behind on a partition of the blocked broker.
    falls_behind_per_sec: f64,
}

const DOWNSTREAM: [DownstreamGroup; 2] = [
    DownstreamGroup { name: "search-indexer", members: 15.0, falls_behind_per_sec: 12.0 },
    DownstreamGroup { name: "audit-sink", members: 7.0, falls_behind_per_sec: 19.0 },
];
/// The broker that blocks at [`BLOCKED_AT`].
const BLOCKED_BROKER: u32 = 1;
/// When its thread dumps are taken.
const DUMPED_AT: i64 = sep(10, 14, 10);

pub fn write(text: &mut OpenMetrics) {
    let info = "kafka_broker_info";
    text.family(info, "gauge", "Maps a broker id to its address.");
    for_each_running_broker(text, &schedule::main_coarse(), |text, broker, at| {
        text.sample(
            info,
            &[("address", &format!("{}:9093", broker.pod)), ("id", &broker.id.to_string())],
            1.0,
            at,
        );
    });

    let partitions = replicated_partitions();
    let leader = "kafka_topic_partition_leader";
    text.family(leader, "gauge", "Broker id of the leader of a partition.");
    for at in leader_scrapes().iter() {
        for (partition, id) in partitions
            .iter()
            .zip(leaders(&partitions, Layout::at(at)))
            .filter(|(partition, _)| partition.since <= at)
        {
            text.sample(
                leader,
                &[("partition", &partition.number.to_string()), ("topic", &partition.topic)],
                f64::from(id),
                at,
            );
        }
    }

    write_groups(text, &partitions);
}

fn write_groups(text: &mut OpenMetrics, partitions: &[Partition]) {
    let members = "kafka_consumergroup_members";
    text.family(members, "gauge", "Members of a consumer group.");
    let scrapes = schedule::days().and(schedule::MAIN_START, schedule::MAIN_END, 60).and(
        sep(10, 17, 35),
        sep(10, 17, 55),
        15,
    );
    for at in scrapes.iter() {
        for (group, index) in REPLICATORS.iter().zip(0..) {
            text.sample(members, &[("consumergroup", group)], replicator_members(index, at), at);
        }
        for group in &DOWNSTREAM {
            text.sample(members, &[("consumergroup", group.name)], group.members, at);
        }
    }

    text.family(LAG, "gauge", "Messages that a group has not read yet.");
    for at in lag_scrapes().iter() {
        for partition in partitions.iter().filter(|partition| partition.since <= at) {
            for group in REPLICATORS {
                write_lag(text, group, partition, 0.0, at);
            }
        }
    }
    // A playbook relates only measurements of one time. All eight groups would make the text too large.
    let [first_group, ..] = REPLICATORS;
    for partition in partitions {
        write_lag(text, first_group, partition, 0.0, DUMPED_AT);
    }
    write_downstream_lag(text, partitions);
}

/// These groups have only 210 series, so they are also scraped throughout the day of the experiment.
fn write_downstream_lag(text: &mut OpenMetrics, partitions: &[Partition]) {
    let led = partitions.iter().zip(leaders(partitions, Layout::Degraded));
    let hot: Vec<_> = led.filter(|(partition, _)| partition.topic == HOT_TOPIC).collect();
    for at in lag_scrapes().and(schedule::MAIN_START, schedule::MAIN_END, 300).iter() {
        for (partition, leader) in &hot {
            let missed_secs = if *leader == BLOCKED_BROKER { count_missed_secs(at) } else { 0.0 };
            for group in &DOWNSTREAM {
                let backlog = group.falls_behind_per_sec * missed_secs;
                write_lag(text, group.name, partition, backlog, at);
            }
        }
    }
}

/// Grows while the broker is blocked, and is made up by the time of the experiment.
fn count_missed_secs(at: i64) -> f64 {
    let blocked_secs = at.clamp(BLOCKED_AT, REBALANCED_AT) - BLOCKED_AT;
    let made_up = (at - REBALANCED_AT) as f64 / (CONSUMERS_STOPPED_AT - REBALANCED_AT) as f64;
    blocked_secs as f64 * (1.0 - made_up.clamp(0.0, 1.0))
}

/// Adds the few hundred messages that are always in flight to `backlog`.
fn write_lag(text: &mut OpenMetrics, group: &str, partition: &Partition, backlog: f64, at: i64) {
    let number = partition.number.to_string();
    let names = group.bytes().chain(partition.topic.bytes());
    let key = names.fold(partition.number.into(), |key, byte| mix(key) ^ u64::from(byte));
    let labels = [("consumergroup", group), ("partition", &number), ("topic", &partition.topic)];
    text.sample(LAG, &labels, (backlog + 900.0 * noise(key, at)).round(), at);
}

/// With 4,742 series, scrapes are sparse: one per layout, and every five minutes around the
/// ranking.
fn leader_scrapes() -> Scrapes {
    [schedule::FIRST, CONCENTRATED_AT, sep(10, 12, 40), DUMPED_AT, sep(10, 15, 30), sep(10, 17, 40)]
        .into_iter()
        .fold(Scrapes::default(), |scrapes, at| scrapes.and(at, at, 1))
        .and(sep(10, 13, 25), sep(10, 13, 40), 300)
        .and(sep(10, 15, 50), sep(10, 15, 55), 300)
}

/// With 37,936 series, only the first retained sample and the time of the ranking are scraped.
fn lag_scrapes() -> Scrapes {
    [schedule::FIRST, sep(10, 13, 30)]
        .into_iter()
        .fold(Scrapes::default(), |scrapes, at| scrapes.and(at, at, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_group_of_the_replication_job_lags_on_4742_partitions_at_half_past_one() {
        let mut text = OpenMetrics::default();
        write_groups(&mut text, &replicated_partitions());
        let text = text.finish();
        let at = sep(10, 13, 30).to_string();
        for group in REPLICATORS {
            let start = format!("kafka_consumergroup_lag{{consumergroup=\"{group}\"");
            let width =
                text.lines().filter(|line| line.starts_with(&start) && line.ends_with(&at)).count();
            assert_eq!(width, 4_742, "{group}");
        }
    }

    #[test]
    fn the_first_sample_has_14_fewer_partitions() {
        let first = replicated_partitions()
            .iter()
            .filter(|partition| partition.since <= schedule::FIRST)
            .count();
        assert_eq!(first, 4_742 - 14);
    }
}
