//! Finds the service and the instance that a series describes.
//!
//! The series' entry can name the labels. Otherwise the service is in the configured label, else in
//! one that names a service whose metrics are relayed, else it is the pod's workload, else it is in
//! one of the usual labels.
//!
//! For example, `pod="collector-0",service_name="mail"` describes `mail`: the scrape added the pod.
//! But `pod="mail-0",service="mail-metrics"` describes `mail` too, since the scrape added both.

use super::catalog::Entry;
use crate::changes::fetch::labels::{Label, Labels, find_first, is_named};
use evidence::telemetry::{
    LabelRole, Roles, is_instance_label, normalize_service, workload_of_job, workload_of_pod,
};
use std::net::{IpAddr, SocketAddr};

/// Labels that name the described service even if a collector was scraped.
pub(in crate::changes) const RELAYED_SERVICE_LABELS: [&str; 2] = ["service_name", "exported_job"];
const EXPORTED_POD: &str = "exported_pod";
/// The service of series whose labels name none.
pub(super) const UNNAMED: &str = "unnamed service";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::changes) struct Identity<'a> {
    pub service: String,
    /// The label that names the service.
    pub origin: Label<'a>,
    pub is_from_pod: bool,
    /// The label that names the pod or host.
    pub instance: Label<'a>,
}

impl<'a> Identity<'a> {
    pub fn of(entry: &Entry, labels: &'a Labels, roles: &Roles) -> Self {
        // Prometheus renames the described pod if the scrape adds that of the exporter.
        let described =
            entry.service.iter().map(String::as_str).filter(|name| *name == EXPORTED_POD);
        let pod = find_first(labels, described)
            .or_else(|| find_first(labels, roles.list_labels(LabelRole::Pod)));
        let find_listed = |names: &[String]| {
            let find =
                |name: &String| if name == "pod" { pod } else { find_first(labels, [&**name]) };
            names.iter().find_map(find)
        };
        let kept_job = if entry.service.is_empty() { find_kept_job(labels, pod) } else { None };
        let instance = find_listed(&entry.instance)
            .or_else(|| find_first(labels, ["exported_instance"]))
            .or(kept_job.and(find_first(labels, ["instance"])))
            .or(pod)
            .or_else(|| find_first(labels, ["instance", "service_instance_id"]));
        let origin = if entry.service.is_empty() {
            find_first(labels, roles.service.as_deref())
                .or_else(|| find_relayed_service(labels, pod))
                .or(kept_job)
                .or(pod)
                .or_else(|| find_first(labels, roles.list_labels(LabelRole::Service)))
                .or(instance)
        } else {
            // There is no fallback, since the job of an exporter is not the service that it describes.
            find_listed(&entry.service)
        };
        let is_from_pod = pod.is_some() && origin == pod;
        let service = match origin {
            None => UNNAMED.to_owned(),
            Some((_, target)) if entry.probe => name_probed(target),
            Some((_, name)) if !entry.service_prefix.is_empty() => {
                format!("{} {}", entry.service_prefix, normalize_service(name))
            }
            Some((_, name)) if is_from_pod => normalize_service(workload_of_pod(name)),
            Some((_, name)) => normalize_service(workload_of_job(name)),
        };
        Self {
            service,
            origin: origin.map(Label::from).unwrap_or_default(),
            is_from_pod,
            instance: instance.map(Label::from).unwrap_or_default(),
        }
    }

    /// The labels that a series shares with its counterparts on other instances.
    pub fn keep_lasting(&self, entry: &Entry, labels: &Labels, roles: &Roles) -> Labels {
        let mut lasting = labels.clone();
        lasting.retain(|label, value| {
            let is_instance = is_instance_label(label)
                || roles.list_labels(LabelRole::Ephemeral).any(|name| is_named(label, name))
                || entry.merge.iter().any(|name| is_named(label, name))
                || label == self.origin.name
                || label == self.instance.name
                || self.is_from_pod && LabelRole::PodPlacement.includes(label)
                || self.is_from_pod && value == self.instance.value;
            !is_instance
        });
        lasting
    }
}

