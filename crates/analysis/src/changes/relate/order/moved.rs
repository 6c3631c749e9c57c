//! Answers "What moved first?".
//!
//! A signal qualifies if it began before or with the failure, in the failing service or in something
//! that it uses, and is no symptom. Running out and being down come first, and a guessed metric only if
//! nothing known qualifies. Where nothing says who uses a database or a worker, it qualifies by its time
//! alone, but only if it is under strain, and the answer says that no link was measured.
//! The other members of a cluster are linked. Much moves in all of them when one fails, so they too
//! qualify only under strain.
//!
//! For example, `cart` fails from 10:02. The memory of `cache` rose from 10:00 until it was full, and
//! the CPU use of `cart` tripled at 10:01. Both are answers, and without the CPU there is only one.
//!
//! A service is under strain if it is saturated or down, or if its CPU use rose before the onset. A
//! signal is too late if it begins more than a step after both the onset and the failure's first sample.

use super::failing::{Focus, SAME_TIME_SECS, can_fail_itself, is_troubled_call};
use super::graph::{Graph, is_machine};
use super::line::quote_signal;
use super::{Viewpoint, has_risen};
use crate::changes::relate::services::row::{Row, has_moved, has_recovered};
use crate::changes::relate::services::sentences::is_nearly_full;
use api::changes::{Answer, Sentence, Signal, SignalKind};
use evidence::time::Micros;

/// With two changes and the failure, these make five answers.
const MAX_ANSWERS: usize = 2;
/// A service that is further away would have troubled the calls to those between.
const MAX_STEPS: usize = 2;
/// Without a measured link, only a start this close to the onset is more than chance.
const UNLINKED_SECS: i64 = 300;
/// Targets are scraped at different moments, so what began together can show a step of the scan apart.
const STEP_SECS: i64 = 20;
/// A smaller share of a signal's whole change may be a drift that has nothing to do with it.
const MIN_EARLY_PROGRESS: f64 = 0.1;

/// The most telling first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    /// It ran out of something, or is down.
    Exhausted,
    /// It uses far more of something, restarts, or has its load on fewer instances.
    Strained,
    /// Any other known level, load or trouble with calls.
    Shifted,
    Guessed,
}

pub(super) struct Movement<'a> {
    pub row: &'a Row<'a>,
    pub signal: &'a Signal,
    class: Class,
    /// The name of the failing service, if no measured link leads from there to this row's service.
    unlinked_from: Option<&'a str>,
}

pub(super) fn choose<'a>(
    graph: &Graph<'a>,
    focus: &Focus<'a>,
    viewpoint: Viewpoint<'_>,
) -> Vec<Movement<'a>> {
    let rows = graph.rows.iter().filter(|row| viewpoint.shows_row(row));
    let mut movements: Vec<Movement<'a>> =
        rows.filter_map(|row| find_movement(row, graph, focus, viewpoint)).collect();
    // A process that has run out of something also times its calls as slow, however fast the callee is.
    let own = movements.iter().find(|movement| movement.row.name == focus.row.name);
    let exhausted = own.filter(|own| own.class == Class::Exhausted);
    if let Some(since) = exhausted.and_then(|own| own.signal.shift.began) {
        movements.retain(|Movement { signal, .. }| {
            !(signal.kind == SignalKind::Latency && signal.shift.began > Some(since))
        });
    }
    // A machine is shared by much else, so without a link it is the last resort.
    let is_remote = |movement: &Movement<'_>| {
        movement.unlinked_from.is_some() && is_machine(&movement.row.name)
    };
    movements.sort_by_key(|movement| {
        let began = movement.signal.shift.began;
        let is_unlinked = movement.unlinked_from.is_some();
        (is_remote(movement), movement.class, is_unlinked, began.is_none(), began)
    });
    let mut chosen: Vec<Movement<'a>> = Vec::new();
    for movement in movements {
        let adds_to = |first: &Movement<'_>| match movement.unlinked_from {
            Some(_) => !is_remote(&movement) && first.row.name == focus.row.name,
            None => movement.class < Class::Guessed,
        };
        if chosen.len() < MAX_ANSWERS && chosen.first().is_none_or(adds_to) {
            chosen.push(movement);
        }
    }
    chosen
}

