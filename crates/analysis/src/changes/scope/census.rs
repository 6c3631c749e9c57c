//! The targets that a source scrapes, and which of them a name or an address stands for.

use super::{ScopeSearch, choose_edges};
use crate::changes::fetch::client::{Client, explain};
use crate::changes::fetch::labels::{Labels, find_first};
use crate::changes::fetch::promql::{is_identifier, select};
use evidence::reading::Reason;
use evidence::telemetry::{
    LabelRole, Roles, normalize_service, shorten_instance, strip_port, workload_of_pod,
};
use ledger::rules::scope::{Member, Place, Scope};
use std::collections::{BTreeMap, BTreeSet};

/// Labels of an alert that name what it is about, when its own labels are those of an exporter or proxy.
pub(super) const SUBJECT_LABELS: [&str; 8] = [
    "exported_service",
    "exported_job",
    "exported_pod",
    "destination_workload",
    "destination_service_name",
    "backend",
    "proxy",
    "consumergroup",
];

pub(super) struct Target {
    pub labels: Labels,
    /// Its service, within its namespace.
    pub part: Member,
    /// The names of its service, in normalized form.
    pub names: BTreeSet<String>,
    /// Its pod, its IP address and its host, with and without the domain.
    pub addresses: BTreeSet<String>,
}

pub(super) struct Census {
    pub targets: Vec<Target>,
    pub namespace_label: String,
    pub service_label: String,
    /// The namespaces of other stages than the alert's. No name or address stands for their targets.
    pub other_stages: BTreeSet<String>,
}

impl Census {
    /// Lists the targets that do not name another environment.
    pub fn take(client: &mut Client<'_>, search: &ScopeSearch) -> Result<Self, Reason> {
        let mut kept = BTreeSet::from_iter(search.roles.list_labels(LabelRole::Namespace));
        kept.extend(search.roles.list_labels(LabelRole::Service));
        kept.extend(search.roles.list_labels(LabelRole::Instance));
        kept.extend(search.labels.keys().map(String::as_str));
        kept.extend(search.scope.places.iter().map(|place| place.label.as_str()));
        kept.retain(|label| is_identifier(label) && !label.starts_with("__"));
        let kept = Vec::from_iter(kept).join(", ");
        let matchers = search.scope.write_environment();
        // A service that pushes its metrics has `target_info` instead of `up`.
        let [scraped, pushed] = ["up", "target_info"].map(|name| select(name, &matchers));
        let text = format!("count by ({kept}) ({scraped} or on (job, instance) {pushed})");
        let Some(all) = client.query_range("", &text, choose_edges(search.windows)) else {
            let reason = client.stopped.clone().or(client.last_failure.clone());
            return Err(reason.unwrap_or_else(|| explain("unexpected", "unexpected response", "")));
        };
        let all = all.into_iter().map(|series| series.labels).collect();
        Ok(Self::new(all, &search.scope, &search.roles))
    }

    /// The labels that an earlier census chose stay, because the scope's members are their values.
    pub fn new(all: Vec<Labels>, scope: &Scope, roles: &Roles) -> Self {
        let count_values = |label: &str| {
            BTreeSet::from_iter(all.iter().filter_map(|labels| labels.get(label))).len()
        };
        let (mut namespace_label, mut service_label) =
            (scope.namespace_label(), scope.service_label());
        if scope.contents.is_none() {
            let spellings = LabelRole::Namespace.names().iter().copied().rev();
            namespace_label = spellings.max_by_key(|label| count_values(label)).unwrap_or_default();
            // Every series has a job. Another label is taken only where a few jobs scrape everything.
            let jobs = count_values(service_label);
            let mut others = roles.list_labels(LabelRole::Service);
            let finer = others.find(|label| count_values(label) > 2 * jobs);
            // The jobs that a team has declared stay jobs.
            let mut declared = scope.members.iter().filter_map(|member| member.service.as_ref());
            let has_jobs = declared.any(|name| {
                let has_value =
                    |label: &str| all.iter().any(|labels| labels.get(label) == Some(name));
                has_value(service_label) && !finer.is_some_and(has_value)
            });
            service_label = finer.filter(|_| !has_jobs).unwrap_or(service_label);
        }
        let mut census = Self {
            targets: Vec::new(),
            namespace_label: namespace_label.to_owned(),
            service_label: service_label.to_owned(),
            other_stages: BTreeSet::new(),
        };
        census.targets = all.into_iter().map(|labels| census.read_target(labels, roles)).collect();
        census
    }

