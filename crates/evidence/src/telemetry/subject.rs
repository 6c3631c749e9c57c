//! Finds what an alert or a series is about, among labels that mostly say where it was scraped.
//!
//! The subject has up to two parts: a thing, such as a volume or a route, and whatever has it, such
//! as a node or a service. A consumer group is named with its topic instead.
//! Labels that only name an exporter are passed over.
//!
//! For example, of `job="node-exporter"`, `pod="node-exporter-x7k2p"`, `instance="db-1"` and
//! `mountpoint="/data"`, the subject is the mount point `/data` and the instance `db-1`.

use super::{LabelRole, workload_of_pod};
use crate::display::shorten;
use std::collections::BTreeMap;
use std::fmt;

/// Two parts of this length leave room in a title for what has happened.
const MAX_VALUE_CHARS: usize = 56;

/// A noun, and the labels that name such a subject.
struct Kind {
    noun: &'static str,
    labels: &'static [&'static str],
}

/// In order of preference.
const THINGS: &[Kind] = &[
    Kind { noun: "volume", labels: &["persistentvolumeclaim", "persistentvolume", "volume"] },
    Kind { noun: "mount point", labels: &["mountpoint"] },
    Kind { noun: "job", labels: &["job_name", "cronjob"] },
    Kind { noun: "deployment", labels: &["deployment"] },
    Kind { noun: "stateful set", labels: &["statefulset"] },
    Kind { noun: "daemon set", labels: &["daemonset"] },
    Kind { noun: "autoscaler", labels: &["horizontalpodautoscaler", "hpa"] },
    Kind { noun: "disruption budget", labels: &["poddisruptionbudget"] },
    Kind { noun: "route", labels: &["route", "http_route", "handler", "uri", "path"] },
    Kind { noun: "ingress", labels: &["ingress"] },
    Kind { noun: "backend", labels: &["proxy", "backend"] },
    Kind { noun: "consumer group", labels: &["consumergroup", "consumer_group"] },
    Kind { noun: "topic", labels: &["topic"] },
    Kind { noun: "queue", labels: &["queue"] },
    Kind { noun: "database", labels: &["datname", "database"] },
    Kind { noun: "unit", labels: &["unit"] },
    Kind { noun: "device", labels: &["device", "interface"] },
    // Grafana calls the alert of any rule without data `DatasourceNoData`.
    Kind { noun: "rule", labels: &["rulename"] },
    // A systemd unit, a Docker container or a certificate. The label does not say which.
    Kind { noun: "", labels: &["name"] },
];
/// In order of preference.
const OWNERS: &[Kind] = &[
    Kind { noun: "pod", labels: &["pod", "pod_name", "k8s_pod_name", "kubernetes_pod_name"] },
    Kind { noun: "node", labels: &["node", "nodename", "k8s_node_name"] },
    Kind { noun: "host", labels: &["host", "hostname", "host_name"] },
    Kind { noun: "service", labels: &["service_name", "service", "app"] },
    Kind { noun: "instance", labels: &["instance"] },
    Kind { noun: "job", labels: &["job"] },
    Kind { noun: "namespace", labels: &["namespace"] },
];
const PARTITION: Kind = Kind { noun: "partition", labels: &["partition"] };
/// The labels that Prometheus takes from the target that it scrapes.
const TARGET_LABELS: [&str; 5] = ["job", "service", "app", "pod", "container"];
/// These exporters report on a whole cluster, so even their `instance` label says nothing about the
/// subject of a series.
const CLUSTER_EXPORTERS: [&str; 3] = ["kube-state-metrics", "kafka-exporter", "kafka_exporter"];
const EXPORTER_WORDS: [&str; 5] =
    ["exporter", "kube-state-metrics", "kubelet", "cadvisor", "kube-rbac-proxy"];

/// One label of a subject. It is displayed as in `node quay-b`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SubjectPart<'a> {
    noun: &'a str,
    pub label: &'a str,
    pub value: &'a str,
}

impl fmt::Display for SubjectPart<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = shorten(self.value, MAX_VALUE_CHARS);
        formatter.write_str(format!("{} {value}", self.noun).trim_start())
    }
}

