//! Turns the Kubernetes events in the logs into changes, and joins them with those from metrics.
//!
//! `nodes` finds drains, evictions and failures, `rollouts` finds rollouts and scaling, and `jobs` finds
//! the runs of jobs. `newcomers` adds the workloads that log for the first time. A change that the metrics
//! show too is listed once, at the more exact time.
//!
//! For example, `mail` reports version 1.1 in the scrape at 10:00:30, and its new replica set was scaled
//! up at 10:00:04. That is one deploy, at 10:00:04, which cites the log line.

mod jobs;
mod newcomers;
mod nodes;
mod rollouts;
#[cfg(test)]
mod tests;

use super::announcements;
use super::events::sort_events;
use super::titles::find_service;
use evidence::display::format_count;
use evidence::telemetry::normalize_service;
use evidence::time::{Micros, Window};
use log_explorer::LogScope;
use log_explorer::kubernetes::{ClusterEvent, ClusterLines};
use service_types::changes::{Event, EventKind, Instance, Scan, ScanStatus};
use service_types::explore::LineRef;

/// Routine changes, such as scaling, count from this long before the window, as they do in metrics.
const NEAR_SECS: i64 = 900;
/// A new pod may take this long to pull its image, start and be scraped.
const STARTUP_SECS: i64 = 300;
/// A line and a metric may be this far apart for one change, beyond the metric's uncertainty.
const SAME_SECS: i64 = 60;
/// Nobody reads a longer list.
const MAX_CHANGES: usize = 30;

/// The Kubernetes events of one scan, and the context needed to interpret them.
struct Cluster<'a> {
    /// In the order of time.
    events: &'a [ClusterEvent],
    instances: &'a [Instance],
    window: Window,
}

impl Cluster<'_> {
    /// The name of the row that a workload belongs to.
    fn name_service(&self, workload: &str) -> String {
        find_service(workload, self.instances)
            .map_or_else(|| normalize_service(workload), str::to_owned)
    }

    fn is_near(&self, at: Micros) -> bool {
        at >= self.window.start.plus_secs(-NEAR_SECS)
    }
}

/// A change without a title that cites a line.
pub(super) fn cite_line(kind: EventKind, subject: &str, line: LineRef, at: Micros) -> Event {
    Event {
        kind,
        at,
        subject: subject.to_owned(),
        evidence: Some(line.evidence),
        row: usize::try_from(line.index).ok(),
        ..Event::default()
    }
}

/// Removes the changes that only their time ties to the scope, and returns a sentence that counts them.
pub(super) fn keep_admitted(
    changes: &mut Vec<Event>,
    scope: &LogScope,
    noun: &str,
) -> Option<String> {
    let removed = changes.extract_if(.., |change| !scope.admits(&change.subject)).count();
    describe_left_out(removed, noun)
}

pub(super) fn describe_left_out(removed: usize, noun: &str) -> Option<String> {
    let count = format_count(removed, noun);
    (removed > 0).then(|| format!("Left out {count} that may be outside the incident's scope."))
}

/// Adds the changes of a scan of logs to `known`, and tells a complete scan what was left out.
pub(in crate::changes) fn add_changes(
    lines: &ClusterLines,
    scan: &mut Scan,
    instances: &[Instance],
    known: &mut Vec<Event>,
) {
    let window = scan.windows.incident;
    let mut skipped = join_changes(lines, instances, window, known);
    skipped.extend(announcements::join_changes(lines, instances, window.start, known));
    if scan.status == ScanStatus::Complete {
        scan.skipped.extend(skipped);
    }
}

/// Returns one sentence for each thing that it left out.
fn join_changes(
    lines: &ClusterLines,
    instances: &[Instance],
    window: Window,
    known: &mut Vec<Event>,
) -> Vec<String> {
    let cluster = Cluster { events: &lines.events, instances, window };
    let mut skipped = lines.gaps.clone();
    let rollouts = rollouts::find_changes(&cluster);
    let mut found = nodes::find_changes(&cluster);
    found.extend(jobs::find_changes(&cluster, &mut skipped));
    // The last rollout before a deploy is the one that brought its version.
    for change in rollouts.into_iter().rev() {
        let is_deploy = |other: &&mut Event| is_deploy_of(other, &change);
        match known.iter_mut().filter(is_deploy).min_by_key(|deploy| deploy.at) {
            Some(deploy) => date_deploy(deploy, &change),
            None => found.push(change),
        }
    }
    found.retain(|change| !known.iter().any(|other| is_same(other, change)));
    let is_explained =
        |service: &str| known.iter().chain(&found).any(|change| change.subject == service);
    let mut newcomers = newcomers::find_changes(&cluster, lines);
    newcomers.retain(|change| !is_explained(&change.subject));
    found.append(&mut newcomers);
    skipped.extend(keep_admitted(&mut found, &lines.scope, "event"));

    sort_events(&mut found, window.start);
    if found.len() > MAX_CHANGES {
        let count = format_count(found.len() - MAX_CHANGES, "more distant event");
        skipped.push(format!("Left out {count} of the cluster."));
        found.truncate(MAX_CHANGES);
    }
    known.append(&mut found);
    skipped
}

/// Whether `deploy`, found in metrics, is the same change as the logged `rollout`. A deploy that
/// already has its time from a log line does not match.
fn is_deploy_of(deploy: &Event, rollout: &Event) -> bool {
    let earliest = deploy.at.plus_secs(-deploy.uncertainty_secs - STARTUP_SECS);
    // A start time has whole seconds, and comes from another clock.
    let latest = deploy.at.plus_secs(SAME_SECS);
    rollout.kind == EventKind::Rollout
        && matches!(deploy.kind, EventKind::Deploy | EventKind::Rollout)
        && !deploy.is_logged()
        && deploy.subject == rollout.subject
        && (earliest..=latest).contains(&rollout.at)
}

/// Moves a deploy whose time is uncertain back to the logged rollout. The deploy then cites the log
/// line, since its row in the scan of metrics has the later time.
fn date_deploy(deploy: &mut Event, rollout: &Event) {
    if deploy.uncertainty_secs > 0 && rollout.at <= deploy.at {
        deploy.at = rollout.at;
        deploy.uncertainty_secs = 0;
        deploy.evidence = rollout.evidence;
        deploy.row = rollout.row;
        deploy.query.clear();
    }
}

fn is_same(known: &Event, logged: &Event) -> bool {
    let is_job = |kind| matches!(kind, EventKind::JobStart | EventKind::JobUnfinished);
    (known.kind == logged.kind || is_job(known.kind) && is_job(logged.kind))
        && known.subject == logged.subject
        && (known.at.secs() - logged.at.secs()).abs() <= SAME_SECS + known.uncertainty_secs
}
