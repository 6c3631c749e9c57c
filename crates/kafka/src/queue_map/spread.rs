//! Summarizes the samples of a window, and decides whether another window differs from them.

use super::readings::Percentiles;
use evidence::values::statistics::weighted_median;
use serde::{Deserialize, Serialize};

/// Kafka records whole milliseconds, so a change of one may be rounding.
pub(super) const ROUNDING_MS: f64 = 1.0;
pub(super) const P75: u16 = 750;
pub(super) const P99: u16 = 990;
/// One sample in this many is ignored at each end of the range, because Kafka's percentiles repeat a brief spike for minutes.
const OUTLIERS: usize = 5;
/// Healthy windows differ too, so a value counts as higher only from this factor.
const RISE_FACTOR: f64 = 1.5;
/// The factor for a tail up to p99, which is noisier.
const TAIL_FACTOR: f64 = 2.0;
/// The factor above p99. Kafka's reservoir holds about 1,000 values, so p99.9 is a single request.
const EXTREME_TAIL_FACTOR: f64 = 10.0;

/// The typical range of a percentile, ratio or length over a window.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Spread {
    /// The median over time.
    pub middle: f64,
    /// The minimum, ignoring the lowest fifth of the samples.
    pub low: f64,
    /// The maximum, ignoring the highest fifth of the samples.
    pub high: f64,
    /// The number of samples.
    pub readings: usize,
}

impl Spread {
    /// Summarizes evenly spaced values. `None` if there are none.
    pub(super) fn of(values: impl Iterator<Item = f64>) -> Option<Self> {
        Self::weighted(values.map(|value| (value, 1)))
    }

    /// Weights each value by its duration. Scrapes fail under load, so an unweighted median would favour the healthy part of a window.
    pub(super) fn weighted(values: impl Iterator<Item = (f64, i64)>) -> Option<Self> {
        let mut values: Vec<_> = values.collect();
        let middle = weighted_median(&mut values)?;
        let ignored = values.len() / OUTLIERS;
        let (low, high) = (values.get(ignored)?.0, values.iter().nth_back(ignored)?.0);
        Some(Self { middle, low: low.min(middle), high: high.max(middle), readings: values.len() })
    }

    pub(super) fn scale(self, factor: f64) -> Self {
        Self {
            middle: self.middle * factor,
            low: self.low * factor,
            high: self.high * factor,
            readings: self.readings,
        }
    }

    /// Whether the other median exceeds this range by both [`RISE_FACTOR`] and `step`.
    pub(super) fn is_below(&self, other: &Self, step: f64) -> bool {
        other.middle > (RISE_FACTOR * self.high).max(self.high + step)
    }

    /// Whether the other median is more than `step` below this range.
    pub(super) fn is_above(&self, other: &Self, step: f64) -> bool {
        other.middle < self.low - step
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Unchanged,
    Fell,
    Rose,
    TailRose,
}

/// Compares p75 (or the nearest percentile that both windows have), then the tail. Returns the deciding percentile and its change.
pub(super) fn find_change(healthy: &Percentiles, incident: &Percentiles) -> Option<(u16, Change)> {
    let shared = healthy.iter().filter_map(|(permille, before)| {
        Some((*permille, before.spread, incident.get(permille)?.spread))
    });
    let shared: Vec<(u16, Spread, Spread)> = shared.collect();
    let (body, before, after) =
        *shared.iter().find(|(permille, ..)| *permille >= P75).or(shared.last())?;
    if before.is_below(&after, ROUNDING_MS) {
        return Some((body, Change::Rose));
    }
    let tails = [
        (shared.iter().rfind(|(permille, ..)| *permille <= P99), TAIL_FACTOR),
        (shared.last(), EXTREME_TAIL_FACTOR),
    ];
    let risen_tail = tails.into_iter().find_map(|(tail, factor)| {
        let (permille, before, after) = *tail?;
        (permille > body && after.middle > factor * before.high.max(ROUNDING_MS))
            .then_some((permille, Change::TailRose))
    });
    risen_tail.or(Some((
        body,
        if after.is_below(&before, ROUNDING_MS) { Change::Fell } else { Change::Unchanged },
    )))
}

#[cfg(test)]
mod tests {
    use super::super::samples::Trace;
    use super::*;
    use evidence::display::format_latency;

