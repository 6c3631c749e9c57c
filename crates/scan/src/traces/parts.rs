//! Compares parts of an operation's calls: those of each caller, and those of one instance.
//!
//! Each part is assessed like a whole operation. An instance *differs* if it changed against its
//! baseline, its peers did not, and it is also worse than they are now. A caller has *stopped* if most
//! of its successful requests made the call, and now hardly any do, under its name or a new one.
//!
//! For example, one of ten pods takes 999 ms instead of 9 ms. The geometric mean of the operation
//! grows only 1.6 times, but that of the pod 100 times, so the pod differs.

use super::assessment::{Assessment, ComparisonBasis, Shift, group_by_trace};
use super::calls::{Call, Calls, Measure, OperationKey, Outcome, Sides, Target};
use super::compare::{MIN_TRACES, summarize_calls};
use super::hosts::Hosts;
use evidence::time::Micros;
use evidence::values::statistics::mean;
use file_readers::logs::significance::{SIGNIFICANT, compare_shares};
use service_types::traces::Timing;
use std::collections::{BTreeMap, BTreeSet};

/// With fewer requests in the window, neither an instance nor its peers can be judged.
const MIN_INSTANCE_REQUESTS: usize = 5;
/// A call that fewer requests make, such as after a cache miss, comes and goes.
const MIN_STEADY_SHARE: f64 = 0.5;
/// A window often begins a little before the last call, so a tenth of the share may remain.
const STOPPED_RATIO: f64 = 0.1;
/// A new call began within the window if at least this many such calls would have been expected
/// before the first that was seen.
const MIN_MISSED_CALLS: f64 = 3.0;

pub(super) type Operations<'a> = BTreeMap<OperationKey<'a>, Calls<'a>>;

/// Some or all of the calls of an operation.
pub(super) struct Part {
    pub timings: Sides<Timing>,
    pub assessment: Assessment,
}

/// The calls of one service, or the messages that it publishes.
pub(super) struct Caller {
    /// As in "What changed".
    pub service: String,
    /// Has only the time that the caller saw.
    pub part: Part,
    /// Set if it has stopped: how many of its requests make the call.
    pub stop: Option<Sides<Share>>,
    pub new_call: Option<NewCall>,
}

/// A call that the caller's traces in the baseline lack.
#[derive(Clone, Copy)]
pub(super) struct NewCall {
    /// How many of its requests in the window make the call.
    pub share: Share,
    /// `None` if it may have begun before the window.
    pub began: Option<Micros>,
}

#[derive(Clone, Copy)]
pub(super) struct Share {
    pub count: usize,
    pub total: usize,
}

/// An instance that differs. Its assessment has only what sets it apart.
pub(super) struct Outlier {
    pub instance: String,
    pub part: Part,
    pub peers: Sides<Timing>,
    /// How the peers changed in the measure in which the instance is slower.
    pub peers_shift: Option<Shift>,
}

impl Share {
    pub fn value(self) -> Option<f64> {
        if self.total == 0 { None } else { Some(self.count as f64 / self.total as f64) }
    }
}

pub(super) fn list_callers<'a>(
    key: OperationKey<'a>,
    calls: &Calls<'a>,
    operations: &Operations<'a>,
    hosts: &Hosts<'_>,
    basis: ComparisonBasis,
) -> Vec<Caller> {
    let groups = match key.target {
        Target::Pool => return Vec::new(),
        Target::Topic => group(calls, |_| Some(key.service)),
        _ => group(calls, |call| call.caller),
    };
    // A caller sees every callee from outside.
    let target = if key.target == Target::Unanswered { key.target } else { Target::External };
    // Calls that only lost their server spans have moved to such a row, and have not stopped.
    let has_moved = operations.iter().any(|(other, calls)| {
        other.service == key.service
            && other.target == Target::Unanswered
            && !calls.window.is_empty()
    });
    let describe = |(caller, calls): (&'a str, Calls<'a>)| Caller {
        service: hosts.name_service(caller),
        part: Part {
            timings: calls.map(|calls| summarize_calls(calls)),
            assessment: Assessment::new(target, &calls, basis),
        },
        stop: if has_moved { None } else { find_stop(key, caller, &calls, operations, basis) },
        new_call: match key.target {
            Target::Unanswered | Target::Topic => None,
            _ => find_new_call(caller, &calls, operations),
        },
    };
    groups.into_iter().map(describe).collect()
}

