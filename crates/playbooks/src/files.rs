//! Evaluates checks on thread dumps, logs and command output.

use super::evaluate::{Measurement, Observation, PERIOD_SECS};
use super::subject::Subject;
use super::{Check, FileMeasure};
use evidence::time::{Micros, Window};
use file_readers::files::readers::groups::Group;
use file_readers::files::readers::log::Log;
use file_readers::files::readers::request_log::Request;
use file_readers::files::readers::thread_dump::Dump;
use file_readers::files::report::Report;

pub struct AnalyzedFile<'a, Id> {
    pub id: Id,
    pub report: &'a Report,
    /// The capture time given by a user.
    pub captured_at: Option<Micros>,
}

/// The files with a match, or all that were used if there is none.
pub(super) fn list_files<Id: Copy + PartialEq>(
    check: &Check,
    observations: &[&Observation],
    files: &[AnalyzedFile<'_, Id>],
) -> Vec<Id> {
    let has_match = observations.iter().any(|seen| check.is_met_by(seen));
    let used = observations.iter().filter(|seen| !has_match || check.is_met_by(seen));
    let mut ids: Vec<Id> = used.filter_map(|seen| Some(files.get(seen.file?)?.id)).collect();
    ids.dedup();
    ids
}

pub(super) fn measure_files<Id>(
    check: &Check,
    files: &[AnalyzedFile<'_, Id>],
    window: Option<Window>,
) -> Option<Measurement> {
    let measure = check.file.as_ref()?;
    let (input, items) = match measure {
        FileMeasure::LockWaiters { .. } => ("a thread dump", "dumps"),
        FileMeasure::RemoteTime { .. } => ("a request log with such requests", "slowest requests"),
        FileMeasure::Rebalances => ("the group coordinator's log", "logs"),
        FileMeasure::PartitionsPerMember => ("kafka-consumer-groups output", "groups"),
    };
    let mut observed = Vec::new();
    for (index, file) in files.iter().enumerate() {
        let inside =
            observe(measure, file, window).into_iter().filter(|seen| is_within(window, seen.at));
        observed.extend(inside.map(|seen| Observation { file: Some(index), ..seen }));
    }
    let range = if window.is_some() { " from this time range" } else { "" };
    Some(Measurement::from_files(observed, Some(items), format!("Needs {input}{range}")))
}

fn is_within(window: Option<Window>, at: Option<Micros>) -> bool {
    window
        .zip(at)
        .is_none_or(|(window, at)| (window.start.secs()..=window.end.secs()).contains(&at.secs()))
}

fn observe<Id>(
    measure: &FileMeasure,
    file: &AnalyzedFile<'_, Id>,
    window: Option<Window>,
) -> Vec<Observation> {
    match (measure, file.report) {
        (FileMeasure::LockWaiters { frame }, Report::ThreadDumps(report)) => {
            let corrected = file.captured_at.filter(|_| report.dumps.len() == 1);
            report.dumps.iter().filter_map(|dump| count_waiters(dump, frame, corrected)).collect()
        }
        (FileMeasure::RemoteTime { api }, Report::RequestLog(log)) => {
            log.slowest.iter().filter_map(|request| read_remote_time(request, api)).collect()
        }
        (FileMeasure::Rebalances, Report::Log(log)) => {
            count_rebalances(log, window).into_iter().collect::<Vec<_>>()
        }
        (FileMeasure::PartitionsPerMember, Report::Groups(report)) => report
            .groups
            .iter()
            .filter_map(|group| count_partitions(group, file.captured_at))
            .collect(),
        _ => Vec::new(),
    }
}

fn count_waiters(dump: &Dump, frame: &str, corrected: Option<Micros>) -> Option<Observation> {
    let locks = dump
        .contended_locks
        .iter()
        .filter(|lock| lock.stack.iter().any(|line| line.contains(frame)));
    let lock = locks.max_by_key(|lock| lock.waiters);
    let owner = lock.and_then(|lock| lock.owner.as_ref()).map(|owner| format!("Held by {owner}"));
    let waiters = lock.map_or(0, |lock| lock.waiters) as f64;
    ((dump.shows_locks && !dump.truncated) || lock.is_some()).then(|| Observation {
        subject: Subject::from_broker(dump.broker_id),
        ..Observation::new(waiters, owner.unwrap_or_default(), corrected.or(dump.taken_at))
    })
}

fn read_remote_time(request: &Request, api: &str) -> Option<Observation> {
    let is_wanted = request.api.replace('_', "").eq_ignore_ascii_case(&api.replace('_', ""));
    let name = format!("Line {}, {} ms in total", request.line, request.total_ms);
    Some(Observation::new(request.remote_ms.filter(|_| is_wanted)?, name, request.at))
}

/// Finds the group with the most rebalances in one period. A log without any coordinator message
/// says nothing about rebalances.
fn count_rebalances(log: &Log, window: Option<Window>) -> Option<Observation> {
    let logged = Window::new(log.first?, log.last?)?;
    if log.groups.is_empty() || window.is_some_and(|window| !window.overlaps(logged)) {
        return None;
    }
    let mut peak = Observation::new(0.0, String::new(), None);
    for group in &log.groups {
        let mut times: Vec<Micros> = group.events.iter().filter_map(|event| event.at).collect();
        times.retain(|at| is_within(window, Some(*at)));
        if let Some(busiest) = find_busiest_period(&group.group, times)
            && busiest.value > peak.value
        {
            peak = busiest;
        }
    }
    // A very long log lists only its first rebalances.
    let lists_all = log.groups.iter().all(|group| group.events.len() as u64 == group.rebalances);
    (lists_all || peak.value > 0.0).then_some(peak)
}

/// The first period with the most of a group's rebalances, which started at `times`.
pub(super) fn find_busiest_period(group: &str, mut times: Vec<Micros>) -> Option<Observation> {
    times.sort_unstable();
    let counts = times.iter().enumerate().map(|(index, start)| {
        (*start, times.partition_point(|at| *at <= start.plus_secs(PERIOD_SECS)) - index)
    });
    let (start, count) = counts.rev().max_by_key(|(_, count)| *count)?;
    Some(Observation {
        subject: Subject::from_group(group),
        span: Window::new(start, start.plus_secs(PERIOD_SECS)),
        ..Observation::new(count as f64, group.to_owned(), Some(start))
    })
}

fn count_partitions(group: &Group, at: Option<Micros>) -> Option<Observation> {
    Some(Observation {
        subject: Subject::from_group(&group.name),
        ..Observation::new(group.max_partitions_per_member()? as f64, group.name.clone(), at)
    })
}