    fn read_target(&self, labels: Labels, roles: &Roles) -> Target {
        let pod = find_first(&labels, roles.list_labels(LabelRole::Pod)).map(|(_, pod)| pod);
        let services = (roles.list_labels(LabelRole::Service))
            .filter(|label| *label != "job" || self.service_label == "job")
            .filter_map(|label| labels.get(label).map(String::as_str));
        let names = services.chain(pod.map(workload_of_pod)).map(normalize_service).collect();
        let hosts = labels.get("instance").map(|host| [strip_port(host), shorten_instance(host)]);
        let addresses = hosts.into_iter().flatten().chain(pod).map(str::to_lowercase).collect();
        Target { part: self.locate(&labels), names, addresses, labels }
    }

    /// The namespace and the service that the labels of a series give.
    pub fn locate(&self, labels: &Labels) -> Member {
        let read = |label: &String| labels.get(label).map(String::as_str);
        Member::new(read(&self.namespace_label), read(&self.service_label))
    }

    /// The labels that [`Self::locate`] needs, for a `by` clause.
    pub fn write_locating_labels(&self) -> String {
        format!("{}, {}", self.namespace_label, self.service_label)
    }

    pub fn keep_within(&mut self, places: &[Place]) {
        self.targets.retain(|target| {
            places.iter().all(|place| match target.labels.get(&place.label) {
                Some(value) => *value == place.value,
                None => !place.is_required,
            })
        });
    }

    pub fn has_label(&self, label: &str, value: &str) -> bool {
        self.targets.iter().any(|target| target.labels.get(label).is_some_and(|own| own == value))
    }

    pub fn is_of_own_stage(&self, part: &Member) -> bool {
        part.namespace.as_ref().is_none_or(|namespace| !self.other_stages.contains(namespace))
    }

    /// The targets of the alert's stage that have a namespace or a service.
    pub fn list_own_stage(&self) -> impl Iterator<Item = &Target> {
        let is_usable = |part: &Member| self.is_of_own_stage(part) && !part.name().is_empty();
        self.targets.iter().filter(move |target| is_usable(&target.part))
    }

    pub fn list_in<'a>(&'a self, member: &'a Member) -> impl Iterator<Item = &'a Target> {
        self.targets.iter().filter(move |target| member.contains(&target.part))
    }

    pub fn list_namespaces(&self) -> BTreeSet<String> {
        self.targets.iter().filter_map(|target| target.part.namespace.clone()).collect()
    }

    /// The whole namespace of a service if it has at most `max_services`, or else the service alone.
    pub fn widen(&self, part: &Member, max_services: usize) -> Member {
        let whole = Member::new(part.namespace.as_deref(), None);
        let services = BTreeSet::from_iter(self.list_in(&whole).map(|target| &target.part.service));
        let is_small = services.len() <= max_services;
        if part.namespace.is_some() && is_small { whole } else { part.clone() }
    }

    /// The namespaces and services that the labels of an alert name.
    pub fn list_named(&self, labels: &Labels, max_services: usize) -> Vec<Member> {
        let mut namespaces = Vec::from_iter(list_namespace_hints(labels));
        namespaces.extend(LabelRole::Namespace.find(|label| labels.get(label)).map(String::as_str));
        let resolve = |label: &&str| self.resolve(labels.get(*label)?, &namespaces);
        let own_labels = LabelRole::Workload.names().iter().chain(LabelRole::Instance.names());
        let mut services = Vec::from_iter(own_labels.filter_map(resolve));
        // An alert about a pod also has the job of kube-state-metrics, which runs somewhere else.
        services.retain(|part| {
            namespaces.is_empty()
                || part.namespace.as_deref().is_some_and(|own| namespaces.contains(&own))
        });
        services.extend(SUBJECT_LABELS.iter().filter_map(resolve));

        let mut named = Vec::from_iter(services.iter().map(|part| self.widen(part, max_services)));
        let has_namespaces = self.targets.iter().any(|target| target.part.namespace.is_some());
        for namespace in namespaces.into_iter().filter(|_| has_namespaces) {
            if named.iter().all(|member| member.namespace.as_deref() != Some(namespace)) {
                named.push(Member::new(Some(namespace), None));
            }
        }
        named
    }

