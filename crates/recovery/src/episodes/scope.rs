//! Selects the series of the workload and cluster for which a rule fired.
//!
//! A fix often replaces a pod, and a fault often moves to a sibling. A pod therefore stands for its
//! workload, and the labels that change with it select nothing. There are two exceptions:
//!
//! - The pod of a DaemonSet stands for its node, where its successor runs too.
//! - A pod that reports on several hosts is only their exporter.

use evidence::query::pattern::escape_pattern;
use evidence::query::promql::{parse, quote, selectors};
use evidence::reading::Series;
use evidence::telemetry::{LabelRole, POD_SUFFIX, is_place_label, workload_of_pod};
use ledger::rules::episodes::{AlertRule, LabelValues};
use promql_parser::label::{MatchOp, Matcher};
use std::collections::BTreeSet;

/// A label with more values than this says little about the workload, and would fill the query.
const MAX_VALUES: usize = 20;
/// Kubernetes names the pod of a DaemonSet with a dash and five characters, and without a hash.
const DAEMON_SUFFIX_CHARS: usize = 6;

/// The labels that tell a rule from those with the same name, and from itself in other clusters.
pub fn identify_rule(labels: &[(String, String)]) -> BTreeSet<(String, String)> {
    let identifies = |name: &str| ["alertname", "severity"].contains(&name) || is_place_label(name);
    labels.iter().filter(|(name, _)| identifies(name)).cloned().collect()
}

/// Adds the labels of one more alert. Returns whether they select anything new.
pub fn add_labels(known: &mut LabelValues, labels: &[(String, String)]) -> bool {
    if known.is_empty() {
        known.extend(labels.iter().map(|(name, value)| (name.clone(), [value.clone()].into())));
        return true;
    }
    let before = WorkloadSelector::new(known).list_patterns();
    for (name, values) in known.iter_mut().filter(|(_, values)| !values.is_empty()) {
        let own = labels.iter().find(|(other, _)| other == name);
        let value = own.map_or("", |(_, value)| value);
        // Two pods are enough to show that the rule has no single one as its subject.
        if values.len() == 1 || !is_among(name, value, values) {
            values.insert(value.to_owned());
        }
        if values.len() > MAX_VALUES {
            values.clear();
        }
    }
    WorkloadSelector::new(known).list_patterns() != before
}

/// Whether the rule's labels select other series than they did `before`, by its own query.
pub fn widens_rule(rule: &AlertRule, before: &LabelValues) -> bool {
    let Some(query) = &rule.query else { return false };
    let list = |labels: &LabelValues| {
        WorkloadSelector::of_names(labels, &query.own_labels).list_patterns()
    };
    list(&rule.labels) != list(before)
}

/// Whether a label of the `own` series names only its exporter. That is so if one workload reports
/// `all` series of the rule, and the pod does so for several hosts.
pub fn is_exporter_label(name: &str, own: &Series, all: &[&Series]) -> bool {
    let Some((pod_label, pod)) = own.labels.iter().find(|(name, _)| LabelRole::Pod.includes(name))
    else {
        return false;
    };
    let varies = |label: &str| {
        let of_pod = all.iter().filter(|series| series.label(pod_label) == Some(pod));
        let values = of_pod.filter_map(|series| series.label(label));
        // One pod can have several ports.
        values.map(remove_port).collect::<BTreeSet<_>>().len() > 1
    };
    let is_of_workload = |series: &&Series| {
        series.label(pod_label).map(workload_of_pod) == Some(workload_of_pod(pod))
    };
    LabelRole::Ephemeral.includes(name)
        && !varies(name)
        && own.labels.iter().any(|(label, _)| names_host(label) && varies(label))
        && all.iter().all(is_of_workload)
}

fn names_host(label: &str) -> bool {
    label == "node" || LabelRole::Instance.includes(label) && !LabelRole::Pod.includes(label)
}

fn remove_port(address: &str) -> &str {
    let split = address.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok());
    split.map_or(address, |(host, _)| host)
}

/// The labels that select a workload.
pub(super) struct WorkloadSelector(LabelValues);

impl WorkloadSelector {
    pub fn new(labels: &LabelValues) -> Self {
        let has_pod = labels.keys().any(|name| LabelRole::Pod.includes(name));
        let is_on_own_node = list_pods(labels).next().is_some()
            && list_pods(labels)
                .all(|pod| workload_of_pod(pod).len() + DAEMON_SUFFIX_CHARS == pod.len());
        let changes_with_pod = |name: &str| {
            !(LabelRole::Pod.includes(name) || is_on_own_node && names_host(name))
                && (name == "reason" || LabelRole::Ephemeral.includes(name))
        };
        let mut labels = labels.clone();
        labels.retain(|name, values| !(values.is_empty() || has_pod && changes_with_pod(name)));
        Self(labels)
    }

    /// The scope of those labels that are among `names`.
    pub(crate) fn of_names(labels: &LabelValues, names: &[String]) -> Self {
        let mut labels = labels.clone();
        labels.retain(|name, _| names.contains(name));
        Self::new(&labels)
    }

    /// The scope of the source's record of the alerts. If their subject is a host, the pod that
    /// reported on it selects nothing.
    pub(crate) fn of_alerts(labels: &LabelValues, own_names: &[String]) -> Self {
        let mut labels = labels.clone();
        if Self::of_names(&labels, own_names).has_host() {
            labels
                .retain(|name, _| own_names.contains(name) || !LabelRole::Ephemeral.includes(name));
        }
        Self::new(&labels)
    }

