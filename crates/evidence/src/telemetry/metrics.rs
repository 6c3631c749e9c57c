//! The labels of a metric that identify an instance.

use super::LabelRole;

/// A regular expression for what [`super::workload_of_pod`] removes.
pub const POD_SUFFIX: &str =
    "(?:(?:-[bcdfghj-np-tv-xz24-9]{6,10}|-[0-9]{8,})?-[bcdfghj-np-tv-xz24-9]{5}|-[0-9]+)?";

/// Whether a label says where a series was collected, or changes when a process is replaced.
pub fn is_instance_label(name: &str) -> bool {
    let name = name.replace('.', "_");
    let starts = [
        "image",
        "otel_scope_",
        "service_",
        "k8s_",
        "app_kubernetes_io_",
        "kubernetes_",
        "telemetry_",
        "host_",
        "process_",
    ];
    LabelRole::Ephemeral.includes(&name)
        || matches!(&*name, "host" | "hostname" | "metrics_path")
        || starts.iter().any(|start| name.starts_with(start))
        || ["_hash", "version", "revision", "_port", "_generation"]
            .iter()
            .any(|end| name.ends_with(end))
}