/// Counts among the caller's successful requests of the operations that made the call, so that
/// neither the mix of a sample nor an earlier failure looks like a stop.
fn find_stop<'a>(
    callee: OperationKey<'a>,
    caller: &'a str,
    calls: &Calls<'a>,
    operations: &Operations<'a>,
    basis: ComparisonBasis,
) -> Option<Sides<Share>> {
    if calls.baseline.len() < MIN_TRACES {
        return None;
    }
    let origins: BTreeSet<&str> = calls.baseline.iter().map(|call| call.origin).collect();
    let mut requests = Sides::<BTreeSet<usize>>::default();
    for name in origins {
        let key = OperationKey { service: caller, name, target: Target::Service };
        let Some(handled) = operations.get(&key) else { continue };
        requests.baseline.extend(list_successful_traces(&handled.baseline));
        requests.window.extend(list_successful_traces(&handled.window));
    }
    let mut calling =
        calls.map(|calls| calls.iter().map(|call| call.trace).collect::<BTreeSet<_>>());
    // A release may give the span another name, as when it adds a command to a batch.
    for (other, calls) in operations {
        let is_own = |call: &&Call<'_>| call.caller == Some(caller);
        let is_same_callee = other.service == callee.service && other.target == callee.target;
        if is_same_callee && !calls.baseline.iter().any(|call| is_own(&call)) {
            calling.window.extend(calls.window.iter().filter(is_own).map(|call| call.trace));
        }
    }
    let count = |calling: &BTreeSet<usize>, requests: &BTreeSet<usize>| Share {
        count: calling.intersection(requests).count(),
        total: requests.len(),
    };
    let baseline = count(&calling.baseline, &requests.baseline);
    let window = count(&calling.window, &requests.window);
    let before = baseline.value()?;
    let after = window.value()?;
    let sizes = [baseline.total as f64, window.total as f64];
    let has_stopped = before >= MIN_STEADY_SHARE
        && after <= STOPPED_RATIO * before
        && compare_shares([before, after], sizes) >= basis.threshold;
    if has_stopped { Some(Sides { baseline, window }) } else { None }
}

/// Detects a call that the baseline lacks, by comparing the requests of the caller's operations
/// that now make it. `None` if those operations are new themselves.
fn find_new_call<'a>(
    caller: &'a str,
    calls: &Calls<'a>,
    operations: &Operations<'a>,
) -> Option<NewCall> {
    if !calls.baseline.is_empty() {
        return None;
    }
    let origins: BTreeSet<&str> = calls.window.iter().map(|call| call.origin).collect();
    let mut earlier = BTreeSet::new();
    let mut starts: BTreeMap<usize, Micros> = BTreeMap::new();
    for name in origins {
        let key = OperationKey { service: caller, name, target: Target::Service };
        let Some(handled) = operations.get(&key) else { continue };
        earlier.extend(handled.baseline.iter().map(|call| call.trace));
        starts.extend(handled.window.iter().map(|call| (call.trace, call.start)));
    }
    let calling: BTreeSet<usize> = calls.window.iter().map(|call| call.trace).collect();
    let count = starts.keys().filter(|trace| calling.contains(trace)).count();
    let share = Share { count, total: starts.len() };
    let after = share.value()?;
    let sizes = [earlier.len() as f64, share.total as f64];
    // A new call never makes a service stand out, so the threshold is not corrected for multiple
    // comparisons.
    if earlier.is_empty() || compare_shares([0.0, after], sizes) < SIGNIFICANT {
        return None;
    }
    let first = calls.window.iter().map(|call| call.start).min()?;
    let without =
        starts.iter().filter(|(trace, start)| **start < first && !calling.contains(trace));
    let has_begun_here = without.count() as f64 * after >= MIN_MISSED_CALLS;
    Some(NewCall { share, began: has_begun_here.then_some(first) })
}

