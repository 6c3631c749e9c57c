//! Finds restarts, rollouts, jobs, targets and alerts, by the conventions of common exporters.
//!
//! Each query returns only the steps at which something happened, so its response stays small.
//! Events of one kind and subject that follow closely are merged, and a side effect of another event
//! is dropped.
//!
//! For example, `mail-01` restarts at 10:00:03 and `mail-02` at 10:04:10, and each then reports a new
//! version. That is one deploy, at 10:00:03, and no restart.

use super::deploys::{Deploy, VersionLabels, find_deploys};
use super::job_runs::{JOB_ACTIVE, write_activity, write_first_runs};
use super::restarts::{follow_instances, join_turns};
use super::scrapes::StableInstance;
use super::search::{LOOKBACK_SECS, Search};
use super::titles::{Untitled, Variant};
use super::versions::{self, InstanceVersion};
use crate::changes::fetch::client::{Client, Range};
use crate::changes::fetch::promql::{join_matchers, match_labels, select};
use crate::changes::fetch::series::{Series, round};
use crate::changes::interpret::directory::address::Address;
use crate::changes::interpret::directory::find_versioned_app;
use evidence::display::format_count;
use evidence::telemetry::{is_stateful_pod, normalize_service};
use evidence::time::Micros;
use service_types::changes::{Event, EventKind, Instance};
use std::collections::BTreeSet;

/// Events of one kind and subject that follow within this time are one change.
const MERGE_SECS: i64 = 60;
/// A program may take this long to start, and fails its scrapes meanwhile.
const STARTUP_SECS: i64 = 180;
/// Keeps a response small when a whole cluster restarts.
const MAX_EVENTS_PER_STEP: usize = 20;
/// Nobody reads a longer list. The last deploy of each service is kept beyond it.
const MAX_CHANGES: usize = 30;
/// Each metric with a start or reload time takes two queries, and few sources have more than this.
const MAX_TIME_METRICS: usize = 6;

/// A version that no pod has reported for this long is gone, and not merely missed by some scrapes.
const ABSENT_SECS: i64 = 600;

/// Where each version is a workload of its own, the first of these shows the pods of a new one.
const VERSIONED_METRICS: [&str; 2] = ["up", "istio_requests_total"];
const CONTAINER_RESTARTS: &str = "kube_pod_container_status_restarts_total";
const TERMINATION_REASON: &str = "kube_pod_container_status_last_terminated_reason";
const JOB_START: &str = "kube_job_status_start_time";
const OOM_COUNTERS: [&str; 2] = ["container_oom_events_total", "node_vmstat_oom_kill"];
/// A workload's generation, and its size, which also changes the generation.
const WORKLOADS: [(&str, &str); 3] = [
    ("kube_deployment_status_observed_generation", "kube_deployment_spec_replicas"),
    ("kube_statefulset_status_observed_generation", "kube_statefulset_replicas"),
    ("kube_daemonset_status_observed_generation", ""),
];

