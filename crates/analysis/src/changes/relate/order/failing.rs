//! Answers "Where does it fail?".
//!
//! The path starts at the service that the alert names, or else at the loudest failing one. It follows
//! the calls that fail or slow down, and ends before a database, cache or third party that measures no
//! trouble with its own requests. That one may be what moved first, and its caller has the error text.
//!
//! For example, the calls of `web` to `cart` fail, and so do those of `cart` to `cache`. It fails in
//! `cart`, and `web` passes the failure on.

use super::Viewpoint;
use super::graph::{Graph, list_publishers};
use super::line::{quote_pattern, quote_signal};
use crate::changes::relate::services::row::{
    Pattern, Row, find_consumed_topic, has_moved, has_recovered,
};
use api::changes::{Answer, STANDS_OUT, Signal, SignalKind};
use api::explore::Severity;
use evidence::telemetry::{LabelRole, normalize_service};
use evidence::time::Micros;

/// A metric shows a change up to this much later than a log or another metric does.
pub(super) const SAME_TIME_SECS: i64 = 60;

/// The ways to fail, the most telling first.
const FAILURES: [SignalKind; 7] = {
    use SignalKind::{Down, Errors, Lag, Latency, OwnTime, Stopped, Waiting};
    [Errors, Latency, Down, Lag, Stopped, OwnTime, Waiting]
};

/// The service around which the other two questions are answered.
pub(super) struct Focus<'a> {
    pub row: &'a Row<'a>,
    /// The services before it on the path from the alert.
    path: Vec<&'a Row<'a>>,
    /// `None` if only its logs show a failure, or if it does not fail, like a disk that fills up.
    pub failure: Option<&'a Signal>,
    /// When it began to fail, if the data shows that.
    pub began: Option<Micros>,
}

impl Focus<'_> {
    /// The service at which the path starts.
    pub fn name_alerted(&self) -> &str {
        &self.path.first().unwrap_or(&self.row).name
    }

    /// What happened after this time did not start the incident.
    pub fn find_onset(&self) -> Micros {
        let start = self.row.times.start();
        self.began.map_or(start, |began| began.max(start))
    }
}

/// `None` if nothing stands out.
pub(super) fn find_focus<'a>(graph: &Graph<'a>, viewpoint: Viewpoint<'_>) -> Option<Focus<'a>> {
    let mut row = find_start(graph, viewpoint)?;
    let mut path: Vec<&Row<'_>> = Vec::new();
    while let Some(next) = find_next(row, graph, viewpoint)
        && next.name != row.name
        && path.iter().all(|passed| passed.name != next.name)
    {
        path.push(row);
        row = next;
    }
    let row = find_lost_member(row, graph, viewpoint).unwrap_or(row);
    Some(focus_on(row, path, viewpoint))
}

/// Finds the part of the row's cluster that is still down, unless the row has a failure that goes on.
fn find_lost_member<'a>(
    row: &Row<'_>,
    graph: &Graph<'a>,
    viewpoint: Viewpoint<'_>,
) -> Option<&'a Row<'a>> {
    if !list_failures(row).into_iter().all(has_recovered) {
        return None;
    }
    find_loudest(graph.rows.iter().filter(|other| {
        other.find_lost_instance().is_some()
            && viewpoint.shows_row(other)
            && graph.clusters.are_together(&row.name, &other.name)
    }))
}

/// Where no calls of the failing service are measured, the path cannot leave it. This finds the
/// loudest other service whose requests began to fail at the same time, and not because of its calls.
pub(super) fn find_companion<'a>(
    graph: &Graph<'a>,
    focus: &Focus<'a>,
    viewpoint: Viewpoint<'_>,
) -> Option<Focus<'a>> {
    if !graph.is_unmapped(&focus.row.name) || !focus.path.is_empty() {
        return None;
    }
    // The scan's steps can be coarser than those of the chart that gave the onset. So the time at which
    // the scan saw the alert's own metric move counts too.
    let alerted =
        focus.row.own.iter().filter(|signal| viewpoint.metrics.contains(&signal.shift.name));
    let scanned_onset = alerted.filter_map(|signal| signal.shift.began).min();
    let is_near = |at: Micros| {
        let mut onsets = scanned_onset.into_iter().chain([focus.find_onset()]);
        onsets.any(|onset| (at.secs() - onset.secs()).abs() <= SAME_TIME_SECS)
    };
    let fails_too = |signal: &&Signal| {
        signal.kind == SignalKind::Errors
            && signal.is_total
            && signal.shift.began.is_some_and(is_near)
    };
    let row = find_loudest(graph.rows.iter().filter(|row| {
        row.name != focus.row.name
            && viewpoint.shows_row(row)
            && list_failures(row).first().is_some_and(fails_too)
            && list_troubled_calls(row).is_empty()
    }))?;
    Some(focus_on(row, Vec::new(), viewpoint))
}

