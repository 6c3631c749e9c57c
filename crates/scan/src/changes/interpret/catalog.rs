//! Says what a metric measures, from the families in `crates/scan/catalog/` or else by a guess.
//!
//! [`Catalog::describe`] collects the entries that name a metric: those of the configuration, then
//! the built-in ones, and last the guess. Each series takes the first entry whose `when` it matches.
//!
//! For example, two entries name `istio_requests_total`. A series with `reporter="destination"` takes
//! the one for requests served, one with `reporter="source"` takes the one for calls made, and one
//! without that label is guessed to count requests. `docs/reference/playbooks.md` describes the
//! format.

mod condition;
mod custom;
mod entry;
mod file;
pub(in crate::changes) mod guess;
pub(in crate::changes) mod health;
mod index;
mod normal;
mod spellings;
#[cfg(test)]
mod tests;
mod title;

pub(super) use condition::Condition;
pub use custom::CustomEntries;
pub(super) use entry::{Entry, MetricType, Peer};
pub(in crate::changes) use entry::{Limit, Meaning, Unit};
pub use file::CatalogError;
pub(super) use file::can_have_type;
pub(super) use index::escape_name;
pub(in crate::changes) use normal::{Expectation, Figure, Form, MetricNames, Normal};
pub use title::{describe_metric, find_catalog_title, find_metric_title};

use crate::changes::fetch::labels::Labels;
use guess::Guesser;
use index::Index;
use std::sync::{Arc, LazyLock};

/// The file of one family.
#[derive(Clone, Copy)]
struct Family<'a> {
    name: &'a str,
    text: &'a str,
}

macro_rules! embed {
    ($name:literal) => {
        Family { name: $name, text: include_str!(concat!("../../../catalog/", $name)) }
    };
}

const FAMILIES: &[Family<'static>] = &[
    embed!("blackbox.toml"),
    embed!("cadvisor.toml"),
    embed!("coredns.toml"),
    embed!("django.toml"),
    embed!("elasticsearch.toml"),
    embed!("envoy.toml"),
    embed!("erlang.toml"),
    embed!("flask.toml"),
    embed!("go.toml"),
    embed!("grpc.toml"),
    embed!("haproxy.toml"),
    embed!("ingress-nginx.toml"),
    embed!("istio.toml"),
    embed!("kafka.toml"),
    embed!("kube-state-metrics.toml"),
    embed!("kubelet.toml"),
    embed!("linkerd.toml"),
    embed!("micrometer.toml"),
    embed!("mysql.toml"),
    embed!("nginx.toml"),
    embed!("node-exporter.toml"),
    embed!("nodejs.toml"),
    embed!("opentelemetry.toml"),
    embed!("postgresql.toml"),
    embed!("prometheus.toml"),
    embed!("puma.toml"),
    embed!("python.toml"),
    embed!("rabbitmq.toml"),
    embed!("redis.toml"),
    embed!("spanmetrics.toml"),
    embed!("traefik.toml"),
    embed!("windows-exporter.toml"),
];

#[derive(Clone)]
pub(in crate::changes) struct Catalog {
    pub custom: CustomEntries,
    /// The health signals, in the order of their files.
    pub normals: Arc<[Normal]>,
    built_in: Arc<Index>,
    guesser: Arc<Guesser>,
}

/// The entries for the series of one metric.
pub(in crate::changes) struct Metric {
    /// In order of preference.
    entries: Vec<Arc<Entry>>,
    /// For the series that no other entry covers.
    fallback: Arc<Entry>,
}

impl Catalog {
    /// The embedded families, which a test validates.
    pub fn built_in() -> Result<&'static Self, &'static CatalogError> {
        static CATALOG: LazyLock<Result<Catalog, CatalogError>> =
            LazyLock::new(|| Catalog::parse(FAMILIES));
        CATALOG.as_ref()
    }

    pub(crate) fn with_custom(&self, custom: &CustomEntries) -> Self {
        Self { custom: custom.clone(), ..self.clone() }
    }

    /// Lets guesses find failures in those of a source's labels that are named like a status.
    pub(crate) fn with_labels(self, labels: &[String]) -> Self {
        Self { guesser: Arc::new(self.guesser.with_labels(labels)), ..self }
    }

    fn parse(families: &[Family<'_>]) -> Result<Self, CatalogError> {
        let mut built_in = Index::default();
        let guesser = Guesser::new()?;
        let mut normals = Vec::new();
        for family in families {
            let contents = file::parse(family.name, family.text)?;
            normals.extend(contents.normals);
            for mut entry in contents.entries {
                guesser.add_common_labels(&mut entry);
                built_in.add(&Arc::new(entry));
            }
        }
        Ok(Self {
            custom: CustomEntries::default(),
            normals: normals.into(),
            built_in: Arc::new(built_in),
            guesser: Arc::new(guesser),
        })
    }

    /// `stated` is the type that the source or the name gives the metric, if any.
    pub fn describe(&self, name: &str, stated: Option<MetricType>) -> Metric {
        let name = name.replace('.', "_");
        let mut entries = self.custom.find(&name);
        entries.extend(self.built_in.find(&name));
        // An entry for all series leaves none to later entries or to the guess.
        if let Some(position) = entries.iter().position(|entry| entry.when.is_empty()) {
            let fallback = entries.remove(position);
            entries.truncate(position);
            return Metric { entries, fallback };
        }
        let guessed = self.guesser.guess(&name, stated);
        entries.extend(self.guesser.guess_exception(&guessed).map(Arc::new));
        Metric { entries, fallback: Arc::new(guessed) }
    }
}

impl Metric {
    pub fn find_entry(&self, labels: &Labels) -> &Arc<Entry> {
        self.entries.iter().find(|entry| entry.when.matches(labels)).unwrap_or(&self.fallback)
    }

    /// All entries that can apply to a series of this metric, in order of preference.
    pub fn list_entries(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().chain([&self.fallback]).map(Arc::as_ref)
    }

    /// Whether any of its series can have a meaning that passes the test.
    pub(crate) fn can_mean(&self, test: impl Fn(Meaning) -> bool) -> bool {
        self.list_entries().any(|entry| test(entry.meaning))
    }

    /// Whether it is a histogram of requests, calls or messages.
    pub(crate) fn is_traffic_histogram(&self) -> bool {
        self.list_entries().any(Entry::is_traffic_histogram)
    }

    /// The type that the catalog gives it, rather than a guess.
    pub(crate) fn find_listed_type(&self) -> Option<MetricType> {
        self.list_entries().filter(|entry| !entry.is_guess).find_map(|entry| entry.metric_type)
    }

    /// The `when` condition of the metric's only traffic entry, if it tests nothing but routes, for
    /// example to exclude health checks. Queries repeat the condition, since there are too many
    /// routes to list or group by.
    pub(crate) fn find_route_filter(&self) -> Option<&Condition> {
        let mut of_traffic = self.entries.iter().filter(|entry| entry.meaning.is_traffic());
        let (Some(only), None) = (of_traffic.next(), of_traffic.next()) else { return None };
        let is_of_routes = only.when.list_labels().all(|label| only.is_route(label));
        if is_of_routes { Some(&only.when) } else { None }
    }

    /// The labels that decide which entry a series takes, except those of the route filter.
    pub(crate) fn list_deciding_labels(&self) -> impl Iterator<Item = &str> {
        let filtered: Vec<&str> =
            self.find_route_filter().into_iter().flat_map(Condition::list_labels).collect();
        let all = self.entries.iter().flat_map(|entry| entry.when.list_labels());
        all.filter(move |label| !filtered.contains(label))
    }
}