    fn spread(values: &[f64]) -> Spread {
        Spread::of(values.iter().copied()).unwrap()
    }

    #[test]
    fn an_even_count_has_its_median_between_the_middle_values() {
        assert_eq!(
            spread(&[4.0, 1.0, 9.0, 2.0]),
            Spread { middle: 3.0, low: 1.0, high: 9.0, readings: 4 }
        );
        assert_eq!(Spread::of(std::iter::empty()), None);
    }

    #[test]
    fn one_millisecond_is_rounding_and_most_of_a_window_must_be_outside() {
        let healthy = spread(&[1.0, 1.0, 2.0]);
        assert!(!healthy.is_below(&spread(&[3.0, 3.0, 3.0]), ROUNDING_MS));
        assert!(healthy.is_below(&spread(&[3.5, 3.5, 3.5]), ROUNDING_MS));
        // The trouble began within the window.
        assert!(healthy.is_below(&spread(&[1.0, 60.0, 60.0]), ROUNDING_MS));
        assert!(!healthy.is_below(&spread(&[1.0, 1.0, 60.0]), ROUNDING_MS));
        assert!(spread(&[0.9, 0.95]).is_above(&spread(&[0.95, 0.0, 0.0]), 0.05));
    }

    #[test]
    fn a_spike_in_the_healthy_window_does_not_hide_a_stall() {
        let healthy =
            |outliers: usize| spread(&[vec![1.0; 16 - outliers], vec![900.0; outliers]].concat());
        let stalled = spread(&[800.0; 16]);
        assert!(
            healthy(1).is_below(&stalled, ROUNDING_MS)
                && healthy(3).is_below(&stalled, ROUNDING_MS)
        );
        // A quarter of the window is no longer an outlier.
        assert!(!healthy(4).is_below(&stalled, ROUNDING_MS));
        assert!(spread(&[vec![0.9; 15], vec![0.0]].concat()).is_above(&spread(&[0.02; 16]), 0.1));
    }

    #[test]
    fn two_healthy_windows_may_differ() {
        assert!(!spread(&[20.0, 22.0, 24.0]).is_below(&spread(&[35.0; 3]), ROUNDING_MS));
        assert!(spread(&[20.0, 22.0, 24.0]).is_below(&spread(&[37.0; 3]), ROUNDING_MS));
    }

    fn percentiles(steps: &[(u16, f64)]) -> Percentiles {
        steps
            .iter()
            .map(|(permille, value)| {
                (*permille, Trace { samples: Vec::new(), spread: spread(&[*value]) })
            })
            .collect()
    }

    #[test]
    fn p75_decides_or_else_the_nearest_shared_percentile() {
        let healthy = percentiles(&[(500, 1.0), (750, 2.0), (990, 8.0)]);
        assert_eq!(
            find_change(&healthy, &percentiles(&[(500, 1.0), (750, 60.0), (990, 9.0)])),
            Some((750, Change::Rose))
        );
        assert_eq!(
            find_change(&healthy, &percentiles(&[(500, 90.0), (990, 90.0)])),
            Some((990, Change::Rose))
        );
        assert_eq!(find_change(&healthy, &percentiles(&[(500, 90.0)])), Some((500, Change::Rose)));
        assert_eq!(find_change(&healthy, &percentiles(&[(950, 90.0)])), None);
    }

    #[test]
    fn a_tail_alone_counts_from_twice_as_much() {
        let healthy = percentiles(&[(750, 2.0), (990, 8.0)]);
        assert_eq!(
            find_change(&healthy, &percentiles(&[(750, 2.0), (990, 15.0)])),
            Some((750, Change::Unchanged))
        );
        assert_eq!(
            find_change(&healthy, &percentiles(&[(750, 2.0), (990, 17.0)])),
            Some((990, Change::TailRose))
        );
    }

    #[test]
    fn durations_are_short() {
        assert_eq!(
            [0.04, 0.44, 1.0, 61.4, 640.0, 5_230.0, 42_000.0].map(format_latency),
            ["0 ms", "0.4 ms", "1 ms", "61 ms", "640 ms", "5.2 s", "42 s"]
        );
    }
}