impl<'a> Search<'a> {
    fn list_rules(&self, step: i64) -> Vec<Rule<'a>> {
        let has = |name: &str| self.listing.names.contains(name);
        let all = |name: &str| self.listing.select(name, &self.request.matchers);
        let only = |name: &str, own: &str| {
            self.listing.select(name, &join_matchers(own, &self.request.matchers))
        };
        let now = |selector: &str| format!("last_over_time({selector}[{step}s])");
        // A failed scrape leaves a gap, but no new value.
        let earlier = |selector: &str| format!("last_over_time({selector}[1h] offset {step}s)");
        let rose = |name: &str| format!("{} > {}", now(&all(name)), earlier(&all(name)));
        let mut rules = Vec::new();
        let mut add = |kind, metric: &'a str, text: String| {
            if has(metric) {
                rules.push(Rule { kind, metric, text });
            }
        };
        let start_times = self.listing.names.iter().filter(|name| is_start_time(name));
        let (standard, others): (Vec<_>, Vec<_>) =
            start_times.partition(|name| name.starts_with("process_"));
        for name in standard.into_iter().chain(others).take(MAX_TIME_METRICS) {
            // Some exporters derive the time from an uptime, so it jitters.
            add(EventKind::Restart, name.as_str(), format!("{} + 5", rose(name)));
        }
        let reloads = self
            .listing
            .names
            .iter()
            .filter(|name| name.contains("reload") && name.contains("_timestamp"));
        for name in reloads.take(MAX_TIME_METRICS) {
            add(EventKind::Reload, name.as_str(), rose(name));
        }
        let jobs = now(&all(JOB_START));
        let active = now(&all(JOB_ACTIVE));
        let earlier_jobs = earlier(&all(JOB_START));
        let started = if self.is_for_origin {
            write_first_runs(&jobs, &earlier_jobs)
        } else {
            format!("{jobs} unless {earlier_jobs}")
        };
        add(EventKind::JobStart, JOB_START, started);
        add(
            EventKind::JobUnfinished,
            JOB_START,
            format!("{jobs} and on(namespace, job_name) {active} > 0"),
        );
        add(EventKind::Restart, CONTAINER_RESTARTS, rose(CONTAINER_RESTARTS));
        let was_killed = now(&only(TERMINATION_REASON, "reason=\"OOMKilled\""));
        let text = format!(
            "{} and on(namespace, pod, container) {was_killed} == 1",
            rose(CONTAINER_RESTARTS)
        );
        add(EventKind::OomKill, TERMINATION_REASON, text);
        for name in OOM_COUNTERS {
            add(EventKind::OomKill, name, rose(name));
        }
        for (generation, size) in WORKLOADS {
            let mut text = rose(generation);
            if has(size) {
                let scaled = format!("{} != {}", now(&all(size)), earlier(&all(size)));
                text = format!("{text} unless {scaled}");
                add(EventKind::Scaling, size, scaled);
            }
            add(EventKind::Rollout, generation, text);
        }
        let up = all("up");
        let span = step.max(3 * self.scrape_secs);
        let seen = format!("max_over_time({up}[{span}s])");
        let seen_before = format!("max_over_time({up}[{span}s] offset {span}s)");
        // When the source itself starts or stops, no target has changed.
        let text = format!("{} unless {} and on() count({seen_before})", now(&up), earlier(&up));
        add(EventKind::TargetAppeared, "up", text);
        // A target that is scraped less often than most is missing from many spans.
        let text = format!(
            "count_over_time({up}[{span}s] offset {span}s) > 1 unless {seen} and on() count(last_over_time({up}[{}s]))",
            self.scrape_secs
        );
        add(EventKind::TargetVanished, "up", text);
        add(EventKind::TargetDown, "up", format!("{seen} == 0 and {seen_before} == 1"));
        if ["app", "version"].iter().all(|name| self.listing.list_labels().any(|own| own == *name))
            && let Some(metric) = VERSIONED_METRICS.into_iter().find(|name| has(name))
        {
            let pods = only(metric, "app!=\"\",version!=\"\"");
            let recent = format!("last_over_time({pods}[{ABSENT_SECS}s] offset {step}s)");
            let text = format!(
                "{} unless on(namespace, app, version) {recent} and on(namespace, app) {recent}",
                now(&pods)
            );
            add(EventKind::Deploy, metric, text);
        }
        let firing = only("ALERTS", "alertstate=\"firing\"");
        // Unlike a range, an instant selector sees that an earlier firing has ended.
        add(EventKind::Alert, "ALERTS", format!("{} unless {firing} offset {step}s", now(&firing)));
        rules
    }

    /// Long before the window, only actions on the system are sought.
    fn seeks(&self, rule: &Rule<'_>, is_near: bool) -> bool {
        match rule.kind {
            kind if !self.is_for_origin => is_near || rank_kind(kind) == 0,
            EventKind::Deploy | EventKind::Rollout | EventKind::Reload | EventKind::JobStart => {
                true
            }
            // A start time dates a deploy, and shows a reboot.
            EventKind::Restart => is_start_time(rule.metric),
            EventKind::Scaling => is_near,
            _ => false,
        }
    }

    fn list_occurrences(&self, rule: &Rule<'_>, series: &Series, range: Range) -> Vec<Occurrence> {
        // A new version within one workload is left to `deploys`, which also knows the old one.
        if rule.kind == EventKind::Deploy && find_versioned_app(&series.labels).is_none() {
            return Vec::new();
        }
        let step = range.step;
        let scrape = self.scrape_secs;
        let find = |&(at, value): &(i64, f64)| {
            let is_time = (at - LOOKBACK_SECS..=at).contains(&round(value));
            // A process reports its own start, so it answers by then.
            let is_start = rule.kind == EventKind::Restart && is_time;
            let answered = (is_start && range.start == self.near.start).then_some(at);
            let (at, uncertainty_secs) = match rule.kind {
                EventKind::JobUnfinished if at + step <= range.end => return None,
                // When an exporter starts, it reports all earlier jobs.
                EventKind::JobStart if round(value) < range.start - step => return None,
                EventKind::JobStart | EventKind::JobUnfinished => (round(value), 0),
                EventKind::Restart | EventKind::Reload if is_time => (round(value), 0),
                EventKind::TargetDown | EventKind::TargetVanished => {
                    (at - step.max(3 * scrape) + scrape, step + scrape)
                }
                _ => (at, step + scrape),
            };
            Some(Occurrence { at, uncertainty_secs, value, answered })
        };
        series.points.iter().filter_map(find).collect()
    }

    fn build_event(
        &self,
        rule: &Rule<'_>,
        Series { labels, .. }: &Series,
        Occurrence { at, uncertainty_secs, value, answered }: Occurrence,
    ) -> Merged {
        let identity = self.listing.identify(rule.metric, labels);
        let find = |name: &str| labels.get(name).map_or("", String::as_str);
        let subject = match find_versioned_app(labels) {
            _ if rule.kind == EventKind::Alert => find("alertname").to_owned(),
            Some((app, _)) => normalize_service(app),
            None => identity.service.clone(),
        };
        let place = match (rule.kind, identity.instance.value) {
            (EventKind::Rollout | EventKind::Scaling, _) => find("namespace"),
            (EventKind::JobStart | EventKind::JobUnfinished, _) => find("job_name"),
            (EventKind::Alert, "") => identity.origin.value,
            (_, instance) => instance,
        };
        let has_activity = rule.metric == JOB_START && self.listing.names.contains(JOB_ACTIVE);
        let query = match labels.get("job_name") {
            Some(run) if has_activity => write_activity(run, labels),
            _ => select(rule.metric, &match_labels(labels)),
        };
        let event = Event {
            kind: rule.kind,
            at: Micros::from_secs(at),
            uncertainty_secs,
            subject,
            after: match rule.kind {
                EventKind::Scaling => format_count(round(value), "replica"),
                EventKind::Deploy => find("version").to_owned(),
                _ => String::new(),
            },
            query,
            ..Event::default()
        };
        let is_reboot = rule.metric == "node_boot_time_seconds";
        let variant = if is_reboot { Variant::Reboot } else { Variant::Plain };
        let last = event.at;
        let places = [place.to_owned()].into();
        let mut change = Untitled { event, variant, places, ..Untitled::default() };
        if let Some(answered) = answered {
            change.end_at(Micros::from_secs(answered));
        }
        let is_of_target = rule.metric == "up" && rule.kind != EventKind::Deploy;
        let is_stable = identity.instance.name == "instance" || is_stateful_pod(place);
        let target = (is_of_target && is_stable).then(|| StableInstance {
            service: identity.service.clone(),
            label: identity.instance.name.to_owned(),
            name: place.to_owned(),
        });
        Merged { change, last, target }
    }
}

