//! Finds the incident's Kafka cluster among those of its environment.
//!
//! The scope's members cannot select it, because a client's brokers often run in another namespace.
//! Nor can the alert's job, because the controllers and the exporter often have jobs of their own. The
//! other clusters are therefore listed and left out.
//!
//! For example, the jobs `mail` and `logs` have brokers, and an alert has `job="mail"`. The filter
//! `job!~"logs|logs-exporter"` keeps `mail-exporter` too. If nothing says which cluster is meant, all
//! of them stay, and the analyses ask for a filter.

use crate::changes::{Marker, Reporter, ScopeFinder};
use evidence::telemetry::spellings::GroupExporter;
use evidence::telemetry::{LabelRole, can_name_place, is_place_label};
use ledger::rules::scope::{Extent, KafkaCluster, Scope};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Broker,
    /// Each cluster has exactly one.
    ActiveController,
    Exporter,
}

type Process = Reporter<Kind>;

const MARKERS: [Marker<Kind>; 3] = [
    Marker {
        kind: Kind::Broker,
        measurement: "kafka.server:type=ReplicaManager,name=LeaderCount",
        must_be_positive: false,
    },
    Marker {
        kind: Kind::ActiveController,
        measurement: "kafka.controller:type=KafkaController,name=ActiveControllerCount",
        must_be_positive: true,
    },
    Marker {
        kind: Kind::Exporter,
        measurement: GroupExporter::STANDARD.members,
        must_be_positive: false,
    },
];

/// `None` if the environment shows no Kafka under a known naming scheme.
pub(crate) fn find_cluster(finder: &mut ScopeFinder<'_>) -> Option<KafkaCluster> {
    // A team's label filter may name its cluster, or select only the clients.
    let mut cluster = KafkaCluster::default();
    cluster.label_filter.clone_from(&finder.scope.label_filter);
    let mut processes = finder.list_reporters(&MARKERS, &cluster.label_filter);
    let has_brokers = processes.iter().any(|process| process.kind == Kind::Broker);
    if !has_brokers && !cluster.label_filter.is_empty() {
        cluster.label_filter.clear();
        processes = finder.list_reporters(&MARKERS, "");
    }
    let scope = &finder.scope;
    let other_stages = &scope.contents.as_ref()?.other_stages;
    let choice = Choice { scope, alert: &finder.search.labels, processes, cluster };
    (!choice.processes.is_empty()).then(|| choice.narrow(other_stages))
}

struct Choice<'a> {
    scope: &'a Scope,
    alert: &'a BTreeMap<String, String>,
    /// The processes that the cluster's filter selects so far.
    processes: Vec<Process>,
    cluster: KafkaCluster,
}

impl Choice<'_> {
    /// Tries the most reliable labels first.
    fn narrow(mut self, other_stages: &BTreeSet<String>) -> KafkaCluster {
        let (scope, alert) = (self.scope, self.alert);
        let locating = [scope.namespace_label(), "job"];
        self.exclude(scope.namespace_label(), other_stages);
        for place in &scope.places {
            self.select(&place.label, &place.list_values().collect::<Vec<_>>(), place.is_required);
        }
        for (label, value) in alert {
            let names_cluster = LabelRole::KafkaCluster.includes(label) || is_place_label(label);
            if names_cluster && !locating.contains(&label.as_str()) {
                self.select(label, &[value], false);
            }
        }
        for label in locating {
            self.exclude_other_clusters(label);
        }
        for (label, value) in alert {
            if self.divides_clusters(label, value) {
                self.select(label, &[value], false);
            }
        }
        self.exclude_other_exporters();
        if self.list(Kind::ActiveController).count() <= 1 {
            for Process { part, .. } in self.processes {
                if !part.name().is_empty() && !self.cluster.parts.contains(&part) {
                    self.cluster.parts.push(part);
                }
            }
        }
        self.cluster
    }

    fn list(&self, kind: Kind) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(move |process| process.kind == kind)
    }

    fn list_values(&self, kind: Kind, label: &str) -> BTreeSet<String> {
        self.list(kind).map(|process| process.read(label).to_owned()).collect()
    }

    fn has_value(&self, label: &str, value: &str) -> bool {
        self.processes.iter().any(|process| process.read(label) == value)
    }

    /// Whether a label of unknown meaning tells clusters apart, and not the brokers of each.
    fn divides_clusters(&self, label: &str, value: &str) -> bool {
        let is_own = |process: &&Process| process.read(label) == value;
        (can_name_place(label) || label != "job" && LabelRole::Service.includes(label))
            && !LabelRole::Broker.includes(label)
            && self.list_values(Kind::ActiveController, label).len() > 1
            && self.list(Kind::ActiveController).filter(is_own).count() == 1
            && self.list(Kind::Broker).filter(is_own).count() > 1
    }

    /// A process without the label stays, unless another of its kind has a wanted value.
    fn select(&mut self, label: &str, wanted: &[&str], is_required: bool) {
        let is_used = wanted.iter().any(|value| self.has_value(label, value));
        if !is_used || self.cluster.selected.contains_key(label) {
            return;
        }
        let has_unlabelled_neighbour = MARKERS.iter().any(|marker| {
            let values = self.list_values(marker.kind, label);
            wanted.iter().any(|value| values.contains(*value)) && values.contains("")
        });
        let mut values: BTreeSet<_> = wanted.iter().map(|value| (*value).to_owned()).collect();
        values.extend((!is_required && !has_unlabelled_neighbour).then(String::new));
        self.processes.retain(|process| values.contains(process.read(label)));
        self.cluster.selected.insert(label.to_owned(), values);
    }

    fn exclude(&mut self, label: &str, values: &BTreeSet<String>) {
        for process in self.processes.extract_if(.., |process| values.contains(process.read(label)))
        {
            let excluded = self.cluster.excluded.entry(label.to_owned()).or_default();
            excluded.insert(process.read(label).to_owned());
        }
    }

    /// Keeps the namespace or job that the alert names, or else the only one in the scope.
    fn exclude_other_clusters(&mut self, label: &str) {
        let clusters = self.list_values(Kind::Broker, label);
        // The brokers of a single cluster may be spread over several jobs too.
        if clusters.len() < 2 || self.list(Kind::ActiveController).count() == 1 {
            return;
        }
        let cluster_of = |process: &Process| find_namesake(process.read(label), &clusters);
        let inside = (self.processes.iter()).filter(|process| {
            self.scope.extent == Extent::Members && self.scope.contains(&process.part)
        });
        let inside: BTreeSet<_> = inside.filter_map(cluster_of).collect();
        let alerting = self.alert.get(label).filter(|value| self.has_value(label, value));
        let named = alerting.and_then(|value| find_namesake(value, &clusters));
        let Some(own) = named.or(inside.first().copied().filter(|_| inside.len() == 1)) else {
            return;
        };
        // An exporter may serve every cluster, but a controller cannot.
        let is_foreign = |process: &&Process| {
            cluster_of(process).map_or(process.kind != Kind::Exporter, |cluster| cluster != own)
        };
        let foreign = self.processes.iter().filter(is_foreign);
        let values = foreign.map(|process| process.read(label).to_owned()).collect();
        self.exclude(label, &values);
    }

    /// An alert about lag names its exporter, even if no broker is scraped.
    fn exclude_other_exporters(&mut self) {
        let mut jobs = self.list_values(Kind::Exporter, "job");
        if self.alert.get("job").is_some_and(|own| jobs.remove(own)) {
            self.exclude("job", &(&jobs - &self.list_values(Kind::Broker, "job")));
        }
    }
}

