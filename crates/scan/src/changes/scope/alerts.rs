//! Tells from its labels alone whether an alert lies in a scope, or would share one with another alert.
//!
//! Lists of alerts and incidents are too long to measure a scope for each entry. They use the part that
//! a scope starts with, and so know nothing of calls.

use super::target_list::list_namespace_hints;
use super::{MAX_SERVICES_OF_TEAM, MAX_TARGETS_READ_WHOLE};
use crate::changes::fetch::labels::{Labels, find_first};
use analysis::framework::places::find_stage;
use evidence::telemetry::{
    LabelRole, PRODUCTION, Roles, is_place_label, list_reported_services, normalize_service,
    shorten_instance, suggests_place, workload_of_pod,
};
use ledger::rules::scope::{Extent, Member, Scope};
use std::collections::{BTreeMap, BTreeSet};

/// These report on the workloads of every team, so their names tie no alerts together.
const SHARED_NAMES: [&str; 5] =
    ["kube-state-metrics", "kubelet", "cadvisor", "localhost", "127.0.0.1"];

/// Where the labels of an alert say that it fired.
pub struct AlertLocation<'a> {
    labels: &'a Labels,
    places: BTreeMap<&'a str, &'a str>,
    namespace: Option<&'a str>,
    service: Option<&'a str>,
    /// Its services in normalized form, and its machine if it has no namespace.
    names: BTreeSet<String>,
    /// The stage that its namespace is named after, unless that is production.
    stage: Option<&'static str>,
    reach: Reach<'a>,
}

/// What a scope that started from the alert would select.
#[derive(Clone, PartialEq, Eq)]
enum Reach<'a> {
    Environment,
    /// Only the targets that have these labels of places.
    Labelled(BTreeMap<&'a str, &'a str>),
    Namespace,
    Services,
}

/// One service of one environment. Alerts that name none have equal keys.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ServiceKey<'a> {
    places: &'a BTreeMap<&'a str, &'a str>,
    namespace: Option<&'a str>,
    service: Option<&'a str>,
}

impl<'a> AlertLocation<'a> {
    /// Locates an alert on a source that is read whole.
    pub fn read(labels: &'a Labels, roles: &Roles) -> Self {
        let find = |role| find_first(labels, roles.list_labels(role)).map(|(_, value)| value);
        let namespace = list_namespace_hints(labels).next().or(find(LabelRole::Namespace));
        // Many teams call their container `app`.
        let naming = roles.list_labels(LabelRole::Workload).filter(|label| *label != "container");
        let mut values = naming.filter_map(|label| labels.get(label).map(String::as_str));
        let service = values.find(|name| !SHARED_NAMES.contains(name));
        let mut names: Vec<_> = service.into_iter().chain(list_reported_services(labels)).collect();
        names.extend(find(LabelRole::Pod).map(workload_of_pod));
        if namespace.is_none() {
            let machines = ["instance", "node"].into_iter().filter_map(|label| labels.get(label));
            names.extend(
                machines.filter(|name| !name.contains('/')).map(|name| shorten_instance(name)),
            );
        }
        names.retain(|name| !SHARED_NAMES.contains(name));
        let names = names.into_iter().map(normalize_service).collect();
        let is_place = |label: &str| is_place_label(label) || roles.names_place(label);
        let places = list_pairs(labels).filter(|(label, _)| is_place(label)).collect();
        let stage = namespace.and_then(parse_other_stage);
        Self { labels, places, namespace, service, names, stage, reach: Reach::Environment }
    }

