//! The metrics, labels and log lines by which the members of a Kafka cluster are recognized.

use evidence::telemetry::LabelRole;

/// The brokers and controllers of every cluster log as this service, so only the host says whose a
/// line is.
pub const LOGGED_SERVICE: &str = "kafka";
/// These name a cluster itself, and not only the place where it runs.
pub const NAMING_LABELS: [&str; 2] = ["strimzi_io_cluster", "kafka_cluster"];
/// Only brokers, which store the data, report these metrics.
pub const STORAGE_PREFIX: &str = "kafka_server_replicamanager_";
/// Brokers, controllers and the exporter report these metrics, and clients do not.
pub const MEMBER_PREFIXES: [&str; 3] = [STORAGE_PREFIX, "kafka_controller_", "kafka_brokers"];

/// Whether all members of a cluster agree in the label. The brokers, the controllers and the exporter
/// often have a job each.
pub fn is_cluster_label(name: &str) -> bool {
    name != "job" && LabelRole::KafkaCluster.includes(name)
        || LabelRole::Namespace.includes(name)
        || LabelRole::AlertPlace.includes(name)
}
