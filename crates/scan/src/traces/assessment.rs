//! Decides whether the calls of one operation have changed.
//!
//! Times are averaged within each trace, so that one request with many calls counts once.
//!
//! ```text
//! time ratio    = geometric mean of (time + 1 ms) in the window ÷ the same in the baseline
//! failure ratio = (share of failed requests in the window + 2%) ÷ (that in the baseline + 2%)
//! ```
//!
//! A time has grown if its ratio is at least 3 and a rank test confirms it. Failures have grown if
//! their share rose by two points and a G-test confirms it. The larger ratio is the operation's
//! strength.
//!
//! For example, 40 requests took 9 ms each. Of the next 40, half take 19 ms and half 319 ms. The
//! ratio is √(20 × 320) ÷ 10 = 8, and the rank test gives z = 7.7. If 8 of those fail, after none
//! before, the failure ratio is 22% ÷ 2% = 11.

use super::calls::{Call, Calls, Measure, Outcome, Sides, Target};
use super::compare::MIN_TRACES;
use evidence::values::statistics::mean;
use file_readers::logs::significance::{compare_ranks, compare_shares};
use service_types::traces::Change;

/// As for metrics: healthy windows often differ by a factor of two.
pub(super) const MIN_RATIO: f64 = 3.0;
/// The z score of the rank test that chance exceeds about once in a thousand times.
const MIN_Z: f64 = 3.0;
/// What a slowdown needs to be listed although the rank test lacks the traces to confirm it. One
/// pause of a process can make a single call, or a short one, ten times slower.
const UNCONFIRMED_RATIO: f64 = 10.0;
const UNCONFIRMED_RISE_MS: f64 = 100.0;
const UNCONFIRMED_CALLS: usize = 2;
/// The smallest rise in the share of failed requests that counts. As for metrics, it is also added
/// to both shares before they are divided.
const FAILURE_FLOOR: f64 = 0.02;
/// One retry of each call doubles their number.
const MIN_CALLS_RATIO: f64 = 2.0;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Assessment {
    pub change: Option<Change>,
    /// The growth of the slowdown, or else of the whole call.
    pub ratio: f64,
    /// The time that grew most, if that is confirmed, or is large and the only change.
    pub slowdown: Option<Shift>,
    /// Set if more calls fail, also beside a slowdown.
    pub failures: Option<Failures>,
}

/// How one time differs between the sides.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shift {
    pub measure: Measure,
    /// Geometric means over the traces.
    pub means_ms: Sides<f64>,
    /// The ratio of the means, with 1 ms added to both.
    pub ratio: f64,
    /// The z score of the rank test.
    z: f64,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Failures {
    /// The ratio of the shares of failed requests.
    pub ratio: f64,
    /// Whether most of them begin here, and not in an onward call.
    pub is_origin: bool,
}

/// What all operations of a comparison share.
#[derive(Clone, Copy)]
pub(super) struct ComparisonBasis {
    /// The number of traces.
    pub traces: Sides<f64>,
    /// The G statistic from which two shares differ.
    pub threshold: f64,
}

impl Assessment {
    /// A confirmed slowdown names the change. Otherwise failures do, then any other change, and
    /// last an unconfirmed slowdown.
    pub fn new(target: Target, calls: &Calls<'_>, basis: ComparisonBasis) -> Self {
        let failures = find_failures(target, calls, basis);
        let measures = list_measures(target, calls);
        let shifts: Vec<Shift> =
            measures.iter().filter_map(|measure| Shift::find(calls, *measure)).collect();
        let find_largest = |holds: &dyn Fn(&Shift) -> bool| {
            shifts.iter().copied().filter(holds).max_by(|a, b| a.ratio.total_cmp(&b.ratio))
        };
        if let Some(shift) = find_largest(&Shift::is_confirmed) {
            let change = match (shift.measure, target) {
                (Measure::Own, _) => Change::OwnTime,
                (Measure::Waiting, _) => Change::Waiting,
                (_, Target::Pool) => Change::ConnectionWait,
                _ => Change::CallTime,
            };
            return Self {
                change: Some(change),
                ratio: shift.ratio,
                slowdown: Some(shift),
                failures,
            };
        }
        let change = match failures {
            Some(_) => Some(Change::Failures),
            None => find_other_change(calls, basis),
        };
        if change.is_none()
            && let Some(shift) = find_largest(&|shift| shift.is_large(calls))
        {
            let change = Some(Change::Unconfirmed);
            return Self { change, ratio: shift.ratio, slowdown: Some(shift), failures };
        }
        let totals = calls.map(|calls| average_by_trace(calls, Call::total_ms));
        Self { change, ratio: find_ratio(&totals).unwrap_or(0.0), slowdown: None, failures }
    }

    /// The factor by which its trouble grew, if the trouble begins in this operation.
    pub(crate) fn find_strength(&self) -> Option<f64> {
        let slowdown = self.slowdown.filter(Shift::is_confirmed).map(|shift| shift.ratio);
        let failures = self.failures.filter(|failures| failures.is_origin);
        slowdown.into_iter().chain(failures.map(|failures| failures.ratio)).max_by(f64::total_cmp)
    }
}