    /// Locates alerts on a source of any size. `targets` counts its targets by place, namespace and service.
    pub fn read_all(
        alerts: impl IntoIterator<Item = &'a Labels>,
        roles: &Roles,
        targets: &BTreeMap<Labels, usize>,
    ) -> Vec<Self> {
        let mut reaches = BTreeMap::new();
        let locate = |labels: &'a Labels| {
            let mut alert = Self::read(labels, roles);
            let reach = reaches.entry((alert.places.clone(), alert.namespace));
            alert.reach = reach.or_insert_with(|| alert.measure_reach(targets)).clone();
            if alert.reach != Reach::Environment {
                let likely =
                    list_pairs(labels).filter(|(label, value)| suggests_place(label, value));
                alert.places.extend(likely);
                alert.look_behind_reporter();
            }
            alert
        };
        alerts.into_iter().map(locate).collect()
    }

    /// On a large source, one proxy or exporter reports on the services of many teams.
    fn look_behind_reporter(&mut self) {
        self.service = list_reported_services(self.labels).next().or(self.service);
    }

    fn measure_reach(&self, targets: &BTreeMap<Labels, usize>) -> Reach<'a> {
        let mut jobs: Vec<_> = targets.keys().filter(|job| self.allows(job)).collect();
        let is_small = |jobs: &[&Labels]| {
            jobs.iter().filter_map(|job| targets.get(*job)).sum::<usize>() <= MAX_TARGETS_READ_WHOLE
        };
        if is_small(&jobs) {
            return Reach::Environment;
        }
        if let Some(namespace) = self.namespace {
            jobs.retain(|job| {
                LabelRole::Namespace
                    .find(|label| job.get(label))
                    .is_some_and(|own| own == namespace)
            });
            return if jobs.len() <= MAX_SERVICES_OF_TEAM {
                Reach::Namespace
            } else {
                Reach::Services
            };
        }
        let mut required = self.places.clone();
        required.retain(|label, _| jobs.iter().any(|job| job.contains_key(*label)));
        jobs.retain(|job| required.keys().all(|label| job.contains_key(*label)));
        if is_small(&jobs) { Reach::Labelled(required) } else { Reach::Services }
    }

    pub fn identify_service(&self) -> ServiceKey<'_> {
        ServiceKey { places: &self.places, namespace: self.namespace, service: self.service }
    }

    /// The labels and values of its places, and then its namespace.
    pub fn list_places(&self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let places = self.places.iter().map(|(label, value)| (*label, *value));
        places.chain(self.namespace.map(|namespace| ("namespace", namespace)))
    }

    /// The first of [those](Self::list_places) that names another stage than production.
    pub fn find_other_stage(&self) -> Option<(&'a str, &'a str)> {
        self.list_places().find(|(_, value)| parse_other_stage(value).is_some())
    }

    /// Whether the alert names no namespace, service or machine.
    pub fn is_unknown(&self) -> bool {
        self.namespace.is_none() && self.names.is_empty()
    }

    fn allows(&self, other: &Labels) -> bool {
        self.places.iter().all(|(label, own)| other.get(*label).is_none_or(|value| value == own))
    }

    /// Whether neither alert names another place than the other does.
    pub fn shares_environment(&self, other: &Self) -> bool {
        self.allows(other.labels) && other.allows(self.labels)
    }

    pub fn shares_scope(&self, other: &Self) -> bool {
        let shares_part = match &self.reach {
            Reach::Environment | Reach::Labelled(_) if self.reach == other.reach => true,
            _ if self.namespace != other.namespace => false,
            Reach::Namespace => true,
            _ if self.names.is_empty() && other.names.is_empty() => {
                self.labels.get("alertname") == other.labels.get("alertname")
            }
            _ => !self.names.is_disjoint(&other.names),
        };
        shares_part && self.stage == other.stage && self.shares_environment(other)
    }

    /// Whether the alert names another place or stage than the scope.
    pub fn contradicts(&self, scope: &Scope) -> bool {
        let is_of_other_stage = (scope.contents.as_ref().zip(self.namespace))
            .is_some_and(|(contents, namespace)| contents.other_stages.contains(namespace));
        is_of_other_stage && !scope.contains(&Member::new(self.namespace, None))
            || (scope.places.iter())
                .any(|place| self.labels.get(&place.label).is_some_and(|own| !place.has_value(own)))
    }

    /// Whether the alert names something that a [narrow](Scope::is_narrow) scope selects.
    pub fn names_part_of(&self, scope: &Scope) -> bool {
        let names_member = |member: &Member| match &member.service {
            None => member.namespace.as_deref() == self.namespace,
            Some(service) => {
                self.namespace.is_none_or(|own| member.namespace.as_deref() == Some(own))
                    && self.names.contains(&normalize_service(service))
            }
        };
        let names_content = scope.contents.iter().any(|contents| {
            let lists = [&contents.services, &contents.hosts, &contents.nodes];
            lists.iter().any(|names| !names.is_disjoint(&self.names))
        });
        if scope.extent == Extent::Members {
            // Another namespace may have a service of the same name.
            return scope.members.iter().any(names_member)
                || self.namespace.is_none() && names_content;
        }
        let mut required = scope.places.iter().filter(|place| place.is_required);
        names_content
            || scope.label_filter.is_empty()
                && required.all(|place| self.labels.contains_key(&place.label))
    }
}

fn parse_other_stage(name: &str) -> Option<&'static str> {
    find_stage(name).filter(|stage| *stage != PRODUCTION)
}

fn list_pairs(labels: &Labels) -> impl Iterator<Item = (&str, &str)> {
    labels.iter().map(|(label, value)| (label.as_str(), value.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::fetch::labels::parse_labels;

    #[test]
    fn on_a_large_source_alerts_share_a_team_a_service_or_a_small_environment() {
        let crowded = (0..60).map(|job| format!("namespace=default job=j{job}"));
        let jobs = crowded.chain(["namespace=books job=a", "env=lab job=b"].map(str::to_owned));
        let targets = jobs.map(|job| (parse_labels(&job), 3)).collect();
        for (first, second, expected) in [
            ("namespace=books job=a", "namespace=books job=b", true),
            ("namespace=books job=a", "namespace=edge exported_namespace=books", true),
            ("namespace=books job=a", "namespace=mail job=a", false),
            ("namespace=books tier=prod", "namespace=books tier=qa", false),
            ("namespace=default job=j1", "namespace=default job=kubelet pod=j1-0", true),
            (
                "namespace=default job=kubelet pod=j2-0",
                "namespace=default job=kubelet pod=j1-0",
                false,
            ),
            ("env=lab job=a", "env=lab job=b", true),
            ("env=lab job=a", "namespace=books job=a", false),
            ("job=a instance=db-1:80", "job=node instance=db-1:9100", true),
            ("alertname=A", "alertname=B", false),
        ] {
            let alerts = [first, second].map(parse_labels);
            let located = AlertLocation::read_all(&alerts, &Roles::default(), &targets);
            assert_eq!(located[0].shares_scope(&located[1]), expected, "{first} and {second}");
            assert_eq!(located[1].shares_scope(&located[0]), expected, "{second} and {first}");
        }
    }
}