fn is_start_time(name: &str) -> bool {
    (name.ends_with("_start_time_seconds") || name == "node_boot_time_seconds")
        && !name.starts_with("container_")
        && !name.contains("last_")
}

struct Rule<'a> {
    kind: EventKind,
    /// The metric that shows the event.
    metric: &'a str,
    text: String,
}

/// One step at which a rule's query returned a series.
struct Occurrence {
    at: i64,
    /// How much earlier it may have happened.
    uncertainty_secs: i64,
    value: f64,
    /// When a restarted process first answered a scrape.
    answered: Option<i64>,
}

/// A change, with the last time of the events that it stands for.
#[derive(Clone)]
pub(super) struct Merged {
    pub change: Untitled,
    pub last: Micros,
    /// The instance that appeared, vanished or failed its scrapes, if it keeps its name.
    pub target: Option<StableInstance>,
}

/// The discrete changes of a scan. Their titles wait until the instances of services are known.
pub(in crate::changes) struct Changes {
    /// The most relevant first.
    changes: Vec<Untitled>,
    pub versions: Vec<InstanceVersion>,
}

impl Changes {
    /// The most relevant first. Without `instances`, a host is not traced to its service.
    pub(crate) fn to_events(&self, instances: &[Instance]) -> Vec<Event> {
        self.changes.iter().map(|change| change.clone().finish(instances)).collect()
    }
}

