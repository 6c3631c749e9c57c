//! Proposes the level of a series. It is the same whichever way the series is compared.
//!
//! The level is halfway through the series' range, which for a job begins at zero. If every episode
//! stands out and only a high peak would hide that, it lies between the episodes and the usual values.

use super::marks::{Between, Judge};
use super::signals::Signal;
use evidence::values::statistics::{median, percentile};
use std::ops::Range;

/// A cause may start a little before its episode, so the extreme values between episodes are not usual.
const UNUSUAL_PERCENT: f64 = 5.0;
/// Failed scrapes and restarts rarely take more than a tenth of the time.
const MIN_PRESENCE: f64 = 0.9;
/// Rounding may move a level by this share of the range that it divides.
const ROUNDING_SHARE: f64 = 0.05;

/// Halfway through the range of the series. One high peak could then make counter-examples of
/// episodes that all stand out, so in that case the level goes between those and the usual values.
pub(super) fn propose(judge: Judge<'_>, signal: &Signal, between: &Between) -> f64 {
    let idle = is_job(judge, signal).then_some(0.0);
    let halfway = halve(find_range(signal.samples.iter().map(|sample| sample.value).chain(idle)));
    let medians: Vec<_> = judge
        .episodes
        .iter()
        .filter_map(|episode| {
            median(
                &mut signal.select(*episode).iter().map(|sample| sample.value).collect::<Vec<_>>(),
            )
        })
        .collect();
    if medians.is_empty() {
        return halfway;
    }
    let during = find_range(medians.into_iter());
    let mut usual = idle.map_or_else(|| between.values.clone(), |idle| vec![idle]);
    if let Some(high) = percentile(&mut usual, 100.0 - UNUSUAL_PERCENT)
        && high < during.start
        && during.start <= halfway
    {
        halve(high..during.start)
    } else if let Some(low) = percentile(&mut usual, UNUSUAL_PERCENT)
        && during.end < low
        && halfway <= during.end
    {
        halve(during.end..low)
    } else {
        halfway
    }
}

/// A job has no samples while it is idle: it is mostly absent, or it comes and goes.
fn is_job(judge: Judge<'_>, signal: &Signal) -> bool {
    let presence = signal.samples.len() as f64 / judge.count_steps(judge.signals.covered) as f64;
    presence < 0.5
        || presence < MIN_PRESENCE && signal.split_at_gaps(judge.signals.step_us).count() > 2
}

fn find_range(values: impl Iterator<Item = f64>) -> Range<f64> {
    let widen = |range: Range<f64>, value| range.start.min(value)..range.end.max(value);
    values.fold(f64::INFINITY..f64::NEG_INFINITY, widen)
}

/// The middle, with as few digits as will do.
fn halve(range: Range<f64>) -> f64 {
    let middle = range.start.midpoint(range.end);
    let tolerance = ROUNDING_SHARE * (range.end - range.start);
    let mut rounded =
        (0..f64::DIGITS as usize).filter_map(|digits| format!("{middle:.digits$e}").parse().ok());
    rounded.find(|level: &f64| (level - middle).abs() <= tolerance).unwrap_or(middle)
}
