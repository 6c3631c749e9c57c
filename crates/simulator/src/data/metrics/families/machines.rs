//! CPU time of containers and nodes, and the number of publisher instances.

use crate::data::cluster::{BROKERS, Broker, list_nodes};
use crate::data::metrics::catalog::{Catalog, Counter, counter, gauge};
use crate::data::metrics::model::{Model, Target};
use crate::store::Metadata;

pub(crate) const CONTAINER_CPU: Metadata = counter(
    "container_cpu_usage_seconds_total",
    "Processor time. The series without a container is the sum of the pod's others.",
);
pub(crate) const NODE_CPU: Metadata =
    counter("node_cpu_seconds_total", "Processor time in each mode.");
pub(crate) const REPLICAS: Metadata =
    gauge("kube_deployment_status_replicas", "Instances of a deployment.");

const CORES_PER_NODE: f64 = 32.0;
/// The node that the batch workload shares with brokers A and B.
const SHARED_NODE: &str = "kafka-node-1";

pub fn add<M: Model>(catalog: &mut Catalog<M>) {
    for (node, noise_key) in list_nodes().into_iter().zip(90..) {
        let start_at = |secs: f64, process| Counter { initial: secs * 1_000.0, noise_key, process };
        for broker in list_brokers(node) {
            for container in ["kafka", ""] {
                let counter = start_at(2.0e6, Some(broker));
                let used = count_secs(catalog, counter, |model, at| model.broker_cores(broker, at));
                let labels = [("pod", broker.pod), ("container", container)];
                catalog.add(&CONTAINER_CPU, Target::Kubelet(node, Some(broker)), &labels, used);
            }
        }
        if node == SHARED_NODE {
            for container in ["analytics", ""] {
                let used = count_secs(catalog, start_at(3.0e5, None), M::batch_cores);
                let labels = [("pod", "batch-analytics-0"), ("container", container)];
                catalog.add(&CONTAINER_CPU, Target::Kubelet(node, None), &labels, used);
            }
        }
        add_node(catalog, node, start_at(4.0e6, None));
    }
    catalog.add(
        &REPLICAS,
        Target::KubeStateMetrics,
        &[("deployment", "publisher")],
        |model, at| model.count_publishers(at) as f64,
    );
}

fn add_node<M: Model>(catalog: &mut Catalog<M>, node: &'static str, counter: Counter) {
    let busy_cores = move |model: &M, at| {
        let running = list_brokers(node).filter(|broker| model.is_up(broker, at));
        let batch = if node == SHARED_NODE { model.batch_cores(at) } else { 0.0 };
        running.map(|broker| model.broker_cores(broker, at)).sum::<f64>() + batch
    };
    let target = Target::NodeExporter(node);
    let used = count_secs(catalog, counter, busy_cores);
    catalog.add(&NODE_CPU, target, &[("mode", "user")], used);

    // The cores are idle for the rest of the time. They have run for twelve million seconds before.
    let used = count_secs(catalog, counter, busy_cores);
    let first = catalog.model.schedule(NODE_CPU.name).first();
    catalog.add(&NODE_CPU, target, &[("mode", "idle")], move |model, at| {
        1.2e7 + CORES_PER_NODE * (at - first) as f64 - used(model, at)
    });
}

/// Counts processor time in whole milliseconds, and returns it in seconds.
fn count_secs<M: Model, Cores: Fn(&M, i64) -> f64 + Send + Sync + 'static>(
    catalog: &Catalog<M>,
    counter_ms: Counter,
    cores: Cores,
) -> impl Fn(&M, i64) -> f64 + use<M, Cores> {
    let used_ms = catalog.count(&NODE_CPU, counter_ms, move |model, at| 1_000.0 * cores(model, at));
    move |model, at| used_ms(model, at) / 1_000.0
}

fn list_brokers(node: &'static str) -> impl Iterator<Item = &'static Broker> {
    BROKERS.iter().filter(move |broker| broker.node == node)
}
