//! The targets that a source scrapes, and which of them a name or an address stands for.

use super::{ScopeSearch, choose_edges};
use crate::changes::fetch::client::{Client, Request, explain};
use crate::changes::fetch::labels::{Labels, find_first};
use crate::changes::fetch::promql::{is_identifier, join_matchers, select};
use analysis::framework::places::find_stage;
use evidence::reading::Reason;
use evidence::telemetry::{
    LabelRole, Roles, is_place_label, is_proxy_name, normalize_service, shorten_instance,
    strip_port, suggests_place, workload_of_pod,
};
use ledger::rules::scope::{Member, Place, Scope, match_values};
use std::collections::{BTreeMap, BTreeSet};

/// How the names of the jobs end that report on the machines, pods or addresses of every team. A Helm
/// release puts its own name in front.
const OBSERVER_ENDINGS: [&str; 6] = [
    "kubelet",
    "cadvisor",
    "kube-state-metrics",
    "kubernetes-nodes",
    "prometheus-node",
    "blackbox",
];
/// Other services end in these words too, as `data-node` does.
const OBSERVER_NAMES: [&str; 4] = ["node", "nodes", "windows", "federate"];

pub(super) struct Target {
    pub labels: Labels,
    /// Its service, within its namespace.
    pub part: Member,
    /// What its pod belongs to, if it has one.
    pub workload: Option<String>,
    /// The names of its service, in normalized form.
    pub names: BTreeSet<String>,
    /// Its pod, its IP address and its host, with and without the domain.
    pub addresses: BTreeSet<String>,
}

pub(super) struct TargetList {
    pub targets: Vec<Target>,
    pub namespace_label: String,
    pub service_label: String,
    /// The namespaces of other stages than the alert's. No name or address stands for their targets.
    pub other_stages: BTreeSet<String>,
    /// The series behind the alert, with the labels that locate them. Empty if they are unknown.
    pub rule_series: Vec<Labels>,
}

impl TargetList {
    /// Lists the targets that do not name another environment.
    pub fn take(
        client: &mut Client<'_>,
        search: &ScopeSearch,
        scope: &Scope,
    ) -> Result<Self, Reason> {
        let mut kept: BTreeSet<_> = search.roles.list_labels(LabelRole::Namespace).collect();
        kept.extend(search.roles.list_labels(LabelRole::Service));
        kept.extend(search.roles.list_labels(LabelRole::Instance));
        kept.extend(search.labels.keys().map(String::as_str));
        kept.extend(search.roles.list_labels(LabelRole::AlertPlace));
        kept.extend(search.roles.places.iter().map(String::as_str));
        kept.extend(scope.places.iter().map(|place| place.label.as_str()));
        let mut kept: BTreeSet<_> = kept.into_iter().map(str::to_owned).collect();
        let matchers = scope.write_environment();
        let mut all = query_targets(client, search, &matchers, &kept)?;
        // The label that tells the stages apart may be one that the alert lacks.
        if all.len() > 1 && scope.places.iter().all(|place| find_stage(&place.value).is_none()) {
            let mut further = list_labels(client, search).unwrap_or_default();
            further.retain(|label| suggests_place(label, ""));
            if !further.is_subset(&kept) {
                kept.append(&mut further);
                all = query_targets(client, search, &matchers, &kept)?;
            }
        }
        remove_unselectable_namespaces(client, search, &mut all);
        Ok(Self::new(all, scope, &search.roles))
    }

