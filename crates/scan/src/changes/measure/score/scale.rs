//! Turns the samples of a track into levels, and compares those of two windows.
//!
//! A level is the median of a minute, so that a spike is none. Failures are averaged instead, since a
//! burst of them counts. The use of a limit is also scored by the room that it leaves.
//!
//! For example, a pool goes from 70% to 100% in use. That is no doubling, but with a margin of 10% the
//! room shrinks from 40% to 10%, which is two.

use super::floor::{self, find_floor};
use super::{DETAIL_WEIGHT, MOVED, Shift};
use crate::changes::fetch::samples::{Grid, Slots};
use crate::changes::interpret::catalog::Meaning;
use crate::changes::interpret::member::{Measure, Values};
use crate::changes::interpret::track::Track;
use evidence::values::statistics::median;
use service_types::changes::SignalKind;
use std::ops::Range;

/// A level is measured over this time, and at least three samples.
const LEVEL_SECS: i64 = 60;
const MIN_LEVEL_SAMPLES: usize = 3;
/// Fewer levels do not show how unsteady a window is, so its single samples must.
const MIN_LEVELS: usize = 4;
/// A level of a mean needs this many requests, so that one slow request cannot decide its median.
const MIN_LEVEL_REQUESTS: f64 = 3.0;
/// A latency of this many times the floor (one second) counts even with fewer than
/// `MIN_LEVEL_REQUESTS`, because a request that hangs is not noise.
const HANG_FLOORS: f64 = 100.0;
/// Added to the room below a limit, so that 99% to 100% is no large change.
const ROOM_MARGIN: f64 = 0.1;
/// With less than this share left, a disk or a pool has run out, however full it was before.
const EXHAUSTED_ROOM: f64 = 0.005;
/// The margin for such a last bit of room, and the most doublings that losing it can score.
const EXHAUSTED_MARGIN: f64 = 0.001;
const MAX_EXHAUSTED_DOUBLINGS: f64 = 2.0;

/// What a share is of, which decides how it is scored.
#[derive(Clone, Copy)]
enum Resource {
    /// Something whose use is reported. Its growth counts too, far from the limit.
    Used,
    /// Something whose remainder is reported, and which works until nothing is left.
    Remaining,
    /// The time of a CPU or a disk, of which any share may be used while there is room.
    Time,
}

#[derive(Clone, Copy)]
pub(in crate::changes) struct Sample {
    pub slot: usize,
    pub value: f64,
    /// The sample's weight in a mean: the number of requests, or else 1.
    weight: f64,
}

pub(in crate::changes) fn average(samples: &[Sample]) -> f64 {
    let total: f64 = samples.iter().map(|sample| sample.value * sample.weight).sum();
    total / sum_weights(samples).max(f64::MIN_POSITIVE)
}

pub(super) fn sum_weights(samples: &[Sample]) -> f64 {
    samples.iter().map(|sample| sample.weight).sum()
}

#[derive(Clone, Copy)]
pub(super) struct Level {
    pub measured: f64,
    /// The level used for scoring, which discounts what chance could explain, such as a single
    /// failure.
    scored: f64,
    /// The extremes of its samples. For a share, both are `scored`.
    least: f64,
    most: f64,
}

/// The levels of one window.
struct Summary {
    lowest: Level,
    highest: Level,
    typical: f64,
    /// How far the levels differ, or the samples if there are few levels.
    range: f64,
    /// The levels that the window stays at or above, and at or below.
    kept_above: f64,
    kept_below: f64,
}

impl Summary {
    fn of(levels: &[Level]) -> Option<Self> {
        let order = |left: &&Level, right: &&Level| left.scored.total_cmp(&right.scored);
        let lowest = *levels.iter().min_by(order)?;
        let highest = *levels.iter().max_by(order)?;
        let typical = median(&mut levels.iter().map(|level| level.measured).collect::<Vec<_>>())?;
        let mut range = highest.scored - lowest.scored;
        let mut kept_above = typical.min(highest.scored);
        let mut kept_below = typical;
        if levels.len() < MIN_LEVELS {
            for level in levels {
                range = range.max(level.most - level.least);
                kept_above = kept_above.min(level.least);
                kept_below = kept_below.max(level.most);
            }
        }
        Some(Self { lowest, highest, typical, range, kept_above, kept_below })
    }
}

