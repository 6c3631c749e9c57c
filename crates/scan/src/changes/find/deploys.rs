//! Finds deploys: new values of the version labels of `*_info` metrics.
//!
//! A *unit* is what gets deployed, such as a job or a container of a workload. One query finds the units
//! that had several versions in the last day, and another their versions at each step. A version that
//! begins to run is a deploy, and a rollback if it has run before.
//!
//! For example, the steps `a a ab b b a` have a deploy of `b` at the third, and a rollback at the last.

use super::search::Search;
use super::titles::Variant;
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::labels::{Labels, find_first, is_named};
use crate::changes::fetch::promql::{
    WORKLOAD_LABEL, join_matchers, join_with_or, match_any, match_labels, select, tag, write_label,
};
use crate::changes::fetch::series::Series;
use crate::changes::interpret::identity::RELAYED_SERVICE_LABELS;
use crate::changes::interpret::listing::Listing;
use crate::changes::interpret::spacing::find_scrape_interval;
use evidence::telemetry::{LabelRole, POD_SUFFIX, Roles, VERSION_WORDS};
use evidence::time::Micros;
use service_types::changes::{Event, EventKind, LabelChange};
use std::collections::{BTreeMap, BTreeSet};

/// Queries group by the version labels, so this limit keeps the queries short.
const MAX_VERSION_LABELS: usize = 40;
/// The history of each unit is fetched, so this bounds the load on a source with many releases.
const MAX_UNITS: usize = 50;
/// A version that is missing from fewer steps than this may only have had failed scrapes.
const MIN_ABSENT_STEPS: usize = 3;
/// A version that reappears beside another after this long counts as a new release. A shorter
/// absence counts as missed scrapes.
const MIN_RETURN_SECS: i64 = 900;
/// The info metrics of one process change within this time.
const SAME_DEPLOY_SECS: i64 = 60;
/// A service counts its requests in one of a few metrics, and each has many series to read.
const MAX_ORDINARY_METRICS: usize = 3;
/// Words in the names of containers that run beside a program.
const SIDECAR_WORDS: [&str; 7] =
    ["proxy", "envoy", "sidecar", "agent", "exporter", "collector", "fluent"];
pub(super) const SUBJECT: &str = "deploys";

/// The versions that were running, by time.
type VersionHistory = BTreeMap<i64, BTreeSet<Labels>>;

/// What one metric says about the versions of one unit.
struct UnitHistory {
    metric: String,
    unit: Labels,
    history: VersionHistory,
    is_of_runtime: bool,
    /// The seconds between the samples of the metric.
    interval: i64,
}

/// The part of a service that a version describes. Earlier variants say more about the service.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Component<'a> {
    Build,
    Program,
    Image,
    Runtime,
    Sidecar(&'a str),
}

/// A version began to run beside or instead of another.
struct Replacement<'a> {
    at: i64,
    old: &'a Labels,
    new: &'a Labels,
}

#[derive(Clone)]
pub(super) struct Deploy {
    /// Without a title.
    pub event: Event,
    pub variant: Variant,
    /// Whether the old version kept running until the next deploy, or the end of the window.
    pub is_partial: bool,
    /// When each instance got the version. `versions` fills it.
    pub instances: BTreeMap<String, Micros>,
    /// The metric that shows it, the series of its unit within the scan's filter, and their interval.
    pub metric: String,
    pub selector: String,
    interval: i64,
}

impl Deploy {
    pub(crate) fn choose_lookback(&self, step: i64) -> i64 {
        choose_lookback(step, self.interval)
    }

    /// The rollback in which these instances got the old version again. `None` without any.
    pub fn reverse(
        &self,
        instances: BTreeMap<String, Micros>,
        uncertainty_secs: i64,
    ) -> Option<Self> {
        let mut event = self.event.clone();
        event.at = *instances.values().min()?;
        event.uncertainty_secs = uncertainty_secs;
        std::mem::swap(&mut event.before, &mut event.after);
        for label in &mut event.labels {
            std::mem::swap(&mut label.before, &mut label.after);
        }
        Some(Self {
            event,
            variant: Variant::Rollback,
            is_partial: false,
            instances,
            ..self.clone()
        })
    }
}

