//! The labels of metrics.

use super::identity::{INSTANCE_NAMES, SERVICE_NAMES, select};
use std::sync::LazyLock;

type Labels = LazyLock<Vec<&'static str>>;

static SERVICE: Labels = LazyLock::new(|| select(SERVICE_NAMES, |name| name.is_label));
static INSTANCE: Labels = LazyLock::new(|| select(INSTANCE_NAMES, |name| name.is_label));
static POD: Labels = LazyLock::new(|| select(INSTANCE_NAMES, |name| name.is_label && name.is_pod));
static WORKLOAD: Labels =
    LazyLock::new(|| join(&[&SERVICE, &["container", "deployment", "destination_workload"]]));
static DEPLOYABLE: Labels =
    LazyLock::new(|| join(&[&SERVICE, &["cluster", "namespace", "container"]]));
static EPHEMERAL: Labels = LazyLock::new(|| {
    join(&[&INSTANCE, &["node", "uid", "id", "container_id", "image", "version"]])
});
/// A broker's ID says more than the address at which it was scraped.
static COMPONENT: Labels = LazyLock::new(|| join(&[&POD, &["broker"], &INSTANCE, &["node"]]));
static ALERT_COMPONENT: Labels =
    LazyLock::new(|| join(&[&SERVICE, &INSTANCE, &["container", "node"]]));

/// What a label of a series says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabelRole {
    /// The service to show.
    Service,
    /// The service, or what the exporters of Kubernetes and Istio name in its place.
    Workload,
    /// Together, these tell one deployable unit from another.
    Deployable,
    Pod,
    /// One process of a service.
    Instance,
    /// Where a series was scraped, which other labels often say more clearly.
    Target,
    /// Changes when a process is replaced or moved.
    Ephemeral,
    /// The component that a query or a series is about.
    Component,
    /// The component that raised an alert.
    AlertComponent,
    /// Where an alert fired.
    AlertPlace,
    /// A Kafka broker.
    Broker,
    /// The labels of a broker that playbooks group by. Some of [`Self::Broker`] are too general.
    PlaybookBroker,
    /// Where a broker runs, broadest first.
    BrokerLocation,
    /// Tells Kafka clusters apart where one Prometheus has several.
    KafkaCluster,
    /// The labels of a cluster that playbooks group by.
    PlaybookCluster,
    /// A Kubernetes namespace.
    Namespace,
    /// Where a pod runs, which can change while it keeps its name.
    PodPlacement,
}

impl LabelRole {
    /// In order of preference. Generated queries list them in this order too.
    pub fn names(self) -> &'static [&'static str] {
        match self {
            Self::Service => &SERVICE,
            Self::Workload => &WORKLOAD,
            Self::Deployable => &DEPLOYABLE,
            Self::Pod => &POD,
            Self::Instance => &INSTANCE,
            Self::Target => &["job", "instance"],
            Self::Ephemeral => &EPHEMERAL,
            Self::Component => &COMPONENT,
            Self::AlertComponent => &ALERT_COMPONENT,
            Self::AlertPlace => {
                &["cluster", "datacenter", "dc", "env", "environment", "namespace", "region"]
            }
            // Stored Kafka queries are recognized by these names in this order, so keep both.
            Self::Broker => &[
                "pod",
                "kubernetes_pod_name",
                "broker",
                "broker_id",
                "node_id",
                "id",
                "instance",
                "host",
                "server",
            ],
            Self::PlaybookBroker => {
                &["pod", "kubernetes_pod_name", "broker", "broker_id", "instance"]
            }
            Self::BrokerLocation => &[
                "rack",
                "zone",
                "availability_zone",
                "topology_kubernetes_io_zone",
                "node",
                "kubernetes_node",
                "node_name",
            ],
            Self::KafkaCluster => &[
                "strimzi_io_cluster",
                "kafka_cluster",
                "cluster",
                "cluster_name",
                "env",
                "namespace",
                "job",
            ],
            Self::PodPlacement => &["instance", "pod_ip", "node", "node_name", "node_ip"],
            Self::PlaybookCluster => &["cluster", "namespace", "strimzi_io_cluster"],
            // The spellings of the Prometheus operator, of Prometheus's example, and of OpenTelemetry.
            Self::Namespace => {
                &["namespace", "kubernetes_namespace", "k8s_namespace_name", "k8s_namespace"]
            }
        }
    }

    pub fn includes(self, label: &str) -> bool {
        self.names().contains(&label)
    }

    /// The value of the most preferred label that `get` finds.
    pub fn find<T>(self, get: impl FnMut(&'static str) -> Option<T>) -> Option<T> {
        self.names().iter().copied().find_map(get)
    }
}

/// Concatenates the lists, and keeps the first of equal names.
fn join(lists: &[&[&'static str]]) -> Vec<&'static str> {
    let mut joined = Vec::new();
    for &name in lists.iter().copied().flatten() {
        if !joined.contains(&name) {
            joined.push(name);
        }
    }
    joined
}
