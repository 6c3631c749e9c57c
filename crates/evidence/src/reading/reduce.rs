//! Downsampling for charts, and summary statistics.
//!
//! A chart can show at most two points per pixel. Downsampling keeps the first and last points and
//! the minimum and maximum of each pixel's time bucket. A bucket without finite values keeps its
//! first NaN or infinity. Points more than 1.5 steps apart go into separate segments, so that no
//! line is drawn across a gap.

use crate::reading::{Point, Series};
use crate::time::Window;
use crate::values::statistics;

/// Summary statistics of the finite values in one or more series.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Spread {
    /// The number of values; at least one.
    pub points: u32,
    pub low: f64,
    pub median: f64,
    pub high: f64,
    /// 97.5% bootstrap confidence interval of the median. `None` for fewer than eight points or
    /// multiple series.
    pub median_range: Option<(f64, f64)>,
}

/// Summarizes all points of `series`. Returns `None` if no value is finite.
pub fn spread(series: &[Series]) -> Option<Spread> {
    let values = collect_finite(series);
    // Concurrent series are not independent, so pooling them would overstate the confidence.
    let median_range = if series.len() == 1 { bootstrap_median(&values) } else { None };
    Some(Spread { median_range, ..summarize(values)? })
}

/// Like [`spread`], but skips the confidence interval, which costs a thousand times as much.
pub fn spread_without_range(series: &[Series]) -> Option<Spread> {
    summarize(collect_finite(series))
}

fn summarize(mut values: Vec<f64>) -> Option<Spread> {
    let median = statistics::median(&mut values)?;
    let low = values.iter().copied().min_by(f64::total_cmp)?;
    let high = values.iter().copied().max_by(f64::total_cmp)?;
    Some(Spread {
        points: u32::try_from(values.len()).unwrap_or(u32::MAX),
        low,
        median,
        high,
        median_range: None,
    })
}

fn collect_finite(series: &[Series]) -> Vec<f64> {
    series
        .iter()
        .flat_map(|series| &series.points)
        .map(|point| point.value.value())
        .filter(|value| value.is_finite())
        .collect()
}

/// Whether the two results contain at most one distinct series, so that a comparison need not name
/// it.
pub fn is_single_series(before: &[Series], after: &[Series]) -> bool {
    match (before, after) {
        ([before], [after]) => before.labels == after.labels,
        _ => before.len() + after.len() <= 1,
    }
}

/// The minimum sample size for estimating a confidence interval or the noise level.
pub const MIN_POINTS: usize = 8;
const RESAMPLES: usize = 1_000;
/// Resamples dropped from each tail for a 97.5% interval. Two such intervals bound the difference
/// of their medians with at least 95% confidence.
const TAIL: usize = RESAMPLES / 80;

/// Estimates the confidence interval of the median with a moving-block bootstrap (Künsch 1989),
/// which accounts for autocorrelation. `values` must be in time order. The seed is fixed, so the
/// result is deterministic. Returns `None` for fewer than [`MIN_POINTS`] values.
fn bootstrap_median(values: &[f64]) -> Option<(f64, f64)> {
    if values.len() < MIN_POINTS {
        return None;
    }
    let block = (1..).find(|block: &usize| block.pow(3) >= values.len())?;
    // This is xorshift64*. Any other generator would change the interval of the same data.
    let mut state = 0x2545_f491_4f6c_dd1d_u64;
    let mut draw = |bound: usize| {
        state ^= state >> 12;
        state ^= state << 25;
        state ^= state >> 27;
        let drawn = state.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 33;
        usize::try_from(drawn).unwrap_or(0) % bound
    };
    let mut medians: Vec<f64> = (0..RESAMPLES)
        .filter_map(|_| {
            let mut drawn = Vec::with_capacity(values.len() + block);
            while drawn.len() < values.len() {
                let start = draw(values.len() - block + 1);
                drawn.extend_from_slice(values.get(start..start + block)?);
            }
            drawn.truncate(values.len());
            statistics::median(&mut drawn)
        })
        .collect();
    medians.sort_by(f64::total_cmp);
    Some((*medians.get(TAIL)?, *medians.get(medians.len().checked_sub(TAIL + 1)?)?))
}

/// A run of points without a gap.
pub type Segment = Vec<Point>;

/// Downsamples a series to at most `max(2 * width, 4)` points, split into segments at gaps wider
/// than 1.5 steps.
///
/// `step_secs` is the query step; `None` uses the most common interval between points. The global
/// extremes are always kept, with their exact timestamps.
pub fn reduce(series: &Series, width: usize, step_secs: Option<u32>) -> Vec<Segment> {
    split_at_gaps(series, downsample(&series.points, width), step_secs)
}