/// How the values of one track are read.
pub(in crate::changes) struct Scale {
    measure: Measure,
    kind: SignalKind,
    resource: Resource,
    step: f64,
    /// The samples in a level.
    width: usize,
    /// `None` for a fraction of unknown size.
    floor: Option<f64>,
    least_floor: f64,
}

impl Scale {
    pub fn new(track: &Track<'_>, grid: Grid) -> Self {
        let step = grid.recent.step;
        Self {
            measure: track.key.measure,
            kind: track.key.kind,
            resource: match track.entry.meaning {
                _ if track.entry.share_of_time => Resource::Time,
                Meaning::Remaining => Resource::Remaining,
                _ => Resource::Used,
            },
            step: step as f64,
            width: usize::try_from(LEVEL_SECS / step).unwrap_or(0).max(MIN_LEVEL_SAMPLES),
            floor: find_floor(track),
            least_floor: 0.0,
        }
    }

    pub(super) fn with_least_floor(self, least_floor: f64) -> Self {
        Self { least_floor, ..self }
    }

    /// The slots that have data. A share without requests is zero.
    pub fn list_samples(&self, values: &Values, slots: &Range<usize>) -> Vec<Sample> {
        let read = |slot: usize| {
            let sum = *values.sums.get(slot)?;
            let (value, weight) = match (self.measure, values.counts.get(slot)) {
                (Measure::Share, Some(count)) if *count == 0.0 => (0.0, 0.0),
                (_, Some(count)) => (sum / count, *count),
                (Measure::Rate, None) => (sum / self.step, 1.0),
                _ => (sum, 1.0),
            };
            if value.is_finite() { Some(Sample { slot, value, weight }) } else { None }
        };
        slots.clone().filter_map(read).collect()
    }

    /// One for each run of samples. A window that has room for only three samples may miss one.
    pub(super) fn list_levels(&self, values: &Values, slots: &Range<usize>) -> Vec<Level> {
        let samples = self.list_samples(values, slots);
        if samples.len() < slots.len().saturating_sub(1).clamp(2, MIN_LEVEL_SAMPLES) {
            return Vec::new();
        }
        let width = self.width.min(samples.len());
        (0..=samples.len() - width)
            .map(|start| self.measure_from(&samples, start..start + width))
            .collect()
    }

    /// A share of failures is compared even with a few samples, so that a young service can stand out.
    fn summarize_baseline(&self, values: &Values, slots: &Range<usize>) -> Option<Summary> {
        Summary::of(&self.list_levels(values, slots)).or_else(|| {
            let samples = self.list_samples(values, slots);
            let is_enough = self.measure == Measure::Share && sum_weights(&samples) > 0.0;
            is_enough.then(|| Summary::of(&[self.measure_level(&samples)]))?
        })
    }

    /// A run of a mean grows until it has enough requests, first forwards and then backwards.
    fn measure_from(&self, samples: &[Sample], mut run: Range<usize>) -> Level {
        let select = |run: &Range<usize>| samples.get(run.clone()).unwrap_or_default();
        let level = self.measure_level(select(&run));
        if !self.is_chance(select(&run), level.measured) {
            return level;
        }
        while sum_weights(select(&run)) < MIN_LEVEL_REQUESTS && run.len() < samples.len() {
            if run.end < samples.len() {
                run.end += 1;
            } else {
                run.start -= 1;
            }
        }
        self.measure_level(select(&run))
    }

