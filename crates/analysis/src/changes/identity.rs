//! Finds the service and the instance that a series describes.

use super::series::Labels;
use evidence::telemetry::{
    LabelRole, OWNER_LABELS, Roles, is_instance_label, normalize_service, workload_of_job,
    workload_of_pod,
};

/// The service of series whose labels name none.
pub(super) const UNNAMED: &str = "unnamed service";

/// Dots in the name of a label equal underscores.
pub(super) fn is_named(label: &str, name: &str) -> bool {
    let plain = |byte: u8| if byte == b'.' { b'_' } else { byte };
    label.len() == name.len() && label.bytes().map(plain).eq(name.bytes().map(plain))
}

/// The first of these labels that is present, and its value.
pub(super) fn find_first<'a, 'b>(
    labels: &'a Labels,
    names: impl IntoIterator<Item = &'b str>,
) -> Option<(&'a str, &'a str)> {
    let find = |name: &str| labels.iter().find(|(label, _)| is_named(label, name));
    names.into_iter().find_map(find).map(|(label, value)| (label.as_str(), value.as_str()))
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Identity<'a> {
    pub service: String,
    /// The label that names the service, and its value; empty without one.
    pub origin: (&'a str, &'a str),
    pub is_from_pod: bool,
    /// The label that names the pod or host, and its value; may be empty.
    pub instance: (&'a str, &'a str),
}

impl<'a> Identity<'a> {
    pub fn of(metric: &str, labels: &'a Labels, roles: &Roles) -> Self {
        let pod = find_first(labels, roles.list_labels(LabelRole::Pod));
        let instance = pod.or_else(|| find_first(labels, ["instance", "service_instance_id"]));
        let (is_node, family) = (metric.starts_with("node_"), metric.split('_').next());
        // The job of an exporter is not the service that its series describe.
        let origin = if is_node {
            find_first(labels, ["node", "instance"])
        } else if matches!(family, Some("kube" | "container")) {
            let owner = find_first(labels, OWNER_LABELS.iter().copied());
            owner.or(pod).or_else(|| find_first(labels, ["container", "name"]))
        } else {
            let usual = || find_first(labels, roles.list_labels(LabelRole::Service));
            find_first(labels, roles.service.as_deref()).or(pod).or_else(usual).or(instance)
        };
        let service = match origin {
            None => UNNAMED.to_owned(),
            Some((_, node)) if is_node => format!("node {}", normalize_service(node)),
            Some((_, name)) if origin == pod => normalize_service(workload_of_pod(name)),
            Some((_, name)) => normalize_service(workload_of_job(name)),
        };
        let is_from_pod = pod.is_some() && origin == pod;
        Self {
            service,
            origin: origin.unwrap_or_default(),
            is_from_pod,
            instance: instance.unwrap_or_default(),
        }
    }

    /// The labels that a series shares with its counterparts on other instances.
    pub fn keep_lasting(&self, metric: &str, labels: &Labels, roles: &Roles) -> Labels {
        let mut lasting = labels.clone();
        lasting.retain(|label, value| {
            // The name that a container gets from its runtime is new at each start.
            let is_generated = label == "name" && metric.starts_with("container_");
            let is_core = label == "cpu" && metric.starts_with("node_");
            let is_instance = is_instance_label(label)
                || roles.list_labels(LabelRole::Ephemeral).any(|name| is_named(label, name))
                || label == self.origin.0
                || self.is_from_pod && value == self.instance.1;
            !(is_generated || is_core || is_instance)
        });
        lasting
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::series::parse_labels;

    #[test]
    fn a_series_belongs_to_what_it_describes() {
        for (metric, labels, service) in [
            ("container_cpu_usage_seconds_total", "job=kubelet pod=mail-7d9c6b5f4d-x2x9q", "mail"),
            ("kube_job_status_failed", "job=state job_name=backup-29012340 pod=state-0", "backup"),
            (
                "node_pressure_io_waiting_seconds_total",
                "job=node pod=node-k8wzp instance=a:9100",
                "node a",
            ),
            ("sent_total", "service.name=Mail job=collector", "mail"),
            ("sent_total", "", UNNAMED),
        ] {
            assert_eq!(
                Identity::of(metric, &parse_labels(labels), &Roles::default()).service,
                service
            );
        }
    }
}