    /// The labels that an earlier target list chose stay, because the scope's members are their values.
    pub fn new(all: Vec<Labels>, scope: &Scope, roles: &Roles) -> Self {
        let count_values = |label: &str| {
            all.iter().filter_map(|labels| labels.get(label)).collect::<BTreeSet<_>>().len()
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
        let mut target_list = Self {
            targets: Vec::new(),
            namespace_label: namespace_label.to_owned(),
            service_label: service_label.to_owned(),
            other_stages: BTreeSet::new(),
            rule_series: Vec::new(),
        };
        target_list.targets =
            all.into_iter().map(|labels| target_list.read_target(labels, roles)).collect();
        target_list
    }

    fn read_target(&self, labels: Labels, roles: &Roles) -> Target {
        let pod = find_first(&labels, roles.list_labels(LabelRole::Pod)).map(|(_, pod)| pod);
        let services = (roles.list_labels(LabelRole::Service))
            .filter(|label| *label != "job" || self.service_label == "job")
            .filter_map(|label| labels.get(label).map(String::as_str));
        let names = services.chain(pod.map(workload_of_pod)).map(normalize_service).collect();
        let hosts = labels.get("instance").map(|host| [strip_port(host), shorten_instance(host)]);
        let addresses = hosts.into_iter().flatten().chain(pod).map(str::to_lowercase).collect();
        let workload = pod.map(|pod| workload_of_pod(pod).to_owned());
        Target { part: self.locate(&labels), workload, names, addresses, labels }
    }

    /// The namespace and the service that the labels of a series give.
    pub fn locate(&self, labels: &Labels) -> Member {
        let read = |label: &String| labels.get(label).map(String::as_str);
        Member::new(read(&self.namespace_label), read(&self.service_label))
    }

    /// The labels that [`Self::locate`] needs, for a `by` clause.
    pub(crate) fn write_locating_labels(&self) -> String {
        format!("{}, {}", self.namespace_label, self.service_label)
    }

    pub fn keep_within(&mut self, places: &[Place]) {
        self.targets.retain(|target| {
            places.iter().all(|place| match target.labels.get(&place.label) {
                Some(value) => place.has_value(value),
                None => !place.is_required,
            })
        });
    }

    pub fn has_label(&self, label: &str, value: &str) -> bool {
        self.targets.iter().any(|target| target.labels.get(label).is_some_and(|own| own == value))
    }

    pub(crate) fn is_on_targets(&self, label: &str) -> bool {
        self.targets.iter().any(|target| target.labels.contains_key(label))
    }

    pub(crate) fn is_on_rule_series(&self, label: &str) -> bool {
        self.rule_series.iter().any(|series| series.contains_key(label))
    }

    pub(crate) fn is_of_own_stage(&self, part: &Member) -> bool {
        part.namespace.as_ref().is_none_or(|namespace| !self.other_stages.contains(namespace))
    }

    /// The targets of the alert's stage that have a namespace or a service.
    pub(crate) fn list_own_stage(&self) -> impl Iterator<Item = &Target> {
        let is_usable = |part: &Member| self.is_of_own_stage(part) && !part.name().is_empty();
        self.targets.iter().filter(move |target| is_usable(&target.part))
    }

    pub(crate) fn list_in<'a>(&'a self, member: &'a Member) -> impl Iterator<Item = &'a Target> {
        self.targets.iter().filter(move |target| member.contains(&target.part))
    }

    pub(crate) fn list_namespaces(&self) -> BTreeSet<String> {
        self.targets.iter().filter_map(|target| target.part.namespace.clone()).collect()
    }

    /// The whole namespace of a service if it has at most `max_services`, or else the service alone.
    pub fn widen(&self, part: &Member, max_services: usize) -> Member {
        let whole = Member::new(part.namespace.as_deref(), None);
        let services: BTreeSet<_> =
            self.list_in(&whole).map(|target| &target.part.service).collect();
        let is_small = services.len() <= max_services;
        // Some distributions run their ingress among the cluster's own services, where it would pass for
        // one team's proxy, and everything behind it for that team's callees.
        let is_ingress_of_cluster =
            part.namespace.as_deref() == Some("kube-system") && is_proxy_name(part.name());
        if part.namespace.is_some() && is_small && !is_ingress_of_cluster {
            whole
        } else {
            part.clone()
        }
    }

    /// The namespaces and services that the labels of an alert or a series name.
    pub(crate) fn list_named(&self, labels: &Labels, max_services: usize) -> Vec<Member> {
        let mut namespaces: Vec<_> = list_namespace_hints(labels).collect();
        namespaces.extend(LabelRole::Namespace.find(|label| labels.get(label)).map(String::as_str));
        let resolve = |label: &&str| self.resolve(labels.get(*label)?, &namespaces);
        let own_labels = [
            &[self.service_label.as_str()],
            LabelRole::Workload.names(),
            LabelRole::Instance.names(),
        ]
        .concat();
        let mut services: Vec<_> = own_labels.iter().filter_map(resolve).collect();
        // An alert about a pod also has the job of kube-state-metrics, which runs somewhere else.
        services.retain(|part| {
            namespaces.is_empty()
                || part.namespace.as_deref().is_some_and(|own| namespaces.contains(&own))
        });
        // An observer gives the namespace of its subject, whose name another team may use too.
        if !is_observer(&self.locate(labels)) {
            let others = labels.iter().filter(|(label, _)| !own_labels.contains(&label.as_str()));
            services.extend(
                others.filter_map(|(label, value)| self.resolve_subject(label, value, &namespaces)),
            );
        }
        // An alert about a node has the namespace and job of its exporter, where no fault lies.
        let (observers, services): (Vec<&Member>, Vec<&Member>) =
            services.into_iter().partition(|part| is_observer(part));
        namespaces
            .retain(|name| observers.iter().all(|part| part.namespace.as_deref() != Some(*name)));

        let mut named: Vec<_> =
            services.iter().map(|part| self.widen(part, max_services)).collect();
        let has_namespaces = self.targets.iter().any(|target| target.part.namespace.is_some());
        for namespace in namespaces.into_iter().filter(|_| has_namespaces) {
            if named.iter().all(|member| member.namespace.as_deref() != Some(namespace)) {
                named.push(Member::new(Some(namespace), None));
            }
        }
        named
    }

    /// The service that a proxy or an exporter reports on, as in `consumergroup="mailer"`.
    fn resolve_subject(&self, label: &str, value: &str, likely: &[&str]) -> Option<&Member> {
        let has_other_meaning = label == "alertname"
            || LabelRole::Namespace.includes(label)
            || is_namespace_hint(label)
            || is_place_label(label);
        // A label of targets describes the reporter, as the name of its port does.
        if has_other_meaning || self.is_on_targets(label) {
            return None;
        }
        // An address may be that of a machine, and a path may merely end in the name of a service.
        let service = self.resolve_name(value, likely)?;
        (!value.contains('/') || service.name() == value).then_some(service)
    }

    /// The service that has this name or address. A name that several namespaces have stands for the
    /// one in the first of the `likely` namespaces, or else for none.
    pub fn resolve(&self, written: &str, likely: &[&str]) -> Option<&Member> {
        self.resolve_name(written, likely).or_else(|| self.resolve_address(written, likely))
    }

    fn resolve_name(&self, written: &str, likely: &[&str]) -> Option<&Member> {
        let host = strip_port(written.rsplit('/').next()?).to_lowercase();
        let name = normalize_service(&host);
        let mut dns_parts = host.split('.');
        let (dns_service, dns_namespace) = (dns_parts.next()?, dns_parts.next());
        let is_in_cluster = dns_parts.next() == Some("svc");
        let find = |fits: &dyn Fn(&Target) -> bool| {
            let reachable = self.list_own_stage().filter(|target| {
                let namespace = target.part.namespace.as_deref();
                !is_in_cluster || namespace.is_none() || namespace == dns_namespace
            });
            choose_service(reachable.filter(|target| fits(target)), likely)
        };
        let has_dns_name = |target: &Target| {
            dns_namespace.is_some()
                && target.part.namespace.as_deref() == dns_namespace
                && target.names.contains(dns_service)
        };
        find(&has_dns_name)
            .or_else(|| find(&|target| target.part.service.as_deref() == Some(written)))
            .or_else(|| find(&|target| target.names.contains(&name)))
    }

    fn resolve_address(&self, written: &str, likely: &[&str]) -> Option<&Member> {
        let host = strip_port(written.rsplit('/').next()?).to_lowercase();
        let find = |fits: &dyn Fn(&Target) -> bool| {
            choose_service(self.list_own_stage().filter(|target| fits(target)), likely)
        };
        find(&|target| written.contains(':') && target.read("instance") == written).or_else(|| {
            find(&|target| target.addresses.contains(&host) && !is_observer(&target.part))
        })
    }
}

impl Target {
    /// The value is empty if the target lacks the label.
    pub fn read(&self, label: &str) -> &str {
        self.labels.get(label).map_or("", String::as_str)
    }
}

pub(super) fn is_observer(part: &Member) -> bool {
    let name = normalize_service(part.name());
    OBSERVER_NAMES.contains(&name.as_str())
        || OBSERVER_ENDINGS.iter().any(|end| name.ends_with(end))
}

/// The different values that the targets have for the `kept` labels.
pub(super) fn query_targets(
    client: &mut Client<'_>,
    search: &ScopeSearch,
    matchers: &str,
    kept: &BTreeSet<String>,
) -> Result<Vec<Labels>, Reason> {
    let kept = write_grouping(kept.iter().map(String::as_str));
    // A service that pushes its metrics has `target_info` instead of `up`.
    let [scraped, pushed] = ["up", "target_info"].map(|name| select(name, matchers));
    let text = format!("count by ({kept}) ({scraped} or on (job, instance) {pushed})");
    let Some(all) = client.query_range("", &text, choose_edges(search.windows)) else {
        let reason = client.stopped.clone().or(client.last_failure.clone());
        return Err(reason.unwrap_or_else(|| explain("unexpected", "unexpected response", "")));
    };
    Ok(all.into_iter().map(|series| series.labels).collect())
}

/// The labels of a `by` clause, without those that some sources would refuse.
pub(super) fn write_grouping<'a>(labels: impl IntoIterator<Item = &'a str>) -> String {
    let usable = |label: &&str| is_identifier(label) && !label.starts_with("__");
    labels
        .into_iter()
        .collect::<BTreeSet<_>>()
        .into_iter()
        .filter(usable)
        .collect::<Vec<_>>()
        .join(", ")
}

