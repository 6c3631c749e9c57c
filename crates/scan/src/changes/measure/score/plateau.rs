//! Keeps a small early step from dating a large later one.
//!
//! For example, a share goes from 10% to 20% at 19:01, and to 100% at 19:04. "Rose to 100%" began at
//! 19:04. Had it climbed steadily from 19:01, that would be its start.

use evidence::reading::onset::{Levels, Sample};
use evidence::values::statistics::median;

/// A shorter interval can be the lag of a one-minute rate.
const MIN_SECS: i64 = 90;
/// On its way to half of the change, a steady climb has a median progress of a quarter.
const MAX_PROGRESS: f64 = 0.15;

/// How many samples of a change precede its main part. `climb` runs from the start of the change to
/// its first sample beyond halfway, and `after` is the level that it reaches in the end.
pub(super) fn measure(climb: &[Sample], levels: &Levels, after: f64) -> usize {
    let find_main_start = || {
        let (last, earlier) = climb.split_last()?;
        let mut progress: Vec<f64> =
            earlier.iter().map(|sample| levels.to_progress(sample.value)).collect();
        if last.at.secs() - earlier.first()?.at.secs() < MIN_SECS
            || median(&mut progress)? > MAX_PROGRESS
        {
            return None;
        }
        // The end of the interval may already be part of the main change.
        let plateau = Levels::measure(earlier.get(..earlier.len().div_ceil(2))?, after)?;
        Some(plateau.find_transition(climb, earlier.len())?.start)
    };
    find_main_start().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;

    /// The values are 15 s apart, on the way from 10 to 100.
    fn measure_values(values: &[f64]) -> usize {
        let date = |values: &[f64]| -> Vec<Sample> {
            let times = (0..).map(|position| Micros::from_secs(15 * position));
            times.zip(values).map(|(at, value)| Sample { at, value: *value }).collect()
        };
        measure(&date(values), &Levels::measure(&date(&[10.0; 8]), 100.0).unwrap(), 100.0)
    }

    #[test]
    fn a_long_low_step_is_skipped_but_a_steady_climb_and_a_short_step_are_not() {
        assert_eq!(measure_values(&[20.0, 20.0, 20.0, 20.0, 20.0, 20.0, 20.0, 20.0, 95.0]), 8);
        assert_eq!(measure_values(&[15.0, 20.0, 25.0, 30.0, 35.0, 40.0, 45.0, 50.0, 56.0]), 0);
        assert_eq!(measure_values(&[20.0, 20.0, 95.0]), 0);
    }
}
