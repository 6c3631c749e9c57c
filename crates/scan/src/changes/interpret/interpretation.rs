//! Records how a scan read its source, for **Review** and `inquest source describe`.
//!
//! The services are those of the scan's tracks. A metric counts for each family and configured entry
//! that one of its series took, and as a guess if a series took none.
//!
//! For example, a source has `jvm_threads_live_threads` and `mail_sent_total`, both with `job="mail"`.
//! It is read as the service `mail`, named by `job`, with the JVM's family and one guess.

mod guesses;
mod toml_text;

use super::catalog::{Entry, Meaning, Metric};
use super::listing::Listing;
use super::track::Track;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::report::Report;
use crate::changes::fetch::request::ScanRequest;
use crate::changes::fetch::samples::{Raw, Samples};
use analysis::framework::registry::{Context, with_details};
use evidence::display::format_count;
use file_readers::input::text::truncate;
use ledger::id::EvidenceId;
use service_types::analyses::AnalysisResult;
use service_types::changes::{CustomEntry, Interpretation, NamedService};
use service_types::error::ApiError;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The report is parsed whenever the page is built. These keep this part of it near 100 kB at most.
const MAX_SERVICES: usize = 200;
const MAX_CUSTOM_ENTRIES: usize = 200;
const MAX_LISTED_NAMES: usize = 6;
const MAX_NAME_BYTES: usize = 200;

/// What a scan has read and found.
pub(in crate::changes) struct Inputs<'a> {
    pub listing: &'a Listing,
    /// All metrics that have series, also those that the source screened.
    pub names: &'a [&'a str],
    pub samples: &'a Samples,
    pub tracks: &'a [Track<'a>],
    /// With its signals and instances.
    pub report: &'a Report,
}

/// A metric, and those of its series that the scan fetched.
struct ReadMetric<'a> {
    name: &'a str,
    metric: Metric,
    series: Vec<ReadSeries<'a>>,
}

struct ReadSeries<'a> {
    labels: &'a Labels,
    raw: &'a Raw,
}

impl ReadMetric<'_> {
    /// Whether the source screened its series, so that the scan saw only some or none.
    fn is_partial(&self) -> bool {
        self.series.is_empty() || self.series.iter().any(|series| series.raw.is_picked)
    }

    /// Whether the entry of any series passes `test`. If no series was fetched, this tests the
    /// entry that a series without labels would get.
    fn takes(&self, test: impl Fn(&Arc<Entry>) -> bool) -> bool {
        if self.series.is_empty() {
            return test(self.metric.find_entry(&Labels::new()));
        }
        self.series.iter().any(|series| test(self.metric.find_entry(series.labels)))
    }
}

pub(in crate::changes) fn interpret(inputs: &Inputs<'_>) -> Interpretation {
    let metrics = list_metrics(inputs);
    let services = list_services(inputs);
    let guesses = guesses::list(inputs, &metrics);
    Interpretation {
        service_count: services.len(),
        services: services.into_iter().take(MAX_SERVICES).collect(),
        families: list_families(&metrics),
        custom: list_custom_entries(inputs.listing, &metrics),
        guess_count: guesses.count,
        guesses: guesses.first,
    }
}

/// The result whose details are the [`Interpretation`] that a scan has stored.
pub(in crate::changes) async fn review(
    context: &dyn Context,
    scan: &str,
) -> Result<AnalysisResult, ApiError> {
    let id: EvidenceId = scan.parse().map_err(|_| ApiError::Missing)?;
    let store = context.evidence();
    let run = store.state().find_run(id).ok_or(ApiError::Missing)?;
    ScanRequest::from_query(&run.query).ok_or(ApiError::Missing)?;
    let report = store.parse(id, |body| Report::from_body(body.bytes)).await?;
    with_details(&report.interpretation.ok_or(ApiError::Missing)?)
}

fn list_metrics<'a>(inputs: &Inputs<'a>) -> Vec<ReadMetric<'a>> {
    let mut by_name: BTreeMap<&str, Vec<ReadSeries<'a>>> = BTreeMap::new();
    for ((name, labels), raw) in &inputs.samples.0 {
        by_name.entry(name).or_default().push(ReadSeries { labels, raw });
    }
    for name in inputs.names {
        // A native histogram is read as its sum and its count.
        let has_parts = by_name.contains_key(format!("{name}_count").as_str());
        if !(has_parts && inputs.listing.is_native_histogram(name)) {
            by_name.entry(name).or_default();
        }
    }
    let describe =
        |(name, series)| ReadMetric { name, metric: inputs.listing.describe(name), series };
    by_name.into_iter().map(describe).collect()
}