impl Shift {
    pub fn find(calls: &Calls<'_>, measure: Measure) -> Option<Self> {
        let logs = calls.map(|calls| average_by_trace(calls, |call| call.measure(measure)));
        Some(Self {
            measure,
            ratio: find_ratio(&logs)?,
            means_ms: logs.map(|logs| mean(logs).unwrap_or(0.0).exp_m1()),
            z: compare_ranks(&logs.window, &logs.baseline),
        })
    }

    pub fn is_confirmed(&self) -> bool {
        self.ratio >= MIN_RATIO && self.z >= MIN_Z
    }

    /// Whether it is worth listing even if the rank test cannot confirm it.
    fn is_large(&self, calls: &Calls<'_>) -> bool {
        let measured = calls.window.iter().filter(|call| call.measure(self.measure).is_some());
        self.ratio >= UNCONFIRMED_RATIO
            && self.means_ms.window - self.means_ms.baseline >= UNCONFIRMED_RISE_MS
            && measured.count() >= UNCONFIRMED_CALLS
    }
}

/// The times whose growth points to the operation.
fn list_measures(target: Target, calls: &Calls<'_>) -> &'static [Measure] {
    let answered = calls.window.iter().filter(|call| call.has_server).count();
    if target != Target::Service {
        &[Measure::Caller]
    } else if 2 * answered < calls.window.len() {
        // A service that hangs exports no spans, so only its callers measure it.
        &[Measure::Own, Measure::Waiting, Measure::Caller]
    } else {
        &[Measure::Own, Measure::Waiting]
    }
}

fn find_failures(target: Target, calls: &Calls<'_>, basis: ComparisonBasis) -> Option<Failures> {
    let requests = calls.map(|calls| group_by_trace(calls).count() as f64);
    let failed = calls.map(|calls| {
        group_by_trace(calls).filter(|request| request.iter().any(Call::has_failed)).count() as f64
    });
    let exposures = if target == Target::Unanswered {
        // The calls that succeeded have a server span, and are in other rows.
        basis.traces
    } else if calls.baseline.is_empty() {
        // An operation that is new has failed in none of the baseline's traces.
        Sides { baseline: basis.traces.baseline, ..requests }
    } else {
        requests
    };
    let before = failed.baseline / exposures.baseline.max(1.0);
    let after = failed.window / exposures.window.max(1.0);
    let differs = |sizes: Sides<f64>| {
        let shares =
            [failed.baseline / sizes.baseline.max(1.0), failed.window / sizes.window.max(1.0)];
        compare_shares(shares, [sizes.baseline, sizes.window]) >= basis.threshold
    };
    // A call that was rare, such as one behind a cache, can only be judged among all traces.
    let was_rare = requests.baseline < MIN_TRACES as f64 && failed.baseline == 0.0;
    let is_significant = differs(exposures) || was_rare && differs(basis.traces);
    if after < before + FAILURE_FLOOR || !is_significant {
        return None;
    }
    let count = |outcome| calls.window.iter().filter(|call| call.outcome == outcome).count();
    Some(Failures {
        ratio: (after + FAILURE_FLOOR) / (before + FAILURE_FLOOR),
        is_origin: count(Outcome::Failed) >= count(Outcome::FailedOnward),
    })
}

/// Slower onward calls, more calls per request, or an operation that only one side has.
fn find_other_change(calls: &Calls<'_>, basis: ComparisonBasis) -> Option<Change> {
    if Shift::find(calls, Measure::Callee).is_some_and(|shift| shift.is_confirmed()) {
        return Some(Change::OnwardCalls);
    }
    let counts: Sides<Vec<f64>> =
        calls.map(|calls| group_by_trace(calls).map(|request| request.len() as f64).collect());
    if let (Some(before), Some(after)) = (mean(&counts.baseline), mean(&counts.window)) {
        let has_more = after >= MIN_CALLS_RATIO * before
            && compare_ranks(&counts.window, &counts.baseline) >= MIN_Z;
        return if has_more { Some(Change::CallsPerRequest) } else { None };
    }
    let Sides { baseline, window } = basis.traces;
    let shares = [counts.baseline.len() as f64 / baseline, counts.window.len() as f64 / window];
    let change = if calls.baseline.is_empty() { Change::Appeared } else { Change::Vanished };
    let is_significant = compare_shares(shares, [baseline, window]) >= basis.threshold;
    if is_significant { Some(change) } else { None }
}

pub(super) fn group_by_trace<'c, 'a>(
    calls: &'c [Call<'a>],
) -> impl Iterator<Item = &'c [Call<'a>]> {
    calls.chunk_by(|one, next| one.trace == next.trace)
}

/// For each trace that has the time: the logarithm of its mean plus 1 ms.
fn average_by_trace<'a>(calls: &[Call<'a>], read: impl Fn(&Call<'a>) -> Option<f64>) -> Vec<f64> {
    let mut times: Vec<f64> = Vec::new();
    let average = |request: &[Call<'a>]| {
        times.clear();
        times.extend(request.iter().filter_map(&read));
        Some(mean(&times)?.ln_1p())
    };
    group_by_trace(calls).filter_map(average).collect()
}

/// The ratio of two geometric means, from the logarithms of their values.
pub(super) fn find_ratio(logs: &Sides<Vec<f64>>) -> Option<f64> {
    Some((mean(&logs.window)? - mean(&logs.baseline)?).exp())
}