/// Such as `mount point /data, instance db-1`. `None` if no label is known to name a subject.
pub fn name_subject(labels: &[(String, String)]) -> Option<String> {
    let mut subject = find_subject(labels);
    // The figures of one partition must not pass for those of its topic.
    if let Some(topic) = subject.iter().position(|part| part.noun == "topic")
        && let Some(partition) = list_parts(&[PARTITION], labels).pop()
    {
        subject.insert(topic + 1, partition);
    }
    let parts: Vec<String> = subject.iter().map(ToString::to_string).collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// The services that a proxy, a mesh or an exporter names beside itself, as the labels alone show them.
pub fn list_reported_services(labels: &BTreeMap<String, String>) -> impl Iterator<Item = &str> {
    labels.iter().filter_map(|(label, value)| {
        let is_thing = |noun| {
            THINGS.iter().any(|kind| kind.noun == noun && kind.labels.contains(&label.as_str()))
        };
        if is_thing("backend") || is_thing("consumer group") {
            return Some(value.as_str());
        }
        let name = label.strip_prefix("exported_").or(label.strip_prefix("destination_"))?;
        if LabelRole::Pod.includes(name) {
            return Some(workload_of_pod(value));
        }
        let is_service = LabelRole::Service.includes(name) || LabelRole::Workload.includes(label);
        is_service.then_some(value.as_str())
    })
}

/// The more specific part comes first. Empty if no label is known to name a subject.
pub(crate) fn find_subject(labels: &[(String, String)]) -> Vec<SubjectPart<'_>> {
    // Kafka's exporter is known by its label `consumergroup`, whatever its job is called.
    let is_of_cluster = labels.iter().any(|(label, value)| {
        label == "consumergroup" || CLUSTER_EXPORTERS.iter().any(|name| value.contains(name))
    });
    let is_telling = |part: &SubjectPart<'_>| match part.label {
        "instance" => !is_of_cluster,
        // `unit` can also hold a unit of measure. A systemd unit has a suffix such as `.service`.
        "unit" => part.value.contains('.'),
        // In Kubernetes, cAdvisor puts the ID of a container there.
        "name" => !labels.iter().any(|(label, value)| label == "job" && value == "kubelet"),
        label => !names_exporter(label, part.value),
    };
    let mut things = list_parts(THINGS, labels).into_iter().filter(is_telling);
    let mut subject: Vec<_> = things.next().into_iter().collect();
    let is_group = subject.iter().any(|part| part.noun == "consumer group");
    let topic = things.find(|part| is_group && part.noun == "topic");
    let all_owners = list_parts(OWNERS, labels);
    let mut owners = all_owners.iter().copied().filter(is_telling);
    subject.extend(topic.or_else(|| owners.next()));
    match subject.as_slice() {
        // An address alone does not say what runs there.
        [only] if only.label == "instance" => {
            subject.extend(owners.find(|part| part.label == "job"));
        }
        // With nothing else to name, the alert is about the exporter itself.
        [] => subject.extend(all_owners.iter().find(|part| part.label == "job")),
        _ => {}
    }
    subject
}

/// The places that the labels name, and a namespace that is named after another stage than production.
#[cfg(feature = "readers")]
pub(crate) fn list_places(labels: &[(String, String)]) -> impl Iterator<Item = SubjectPart<'_>> {
    use super::{PRODUCTION, parse_stage, suggests_place};
    let is_place = |(label, value): &&(String, String)| {
        let mut stages = value.split(['-', '_']).filter_map(parse_stage);
        suggests_place(label, value) && !value.is_empty()
            || LabelRole::Namespace.includes(label) && stages.any(|stage| stage != PRODUCTION)
    };
    labels.iter().filter(is_place).map(|(label, value)| SubjectPart { noun: label, label, value })
}

/// What has happened, if the alert is one that Grafana sends when it cannot evaluate a rule. Such an alert
/// has the annotations of that rule, although its fault may not exist.
pub fn describe_blind_alert(name: &str) -> Option<&'static str> {
    match name {
        "DatasourceNoData" => Some("An alert rule has no data"),
        "DatasourceError" => Some("An alert rule could not be evaluated"),
        _ => None,
    }
}

/// Whether the label names the exporter that reported a series, instead of what it measures.
fn names_exporter(label: &str, value: &str) -> bool {
    TARGET_LABELS.contains(&label)
        && (value == "node" || EXPORTER_WORDS.iter().any(|word| value.contains(word)))
}

/// In the order of `kinds`. Prometheus renames a series' own `pod` to `exported_pod` if the target
/// has one too, so that form comes first.
fn list_parts<'a>(kinds: &[Kind], labels: &'a [(String, String)]) -> Vec<SubjectPart<'a>> {
    let mut parts = Vec::new();
    for kind in kinds {
        for name in kind.labels {
            let exported =
                labels.iter().find(|pair| pair.0.strip_prefix("exported_") == Some(*name));
            let found = exported.or_else(|| labels.iter().find(|pair| pair.0 == *name));
            if let Some((label, value)) = found.filter(|pair| !pair.1.trim().is_empty()) {
                parts.push(SubjectPart { noun: kind.noun, label, value });
            }
        }
    }
    parts
}