    fn has_host(&self) -> bool {
        self.list_names().any(names_host)
    }

    /// Whether it selects pods for which no alert has fired.
    pub fn includes_siblings(&self) -> bool {
        list_pods(&self.0).any(|pod| workload_of_pod(pod) != pod) && !self.has_host()
    }

    /// A matcher that leaves out the other pods among `all`. They were there when the alert fired, so
    /// they cannot stand in for its own pod, as a newer one can.
    pub(crate) fn exclude_siblings(&self, all: &[&Series]) -> Option<Matcher> {
        let (name, own) = self.0.iter().find(|(name, _)| LabelRole::Pod.includes(name))?;
        let pods: BTreeSet<_> = all.iter().filter_map(|series| series.label(name)).collect();
        let (alerting, siblings): (Vec<&str>, Vec<&str>) =
            pods.into_iter().partition(|pod| own.contains(*pod));
        exclude_values(name, &siblings).filter(|_| !alerting.is_empty() && !self.has_host())
    }

    pub fn list_names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// How many different hosts, queues or the like the series are of. Pods come and go, and count as one.
    pub(crate) fn count_subjects(&self, all: &[&Series]) -> usize {
        let identify = |series: &&Series| {
            let is_own = |name: &str| self.0.contains_key(name) && !LabelRole::Pod.includes(name);
            series.labels.iter().filter(|(name, _)| is_own(name)).cloned().collect::<Vec<_>>()
        };
        let has_pod = self.list_names().any(|name| LabelRole::Pod.includes(name));
        if has_pod && !self.has_host() {
            1
        } else {
            all.iter().map(identify).collect::<BTreeSet<_>>().len()
        }
    }

    /// Whether none of the labels of a series contradicts the scope.
    pub fn allows(&self, labels: &[(String, String)]) -> bool {
        (labels.iter())
            .all(|(name, value)| self.0.get(name).is_none_or(|known| is_among(name, value, known)))
    }

    pub fn list_matchers(&self) -> Vec<Matcher> {
        let to_matcher = |(name, values): (&String, &BTreeSet<String>)| match values.first() {
            Some(only) if values.len() == 1 && find_workload(name, only).is_none() => {
                Some(Matcher::new(MatchOp::Equal, name, only))
            }
            _ => match_pattern(name, "=~", &write_pattern(name, values)),
        };
        self.0.iter().filter_map(to_matcher).collect()
    }

    /// These also select a series without the label, since Prometheus adds its external labels only
    /// to what it sends.
    pub(crate) fn list_lenient_matchers(&self) -> Vec<Matcher> {
        let to_matcher = |(name, values): (&String, _)| {
            match_pattern(name, "=~", &format!("{}|", write_pattern(name, values)))
        };
        self.0.iter().filter_map(to_matcher).collect()
    }

    fn list_patterns(&self) -> Vec<String> {
        self.0.iter().map(|(name, values)| write_pattern(name, values)).collect()
    }
}

/// Writes names for a clause such as `by`. Since Prometheus 3, a name can need quotes.
pub(super) fn write_names<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    let write = |name: &str| {
        let is_plain = name.starts_with(|letter: char| !letter.is_ascii_digit())
            && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
        if is_plain { name.to_owned() } else { quote(name) }
    };
    names.into_iter().collect::<BTreeSet<_>>().into_iter().map(write).collect::<Vec<_>>().join(", ")
}

pub(super) fn write_selector(metric: &str, matchers: &[Matcher]) -> String {
    format!("{metric}{{{}}}", matchers.iter().map(Matcher::to_string).collect::<Vec<_>>().join(","))
}

/// `None` without values, or with more than a query should list.
pub(super) fn exclude_values(name: &str, values: &[&str]) -> Option<Matcher> {
    let is_listable = (1..=MAX_VALUES).contains(&values.len());
    let patterns =
        is_listable.then(|| values.iter().map(|value| escape(value)).collect::<Vec<_>>())?;
    match_pattern(name, "!~", &patterns.join("|"))
}

fn list_pods(labels: &LabelValues) -> impl Iterator<Item = &str> {
    let of_pods = labels.iter().filter(|(name, _)| LabelRole::Pod.includes(name));
    of_pods.flat_map(|(_, values)| values).map(String::as_str)
}

/// `None` unless the label names a pod with a generated suffix.
fn find_workload<'a>(name: &str, value: &'a str) -> Option<&'a str> {
    Some(workload_of_pod(value)).filter(|found| LabelRole::Pod.includes(name) && *found != value)
}

fn is_among(name: &str, value: &str, known: &BTreeSet<String>) -> bool {
    let workload = find_workload(name, value);
    known.contains(value)
        || workload.is_some() && known.iter().any(|other| find_workload(name, other) == workload)
}

fn write_pattern(name: &str, values: &BTreeSet<String>) -> String {
    let write = |value: &String| match find_workload(name, value) {
        Some(workload) => escape(workload) + POD_SUFFIX,
        None => escape(value),
    };
    values.iter().map(write).collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>().join("|")
}

/// A dot matches itself, and is left alone so that a redaction still finds a host's name.
fn escape(value: &str) -> String {
    escape_pattern(value).replace(r"\.", ".")
}

/// Goes through [`parse`], which does not compile the pattern.
fn match_pattern(name: &str, operator: &str, pattern: &str) -> Option<Matcher> {
    let parsed = parse(&format!("metric{{label{operator}{}}}", quote(pattern))).ok()?;
    let matcher = selectors(&parsed).pop()?.matchers.matchers.pop()?;
    Some(Matcher::new(matcher.op, name, pattern))
}