/// Finds the row's qualifying signal with the most telling `Class`. Among equals, it prefers a
/// signal that has not recovered, and then the earliest.
fn find_movement<'a>(
    row: &'a Row<'a>,
    graph: &Graph<'a>,
    focus: &Focus<'a>,
    viewpoint: Viewpoint<'_>,
) -> Option<Movement<'a>> {
    let steps = graph.count_steps(&focus.row.name, &row.name);
    let is_linked = steps.is_some_and(|steps| steps <= MAX_STEPS);
    let is_member = graph.clusters.are_together(&focus.row.name, &row.name)
        || graph.clusters.is_alerted(&row.name, viewpoint.labels);
    if !is_linked && !is_member && !graph.is_unmapped(&row.name) {
        return None;
    }
    let onset = focus.find_onset();
    let latest = find_latest_start(focus);
    let is_timely = |signal: &Signal| match signal.shift.began {
        Some(began) if began > latest => false,
        Some(began) => is_linked || is_member || began >= onset.plus_secs(-UNLINKED_SECS),
        // Traces have no times, and show calls that no metric counts.
        None => is_troubled_call(signal) && signal.shift.points.is_empty(),
    };
    let is_focus = row.name == focus.row.name;
    let is_store = !is_focus && !can_fail_itself(row, graph);
    let seen = row.seen.iter().copied().filter(|signal| {
        is_focus && signal.kind == SignalKind::Traffic
            || is_store && signal.service == focus.row.name
    });
    let unlinked_from = (!is_linked && !is_member).then_some(focus.row.name.as_str());
    let mut movements = Vec::new();
    for signal in row.own.iter().copied().chain(seen) {
        let is_seen = signal.service != row.name;
        let Some(class) = classify(signal, is_seen) else { continue };
        let is_strain = match signal.kind {
            SignalKind::Saturation | SignalKind::Down => true,
            // Retries keep the victims busy too, but only once the failure has begun.
            SignalKind::Cpu => signal.shift.began < Some(onset.plus_secs(-STEP_SECS)),
            _ => false,
        };
        // A probe repeats the failure from outside, unless it probes something that is known to be used.
        let is_symptom =
            is_failure(signal, focus, viewpoint) || signal.is_probe && (is_focus || !is_linked);
        // The calls that multiplied are told once, in the row of their caller.
        let is_repeated = is_seen && !is_focus && signal.kind == SignalKind::Traffic;
        // A restart or rollout that was over before the onset is no part of the incident.
        let is_over = signal.ended.is_some_and(|ended| ended < onset);
        if is_timely(signal)
            && (is_linked || is_strain && class < Class::Guessed)
            && !(is_symptom || is_repeated || is_over || signal.is_left_over)
            && viewpoint.shows(&signal.shift.key)
        {
            movements.push(Movement { row, signal, class, unlinked_from });
        }
    }
    movements.into_iter().min_by_key(|Movement { signal, class, .. }| {
        let began = signal.shift.began;
        (*class, has_recovered(signal), began.is_none(), began)
    })
}

/// What shows only after this time followed the failure.
fn find_latest_start(focus: &Focus<'_>) -> Micros {
    let onset = focus.find_onset();
    let latest = onset.plus_secs(SAME_TIME_SECS);
    // The failure's first sample is as late as any other metric's, so it needs less allowance.
    let sampled = focus.failure.and_then(|failure| failure.shift.began);
    sampled.map_or(latest, |began| latest.min(began.max(onset).plus_secs(STEP_SECS)))
}

/// Whether it is the measured failure or what the alert watches. An alert on errors or latency also
/// reads the count of requests, whose rise is news.
fn is_failure(signal: &Signal, focus: &Focus<'_>, viewpoint: Viewpoint<'_>) -> bool {
    let is_watched = signal.service == focus.name_alerted()
        && viewpoint.metrics.contains(&signal.shift.name)
        && (signal.kind != SignalKind::Traffic || focus.failure.is_none());
    is_watched || focus.failure.is_some_and(|failure| std::ptr::eq(failure, signal))
}

/// `None` if it did not move enough, or if it only describes a failure, as a service's own errors do.
fn classify(signal: &Signal, is_seen: bool) -> Option<Class> {
    use SignalKind::{Cpu, Down, Errors, Gauge, Lag, Latency, Memory, Restarts};
    use SignalKind::{Saturation, Traffic};
    let class = match signal.kind {
        _ if is_nearly_full(signal) => Class::Exhausted,
        _ if signal.is_share_of_traffic() && has_moved(signal) => Class::Strained,
        _ if !signal.stands_out() => return None,
        Down => Class::Exhausted,
        Saturation | Restarts | Memory | Cpu | Lag => Class::Strained,
        Gauge => Class::Shifted,
        Traffic if has_risen(signal) => Class::Shifted,
        Errors | Latency if is_seen => Class::Shifted,
        _ => return None,
    };
    Some(if signal.is_guess { Class::Guessed } else { class })
}

/// A signal is dated by its steepest part, which can follow the failure. This finds its last sample
/// before the failure, if it had left the range of its baseline by then.
fn find_early_sample(movement: &Movement<'_>, failed: Micros) -> Option<Micros> {
    let shift = &movement.signal.shift;
    let (before, after) = shift.before.zip(shift.after)?;
    let to_progress = |value: f64| (value - before) / (after - before);
    let baseline_end = movement.row.times.windows.baseline.end;
    let usual = shift.points.iter().filter(|(at, _)| *at <= baseline_end);
    let noise = usual.map(|(_, value)| to_progress(*value)).fold(MIN_EARLY_PROGRESS, f64::max);
    let &(at, value) = shift.points.iter().rfind(|(at, _)| *at <= failed)?;
    (shift.began? > failed && to_progress(value) > noise).then_some(at)
}

pub(super) fn describe(movement: &Movement<'_>, failed: Option<Micros>) -> Answer {
    let Movement { row, signal, .. } = movement;
    let mut answer = quote_signal(signal, &row.name);
    answer.at = failed.and_then(|failed| find_early_sample(movement, failed)).or(answer.at);
    if movement.unlinked_from.is_some() {
        let mut sentence = Sentence::default();
        Answer::TIMING_ONLY.clone_into(&mut sentence.text);
        answer.sentences.push(sentence);
    }
    answer
}