/// The names of all labels of the source. `None` if it does not list them.
pub(super) fn list_labels(
    client: &mut Client<'_>,
    search: &ScopeSearch,
) -> Option<BTreeSet<String>> {
    let edges = choose_edges(search.windows);
    let params = [("start", edges.start), ("end", edges.end)]
        .map(|(name, at)| (name.to_owned(), at.to_string()));
    let request = Request::List { path: "/api/v1/labels", params: params.into() };
    client.fetch(&request).ok()
}

/// Only `target_info` has OpenTelemetry's namespace, unless a team has it copied to every series. It
/// would then select no measurement.
fn remove_unselectable_namespaces(
    client: &mut Client<'_>,
    search: &ScopeSearch,
    all: &mut [Labels],
) {
    const LABEL: &str = "k8s_namespace_name";
    let example = all.iter().find_map(|labels| labels.get(LABEL).and(labels.get("instance")));
    let Some(instance) = example else { return };
    let matchers =
        join_matchers(&match_values("instance", [instance.as_str()]), "__name__!=\"target_info\"");
    let text = format!("count by ({LABEL}) ({{{matchers}}})");
    let groups = client.query_range("", &text, choose_edges(search.windows)).unwrap_or_default();
    if !groups.is_empty() && groups.iter().all(|group| !group.labels.contains_key(LABEL)) {
        for labels in all {
            labels.remove(LABEL);
        }
    }
}

