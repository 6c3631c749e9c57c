//! Finds when a series changed, and whether it jumped or climbed. Headlines, scans and the first look
//! of an alert all date a change here. Each of them decides which change matters, and between which
//! levels.
//!
//! # Method
//!
//! A sample's *progress* is 0 at the normal level and 1 at the changed one, so a fall is treated like
//! a rise. A sample has *changed* if its progress exceeds both 0.05 and the noise.
//!
//! 1. Start at a changed sample, and go back to the first of its run. Continue across a brief return
//!    to normal, if what came before it is large, and far beyond every normal sample.
//! 2. Follow the slope further down to its foot, so that a slow climb is dated by its start and not
//!    by when it became large.
//! 3. The *climb* lasts from the first changed sample until progress reaches 0.9. A short one
//!    is a step. A long one is a ramp if the median rises from each third of it to the next.
//!
//! # Example
//!
//! One sample a minute, from a normal level of 20 to a changed one of 120:
//!
//! | Minute | 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 |
//! |---|---|---|---|---|---|---|---|---|---|
//! | Value | 20 | 20 | 20 | 24 | 50 | 75 | 100 | 120 | 120 |
//! | Progress | 0 | 0 | 0 | 0.04 | 0.3 | 0.55 | 0.8 | 1 | 1 |
//!
//! The run of changed samples begins at minute 4. The slope leads back to minute 2, so the first
//! sample that moved is that of minute 3. The climb takes minutes 4 to 6, and its thirds have the
//! progress 0.3, 0.55 and 0.8. So this is a ramp that starts at minute 3.

use crate::time::Micros;
use crate::values::statistics::median;

/// A shorter return to the normal level is a dip, and the change goes on.
pub const MIN_RECOVERY_SECS: i64 = 120;

/// Normal noise stays within this many median absolute deviations, or three standard deviations.
const NOISE_DEVIATIONS: f64 = 4.5;
/// A series that has steadily gone more than this share of its way had no level to leave.
const MAX_DRIFT_SHARE: f64 = 0.25;
/// A smooth series may drift this far without having changed.
const CHANGED_PROGRESS: f64 = 0.05;
/// The usual end of a rise time, because the last tenth of the way is often slow.
const ARRIVED_PROGRESS: f64 = 0.9;
/// Progress beyond this is a change however noisy the series is. Otherwise, the noise of the changed
/// level would break up its run.
const MAX_NORMAL_PROGRESS: f64 = 0.25;
/// Noise now and then sets a record, but hardly ever exceeds its earlier peak by this factor.
const UNUSUAL_FACTOR: f64 = 2.0;
const HALFWAY: f64 = 0.5;
/// Normal noise stays within this many median differences between neighbours, or two standard
/// deviations. Unlike the deviation from a level, this measure ignores drift.
const JITTER_DIFFERENCES: f64 = 2.0;
/// A slope that is this many times gentler than that of the change is drift, and no part of it.
const DRIFT_SLOWNESS: f64 = 8.0;
/// The least progress from one sample to the next that is a movement, in a series without noise.
const MIN_MOVEMENT: f64 = 0.01;
/// A `rate` over one or two minutes spreads a step over its range, so a climb must take longer.
const MIN_CLIMB_SECS: i64 = 120;
/// The least progress from each third of a ramp to the next. A straight line gains 0.28.
const MIN_GAIN_PER_THIRD: f64 = 0.1;

/// A finite value. Lists of samples are in order of time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sample {
    pub at: Micros,
    pub value: f64,
}

/// The two levels of a change, and how the series varies at the normal one.
#[derive(Clone, Copy, Debug)]
pub struct Levels {
    pub normal: f64,
    pub changed: f64,
    /// The progress that noise can explain.
    pub noise: f64,
    /// The progress that noise can explain between neighbouring samples.
    jitter: f64,
    /// The most progress of any normal sample.
    normal_peak: f64,
}

/// How a series went from one level to the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Most of the way at once.
    Step,
    /// Slowly and steadily.
    Ramp,
    /// Slowly, with pauses or setbacks.
    Uneven,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The position of the first sample that moved. If it is 0, the change may have begun earlier.
    pub start: usize,
    pub shape: Shape,
}

impl Levels {
    /// `None` without samples, or if their median is already `changed`.
    pub fn measure(normal_samples: &[Sample], changed: f64) -> Option<Self> {
        let values = || normal_samples.iter().map(|sample| sample.value);
        let normal = find_median(values())?;
        let rise = changed - normal;
        if rise == 0.0 {
            return None;
        }
        let differences = values().zip(values().skip(1)).map(|(one, next)| (next - one).abs());
        Some(Self {
            normal,
            changed,
            noise: measure_noise(values(), normal)? / rise.abs(),
            jitter: JITTER_DIFFERENCES * find_median(differences).unwrap_or(0.0) / rise.abs(),
            normal_peak: values().map(|value| (value - normal) / rise).fold(0.0, f64::max),
        })
    }

    /// Negative for a fall.
    pub fn rise(&self) -> f64 {
        self.changed - self.normal
    }

