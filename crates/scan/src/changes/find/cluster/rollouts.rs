//! Finds rollouts and scaling in the events with which a Deployment resizes its replica sets.
//!
//! A rollout begins when a replica set gets its first pods, and ends when another has none left. Any
//! other step is scaling. The version is the tag of the image that the new pods pulled.
//!
//! For example, the steps `b 0→1, a 2→1, b 1→2, a 1→0, b 2→5` are one rollout and then scaling to five.

use super::{Cluster, cite_line};
use crate::changes::find::deploys::find_tag;
use evidence::display::format_count;
use log_explorer::kubernetes::{ClusterEvent, Object, Reason};
use service_types::changes::{Event, EventKind};
use std::collections::{BTreeMap, BTreeSet};

/// Kubernetes' default deadline for the next step of a rollout.
const PROGRESS_SECS: i64 = 600;
/// If the old pods must go first, the new ones follow within their grace period and this margin.
const REPLACEMENT_SECS: i64 = 90;

/// One resizing of a replica set.
pub(super) struct Step<'a> {
    pub event: &'a ClusterEvent,
    pub set: &'a str,
    pub is_up: bool,
    /// The previous number of replicas. Some versions of Kubernetes omit it for a new replica set,
    /// and versions before 1.25 always omit it.
    from: Option<u32>,
    to: u32,
}

impl<'a> Step<'a> {
    /// Reads `Scaled up replica set a from 1 to 2`, which older Kubernetes writes as `to 2 from 1`.
    pub fn read(event: &'a ClusterEvent) -> Option<Self> {
        if (event.object, event.reason) != (Object::Deployment, Reason::Scaled) {
            return None;
        }
        let (start, rest) = event.message.split_once(" replica set ")?;
        let words = || rest.split_whitespace();
        let find_count = |word: &str| -> Option<u32> {
            words().skip_while(|other| *other != word).nth(1)?.parse().ok()
        };
        let is_up = start.ends_with(" up");
        Some(Self {
            event,
            set: words().next()?,
            is_up,
            from: find_count("from"),
            to: find_count("to")?,
        })
    }

    fn is_within(&self, other: &Self, secs: i64) -> bool {
        (self.event.at.secs() - other.event.at.secs()).abs() <= secs
    }

    /// Whether it gives a replica set its first pods, unless that set was also the last to be resized.
    fn begins_rollout(&self, previous: Option<&Self>) -> bool {
        self.is_up
            && self.from.unwrap_or(0) == 0
            && previous.is_none_or(|previous| previous.set != self.set)
    }
}

/// In the order of time for each Deployment.
pub(super) fn find_changes(cluster: &Cluster<'_>) -> Vec<Event> {
    let mut deployments: BTreeMap<(&str, &str), Vec<Step<'_>>> = BTreeMap::new();
    for step in cluster.events.iter().filter_map(Step::read) {
        let event = step.event;
        let steps = deployments.entry((&event.namespace, &event.name)).or_default();
        // An exporter that restarts sends its events again.
        if steps.last().is_none_or(|last| last.event.message != event.message) {
            steps.push(step);
        }
    }
    deployments.values().flat_map(|steps| list_changes(cluster, steps)).collect()
}

fn list_changes(cluster: &Cluster<'_>, steps: &[Step<'_>]) -> Vec<Event> {
    let mut changes = Vec::new();
    // The replica set that is being rolled out, and the last that had pods.
    let mut arriving: Option<&str> = None;
    let mut current: Option<&Step<'_>> = None;
    let mut previous: Option<&Step<'_>> = None;
    for step in steps {
        let has_stalled = previous.is_some_and(|last| !step.is_within(last, PROGRESS_SECS));
        arriving = arriving.filter(|_| !has_stalled);
        let makes_room = |other: &Step<'_>| {
            other.is_up && other.set != step.set && other.is_within(step, REPLACEMENT_SECS)
        };
        if step.begins_rollout(current) {
            changes.push(describe_rollout(cluster, step, steps));
            arriving = Some(step.set);
        } else if let Some(set) = arriving.filter(|set| step.is_up == (step.set == *set)) {
            arriving = (step.to > 0).then_some(set);
        } else if cluster.is_near(step.event.at) && (step.is_up || !steps.iter().any(makes_room)) {
            changes.push(describe_scaling(cluster, step));
        }
        if step.is_up || current.is_none() {
            current = Some(step);
        }
        previous = Some(step);
    }
    changes
}

fn describe_rollout(cluster: &Cluster<'_>, step: &Step<'_>, steps: &[Step<'_>]) -> Event {
    let ClusterEvent { name, namespace, line, at, .. } = step.event;
    let subject = cluster.name_service(name);
    let has_run_before = steps.iter().any(|other| other.set == step.set && other.event.at < *at);
    let title = if steps.iter().all(|other| other.set == step.set) {
        // A rollout whose pods never become ready looks the same as a first start.
        format!("{subject} began a rollout or started from no pods")
    } else if has_run_before {
        format!("{subject} rolled back")
    } else {
        format!("{subject} rolled out")
    };
    Event {
        title,
        detail: namespace.clone(),
        after: find_version(cluster.events, step).unwrap_or_default().to_owned(),
        ..cite_line(EventKind::Rollout, &subject, *line, *at)
    }
}

fn describe_scaling(cluster: &Cluster<'_>, step: &Step<'_>) -> Event {
    let ClusterEvent { name, namespace, line, at, .. } = step.event;
    let subject = cluster.name_service(name);
    Event {
        title: format!("{subject} scaled {}", if step.is_up { "up" } else { "down" }),
        detail: namespace.clone(),
        after: format_count(step.to, "replica"),
        ..cite_line(EventKind::Scaling, &subject, *line, *at)
    }
}

/// The tag of the image that is named after the Deployment. The others may be those of sidecars.
fn find_version<'a>(events: &'a [ClusterEvent], step: &Step<'_>) -> Option<&'a str> {
    let is_own_pull = |event: &&ClusterEvent| {
        event.reason == Reason::Pulled
            && event.name.rsplit_once('-').is_some_and(|(set, _)| set == step.set)
    };
    let images =
        events.iter().filter(is_own_pull).filter_map(|pull| pull.message.split('"').nth(1));
    let is_named = |image: &&str| {
        let program = image.rsplit('/').next().and_then(|last| last.split_once([':', '@']));
        program.is_some_and(|(program, _)| step.event.name.contains(program))
    };
    let tags: BTreeSet<&str> = images.filter(is_named).map(find_tag).collect();
    tags.first().copied().filter(|_| tags.len() == 1)
}