fn list_families(metrics: &[ReadMetric<'_>]) -> Vec<String> {
    let mut families = BTreeSet::new();
    for read in metrics {
        for entry in read.metric.list_entries() {
            let is_new = !entry.family.is_empty() && !families.contains(&entry.family);
            if is_new && read.takes(|taken| std::ptr::eq(taken.as_ref(), entry)) {
                families.insert(entry.family.clone());
            }
        }
    }
    let mut families: Vec<_> = families.into_iter().collect();
    families.sort_by_key(|family| family.to_lowercase());
    families
}

/// An entry that applies to nothing is listed too, since its name or its `when` may be mistyped.
fn list_custom_entries(listing: &Listing, metrics: &[ReadMetric<'_>]) -> Vec<CustomEntry> {
    let custom = &listing.catalog.custom;
    // The scan asks for no series of a metric that is ignored as a whole.
    let read_names: BTreeSet<&str> = metrics.iter().map(|read| read.name).collect();
    let unread = listing.names.iter().filter(|name| !read_names.contains(name.as_str()));
    let ignored: Vec<Arc<Entry>> =
        unread.filter_map(|name| custom.find(name).into_iter().next()).collect();
    let describe = |entry: &Arc<Entry>| {
        let is_same = |other: &Arc<Entry>| Arc::ptr_eq(entry, other);
        let is_used = metrics.iter().any(|read| read.takes(is_same))
            || entry.meaning == Meaning::Ignore && ignored.iter().any(is_same);
        CustomEntry {
            names: join_names(entry.names.iter().map(String::as_str)),
            description: if is_used {
                guesses::name_meaning(entry.meaning).to_owned()
            } else {
                "Not used: it covers no series of this scan".to_owned()
            },
        }
    };
    custom.list().iter().take(MAX_CUSTOM_ENTRIES).map(describe).collect()
}

/// What the series of one service say about it.
#[derive(Default)]
struct ServiceFacts<'a> {
    /// For each label, the number of series in which that label named the service.
    naming_labels: BTreeMap<&'a str, usize>,
    instances: BTreeSet<&'a str>,
    /// The other services of its cluster.
    cluster: BTreeSet<&'a str>,
}

fn list_services(inputs: &Inputs<'_>) -> Vec<NamedService> {
    let mut services: BTreeMap<&str, ServiceFacts<'_>> = BTreeMap::new();
    for track in inputs.tracks {
        let facts = services.entry(&track.key.service).or_default();
        for member in &track.members {
            let origin = member.identity.origin.name;
            if member.identity.service != track.key.service || origin.is_empty() {
                continue;
            }
            *facts.naming_labels.entry(origin).or_default() += 1;
            if !member.is_callee_instance && !member.instance.is_empty() {
                facts.instances.insert(&member.instance);
            }
        }
    }
    // The report has the instances of only the services that it shows, but knows them best.
    let mut reported: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for instance in &inputs.report.instances {
        reported.entry(&instance.service).or_default().insert(&instance.name);
    }
    for (service, instances) in reported {
        services.entry(service).or_default().instances = instances;
    }
    let members = inputs.report.instances.iter().filter(|instance| instance.cluster.is_some());
    for member in members.clone() {
        let others = members
            .clone()
            .filter(|other| other.cluster == member.cluster && other.service != member.service);
        services
            .entry(&member.service)
            .or_default()
            .cluster
            .extend(others.map(|other| other.service.as_str()));
    }
    let describe = |(name, facts): (&str, ServiceFacts<'_>)| NamedService {
        name: truncate(name, MAX_NAME_BYTES).to_owned(),
        description: facts.describe(),
    };
    services.into_iter().map(describe).collect()
}

impl ServiceFacts<'_> {
    fn describe(&self) -> String {
        let mut labels: Vec<&str> = self.naming_labels.keys().copied().collect();
        labels.sort_by_key(|label| std::cmp::Reverse(self.naming_labels.get(label)));
        let mut parts = Vec::new();
        if !labels.is_empty() {
            parts.push(format!("Named by {}", join_names(labels.into_iter())));
        }
        if !self.instances.is_empty() {
            let count = format_count(self.instances.len(), "instance");
            parts.push(format!("{count}: {}", join_names(self.instances.iter().copied())));
        }
        if !self.cluster.is_empty() {
            parts.push(format!("In one cluster with {}", join_names(self.cluster.iter().copied())));
        }
        parts.join(". ")
    }
}

/// Such as `a, b and 3 more`.
fn join_names<'a>(names: impl ExactSizeIterator<Item = &'a str>) -> String {
    let rest = names.len().saturating_sub(MAX_LISTED_NAMES);
    let first: Vec<&str> =
        names.take(MAX_LISTED_NAMES).map(|name| truncate(name, MAX_NAME_BYTES)).collect();
    if rest == 0 { first.join(", ") } else { format!("{} and {rest} more", first.join(", ")) }
}
