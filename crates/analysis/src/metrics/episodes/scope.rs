//! Selects the series of the workload and cluster for which a rule fired.
//!
//! A fix often replaces a pod, and a fault often moves to a sibling. A pod therefore stands for its
//! workload, and the labels that change with it select nothing.

use evidence::query::promql::{parse, quote, selectors};
use evidence::reading::Series;
use evidence::telemetry::{LabelRole, POD_SUFFIX, is_place_label, workload_of_pod};
use ledger::rules::episodes::LabelValues;
use promql_parser::label::{MatchOp, Matcher};
use std::collections::BTreeSet;

/// A label with more values than this says little about the workload, and would fill the query.
const MAX_VALUES: usize = 20;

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
    let before = Scope::new(known).list_patterns();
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
    Scope::new(known).list_patterns() != before
}

/// The labels that select a workload.
pub(super) struct Scope(LabelValues);

impl Scope {
    pub fn new(labels: &LabelValues) -> Self {
        let has_pod = labels.keys().any(|name| LabelRole::Pod.includes(name));
        let changes_with_pod = |name: &str| {
            !LabelRole::Pod.includes(name)
                && (name == "reason" || LabelRole::Ephemeral.includes(name))
        };
        let mut labels = labels.clone();
        labels.retain(|name, values| !(values.is_empty() || has_pod && changes_with_pod(name)));
        Self(labels)
    }

    /// The scope of those labels that are among `names`.
    pub fn of_names(labels: &LabelValues, names: &[String]) -> Self {
        let mut labels = labels.clone();
        labels.retain(|name, _| names.contains(name));
        Self::new(&labels)
    }

    pub fn list_names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// How many different hosts, queues or the like the series are of. Pods come and go, and count as one.
    pub fn count_subjects(&self, all: &[&Series]) -> usize {
        let identify = |series: &&Series| {
            Vec::from_iter(
                series.labels.iter().filter(|(name, _)| self.0.contains_key(name)).cloned(),
            )
        };
        let has_pod = self.list_names().any(|name| LabelRole::Pod.includes(name));
        if has_pod { 1 } else { BTreeSet::from_iter(all.iter().map(identify)).len() }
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
            _ => match_pattern(name, &write_pattern(name, values)),
        };
        self.0.iter().filter_map(to_matcher).collect()
    }

    /// These also select a series without the label, since Prometheus adds its external labels only
    /// to what it sends.
    pub fn list_lenient_matchers(&self) -> Vec<Matcher> {
        let to_matcher = |(name, values): (&String, _)| {
            match_pattern(name, &format!("{}|", write_pattern(name, values)))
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
    Vec::from_iter(BTreeSet::from_iter(names).into_iter().map(write)).join(", ")
}

pub(super) fn write_selector(metric: &str, matchers: &[Matcher]) -> String {
    format!("{metric}{{{}}}", Vec::from_iter(matchers.iter().map(Matcher::to_string)).join(","))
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
    Vec::from_iter(BTreeSet::from_iter(values.iter().map(write))).join("|")
}

/// A dot matches itself, and is left alone so that a redaction still finds a host's name.
fn escape(value: &str) -> String {
    let mut escaped = String::new();
    for letter in value.chars() {
        escaped.extend(r"\^$|?*+()[]{}".contains(letter).then_some('\\'));
        escaped.push(letter);
    }
    escaped
}

/// Goes through [`parse`], which does not compile the pattern.
fn match_pattern(name: &str, pattern: &str) -> Option<Matcher> {
    let parsed = parse(&format!("metric{{label=~{}}}", quote(pattern))).ok()?;
    let matcher = selectors(&parsed).pop()?.matchers.matchers.pop()?;
    Some(Matcher::new(matcher.op, name, pattern))
}
