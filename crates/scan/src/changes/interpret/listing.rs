//! Finds out which metrics a source has, and how large they are.

use super::catalog::{Catalog, CatalogError, CustomEntries, Meaning, Metric, MetricType, guess};
use super::identity::Identity;
use super::kubernetes::{NAMESPACE_LABEL, is_kubernetes_metric, respell_namespace};
use crate::changes::fetch::client::{Client, Range, Request, TooLarge, explain};
use crate::changes::fetch::labels::{Labels, is_named};
use crate::changes::fetch::promql::{
    WORKLOAD_LABEL, add_workload, join_matchers, join_with_or, select, select_all, tag, write_label,
};
use crate::changes::fetch::series::{Series, round};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reason;
use evidence::telemetry::{LabelRole, Roles};
use evidence::time::Window;
use serde::Deserialize;
use service_types::changes::Windows;
use std::collections::{BTreeMap, BTreeSet};

/// Keeps a list of names well below the longest query.
const MAX_PATTERN_BYTES: usize = 12_000;

pub(in crate::changes) struct Listing {
    pub catalog: Catalog,
    pub names: BTreeSet<String>,
    pub roles: Roles,
    labels: Vec<String>,
    metadata: BTreeMap<String, Vec<Metadata>>,
    /// Some sources accept no pattern for the name of a metric.
    needs_exact_names: bool,
    /// The metrics that name their namespace otherwise than the scan's filter does.
    respelled: BTreeSet<String>,
}

#[derive(Deserialize)]
struct Metadata {
    #[serde(default, rename = "type")]
    kind: String,
}

/// A metric to check, and its number of series.
pub(in crate::changes) type SizedMetric<'a> = (&'a str, usize);

/// A query to apply to many metrics.
pub(in crate::changes) struct BulkQuery<'a> {
    /// What is skipped if a request fails.
    pub subject: &'a str,
    pub matchers: &'a str,
    /// Takes a selector, and must keep the names of the metrics.
    pub wrap: &'a dyn Fn(&str) -> String,
}

/// What a [`BulkQuery`] returned.
#[derive(Default)]
pub(in crate::changes) struct BulkAnswer<'a> {
    pub series: Vec<Series>,
    /// The metrics of the requests that failed.
    pub missed: BTreeSet<&'a str>,
}

impl Listing {
    pub fn load(
        client: &mut Client<'_>,
        windows: Windows,
        roles: Roles,
        custom: &CustomEntries,
    ) -> Result<Self, Reason> {
        let report = |error: &CatalogError| {
            let what = format!("the catalog of instrumentation is invalid: {error}");
            explain("invalid_catalog", &what, "Report this as a bug.")
        };
        let catalog = Catalog::built_in().map_err(report)?.with_custom(custom);
        let mut names = BTreeSet::new();
        for window in [windows.incident, windows.baseline] {
            let request = list_within("/api/v1/label/__name__/values", window);
            names.extend(client.fetch::<Option<Vec<String>>>(&request)?.unwrap_or_default());
        }
        let params = vec![("limit_per_metric".to_owned(), "1".to_owned())];
        let metadata = Request::List { path: "/api/v1/metadata", params };
        let labels = list_within("/api/v1/labels", windows.incident);
        let spec = QuerySpec::promql_instant(select_all(&["scanned_first", "scanned_second"], ""));
        let window = Window { start: windows.incident.end, ..windows.incident };
        let probe = Request::Query(Query { ask: spec, window });
        client.announce([metadata.clone(), labels.clone(), probe.clone()]);
        // Many sources have no metadata.
        let metadata = client.fetch(&metadata);
        let labels = client.fetch(&labels);
        let probe = client.fetch::<serde::de::IgnoredAny>(&probe);
        let labels: Vec<String> = labels.unwrap_or_default();
        let metadata = metadata.unwrap_or_default();
        let catalog = catalog.with_labels(&labels);
        let (needs_exact_names, respelled) = (probe.is_err(), BTreeSet::new());
        Ok(Self { catalog, names, roles, labels, metadata, needs_exact_names, respelled })
    }

    /// Finds the metrics for which [`Self::fit_filter`] must change a scan's `filter`.
    pub(crate) fn find_respelled(
        &mut self,
        client: &mut Client<'_>,
        filter: &str,
        windows: Windows,
    ) {
        if respell_namespace(filter) == filter
            || !self.list_labels().any(|label| label == NAMESPACE_LABEL)
        {
            return;
        }
        let names = self.names.iter().map(String::as_str);
        let names: Vec<_> = names.filter(|name| is_kubernetes_metric(name)).collect();
        // OpenTelemetry's collector has metrics of such names too, with the labels of the targets.
        let unlabelled = join_matchers(filter, &format!("{NAMESPACE_LABEL}=\"\""));
        let count = |selector: &str| format!("count by (__name__) ({selector})");
        let query =
            BulkQuery { subject: "the metrics of Kubernetes", matchers: &unlabelled, wrap: &count };
        let (start, end) = (windows.incident.start.secs(), windows.incident.end.secs());
        let edges = Range { start, end, step: (end - start).max(1) };
        let mut respelled: BTreeSet<_> = names.iter().copied().map(str::to_owned).collect();
        for series in self.query_all(client, &query, &names, edges).series {
            respelled.remove(&series.name);
        }
        self.respelled = respelled;
    }

