//! The network threads: how idle they are, and what share of their time they read, write and wait.

use std::ops::Range;

use crate::data::cluster::Broker;
use crate::data::convoy::Grip;
use crate::data::drills::Fault;
use crate::data::metrics::catalog::{Catalog, gauge};
use crate::data::metrics::model::Model;
use crate::data::noise::noise;
use crate::store::Metadata;

pub(crate) const PROCESSOR_IDLE: Metadata = gauge(
    "kafka_network_processor_idle_percent",
    "Part of its time, 0 to 1, that a network thread is idle.",
);
pub(crate) const IO_RATIO: Metadata = gauge(
    "kafka_server_socket_server_metrics_io_ratio",
    "Part of its time that a client-listener thread reads and writes.",
);
pub(crate) const IO_WAIT_RATIO: Metadata = gauge(
    "kafka_server_socket_server_metrics_io_wait_ratio",
    "Part of its time that a client-listener thread waits for its sockets.",
);

pub(crate) const CLIENT_LISTENER: &str = "client";
/// The listeners, and the numbers of their processors. The controllers' listener has 0 to 7.
const LISTENERS: [(&str, Range<u64>); 3] =
    [("replica", 8..16), ("internal", 16..24), (CLIENT_LISTENER, 24..32)];

pub fn add<M: Model>(catalog: &mut Catalog<M>) {
    for (listener, processors) in LISTENERS {
        let serves_clients = listener == CLIENT_LISTENER;
        for (processor, noise_family) in processors.zip(20..) {
            let number = processor.to_string();
            let labels = [("listener", listener), ("networkProcessor", &number)];
            catalog.add_per_broker(&PROCESSOR_IDLE, &labels, move |model, broker, at| {
                let jitter = noise(broker.key(noise_family), at / 60);
                let is_starved = model.find_fault(broker, at) == Some(Fault::StarvedProcessors);
                match model.grip(broker, at) {
                    _ if serves_clients && is_starved => 0.01 + 0.03 * jitter,
                    Grip::Blocked if serves_clients => 0.0,
                    Grip::Signature if serves_clients => 0.04 + 0.08 * jitter,
                    _ => 0.88 + 0.1 * jitter,
                }
            });
            if serves_clients {
                add_io_ratios(catalog, &labels, processor);
            }
        }
    }
}

fn add_io_ratios<M: Model>(catalog: &mut Catalog<M>, labels: &[(&str, &str)], processor: u64) {
    let busy =
        move |broker: &Broker, at: i64| 0.05 + 0.01 * noise(broker.key(32 + processor), at / 300);
    catalog.add_per_broker(&IO_RATIO, labels, move |_, broker, at| busy(broker, at));
    catalog.add_per_broker(&IO_WAIT_RATIO, labels, move |model, broker, at| {
        match model.grip(broker, at) {
            // A blocked thread neither works nor waits for sockets, so the two do not add up to one.
            Grip::Blocked => 0.1 - busy(broker, at),
            Grip::Signature => 0.15,
            Grip::Elevated | Grip::Clean => 0.99 - busy(broker, at),
        }
    });
}