/// A step must contain a sample, even if a scrape is a little late.
fn choose_lookback(step: i64, interval: i64) -> i64 {
    step.max(3 * interval / 2)
}

/// The metrics and labels in which a source may report versions.
pub(super) struct VersionLabels<'a> {
    pub metrics: Vec<&'a str>,
    /// The labels that name a unit, and those that hold a version.
    pub units: Vec<&'a str>,
    pub versions: Vec<&'a str>,
}

impl<'a> VersionLabels<'a> {
    pub fn of(listing: &'a Listing) -> Self {
        let is_version = |name: &&str| {
            *name != "resource_version" && listing.roles.rank_version_label(name).is_some()
        };
        let mut versions: Vec<_> =
            listing.list_labels().filter(is_version).take(MAX_VERSION_LABELS).collect();
        versions.extend(VERSION_WORDS);
        let mut units: Vec<&str> = LabelRole::Deployable.names().to_vec();
        units.extend(listing.roles.service.as_deref());
        let is_relayed =
            |label: &&str| RELAYED_SERVICE_LABELS.iter().any(|name| is_named(label, name));
        units.extend(listing.list_labels().filter(is_relayed));
        Self { metrics: list_versioned_metrics(listing), units, versions }
    }
}

/// In the order of time.
pub(super) fn find_deploys(
    client: &mut Client<'_>,
    search: &Search<'_>,
    labels: &VersionLabels<'_>,
) -> Vec<Deploy> {
    let mut histories = load_histories(client, search, labels);
    histories.sort_by(|left, right| left.classify().cmp(&right.classify()));
    let mut deploys: Vec<Deploy> = Vec::new();
    for history in &histories {
        let known = deploys.len();
        for deploy in history.list_deploys(search) {
            let Event { at, uncertainty_secs, ref subject, .. } = deploy.event;
            let is_same = |other: &&mut Event| {
                other.subject == *subject
                    && (other.at.secs() - at.secs()).abs() <= SAME_DEPLOY_SECS.max(uncertainty_secs)
            };
            match deploys.iter_mut().take(known).map(|other| &mut other.event).find(is_same) {
                Some(other) if at < other.at => {
                    other.at = at;
                    other.uncertainty_secs = uncertainty_secs;
                }
                Some(_) => {}
                None => deploys.push(deploy),
            }
        }
    }
    deploys.sort_by_key(|deploy| deploy.event.at);
    deploys
}

