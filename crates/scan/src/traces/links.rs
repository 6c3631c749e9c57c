//! Decides which of two services a longer wait between them points to.
//!
//! A *link* is all the calls from one service to another. A wait points to the caller if at least
//! half of the caller's other links slowed too, and a greater share of them than of the callee's.
//!
//! For example, the wait from `web` to `api` grew 36 times, so another link counts as slowed from
//! √36 = 6 times. If that from `web` to `ads` grew 8 times and `api` has no other link, it points
//! to `web`.

use super::assessment::{MIN_RATIO, find_ratio};
use super::calls::{Calls, Measure, OperationKey, Side, Sides, Target};
use evidence::values::statistics::mean;
use std::collections::BTreeMap;

/// The share of a caller's other links that must have slowed.
const MIN_SLOWED_SHARE: f64 = 0.5;

/// The calls from one service to another, or to something that records no spans.
struct Link<'a> {
    caller: &'a str,
    callee: &'a str,
    /// By how much the time outside both services grew.
    ratio: f64,
}

/// The time of one call outside both services.
struct Wait {
    trace: usize,
    ms: f64,
}

pub(super) struct Links<'a>(Vec<Link<'a>>);

impl<'a> Links<'a> {
    pub fn new(operations: &BTreeMap<OperationKey<'a>, Calls<'a>>) -> Self {
        let mut waits: BTreeMap<(&str, &str), Sides<Vec<Wait>>> = BTreeMap::new();
        for (key, calls) in operations {
            let measure =
                if key.target == Target::Service { Measure::Waiting } else { Measure::Caller };
            for (side, calls) in [(Side::Baseline, &calls.baseline), (Side::Window, &calls.window)]
            {
                // A producer is not slowed by its queue.
                for call in calls.iter().filter(|call| !call.is_queued) {
                    let (Some(caller), Some(ms)) = (call.caller, call.measure(measure)) else {
                        continue;
                    };
                    let link = waits.entry((caller, key.service)).or_default();
                    link.get_mut(side).push(Wait { trace: call.trace, ms });
                }
            }
        }
        let links =
            waits.into_iter().filter_map(|((caller, callee), Sides { baseline, window })| {
                let logs = Sides {
                    baseline: average_by_trace(baseline),
                    window: average_by_trace(window),
                };
                Some(Link { caller, callee, ratio: find_ratio(&logs)? })
            });
        Self(links.collect())
    }

    /// The one of `callers` that the wait for `callee` points to, if any.
    pub(crate) fn find_slow_caller(&self, callee: &str, callers: &[String]) -> Option<&'a str> {
        let is_incoming = |link: &&Link<'_>| {
            link.callee == callee && callers.iter().any(|caller| caller == link.caller)
        };
        let slowest =
            self.0.iter().filter(is_incoming).max_by(|a, b| a.ratio.total_cmp(&b.ratio))?;
        // Halfway to this link's growth, on a logarithmic scale.
        let min_ratio = slowest.ratio.max(MIN_RATIO).sqrt();
        let find_slowed_share = |service: &str| {
            let others = self.0.iter().filter(|link| {
                !std::ptr::eq(*link, slowest) && [link.caller, link.callee].contains(&service)
            });
            let slowed = others.clone().filter(|link| link.ratio >= min_ratio);
            slowed.count() as f64 / others.count().max(1) as f64
        };
        let share = find_slowed_share(slowest.caller);
        let points_to_caller = share >= MIN_SLOWED_SHARE && share > find_slowed_share(callee);
        if points_to_caller { Some(slowest.caller) } else { None }
    }
}

/// For each trace: the logarithm of its mean wait plus 1 ms.
fn average_by_trace(mut waits: Vec<Wait>) -> Vec<f64> {
    waits.sort_by_key(|wait| wait.trace);
    let average = |request: &[Wait]| {
        Some(mean(&request.iter().map(|wait| wait.ms).collect::<Vec<_>>())?.ln_1p())
    };
    waits.chunk_by(|one, next| one.trace == next.trace).filter_map(average).collect()
}