fn focus_on<'a>(row: &'a Row<'a>, path: Vec<&'a Row<'a>>, viewpoint: Viewpoint<'_>) -> Focus<'a> {
    let mut failures = list_failures(row);
    failures.retain(|signal| viewpoint.shows(&signal.shift.key));
    let failure = failures.first().copied();
    let is_as_lasting =
        |signal: &&Signal| failure.map(has_recovered) == Some(has_recovered(signal));
    let starts = failures.into_iter().filter(is_as_lasting).filter_map(|signal| signal.shift.began);
    let logged = find_error(row).and_then(|error| error.began);
    let began = match starts.min() {
        Some(measured) => Some(refine_start(measured, logged)),
        None => logged,
    };
    Focus { row, path, failure, began }
}

/// Returns the time of the error's first log line, which is more exact, if it is shortly before the
/// start that the metric shows. Otherwise returns `measured`.
fn refine_start(measured: Micros, logged: Option<Micros>) -> Micros {
    let just_before = measured.plus_secs(-SAME_TIME_SECS)..measured;
    logged.filter(|at| just_before.contains(at)).unwrap_or(measured)
}

fn find_start<'a>(graph: &Graph<'a>, viewpoint: Viewpoint<'_>) -> Option<&'a Row<'a>> {
    let shown = || graph.rows.iter().filter(|row| viewpoint.shows_row(row));
    let failing = || shown().filter(|row| is_failing(row));
    let named = find_named(graph, viewpoint).filter(|_| graph.rows.iter().any(Row::stands_out));
    match named {
        Some(row) if row.stands_out() => Some(row),
        // A failure elsewhere is not what this alert is about.
        Some(row) if graph.has_callees(&row.name) => {
            let is_used = |other: &&Row<'_>| graph.count_steps(&row.name, &other.name).is_some();
            find_loudest(failing().filter(is_used)).or(Some(row))
        }
        _ => find_loudest(failing())
            .or(named)
            .or_else(|| find_loudest(shown().filter(|row| row.stands_out()))),
    }
}

/// The row that a label of the alert names, as a service or by one of its instances. Labels such as
/// `job` may name an exporter or a proxy, so a row that stands out is preferred.
fn find_named<'a>(graph: &Graph<'a>, viewpoint: Viewpoint<'_>) -> Option<&'a Row<'a>> {
    let list_names = |role: LabelRole| {
        let values = role.names().iter().filter_map(|label| viewpoint.labels.get(*label));
        values.map(|value| normalize_service(value)).collect::<Vec<String>>()
    };
    let services = list_names(LabelRole::Workload);
    let mut named: Vec<&Row<'_>> =
        services.iter().filter_map(|name| graph.rows.get(name)).collect();
    for host in list_names(LabelRole::AlertComponent) {
        named.extend(graph.rows.iter().filter(|row| row.has_host(&host)));
    }
    named.into_iter().min_by_key(|row| !row.stands_out())
}

fn find_loudest<'a>(rows: impl Iterator<Item = &'a Row<'a>>) -> Option<&'a Row<'a>> {
    rows.max_by(|left, right| {
        let by_time = left.stood_out_in_time().cmp(&right.stood_out_in_time());
        by_time.then(left.weigh().total_cmp(&right.weigh()))
    })
}

fn is_failing(row: &Row<'_>) -> bool {
    row.stands_out() && (!list_failures(row).is_empty() || find_error(row).is_some())
}

