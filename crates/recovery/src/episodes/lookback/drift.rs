//! Finds since when a metric has been on its way to an alert. Higher values are worse, and times are in
//! seconds.
//!
//! The *excess* of a sample is how far it is above what was usual at its time of day, in the week
//! before the drift. The drift is the last interval in which most samples have a clear excess. Each
//! depends on the other, so the two are estimated in turn. Counting samples, instead of fitting a
//! line, treats a climb, a step and the sawtooth of restarts alike.
//!
//! A drift must exceed the noise, and cover a third of the way to the alert.

use super::{DAY_SECS, HOUR_SECS, STEP_SECS, Sample, find_median, list_values, select};
use evidence::values::statistics::{median, percentile};
use std::collections::BTreeMap;

/// A week has every part of the usual cycles.
const REFERENCE_SECS: i64 = 7 * DAY_SECS;
/// Short enough to follow a morning's ramp, and long enough for several samples of each day.
const SLOT_SECS: i64 = 1_800;
/// A median over this long to both sides removes spikes, and leaves a step where it is.
const SMOOTHING_SECS: i64 = 2 * STEP_SECS;
/// Each round about halves the error, so this many reach a few steps from a week away.
const MAX_ROUNDS: usize = 8;
/// A smaller share of the final excess may be the harmless difference between two releases.
const CLEAR_SHARE: f64 = 0.2;
/// Even a metric without noise must move by this share of the final excess to have left its level.
const FAINT_SHARE: f64 = 0.02;
/// A metric that had gone less of its way in the hour before the rule held has failed suddenly.
const MIN_WAY_SHARE: f64 = 1.0 / 3.0;
/// The final excess must be this many times the deviation that nine in ten earlier samples kept within.
const MIN_NOISE_FACTOR: f64 = 3.0;
/// A calm of this length ends a drift. It is longer than a night, and shorter than a weekend.
const MAX_CALM_SECS: i64 = 18 * HOUR_SECS;
/// A steady climb rises on this share of its days, since noise or a weekend can hide the others.
const MIN_RISING_SHARE: f64 = 0.8;

/// The smoothed metric before its rule held.
struct Approach {
    samples: Vec<Sample>,
    start: i64,
    end: i64,
    /// The level at which the rule held.
    failing: f64,
}

/// The first sample of the drift towards an episode that began at `end`. `None` unless it is clear.
pub(super) fn find_start(samples: &[Sample], end: i64) -> Option<i64> {
    let before = select(samples, i64::MIN, end);
    let smooth = |&Sample { secs, .. }: &Sample| {
        let near = select(before, secs - SMOOTHING_SECS, secs + SMOOTHING_SECS + 1);
        Some(Sample { secs, value: find_median(near)? })
    };
    // A fresh alert can come before the next step.
    let during = select(samples, end, end + 3 * STEP_SECS);
    let failing = find_median(during).unwrap_or(before.last()?.value);
    let start = before.first()?.secs;
    let approach =
        Approach { samples: before.iter().filter_map(smooth).collect(), start, end, failing };
    // A step that fills most of the last week looks usual, unless the search begins before it.
    let found = approach.search(end).or_else(|| approach.search(start + (end - start) / 4));
    // The search takes the first part of a climb that is older than the data for its normal level.
    let may_be_older = found.is_none_or(|secs| secs < start + (end - start) / 3);
    if may_be_older && approach.climbs_throughout() { Some(start) } else { found }
}

impl Approach {
    fn search(&self, guess: i64) -> Option<i64> {
        let mut clear = guess;
        for _ in 0..MAX_ROUNDS {
            let excess = self.measure_excess(clear)?;
            let height = self.find_last_level(&excess).filter(|height| *height > 0.0)?;
            let next = find_last_interval(&excess, CLEAR_SHARE * height)?;
            if std::mem::replace(&mut clear, next) == next {
                break;
            }
        }
        // The first estimate still has the foot of the climb among its usual values.
        let start = self.find_foot(clear, self.find_foot(clear, clear)?)?;
        self.stands_out(start)?.then_some(start)
    }

    /// Follows the drift back from where it is `clear` to where it leaves the noise.
    fn find_foot(&self, clear: i64, usual_until: i64) -> Option<i64> {
        let excess = self.measure_excess(usual_until)?;
        let height = self.find_last_level(&excess)?;
        let raised = select(&excess, clear, self.end);
        let halfway = raised.iter().find(|sample| sample.value >= height / 2.0)?;
        // The steeper the rise, the shorter its foot can be. A step has none.
        let foot = select(&excess, clear - 2 * (halfway.secs - clear), clear);
        let noise = percentile(&mut list_values(select_reference(&excess, usual_until)), 75.0)?;
        Some(find_last_interval(foot, noise.max(FAINT_SHARE * height)).unwrap_or(clear))
    }