impl UnitHistory {
    fn classify(&self) -> Component<'_> {
        // A program can have such a word in its own name, and then its workload has it too.
        let is_sidecar = |container: &&String| {
            let is_in_workload =
                |word: &str| self.unit.get("pod").is_none_or(|workload| workload.contains(word));
            SIDECAR_WORDS.iter().any(|word| container.contains(word) && !is_in_workload(word))
        };
        if let Some(container) = self.unit.get("container").filter(is_sidecar) {
            Component::Sidecar(container)
        } else if self.metric.ends_with("build_info") {
            Component::Build
        } else if self.is_of_runtime {
            Component::Runtime
        } else if self.metric.starts_with("kube_") {
            Component::Image
        } else {
            Component::Program
        }
    }

    /// Prefixes the version of a runtime or sidecar with that component's name.
    fn name_version(&self, version: String) -> String {
        match self.classify() {
            Component::Runtime if !version.is_empty() => format!("runtime {version}"),
            Component::Sidecar(container) if !version.is_empty() => {
                format!("{container} {version}")
            }
            _ => version,
        }
    }

    fn list_deploys(&self, search: &Search<'_>) -> Vec<Deploy> {
        let Self { metric, unit, history, interval, .. } = self;
        let subject = search.listing.identify(metric, unit).service;
        let matchers = match_unit(unit, search.listing);
        let filter = search.listing.fit_filter(metric, &search.request.matchers);
        let replacements = find_replacements(history);
        let mut deploys = Vec::new();
        for &Replacement { at, old, new } in &replacements {
            let step = search.far.filter(|far| at <= far.end).unwrap_or(search.near).step;
            let has_run_before = history.range(..at).any(|(_, running)| running.contains(new));
            let next = replacements.iter().find(|other| other.at > at);
            let last_step = history.range(at..next.map_or(i64::MAX, |next| next.at)).next_back();
            let labels = compare(old, new, &search.listing.roles);
            let (before, after) = labels.first().map(shorten_images).unwrap_or_default();
            let event = Event {
                kind: EventKind::Deploy,
                at: Micros::from_secs(at),
                uncertainty_secs: step + interval,
                subject: subject.clone(),
                before: self.name_version(before),
                after: self.name_version(after),
                labels,
                query: select(metric, &matchers),
                ..Event::default()
            };
            // At its first step, a version still shares the lookback with the one that it replaced.
            let is_partial =
                last_step.is_some_and(|(last, running)| *last > at && running.contains(old));
            let is_rollback = has_run_before && !is_partial;
            deploys.push(Deploy {
                event,
                variant: if is_rollback { Variant::Rollback } else { Variant::Plain },
                is_partial,
                instances: BTreeMap::new(),
                metric: metric.clone(),
                selector: select(metric, &join_matchers(&matchers, &filter)),
                interval: *interval,
            });
        }
        deploys
    }
}

/// Writes the label matchers that select a unit. The `pod` of a unit is its workload.
pub(super) fn match_unit(unit: &Labels, listing: &Listing) -> String {
    let mut labels = unit.clone();
    let pods = labels
        .remove("pod")
        .map(|pod| match_any(listing.find_pod_label(), &[pod.as_str()].into(), POD_SUFFIX));
    join_matchers(&match_labels(&labels), &pods.unwrap_or_default())
}

/// Loads the version histories of the units that had more than one version.
fn load_histories(
    client: &mut Client<'_>,
    search: &Search<'_>,
    VersionLabels { metrics, units, versions }: &VersionLabels<'_>,
) -> Vec<UnitHistory> {
    let listing = search.listing;
    let matchers = &search.request.matchers;
    let start = search.far.unwrap_or(search.near).start;
    let end = search.near.end;
    let labels = [&["__name__"], units.as_slice(), versions].concat();
    let list_versions = |selector: &str, secs: i64| {
        listing.group("count", &labels, &format!("last_over_time({selector}[{secs}s])"))
    };
    let by_unit = units
        .iter()
        .copied()
        .map(write_label)
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect::<Vec<_>>()
        .join(", ");
    let find_changed = |selector: &str| {
        let versions = list_versions(selector, end - start);
        format!(
            "topk({MAX_UNITS}, count by (__name__, {WORKLOAD_LABEL}, {by_unit}) ({versions}) > 1)"
        )
    };
    let mut changed = Vec::new();
    for text in listing.write_for_all(metrics, matchers, &find_changed) {
        changed.extend(client.query_instant(SUBJECT, &text, end).unwrap_or_default());
    }
    if changed.len() >= MAX_UNITS {
        changed.truncate(MAX_UNITS);
        client.skip(format!(
            "Deploys were looked for in only {MAX_UNITS} of the services with several versions."
        ));
    }
    let last = Range { start: search.near.start, end, step: (end - search.near.start).max(1) };
    let names: BTreeSet<&str> = changed.iter().map(|series| series.name.as_str()).collect();
    let intervals: BTreeMap<&str, i64> = names
        .into_iter()
        .map(|name| {
            (name, find_scrape_interval(client, name, &listing.fit_filter(name, matchers), last))
        })
        .collect();
    let find_interval = |name: &str| intervals.get(name).copied().unwrap_or(search.scrape_secs);
    let mut histories = BTreeMap::<(String, Labels), VersionHistory>::new();
    for range in search.ranges() {
        let write = |Series { name, labels, .. }: &Series| {
            let filter = listing.fit_filter(name, matchers);
            let selector = select(name, &join_matchers(&match_unit(labels, listing), &filter));
            tag(&list_versions(&selector, choose_lookback(range.step, find_interval(name))), name)
        };
        for text in join_with_or(&changed.iter().map(write).collect::<Vec<_>>()) {
            for Series { name, labels, points, .. } in
                client.query_range(SUBJECT, &text, range).unwrap_or_default()
            {
                let (unit, version): (Labels, Labels) = labels
                    .into_iter()
                    .partition(|(name, _)| name == "pod" || units.contains(&name.as_str()));
                let Some(version) = settle_image(version) else { continue };
                let history = histories.entry((name, unit)).or_default();
                for (at, _) in points {
                    history.entry(at).or_default().insert(version.clone());
                }
            }
        }
    }
    let finish = |((metric, unit), history): ((String, Labels), VersionHistory)| {
        let interval = find_interval(&metric);
        let is_of_runtime = listing.describe(&metric).find_entry(&unit).runtime;
        UnitHistory { metric, unit, history, is_of_runtime, interval }
    };
    histories.into_iter().map(finish).collect()
}

