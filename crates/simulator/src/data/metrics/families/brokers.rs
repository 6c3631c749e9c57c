//! Broker metrics (availability, leaders, queue, purgatory, handlers) and controller metrics.

use crate::data::cluster::{self, BROKERS, Broker, OFFLINE_PARTITIONS};
use crate::data::convoy::Grip;
use crate::data::drills::Fault;
use crate::data::metrics::catalog::{Catalog, gauge};
use crate::data::metrics::model::{Model, Target};
use crate::data::noise::{noise, wobble};
use crate::store::Metadata;

pub const UP: Metadata = gauge("up", "1 when the scrape of a target worked, 0 when it did not.");
pub(crate) const START_TIME: Metadata =
    gauge("process_start_time_seconds", "When the process started, in seconds since 1970.");
pub(crate) const LEADER_COUNT: Metadata =
    gauge("kafka_server_replicamanager_leadercount", "Partitions that the broker leads.");
pub(crate) const UNDER_MIN_ISR: Metadata = gauge(
    "kafka_server_replicamanager_underminisrpartitioncount",
    "Partitions that the broker leads and that have fewer in-sync replicas than their minimum.",
);
pub(crate) const UNDER_REPLICATED: Metadata = gauge(
    "kafka_server_replicamanager_underreplicatedpartitions",
    "Partitions that the broker leads and that lack a replica.",
);
pub(crate) const REQUEST_QUEUE: Metadata = gauge(
    "kafka_network_requestchannel_requestqueuesize",
    "Requests in the queue. It reads zero on a broker that is also a controller.",
);
pub(crate) const PURGATORY: Metadata = gauge(
    "kafka_server_delayedoperationpurgatory_purgatorysize",
    "Entries of the purgatory's watchers. An operation has one for each of its partitions.",
);
pub(crate) const HANDLER_IDLE: Metadata = gauge(
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
    "The handlers' mean idle share since the start. A controller adds that of its second pool.",
);
pub(crate) const IMBALANCE: Metadata = gauge(
    "kafka_controller_kafkacontroller_preferredreplicaimbalancecount",
    "Partitions whose leader is not the preferred one.",
);
pub(crate) const OFFLINE: Metadata = gauge(
    "kafka_controller_kafkacontroller_offlinepartitionscount",
    "Partitions without a leader.",
);
pub(crate) const FENCED: Metadata = gauge(
    "kafka_controller_kafkacontroller_fencedbrokercount",
    "Brokers whose session with the controller has ended.",
);

pub fn add<M: Model>(catalog: &mut Catalog<M>) {
    for broker in &BROKERS {
        catalog.add(&UP, Target::BrokerScrape(broker), &[], move |model, at| {
            f64::from(model.is_up(broker, at))
        });
    }
    catalog
        .add_per_broker(&START_TIME, &[], |model, broker, at| model.find_start(broker, at) as f64);
    add_replicas(catalog);
    add_queues(catalog);
    add_controllers(catalog);
}

fn add_replicas<M: Model>(catalog: &mut Catalog<M>) {
    catalog.add_per_broker(&LEADER_COUNT, &[], |model, broker, at| {
        f64::from(model.count_led(broker, at))
    });
    catalog.add_per_broker(&UNDER_REPLICATED, &[], |model, broker, at| {
        let led = f64::from(model.count_led(broker, at));
        cluster::count_under_replicated(led, model.count_missing_brokers(at))
    });
    catalog.add_per_broker(&UNDER_MIN_ISR, &[], |model, broker, at| {
        // The eight remaining brokers have 17 or 18 each.
        let own = cluster::UNDER_MIN_ISR / 8 + u32::from(broker.id <= cluster::UNDER_MIN_ISR % 8);
        if model.is_node_lost(at) { f64::from(own) } else { 0.0 }
    });
}

fn add_queues<M: Model>(catalog: &mut Catalog<M>) {
    catalog.add_per_broker(&REQUEST_QUEUE, &[], |model, broker, at| {
        if broker.combined { 0.0 } else { model.grip(broker, at).request_queue(broker, at) }
    });
    catalog.add_per_broker(&PURGATORY, &[("delayedOperation", "Fetch")], count_parked_fetches);
    catalog.add_per_broker(&PURGATORY, &[("delayedOperation", "Produce")], count_parked_writes);
    catalog.add_per_broker(&HANDLER_IDLE, &[], |_, broker, at| {
        wobble(if broker.combined { 1.62 } else { 0.71 }, 0.01, broker.key(12), at / 600)
    });
}

fn add_controllers<M: Model>(catalog: &mut Catalog<M>) {
    for controller in BROKERS.iter().filter(|broker| broker.combined).map(Target::Broker) {
        catalog.add(&IMBALANCE, controller, &[], |model, at| f64::from(model.count_displaced(at)));
        catalog.add(&OFFLINE, controller, &[], |model, at| {
            if model.is_node_lost(at) { f64::from(OFFLINE_PARTITIONS) } else { 0.0 }
        });
        catalog.add(&FENCED, controller, &[], M::count_missing_brokers);
    }
}

/// Each group of the replication job parks one fetch, which counts for every partition that it covers.
fn count_parked_fetches<M: Model>(model: &M, broker: &Broker, at: i64) -> f64 {
    let wide = if model.is_replicating(at) { model.count_replicated_led(broker, at) } else { 0 };
    M::REPLICATION_GROUPS as f64 * f64::from(wide)
        + wobble(260.0, 0.2, broker.key(11), at / 60).round()
}

fn count_parked_writes(model: &impl Model, broker: &Broker, at: i64) -> f64 {
    let (key, slot) = (broker.key(13), at / 60);
    let parked = match model.grip(broker, at) {
        _ if model.find_fault(broker, at) == Some(Fault::SlowFollower) => {
            wobble(420.0, 0.1, key, slot)
        }
        // They grow towards a ceiling within minutes of the block.
        Grip::Blocked => {
            let blocked_secs = (at - model.find_block_start(at)) as f64;
            wobble(60.0, 0.1, key, slot) + 1_100.0 * (1.0 - (-blocked_secs / 600.0).exp())
        }
        Grip::Elevated => {
            (110.0 + 5.0 * broker.stalled_p75_ms * (0.8 + 0.2 * noise(key, slot))).min(380.0)
        }
        Grip::Signature => wobble(210.0, 0.1, key, slot),
        Grip::Clean => wobble(35.0, 0.3, key, slot),
    };
    parked.round()
}