    /// 0 at the normal level, and 1 at the changed one.
    pub fn to_progress(&self, value: f64) -> f64 {
        (value - self.normal) / self.rise()
    }

    pub fn is_changed(&self, value: f64) -> bool {
        self.to_progress(value) > self.noise.clamp(CHANGED_PROGRESS, MAX_NORMAL_PROGRESS)
    }

    /// Dates the change that is under way at the position `from`, or else the next one. `None` if no
    /// sample from there on has changed.
    pub fn find_transition(&self, samples: &[Sample], from: usize) -> Option<Transition> {
        let inside =
            from + samples.get(from..)?.iter().position(|one| self.is_changed(one.value))?;
        let first_changed = self.find_first_changed(samples.get(..=inside)?);
        Some(Transition {
            start: self.find_start(samples, first_changed),
            shape: self.find_shape(samples.get(first_changed..)?),
        })
    }

    /// Step 1 of the method. The last sample has changed.
    fn find_first_changed(&self, samples: &[Sample]) -> usize {
        let least_unusual = (UNUSUAL_FACTOR * self.normal_peak).max(MAX_NORMAL_PROGRESS);
        let mut first_changed = samples.len().saturating_sub(1);
        // The last sample of the normal interval that the search is crossing.
        let mut dip_end: Option<Micros> = None;
        for (position, sample) in samples.iter().enumerate().rev() {
            let is_unusual = self.to_progress(sample.value) > least_unusual;
            if self.is_changed(sample.value) && (dip_end.is_none() || is_unusual) {
                first_changed = position;
                dip_end = None;
            } else if sample.at.plus_secs(MIN_RECOVERY_SECS) <= *dip_end.get_or_insert(sample.at) {
                break;
            }
        }
        first_changed
    }

    /// Step 2 of the method.
    fn find_start(&self, samples: &[Sample], first_changed: usize) -> usize {
        let Some(last_normal) = first_changed.checked_sub(1) else { return 0 };
        let progress =
            |position: usize| samples.get(position).map_or(0.0, |one| self.to_progress(one.value));
        let halfway = (first_changed..samples.len())
            .find(|position| progress(*position) >= HALFWAY)
            .unwrap_or(first_changed);
        let slope = (progress(halfway) - progress(last_normal)) / (halfway - last_normal) as f64;

        // Tilted by the slope of drift, the series falls until the change begins. So the foot is its
        // lowest point. Values within the jitter count as level, so that none of them is the lowest.
        let tilted = |position: usize| {
            progress(position).max(self.jitter) - slope / DRIFT_SLOWNESS * position as f64
        };
        let lowest = (0..first_changed).rev().min_by(|a, b| tilted(*a).total_cmp(&tilted(*b)));
        let mut foot = lowest.unwrap_or(last_normal);

        // A `rate` shows only a little of a step at first, so a clear movement to the foot is part of it.
        let least_movement = self.jitter.max(MIN_MOVEMENT);
        while foot > 0 && progress(foot) - progress(foot - 1).max(0.0) > least_movement {
            foot -= 1;
        }
        foot + 1
    }

    /// Step 3 of the method. The first sample is the first that changed.
    fn find_shape(&self, samples: &[Sample]) -> Shape {
        let has_arrived = |sample: &Sample| self.to_progress(sample.value) >= ARRIVED_PROGRESS;
        let arrival = samples.iter().position(has_arrived).unwrap_or(samples.len());
        let (climb, plateau) = samples.split_at(arrival);
        let (Some(first), Some(end)) = (climb.first(), plateau.first().or(climb.last())) else {
            return Shape::Step;
        };
        let is_brief = end.at.secs() - first.at.secs() < MIN_CLIMB_SECS;
        if is_brief && plateau.len() >= climb.len() {
            // A brief climb is a step only once the new level has lasted as long as the climb.
            // Until then, the series may still be rising.
            return Shape::Step;
        }
        let measure_third = |index: usize| {
            let third = climb.get(index * climb.len() / 3..(index + 1) * climb.len() / 3)?;
            find_median(third.iter().map(|sample| self.to_progress(sample.value)))
        };
        // Fewer than three samples show no slope.
        let [Some(early), Some(middle), Some(late)] = [0, 1, 2].map(measure_third) else {
            return Shape::Step;
        };
        if early >= HALFWAY {
            Shape::Step
        } else if (middle - early).min(late - middle) >= MIN_GAIN_PER_THIRD {
            Shape::Ramp
        } else {
            Shape::Uneven
        }
    }
}

/// How far the values of a healthy time stray from their `normal` level. `None` without values.
pub fn measure_noise(values: impl Iterator<Item = f64>, normal: f64) -> Option<f64> {
    Some(NOISE_DEVIATIONS * find_median(values.map(|value| (value - normal).abs()))?)
}

/// Whether the values moved towards a failure at every step, as an age does, so that they have no
/// normal level. `way` is the whole change up to the failure, and is negative for a fall.
pub fn is_drifting(values: &[f64], way: f64) -> bool {
    let [first, .., last] = values else { return false };
    values.is_sorted_by(|one, next| (next - one) * way > 0.0)
        && (last - first).abs() > MAX_DRIFT_SHARE * way.abs()
}