fn list_successful_traces(calls: &[Call<'_>]) -> impl Iterator<Item = usize> {
    calls.iter().filter(|call| call.outcome == Outcome::Succeeded).map(|call| call.trace)
}

/// Tests only the slowest instance and the one that fails most, since no other can differ alone.
pub(super) fn find_outlier(calls: &Calls<'_>, basis: ComparisonBasis) -> Option<Outlier> {
    let mut instances = group(calls, |call| call.instance);
    instances.retain(|_, calls| count_requests(&calls.window) >= MIN_INSTANCE_REQUESTS);
    let find_worst = |read: fn(&Call<'_>) -> Option<f64>| {
        let average = |calls: &Calls<'_>| {
            mean(&calls.window.iter().filter_map(read).collect::<Vec<_>>()).unwrap_or(0.0)
        };
        instances.iter().max_by(|(_, one), (_, other)| average(one).total_cmp(&average(other)))
    };
    let slowest = find_worst(|call| call.total_ms().map(f64::ln_1p));
    let most_failing = find_worst(|call| Some(f64::from(call.has_failed())));
    let mut suspects = slowest.into_iter().chain(most_failing);
    suspects.find_map(|(instance, own)| compare_with_peers(instance, own, calls, basis))
}

fn compare_with_peers<'a>(
    instance: &str,
    own: &Calls<'a>,
    all: &Calls<'a>,
    basis: ComparisonBasis,
) -> Option<Outlier> {
    let is_peer = |call: &&Call<'_>| call.instance.is_some_and(|other| other != instance);
    let peers: Calls<'a> = all.map(|calls| calls.iter().filter(is_peer).copied().collect());
    if count_requests(&peers.window) < MIN_INSTANCE_REQUESTS {
        return None;
    }
    // New pods have no past of their own, so they are held to that of the whole service.
    let with_past = |calls: &Calls<'a>| {
        let has_past = count_requests(&calls.baseline) >= MIN_TRACES;
        let baseline = if has_past { calls.baseline.clone() } else { all.baseline.clone() };
        Sides { baseline, window: calls.window.clone() }
    };
    let own = with_past(own);
    let peers = with_past(&peers);
    let side_by_side = Sides { baseline: peers.window.clone(), window: own.window.clone() };
    // This second test only confirms the first, so it needs no correction for multiple comparisons.
    let confirming = ComparisonBasis { threshold: SIGNIFICANT, ..basis };
    let is_slower = |calls: &Calls<'_>, measure: Measure| {
        Shift::find(calls, measure).is_some_and(|shift| shift.is_confirmed())
    };
    let fails_more =
        |calls: &Calls<'_>| Assessment::new(Target::Service, calls, confirming).failures.is_some();
    let mut assessment = Assessment::new(Target::Service, &own, basis);
    assessment.slowdown = assessment.slowdown.filter(|shift| {
        shift.is_confirmed()
            && is_slower(&side_by_side, shift.measure)
            && !is_slower(&peers, shift.measure)
    });
    if assessment.failures.is_some() && (fails_more(&peers) || !fails_more(&side_by_side)) {
        assessment.failures = None;
    }
    if assessment.slowdown.is_none() && assessment.failures.is_none() {
        return None;
    }
    Some(Outlier {
        instance: instance.to_owned(),
        part: Part { timings: own.map(|calls| summarize_calls(calls)), assessment },
        peers: peers.map(|calls| summarize_calls(calls)),
        peers_shift: assessment.slowdown.and_then(|shift| Shift::find(&peers, shift.measure)),
    })
}

fn count_requests(calls: &[Call<'_>]) -> usize {
    group_by_trace(calls).count()
}

/// Leaves out the calls without a name.
fn group<'a>(
    calls: &Calls<'a>,
    name: impl Fn(&Call<'a>) -> Option<&'a str>,
) -> BTreeMap<&'a str, Calls<'a>> {
    let mut groups: BTreeMap<&str, Calls<'a>> = BTreeMap::new();
    for call in &calls.baseline {
        let Some(name) = name(call) else { continue };
        groups.entry(name).or_default().baseline.push(*call);
    }
    for call in &calls.window {
        let Some(name) = name(call) else { continue };
        groups.entry(name).or_default().window.push(*call);
    }
    groups
}