/// The host of a probed URL. An address keeps its port, which is all that tells its services apart.
fn name_probed(target: &str) -> String {
    let rest = target.split_once("://").map_or(target, |(_, rest)| rest);
    let authority = rest.split(['/', '?']).next().unwrap_or(rest);
    let host = authority.rsplit('@').next().unwrap_or(authority);
    if is_address(host) { host.to_lowercase() } else { normalize_service(host) }
}

/// Whether it is a URL, an IP address or the local host, rather than a name that people know.
pub(in crate::changes) fn is_address(name: &str) -> bool {
    name.contains("://")
        || name.split(':').next() == Some("localhost")
        || name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        || name.parse::<SocketAddr>().is_ok()
}

/// The label that names another service than the scraped pod's, and its value. OpenTelemetry writes
/// `unknown_service` for a program that was given no name.
fn find_relayed_service<'a>(
    labels: &'a Labels,
    pod: Option<(&str, &str)>,
) -> Option<(&'a str, &'a str)> {
    let (label, name) = find_first(labels, RELAYED_SERVICE_LABELS)?;
    let is_own = pod
        .is_some_and(|(_, pod)| normalize_service(workload_of_pod(pod)) == normalize_service(name));
    if is_own || name.starts_with("unknown_service") { None } else { Some((label, name)) }
}

/// The job of a series whose scrape kept the labels that a collector gave it, and added the collector's
/// pod. OpenTelemetry writes a job as `namespace/name`, but so does a pod monitor. So the pod must be a
/// collector's, or the instance the UUID that an SDK generates.
fn find_kept_job<'a>(labels: &'a Labels, pod: Option<(&str, &str)>) -> Option<(&'a str, &'a str)> {
    let (_, pod) = pod?;
    let (label, job) = find_first(labels, ["job"])?;
    let is_uuid = |text: &String| text.split('-').map(str::len).eq([8, 4, 4, 4, 12]);
    let is_kept = labels.get("instance").is_some_and(is_uuid)
        || is_collector(pod) && job.contains('/') && !is_collector(job);
    let is_own = normalize_service(workload_of_pod(pod)) == normalize_service(job);
    if is_kept && !is_own && !job.contains("unknown_service") { Some((label, job)) } else { None }
}

fn is_collector(name: &str) -> bool {
    ["collector", "otel", "opentelemetry"]
        .iter()
        .any(|word| name.split(['-', '/']).any(|part| part == *word))
}

/// Whether a workload is named after the service, as a Helm release names `prod-mail` after `mail`.
pub(in crate::changes) fn is_named_after(workload: &str, service: &str) -> bool {
    format!("-{workload}-").contains(&format!("-{service}-")) && !is_collector(workload)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::fetch::labels::parse_labels;
    use crate::changes::interpret::catalog::Catalog;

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
            ("sent_total", "service_name=mail pod=collector-0", "mail"),
            ("sent_total", "exported_job=prod/mail pod=collector-0", "mail"),
            ("sent_total", "service_name=unknown_service:java pod=mail-0", "mail"),
            ("sent_total", "service=mail-metrics pod=mail-0", "mail"),
            ("kube_pod_container_info", "job=state service_name=state pod=mail-0", "mail"),
            ("kube_pod_status_ready", "pod=state-0 exported_pod=mail-0", "mail"),
            ("probe_success", "job=blackbox instance=https://ada@Mail.example/a", "mail.example"),
            ("probe_success", "job=blackbox instance=http://mail.prod.svc:80/", "mail"),
            ("probe_success", "job=blackbox instance=http://10.0.0.5:81/", "10.0.0.5:81"),
            ("sent_total", "job=spring application=mail", "mail"),
            ("sent_total", "", UNNAMED),
        ] {
            let labels = parse_labels(labels);
            let metric = Catalog::built_in().unwrap().describe(metric, None);
            let identity = Identity::of(metric.find_entry(&labels), &labels, &Roles::default());
            assert_eq!(identity.service, service);
        }
    }
}
