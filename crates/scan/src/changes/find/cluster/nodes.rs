//! Finds drains, evictions and failures of nodes in Kubernetes' events.
//!
//! Kubernetes has no event for a drain. It reports that the node was cordoned, and then that containers
//! stop. A pod counts for the drain if it ran on that node. If the events do not name its node, it counts
//! if it stopped right after the cordon and for no other known reason, and the title claims no more.
//!
//! For example, `n1` is cordoned, and two pods of `mail` and one of `cart` stop there. That is one change
//! for `mail` and one for `cart`, each of which names the other.

use super::rollouts::Step;
use super::{Cluster, cite_line};
use evidence::display::format_count;
use evidence::telemetry::{normalize_service, workload_of_pod};
use evidence::time::Micros;
use log_explorer::kubernetes::{ClusterEvent, Object, Reason};
use service_types::changes::{Event, EventKind};
use std::collections::{BTreeMap, BTreeSet};

/// The kubelet reports a cordon with its next status, by default within ten seconds.
const REPORT_SECS: i64 = 15;
/// A disruption budget can hold up a drain for this long.
const DRAIN_SECS: i64 = 1_800;
/// Events that follow within this time belong together, if nothing else relates them.
const CLOSE_SECS: i64 = 60;
/// A longer list of pods or services would not fit on one line.
const MAX_NAMES: usize = 3;

/// By service, the first event of each pod that it lost.
type Losses<'a> = BTreeMap<String, BTreeMap<&'a str, &'a ClusterEvent>>;

pub(super) fn find_changes(cluster: &Cluster<'_>) -> Vec<Event> {
    let mut changes = Vec::new();
    let mut explained: BTreeSet<&str> = BTreeSet::new();
    for event in list_node_events(cluster.events) {
        let node = &event.name;
        let losses = list_losses(cluster, event);
        explained.extend(losses.values().flat_map(|pods| pods.keys().copied()));
        changes
            .extend(losses.keys().map(|service| describe_loss(cluster, event, service, &losses)));
        let (kind, title) = match event.reason {
            _ if !losses.is_empty() => continue,
            Reason::Cordoned => (EventKind::Cordon, format!("Node {node} was cordoned")),
            Reason::NotReady => {
                (EventKind::NodeFailure, format!("Node {node} stopped being ready"))
            }
            Reason::Rebooted => (EventKind::Restart, format!("Node {node} rebooted")),
            Reason::OutOfMemory => {
                (EventKind::OomKill, format!("A process on node {node} ran out of memory"))
            }
            _ => continue,
        };
        let subject = format!("node {}", normalize_service(node));
        changes.push(Event { title, ..cite_line(kind, &subject, event.line, event.at) });
    }
    changes.extend(list_evictions(cluster, &explained));
    changes
}

/// Lists the events of nodes, skipping any that repeats its node's previous event shortly
/// afterwards.
fn list_node_events(events: &[ClusterEvent]) -> Vec<&ClusterEvent> {
    let mut listed: Vec<&ClusterEvent> = Vec::new();
    for event in events.iter().filter(|event| event.object == Object::Node) {
        let last = listed.iter().rfind(|other| other.name == event.name);
        if !last.is_some_and(|last| last.reason == event.reason && is_close(last.at, event.at)) {
            listed.push(event);
        }
    }
    listed
}

fn is_close(left: Micros, right: Micros) -> bool {
    (left.secs() - right.secs()).abs() <= CLOSE_SECS
}

/// The pods that a cordoned node gave up, or that a failed node took with it.
fn list_losses<'a>(cluster: &Cluster<'a>, cause: &ClusterEvent) -> Losses<'a> {
    let events = cluster.events;
    let is_uncordon = |event: &&ClusterEvent| {
        event.reason == Reason::Uncordoned && event.name == cause.name && event.at > cause.at
    };
    let limit = cause.at.plus_secs(DRAIN_SECS);
    let end = events.iter().find(is_uncordon).map_or(limit, |event| event.at.min(limit));
    let is_lost = |pod: &&ClusterEvent| {
        let node = find_node(events, pod);
        let is_there = node.map_or(is_close(pod.at, cause.at), |node| node == cause.name);
        match cause.reason {
            Reason::Cordoned => is_there && is_stop(pod) && !is_scaled_down(events, pod),
            Reason::NotReady => {
                is_there && pod.reason == Reason::NotReady && is_close(pod.at, cause.at)
            }
            _ => false,
        }
    };
    let times = cause.at.plus_secs(-REPORT_SECS)..=end;
    let pods =
        events.iter().filter(|event| event.object == Object::Pod && times.contains(&event.at));
    let mut losses = Losses::new();
    for pod in pods.filter(is_lost) {
        let service = cluster.name_service(workload_of_pod(&pod.name));
        losses.entry(service).or_default().entry(&pod.name).or_insert(pod);
    }
    losses
}

