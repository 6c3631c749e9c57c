//! Finds the workloads that log for the first time, such as a job that nothing else reports.
//!
//! For example, the logs reach back to 09:00, and the first line of `export` is at 10:00. No metric
//! describes it, so it is new. A scraped service that had been quiet is not.

use super::{Cluster, cite_line};
use crate::changes::interpret::directory::address::find_instance;
use evidence::display::format_duration;
use evidence::telemetry::FieldRole;
use file_readers::logs::record;
use log_explorer::kubernetes::ClusterLines;
use service_types::changes::{Event, EventKind};
use service_types::explore::{LogLine, Severity};

/// Many programs that run all the time are silent for a few minutes.
const MIN_SILENCE_SECS: i64 = 600;

pub(super) fn find_changes(cluster: &Cluster<'_>, lines: &ClusterLines) -> Vec<Event> {
    let Some(start) = lines.first_lines.iter().find_map(|line| line.at) else { return Vec::new() };
    let describe = |line: &LogLine| {
        let at = line.at.filter(|at| *at >= start.plus_secs(MIN_SILENCE_SECS))?;
        let service = cluster.name_service(&line.service);
        let host = record::find(line, &lines.roles, FieldRole::Origin);
        let is_scraped = cluster.instances.iter().any(|instance| instance.service == service)
            || host.is_some_and(|(_, host)| find_instance(host, cluster.instances).is_some());
        // A program that logs only its problems begins to do so as an effect of the incident.
        let is_complaint = matches!(line.severity, Severity::Error | Severity::Warn);
        if service.is_empty() || is_scraped || is_complaint || !cluster.is_near(at) {
            return None;
        }
        let silence = format_duration(at.0 - start.0);
        let title = format!("{service} logged for the first time in at least {silence}");
        Some(Event { title, ..cite_line(EventKind::FirstLog, &service, line.id, at) })
    };
    lines.first_lines.iter().filter_map(describe).collect()
}
