//! The level, the noise and the slope of an interval of samples.

use super::lines::Sample;

/// Each third of a slope moves this many standard errors from the one before it.
const SLOPE_ERRORS: f64 = 2.0;
/// The smaller of those two moves is at least this share of the larger, or else it is a step.
const MIN_EVENNESS: f64 = 0.25;
/// Noise keeps a level just below its earlier height, so a dip ends within this share of the deepest.
const RIM_SHARE: f64 = 0.25;

/// The samples after `start` and until `end`.
pub(super) fn select(samples: &[Sample], start: i64, end: i64) -> &[Sample] {
    let [from, to] = [start, end].map(|secs| samples.partition_point(|sample| sample.secs <= secs));
    samples.get(from..to).unwrap_or_default()
}

/// The weighted mean.
pub(super) fn measure_level(samples: &[Sample]) -> Option<f64> {
    let weight: f64 = samples.iter().map(|sample| sample.weight).sum();
    // Sums the offsets from the first value, so that equal values give exactly that value.
    let first = samples.first()?.value;
    let excess: f64 = samples.iter().map(|sample| (sample.value - first) * sample.weight).sum();
    Some(first + excess / weight)
}

/// The level of each interval of `length_secs` that the samples cover, or else that of them all.
pub(super) fn list_levels(samples: &[Sample], length_secs: i64) -> Vec<f64> {
    let first = samples.first().map_or(0, |sample| sample.secs);
    let ends = samples.iter().map(|sample| sample.secs).filter(|end| *end >= first + length_secs);
    let levels = ends.filter_map(|end| measure_level(select(samples, end - length_secs, end)));
    let levels: Vec<f64> = levels.collect();
    if levels.is_empty() { measure_level(samples).into_iter().collect::<Vec<_>>() } else { levels }
}

/// The standard deviation of a sample around the line through its neighbours, which a slope does not
/// increase. It is 0 for fewer than three samples.
pub(super) fn measure_jitter(samples: &[Sample]) -> f64 {
    let bend = |three: &[Sample]| match three {
        [first, middle, last] => (first.value - 2.0 * middle.value + last.value).powi(2),
        _ => 0.0,
    };
    let count = samples.len().saturating_sub(2).max(1) as f64;
    // A second difference has six times the variance of a sample.
    (samples.windows(3).map(bend).sum::<f64>() / count / 6.0).sqrt()
}

/// The change per second, if the samples rise or fall steadily.
pub(super) fn find_slope(samples: &[Sample]) -> Option<f64> {
    let size = Some(samples.len() / 3).filter(|size| *size >= 2)?;
    let mut thirds = samples.rchunks_exact(size);
    let (late, middle, early) = (thirds.next()?, thirds.next()?, thirds.next()?);
    let first_move = measure_level(middle)? - measure_level(early)?;
    let second_move = measure_level(late)? - measure_level(middle)?;
    let error = measure_jitter(samples) * (2.0 / size as f64).sqrt();
    let smaller = first_move.abs().min(second_move.abs());
    let is_steady = first_move * second_move > 0.0
        && smaller > SLOPE_ERRORS * error
        && smaller >= MIN_EVENNESS * first_move.abs().max(second_move.abs());
    let secs = late.first()?.secs - early.first()?.secs;
    is_steady.then(|| (first_move + second_move) / secs as f64)
}

/// The depth that at least two dips have reached, from each of which the level came back.
pub(super) fn find_usual_dip(levels: &[f64]) -> f64 {
    let keep_highest = |highest: &mut f64, level: &f64| {
        *highest = highest.max(*level);
        Some(*highest)
    };
    let before = levels.iter().scan(f64::NEG_INFINITY, keep_highest);
    let after: Vec<_> = levels.iter().rev().scan(f64::NEG_INFINITY, keep_highest).collect();
    let rims = before.zip(after.into_iter().rev()).map(|(before, after)| before.min(after));
    let depths: Vec<_> = rims.zip(levels).map(|(rim, level)| rim - level).collect();
    let find_deepest = |depths: &[f64]| depths.iter().copied().fold(0.0, f64::max);
    let shallow = RIM_SHARE * find_deepest(&depths);
    let mut dips: Vec<_> = depths.split(|depth| *depth <= shallow).map(find_deepest).collect();
    dips.sort_by(|one, other| other.total_cmp(one));
    dips.get(1).copied().unwrap_or(0.0)
}

/// The largest fall from one level to a later one.
pub(super) fn find_largest_fall(levels: &[f64]) -> f64 {
    let (mut peak, mut largest) = (f64::NEG_INFINITY, 0.0_f64);
    for level in levels {
        peak = peak.max(*level);
        largest = largest.max(peak - level);
    }
    largest
}
