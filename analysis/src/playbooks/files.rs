//! Evaluates checks on thread dumps, logs and command output.

use super::evaluate::{Observation, PERIOD_SECS};
use super::{Check, Evaluation, FileMeasure, Status};
use crate::Report;
use crate::groups::Group;
use crate::log::Log;
use crate::request_log::Request;
use crate::thread_dump::Dump;
use evidence::time::{Micros, Window};

pub struct AnalyzedFile<'a, Id> {
    pub id: Id,
    pub report: &'a Report,
    /// The capture time given by a user.
    pub captured_at: Option<Micros>,
}

/// Returns the result and the files it rests on, or `None` if the check does not read files.
/// Content dated outside `window` is ignored.
pub fn evaluate_files<Id: Copy + PartialEq>(
    check: &Check,
    files: &[AnalyzedFile<'_, Id>],
    window: Option<Window>,
) -> Option<(Evaluation, Vec<Id>)> {
    let measure = check.file.as_ref()?;
    let (input, items) = match measure {
        FileMeasure::LockWaiters { .. } => ("a thread dump", "dumps"),
        FileMeasure::RemoteTime { .. } => ("a request log with such requests", "slowest requests"),
        FileMeasure::Rebalances => ("the group coordinator's log", "logs"),
        FileMeasure::PartitionsPerMember => ("kafka-consumer-groups output", "groups"),
    };
    let mut observed = Vec::new();
    for file in files {
        let inside =
            observe(measure, file, window).into_iter().filter(|seen| is_within(window, seen.at));
        observed.extend(inside.map(|seen| (file.id, seen)));
    }
    let Some((_, worst)) = check.find_worst(observed.iter(), |(_, seen)| seen.value) else {
        let range = if window.is_some() { " from this time range" } else { "" };
        return Some((Evaluation::without_data(format!("Needs {input}{range}")), Vec::new()));
    };
    let is_match = |seen: &Observation| check.threshold().is_met_by(seen.value);
    let matches = observed.iter().filter(|(_, seen)| is_match(seen)).count();
    let evaluation =
        check.judge(worst, true, &format!("matched in {matches} of {} {items}", observed.len()));
    observed.retain(|(_, seen)| evaluation.status != Status::Matched || is_match(seen));
    let mut ids: Vec<Id> = observed.iter().map(|(id, _)| *id).collect();
    ids.dedup();
    Some((evaluation, ids))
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
            Vec::from_iter(count_rebalances(log, window))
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
    let owner = lock.and_then(|lock| lock.owner.as_ref());
    ((dump.shows_locks && !dump.truncated) || lock.is_some()).then(|| Observation {
        value: lock.map_or(0, |lock| lock.waiters) as f64,
        subject: owner.map(|owner| format!("Held by {owner}")).unwrap_or_default(),
        at: corrected.or(dump.taken_at),
    })
}

fn read_remote_time(request: &Request, api: &str) -> Option<Observation> {
    let is_wanted = request.api.replace('_', "").eq_ignore_ascii_case(&api.replace('_', ""));
    Some(Observation {
        value: request.remote_ms.filter(|_| is_wanted)?,
        subject: format!("Line {}, {} ms in total", request.line, request.total_ms),
        at: request.at,
    })
}

/// Finds the group with the most rebalances in one period. A log without any coordinator message
/// says nothing about rebalances.
fn count_rebalances(log: &Log, window: Option<Window>) -> Option<Observation> {
    let logged = Window::new(log.first?, log.last?)?;
    if log.groups.is_empty() || window.is_some_and(|window| !window.overlaps(logged)) {
        return None;
    }
    let mut peak = Observation { value: 0.0, subject: String::new(), at: None };
    for group in &log.groups {
        let mut times: Vec<Micros> = group.events.iter().filter_map(|event| event.at).collect();
        times.retain(|at| is_within(window, Some(*at)));
        times.sort_unstable();
        for (index, start) in times.iter().enumerate() {
            let count =
                (times.partition_point(|at| *at <= start.plus_secs(PERIOD_SECS)) - index) as f64;
            if count > peak.value {
                peak = Observation { value: count, subject: group.group.clone(), at: Some(*start) };
            }
        }
    }
    // A very long log lists only its first rebalances.
    let lists_all = log.groups.iter().all(|group| group.events.len() as u64 == group.rebalances);
    (lists_all || peak.value > 0.0).then_some(peak)
}

fn count_partitions(group: &Group, at: Option<Micros>) -> Option<Observation> {
    Some(Observation {
        value: group.max_partitions_per_member()? as f64,
        subject: group.name.clone(),
        at,
    })
}