/// Like [`reduce`], for a chart zoomed in on `near`. That window gets the full width. The parts
/// before and after it get a quarter each, so that the value scale is stable and lines reach both
/// edges.
pub fn reduce_near(
    series: &Series,
    width: usize,
    step_secs: Option<u32>,
    near: Window,
) -> Vec<Segment> {
    let points = &series.points;
    let from = points.partition_point(|point| point.at < near.start);
    let to = from + within(points, near).len();
    let parts = [(0..from, width / 4), (from..to, width), (to..points.len(), width / 4)];
    let kept = parts.into_iter().flat_map(|(part, width)| {
        let first = part.start;
        downsample(points.get(part).unwrap_or_default(), width)
            .into_iter()
            .map(move |(index, point)| (first + index, point))
    });
    split_at_gaps(series, kept, step_secs)
}

/// Returns the points inside `window`. `points` must be in time order.
pub fn within(points: &[Point], window: Window) -> &[Point] {
    let from = points.partition_point(|point| point.at < window.start);
    let to = points.partition_point(|point| point.at <= window.end);
    points.get(from..to).unwrap_or_default()
}

fn split_at_gaps<'a>(
    series: &Series,
    kept: impl IntoIterator<Item = (usize, &'a Point)>,
    step_secs: Option<u32>,
) -> Vec<Segment> {
    let step_us =
        step_secs.map_or_else(|| infer_step(&series.points), |secs| i64::from(secs) * 1_000_000);
    let mut segments: Vec<Segment> = Vec::new();
    let mut last = None;
    for (index, point) in kept {
        // Detect gaps in the full series, because downsampling alone can leave points far apart.
        let gap = last.is_none_or(|last| has_gap(&series.points, last, index, step_us));
        match segments.last_mut().filter(|_| !gap) {
            Some(segment) => segment.push(point.clone()),
            None => segments.push(vec![point.clone()]),
        }
        last = Some(index);
    }
    segments
}

fn has_gap(points: &[Point], from: usize, to: usize, step_us: i64) -> bool {
    let span = points.get(from..=to).unwrap_or_default();
    step_us > 0
        && span.windows(2).any(|pair| match pair {
            [a, b] => b.at.0.saturating_sub(a.at.0).saturating_mul(2) > step_us.saturating_mul(3),
            _ => false,
        })
}

/// The most common interval between consecutive points. Ties go to the shorter interval.
fn infer_step(points: &[Point]) -> i64 {
    let mut intervals: Vec<i64> = points
        .windows(2)
        .filter_map(|pair| match pair {
            [a, b] => Some(b.at.0.saturating_sub(a.at.0)),
            _ => None,
        })
        .collect();
    intervals.sort_unstable();
    intervals
        .chunk_by(|a, b| a == b)
        .fold((0, 0), |best, run| {
            if run.len() > best.0 { (run.len(), run.first().copied().unwrap_or(0)) } else { best }
        })
        .1
}

/// Returns the points to draw, in order, with their indices in `points`.
fn downsample(points: &[Point], width: usize) -> Vec<(usize, &Point)> {
    let max_points = width.max(2).saturating_mul(2);
    let (Some(first), Some(last)) = (points.first(), points.last()) else { return Vec::new() };
    if points.len() <= max_points {
        return points.iter().enumerate().collect();
    }
    // Use one bucket fewer than there are pixels, to leave room for the first and last points.
    let buckets = i128::try_from(max_points / 2 - 1).unwrap_or(i128::MAX);
    let length = i128::from(last.at.0) - i128::from(first.at.0) + 1;
    let bucket_of =
        |point: &Point| (i128::from(point.at.0) - i128::from(first.at.0)) * buckets / length;

    let mut kept = vec![0];
    let indexed: Vec<(usize, &Point)> = points.iter().enumerate().collect();
    for bucket in indexed.chunk_by(|a, b| bucket_of(a.1) == bucket_of(b.1)) {
        let mut finite = bucket
            .iter()
            .map(|(index, point)| (*index, point.value.value()))
            .filter(|(_, value)| value.is_finite());
        let Some(start) = finite.next() else {
            kept.extend(bucket.first().map(|(index, _)| *index));
            continue;
        };
        let (low, high) = finite.fold((start, start), |(low, high), next| {
            (if next.1 < low.1 { next } else { low }, if next.1 > high.1 { next } else { high })
        });
        kept.extend([low.0.min(high.0), low.0.max(high.0)]);
    }
    kept.push(points.len() - 1);
    kept.sort_unstable();
    kept.dedup();
    kept.into_iter().filter_map(|index| Some((index, points.get(index)?))).collect()
}
