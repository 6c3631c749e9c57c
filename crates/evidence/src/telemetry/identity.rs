//! What names a service, and what names an instance of one, in labels and in log fields alike.
//!
//! Every role that needs either takes it from [`SERVICE_NAMES`] or [`INSTANCE_NAMES`]. For example,
//! a new `both("workload")` among the former names the service in scans, playbooks, an alert's
//! filters, the log explorer and checked numbers.

/// One name of a label or a field.
#[derive(Clone, Copy)]
pub(super) struct Name {
    pub text: &'static str,
    pub is_label: bool,
    pub is_field: bool,
    pub is_pod: bool,
}

/// In order of preference.
pub(super) const SERVICE_NAMES: &[Name] = &[
    field("service.name"),
    both("service_name"),
    both("service"),
    field("serviceName"),
    both("app"),
    both("application"),
    label("app_kubernetes_io_name"),
    field("kubernetes.labels.app"),
    field("kubernetes.pod_labels.app"),
    field("kubernetes.labels.app_kubernetes_io/name"),
    field("kubernetes.labels.app.kubernetes.io/name"),
    field("kubernetes.pod_labels.app.kubernetes.io/name"),
    field("k8s.deployment.name"),
    field("kubernetes.container.name"),
    field("kubernetes.container_name"),
    field("k8s.container.name"),
    field("container.name"),
    // On a series, it is often the container of an exporter.
    field("container"),
    // One job may scrape several services, so it comes last. In a log, a job is a background task.
    label("job"),
];

/// In order of preference: pods, then hosts, then containers.
pub(super) const INSTANCE_NAMES: &[Name] = &[
    field("kubernetes.pod.name").of_pod(),
    field("kubernetes.pod_name").of_pod(),
    field("k8s.pod.name").of_pod(),
    both("pod").of_pod(),
    label("k8s_pod_name").of_pod(),
    label("kubernetes_pod_name").of_pod(),
    both("pod_name").of_pod(),
    label("instance"),
    field("host.name"),
    field("host.hostname"),
    field("hostname"),
    field("host"),
    field("container.name"),
    field("kubernetes.container.name"),
    field("kubernetes.container_name"),
    field("container"),
];

const fn both(text: &'static str) -> Name {
    Name { text, is_label: true, is_field: true, is_pod: false }
}

const fn label(text: &'static str) -> Name {
    Name { is_field: false, ..both(text) }
}

const fn field(text: &'static str) -> Name {
    Name { is_label: false, ..both(text) }
}

impl Name {
    const fn of_pod(self) -> Self {
        Self { is_pod: true, ..self }
    }
}

/// The names that pass `keep`, in their order.
pub(super) fn select(names: &[Name], keep: fn(&Name) -> bool) -> Vec<&'static str> {
    names.iter().filter(|name| keep(name)).map(|name| name.text).collect()
}

/// The pod, host or container that wrote a log line with these fields. Only the usual names count.
pub fn find_instance(fields: &[(String, String)]) -> Option<&str> {
    INSTANCE_NAMES.iter().filter(|name| name.is_field).find_map(|name| {
        let found = fields.iter().find(|(field, value)| field == name.text && !value.is_empty());
        found.map(|(_, value)| value.as_str())
    })
}

/// What people call the things that a measurement can be about.
pub const SUBJECT_NOUNS: &[&str] = &[
    "app",
    "application",
    "broker",
    "cluster",
    "container",
    "database",
    "host",
    "instance",
    "job",
    "namespace",
    "node",
    "pod",
    "queue",
    "region",
    "route",
    "service",
    "topic",
    "zone",
];
/// The [`SUBJECT_NOUNS`] for a machine, whose name may end in a domain.
pub const MACHINE_NOUNS: &[&str] = &["host", "instance", "node"];

/// The one of the [`SUBJECT_NOUNS`] for what a label, field or column names, such as `pod` for
/// `kubernetes.pod.name.keyword`.
pub fn find_subject_noun(key: &str) -> Option<&'static str> {
    let key = key.to_ascii_lowercase();
    let key = key.strip_suffix(".keyword").unwrap_or(&key);
    let stem = key.strip_suffix("name").unwrap_or(key);
    let stem = stem.strip_suffix("id").unwrap_or(stem).trim_end_matches(['.', '_', '-', ' ']);
    // This runs for each field of a log, and the last letter alone rules out most nouns.
    let last = stem.as_bytes().last();
    let is_ending = |noun: &&str| noun.as_bytes().last() == last && stem.ends_with(*noun);
    if let Some(noun) = SUBJECT_NOUNS.iter().copied().find(is_ending) {
        return Some(noun);
    }
    if SERVICE_NAMES.iter().any(|name| name.text.eq_ignore_ascii_case(key)) {
        return Some("service");
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_of_a_service_or_an_instance_has_a_noun() {
        for name in SERVICE_NAMES.iter().chain(INSTANCE_NAMES) {
            assert!(find_subject_noun(name.text).is_some(), "{}", name.text);
        }
        assert_eq!(find_subject_noun("kubernetes.pod.name.keyword"), Some("pod"));
        assert_eq!(find_subject_noun("app_kubernetes_io_name"), Some("service"));
        assert_eq!(find_subject_noun("username"), None);
    }
}
