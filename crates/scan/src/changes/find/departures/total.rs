//! Combines the histories of a health signal into its figure over time.

use super::history::{History, Subject};
use crate::changes::fetch::samples::Grid;
use crate::changes::interpret::catalog::Figure;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// The figure at each time at which something was abnormal.
pub(super) struct Total {
    figure: Figure,
    values: BTreeMap<i64, f64>,
}

#[derive(Clone, Copy)]
pub(super) struct Sample {
    pub at: i64,
    pub value: f64,
}

impl Total {
    pub fn new<'a>(
        figure: Figure,
        histories: impl Iterator<Item = (&'a Subject, &'a History)>,
    ) -> Self {
        let mut values: BTreeMap<i64, f64> = BTreeMap::new();
        let mut counted = BTreeSet::new();
        for (subject, history) in histories {
            // Several members may report the same object.
            let name = if subject.object.is_empty() { &subject.member } else { &subject.object };
            for (&at, &value) in &history.values {
                let known = values.get(&at).copied();
                let combined = match figure {
                    Figure::Sum => known.unwrap_or(0.0) + value,
                    Figure::Count => {
                        known.unwrap_or(0.0) + f64::from(u8::from(counted.insert((at, name))))
                    }
                    Figure::Highest | Figure::Percentile => known.unwrap_or(value).max(value),
                    Figure::Lowest => known.unwrap_or(value).min(value),
                };
                values.insert(at, combined);
            }
        }
        Self { figure, values }
    }

    pub fn get(&self, at: i64) -> Option<f64> {
        self.values.get(&at).copied()
    }

    /// The worst sample in these times, and the last of several equal ones.
    pub fn find_peak(&self, times: &RangeInclusive<i64>) -> Option<Sample> {
        let sign = if self.figure == Figure::Lowest { -1.0 } else { 1.0 };
        let within = self.values.iter().filter(|(at, _)| times.contains(*at));
        let samples = within.map(|(&at, &value)| Sample { at, value });
        samples.max_by(|one, other| (sign * one.value).total_cmp(&(sign * other.value)))
    }

    /// The median of the baseline. `None` if the signal had its normal value for half of that time.
    pub fn find_baseline(&self, grid: Grid) -> Option<f64> {
        let baseline = self.values.range(grid.baseline.start..=grid.baseline.end);
        let mut values: Vec<f64> = baseline.map(|(_, value)| *value).collect();
        values.sort_by(|one, other| other.total_cmp(one));
        values.get(grid.baseline.times().count() / 2).copied()
    }
}
