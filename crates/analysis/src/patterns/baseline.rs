//! Compares the rate of each pattern with its rate in the baseline.

use super::{Pattern, PatternId, Patterns, Period, Tally};
use crate::readers::log::Level;
use crate::significance::{SIGNIFICANT, compare_counts};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::HashSet;
use std::time::Duration;

/// A rate has changed once it has doubled or halved.
const MIN_RATIO: f64 = 2.0;
/// Entries come in bursts, so fewer prove nothing even in a short window.
const MIN_ENTRIES: f64 = 5.0;
/// With fewer entries in both periods, a change could have been missed.
const MIN_UNCHANGED_ENTRIES: f64 = 20.0;

/// How the rate of a pattern differs from the baseline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Change {
    New,
    Grown,
    Gone,
    Shrunk,
    Unchanged,
    /// There are too few entries to tell.
    Rare,
}

impl Change {
    /// Whether the change is more than noise.
    pub fn is_significant(self) -> bool {
        self < Self::Unchanged
    }
}

/// The number of a pattern's entries that the source counted, which replaces the estimate.
#[derive(Clone, Copy, Debug)]
pub struct SourceCount {
    pub id: PatternId,
    pub period: Period,
    pub count: u64,
}

/// A pattern and its change.
#[derive(Clone, Copy, Debug, Serialize)]
#[non_exhaustive]
pub struct Comparison<'a> {
    #[serde(flatten)]
    pub pattern: &'a Pattern,
    pub change: Change,
    /// The current rate divided by the baseline's, unless that is zero.
    pub ratio: Option<f64>,
    /// The pattern is new or gone only as far as a sample shows. A [`SourceCount`] for the period
    /// that lacks it settles that.
    pub needs_count: bool,
}

impl Patterns {
    /// Compares every pattern, given the lengths of the two windows.
    ///
    /// Significant changes come first. Among them, new and grown errors lead, then such warnings,
    /// then rare errors that the baseline lacks, then the other changes. An error that names another service with rising errors is likely to
    /// be a symptom, so it follows the errors that name none.
    pub fn compare(
        &self,
        current: Duration,
        baseline: Duration,
        counts: &[SourceCount],
    ) -> Vec<Comparison<'_>> {
        let windows = [(Period::Current, current), (Period::Baseline, baseline)]
            .map(|(period, length)| Window::new(self, period, length));
        let mut comparisons: Vec<_> = (self.patterns.iter())
            .map(|pattern| judge(pattern, windows.each_ref().map(|it| it.observe(pattern, counts))))
            .collect();
        let failing: HashSet<&str> = (comparisons.iter())
            .filter(|it| it.find_rising_level() == Some(Level::Error))
            .flat_map(|it| it.pattern.services.iter().map(String::as_str))
            .collect();
        comparisons.sort_by_cached_key(|it| {
            let (level, pattern) = (it.find_rising_level(), it.pattern);
            let is_symptom = level.is_some() && names_other_service(pattern, &failing);
            let size = pattern.current.count.max(pattern.baseline.count);
            let is_rare_and_new = it.change == Change::Rare && it.ratio.is_none();
            let is_new_error = is_rare_and_new && pattern.level == Some(Level::Error);
            let rank = (Reverse(level), !is_new_error, it.change, !is_rare_and_new);
            (rank, is_symptom, Reverse(size), pattern.id)
        });
        comparisons
    }
}

impl Comparison<'_> {
    /// The level of a warning or error that is new or has grown.
    fn find_rising_level(&self) -> Option<Level> {
        self.pattern.level.filter(|level| *level >= Level::Warn && self.change <= Change::Grown)
    }
}

struct Window {
    period: Period,
    secs: f64,
    /// The mean weights of warnings and errors and of the rest, which are often sampled apart.
    severe_weight: f64,
    other_weight: f64,
}

/// What is known about a pattern in one window.
struct Observation {
    entries: f64,
    /// The seconds that the sample covers in effect.
    exposure: f64,
    is_sampled: bool,
}

impl Window {
    fn new(mined: &Patterns, period: Period, length: Duration) -> Self {
        let [severe, other] = [true, false].map(|severe| {
            let patterns = mined.patterns.iter().filter(|it| is_severe(it) == severe);
            find_mean_weight(patterns.map(|pattern| select(pattern, period)))
        });
        Self {
            period,
            secs: length.as_secs_f64().max(f64::EPSILON),
            severe_weight: severe.or(other).unwrap_or(1.0),
            other_weight: other.or(severe).unwrap_or(1.0),
        }
    }

    fn observe(&self, pattern: &Pattern, counts: &[SourceCount]) -> Observation {
        let tally = select(pattern, self.period);
        let typical = if is_severe(pattern) { self.severe_weight } else { self.other_weight };
        let counted = counts.iter().find(|it| (it.id, it.period) == (pattern.id, self.period));
        let (entries, weight) = match counted {
            Some(counted) => (counted.count, 1.0),
            None => (tally.sampled, find_mean_weight([tally].into_iter()).unwrap_or(typical)),
        };
        Observation {
            entries: entries as f64,
            exposure: self.secs / weight,
            is_sampled: weight > 1.0,
        }
    }
}

fn judge(pattern: &Pattern, [now, before]: [Observation; 2]) -> Comparison<'_> {
    let ratio = (before.entries > 0.0)
        .then(|| (now.entries / now.exposure) / (before.entries / before.exposure));
    let is_significant = pattern.id != PatternId::OVERFLOW
        && now.entries.max(before.entries) >= MIN_ENTRIES
        && compare_counts([now.entries, before.entries], [now.exposure, before.exposure])
            >= SIGNIFICANT;
    let (change, needs_count) = match ratio {
        None if is_significant => (Change::New, before.is_sampled),
        Some(_) if is_significant && now.entries == 0.0 => (Change::Gone, now.is_sampled),
        Some(ratio) if is_significant && ratio >= MIN_RATIO => (Change::Grown, false),
        Some(ratio) if is_significant && ratio <= 1.0 / MIN_RATIO => (Change::Shrunk, false),
        _ if now.entries + before.entries < MIN_UNCHANGED_ENTRIES => (Change::Rare, false),
        _ => (Change::Unchanged, false),
    };
    Comparison { pattern, change, ratio, needs_count }
}

fn select(pattern: &Pattern, period: Period) -> Tally {
    match period {
        Period::Current => pattern.current,
        Period::Baseline => pattern.baseline,
    }
}

fn is_severe(pattern: &Pattern) -> bool {
    pattern.level >= Some(Level::Warn)
}

fn find_mean_weight(tallies: impl Iterator<Item = Tally>) -> Option<f64> {
    let (count, sampled) = tallies.fold((0.0, 0.0), |(count, sampled), tally| {
        (count + tally.count as f64, sampled + tally.sampled as f64)
    });
    (sampled > 0.0).then(|| count / sampled)
}

fn names_other_service(pattern: &Pattern, services: &HashSet<&str>) -> bool {
    let mut words = pattern.example.split(|ch: char| !ch.is_alphanumeric() && !"-_".contains(ch));
    words.any(|word| services.contains(word) && !pattern.services.iter().any(|own| own == word))
}