    /// Whether these samples of a latency have too few requests to establish this level.
    fn is_chance(&self, samples: &[Sample], level: f64) -> bool {
        self.measure == Measure::Mean
            && self.kind == SignalKind::Latency
            && sum_weights(samples) < MIN_LEVEL_REQUESTS
            && self.floor.is_some_and(|floor| level < HANG_FLOORS * floor)
    }

    fn measure_level(&self, run: &[Sample]) -> Level {
        if self.measure == Measure::Share {
            let measured = average(run);
            let requests = sum_weights(run);
            // One failure is no evidence, and a count varies by its square root.
            let failures = measured * requests;
            let scored = (failures - failures.sqrt().max(1.0)).max(0.0)
                / requests.max(floor::EVENTS_PER_MINUTE);
            return Level { measured, scored, least: scored, most: scored };
        }
        let mut sorted: Vec<f64> = run.iter().map(|sample| sample.value).collect();
        sorted.sort_by(f64::total_cmp);
        let measured = match (self.measure, self.kind) {
            (Measure::Rate, SignalKind::Errors | SignalKind::Restarts) => average(run),
            _ => sorted.get((run.len() - 1) / 2).copied().unwrap_or_default(),
        };
        Level {
            measured,
            scored: measured,
            least: sorted.first().copied().unwrap_or(measured),
            most: sorted.last().copied().unwrap_or(measured),
        }
    }

    /// Compares the window of `new` with the baseline of `old`. The last level counts like any other,
    /// so a ramp scores by where it got to.
    pub(super) fn compare(&self, old: &Values, new: &Values, slots: &Slots) -> Option<Shift> {
        let samples = self.list_samples(new, &slots.window);
        let old = self.summarize_baseline(old, &slots.baseline)?;
        let new = Summary::of(&self.list_levels(new, &slots.window))?;
        let own_floor = (floor::SHARE_OF_USUAL * old.highest.scored).clamp(floor::SECS, 1.0);
        let floor = self.floor.unwrap_or(own_floor).max(self.least_floor);
        // An unsteady track must move further. One that can be negative is measured from its lowest.
        let slack = floor + old.range - old.lowest.scored.min(new.lowest.scored).min(0.0);
        let rise = |level: f64| {
            let doublings = ((level + slack) / (old.highest.scored + slack)).log2();
            if self.measure == Measure::Usage {
                let room = score_room(old.highest.scored, level, ROOM_MARGIN);
                match self.resource {
                    Resource::Used => room.max(DETAIL_WEIGHT * doublings),
                    Resource::Remaining if 1.0 - level < EXHAUSTED_ROOM => {
                        let last = score_room(old.highest.scored, level, EXHAUSTED_MARGIN);
                        room.max(last.min(MAX_EXHAUSTED_DOUBLINGS))
                    }
                    Resource::Remaining | Resource::Time => room,
                }
            } else {
                doublings
            }
        };
        let fall = |level: f64| ((old.lowest.scored + slack) / (level + slack)).log2();
        let is_chance = self.is_chance(&samples, new.highest.scored);
        let risen = if is_chance { 0.0 } else { rise(new.highest.scored).max(0.0) };
        let dropped = fall(new.lowest.scored);
        let mut shift = if !self.kind.is_symptom() && dropped > risen {
            Shift {
                before: old.typical,
                after: new.lowest.measured,
                doublings: dropped,
                lasting_doublings: fall(new.kept_below),
                is_fall: true,
                limit: old.lowest.measured,
            }
        } else {
            Shift {
                before: old.typical,
                after: new.highest.measured,
                doublings: risen,
                lasting_doublings: rise(new.kept_above),
                is_fall: false,
                limit: old.highest.measured,
            }
        };
        if shift.doublings < MOVED {
            shift.after = new.typical;
        }
        Some(shift)
    }
}

/// How often the room below a limit has halved, from one share of it to another.
fn score_room(old: f64, new: f64, margin: f64) -> f64 {
    let room = |share: f64| 1.0 - share.min(1.0) + margin;
    (room(old) / room(new)).log2()
}
