//! Compares the shares of a service's requests that its instances get.
//!
//! An instance is compared with the busiest one of the baseline, so a new pod needs no past of its own.
//!
//! For example, three pods get a third of the requests each. Two are replaced, and the clients stay
//! connected to the third. The service has as many requests as before, but that pod's share tripled.

use super::figures::Answer;
use super::score::DETAIL_WEIGHT;
use crate::changes::fetch::samples::Grid;
use crate::changes::fetch::series::Points;
use crate::changes::interpret::member::{Measure, Values};
use crate::changes::interpret::track::{Track, combine};
use evidence::values::statistics::median;
use std::collections::BTreeSet;
use std::ops::Range;

/// With fewer requests than this, an instance's share says more about chance than about the load
/// balancer.
const MIN_REQUESTS: f64 = 20.0;
/// One of two instances cannot quite double its share, since the busier one has over half.
const MIN_RATIO: f64 = 1.75;
/// The share must also exceed the highest of the baseline by this much.
const MIN_EXCESS: f64 = 0.2;
/// While a rollout replaces an instance, the others take its share for a shorter time.
const MIN_SECS: i64 = 60;
/// Peers that together get a smaller share than this show nothing about their health.
const IDLE_SHARE: f64 = 0.05;

/// An instance that gets far more of the requests than any did in the baseline.
pub(in crate::changes) struct Imbalance<'a> {
    pub instance: &'a str,
    pub began: Option<i64>,
    pub score: f64,
    /// What the query of its share would roughly return.
    pub estimate: Answer,
}

/// `total` counts all requests of a service.
pub(in crate::changes) fn find_imbalance<'a>(
    total: &'a Track<'_>,
    grid: Grid,
) -> Option<Imbalance<'a>> {
    let names: BTreeSet<&str> = total.members.iter().map(|member| &*member.instance).collect();
    if names.len() < 2 || names.contains("") {
        return None;
    }
    let slots = grid.find_slots();
    let mut usual: f64 = 0.0;
    let mut highest: f64 = 0.0;
    let mut estimates = Vec::new();
    for name in names {
        let own = count_requests(total, name);
        let list = |slots| list_shares(&own, &total.values, slots, grid);
        let baseline = list(&slots.baseline);
        let mut shares: Vec<f64> = baseline.iter().map(|(_, share)| *share).collect();
        highest = shares.iter().copied().fold(highest, f64::max);
        usual = usual.max(median(&mut shares).unwrap_or(0.0));
        estimates.push((name, Answer { baseline, recent: list(&slots.lead_in) }));
    }
    if usual == 0.0 {
        return None;
    }
    let threshold = (MIN_RATIO * usual).max(highest + MIN_EXCESS);
    let imbalances = estimates.into_iter().filter_map(|(instance, estimate)| {
        let run = find_lasting_run(&estimate.recent, threshold, grid)?;
        let peak = estimate.recent.get(run.clone())?.iter().map(|(_, share)| *share);
        let score = DETAIL_WEIGHT * (peak.fold(0.0, f64::max) / usual).log2();
        // The share of a minute lags, so the change began when it left the range of the baseline.
        let earlier = estimate.recent.get(..run.start)?;
        let last_usual = earlier.iter().rposition(|(_, share)| *share <= highest);
        let began = last_usual.and_then(|last| estimate.recent.get(last + 1)).map(|(at, _)| *at);
        Some(Imbalance { instance, began, score, estimate })
    });
    imbalances.max_by(|left, right| left.score.total_cmp(&right.score))
}

/// Whether the other instances got next to none of the requests of `total` from that time on.
pub(in crate::changes) fn are_peers_idle(
    total: &Track<'_>,
    instance: &str,
    since: i64,
    grid: Grid,
) -> bool {
    let own = count_requests(total, instance);
    let is_later = |(_, at): &(usize, i64)| *at >= since;
    let recent = grid.times().enumerate().skip(grid.find_slots().baseline.end);
    let mut shares: Vec<f64> = (recent.filter(is_later))
        .filter_map(|(slot, _)| Some(own.sums.get(slot)? / total.values.sums.get(slot)?))
        .filter(|share| share.is_finite())
        .collect();
    median(&mut shares).is_some_and(|share| share > 1.0 - IDLE_SHARE)
}

fn count_requests(total: &Track<'_>, instance: &str) -> Values {
    let own = total.members.iter().filter(|member| member.instance == instance);
    combine(Measure::Rate, own.map(|member| &member.values))
}

/// Lists the instance's share of all requests, each over the preceding `figure_secs`. A slot is
/// skipped if the instance has no sample there, or if there are too few requests.
fn list_shares(own: &Values, all: &Values, slots: &Range<usize>, grid: Grid) -> Points {
    let width = grid.count_slots(grid.figure_secs()).min(slots.len());
    let times = grid.times().enumerate().filter(|(slot, _)| slots.contains(slot));
    let shares = times.skip(width.saturating_sub(1)).filter_map(|(slot, at)| {
        let add = |values: &Values| -> f64 {
            let run = values.sums.iter().take(slot + 1).rev().take(width);
            run.filter(|sum| !sum.is_nan()).sum()
        };
        let is_sampled = own.sums.get(slot).is_some_and(|sum| !sum.is_nan());
        let requests = add(all);
        (is_sampled && requests >= MIN_REQUESTS).then(|| (at, add(own) / requests))
    });
    shares.collect()
}

/// The positions of the first shares that stay at the threshold for long enough within the window.
fn find_lasting_run(shares: &[(i64, f64)], threshold: f64, grid: Grid) -> Option<Range<usize>> {
    let is_high = |(_, share): &(i64, f64)| *share >= threshold;
    let mut start = 0;
    for run in shares.chunk_by(|one, next| is_high(one) == is_high(next)) {
        let (first, _) = run.first()?;
        let (last, _) = run.last()?;
        if run.iter().all(is_high) && last - grid.start.max(*first) >= MIN_SECS {
            return Some(start..start + run.len());
        }
        start += run.len();
    }
    None
}