    /// The scan's `filter`, as it applies to one metric.
    pub fn fit_filter(&self, name: &str, filter: &str) -> String {
        if self.respelled.contains(name) { respell_namespace(filter) } else { filter.to_owned() }
    }

    /// Selects the series of a metric within the scan's `filter`.
    pub fn select(&self, name: &str, filter: &str) -> String {
        select(name, &self.fit_filter(name, filter))
    }

    /// Queries that together apply `wrap` to these metrics. It must keep their names.
    pub(crate) fn write_for_all(
        &self,
        names: &[&str],
        matchers: &str,
        wrap: &dyn Fn(&str) -> String,
    ) -> Vec<String> {
        if self.needs_exact_names {
            let parts = names.iter().map(|name| tag(&wrap(&self.select(name, matchers)), name));
            return join_with_or(&parts.collect::<Vec<_>>());
        }
        let (respelled, others): (Vec<&str>, Vec<&str>) =
            names.iter().partition(|name| self.respelled.contains(**name));
        let (own_filter, mut texts) = (respell_namespace(matchers), Vec::new());
        for (names, filter) in [(others, matchers), (respelled, own_filter.as_str())] {
            for batch in split(names.into_iter().map(|name| (name, 0)), usize::MAX) {
                let names: Vec<_> = batch.iter().map(|(name, _)| *name).collect();
                texts.push(wrap(&select_all(&names, filter)));
            }
        }
        texts
    }

    /// Announces the requests of [`Self::query_all`] for each range.
    pub(crate) fn announce_all(
        &self,
        client: &mut Client<'_>,
        query: &BulkQuery<'_>,
        names: &[&str],
        ranges: [Range; 2],
    ) {
        let mut texts = Vec::new();
        for batch in split(names.iter().map(|name| (*name, 0)), usize::MAX) {
            let names: Vec<&str> = batch.iter().map(|(name, _)| *name).collect();
            texts.extend(self.write_for_all(&names, query.matchers, query.wrap));
        }
        client.announce(
            ranges.iter().flat_map(|range| texts.iter().map(move |text| range.to_request(text))),
        );
    }

