//! Finds which version each instance runs, and when it got it.
//!
//! `deploys` sees only which versions a service has. For those that had a deploy, a further query
//! returns the steps at which an instance began to report a version. A last one lists what all
//! instances report during the window.
//!
//! For example, `mail` runs 1.0 and 1.1 from 10:00 on. `mail-02` began to report 1.1 then, and `mail-01`
//! has reported nothing new. So the deploy reached only `mail-02`, and `mail-01` still runs 1.0.

use super::deploys::{Deploy, SUBJECT, VersionLabels, find_tag};
use super::search::Search;
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::labels::{Labels, is_named};
use crate::changes::fetch::promql::{join_with_or, tag, write_label};
use crate::changes::fetch::series::Series;
use evidence::telemetry::LabelRole;
use evidence::time::Micros;
use service_types::changes::{Event, LabelChange};
use std::collections::{BTreeMap, BTreeSet};

/// Beside the pod, these may name an instance.
const INSTANCE_LABELS: [&str; 3] = ["instance", "exported_instance", "service_instance_id"];
/// Keeps the response for a large rollout small. A title names only two instances.
const MAX_ARRIVALS_PER_STEP: usize = 100;
/// Keeps the list of versions of a large cluster to some hundred kilobytes.
const MAX_RUNNING: usize = 1_000;

/// The last version that an instance reported during the window.
#[derive(Clone, Debug)]
pub(in crate::changes) struct InstanceVersion {
    pub service: String,
    /// As its label has it: a pod, or a host with its port.
    pub instance: String,
    pub version: String,
    /// When it got the version, if that was part of a deploy.
    pub deployed: Option<Micros>,
}

/// An instance began to report a version, for the first time or after a gap.
struct Arrival {
    metric: String,
    service: String,
    instance: String,
    labels: Labels,
    at: Micros,
}

impl Arrival {
    /// Whether the instance reported the deploy's old or new version. `read` chooses which, by
    /// taking one value from each changed label.
    fn has_version(&self, deploy: &Deploy, read: fn(&LabelChange) -> &str) -> bool {
        let has = |label: &LabelChange| {
            self.labels.get(&label.name).map_or("", String::as_str) == read(label)
        };
        self.metric == deploy.metric
            && self.service == deploy.event.subject
            && deploy.event.labels.iter().all(has)
    }
}

/// Adds to each deploy its instances. If all of a canary's instances return to the old version, that
/// is added as a rollback: the service's versions do not show one, since the old never stopped.
pub(super) fn add_instances(
    client: &mut Client<'_>,
    search: &Search<'_>,
    labels: &VersionLabels<'_>,
    deploys: &mut Vec<Deploy>,
) {
    let arrivals = load_arrivals(client, search, labels, deploys);
    let starts: Vec<(String, Micros)> =
        deploys.iter().map(|deploy| (deploy.event.subject.clone(), deploy.event.at)).collect();
    let mut rollbacks = Vec::new();
    for deploy in deploys.iter_mut() {
        let Event { subject, at: start, .. } = deploy.event.clone();
        let next = starts.iter().find(|(service, at)| *service == subject && *at > start);
        let is_in_turn = |at: Micros| at >= start && next.is_none_or(|(_, end)| at < *end);
        let mut returned = BTreeMap::new();
        for arrival in arrivals.iter().filter(|arrival| is_in_turn(arrival.at)) {
            if arrival.has_version(deploy, |label| &label.after) {
                deploy.instances.entry(arrival.instance.clone()).or_insert(arrival.at);
            } else if arrival.has_version(deploy, |label| &label.before)
                && deploy.instances.contains_key(&arrival.instance)
            {
                returned.entry(arrival.instance.clone()).or_insert(arrival.at);
            }
        }
        if deploy.is_partial && returned.len() == deploy.instances.len() {
            rollbacks.extend(deploy.reverse(returned, search.near.step + search.scrape_secs));
        }
    }
    deploys.append(&mut rollbacks);
    deploys.sort_by_key(|deploy| deploy.event.at);
}

/// In the order of time. `deploys` is in that order too.
fn load_arrivals(
    client: &mut Client<'_>,
    search: &Search<'_>,
    labels: &VersionLabels<'_>,
    deploys: &[Deploy],
) -> Vec<Arrival> {
    let Some(first) = deploys.first() else { return Vec::new() };
    let by = write_grouping(search, labels);
    let mut arrivals = Vec::new();
    for range in search.ranges().filter(|range| range.end >= first.event.at.secs()) {
        let parts: BTreeSet<String> =
            deploys.iter().map(|deploy| write_arrivals(deploy, &by, range)).collect();
        for text in join_with_or(&parts.into_iter().collect::<Vec<_>>()) {
            for series in client.query_range(SUBJECT, &text, range).unwrap_or_default() {
                let identity = search.listing.identify(&series.name, &series.labels);
                arrivals.extend(series.points.iter().map(|(at, _)| Arrival {
                    metric: series.name.clone(),
                    service: identity.service.clone(),
                    instance: identity.instance.value.to_owned(),
                    labels: series.labels.clone(),
                    at: Micros::from_secs(*at),
                }));
            }
        }
    }
    arrivals.retain(|arrival| !arrival.instance.is_empty());
    arrivals.sort_by_key(|arrival| arrival.at);
    arrivals
}