/// The one cluster after which a job or a namespace is named, as `mail-exporter` is after `mail-brokers`.
fn find_namesake<'a>(name: &str, clusters: &'a BTreeSet<String>) -> Option<&'a String> {
    const SEPARATORS: [char; 3] = ['-', '_', '/'];
    let measure_likeness = |cluster: &&String| {
        let is_shared = |word: &&str| name.split(SEPARATORS).any(|own| own == *word);
        let shared = cluster.split(SEPARATORS).filter(is_shared).count();
        let is_contained = shared == cluster.split(SEPARATORS).count();
        (*cluster == name, shared, is_contained)
    };
    let best = clusters.iter().max_by_key(measure_likeness)?;
    let equals = clusters.iter().filter(|other| measure_likeness(other) == measure_likeness(&best));
    (equals.count() == 1).then_some(best)
}

#[cfg(test)]
mod tests {
    use super::Kind::{ActiveController, Broker, Exporter};
    use super::*;
    use crate::changes::parse_labels;
    use ledger::rules::scope::Member;

    fn build_cluster(labels: &str) -> Vec<(Kind, &str)> {
        vec![(Broker, labels), (Broker, labels), (ActiveController, labels)]
    }

    fn choose(all: &[Vec<(Kind, &str)>], alert: &str, namespaces: &[&str]) -> String {
        let alert = parse_labels(alert);
        let mut scope = Scope::of_labels(&alert);
        for namespace in namespaces {
            scope.add_member(Member::new(Some(namespace), None));
        }
        let to_process = |&(kind, labels): &(Kind, &str)| {
            let labels = parse_labels(labels);
            let part = Member::new(labels.get("namespace").map(String::as_str), None);
            Process { kind, labels, part }
        };
        let processes = all.iter().flatten().map(to_process).collect();
        let choice =
            Choice { scope: &scope, alert: &alert, processes, cluster: KafkaCluster::default() };
        choice.narrow(&["mq-staging".to_owned()].into()).write_matchers()
    }

    #[test]
    fn a_job_keeps_the_controllers_and_the_exporter_that_are_named_after_it() {
        let all = [
            vec![(Broker, "job=mail-brokers"), (ActiveController, "job=mail-controllers")],
            vec![(Exporter, "job=mail-exporter"), (Exporter, "job=logs-exporter")],
            build_cluster("job=logs"),
        ];
        for alert in ["job=mail-brokers", "job=mail-exporter"] {
            assert_eq!(choose(&all, alert, &[]), r#"job!~"logs|logs-exporter""#);
        }
        assert_eq!(choose(&all, "job=mail-client", &[]), "");
    }

    #[test]
    fn one_cluster_is_never_divided() {
        let all = [build_cluster("job=old pool=a"), vec![(Broker, "job=new pool=b")]];
        assert_eq!(choose(&all, "job=old pool=a", &[]), "");
    }

    #[test]
    fn a_client_keeps_its_brokers_in_another_namespace() {
        let all = ["namespace=mq", "namespace=mq-staging", "namespace=logs"].map(build_cluster);
        assert_eq!(choose(&all[..2], "namespace=books", &["books"]), r#"namespace!~"mq-staging""#);
        assert_eq!(
            choose(&all, "namespace=books", &["books", "mq"]),
            r#"namespace!~"logs|mq-staging""#
        );
    }

    #[test]
    fn any_label_with_its_own_controller_names_a_cluster() {
        let all = ["fleet=a rack=x", "fleet=b rack=y"].map(build_cluster);
        assert_eq!(choose(&all, "fleet=a rack=x", &[]), r#"fleet=~"a|""#);
    }

    #[test]
    fn a_neighbour_without_the_label_is_left_out() {
        let all = [build_cluster("cluster=a"), vec![(Exporter, "cluster=a"), (Exporter, "")]];
        assert_eq!(choose(&all, "cluster=a", &[]), r#"cluster="a""#);
    }
}
