//! Functions that make one value of a series' samples in a range.

use super::dialect::HOLT_WINTERS;
use super::node::Window;
use super::statistics;
use super::time::to_secs;
use crate::prometheus::error::{Error, Result};
use crate::store::Sample;

/// A range is taken to continue to its edge if the gap there is under this many usual intervals.
const MAX_EDGE_INTERVALS: f64 = 1.1;

pub struct Input<'step> {
    pub window: Window<'step>,
    /// The function's scalar arguments.
    pub parameters: &'step [f64],
    /// The time of the step, which `offset` does not change.
    pub at_ms: i64,
}

impl Input<'_> {
    fn values(&self) -> impl ExactSizeIterator<Item = f64> {
        self.window.samples.iter().map(|sample| sample.value)
    }

    fn parameter(&self, position: usize) -> f64 {
        self.parameters.get(position).copied().unwrap_or(f64::NAN)
    }

    /// Each value with the one after it.
    fn pairs(&self) -> impl Iterator<Item = (f64, f64)> {
        self.values().zip(self.values().skip(1))
    }

    fn count_pairs(&self, is_counted: fn(f64, f64) -> bool) -> f64 {
        self.pairs().filter(|(former, latter)| is_counted(*former, *latter)).count() as f64
    }
}

/// Yields nothing if the range has too few samples.
pub type Function = fn(&Input<'_>) -> Option<f64>;

pub fn find(name: &str) -> Option<Function> {
    Some(match name {
        "avg_over_time" => |input| Some(statistics::average_precisely(input.values())),
        "count_over_time" => |input| Some(input.values().len() as f64),
        "last_over_time" => |input| input.window.samples.last().map(|sample| sample.value),
        "max_over_time" => |input| Some(statistics::max(input.values())),
        "min_over_time" => |input| Some(statistics::min(input.values())),
        "present_over_time" => |_| Some(1.0),
        "quantile_over_time" => {
            |input| Some(statistics::quantile(input.parameter(0), input.values().collect()))
        }
        "stddev_over_time" => |input| Some(statistics::variance_precisely(input.values()).sqrt()),
        "stdvar_over_time" => |input| Some(statistics::variance_precisely(input.values())),
        "sum_over_time" => |input| Some(statistics::sum_precisely(input.values())),
        "changes" => |input| Some(input.count_pairs(is_change)),
        "resets" => |input| Some(input.count_pairs(|former, latter| latter < former)),
        "delta" => |input| extrapolate(input, Kind::Gauge, 1.0),
        "increase" => |input| extrapolate(input, Kind::Counter, 1.0),
        "rate" => |input| {
            extrapolate(input, Kind::Counter, to_secs(input.window.end_ms - input.window.start_ms))
        },
        "idelta" => |input| {
            let [former, latter] = input.window.samples.last_chunk()?;
            Some(latter.value - former.value)
        },
        "irate" => |input| Some(compute_last_rate(input.window.samples.last_chunk()?)),
        "deriv" => |input| {
            let samples = input.window.samples;
            Some(statistics::fit_line(samples, samples.first()?.at_ms)?.per_sec)
        },
        "predict_linear" => |input| {
            let line = statistics::fit_line(input.window.samples, input.at_ms)?;
            Some(line.per_sec * input.parameter(0) + line.at_origin)
        },
        HOLT_WINTERS => smooth,
        _ => return None,
    })
}

/// Fails if a function cannot be applied with these scalar arguments.
pub(crate) fn check_parameters(name: &str, parameters: &[f64]) -> Result<()> {
    if name != HOLT_WINTERS {
        return Ok(());
    }
    for (factor, (kind, symbol)) in parameters.iter().zip([("smoothing", "sf"), ("trend", "tf")]) {
        if *factor <= 0.0 || *factor >= 1.0 {
            return Err(Error::Execution(format!(
                "invalid {kind} factor. Expected: 0 < {symbol} < 1, got: {factor:.6}"
            )));
        }
    }
    Ok(())
}

fn is_change(former: f64, latter: f64) -> bool {
    former != latter && !(former.is_nan() && latter.is_nan())
}

fn compute_last_rate([former, latter]: &[Sample; 2]) -> f64 {
    let was_reset = latter.value < former.value;
    let increase = if was_reset { latter.value } else { latter.value - former.value };
    increase / to_secs(latter.at_ms - former.at_ms)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// Only rises, so a fall means that it started again from zero.
    Counter,
    Gauge,
}

/// Extends the change between the first and last sample to the whole range, and divides it.
fn extrapolate(input: &Input<'_>, kind: Kind, divisor: f64) -> Option<f64> {
    let Window { samples, start_ms, end_ms } = input.window;
    let [first, .., last] = samples else { return None };
    let sampled_secs = to_secs(last.at_ms - first.at_ms);
    let mut change = last.value - first.value;
    let mut secs_before = to_secs(first.at_ms - start_ms);
    if kind == Kind::Counter {
        let resets = input.pairs().filter(|(former, latter)| latter < former);
        change = resets.fold(change, |change, (lost, _)| change + lost);
        if change > 0.0 && first.value >= 0.0 {
            // The counter cannot have been below zero.
            secs_before = secs_before.min(sampled_secs * (first.value / change));
        }
    }
    let interval_secs = sampled_secs / (samples.len() - 1) as f64;
    let extend = |gap_secs: f64| {
        if gap_secs < interval_secs * MAX_EDGE_INTERVALS { gap_secs } else { interval_secs / 2.0 }
    };
    let covered_secs = sampled_secs + extend(secs_before) + extend(to_secs(end_ms - last.at_ms));
    Some(change * (covered_secs / sampled_secs / divisor))
}

/// Holt's double exponential smoothing.
fn smooth(input: &Input<'_>) -> Option<f64> {
    let (level_factor, trend_factor) = (input.parameter(0), input.parameter(1));
    let [first, second] = input.window.samples.first_chunk()?;
    let (mut level, mut trend) = (first.value, second.value - first.value);
    for value in input.values().skip(1) {
        let next = level_factor * value + (1.0 - level_factor) * (level + trend);
        trend = trend_factor * (next - level) + (1.0 - trend_factor) * trend;
        level = next;
    }
    Some(level)
}
