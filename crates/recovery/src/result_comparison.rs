//! Compares two results of one query, from the same window or from two windows of equal length.
//!
//! Values are compared only where both results have one, so a gap is neither a zero nor a change.

mod fixed_time;
mod measures;
#[cfg(test)]
mod tests;

pub use fixed_time::has_fixed_time;
pub use measures::{Coverage, Measure, Side};

use std::collections::BTreeSet;

/// Sources add up floating-point numbers in a varying order.
const RELATIVE_TOLERANCE: f64 = 1e-13;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    Changed,
    Added,
    Gone,
    /// A result is incomplete, or the two have no point in common.
    Unknown,
    Unchanged,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub name: String,
    pub change: Change,
    /// For a time series, the mean of the shared points, or of its own if none is shared.
    pub baseline: Option<f64>,
    pub value: Option<f64>,
    pub shared_points: usize,
    pub changed_points: usize,
    /// Points that only the result has.
    pub added_points: usize,
    /// Points that only the baseline has.
    pub gone_points: usize,
}

impl Row {
    pub fn difference(&self) -> Option<f64> {
        (self.change == Change::Changed).then_some(self.value? - self.baseline?)
    }
}

/// One row per series, bucket or count, largest change first. The baseline must be
/// [aligned](Side::align_with).
pub fn compare(baseline: &Side, result: &Side) -> Vec<Row> {
    let names: BTreeSet<_> = baseline.measures.keys().chain(result.measures.keys()).collect();
    let mut rows: Vec<_> =
        names.into_iter().map(|name| build_row(name, baseline, result)).collect();
    let size = |row: &Row| row.difference().unwrap_or_default().abs();
    rows.sort_by(|one, other| {
        one.change.cmp(&other.change).then(size(other).total_cmp(&size(one)))
    });
    rows
}

fn build_row(name: &str, baseline: &Side, result: &Side) -> Row {
    let absent = Measure::default();
    let found = [baseline, result].map(|side| side.measures.get(name));
    let [old, new] = found.map(|measure| measure.unwrap_or(&absent));
    let shared: Vec<(f64, f64)> =
        old.points.iter().filter_map(|(at, value)| Some((*value, *new.points.get(at)?))).collect();
    let is_reliable = baseline.coverage.max(result.coverage) != Coverage::Partial
        && !old.is_lower_bound
        && !new.is_lower_bound;
    let changed_points =
        shared.iter().filter(|(old, new)| is_reliable && differs(*old, *new)).count();
    let change = match found {
        _ if !is_reliable => Change::Unknown,
        [None, _] if baseline.coverage == Coverage::Complete => Change::Added,
        [_, None] if result.coverage == Coverage::Complete => Change::Gone,
        _ if shared.is_empty() => Change::Unknown,
        _ if changed_points > 0 => Change::Changed,
        _ => Change::Unchanged,
    };
    let average = |own: &Measure, other: &Measure| {
        let points =
            own.points.iter().filter(|(at, _)| shared.is_empty() || other.points.contains_key(*at));
        let (sum, count) =
            points.fold((0.0, 0.0), |(sum, count), (_, value)| (sum + value, count + 1.0));
        (count > 0.0).then(|| sum / count)
    };
    Row {
        name: name.to_owned(),
        change,
        baseline: average(old, new),
        value: average(new, old),
        shared_points: shared.len(),
        changed_points,
        added_points: new.points.len() - shared.len(),
        gone_points: old.points.len() - shared.len(),
    }
}

fn differs(one: f64, other: f64) -> bool {
    (one - other).abs() > RELATIVE_TOLERANCE * one.abs().max(other.abs())
}
