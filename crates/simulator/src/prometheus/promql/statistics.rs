//! Summaries of values. They round as Prometheus's do, since a query can compare results with `==`.

use super::time::{to_secs, truncate};
use crate::store::Sample;

/// Is NaN only if every value is.
pub fn min(values: impl Iterator<Item = f64>) -> f64 {
    values.fold(f64::NAN, f64::min)
}

/// Is NaN only if every value is.
pub fn max(values: impl Iterator<Item = f64>) -> f64 {
    values.fold(f64::NAN, f64::max)
}

/// A sum that tracks its rounding errors, by the method of Kahan and Neumaier.
#[derive(Clone, Copy, Default)]
struct CompensatedSum {
    rounded: f64,
    error: f64,
}

impl CompensatedSum {
    fn add(self, term: f64) -> Self {
        let rounded = self.rounded + term;
        let (larger, smaller) = if self.rounded.abs() >= term.abs() {
            (self.rounded, term)
        } else {
            (term, self.rounded)
        };
        Self { rounded, error: self.error + ((larger - rounded) + smaller) }
    }

    fn total(self) -> f64 {
        if self.rounded.is_infinite() { self.rounded } else { self.rounded + self.error }
    }
}

pub(crate) fn sum_precisely(values: impl Iterator<Item = f64>) -> f64 {
    values.fold(CompensatedSum::default(), CompensatedSum::add).total()
}

/// Pairs each value with the number of values so far.
fn count_along(values: impl Iterator<Item = f64>) -> impl Iterator<Item = (f64, f64)> {
    values.zip(1_u32..).map(|(value, count)| (value, count.into()))
}

/// A running mean, which cannot overflow as a sum could.
fn run_mean(values: impl Iterator<Item = f64>) -> CompensatedSum {
    count_along(values).fold(CompensatedSum::default(), |mean, (value, count)| {
        let stays_infinite =
            mean.rounded.is_infinite() && (value.is_finite() || value == mean.rounded);
        if stays_infinite { mean } else { mean.add(value / count - mean.rounded / count) }
    })
}

pub fn average(values: &[f64]) -> f64 {
    run_mean(values.iter().copied()).rounded
}

pub(crate) fn average_precisely(values: impl Iterator<Item = f64>) -> f64 {
    run_mean(values).total()
}

/// The variance of a whole population, by Welford's method.
pub(crate) fn variance(values: &[f64]) -> f64 {
    let mut counted = count_along(values.iter().copied());
    let Some((mut mean, _)) = counted.next() else { return f64::NAN };
    let mut squares = 0.0;
    for (value, count) in counted {
        let deviation = value - mean;
        mean += deviation / count;
        squares += deviation * (value - mean);
    }
    squares / values.len() as f64
}

pub(crate) fn variance_precisely(values: impl ExactSizeIterator<Item = f64>) -> f64 {
    let len = values.len() as f64;
    let (mut mean, mut squares) = (CompensatedSum::default(), CompensatedSum::default());
    for (value, count) in count_along(values) {
        let deviation = value - mean.total();
        mean = mean.add(deviation / count);
        squares = squares.add(deviation * (value - mean.total()));
    }
    squares.total() / len
}

/// The result of any quantile whose share is not between 0 and 1.
pub(crate) fn answer_invalid_share(share: f64) -> Option<f64> {
    (!(0.0..=1.0).contains(&share)).then_some(share * f64::INFINITY)
}

/// Interpolates between the two nearest values. NaN counts as the lowest.
pub fn quantile(share: f64, mut values: Vec<f64>) -> f64 {
    if let Some(answer) = answer_invalid_share(share) {
        return answer;
    }
    let rank = share * (values.len() as f64 - 1.0);
    let below = truncate(rank).and_then(|rank| usize::try_from(rank).ok()).unwrap_or(0);
    if below >= values.len() {
        return f64::NAN;
    }
    let compare = |one: &f64, other: &f64| {
        one.partial_cmp(other).unwrap_or_else(|| other.is_nan().cmp(&one.is_nan()))
    };
    let (_, &mut lower, above) = values.select_nth_unstable_by(below, compare);
    let upper = above.iter().copied().min_by(compare).unwrap_or(lower);
    lower * (1.0 - rank.fract()) + upper * rank.fract()
}

pub struct Line {
    pub per_sec: f64,
    pub at_origin: f64,
}

/// Fits a line by least squares. It needs two samples.
pub(crate) fn fit_line(samples: &[Sample], origin_ms: i64) -> Option<Line> {
    let [first, _, ..] = samples else { return None };
    if samples.iter().all(|sample| sample.value == first.value) {
        let (per_sec, at_origin) =
            if first.value.is_infinite() { (f64::NAN, f64::NAN) } else { (0.0, first.value) };
        return Some(Line { per_sec, at_origin });
    }
    let sum = |term: fn(f64, f64) -> f64| {
        sum_precisely(samples.iter().map(|at| term(to_secs(at.at_ms - origin_ms), at.value)))
    };
    let count = samples.len() as f64;
    let (times, values) = (sum(|time, _| time), sum(|_, value| value));
    let covariance = sum(|time, value| time * value) - times * values / count;
    let variance = sum(|time, _| time * time) - times * times / count;
    let per_sec = covariance / variance;
    Some(Line { per_sec, at_origin: values / count - per_sec * times / count })
}