    /// A batch that is too large for the source is halved until its parts fit.
    pub fn query_all<'a>(
        &self,
        client: &mut Client<'_>,
        query: &BulkQuery<'_>,
        names: &[&'a str],
        range: Range,
    ) -> BulkAnswer<'a> {
        let mut answer = BulkAnswer::default();
        let mut batches = split(names.iter().map(|name| (*name, 0)), usize::MAX);
        batches.reverse();
        while let Some(mut batch) = batches.pop() {
            let names: Vec<&'a str> = batch.iter().map(|(name, _)| *name).collect();
            let texts = self.write_for_all(&names, query.matchers, query.wrap);
            let send = |text: &String| match names.as_slice() {
                [_] => Ok(client.query_range(query.subject, text, range)),
                _ => client.query_divisible(query.subject, text, range),
            };
            match texts.iter().map(send).collect::<Result<Vec<_>, TooLarge>>() {
                Ok(parts) => {
                    if parts.iter().any(Option::is_none) {
                        answer.missed.extend(names);
                    }
                    answer.series.extend(parts.into_iter().flatten().flatten());
                }
                Err(TooLarge) => {
                    let second_half = batch.split_off(batch.len() / 2);
                    batches.extend([second_half, batch]);
                }
            }
        }
        answer
    }

    /// Finds the gauge of the request rate that belongs to the success ratio `name`, if the source
    /// has such a gauge.
    pub(crate) fn find_request_rate(&self, name: &str) -> Option<&str> {
        let candidates = guess::list_request_rates(name);
        candidates.iter().find_map(|rate| self.names.get(rate)).map(String::as_str)
    }

    pub fn list_labels(&self) -> impl Iterator<Item = &str> {
        self.labels.iter().map(String::as_str)
    }

    pub(crate) fn find_pod_label(&self) -> &str {
        let spell = |name: &str| self.list_labels().find(|label| is_named(label, name));
        self.roles.list_labels(LabelRole::Pod).find_map(spell).unwrap_or("pod")
    }

    /// Aggregates by workload and by these labels, also as the source spells them.
    pub fn group(&self, operator: &str, names: &[&str], expression: &str) -> String {
        let pod = self.find_pod_label();
        let spelled =
            self.list_labels().filter(|label| names.iter().any(|name| is_named(label, name)));
        let labels: BTreeSet<String> =
            names.iter().copied().chain(spelled).map(write_label).collect();
        let labels = labels.into_iter().collect::<Vec<_>>().join(", ");
        format!("{operator} by ({WORKLOAD_LABEL}, {labels}) ({})", add_workload(expression, pod))
    }

    /// The metrics that are read, which include the limits of others.
    pub fn list_measurements(&self) -> Vec<&str> {
        let limits = self.list_limits();
        let is_read = |name: &&str| {
            limits.contains(name)
                || self.describe(name).can_mean(|meaning| meaning != Meaning::Ignore)
        };
        self.names.iter().map(String::as_str).filter(is_read).collect()
    }

    /// The metrics that hold the limit of another.
    pub fn list_limits(&self) -> BTreeSet<&str> {
        let mut limits = BTreeSet::new();
        for name in &self.names {
            let metric = self.describe(name);
            for limit in metric.list_entries().flat_map(|entry| &entry.limit) {
                limits.extend(self.spell_metric(&limit.metric));
            }
        }
        limits
    }

    /// The name as the source has it, which may be with dots.
    pub(crate) fn spell_metric(&self, name: &str) -> Option<&str> {
        let dotted = || self.names.iter().find(|other| is_named(other, name));
        self.names.get(name).or_else(dotted).map(String::as_str)
    }

    fn find_metadata(&self, name: &str) -> Option<&Metadata> {
        let stems = ["", "_total", "_sum", "_count"].map(|suffix| name.strip_suffix(suffix));
        stems.into_iter().find_map(|stem| self.metadata.get(stem?)?.first())
    }

    pub fn describe(&self, name: &str) -> Metric {
        self.catalog.describe(name, self.find_stated_type(name))
    }

    /// The matchers that leave out the routes that do not count as a metric's requests; may be empty.
    pub(crate) fn write_route_filter(&self, name: &str) -> String {
        let spell = |name: &str| self.list_labels().find(|label| is_named(label, name));
        let metric = self.describe(name);
        metric.find_route_filter().and_then(|filter| filter.write(spell)).unwrap_or_default()
    }

    /// The service and the instance of one series.
    pub fn identify<'a>(&self, name: &str, labels: &'a Labels) -> Identity<'a> {
        Identity::of(self.describe(name).find_entry(labels), labels, &self.roles)
    }

    /// The type that the source or the name gives a metric.
    pub(crate) fn find_stated_type(&self, name: &str) -> Option<MetricType> {
        let is_paired = |own: &str, other: &str| {
            // The parts of a native histogram have names that the source does not list.
            name.strip_suffix(own).is_some_and(|stem| {
                !self.names.contains(name) || self.names.contains(&format!("{stem}{other}"))
            })
        };
        let declared = self
            .find_metadata(name)
            .and_then(|metadata| MetricType::parse_declared(&metadata.kind));
        guess::guess_type(
            name,
            declared,
            is_paired("_sum", "_count") || is_paired("_count", "_sum"),
        )
    }

    /// Whether the catalog, the source or the name says that it only grows.
    pub(crate) fn is_counter(&self, name: &str) -> bool {
        let metric_type = self.describe(name).find_listed_type().or(self.find_stated_type(name));
        metric_type.is_some_and(|metric_type| metric_type.only_grows(name))
    }

    /// A classic histogram has no series under its own name.
    pub(crate) fn is_native_histogram(&self, name: &str) -> bool {
        let metadata = self.metadata.get(name).and_then(|entries| entries.first());
        metadata.is_some_and(|metadata| metadata.kind == "histogram")
    }

    /// The metrics that have series in either window, smallest first.
    pub fn measure(
        &self,
        client: &mut Client<'_>,
        matchers: &str,
        ranges: [Range; 2],
    ) -> Vec<SizedMetric<'_>> {
        let count = |selector: &str| format!("count by (__name__) ({selector})");
        let mut sizes = BTreeMap::new();
        let query = BulkQuery { subject: "the metrics of one request", matchers, wrap: &count };
        let names = self.list_measurements();
        self.announce_all(client, &query, &names, ranges);
        for range in ranges {
            for series in self.query_all(client, &query, &names, range).series {
                let Some(name) = self.names.get(&series.name) else { continue };
                let size: &mut usize = sizes.entry(name.as_str()).or_default();
                *size = usize::try_from(round(series.max_value())).unwrap_or(0).max(*size);
            }
        }
        let mut sizes: Vec<_> = sizes.into_iter().collect();
        sizes.sort_by_key(|(_, size)| *size);
        sizes
    }
}

fn list_within(path: &'static str, window: Window) -> Request {
    let params = [("start", window.start), ("end", window.end)]
        .map(|(name, at)| (name.to_owned(), at.secs().to_string()));
    Request::List { path, params: params.into() }
}

/// Splits metrics into batches that one selector can name.
pub(in crate::changes) fn split<'a>(
    metrics: impl Iterator<Item = SizedMetric<'a>>,
    max_series: usize,
) -> Vec<Vec<SizedMetric<'a>>> {
    let mut batches: Vec<Vec<SizedMetric<'a>>> = Vec::new();
    let (mut bytes, mut series) = (0, 0);
    for (name, size) in metrics {
        let length = regex::escape(name).len() + 3;
        (bytes, series) = (bytes + length, series + size);
        match batches.last_mut() {
            Some(batch) if bytes <= MAX_PATTERN_BYTES && series <= max_series => {
                batch.push((name, size));
            }
            _ => {
                batches.push(vec![(name, size)]);
                (bytes, series) = (length, size);
            }
        }
    }
    batches
}
