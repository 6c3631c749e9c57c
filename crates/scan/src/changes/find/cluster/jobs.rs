//! Finds the runs of jobs in Kubernetes' events, and leaves out the routine ones.
//!
//! For example, `cleanup` runs every five minutes for a second, and is only counted. `export` began at
//! 10:00 and has no event for its end, so it has not finished.

use super::{Cluster, cite_line};
use evidence::display::{format_count, format_duration};
use evidence::telemetry::workload_of_job;
use evidence::time::Micros;
use log_explorer::kubernetes::{ClusterEvent, Object, Reason};
use service_types::changes::{Event, EventKind};
use std::collections::BTreeMap;

/// A run this short is routine once the job has run another time. A longer one needs two other runs.
const SHORT_SECS: i64 = 60;

struct Run<'a> {
    job: &'a str,
    start: &'a ClusterEvent,
    end: Option<Micros>,
}

impl Run<'_> {
    fn count_secs(&self, now: Micros) -> i64 {
        self.end.unwrap_or(now).secs() - self.start.at.secs()
    }

    /// Whether other runs of its job ended, and it has not taken much longer than they did.
    fn is_routine(&self, runs: &[Self], now: Micros) -> bool {
        let others = runs.iter().filter(|other| {
            other.job != self.job
                && other.end.is_some()
                && other.start.namespace == self.start.namespace
                && workload_of_job(other.job) == workload_of_job(self.job)
        });
        let secs = self.count_secs(now);
        let alike = others.filter(|other| secs <= 2 * other.count_secs(now) + SHORT_SECS).count();
        alike >= if secs <= SHORT_SECS { 1 } else { 2 }
    }
}

pub(super) fn find_changes(cluster: &Cluster<'_>, skipped: &mut Vec<String>) -> Vec<Event> {
    let now = cluster.window.end;
    let runs = list_runs(cluster.events);
    let near = runs.iter().filter(|run| run.end.is_none_or(|end| cluster.is_near(end)));
    let (routine, others): (Vec<_>, Vec<_>) = near.partition(|run| run.is_routine(&runs, now));
    if !routine.is_empty() {
        let count = format_count(routine.len(), "routine run");
        skipped.push(format!("Left out {count} of jobs that repeat and took their usual time."));
    }
    let describe = |run: &Run<'_>| {
        let subject = cluster.name_service(workload_of_job(run.job));
        let (kind, title) = match run.end {
            Some(end) => {
                let duration = format_duration(end.0 - run.start.at.0);
                (EventKind::JobStart, format!("Job {subject} started and ran for {duration}"))
            }
            None => {
                (EventKind::JobUnfinished, format!("Job {subject} started and has not finished"))
            }
        };
        let detail = run.job.to_owned();
        Event { title, detail, ..cite_line(kind, &subject, run.start.line, run.start.at) }
    };
    others.into_iter().map(describe).collect()
}

fn list_runs(events: &[ClusterEvent]) -> Vec<Run<'_>> {
    let mut runs: BTreeMap<(&str, &str), Run<'_>> = BTreeMap::new();
    for event in events {
        let Some(job) = name_job(event) else { continue };
        let key = (event.namespace.as_str(), job);
        if event.reason == Reason::Created {
            // A job that lost its pod goes on in another.
            runs.entry(key).or_insert(Run { job, start: event, end: None }).end = None;
        } else if let Some(run) = runs.get_mut(&key) {
            run.end.get_or_insert(event.at);
        }
    }
    runs.into_values().collect()
}

/// The Job whose start or end the event may report. Deleting a Job shows only as the end of its pod.
fn name_job(event: &ClusterEvent) -> Option<&str> {
    let message = event.message.as_str();
    match (event.object, event.reason) {
        (Object::Job, Reason::Created | Reason::JobEnded) => Some(&event.name),
        (Object::CronJob, Reason::Created) => message.strip_prefix("Created job "),
        (Object::CronJob, Reason::JobEnded) => {
            message.strip_prefix("Saw completed job: ")?.split(',').next()
        }
        (Object::Pod, Reason::Killing) => event.name.rsplit_once('-').map(|(job, _)| job),
        _ => None,
    }
}