    /// The service that has this name or address. A name that several namespaces have stands for the
    /// one in the first of the `likely` namespaces, or else for none.
    pub fn resolve(&self, written: &str, likely: &[&str]) -> Option<&Member> {
        let host = strip_port(written.rsplit('/').next()?).to_lowercase();
        let name = normalize_service(&host);
        let mut dns_parts = host.split('.');
        let (dns_service, dns_namespace) = (dns_parts.next()?, dns_parts.next());
        let find = |fits: &dyn Fn(&Target) -> bool| {
            choose_service(self.list_own_stage().filter(|target| fits(target)), likely)
        };
        let has_dns_name = |target: &Target| {
            dns_namespace.is_some()
                && target.part.namespace.as_deref() == dns_namespace
                && target.names.contains(dns_service)
        };
        find(&has_dns_name)
            .or_else(|| find(&|target| target.part.service.as_deref() == Some(written)))
            .or_else(|| find(&|target| target.names.contains(&name)))
            .or_else(|| find(&|target| target.addresses.contains(&host) && !target.is_machine()))
    }
}

impl Target {
    /// Whether it describes a machine. Such a job covers the machines of every team.
    fn is_machine(&self) -> bool {
        ["node", "nodes", "windows", "kubelet", "cadvisor"]
            .into_iter()
            .any(|name| self.names.contains(name))
    }
}

/// The namespaces that a series names besides its own, as in `destination_workload_namespace`.
pub(super) fn list_namespace_hints(labels: &Labels) -> impl Iterator<Item = &str> {
    let hints = labels.iter().filter(|(label, _)| is_namespace_hint(label));
    hints.map(|(_, value)| value.as_str())
}

pub(super) fn is_namespace_hint(label: &str) -> bool {
    label.ends_with("_namespace")
        && ["exported_", "destination_", "dst_"].iter().any(|prefix| label.starts_with(prefix))
}

fn choose_service<'a>(
    targets: impl Iterator<Item = &'a Target>,
    likely: &[&str],
) -> Option<&'a Member> {
    let mut by_namespace = BTreeMap::new();
    for target in targets {
        by_namespace.entry(target.part.namespace.clone()).or_insert(&target.part);
    }
    let preferred = likely.iter().find_map(|name| by_namespace.get(&Some((*name).to_owned())));
    preferred.or(by_namespace.values().next().filter(|_| by_namespace.len() == 1)).copied()
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::changes::fetch::labels::parse_labels;

    pub fn take_census(targets: &[&str]) -> Census {
        let all = targets.iter().map(|labels| parse_labels(labels)).collect();
        Census::new(all, &Scope::default(), &Roles::default())
    }

    const TARGETS: [&str; 6] = [
        "namespace=books job=api instance=10.0.0.1:80 pod=api-0",
        "namespace=books job=cart instance=10.0.0.2:80 pod=cart-0",
        "namespace=mail job=api instance=10.0.0.3:80 pod=api-0",
        "namespace=monitoring job=kube-state-metrics instance=10.0.0.4:80",
        "job=node instance=db-1.example:9100",
        "job=postgres instance=db-1.example:9187",
    ];

    #[test]
    fn a_name_stands_for_one_service_or_for_none() {
        let census = take_census(&TARGETS);
        let mail = Member::new(Some("mail"), Some("api"));
        assert_eq!(census.resolve("api", &[]), None);
        assert_eq!(census.resolve("api", &["mail"]), Some(&mail));
        assert_eq!(census.resolve("api.mail.svc.cluster.local:80", &["books"]), Some(&mail));
        assert_eq!(census.resolve("10.0.0.3", &["books"]), Some(&mail));
        assert_eq!(census.resolve("db-1:5432", &[]), Some(&Member::new(None, Some("postgres"))));
        assert_eq!(census.resolve("api.example.com", &["books"]), None);
    }

    #[test]
    fn an_alert_names_its_namespace_and_not_that_of_its_exporter() {
        let census = take_census(&TARGETS);
        let alert = parse_labels("namespace=books job=kube-state-metrics pod=cart-0");
        assert_eq!(census.list_named(&alert, 2), [Member::new(Some("books"), None)]);
        assert_eq!(census.list_named(&alert, 1), [Member::new(Some("books"), Some("cart"))]);
        assert_eq!(census.list_named(&parse_labels("severity=page"), 2), []);
    }
}
