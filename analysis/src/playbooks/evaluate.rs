//! Compares the result of a query with the threshold of a check.

use super::query::BROKER_LABELS;
use super::{Check, Threshold};
use evidence::number::format_rounded;
use evidence::query::{Ask, Query};
use evidence::reading::{Data, Reading, Series};
use evidence::time::{Micros, duration_text};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The period over which counters and log events are counted.
pub(super) const PERIOD_SECS: i64 = 300;
/// "Not matched" needs this share of the expected samples from every series.
const MIN_COVERAGE_PERCENT: i64 = 75;
/// The unit of values from 0 to 1, which some exporters report from 0 to 100.
const RATIO: &str = "ratio";
/// A measured ratio can exceed 1, and a node with two thread pools can report their sum.
const MAX_RATIO: f64 = 2.5;

/// Ordered by how much the status says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Status {
    NotEnoughData,
    NotMatched,
    Matched,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Evaluation {
    pub status: Status,
    /// The value that is furthest in the direction of the threshold.
    pub value: Option<f64>,
    /// Where and when the value was measured, and how complete the data is.
    pub detail: String,
}

impl Evaluation {
    pub fn without_data(reason: impl Into<String>) -> Self {
        Self { status: Status::NotEnoughData, value: None, detail: reason.into() }
    }
}

pub(super) struct Observation {
    pub value: f64,
    pub subject: String,
    pub at: Option<Micros>,
}

impl Check {
    pub fn format_value(&self, value: f64) -> String {
        match self.unit.as_str() {
            "" | RATIO => format_rounded(value),
            "%" => format!("{}%", format_rounded(value)),
            unit => format!("{} {unit}", format_rounded(value)),
        }
    }

    /// For example, `> 10 ms`.
    pub fn describe_threshold(&self) -> String {
        let (operator, limit) = self.threshold().comparison();
        format!("{} {}", operator.replace(">=", "≥"), self.format_value(limit))
    }

    /// Returns the first of the items whose value is furthest in the direction of the threshold.
    pub(super) fn find_worst<T>(
        &self,
        items: impl Iterator<Item = T>,
        value: impl Fn(&T) -> f64,
    ) -> Option<T> {
        let sign = if matches!(self.threshold(), Threshold::Below(_)) { 1.0 } else { -1.0 };
        items.min_by(|left, right| (sign * value(left)).total_cmp(&(sign * value(right))))
    }

    /// One sample proves a match, but only complete data proves that there is none.
    pub(super) fn judge(
        &self,
        worst: &Observation,
        is_complete: bool,
        coverage: &str,
    ) -> Evaluation {
        let status = match (self.threshold().is_met_by(worst.value), is_complete) {
            (true, _) => Status::Matched,
            (false, true) => Status::NotMatched,
            (false, false) => Status::NotEnoughData,
        };
        let at = worst.at.map(|at| format!("{} UTC", at.short())).unwrap_or_default();
        let mut parts = vec![worst.subject.as_str(), &at, coverage];
        parts.retain(|part| !part.is_empty());
        Evaluation { status, value: Some(worst.value), detail: parts.join(" · ") }
    }
}

pub fn evaluate_query(check: &Check, query: &Query, reading: &Reading) -> Evaluation {
    let series = if let Data::Series { series } = &reading.data { &series[..] } else { &[] };
    let is_percent =
        check.unit == RATIO && series.iter().flat_map(samples).any(|(_, value)| value > MAX_RATIO);
    let observations = series.iter().filter_map(|series| {
        let values = if check.counter { increases(&samples(series)) } else { samples(series) };
        let (at, value) = check.find_worst(values.into_iter(), |(_, value)| *value)?;
        let value = if is_percent { value / 100.0 } else { value };
        Some(Observation { value, subject: name_series(series), at: Some(at) })
    });
    let Some(worst) = check.find_worst(observations, |observation| observation.value) else {
        return Evaluation::without_data("No samples in this time range");
    };
    let step_secs = match query.ask {
        Ask::PromqlRange { step_secs, .. } => step_secs.max(1),
        _ => 1,
    };
    let gap = if reading.missing.is_empty() && reading.truncated.is_none() {
        find_gap(check, series, query.window.secs() / i64::from(step_secs) + 1)
    } else {
        Some("partial result".to_owned())
    };
    let complete = format!("{} series, every {}", series.len(), duration_text(step_secs));
    check.judge(&worst, gap.is_none(), gap.as_deref().unwrap_or(&complete))
}

fn samples(series: &Series) -> Vec<(Micros, f64)> {
    let all = series.points.iter().map(|point| (point.at, point.value.value()));
    all.filter(|(_, value)| value.is_finite()).collect()
}

/// A counter's increase in the period before each sample. Unlike PromQL's `increase`, this counts
/// nothing from before the window and does not extrapolate.
pub(super) fn increases(samples: &[(Micros, f64)]) -> Vec<(Micros, f64)> {
    let to_step = |(&(start, before), &(end, after)): (&(Micros, f64), &(Micros, f64))| {
        let increase = if after < before { after } else { after - before };
        let periods = (end.secs() - start.secs()) as f64 / PERIOD_SECS as f64;
        (start, end, increase / periods.max(1.0))
    };
    let steps: Vec<_> = samples.iter().zip(samples.iter().skip(1)).map(to_step).collect();
    let sum_period = |(index, &(_, end, last)): (usize, &(Micros, Micros, f64))| {
        let earlier = steps.iter().take(index).rev();
        let earlier = earlier.take_while(|(start, ..)| *start >= end.plus_secs(-PERIOD_SECS));
        (end, earlier.fold(last, |sum, (.., increase)| sum + increase))
    };
    steps.iter().enumerate().map(sum_period).collect()
}

/// Explains why the series could hide a match, if they could.
fn find_gap(check: &Check, series: &[Series], expected: i64) -> Option<String> {
    // A restarted pod continues as a new series with the same name.
    let mut times: BTreeMap<String, BTreeSet<Micros>> = BTreeMap::new();
    for series in series {
        times
            .entry(name_series(series))
            .or_default()
            .extend(samples(series).iter().map(|(at, _)| *at));
    }
    let fewest = i64::try_from(times.values().map(BTreeSet::len).min()?).ok()?;
    if fewest * 100 < expected * MIN_COVERAGE_PERCENT {
        return Some(format!("a series has only {fewest} of {expected} samples"));
    }
    let is_zero = |series: &&Series| samples(series).iter().all(|(_, value)| *value == 0.0);
    let zeros = series.iter().filter(is_zero).count();
    (check.zero_is_unverified && zeros > 0)
        .then(|| format!("{zeros} of {} series are always 0", series.len()))
}

fn name_series(series: &Series) -> String {
    let broker = BROKER_LABELS.into_iter().find_map(|label| series.label(label));
    let others = series
        .labels
        .iter()
        .filter(|(name, _)| name != "__name__" && !BROKER_LABELS.contains(&name.as_str()));
    broker.into_iter().chain(others.map(|(_, value)| value.as_str())).collect::<Vec<_>>().join(", ")
}
