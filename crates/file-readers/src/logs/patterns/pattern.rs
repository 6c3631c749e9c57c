//! The result of mining.

use super::codes::append_code;
use super::miner::Slot;
use super::shape::Shape;
use super::stats::Sample;
use super::template::{WILDCARD, list_phrases, write_template};
use crate::logs::level::Level;
use evidence::time::Micros;
use serde::{Serialize, Serializer};
use std::cmp::Reverse;
use std::fmt;

/// Identifies a pattern by its level, constant words, code and stack trace, in every run. It is written
/// as 16 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PatternId(u64);

impl PatternId {
    /// The pattern of the entries that the miner had no room to tell apart.
    pub const OVERFLOW: Self = Self(0);
}

impl fmt::Display for PatternId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

impl Serialize for PatternId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// A pattern's entries in one period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
pub struct Tally {
    /// The sum of their weights, rounded so that the counts of all patterns add up to the total.
    pub count: u64,
    /// How many were added. If that is less than `count`, the count is an estimate.
    pub sampled: u64,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub first: Option<Micros>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub last: Option<Micros>,
}

impl Tally {
    /// `carry` is what rounding has taken from the previous patterns.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the count is a whole positive number"
    )]
    fn new(sample: Sample, carry: &mut f64) -> Self {
        *carry += sample.weight.fract();
        let extra = if *carry >= 0.5 { 1.0 } else { 0.0 };
        *carry -= extra;
        let count = (sample.weight.trunc() + extra) as u64;
        Self { count, sampled: sample.size, first: sample.first, last: sample.last }
    }

    fn is_empty(&self) -> bool {
        self.sampled == 0
    }
}

/// Entries that differ only in their values.
#[derive(Clone, Debug, Serialize)]
pub struct Pattern {
    pub id: PatternId,
    /// The message, with `<*>` for values.
    pub template: String,
    #[serde(flatten)]
    pub current: Tally,
    #[serde(skip_serializing_if = "Tally::is_empty")]
    pub baseline: Tally,
    pub level: Option<Level>,
    /// Up to 16, with the most frequent first.
    pub services: Vec<String>,
    /// The class of the stack trace's root cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exception: Option<String>,
    /// Its innermost frame in the application, if one is known to be.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frame: Option<String>,
    /// The code, from the exception or a field, that sets it apart from patterns of the same message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The weight of both periods in each bucket of [`Miner::with_trend`](super::Miner::with_trend).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub trend: Vec<f64>,
    /// The headline of the first entry.
    pub example: String,
    /// Runs of words that the message of every entry contains. A search for all of them may also
    /// find the entries of a longer pattern.
    pub phrases: Vec<String>,
}

/// All patterns of the entries that a miner was given.
#[derive(Clone, Debug, Serialize)]
pub struct Patterns {
    /// The most frequent in the current period comes first.
    pub patterns: Vec<Pattern>,
    /// By slot.
    #[serde(skip)]
    ids: Vec<PatternId>,
}

impl Patterns {
    /// `indexes` holds the shape of each slot.
    pub(super) fn new(shapes: &[Shape], indexes: &[usize], overflow: &Shape) -> Self {
        let mut carries = [0.0; 2];
        let mut patterns: Vec<_> = shapes.iter().map(|it| describe(it, &mut carries)).collect();
        let ids = indexes.iter().filter_map(|index| Some(patterns.get(*index)?.id)).collect();
        let overflow = describe(overflow, &mut carries);
        if !overflow.current.is_empty() || !overflow.baseline.is_empty() {
            let (id, template) = (PatternId::OVERFLOW, WILDCARD.to_owned());
            patterns.push(Pattern { id, template, ..overflow });
        }
        patterns.sort_by_key(|it| (Reverse((it.current.count, it.baseline.count)), it.id));
        Self { patterns, ids }
    }

    /// The pattern of the entry for which [`Miner::add`](super::Miner::add) returned `slot`.
    pub fn find_id(&self, slot: Slot) -> PatternId {
        self.ids.get(usize::from(slot.0)).copied().unwrap_or(PatternId::OVERFLOW)
    }
}

fn describe(shape: &Shape, [current, baseline]: &mut [f64; 2]) -> Pattern {
    let mut services = shape.stats.services.clone();
    services.sort_by(|a, b| b.1.total_cmp(&a.1).then_with(|| a.0.cmp(&b.0)));
    let copy = |name: &String| (!name.is_empty()).then(|| name.clone());
    Pattern {
        id: PatternId(shape.key()),
        template: append_code(write_template(shape), &shape.code),
        code: copy(&shape.code),
        current: Tally::new(shape.stats.current, current),
        baseline: Tally::new(shape.stats.baseline, baseline),
        level: shape.level,
        services: services.into_iter().map(|(name, _)| name).collect(),
        exception: copy(&shape.trace.exception),
        frame: copy(&shape.trace.frame),
        trend: shape.stats.trend.clone(),
        example: shape.example.clone(),
        phrases: list_phrases(shape),
    }
}