    /// `None` if too little is known, as with less than a day of earlier data to show the daily cycle.
    fn stands_out(&self, start: i64) -> Option<bool> {
        let reference = select_reference(&self.samples, start);
        let normal = find_median(reference).filter(|_| start - self.start >= DAY_SECS)?;
        let rise = self.find_last_level(&self.samples)? - normal;
        let excess = self.measure_excess(start)?;
        let deviations = select_reference(&excess, start).iter().map(|sample| sample.value.abs());
        let noise = percentile(&mut deviations.collect::<Vec<_>>(), 90.0)?;
        let usual_peak = percentile(&mut list_values(reference), 95.0)? - normal;
        let is_busy_day = self.end - start < DAY_SECS && rise < 2.0 * usual_peak;
        let is_well_on_its_way = rise > 0.0 && rise >= MIN_WAY_SHARE * (self.failing - normal);
        let exceeds_noise = self.find_last_level(&excess)? > MIN_NOISE_FACTOR * noise;
        Some(is_well_on_its_way && exceeds_noise && !is_busy_day)
    }

    fn measure_excess(&self, usual_until: i64) -> Option<Vec<Sample>> {
        let reference = select_reference(&self.samples, usual_until);
        let overall = find_median(reference)?;
        let find_slot = |sample: &Sample| sample.secs.rem_euclid(DAY_SECS) / SLOT_SECS;
        let mut slots: BTreeMap<i64, Vec<f64>> = BTreeMap::new();
        // A single day cannot tell its cycle from its accidents.
        if usual_until - self.start >= 2 * DAY_SECS {
            for sample in reference {
                slots.entry(find_slot(sample)).or_default().push(sample.value);
            }
        }
        let usual: BTreeMap<i64, f64> =
            slots.iter_mut().filter_map(|(slot, values)| Some((*slot, median(values)?))).collect();
        let subtract = |sample: &Sample| {
            let value = sample.value - usual.get(&find_slot(sample)).unwrap_or(&overall);
            Sample { value, ..*sample }
        };
        Some(self.samples.iter().map(subtract).collect())
    }

    fn find_last_level(&self, samples: &[Sample]) -> Option<f64> {
        find_median(select(samples, self.end - HOUR_SECS, self.end))
    }

    /// Whether the metric went most of its way day by day, and had half of that pace in its first days.
    fn climbs_throughout(&self) -> bool {
        let starts = (0..(self.end - self.start) / DAY_SECS).map(|day| self.start + day * DAY_SECS);
        let find_level = |start| find_median(select(&self.samples, start, start + DAY_SECS));
        let levels: Vec<_> = starts.filter_map(find_level).collect();
        let [first, second, .., last] = levels.as_slice() else { return false };
        let gains: Vec<_> =
            levels.iter().zip(levels.iter().skip(1)).map(|(one, next)| next - one).collect();
        let measure_pace = |days: usize| gains.iter().take(days).sum::<f64>() / days as f64;
        let rising_days = gains.iter().filter(|gain| **gain > 0.0).count();
        second.min(self.failing) > *first
            && last - first > (self.failing - first) / 2.0
            && rising_days as f64 >= MIN_RISING_SHARE * gains.len() as f64
            && measure_pace((gains.len() / 5).max(1)) > measure_pace(gains.len()) / 2.0
    }
}

fn select_reference(samples: &[Sample], end: i64) -> &[Sample] {
    select(samples, end - REFERENCE_SECS, end)
}

/// The time since which the samples above `edge` outnumber the others by most.
fn find_last_interval(samples: &[Sample], edge: f64) -> Option<i64> {
    let (mut lead, mut best_lead, mut calm_secs) = (0, 0, 0);
    let mut start = None;
    for sample in samples.iter().rev() {
        if sample.value > edge {
            lead += 1;
            calm_secs = 0;
        } else {
            lead -= 1;
            calm_secs += STEP_SECS;
        }
        if calm_secs > MAX_CALM_SECS {
            break;
        }
        if lead > best_lead {
            best_lead = lead;
            start = Some(sample.secs);
        }
    }
    start
}