/// Writes the query for the instances and versions of a deploy's unit that are present at one step
/// and absent at the step before.
fn write_arrivals(deploy: &Deploy, by: &str, range: Range) -> String {
    let recent = format!("{}[{}s]", deploy.selector, deploy.choose_lookback(range.step));
    let now = format!("count by ({by}) (last_over_time({recent}))");
    let before = format!("count by ({by}) (last_over_time({recent} offset {}s))", range.step);
    tag(&format!("topk({MAX_ARRIVALS_PER_STEP}, {now} unless {before})"), &deploy.metric)
}

/// The labels of units, versions and instances that the source has.
fn write_grouping(search: &Search<'_>, labels: &VersionLabels<'_>) -> String {
    let listing = search.listing;
    let mut names: Vec<&str> = labels.units.iter().chain(&labels.versions).copied().collect();
    names.extend(listing.roles.list_labels(LabelRole::Pod));
    names.extend(INSTANCE_LABELS);
    let is_wanted = |label: &&str| names.iter().any(|name| is_named(label, name));
    let spelled = listing.list_labels().filter(is_wanted);
    let written: BTreeSet<String> = names.iter().copied().chain(spelled).map(write_label).collect();
    written.into_iter().collect::<Vec<_>>().join(", ")
}

/// `deploys` is in the order of time.
pub(super) fn list_running(
    client: &mut Client<'_>,
    search: &Search<'_>,
    labels: &VersionLabels<'_>,
    deploys: &[Deploy],
) -> Vec<InstanceVersion> {
    let Search { listing, request, near, .. } = search;
    let mut metrics = labels.metrics.clone();
    metrics.retain(|name| describes_program(name) || deploys.iter().any(|one| one.metric == *name));
    let by = write_grouping(search, labels);
    let secs = request.windows.incident.secs().max(2 * search.scrape_secs);
    let list = |selector: &str| {
        format!(
            "topk({MAX_RUNNING}, count by (__name__, {by}) (last_over_time({selector}[{secs}s])))"
        )
    };
    let mut running = Vec::new();
    for text in listing.write_for_all(&metrics, &request.matchers, &list) {
        running.extend(client.query_instant("versions", &text, near.end).unwrap_or_default());
    }
    // A program's own version says more than that of its image.
    running.sort_by_key(|series| !series.name.ends_with("build_info"));
    let mut versions: BTreeMap<(String, String), InstanceVersion> = BTreeMap::new();
    for found in running.iter().filter_map(|series| read_version(search, series, deploys)) {
        let key = (found.service.clone(), found.instance.clone());
        if versions.get(&key).is_none_or(|known| known.deployed < found.deployed) {
            versions.insert(key, found);
        }
    }
    versions.into_values().collect()
}

/// Other info metrics give the version of a runtime, a library or an exporter, and a pod has an image
/// for each of its sidecars.
fn describes_program(metric: &str) -> bool {
    let is_own = metric.ends_with("build_info") && !metric.contains("exporter");
    is_own && metric != "go_build_info"
        || matches!(metric, "target_info" | "app_info" | "application_info")
        || !metric.ends_with("_info")
}

/// A service that had a deploy takes its version from the same metric and label as that deploy.
fn read_version(
    search: &Search<'_>,
    series: &Series,
    deploys: &[Deploy],
) -> Option<InstanceVersion> {
    let Series { name, labels, .. } = series;
    let identity = search.listing.identify(name, labels);
    let instance = identity.instance.value;
    let mut own = deploys.iter().filter(|deploy| deploy.event.subject == identity.service);
    let label = match own.clone().next_back() {
        Some(last) if last.metric == *name => &last.event.labels.first()?.name,
        None if describes_program(name) => {
            let rank = |label| Some((search.listing.roles.rank_version_label(label)?, label));
            let of_program = labels.keys().filter(|label| !is_of_runtime(label));
            of_program.filter_map(|label: &String| rank(label.as_str())).min()?.1
        }
        _ => return None,
    };
    let value = labels.get(label)?;
    let version = if label.contains("image") { find_tag(value) } else { value };
    let last = own.rfind(|deploy| deploy.instances.contains_key(instance));
    let deployed = match last {
        Some(deploy) if deploy.event.labels.first().is_some_and(|first| first.after == *value) => {
            deploy.instances.get(instance).copied()
        }
        _ => None,
    };
    if instance.is_empty() {
        return None;
    }
    Some(InstanceVersion {
        service: identity.service.clone(),
        instance: instance.to_owned(),
        version: version.to_owned(),
        deployed,
    })
}

/// Such as `goversion` and `telemetry_sdk_version`.
fn is_of_runtime(label: &str) -> bool {
    let starts =
        ["go", "java", "python", "rust", "node", "telemetry", "process", "os", "otel", "host"];
    starts.iter().any(|start| label.starts_with(start))
}
