//! Names the services and machines in a scope, by which its log lines and traces are selected.

use super::ScopeFinder;
use super::target_list::{Target, is_observer};
use crate::changes::fetch::promql::{join_matchers, select};
use crate::changes::fetch::series::Series;
use crate::changes::interpret::kubernetes::{
    NAMESPACE_LABEL, match_kubernetes_metrics, respell_namespace,
};
use evidence::query::promql::quote;
use evidence::telemetry::{POD_SUFFIX, normalize_service, parse_ip, shorten_instance};
use ledger::rules::scope::{Contents, Extent, Link, Member, match_values};
use std::collections::BTreeSet;

/// The lists must fit into one event, and into a search of the logs.
const MAX_NAMES: usize = 150;
/// More names would make every query of the scan too long.
const MAX_EXCLUDED_WORKLOADS: usize = 30;

impl ScopeFinder<'_> {
    pub(super) fn measure_contents(&mut self) {
        let mut contents = self.scope.contents.clone().unwrap_or_default();
        contents.service_values = self.list_service_values();
        if !contents.service_values.is_empty() {
            contents.backend_filter =
                join_matchers(&contents.backend_filter, &self.exclude_other_workloads());
        }
        for names in list_name_sets(&mut contents) {
            names.clear();
        }
        if self.scope.is_narrow() && self.scope.extent != Extent::Undecided {
            self.scope.contents = Some(contents.clone());
            self.name_services_and_hosts(&mut contents);
            contents.clients =
                &self.list_clients_of_alerting().into_iter().collect::<BTreeSet<_>>()
                    - &contents.services;
            contents.services.extend(contents.clients.iter().cloned());
            contents.nodes = self.list_nodes();
        }
        for names in list_name_sets(&mut contents) {
            names.remove("");
            self.is_incomplete |= names.len() > MAX_NAMES;
            *names = std::mem::take(names).into_iter().take(MAX_NAMES).collect();
        }
        contents.is_incomplete = self.is_incomplete;
        contents.is_outdated = false;
        self.scope.contents = Some(contents);
    }

    /// The target list only approximates these, because the kubelet's series lie in other namespaces than its own.
    fn list_service_values(&mut self) -> BTreeSet<String> {
        let mut whole = self.scope.members.clone();
        whole.retain(|member| member.service.is_none());
        if whole.is_empty() || whole.len() == self.scope.members.len() {
            return BTreeSet::new();
        }
        let label = self.target_list.service_label.clone();
        let filter = self.select_members(&whole);
        let mut text = format!("count by ({label}) ({{{filter}}})");
        if self.target_list.namespace_label != NAMESPACE_LABEL {
            let own = join_matchers(&match_kubernetes_metrics(), &respell_namespace(&filter));
            text = format!("{text} or count by ({label}) ({{{own}}})");
        }
        if let Some(all) = self.query_any_metric(&text) {
            let read = |series: &Series| series.labels.get(&label).cloned().unwrap_or_default();
            return all.iter().map(read).collect();
        }
        let parts = self.target_list.targets.iter().map(|target| &target.part);
        let reports_inside =
            |part: &&Member| is_observer(part) || whole.iter().any(|member| member.contains(part));
        parts.filter(reports_inside).filter_map(|part| part.service.clone()).collect()
    }

    /// The jobs of the kubelet and kube-state-metrics come with a whole namespace. They also report on
    /// the neighbours of a single service, such as the other teams' databases.
    fn exclude_other_workloads(&self) -> String {
        let (mut own, mut others) = (BTreeSet::new(), BTreeSet::new());
        for Target { part, workload, .. } in &self.target_list.targets {
            if self.scope.members.iter().any(|member| member.namespace == part.namespace) {
                let side = if self.scope.contains(part) { &mut own } else { &mut others };
                side.extend(workload.as_deref());
            }
        }
        // `db` would take the pods of `db-2` with it.
        others.retain(|other| own.iter().all(|name| !name.starts_with(other)));
        if others.is_empty() {
            return String::new();
        }
        let names = others
            .into_iter()
            .take(MAX_EXCLUDED_WORKLOADS)
            .map(regex::escape)
            .collect::<Vec<_>>()
            .join("|")
            .replace("\\-", "-");
        let (pods, names) = (quote(&format!("({names}){POD_SUFFIX}")), quote(&names));
        format!("pod!~{pods}, deployment!~{names}, statefulset!~{names}")
    }

    fn name_services_and_hosts(&mut self, contents: &mut Contents) {
        // Only the source can apply a team's own matchers.
        let selected = (!self.scope.label_filter.is_empty())
            .then(|| self.query_values("instance", &select("up", &self.scope.write_matchers())));
        let mut jobs = BTreeSet::new();
        for Target { labels, part, names, .. } in &self.target_list.targets {
            let instance = labels.get("instance").map_or("", String::as_str);
            if self.scope.contains(part)
                && selected.as_ref().is_none_or(|all| all.contains(instance))
            {
                contents.services.extend(names.iter().cloned());
                if part.namespace.is_none() {
                    contents.hosts.extend(name_host(instance));
                    jobs.extend(part.service.as_deref());
                }
            }
        }
        // A team may name a service that only writes logs.
        let named = self.scope.members.iter().filter_map(|member| member.service.as_deref());
        contents.services.extend(named.map(normalize_service));
        if !jobs.is_empty() {
            let everywhere = select("up", &match_values(&self.target_list.service_label, jobs));
            let instances = self.query_values("instance", &everywhere);
            let hosts = instances.iter().filter_map(|instance| name_host(instance));
            contents.other_hosts = hosts.filter(|host| !contents.hosts.contains(host)).collect();
        }
    }

    /// When a queue or a database has the alert, the logs and deploys of its clients belong to the
    /// incident. The other clients of one that is merely called do not.
    fn list_clients_of_alerting(&mut self) -> Vec<String> {
        let mut alerting = self.scope.members.clone();
        alerting.retain(|member| member.link == Some(Link::HasAlert));
        if alerting.is_empty() && self.scope.extent == Extent::Members {
            return Vec::new();
        }
        let calls = self.list_clients_in(&self.select_members(&alerting));
        let name_client = |written: &str| match self.target_list.resolve(written, &[]) {
            Some(client) => Some(normalize_service(client.name())),
            None => parse_ip(written).is_none().then(|| normalize_service(written)),
        };
        calls.iter().filter_map(|call| name_client(&call.caller)).collect()
    }

    fn list_nodes(&mut self) -> BTreeSet<String> {
        let namespaces = self.scope.members.iter().filter_map(|member| member.namespace.as_deref());
        let namespaces: Vec<_> = namespaces.collect();
        if namespaces.is_empty() {
            return BTreeSet::new();
        }
        let matchers = join_matchers(
            &self.scope.write_environment(),
            &match_values(NAMESPACE_LABEL, namespaces),
        );
        self.query_values("node", &select("kube_pod_info", &matchers))
    }
}

fn list_name_sets(contents: &mut Contents) -> [&mut BTreeSet<String>; 5] {
    [
        &mut contents.services,
        &mut contents.clients,
        &mut contents.hosts,
        &mut contents.other_hosts,
        &mut contents.nodes,
    ]
}

/// `None` for a probed URL.
fn name_host(instance: &str) -> Option<String> {
    (!instance.contains('/')).then(|| shorten_instance(instance).to_owned())
}
