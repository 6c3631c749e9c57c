//! Compares the rate of each pattern with its rate in the baseline.
//!
//! A rate is entries per *exposure*: the window's length, divided by how many entries each sampled one
//! stands for. A pattern has changed if its rate has at least doubled or halved, and a G-test says that
//! this is more than chance. The test uses the entries that were actually seen, not estimates.
//!
//! For example, 100 entries against 50 in windows of equal length have a ratio of 2 and a G of 17.0,
//! above the 10.83 that is needed, so the pattern has grown. 40 against 20 have the same ratio, but a G
//! of 6.8, and count as unchanged.

use super::{Pattern, PatternId, Patterns, Period, Tally};
use crate::logs::level::Level;
use crate::logs::significance::{SIGNIFICANT, compare_counts};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::HashSet;
use std::time::Duration;

/// A rate must double or halve. For a frequent pattern, even the ordinary drift of traffic passes the
/// G-test.
const MIN_RATIO: f64 = 2.0;
/// Entries come in bursts, so fewer prove nothing even in a short window.
const MIN_ENTRIES: f64 = 5.0;
/// With fewer entries in both periods together, a change could have been missed, so the pattern is
/// called rare instead of unchanged.
const MIN_UNCHANGED_ENTRIES: f64 = 20.0;

/// How the rate of a pattern differs from the baseline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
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

impl From<Change> for service_types::explore::Change {
    fn from(change: Change) -> Self {
        match change {
            Change::New => Self::New,
            Change::Grown => Self::Grown,
            Change::Gone => Self::Gone,
            Change::Shrunk => Self::Shrunk,
            Change::Unchanged => Self::Unchanged,
            Change::Rare => Self::Rare,
        }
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
pub struct Comparison<'a> {
    #[serde(flatten)]
    pub pattern: &'a Pattern,
    pub change: Change,
    /// The current rate divided by the baseline's, unless that is zero.
    pub ratio: Option<f64>,
    /// The pattern is new or gone only as far as a sample shows. A [`SourceCount`] for the period
    /// that lacks it settles that.
    pub needs_count: bool,
    #[serde(skip)]
    is_current_sampled: bool,
    #[serde(skip)]
    is_baseline_sampled: bool,
}

impl Patterns {
    /// Compares every pattern, given the lengths of the two windows.
    ///
    /// Significant changes come first. Among them, new and grown errors lead, then such warnings,
    /// then rare errors that the baseline lacks, then the other changes. An error that names another
    /// service with rising errors is likely to be a symptom, so it follows the errors that name none.
    pub fn compare(
        &self,
        current: Duration,
        baseline: Duration,
        counts: &[SourceCount],
    ) -> Vec<Comparison<'_>> {
        let current = Window::new(self, Period::Current, current);
        let baseline = Window::new(self, Period::Baseline, baseline);
        let compare = |pattern| {
            judge(pattern, &current.observe(pattern, counts), &baseline.observe(pattern, counts))
        };
        let mut comparisons: Vec<_> = self.patterns.iter().map(compare).collect();
        let failing_services: HashSet<&str> = (comparisons.iter())
            .filter(|comparison| comparison.find_rising_level() == Some(Level::Error))
            .flat_map(|comparison| comparison.pattern.services.iter().map(String::as_str))
            .collect();
        comparisons.sort_by_cached_key(|comparison| comparison.rank(&failing_services));
        comparisons
    }
}

/// Sorts comparisons by these fields in turn. `Reverse` puts high values and `true` first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    rising_level: Reverse<Option<Level>>,
    is_rare_new_error: Reverse<bool>,
    change: Change,
    is_rare_and_new: Reverse<bool>,
    is_symptom: bool,
    entries: Reverse<u64>,
    id: PatternId,
}

impl Comparison<'_> {
    /// Whether the period may have entries of the pattern that were not seen. Warnings and errors are
    /// sampled apart from the rest, so one group may be complete while the other is not.
    pub fn is_sampled(&self, period: Period) -> bool {
        match period {
            Period::Current => self.is_current_sampled,
            Period::Baseline => self.is_baseline_sampled,
        }
    }

    /// The level of a warning or error that is new or has grown.
    fn find_rising_level(&self) -> Option<Level> {
        if !matches!(self.change, Change::New | Change::Grown) {
            return None;
        }
        self.pattern.level.filter(|level| *level >= Level::Warn)
    }

    fn rank(&self, failing_services: &HashSet<&str>) -> Rank {
        let pattern = self.pattern;
        let rising_level = self.find_rising_level();
        let is_rare_and_new = self.change == Change::Rare && self.ratio.is_none();
        Rank {
            rising_level: Reverse(rising_level),
            is_rare_new_error: Reverse(is_rare_and_new && pattern.level == Some(Level::Error)),
            change: self.change,
            is_rare_and_new: Reverse(is_rare_and_new),
            is_symptom: rising_level.is_some() && names_other_service(pattern, failing_services),
            entries: Reverse(pattern.current.count.max(pattern.baseline.count)),
            id: pattern.id,
        }
    }
}