pub(in crate::changes) fn find_changes(client: &mut Client<'_>, search: &Search<'_>) -> Changes {
    let labels = VersionLabels::of(search.listing);
    let mut deploys = find_deploys(client, search, &labels);
    versions::add_instances(client, search, &labels, &mut deploys);
    let is_of_deploy =
        |merged: &Merged| deploys.iter().any(|deploy| repeats(deploy, &merged.change));
    let (repeated, mut found): (Vec<_>, Vec<_>) =
        load_events(client, search).into_iter().partition(is_of_deploy);
    date_by_restarts(&mut deploys, &repeated);
    follow_instances(client, search, &mut found);
    let versions = if search.is_for_origin {
        Vec::new()
    } else {
        versions::list_running(client, search, &labels, &deploys)
    };

    let mut changes = list_deploys(deploys);
    let mut found = merge(found);
    found.sort_by_key(|merged| list_explanations(merged.change.event.kind).len());
    for Merged { change, .. } in found {
        match changes.iter_mut().find(|other| explains(&other.event, &change.event)) {
            Some(deploy) if deploy.event.kind == EventKind::Deploy => {
                date_deploy(&mut deploy.event, &change.event);
                if change.event.kind == EventKind::Restart && deploy.places.is_empty() {
                    deploy.places = change.places;
                }
            }
            Some(_) => {}
            None => changes.push(change),
        }
    }
    join_turns(&mut changes);
    let onset = search.request.windows.incident.start;
    changes.sort_by_key(|change| rank(&change.event, onset));
    if search.is_for_origin {
        // A process that keeps crashing must not push a new job off the list.
        changes.sort_by_key(|change| change.event.kind == EventKind::Restart);
    }
    let distant = changes.split_off(MAX_CHANGES.min(changes.len()));
    let (live, omitted): (Vec<_>, Vec<_>) =
        distant.into_iter().partition(|change| change.event.is_live);
    changes.extend(live);
    if !omitted.is_empty() {
        let count = format_count(omitted.len(), "more distant event");
        client.leave_out(format!("Left out {count}, such as restarts and alerts."));
    }
    Changes { changes, versions }
}

/// Loads one event for each series and step that a rule's query returns.
fn load_events(client: &mut Client<'_>, search: &Search<'_>) -> Vec<Merged> {
    let mut found = Vec::new();
    for range in search.ranges() {
        let is_near = range.start == search.near.start;
        let mut rules = search.list_rules(range.step);
        rules.retain(|rule| search.seeks(rule, is_near));
        let texts: Vec<String> = rules
            .iter()
            .map(|rule| format!("topk({MAX_EVENTS_PER_STEP}, {})", rule.text))
            .collect();
        client.announce(texts.iter().map(|text| range.to_request(text)));
        for (rule, text) in rules.iter().zip(texts) {
            let subject = format!("changes in {}", rule.metric);
            for series in client.query_range(&subject, &text, range).unwrap_or_default() {
                for occurrence in search.list_occurrences(rule, &series, range) {
                    found.push(search.build_event(rule, &series, occurrence));
                }
            }
        }
    }
    found
}

/// Marks the last deploy of each service as live. `deploys` is in the order of time.
fn list_deploys(deploys: Vec<Deploy>) -> Vec<Untitled> {
    let mut services = BTreeSet::new();
    let mut changes = Vec::new();
    for Deploy { mut event, variant, is_partial, instances, .. } in deploys.into_iter().rev() {
        event.is_live = services.insert(event.subject.clone());
        changes.push(Untitled {
            event,
            variant,
            places: instances.into_keys().collect(),
            is_partial,
            ..Untitled::default()
        });
    }
    changes.reverse();
    changes
}

/// Whether an event of one instance only repeats a deploy, however long that took to reach all
/// instances.
fn repeats(deploy: &Deploy, change: &Untitled) -> bool {
    let event = &change.event;
    if event.subject != deploy.event.subject || change.variant == Variant::Reboot {
        return false;
    }
    let uncertainty = deploy.event.uncertainty_secs.max(event.uncertainty_secs);
    // A restart after the new version was seen is a failure of its own.
    let is_near = |first: Micros, last: Micros| {
        let start = first.plus_secs(-STARTUP_SECS - uncertainty);
        (start..=last.plus_secs(event.uncertainty_secs)).contains(&event.at)
    };
    match event.kind {
        // The old pods of a rollout vanish one by one, and are not among its instances.
        EventKind::TargetAppeared | EventKind::TargetVanished => {
            let last = deploy.instances.values().max();
            last.is_some_and(|last| is_near(deploy.event.at, last.plus_secs(MERGE_SECS)))
        }
        EventKind::Restart | EventKind::Reload | EventKind::TargetDown => {
            deploy.instances.iter().any(|(name, at)| is_on(change, name) && is_near(*at, *at))
        }
        _ => false,
    }
}

fn is_on(change: &Untitled, instance: &str) -> bool {
    change.places.iter().any(|place| Address::parse(place).fits(Address::parse(instance)))
}