fn find_median(values: impl Iterator<Item = f64>) -> Option<f64> {
    median(&mut values.collect::<Vec<_>>())
}

/// Expected positions are where each series was constructed to change.
#[cfg(test)]
mod tests {
    use super::*;

    fn sample_every(step_secs: i64, values: impl IntoIterator<Item = i32>) -> Vec<Sample> {
        let times = (0..).map(|position| Micros::from_secs(position * step_secs));
        times.zip(values).map(|(at, value)| Sample { at, value: value.into() }).collect()
    }

    /// The first three samples are normal, and the last has the changed level.
    fn find(step_secs: i64, values: impl IntoIterator<Item = i32>) -> (usize, Shape) {
        let samples = sample_every(step_secs, values);
        let last = samples.len() - 1;
        let levels = Levels::measure(&samples[..3], samples[last].value).unwrap();
        let Transition { start, shape } = levels.find_transition(&samples, last).unwrap();
        (start, shape)
    }

    #[test]
    fn a_drift_is_steady_and_covers_over_a_quarter_of_the_way() {
        assert!(is_drifting(&[1.0, 2.0, 3.0], 7.0));
        assert!(is_drifting(&[3.0, 2.0, 1.0], -7.0));
        assert!(!is_drifting(&[1.0, 2.0, 3.0], 8.0));
        assert!(!is_drifting(&[1.0, 1.0, 3.0], 7.0));
    }

    #[test]
    fn the_example_is_a_ramp_and_so_is_its_mirror_image() {
        let values = [20, 20, 20, 24, 50, 75, 100, 120, 120];
        assert_eq!(find(60, values), (3, Shape::Ramp));
        assert_eq!(find(60, values.map(|value| 500 - value)), (3, Shape::Ramp));
    }

    #[test]
    fn noise_is_measured_as_a_share_of_the_rise() {
        // The median is 10. The deviations 0, 2, 2, 4, 0 have the median 2, and 4.5 × 2 / 50 = 0.18.
        // The differences 2, 4, 6, 4 have the median 4, and 2 × 4 / 50 = 0.16.
        let levels = Levels::measure(&sample_every(60, [10, 12, 8, 14, 10]), 60.0).unwrap();
        assert_eq!([levels.noise, levels.jitter, levels.normal_peak], [0.18, 0.16, 0.08]);
        assert_eq!([18.0, 20.0].map(|value| levels.is_changed(value)), [false, true]);
    }

    #[test]
    fn equal_levels_are_no_change() {
        assert!(Levels::measure(&sample_every(60, [5, 5, 5]), 5.0).is_none());
        assert!(Levels::measure(&[], 5.0).is_none());
    }

    #[test]
    fn a_climb_is_a_step_if_a_rate_can_explain_it() {
        let climb = |samples: i32| (0..90).map(move |position| (position - 9).clamp(0, samples));
        assert_eq!(find(10, climb(1)), (10, Shape::Step));
        assert_eq!(find(10, climb(6)), (10, Shape::Step));
        assert_eq!(find(10, climb(12)), (10, Shape::Step));
        assert_eq!(find(10, climb(24)), (10, Shape::Ramp));
        assert_eq!(find(60, climb(4)), (10, Shape::Ramp));
    }

    #[test]
    fn a_brief_climb_that_goes_on_is_a_ramp() {
        assert_eq!(find(10, [0, 0, 0, 1, 2, 3, 4, 5, 6]), (3, Shape::Ramp));
    }

    #[test]
    fn a_jump_that_then_drifts_is_a_step() {
        assert_eq!(find(60, [0, 0, 0, 70, 75, 80, 85, 90, 95, 100]), (3, Shape::Step));
    }

    #[test]
    fn two_steps_are_no_ramp() {
        assert_eq!(find(60, [0, 0, 0, 30, 30, 30, 30, 30, 30, 100, 100]), (3, Shape::Uneven));
    }

    #[test]
    fn earlier_drift_is_no_part_of_a_step() {
        let values = (0..40).map(|minute| minute + if minute < 30 { 0 } else { 1_000 });
        assert_eq!(find(60, values), (30, Shape::Step));
    }

    #[test]
    fn a_dip_is_crossed_and_a_recovery_is_not() {
        assert_eq!(find(60, [0, 0, 0, 9, 0, 0, 9, 9]).0, 3);
        assert_eq!(find(60, [0, 0, 0, 9, 0, 0, 0, 9, 9]).0, 7);
    }

    #[test]
    fn a_small_or_usual_burst_is_not_the_start() {
        assert_eq!(find(10, [0, 0, 0, 0, 1, 0, 9, 9]).0, 6);
        assert_eq!(find(10, [0, 2, 0, 0, 3, 0, 9, 9]).0, 6);
        assert_eq!(find(10, [0, 2, 0, 0, 5, 0, 9, 9]).0, 4);
    }
}
