//! Says in words how an operation has changed.

use super::assessment::Shift;
use super::calls::{Measure, Sides, Target};
use super::compare::{MIN_TRACES, Ranking, Row};
use super::signals::describe_outlier;
use evidence::display::{format_count, format_grouped, format_latency, shorten};
use service_types::changes::Messages;
use service_types::traces::{Change, Operation, Timing};

/// A span may be named after a whole SQL statement, which would bury the sentence.
const MAX_NAME_CHARS: usize = 100;
/// Medians that grew less than this, or than the square root of the tested growth, hide a slowdown.
/// That happens when only some calls are slow.
const MIN_VISIBLE_RATIO: f64 = 2.0;

/// The times to quote for a slowdown.
pub(super) struct Figures {
    pub ms: Sides<f64>,
    /// If not, they are the geometric means that were tested.
    pub are_medians: bool,
}

impl Figures {
    pub fn choose(timings: Sides<&Timing>, shift: Shift) -> Self {
        let before = read_median(timings.baseline, shift.measure);
        let after = read_median(timings.window, shift.measure);
        let min_ratio = shift.ratio.sqrt().max(MIN_VISIBLE_RATIO);
        match before.zip(after) {
            Some((baseline, window)) if window + 1.0 >= min_ratio * (baseline + 1.0) => {
                Self { ms: Sides { baseline, window }, are_medians: true }
            }
            _ => Self { ms: shift.means_ms, are_medians: false },
        }
    }
}

pub(super) fn read_median(timing: &Timing, measure: Measure) -> Option<f64> {
    match measure {
        Measure::Caller => timing.caller_ms,
        Measure::Waiting => timing.waiting_ms,
        Measure::Callee => timing.callee_ms,
        Measure::Own => timing.own_ms,
    }
}

pub(super) fn write_headline(ranking: &Ranking) -> String {
    if !ranking.has_enough_data {
        return format!("Not enough data: a comparison needs {MIN_TRACES} traces on each side.");
    }
    let of_instance = || ranking.rows.iter().find_map(describe_outlier);
    ranking.rows.first().and_then(describe_change).or_else(of_instance).unwrap_or_else(|| {
        "No operation is clearly slower or fails more often than in the baseline.".to_owned()
    })
}

/// `None` without a change.
pub(super) fn describe_change(row: &Row) -> Option<String> {
    let Row { operation, assessment, .. } = row;
    let change = operation.change?;
    let mut sentences = Vec::new();
    if let Some(caller) = &operation.slow_caller {
        sentences.push(format!("Most calls to and from {caller} wait longer."));
    }
    if let Some(shift) = assessment.slowdown {
        sentences.push(describe_slowdown(row, shift));
    }
    if change == Change::Unconfirmed {
        sentences.push(format!(
            "This is unconfirmed: it rests on {}, against {}.",
            format_count(operation.window.requests, "trace"),
            operation.baseline.requests
        ));
    }
    if let Some(failures) = assessment.failures {
        // The stronger of the two comes first.
        if assessment.slowdown.is_some_and(|shift| shift.ratio >= failures.ratio) {
            sentences.push(describe_failures(row));
        } else {
            sentences.insert(0, describe_failures(row));
        }
    }
    if sentences.is_empty() {
        let name = shorten(&operation.name, MAX_NAME_CHARS);
        return Some(format!("{} {name}: {}.", operation.service, change.label()));
    }
    Some(sentences.join(" "))
}

fn describe_slowdown(row: &Row, shift: Shift) -> String {
    let service = &row.operation.service;
    let name = name_operation(row);
    let timings = Sides { baseline: &row.operation.baseline, window: &row.operation.window };
    let Figures { ms, are_medians } = Figures::choose(timings, shift);
    let Sides { baseline: before, window: after } = ms.map(|ms| format_latency(*ms));
    if shift.measure == Measure::Waiting
        && !row.is_queued
        && are_medians
        && let Some(measured) = row.operation.window.callee_ms.map(format_latency)
    {
        return format!(
            "Callers wait {after} for {name}, which {service} measures at {measured}. \
             In the baseline they waited {before}."
        );
    }
    let statement = state_time(row, service, shift.measure, &after);
    let method = if are_medians { "" } else { " (geometric means per trace)" };
    format!("{statement}, against {before} in the baseline{method}.")
}

/// Such as `Calls to pricing (GET /prices) take 4 s`. `service` is what to call the row's service.
pub(super) fn state_time(row: &Row, service: &str, measure: Measure, time: &str) -> String {
    let name = name_operation(row);
    match (measure, row.target) {
        // It may be waiting for something that has no span, such as a lock or a connection.
        (Measure::Own, _) => format!("{service} spends {time} in {name} outside its traced calls"),
        (Measure::Waiting, _) if row.is_queued => {
            format!("Messages wait {time} in the queue before {service} ({name})")
        }
        (Measure::Waiting, _) => format!("Callers wait {time} for {service} ({name})"),
        (_, Target::Pool) => format!("{service} takes {time} to get a connection from its pool"),
        (_, Target::Topic) => {
            format!("{service} takes {time} to publish{}", name_topic(row, " to "))
        }
        (_, Target::Unnamed) => format!("Calls from {service} ({name}) take {time}"),
        _ => format!("Calls to {service} ({name}) take {time}"),
    }
}

pub(super) fn name_operation(row: &Row) -> String {
    shorten(&row.span_name, MAX_NAME_CHARS)
}

/// The row's topic after `preposition`, or nothing if it has none.
pub(super) fn name_topic(row: &Row, preposition: &str) -> String {
    match &row.messages {
        Some(Messages::Published { topic } | Messages::Consumed { topic }) if !topic.is_empty() => {
            format!("{preposition}{}", shorten(topic, MAX_NAME_CHARS))
        }
        _ => String::new(),
    }
}

fn describe_failures(row: &Row) -> String {
    let Operation { service, baseline, window, .. } = &row.operation;
    let name = name_operation(row);
    let group = |count: usize| format_grouped(count as u64);
    let count = |count: usize, noun: &str| format_count(group(count), noun);
    let calls = match row.target {
        // Its calls that succeeded are in other rows, so a share would mislead.
        Target::Unanswered => {
            return format!(
                "{} to {service} ({name}) failed without a server span, against {} in the baseline.",
                count(window.failed, "call"),
                group(baseline.failed)
            );
        }
        Target::Pool => {
            format!("{} of {service} to get a connection", count(window.calls, "attempt"))
        }
        Target::Topic => {
            format!(
                "{} of {service} to publish{}",
                count(window.calls, "attempt"),
                name_topic(row, " to ")
            )
        }
        Target::Unnamed => format!("{} from {service} ({name})", count(window.calls, "call")),
        _ => format!("{} to {service} ({name})", count(window.calls, "call")),
    };
    let statement = format!("{} of {calls} failed", group(window.failed));
    if baseline.calls == 0 {
        return format!("{statement}. The baseline's traces have none to compare with.");
    }
    format!(
        "{statement}, against {} of {} in the baseline.",
        group(baseline.failed),
        group(baseline.calls)
    )
}