/// Some sources put the attributes of an OpenTelemetry resource on every series, and in no `target_info`.
fn list_versioned_metrics(listing: &Listing) -> Vec<&str> {
    let names = || listing.names.iter().map(String::as_str);
    let has_version = listing.roles.version.is_some()
        || !listing.names.contains("target_info")
            && listing.list_labels().any(|label| is_named(label, "service_version"));
    let is_request_count = |name: &&str| {
        has_version && name.ends_with("_count") && listing.describe(name).is_traffic_histogram()
    };
    let ordinary = names().filter(is_request_count).take(MAX_ORDINARY_METRICS);
    names().filter(|name| name.ends_with("_info")).chain(ordinary).collect()
}

/// A container has no image ID while it is being created, so the ID counts only where the tag says
/// nothing, like `latest`. `None` until such a container has one.
fn settle_image(mut version: Labels) -> Option<Labels> {
    let Some((label, image)) = find_first(&version, ["image_spec", "image"]) else {
        return Some(version);
    };
    let is_specific =
        find_tag(image).contains(|letter: char| letter.is_ascii_digit()) || image.contains('@');
    let is_requested = label == "image_spec";
    let label = label.to_owned();
    version.retain(|name, _| {
        *name == label || !name.starts_with("image") || name == "image_id" && !is_specific
    });
    (is_specific || !is_requested || version.contains_key("image_id")).then_some(version)
}

/// The tag of an image, or else the start of its digest. Any other text is unchanged.
pub(super) fn find_tag(image: &str) -> &str {
    let (name, digest) = image.split_once("sha256:").unwrap_or((image, ""));
    let tag = name.trim_end_matches('@').rsplit('/').next().and_then(|last| last.split_once(':'));
    tag.map(|(_, tag)| tag).or(digest.get(..12)).unwrap_or(image)
}

/// The registry and repository of two images are mostly the same.
fn shorten_images(LabelChange { name, before, after }: &LabelChange) -> (String, String) {
    let tags = (find_tag(before), find_tag(after));
    let (before, after) = if name.contains("image") && tags.0 != tags.1 {
        tags
    } else {
        (before.as_str(), after.as_str())
    };
    (before.to_owned(), after.to_owned())
}

/// The labels that differ, the most readable first.
fn compare(old: &Labels, new: &Labels, roles: &Roles) -> Vec<LabelChange> {
    let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let changes = names.into_iter().filter(|name| old.get(*name) != new.get(*name)).map(|name| {
        let [before, after] =
            [old, new].map(|labels| labels.get(name).cloned().unwrap_or_default());
        LabelChange { name: name.clone(), before, after }
    });
    let mut changes: Vec<LabelChange> = changes.collect();
    changes.sort_by_key(|change| roles.rank_version_label(&change.name));
    changes
}