/// An instance got its version when the process that first reported it started. An earlier start was
/// that of another version, and so was any before the service's previous deploy was seen. `deploys` is
/// in the order of time.
fn date_by_restarts(mut deploys: &mut [Deploy], found: &[Merged]) {
    while let Some((deploy, earlier)) = deploys.split_last_mut() {
        let previous = earlier.iter().rfind(|other| other.event.subject == deploy.event.subject);
        let starts: Vec<&Untitled> = (found.iter().map(|merged| &merged.change))
            .filter(|change| is_exact_start(&change.event) && repeats(deploy, change))
            .filter(|start| previous.is_none_or(|previous| start.event.at > previous.event.at))
            .collect();
        for (name, seen) in &mut deploy.instances {
            let own = starts.iter().filter(|start| is_on(start, name) && start.event.at <= *seen);
            if let Some(start) = own.max_by_key(|start| start.event.at) {
                *seen = start.event.at;
                date_deploy(&mut deploy.event, &start.event);
            }
        }
        deploys = earlier;
    }
}

fn is_exact_start(event: &Event) -> bool {
    event.kind == EventKind::Restart && event.uncertainty_secs == 0
}

/// Moves a deploy back to an earlier process start or rollout, which dates it better than the first
/// report of its version.
fn date_deploy(deploy: &mut Event, effect: &Event) {
    if (is_exact_start(effect) || effect.kind == EventKind::Rollout) && effect.at < deploy.at {
        deploy.at = effect.at;
        deploy.uncertainty_secs = effect.uncertainty_secs;
    }
}

/// Whether `effect` is a side effect of `cause`, going by their kinds and times alone.
fn explains(cause: &Event, effect: &Event) -> bool {
    let margin = MERGE_SECS + cause.uncertainty_secs.max(effect.uncertainty_secs);
    cause.subject == effect.subject
        && list_explanations(effect.kind).contains(&cause.kind)
        && (cause.at.secs() - effect.at.secs()).abs() <= margin
}

/// The kinds of event that can cause an event of `kind` as a side effect. No listed kind has a
/// longer list than `kind` does.
fn list_explanations(kind: EventKind) -> &'static [EventKind] {
    use EventKind::{Deploy, JobStart, JobUnfinished, OomKill, Restart, Rollout, Scaling};
    match kind {
        Deploy | Rollout => &[Deploy],
        JobStart => &[JobUnfinished],
        Restart => &[Deploy, OomKill],
        EventKind::TargetDown => &[Deploy, Rollout],
        EventKind::Reload => &[Deploy, OomKill, Restart],
        EventKind::TargetAppeared | EventKind::TargetVanished => {
            &[Deploy, OomKill, Rollout, Scaling, JobStart, JobUnfinished]
        }
        _ => &[],
    }
}

/// Actions on the system come before routine ones, and those before observations.
fn rank_kind(kind: EventKind) -> u8 {
    match kind {
        EventKind::JobStart | EventKind::JobUnfinished | EventKind::Scaling => 1,
        EventKind::Cordon | EventKind::FirstLog => 1,
        EventKind::TargetAppeared | EventKind::TargetVanished | EventKind::TargetDown => 2,
        EventKind::Alert => 3,
        _ => 0,
    }
}

/// Puts the most relevant first.
pub fn sort_events(events: &mut [Event], onset: Micros) {
    events.sort_by_key(|event| rank(event, onset));
}

/// The sort key of an event. An event before the onset may be the cause, so it counts as four times
/// nearer than an event equally long after the onset.
fn rank(event: &Event, onset: Micros) -> (u8, i64) {
    let secs = event.at.secs() - onset.secs();
    (rank_kind(event.kind), if secs < 0 { -secs } else { 4 * secs })
}

fn merge(mut events: Vec<Merged>) -> Vec<Merged> {
    let identify = |Untitled { event, variant, outages, .. }: &Untitled| {
        // An instance that is still down must not hide among those that are back.
        let is_back = event.kind == EventKind::TargetDown && !outages.is_empty();
        (event.kind, event.subject.clone(), *variant, is_back)
    };
    events.sort_by_cached_key(|merged| (identify(&merged.change), merged.change.event.at));
    events.dedup_by(|next, kept| {
        let Event { kind, at, .. } = kept.change.event;
        // One target that stops must not hide among others that fail now and then.
        let previous = if kind == EventKind::TargetDown { at } else { kept.last };
        let is_same = identify(&next.change) == identify(&kept.change)
            && next.change.event.at <= previous.plus_secs(MERGE_SECS);
        if is_same {
            kept.last = next.last;
            kept.change.event.after.clone_from(&next.change.event.after);
            kept.change.absorb(&mut next.change);
        }
        is_same
    });
    events
}
