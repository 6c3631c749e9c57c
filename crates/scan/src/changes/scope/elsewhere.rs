//! Counts the changes and alerts outside a scope, so that a person can decide where else to look.
//!
//! A scan's search for changes reads hours of every series. These counts read only the latest sample of
//! each process and workload, so they miss a change that neither starts a process nor edits a Deployment.

use super::fellow_clients::count_added_connections;
use super::{MAX_SERVICES_OF_TEAM, ScopeFinder};
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::{join_matchers, select};
use evidence::telemetry::{LabelRole, normalize_service};
use evidence::time::Micros;
use ledger::rules::scope::{Extent, Member};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// A change can precede its harm, so the counts begin this long before the window.
const LEAD_IN_SECS: i64 = 900;

/// A namespace or service that could be added to a scope.
#[derive(Clone, Debug)]
pub struct Neighbour {
    /// Its link is `None` unless it shares a database or a queue with the scope.
    pub member: Member,
    pub targets: usize,
    /// Whether it belongs to staging or the like. Nothing is counted there.
    pub is_of_other_stage: bool,
    /// The counts run from this time to the end of the window.
    pub since: Micros,
    /// The services that were deployed, scaled or restarted. `None` if they could not be read.
    pub changed: Option<BTreeSet<String>>,
    /// The rules that began to fire, and still do. `None` if they could not be read.
    pub alerts: Option<BTreeSet<String>>,
}

/// A change or an alert.
struct Occurrence {
    part: Member,
    name: String,
}

impl ScopeFinder<'_> {
    pub(super) fn list_neighbours(&mut self) -> Vec<Neighbour> {
        let since = self.search.windows.incident.start.plus_secs(-LEAD_IN_SECS);
        let mut neighbours = self.group_targets_outside(since);
        if neighbours.iter().all(|neighbour| neighbour.is_of_other_stage) {
            return neighbours;
        }
        if self.scope.extent == Extent::Members {
            self.link_fellow_clients(&mut neighbours);
        }
        let (mut changes, mut alerts) = (self.list_changes(since), self.list_alerts(since));
        for neighbour in neighbours.iter_mut().filter(|neighbour| !neighbour.is_of_other_stage) {
            // A client precedes its namespace, so nothing is counted for both.
            let take_own = |all: &mut Vec<Occurrence>| {
                let own = all.extract_if(.., |one| neighbour.member.contains(&one.part));
                own.map(|one| one.name).collect::<BTreeSet<_>>()
            };
            neighbour.changed = changes.as_mut().map(take_own);
            neighbour.alerts = alerts.as_mut().map(take_own);
        }
        neighbours.sort_by_key(
            |Neighbour { member, is_of_other_stage, changed, alerts, .. }| {
                let count: usize = changed.iter().chain(alerts).map(BTreeSet::len).sum();
                let added = count_added_connections(member);
                (*is_of_other_stage, member.link.is_none(), Reverse(added), Reverse(count))
            },
        );
        neighbours
    }

    /// A team's namespace is one neighbour. Every other service is a neighbour of its own.
    fn group_targets_outside(&self, since: Micros) -> Vec<Neighbour> {
        let mut namespaces: BTreeMap<Option<&str>, BTreeMap<Option<&str>, usize>> = BTreeMap::new();
        for part in self.target_list.targets.iter().map(|target| &target.part) {
            if !self.scope.contains(part) && !part.name().is_empty() {
                let services = namespaces.entry(part.namespace.as_deref()).or_default();
                *services.entry(part.service.as_deref()).or_default() += 1;
            }
        }
        let mut neighbours = Vec::new();
        for (namespace, mut services) in namespaces {
            if namespace.is_some() && services.len() <= MAX_SERVICES_OF_TEAM {
                services = [(None, services.values().sum())].into();
            }
            for (service, targets) in services {
                let member = Member::new(namespace, service);
                let is_of_other_stage = !self.target_list.is_of_own_stage(&member);
                neighbours.push(Neighbour {
                    member,
                    targets,
                    is_of_other_stage,
                    since,
                    changed: None,
                    alerts: None,
                });
            }
        }
        neighbours
    }

    /// A client becomes a neighbour of its own, because the rest of its team has no tie to the incident.
    fn link_fellow_clients(&mut self, neighbours: &mut Vec<Neighbour>) {
        for client in self.list_fellow_clients() {
            let targets = self.target_list.list_in(&client).count();
            let Some(team) = neighbours.iter_mut().find(|one| one.member.contains(&client)) else {
                continue;
            };
            if team.targets == targets {
                team.member.link = client.link;
            } else {
                let own = Neighbour { member: client, targets, ..team.clone() };
                neighbours.insert(0, own);
            }
        }
    }

    fn list_changes(&mut self, since: Micros) -> Option<Vec<Occurrence>> {
        let (environment, by) =
            (self.scope.write_environment(), self.target_list.write_locating_labels());
        let starts = select("process_start_time_seconds", &environment);
        let generations = select("kube_deployment_status_observed_generation", &environment);
        let (end, since) = (self.search.windows.incident.end.secs(), since.secs());
        let edited = format!("{generations} > {generations} offset {}s", end - since);
        let text = format!(
            "count by ({by}) ({starts} > {since}) or count by (namespace, deployment) ({edited})"
        );
        self.query_occurrences(&text, |labels, part| {
            normalize_service(
                part.service.as_ref().or(labels.get("deployment")).map_or("", String::as_str),
            )
        })
    }

    fn list_alerts(&mut self, since: Micros) -> Option<Vec<Occurrence>> {
        let matchers = join_matchers("alertstate=\"firing\"", &self.scope.write_environment());
        let firing = select("ALERTS", &matchers);
        let secs = self.search.windows.incident.end.secs() - since.secs();
        let by = format!(
            "alertname, {}, {}",
            self.target_list.namespace_label,
            LabelRole::Service.names().join(", ")
        );
        let text = format!("count by ({by}) ({firing} unless {firing} offset {secs}s)");
        self.query_occurrences(&text, |labels, _| {
            labels.get("alertname").cloned().unwrap_or_default()
        })
    }

    fn query_occurrences(
        &mut self,
        text: &str,
        name: fn(&Labels, &Member) -> String,
    ) -> Option<Vec<Occurrence>> {
        let mut occurrences = Vec::new();
        for series in
            self.client.query_instant("", text, self.search.windows.incident.end.secs())?
        {
            let labels = &series.labels;
            // No namespace is small enough to stand for its service here.
            let part = self.target_list.list_named(labels, 0).into_iter().next();
            if let Some(part) = part.filter(|part| !self.scope.contains(part)) {
                occurrences.push(Occurrence { name: name(labels, &part), part });
            }
        }
        Some(occurrences)
    }
}
