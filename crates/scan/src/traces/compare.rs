//! Compares the calls of a window with those of a baseline, and orders the operations.
//!
//! Each operation gets an [`Assessment`]. They are ordered by [`Group`], and within one by the
//! factor by which their trouble grew. For example, `bank` fails in every request, `ads` is four
//! times slower, and `web` fails because it calls `bank`. The order is `bank` (51 times), `ads` (4
//! times), and then `web`, which only passes the failures on.

#[cfg(test)]
mod tests;

use super::assessment::{Assessment, ComparisonBasis, group_by_trace};
use super::calls::{
    Call, Calls, Collected, Collector, MAX_DISTINCT_OPERATIONS, Measure, OperationKey, Sides,
    Target,
};
use super::examples::{describe_differences, pick_examples};
use super::hosts::Hosts;
use super::links::Links;
use super::parts::{Caller, Outlier, find_outlier, list_callers};
use super::peers::name_database;
use evidence::display::{format_count, format_grouped};
use evidence::values::statistics::median;
use file_readers::logs::significance::SIGNIFICANT;
use ledger::id::EvidenceId;
use service_types::changes::{Instance, Messages};
use service_types::traces::{Change, Operation, Timing};
use std::cell::LazyCell;
use std::collections::BTreeSet;

/// With fewer traces on a side, even a complete separation is hardly significant.
pub(super) const MIN_TRACES: usize = 10;
/// These two limit the size of a page.
const MAX_OPERATIONS: usize = 200;
const MAX_CALLERS: usize = 30;
/// Comparing attributes is slow, so only the first rows get it.
const MAX_EXPLAINED: usize = 5;

/// An operation, with the reasons for its place.
pub(super) struct Row {
    pub operation: Operation,
    /// The name of its service in "What changed".
    pub service: String,
    /// The same for the service that a slowdown points to.
    pub subject: String,
    /// The name of its spans, without any remark.
    pub span_name: String,
    pub target: Target,
    /// Whether most of its calls come through a message queue.
    pub is_queued: bool,
    pub messages: Option<Messages>,
    pub assessment: Assessment,
    /// Like `outlier`, it is left out without enough data.
    pub callers: Vec<Caller>,
    pub outlier: Option<Outlier>,
}

pub(super) struct Ranking {
    /// The leads first, and those without a clear change last.
    pub rows: Vec<Row>,
    pub instances: Vec<Instance>,
    pub has_enough_data: bool,
    pub warnings: Vec<String>,
}

/// An operation before it is known to be listed.
struct Candidate<'c, 'a> {
    key: OperationKey<'a>,
    calls: &'c Calls<'a>,
    assessment: Assessment,
}

/// The kinds of change, in the order in which they are listed.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    /// A confirmed slowdown, or failures that begin in this operation.
    Lead,
    Unconfirmed,
    OnwardFailures,
    OnwardCalls,
    CallsPerRequest,
    Appeared,
    Vanished,
    Unchanged,
}

pub(super) fn compare(collector: Collector<'_>, evidence: Sides<EvidenceId>) -> Ranking {
    let Collector { traces, left_out, .. } = collector;
    let has_enough_data = traces.baseline.min(traces.window) >= MIN_TRACES;
    let Collected { operations, topics, hosts } = collector.finish();
    // The more operations are tested, the more of them differ by chance. Adding 2 ln n makes
    // chance about n times less likely to exceed the threshold.
    let threshold = SIGNIFICANT + 2.0 * (operations.len() as f64).ln();
    let basis = ComparisonBasis { traces: traces.map(|count| *count as f64), threshold };
    let mut candidates = Vec::new();
    for (&key, calls) in &operations {
        let mut assessment = Assessment::new(key.target, calls, basis);
        if !has_enough_data {
            assessment = Assessment { ratio: assessment.ratio, ..Assessment::default() };
        }
        candidates.push(Candidate { key, calls, assessment });
    }
    rank(&mut candidates);
    let mut warnings = describe_omissions(candidates.len(), left_out);
    let links = LazyCell::new(|| Links::new(&operations));
    let mut rows = Vec::new();
    let mut has_more_callers = false;
    for candidate in candidates.into_iter().take(MAX_OPERATIONS) {
        let Candidate { key, calls, .. } = candidate;
        let mut row = candidate.summarize(&hosts);
        row.messages = topics.get(&key).map(|topic| {
            let topic = topic.unwrap_or_default().to_owned();
            match key.target {
                Target::Topic => Messages::Published { topic },
                _ => Messages::Consumed { topic },
            }
        });
        let operation = &mut row.operation;
        has_more_callers |= operation.callers.len() > MAX_CALLERS;
        operation.callers.truncate(MAX_CALLERS);
        if matches!(operation.change, Some(Change::Waiting | Change::CallTime)) && !row.is_queued {
            let caller = links.find_slow_caller(key.service, &operation.callers);
            operation.slow_caller = caller.map(str::to_owned);
        }
        if let Some(caller) = &operation.slow_caller {
            row.subject = hosts.name_service(caller);
        }
        if has_enough_data {
            row.callers = list_callers(key, calls, &operations, &hosts, basis);
            row.callers.truncate(MAX_CALLERS);
        }
        if has_enough_data && key.target == Target::Service && operation.slow_caller.is_none() {
            row.outlier = find_outlier(calls, basis);
        }
        operation.examples = pick_examples(calls, evidence);
        if rows.len() < MAX_EXPLAINED && operation.change.is_some() {
            let is_lead = row.assessment.find_strength().is_some();
            operation.differences = describe_differences(calls, is_lead);
        }
        rows.push(row);
    }
    if has_more_callers {
        warnings.push(format!("Only {MAX_CALLERS} callers of an operation are listed."));
    }
    let mut instances = hosts.list_instances();
    for row in &rows {
        let Some(outlier) = &row.outlier else { continue };
        for instance in &mut instances {
            instance.differs |=
                instance.service == row.service && instance.name == outlier.instance;
        }
    }
    Ranking { rows, instances, has_enough_data, warnings }
}