/// The kubelet also kills a container that fails a probe, but then its pod stays.
fn is_stop(event: &ClusterEvent) -> bool {
    is_eviction(event) || event.reason == Reason::Killing && event.message.starts_with("Stopping")
}

/// The controller that evicts for a taint uses the same reason to call an eviction off.
fn is_eviction(event: &ClusterEvent) -> bool {
    event.reason == Reason::Evicted && !event.message.starts_with("Cancelling")
}

fn is_scaled_down(events: &[ClusterEvent], pod: &ClusterEvent) -> bool {
    let own_set = pod.name.rsplit_once('-').map(|(set, _)| set);
    let mut steps = events.iter().filter(|event| is_close(event.at, pod.at)).filter_map(Step::read);
    steps.any(|step| !step.is_up && Some(step.set) == own_set)
}

/// The node whose kubelet stopped the pod, or else the one to which the pod was last assigned.
fn find_node<'a>(events: &'a [ClusterEvent], pod: &ClusterEvent) -> Option<&'a str> {
    let own =
        || events.iter().filter(|event| event.name == pod.name && event.namespace == pod.namespace);
    let stop = own().find(|event| {
        event.reason == Reason::Killing && !event.node.is_empty() && is_close(event.at, pod.at)
    });
    if let Some(stop) = stop {
        return Some(&stop.node);
    }
    let assignment = own().rfind(|event| event.reason == Reason::Scheduled && event.at < pod.at)?;
    assignment.message.rsplit_once(" to ").map(|(_, node)| node)
}

fn describe_loss(
    cluster: &Cluster<'_>,
    cause: &ClusterEvent,
    service: &str,
    losses: &Losses<'_>,
) -> Event {
    let pods: Vec<&ClusterEvent> =
        losses.get(service).into_iter().flat_map(|pods| pods.values().copied()).collect();
    let is_certain = pods.iter().all(|pod| find_node(cluster.events, pod).is_some());
    let (kind, what) = match cause.reason {
        Reason::Cordoned if is_certain => (EventKind::Drain, "was drained, and"),
        Reason::Cordoned => (EventKind::Drain, "was cordoned, and then"),
        _ => (EventKind::NodeFailure, "stopped being ready, and"),
    };
    let count = format_count(pods.len(), "pod");
    let mut detail = list_names(pods.iter().map(|pod| pod.name.as_str()));
    if losses.len() > 1 {
        let others = losses.keys().map(String::as_str).filter(|other| *other != service);
        detail = format!("{detail}; also pods of {}", list_names(others));
    }
    let first_stop = pods.iter().map(|pod| pod.at).min().unwrap_or(cause.at);
    Event {
        title: format!("Node {} {what} {service} lost {count}", cause.name),
        detail,
        uncertainty_secs: (cause.at.secs() - first_stop.secs()).max(0),
        ..cite_line(kind, service, cause.line, cause.at)
    }
}

/// Lists the evictions of pods that are not in `explained`. Evictions in one workload that are
/// close in time become one change.
fn list_evictions(cluster: &Cluster<'_>, explained: &BTreeSet<&str>) -> Vec<Event> {
    let mut groups: Vec<(&ClusterEvent, BTreeSet<&str>)> = Vec::new();
    for pod in cluster.events.iter().filter(|event| event.object == Object::Pod) {
        if !is_eviction(pod) || explained.contains(pod.name.as_str()) {
            continue;
        }
        let workload = workload_of_pod(&pod.name);
        let group = groups.iter_mut().rfind(|(first, _)| {
            workload_of_pod(&first.name) == workload && is_close(first.at, pod.at)
        });
        match group {
            Some((_, pods)) => {
                pods.insert(&pod.name);
            }
            None => groups.push((pod, [pod.name.as_str()].into())),
        }
    }
    let describe = |(first, pods): (&ClusterEvent, BTreeSet<&str>)| {
        let service = cluster.name_service(workload_of_pod(&first.name));
        Event {
            title: format!("{service} had {} evicted", format_count(pods.len(), "pod")),
            detail: list_names(pods.into_iter()),
            ..cite_line(EventKind::Eviction, &service, first.line, first.at)
        }
    };
    groups.into_iter().map(describe).collect()
}

fn list_names<'a>(mut names: impl Iterator<Item = &'a str>) -> String {
    let shown = names.by_ref().take(MAX_NAMES).collect::<Vec<_>>().join(", ");
    match names.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}