/// The failures that the service or its callers measured. The signal that best describes the
/// failure comes first.
fn list_failures<'a>(row: &Row<'a>) -> Vec<&'a Signal> {
    let seen = row.seen.iter().copied().filter(|signal| is_troubled_call(signal));
    let mut failures: Vec<&Signal> = row.own.iter().copied().chain(seen).collect();
    failures.retain(|signal| signal.stands_out() && FAILURES.contains(&signal.kind));
    failures.retain(|signal| !was_over_by(signal, row.times.start()));
    failures.sort_by_key(|signal| {
        (
            has_recovered(signal),
            row.times.is_after_alert(signal.shift.began, SAME_TIME_SECS),
            signal.shift.began.is_none(),
            FAILURES.iter().position(|kind| *kind == signal.kind),
            signal.service != row.name,
            signal.is_guess && signal.kind == SignalKind::Stopped,
            !signal.is_total,
            signal.callee.is_some(),
        )
    });
    failures
}

/// Whether it belongs to an earlier event. A rate goes on showing errors for a minute after the last.
fn was_over_by(signal: &Signal, onset: Micros) -> bool {
    signal.shift.began.is_some_and(|began| began < onset.plus_secs(-SAME_TIME_SECS))
        && signal.ended.is_some_and(|ended| ended <= onset.plus_secs(SAME_TIME_SECS))
}

pub(super) fn is_troubled_call(signal: &Signal) -> bool {
    signal.callee.is_some()
        && signal.stands_out()
        && matches!(signal.kind, SignalKind::Errors | SignalKind::Latency)
}

/// Its strongest new or grown error.
fn find_error<'a, 'b>(row: &'b Row<'a>) -> Option<&'b Pattern<'a>> {
    let is_error = |pattern: &&Pattern<'_>| pattern.lead.pattern.severity == Severity::Error;
    row.patterns.iter().filter(is_error).find(|pattern| pattern.score >= STANDS_OUT)
}

/// Lists the service's failing or slow calls, the clearest first. Calls that have recovered do not
/// account for a failure that goes on, and nor do those that went wrong only long after it began.
fn list_troubled_calls<'a>(row: &Row<'a>) -> Vec<&'a Signal> {
    let failures = list_failures(row);
    let lasting = || failures.iter().filter(|signal| !has_recovered(signal));
    // A comparison of traces has no times, so it cannot say whether calls have recovered.
    let has_ended = |call: &Signal| {
        let same = row.own.iter().copied().filter(|other| other.callee == call.callee);
        let dated = same.filter(|other| is_troubled_call(other) && other.shift.began.is_some());
        let ends: Vec<bool> = dated.map(has_recovered).collect();
        !ends.is_empty() && !ends.contains(&false)
    };
    let goes_on = lasting().any(|signal| signal.shift.began.is_some());
    let is_late = |signal: &Signal| row.times.is_after_alert(signal.shift.began, SAME_TIME_SECS);
    let was_in_time = lasting().any(|signal| signal.shift.began.is_some() && !is_late(signal));
    let mut calls = row.own.clone();
    calls.retain(|call| is_troubled_call(call) && !(goes_on && has_ended(call)));
    calls.retain(|call| !(was_in_time && is_late(call)));
    calls.sort_by_key(|call| (has_recovered(call), call.shift.began.is_none(), !call.is_total));
    calls
}

/// Whether it calls others, or has measured trouble with its own requests.
pub(super) fn can_fail_itself(row: &Row<'_>, graph: &Graph<'_>) -> bool {
    let is_own_trouble = |signal: &&Signal| match signal.kind {
        SignalKind::Errors | SignalKind::Latency => signal.is_total && has_moved(signal),
        SignalKind::OwnTime | SignalKind::Waiting => signal.stands_out(),
        _ => false,
    };
    graph.has_callees(&row.name) || row.own.iter().any(is_own_trouble)
}

fn find_next<'a>(
    row: &'a Row<'a>,
    graph: &Graph<'a>,
    viewpoint: Viewpoint<'_>,
) -> Option<&'a Row<'a>> {
    let calls = list_troubled_calls(row);
    let mut callees = calls.iter().filter_map(|call| graph.rows.get(call.callee.as_deref()?));
    let next = match callees.next() {
        Some(callee) if can_fail_itself(callee, graph) => Some(callee),
        // It measures nothing, so it may be a route of a proxy.
        Some(callee) if callee.own.is_empty() => find_behind_proxy(row, graph),
        Some(_) => None,
        None => find_failing_publisher(row, graph).or_else(|| find_behind_proxy(row, graph)),
    };
    next.filter(|next| viewpoint.shows_row(next))
}

