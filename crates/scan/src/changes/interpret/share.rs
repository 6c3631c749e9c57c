//! Reads a series as the used share of a limit or of the time, from 0 to 1.
//!
//! The series that its entry adds up are summed first. A gauge is then divided by its limit, and a
//! counter's increase by that of its limit or by the time. If the series says what is left, the
//! share is taken from 1.
//!
//! For example, a disk has 5 GB left of 100 GB, so 95% is used. Two CPUs that are idle for 6 s and
//! 2 s of 10 s are idle for 40% of the time on average, so 60% is used.

use super::catalog::{Entry, Limit, Meaning, Metric};
use super::listing::Listing;
use super::member::{Measure, Member, Values};
use super::track::combine;
use crate::changes::fetch::labels::{Labels, is_named};
use crate::changes::fetch::samples::{Grid, Raw, Samples};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// New capacity gets this long to arrive. A pod that needs a new node takes a few minutes to start.
const ARRIVAL_SECS: i64 = 300;

/// The series of a limit, by the labels that join them to what they limit.
type LimitSeries<'a> = BTreeMap<Labels, &'a Raw>;

pub(super) struct Share {
    /// One for each slot of the grid.
    pub used: Vec<f64>,
    /// `None` for a share of the time.
    pub limit: Option<Limit>,
}

/// Identifies the series that have one share together.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PoolKey {
    entry: *const Entry,
    labels: Labels,
}

impl PoolKey {
    fn of(Member { entry, labels, .. }: &Member<'_>) -> Self {
        let summed = drop_labels(labels, &entry.add_up);
        Self { entry: Arc::as_ptr(entry), labels: drop_labels(&summed, entry.list_averaged()) }
    }
}

#[derive(Default)]
struct Pool {
    amounts: Values,
    /// The parts over which the amounts are averaged, such as CPUs.
    parts: BTreeSet<Labels>,
}

/// Reads the shares of the series of one metric.
pub(super) struct ShareReader<'a> {
    listing: &'a Listing,
    grid: Grid,
    /// By the name of the limit.
    limits: BTreeMap<String, LimitSeries<'a>>,
    pools: BTreeMap<PoolKey, Pool>,
}

impl<'a> ShareReader<'a> {
    pub fn new(
        metric: &Metric,
        listing: &'a Listing,
        members: &[Member<'_>],
        samples: &'a Samples,
        grid: Grid,
    ) -> Self {
        let mut pools: BTreeMap<PoolKey, Pool> = BTreeMap::new();
        for member in members.iter().filter(|member| has_share(member)) {
            let sums = list_amounts(&member.entry, member.raw, grid);
            let own = Values { sums, counts: Vec::new() };
            let pool = pools.entry(PoolKey::of(member)).or_default();
            let parts = [&own, &pool.amounts].into_iter().filter(|part| !part.sums.is_empty());
            pool.amounts = combine(Measure::Total, parts);
            pool.parts.insert(drop_labels(member.labels, &member.entry.add_up));
        }
        Self { listing, grid, limits: index_limits(metric, listing, samples), pools }
    }

    /// Reads the used share of the time, or of the entry's first limit that has a matching series.
    /// A limit of zero or less means none.
    pub fn read(&self, member: &Member<'_>) -> Option<Share> {
        let Member { entry, labels, .. } = member;
        let pool = self.pools.get(&PoolKey::of(member))?;
        let (mut wholes, limit) = if entry.share_of_time {
            let secs = self.grid.recent.step as f64 * pool.parts.len() as f64;
            (vec![secs * entry.units_in_one_second(); pool.amounts.sums.len()], None)
        } else {
            let (limit, series) = entry.limit.iter().find_map(|limit| {
                Some((limit, self.limits.get(&limit.metric)?.get(&keep_joining(entry, labels))?))
            })?;
            let metric = self.listing.spell_metric(&limit.metric)?.to_owned();
            let limit = Limit { metric, when: limit.when.clone() };
            (list_amounts(entry, series, self.grid), Some(limit))
        };
        if entry.meaning == Meaning::Remaining && !entry.is_counted_share() {
            wait_for_new_capacity(&pool.amounts.sums, &mut wholes, self.grid.recent.step);
        }
        let divide = |(amount, whole): (&f64, f64)| {
            let share = if whole > 0.0 { amount / whole } else { f64::NAN };
            if entry.meaning == Meaning::Remaining { (1.0 - share).clamp(0.0, 1.0) } else { share }
        };
        let used: Vec<f64> = pool.amounts.sums.iter().zip(wholes).map(divide).collect();
        if used.iter().all(|share| share.is_nan()) { None } else { Some(Share { used, limit }) }
    }
}

/// Makes a raised limit unknown while the added capacity may still be arriving. When a deployment is
/// scaled from 2 to 10 pods, the 8 that are starting have not failed. The wait ends if any are lost.
fn wait_for_new_capacity(remaining: &[f64], limits: &mut [f64], step_secs: i64) {
    let mut previous = f64::NAN;
    let mut secs_left = 0;
    for (amount, limit) in remaining.iter().zip(limits).filter(|(amount, _)| !amount.is_nan()) {
        if *amount >= *limit {
            secs_left = ARRIVAL_SECS;
        } else if *amount >= previous && secs_left > 0 {
            secs_left -= step_secs;
            *limit = f64::NAN;
        } else {
            secs_left = 0;
        }
        previous = *amount;
    }
}

/// Screening picks single series, so it may have missed some of those that belong together.
fn has_share(Member { entry, raw, .. }: &Member<'_>) -> bool {
    let is_alone = entry.add_up.is_empty() && entry.list_averaged().is_empty();
    (entry.share_of_time || !entry.limit.is_empty()) && (is_alone || !raw.is_picked)
}

fn list_amounts(entry: &Entry, raw: &Raw, grid: Grid) -> Vec<f64> {
    if entry.is_counted_share() { raw.to_increases(grid) } else { raw.to_levels(grid) }
}

fn index_limits<'a>(
    metric: &Metric,
    listing: &Listing,
    samples: &'a Samples,
) -> BTreeMap<String, LimitSeries<'a>> {
    let mut limits: BTreeMap<String, LimitSeries<'a>> = BTreeMap::new();
    for entry in metric.list_entries() {
        for Limit { metric, when } in &entry.limit {
            let Some(name) = listing.spell_metric(metric) else { continue };
            for (labels, raw) in samples.list(name).filter(|(labels, _)| when.matches(labels)) {
                limits.entry(metric.clone()).or_default().insert(keep_joining(entry, labels), raw);
            }
        }
    }
    limits
}

/// The labels that a series has in common with its limit.
pub(super) fn keep_joining(entry: &Entry, labels: &Labels) -> Labels {
    let mut joining = labels.clone();
    if !entry.limit_on.is_empty() {
        joining.retain(|label, _| entry.limit_on.iter().any(|name| is_named(label, name)));
    }
    joining
}

pub(super) fn drop_labels(labels: &Labels, names: &[String]) -> Labels {
    let mut kept = labels.clone();
    kept.retain(|label, _| !names.iter().any(|name| is_named(label, name)));
    kept
}
