//! The labels of metrics.

/// What a label of a series says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LabelRole {
    /// The service to show. One job may scrape several services, so `job` is the last resort.
    Service,
    /// The names that different exporters give one service, by which playbooks match series.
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
}

impl LabelRole {
    /// In order of preference. Generated queries list them in this order too.
    pub fn names(self) -> &'static [&'static str] {
        match self {
            Self::Service => &["service_name", "service", "app", "app_kubernetes_io_name", "job"],
            Self::Workload => {
                &["job", "service", "app", "container", "deployment", "destination_workload"]
            }
            Self::Deployable => &[
                "job",
                "cluster",
                "namespace",
                "service",
                "service_name",
                "app",
                "app_kubernetes_io_name",
                "container",
            ],
            Self::Pod => &["pod", "k8s_pod_name", "kubernetes_pod_name", "pod_name"],
            Self::Instance => &["pod", "instance"],
            Self::Target => &["job", "instance"],
            Self::Ephemeral => {
                &["instance", "pod", "node", "uid", "id", "container_id", "image", "version"]
            }
            Self::Component => &["pod", "broker", "instance", "node"],
            Self::AlertComponent => {
                &["app", "container", "instance", "job", "node", "pod", "service"]
            }
            Self::AlertPlace => {
                &["cluster", "datacenter", "dc", "env", "environment", "namespace", "region"]
            }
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
            Self::KafkaCluster => {
                &["strimzi_io_cluster", "kafka_cluster", "cluster", "env", "namespace", "job"]
            }
            Self::PlaybookCluster => &["cluster", "namespace", "strimzi_io_cluster"],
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
