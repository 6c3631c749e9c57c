//! Adapts the queries of a check to the metric names that a source has.

use super::{Check, Playbook};
use evidence::query::promql;
use evidence::telemetry::LabelRole;
use ledger::model::linked_runs::PlaybookCheck;
use regex::{Captures, Regex};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// Endings that exporters append to a metric name.
const SUFFIXES: [&str; 3] = ["", "_total", "_value"];
/// Monitoring systems export generic names such as `http_requests_total` about themselves.
const MONITORING_PREFIXES: [&str; 17] = [
    "alertmanager_",
    "alloy_",
    "cortex_",
    "grafana_",
    "loki_",
    "mimir_",
    "otelcol_",
    "prometheus_",
    "promhttp_",
    "pushgateway_",
    "tempo_",
    "thanos_",
    "vm_",
    "vmagent_",
    "vmalert_",
    "vminsert_",
    "vmselect_",
];

/// A string literal, or an identifier and the brace that may follow it.
#[expect(clippy::expect_used, reason = "the pattern is constant")]
static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#""(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|([A-Za-z_:][A-Za-z0-9_:]*)(\s*\{)?"#)
        .expect("a valid pattern")
});

/// The query that was sent for a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckQuery<'a> {
    pub expression: &'a str,
    pub playbook: &'a str,
    pub check: &'a str,
    /// The label matchers that were added to every selector.
    pub matchers: &'a str,
}

impl<'a> CheckQuery<'a> {
    pub fn new(check: &'a PlaybookCheck, expression: &'a str) -> Self {
        let PlaybookCheck { playbook, check, matchers, .. } = check;
        Self { expression, playbook, check, matchers }
    }
}

pub(super) fn expand_variables(query: &str) -> String {
    let [broker, cluster] =
        [LabelRole::PlaybookBroker, LabelRole::PlaybookCluster].map(|role| role.names().join(", "));
    query.trim().replace("$broker", &broker).replace("$cluster", &cluster)
}

/// A regular expression that covers every metric name the playbooks can use.
pub fn metric_pattern(playbooks: &[&Playbook]) -> String {
    let names =
        playbooks.iter().flat_map(|playbook| &playbook.checks).flat_map(Check::metric_names);
    let stems: BTreeSet<String> =
        names.map(|name| name.split_inclusive('_').take(2).collect()).collect();
    format!("(?i:.*({}).*)", stems.into_iter().collect::<Vec<_>>().join("|"))
}

impl Check {
    fn metric_names(&self) -> Vec<String> {
        self.queries
            .iter()
            .flat_map(|query| promql::metric_names(&expand_variables(query)))
            .collect()
    }

    /// Combines the queries whose metrics are all `available`; `None` if there is no such query.
    pub(crate) fn resolve(&self, available: &[String], matchers: &str) -> Option<String> {
        let mut variants = Vec::new();
        for query in self.queries.iter().map(|query| expand_variables(query)) {
            let spellings = find_spellings(&promql::metric_names(&query), available);
            variants.extend(spellings.iter().map(|names| rewrite(&query, names, matchers)));
        }
        variants.dedup();
        combine(&variants)
    }

    /// Combines all queries with their metric names as written.
    pub(super) fn default_expression(&self) -> Option<String> {
        combine(&self.queries.iter().map(|query| expand_variables(query)).collect::<Vec<_>>())
    }
}

fn combine(variants: &[String]) -> Option<String> {
    match variants {
        [] => None,
        [only] => Some(only.clone()),
        several => Some(format!("({})", several.join(")\nor ("))),
    }
}

/// Maps the metric names in a query to those in a source.
type Spelling<'a> = BTreeMap<String, &'a str>;

/// Returns one spelling for each name prefix under which all `wanted` metrics exist.
fn find_spellings<'a>(wanted: &[String], available: &'a [String]) -> Vec<Spelling<'a>> {
    let mut by_prefix: BTreeMap<String, Spelling<'a>> = BTreeMap::new();
    for name in wanted {
        for actual in available {
            if let Some(prefix) = find_prefix(name, actual) {
                by_prefix.entry(prefix).or_default().entry(name.clone()).or_insert(actual.as_str());
            }
        }
    }
    let is_complete =
        |spelling: &Spelling<'_>| wanted.iter().all(|name| spelling.contains_key(name));
    by_prefix.into_values().filter(is_complete).collect()
}

fn find_prefix(wanted: &str, actual: &str) -> Option<String> {
    // Some JMX exporter rules put "total" in the middle of a name.
    let [wanted, actual] =
        [wanted, actual].map(|name| name.to_ascii_lowercase().replace("_total_", "_"));
    let prefix = SUFFIXES.iter().find_map(|end| actual.strip_suffix(end)?.strip_suffix(&wanted))?;
    if MONITORING_PREFIXES.iter().any(|own| prefix.starts_with(own)) {
        return None;
    }
    // With a prefix, a one-word name such as `up` is a different metric.
    (prefix.is_empty() || (prefix.ends_with('_') && wanted.contains('_')))
        .then(|| prefix.to_owned())
}

fn rewrite(query: &str, names: &Spelling<'_>, matchers: &str) -> String {
    let matchers = matchers.trim_end_matches([',', ' ']);
    let replace = |token: &Captures<'_>| {
        let Some(name) = token.get(1).and_then(|name| names.get(name.as_str())) else {
            return token.get(0).map_or("", |whole| whole.as_str()).to_owned();
        };
        match (token.get(2), matchers) {
            (None, "") => (*name).to_owned(),
            (None, _) => format!("{name}{{{matchers}}}"),
            (Some(_), "") => format!("{name}{{"),
            (Some(_), _) => format!("{name}{{{matchers},"),
        }
    };
    TOKEN.replace_all(query, replace).into_owned()
}