/// The namespaces that a series names besides its own, as in `destination_workload_namespace`.
pub(super) fn list_namespace_hints(labels: &Labels) -> impl Iterator<Item = &str> {
    let hints = labels.iter().filter(|(label, _)| is_namespace_hint(label));
    hints.map(|(_, value)| value.as_str()).filter(|value| *value != "unknown")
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

    pub(crate) fn fetch_target_list(targets: &[&str]) -> TargetList {
        let all = targets.iter().map(|labels| parse_labels(labels)).collect();
        TargetList::new(all, &Scope::default(), &Roles::default())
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
        let target_list = fetch_target_list(&TARGETS);
        let mail = Member::new(Some("mail"), Some("api"));
        assert_eq!(target_list.resolve("api", &[]), None);
        assert_eq!(target_list.resolve("api", &["mail"]), Some(&mail));
        assert_eq!(target_list.resolve("api.mail.svc.cluster.local:80", &["books"]), Some(&mail));
        assert_eq!(target_list.resolve("10.0.0.3", &["books"]), Some(&mail));
        assert_eq!(
            target_list.resolve("db-1:5432", &[]),
            Some(&Member::new(None, Some("postgres")))
        );
        assert_eq!(target_list.resolve("api.example.com", &["books"]), None);
    }

    #[test]
    fn an_alert_names_its_namespace_and_not_that_of_its_exporter() {
        let target_list = fetch_target_list(&TARGETS);
        let alert = parse_labels("namespace=books job=kube-state-metrics pod=cart-0");
        assert_eq!(target_list.list_named(&alert, 2), [Member::new(Some("books"), None)]);
        assert_eq!(target_list.list_named(&alert, 1), [Member::new(Some("books"), Some("cart"))]);
        assert_eq!(target_list.list_named(&parse_labels("severity=page"), 2), []);
    }

    #[test]
    fn any_label_that_targets_lack_may_name_a_service() {
        let target_list = fetch_target_list(&[
            "namespace=books job=cart instance=10.0.0.2:80 endpoint=http",
            "namespace=monitoring job=prometheus",
        ]);
        let list = |labels| target_list.list_named(&parse_labels(labels), 2);
        assert_eq!(list("reader=cart"), [Member::new(Some("books"), None)]);
        for labels in ["endpoint=cart", "node_ip=10.0.0.2", "prometheus=monitoring/prometheus"] {
            assert_eq!(list(labels), [], "{labels}");
        }
    }
}
