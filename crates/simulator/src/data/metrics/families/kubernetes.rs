//! What Kubernetes shows of a drill: the drain, the publisher's release and its scaling.

use super::brokers::UP;
use crate::data::cluster::{BROKERS, list_nodes};
use crate::data::metrics::catalog::{Catalog, gauge};
use crate::data::metrics::model::{DrillModel, Model, Target};
use crate::drill::{DRAINED_NODE, FORMER_VERSION, RELEASED_VERSION, Remedy};
use crate::store::Metadata;

const UNSCHEDULABLE: Metadata =
    gauge("kube_node_spec_unschedulable", "1 while a node is cordoned.");
const POD_INFO: Metadata = gauge("kube_pod_info", "Maps a pod to its node.");
const CONTAINER_INFO: Metadata = gauge("kube_pod_container_info", "Maps a container to its image.");
const WANTED_REPLICAS: Metadata =
    gauge("kube_deployment_spec_replicas", "Instances that a deployment should have.");
const AVAILABLE_REPLICAS: Metadata =
    gauge("kube_deployment_status_replicas_available", "Instances of a deployment that are ready.");
const GENERATION: Metadata = gauge(
    "kube_deployment_status_observed_generation",
    "Rises with each change of a deployment's specification.",
);

const STATE: Target = Target::KubeStateMetrics;
/// How long a broker takes to start once its node accepts pods again.
const STARTUP_SECS: i64 = 30;

pub fn add(catalog: &mut Catalog<DrillModel>) {
    let per_node = list_nodes()
        .into_iter()
        .flat_map(|node| [Target::Kubelet(node, None), Target::NodeExporter(node)]);
    for target in per_node.chain([Target::KafkaExporter(None), STATE]) {
        catalog.add(&UP, target, &[], |_, _| 1.0);
    }
    add_nodes(catalog);
    add_deployment(catalog);
    add_images(catalog);
}

fn add_nodes(catalog: &mut Catalog<DrillModel>) {
    for broker in &BROKERS {
        catalog.add(&POD_INFO, STATE, &[("pod", broker.pod), ("node", broker.node)], |_, _| 1.0);
    }
    let drill = &catalog.model.drill;
    let outage = BROKERS.iter().find_map(|broker| drill.find_outage(broker)).unwrap_or_default();
    let cordoned = drill.drained_at()..outage.end - STARTUP_SECS;
    for node in list_nodes() {
        let cordoned = cordoned.clone();
        catalog.add(&UNSCHEDULABLE, STATE, &[("node", node)], move |_, at| {
            f64::from(node == DRAINED_NODE && cordoned.contains(&at))
        });
    }
}

fn add_deployment(catalog: &mut Catalog<DrillModel>) {
    let labels = [("deployment", "publisher")];
    for metric in [WANTED_REPLICAS, AVAILABLE_REPLICAS] {
        catalog.add(&metric, STATE, &labels, |model, at| model.count_publishers(at) as f64);
    }
    catalog.add(&GENERATION, STATE, &labels, |DrillModel { drill, .. }, at| {
        let is_scaled = drill.has_applied(Remedy::AddPublishers, at);
        41.0 + f64::from(at >= drill.released_at()) + f64::from(is_scaled)
    });
}

fn add_images(catalog: &mut Catalog<DrillModel>) {
    let drill = catalog.model.drill.clone();
    let released_at = drill.released_at();
    let first_instances = 0..drill.count_publishers(released_at);
    let added_instances = first_instances.end..drill.count_publishers(i64::MAX);
    let added_at = drill.find_applied(Remedy::AddPublishers).unwrap_or(i64::MAX);
    for (instances, version, life) in [
        (first_instances.clone(), FORMER_VERSION, i64::MIN..released_at),
        (first_instances, RELEASED_VERSION, released_at..i64::MAX),
        (added_instances, RELEASED_VERSION, added_at..i64::MAX),
    ] {
        let image = format!("publisher:{version}");
        for instance in instances {
            let pod = format!("publisher-{instance}");
            let labels = [("pod", pod.as_str()), ("container", "publisher"), ("image", &image)];
            catalog.add_during(life.clone(), &CONTAINER_INFO, STATE, &labels, |_, _| 1.0);
        }
    }
}