/// One period, and how densely it was sampled.
struct Window {
    period: Period,
    secs: f64,
    /// The mean weights of warnings and errors and of the rest, which are often sampled apart. They
    /// stand in for the weight of a pattern that the sample lacks.
    severe_weight: f64,
    other_weight: f64,
}

/// What is known about a pattern in one window.
struct Observation {
    /// Those in the sample, or the source's count.
    entries: f64,
    /// The seconds that the sample covers in effect.
    exposure: f64,
    /// Whether there may be entries that were not seen.
    is_sampled: bool,
}

impl Observation {
    fn rate(&self) -> f64 {
        self.entries / self.exposure
    }
}

impl Window {
    fn new(mined: &Patterns, period: Period, length: Duration) -> Self {
        let find_weight = |severe: bool| {
            let patterns = mined.patterns.iter().filter(|pattern| is_severe(pattern) == severe);
            find_mean_weight(patterns.map(|pattern| select(pattern, period)))
        };
        let severe = find_weight(true);
        let other = find_weight(false);
        Self {
            period,
            secs: length.as_secs_f64().max(f64::EPSILON),
            severe_weight: severe.or(other).unwrap_or(1.0),
            other_weight: other.or(severe).unwrap_or(1.0),
        }
    }

    fn observe(&self, pattern: &Pattern, counts: &[SourceCount]) -> Observation {
        let is_own = |count: &&SourceCount| count.id == pattern.id && count.period == self.period;
        if let Some(counted) = counts.iter().find(is_own) {
            let entries = counted.count as f64;
            return Observation { entries, exposure: self.secs, is_sampled: false };
        }
        let tally = select(pattern, self.period);
        let typical = if is_severe(pattern) { self.severe_weight } else { self.other_weight };
        let weight = find_mean_weight([tally].into_iter()).unwrap_or(typical);
        Observation {
            entries: tally.sampled as f64,
            exposure: self.secs / weight,
            is_sampled: weight > 1.0,
        }
    }
}

fn judge<'a>(pattern: &'a Pattern, now: &Observation, before: &Observation) -> Comparison<'a> {
    let ratio = if before.entries > 0.0 { Some(now.rate() / before.rate()) } else { None };
    // The overflow mixes unrelated entries, so its rate means nothing.
    let is_significant = pattern.id != PatternId::OVERFLOW
        && now.entries.max(before.entries) >= MIN_ENTRIES
        && compare_counts([now.entries, before.entries], [now.exposure, before.exposure])
            >= SIGNIFICANT;
    let change = match ratio {
        None if is_significant => Change::New,
        Some(_) if is_significant && now.entries == 0.0 => Change::Gone,
        Some(ratio) if is_significant && ratio >= MIN_RATIO => Change::Grown,
        Some(ratio) if is_significant && ratio <= 1.0 / MIN_RATIO => Change::Shrunk,
        _ if now.entries + before.entries < MIN_UNCHANGED_ENTRIES => Change::Rare,
        _ => Change::Unchanged,
    };
    let needs_count = match change {
        Change::New => before.is_sampled,
        Change::Gone => now.is_sampled,
        _ => false,
    };
    Comparison {
        pattern,
        change,
        ratio,
        needs_count,
        is_current_sampled: now.is_sampled,
        is_baseline_sampled: before.is_sampled,
    }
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

/// How many entries a sampled one stands for. `None` if none was sampled.
fn find_mean_weight(tallies: impl Iterator<Item = Tally>) -> Option<f64> {
    let mut count = 0.0;
    let mut sampled = 0.0;
    for tally in tallies {
        count += tally.count as f64;
        sampled += tally.sampled as f64;
    }
    if sampled > 0.0 { Some(count / sampled) } else { None }
}

/// Whether the pattern's example mentions one of `services` other than its own.
fn names_other_service(pattern: &Pattern, services: &HashSet<&str>) -> bool {
    let mut words = pattern.example.split(|ch: char| !ch.is_alphanumeric() && !"-_".contains(ch));
    words.any(|word| services.contains(word) && !pattern.services.iter().any(|own| own == word))
}