/// Trouble that begins in an operation comes first, the strongest first. Its effects follow.
fn rank(candidates: &mut [Candidate<'_, '_>]) {
    if !candidates.iter().filter_map(|row| row.assessment.failures).any(|rise| rise.is_origin) {
        mark_deepest_failures(candidates);
    }
    candidates.sort_by(|one, other| {
        let (group, ratio) = classify(&one.assessment);
        let (other_group, other_ratio) = classify(&other.assessment);
        group.cmp(&other_group).then(other_ratio.total_cmp(&ratio))
    });
}

/// For failures that begin in calls too rare or too scattered to confirm. The operations nearest to
/// those count as their origin: the ones that call no other operation with more failures.
fn mark_deepest_failures(candidates: &mut [Candidate<'_, '_>]) {
    let mut passing_on = BTreeSet::new();
    for Candidate { key, calls, .. } in
        candidates.iter().filter(|row| row.assessment.failures.is_some())
    {
        for call in calls.window.iter().filter(|call| call.has_failed() && !call.is_queued) {
            let Some(service) = call.caller else { continue };
            let caller = OperationKey { service, name: call.origin, target: Target::Service };
            if caller != *key {
                passing_on.insert(caller);
            }
        }
    }
    for candidate in candidates {
        if let Some(failures) = &mut candidate.assessment.failures {
            failures.is_origin = !passing_on.contains(&candidate.key);
        }
    }
}

/// Also returns the ratio that orders an operation within its group.
fn classify(assessment: &Assessment) -> (Group, f64) {
    if let Some(strength) = assessment.find_strength() {
        return (Group::Lead, strength);
    }
    let group = match assessment.change {
        Some(Change::Failures) => {
            return (Group::OnwardFailures, assessment.failures.map_or(0.0, |rise| rise.ratio));
        }
        Some(Change::Unconfirmed) => Group::Unconfirmed,
        Some(Change::OnwardCalls) => Group::OnwardCalls,
        Some(Change::CallsPerRequest) => Group::CallsPerRequest,
        Some(Change::Appeared) => Group::Appeared,
        Some(_) => Group::Vanished,
        None => Group::Unchanged,
    };
    (group, assessment.ratio)
}

fn describe_omissions(operations: usize, calls_left_out: usize) -> Vec<String> {
    let mut warnings = Vec::new();
    if calls_left_out > 0 {
        warnings.push(format!(
            "Left out {}: only {} different operations are compared. Filter by service.",
            format_count(format_grouped(calls_left_out as u64), "call"),
            format_grouped(MAX_DISTINCT_OPERATIONS as u64)
        ));
    }
    if operations > MAX_OPERATIONS {
        let total = format_grouped(operations as u64);
        warnings.push(format!("Only the first {MAX_OPERATIONS} of {total} operations are listed."));
    }
    warnings
}

impl Candidate<'_, '_> {
    fn summarize(&self, hosts: &Hosts<'_>) -> Row {
        let Self { key: OperationKey { service, name, target }, calls, assessment } = *self;
        let all = || calls.baseline.iter().chain(&calls.window);
        let callers: BTreeSet<&str> = all().filter_map(|call| call.caller).collect();
        let remark = if target == Target::Unanswered { " (no server span)" } else { "" };
        let mut recorded_name = service.to_owned();
        let mut row_name = hosts.name_service(service);
        if target == Target::Database {
            recorded_name = name_database(&recorded_name);
            row_name = name_database(&row_name);
        }
        let operation = Operation {
            service: recorded_name,
            name: format!("{name}{remark}"),
            callers: callers.into_iter().map(str::to_owned).collect(),
            change: assessment.change,
            ratio: assessment.ratio,
            baseline: summarize_calls(&calls.baseline),
            window: summarize_calls(&calls.window),
            ..Operation::default()
        };
        let is_queued = 2 * all().filter(|call| call.is_queued).count() > all().count();
        Row {
            operation,
            subject: row_name.clone(),
            service: row_name,
            span_name: name.to_owned(),
            target,
            is_queued,
            messages: None,
            assessment,
            callers: Vec::new(),
            outlier: None,
        }
    }
}

pub(super) fn summarize_calls(calls: &[Call<'_>]) -> Timing {
    let find_median = |measure: Measure| {
        median(&mut calls.iter().filter_map(|call| call.measure(measure)).collect::<Vec<_>>())
    };
    Timing {
        calls: calls.len(),
        failed: calls.iter().filter(|call| call.has_failed()).count(),
        requests: group_by_trace(calls).count(),
        caller_ms: find_median(Measure::Caller),
        waiting_ms: find_median(Measure::Waiting),
        callee_ms: find_median(Measure::Callee),
        own_ms: find_median(Measure::Own),
    }
}
