//! The brokers' lines: routine, leadership, the lost node, slow requests, and one long line of
//! configuration.

use crate::data::cluster::{
    BROKERS, Broker, CONCENTRATED_AT, HOT_TOPIC, Layout, NODE_BACK_AT, NODE_LOST_AT, REBALANCED_AT,
};
use crate::data::convoy::{BLOCKED_AT, CONSUMERS_STOP_AT};
use crate::data::logs::wording::{BrokerEvent, SlowRequest};
use crate::data::noise::mix;
use crate::data::time::sep;
use crate::store::Document;

/// Last line, seconds since 1970.
const END: i64 = sep(11, 12, 0);
/// The blocked broker, which is also the active controller.
const BROKER_A: &Broker = &BROKERS[0];

pub fn lines() -> Vec<Document> {
    let mut lines = Vec::new();
    lines.extend(segments_rolled());
    lines.extend(group_changes());
    lines.extend(leadership());
    lines.extend(fencing());
    lines.extend(rejected_appends());
    lines.extend(slow_requests());
    lines.push(configuration());
    lines
}

/// Routine: one line per broker every half hour.
fn segments_rolled() -> impl Iterator<Item = Document> {
    (sep(2, 0, 0)..END).step_by(1_800).flat_map(|at| {
        BROKERS.iter().filter(move |broker| broker.is_up(at)).map(move |broker| {
            let id = i64::from(broker.id);
            let offset = (at - sep(1, 0, 0)) * 1_913 + id * 77_001;
            let topic = (mix(broker.key(300) ^ at.cast_unsigned()) % 284 + 1).cast_signed();
            let partition = format!("core.topic-{topic:03}-{}", topic % 4);
            BrokerEvent::rolled_segment(broker, &partition, offset, topic % 7 + 1)
                .log(at * 1_000 + id * 731)
        })
    })
}

/// Two of the eight consumers are recreated about every 90 s. One line represents the 20 rebalances
/// in half an hour.
fn group_changes() -> impl Iterator<Item = Document> {
    let coordinators = BROKERS.iter().skip(4).zip([("replicator-3", 411), ("replicator-6", 398)]);
    (sep(2, 0, 0)..CONSUMERS_STOP_AT).step_by(1_800).zip(0..).flat_map(move |(at, round)| {
        coordinators.clone().map(move |(broker, (group, generation))| {
            let text = format!(
                "Stabilized group {group} generation {} (__consumer_offsets-{}) with 1 members",
                generation + round * 20,
                generation % 50
            );
            BrokerEvent::coordinator(broker, &text).with_count(20).log(at * 1_000 + 411)
        })
    })
}

/// Each broker's leader count after every leadership change.
fn leadership() -> impl Iterator<Item = Document> {
    [CONCENTRATED_AT, NODE_LOST_AT, REBALANCED_AT].into_iter().flat_map(|at| {
        let layout = Layout::at(at);
        BROKERS.iter().filter(move |broker| broker.leads.under(layout) > 0).map(move |broker| {
            BrokerEvent::changed_role(broker, broker.leads.under(layout), "leaders")
                .log((at + 2) * 1_000 + i64::from(broker.id) * 37)
        })
    })
}

/// Node 5 fails, and its two brokers are fenced until it is back.
fn fencing() -> impl Iterator<Item = Document> {
    BROKERS.iter().filter(|broker| !broker.is_up(NODE_LOST_AT)).flat_map(|lost| {
        let id = i64::from(lost.id);
        let fenced = format!("Fencing broker {id} because its session has timed out.");
        let unfenced = format!("The request from broker {id} to unfence has been granted.");
        [
            BrokerEvent::controller(BROKER_A, &fenced)
                .with_level("WARN")
                .log((NODE_LOST_AT + 9) * 1_000 + id),
            BrokerEvent::controller(BROKER_A, &unfenced).log(NODE_BACK_AT * 1_000 + id),
        ]
    })
}

/// Without node 5, 440 appends per second are rejected. One line represents one broker-minute.
fn rejected_appends() -> impl Iterator<Item = Document> {
    (NODE_LOST_AT..NODE_BACK_AT).step_by(60).flat_map(|at| {
        BROKERS.iter().filter(move |broker| broker.is_up(at)).map(move |broker| {
            let partition = format!("{HOT_TOPIC}-{}", mix(broker.key(301) ^ at.cast_unsigned()) % 105);
            let message = format!(
                "[ReplicaManager broker={}] Error processing append operation on partition {partition}: NotEnoughReplicasException, \
                 the in-sync replicas of {partition} are fewer than min.insync.replicas",
                broker.id
            );
            BrokerEvent::info(broker, "kafka.server.ReplicaManager", message)
                .with_level("ERROR")
                .with_count(55 * 60)
                .log(at * 1_000 + i64::from(broker.id) * 611)
        })
    })
}

/// Broker A's request log while it is blocked.
fn slow_requests() -> impl Iterator<Item = Document> {
    (BLOCKED_AT..REBALANCED_AT).step_by(20).zip(0..).map(|(at, number)| {
        let request = SlowRequest {
            broker: BROKER_A,
            number,
            partition: number * 7 % 105,
            offset: 7_004_112_000 + number,
            log_start_offset: 6_100_000_000,
            publisher: number % 11,
        };
        request.log(at)
    })
}

/// A line too long for `message.keyword`, which only a full-text search finds.
fn configuration() -> Document {
    let message = "[DynamicConfigPublisher broker id=1] Updating broker 1 with new configuration : num.io.threads -> 36, \
                   num.network.threads -> 8, queued.max.requests -> 500, num.replica.fetchers -> 4, max.incremental.fetch.session.cache.slots -> 1000, \
                   fetch.max.bytes -> 57671680, replica.fetch.max.bytes -> 10485760, leader.imbalance.check.interval.seconds -> 300, \
                   auto.leader.rebalance.enable -> false, unclean.leader.election.enable -> false";
    BrokerEvent::info(BROKER_A, "kafka.server.metadata.DynamicConfigPublisher", message.to_owned())
        .log(sep(2, 17, 30) * 1_000 + 118)
}