/// A consumer that gets no more messages only repeats the failure of their publisher.
fn find_failing_publisher<'a>(row: &Row<'_>, graph: &Graph<'a>) -> Option<&'a Row<'a>> {
    let failures = list_failures(row);
    let has_no_input = failures.iter().all(|signal| signal.kind == SignalKind::Stopped)
        && failures.iter().any(|signal| find_consumed_topic(signal).is_some());
    let publishers = list_publishers(row, graph.rows).into_iter();
    find_loudest(publishers.filter(|publisher| has_no_input && is_failing(publisher)))
}

/// A proxy seldom says which service is behind a route. So the path goes on from an entry point that
/// logs no error of its own to another entry point, if both began to fail in the same way at the same
/// time.
fn find_behind_proxy<'a>(row: &Row<'_>, graph: &Graph<'a>) -> Option<&'a Row<'a>> {
    if graph.has_users(&row.name) || find_error(row).is_some() {
        return None;
    }
    let failure = *list_failures(row).first()?;
    let began = failure.shift.began?;
    let is_alike = |signal: &&Signal| {
        let is_near = |at: Micros| (at.secs() - began.secs()).abs() <= SAME_TIME_SECS;
        signal.kind == failure.kind && signal.shift.began.is_some_and(is_near)
    };
    let is_of_requests = matches!(failure.kind, SignalKind::Errors | SignalKind::Latency);
    find_loudest(graph.rows.iter().filter(|other| {
        is_of_requests
            && other.name != row.name
            && !graph.has_users(&other.name)
            && graph.has_callees(&other.name)
            && list_failures(other).iter().any(is_alike)
    }))
}

/// `None` if the service does not fail, or if that is dismissed.
pub(super) fn describe(focus: &Focus<'_>, viewpoint: Viewpoint<'_>) -> Option<Answer> {
    let Focus { row, failure, .. } = focus;
    if !viewpoint.shows_row(row) {
        return None;
    }
    let error = find_error(row).map(|error| quote_pattern(error.lead, error.began, row));
    let Some(signal) = failure else { return error };
    let mut answer = quote_signal(signal, &row.name);
    let logged = error.as_ref().and_then(|error| error.at);
    answer.at = answer.at.map(|measured| refine_start(measured, logged)).or(focus.began);
    answer.is_sampled = answer.at != logged;
    answer.sentences.splice(..0, error.into_iter().flat_map(|error| error.sentences));
    Some(answer)
}

/// Lists the services that pass the failure on: those on the path from the alert, and any other
/// whose troubled calls lead to the failing service. The nearest to that service come first.
pub(super) fn list_passing_on<'a>(
    graph: &Graph<'a>,
    focus: &Focus<'a>,
    viewpoint: Viewpoint<'_>,
) -> Vec<Answer> {
    let mut reached = vec![focus.row];
    let mut answers = Vec::new();
    loop {
        let is_reached = |name: &str| reached.iter().any(|row| row.name == name);
        let find_call = |row: &Row<'a>| {
            let mut calls = list_troubled_calls(row).into_iter();
            calls.find(|call| call.callee.as_deref().is_some_and(is_reached))
        };
        let others = focus.path.iter().rev().copied().chain(graph.rows.iter());
        let next = others.filter(|row| !is_reached(&row.name)).find_map(|row| {
            let is_on_path = focus.path.iter().any(|passed| passed.name == row.name);
            let own = || list_failures(row).first().copied().filter(|_| is_on_path);
            Some((row, find_call(row).or_else(own)?))
        });
        let Some((row, signal)) = next else { return answers };
        reached.push(row);
        if viewpoint.shows_row(row) && viewpoint.shows(&signal.shift.key) {
            let mut answer = quote_signal(signal, &row.name);
            answer.chart = None;
            answers.push(answer);
        }
    }
}