fn find_replacements(history: &VersionHistory) -> Vec<Replacement<'_>> {
    let steps: Vec<(&i64, &BTreeSet<Labels>)> = history.iter().collect();
    let mut last_seen: BTreeMap<&Labels, usize> = BTreeMap::new();
    let mut replacements = Vec::new();
    for (index, (at, running)) in steps.iter().enumerate() {
        let previous = index.checked_sub(1).and_then(|index| steps.get(index));
        for new in running.iter() {
            let last = last_seen.insert(new, index);
            let absent = last.map(|last| index - last - 1);
            let Some((_, previous)) = previous else { continue };
            if absent.is_some_and(|steps| steps < MIN_ABSENT_STEPS) {
                continue;
            }
            let later = steps.get(index..).unwrap_or_default();
            let is_replaced = |old: &&Labels| {
                let is_gone = |(_, running): &(&i64, &BTreeSet<Labels>)| {
                    running.contains(new) && !running.contains(*old)
                };
                later.windows(MIN_ABSENT_STEPS.min(later.len())).any(|run| run.iter().all(is_gone))
            };
            // A version that replaces none may be a canary, unless it ran a short while ago.
            let last_at = last.and_then(|last| steps.get(last)).map(|(at, _)| **at);
            let is_release = last_at.is_none_or(|last_at| **at - last_at >= MIN_RETURN_SECS);
            let beside = if is_release { previous.last() } else { None };
            if let Some(old) = previous.iter().find(is_replaced).or(beside) {
                replacements.push(Replacement { at: **at, old, new });
            }
        }
    }
    replacements
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::fetch::labels::parse_labels;

    /// Each word is a step, and each letter a version.
    fn find(steps: &str) -> Vec<String> {
        let version = |letter: char| Labels::from([("version".to_owned(), letter.to_string())]);
        let history = (0..).zip(steps.split(' ').map(|step| step.chars().map(version).collect()));
        let describe = |Replacement { at, old, new }: Replacement<'_>| {
            format!("{at} {}>{}", old["version"], new["version"])
        };
        find_replacements(&history.collect()).into_iter().map(describe).collect()
    }

    #[test]
    fn releases_canaries_and_rollbacks_are_deploys() {
        assert_eq!(find("a a ab ab b b b"), ["2 a>b"]);
        assert_eq!(find("a a ab ab ab"), ["2 a>b"]);
        assert_eq!(find("a b b b a"), ["1 a>b", "4 b>a"]);
    }

    #[test]
    fn a_canary_that_returns_much_later_is_a_new_deploy() {
        let steps = format!("a ab {}ab ab", "a ".repeat(1_000));
        assert_eq!(find(&steps), ["1 a>b", "1002 a>b"]);
    }

    #[test]
    fn a_pinned_image_is_shown_with_its_tag() {
        let pod = |version: &str| {
            let labels = format!(
                "image=sha256:{version}b image_spec=host:5000/a:{version}@sha256:{version}a"
            );
            settle_image(parse_labels(&labels)).unwrap()
        };
        let changes = compare(&pod("1"), &pod("2"), &Roles::default());
        assert_eq!(shorten_images(&changes[0]), ("1".to_owned(), "2".to_owned()));
    }

    #[test]
    fn a_container_that_is_being_created_has_no_new_version() {
        let settle = |labels| settle_image(parse_labels(labels));
        assert_eq!(settle("image_spec=a:1"), settle("image_spec=a:1 image=host/a:1 image_id=b"));
        assert_eq!(settle("image_spec=a:latest"), None);
        assert_ne!(
            settle("image_spec=a:latest image_id=b"),
            settle("image_spec=a:latest image_id=c")
        );
    }

    #[test]
    fn failed_scrapes_are_not_deploys() {
        assert_eq!(find("ab a a a ab b ab a b ab"), [""; 0]);
    }
}
