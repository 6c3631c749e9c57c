//! Turns the points of a response into the real samples of a window, and derives rates and quantiles from counters.

use super::spread::Spread;
use evidence::time::{Micros, Window};
use std::collections::{BTreeMap, BTreeSet};

/// A sample's time is known only to within one step, so a rate over this many steps is off by at most 10%.
const RATE_STEPS: f64 = 10.0;

/// The values of one series by time.
pub(super) type Points = BTreeMap<Micros, f64>;

/// A value and the period it describes: Kafka's percentiles and averages look back, so that is the time since the previous sample.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Sample {
    pub(super) period: Window,
    pub(super) value: f64,
}

/// The samples of one measurement, oldest first. Never empty.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Trace {
    pub(super) samples: Vec<Sample>,
    pub(super) spread: Spread,
}

impl Trace {
    fn new(samples: Vec<Sample>) -> Option<Self> {
        let spread = Spread::weighted(
            samples
                .iter()
                .map(|sample| (sample.value, sample.period.end.0 - sample.period.start.0)),
        )?;
        Some(Self { samples, spread })
    }

    pub(super) fn from_gauge(points: &Points) -> Option<Self> {
        let shortest_gap =
            pairs(points).map(|(period, _, _)| period.end.0 - period.start.0).min().unwrap_or(1);
        let (&end, &value) = points.first_key_value()?;
        let first = Sample {
            period: Window { start: Micros(end.0.saturating_sub(shortest_gap)), end },
            value,
        };
        Self::new(
            std::iter::once(first)
                .chain(pairs(points).map(|(period, _, value)| Sample { period, value }))
                .collect(),
        )
    }

    /// The per-second rates of a counter, over periods long enough for the step not to distort them. No period spans a reset.
    pub(super) fn from_counter(points: &Points, step_secs: u32) -> Option<Self> {
        let shortest = RATE_STEPS * f64::from(step_secs);
        let points: Vec<(Micros, f64)> = points.iter().map(|(at, value)| (*at, *value)).collect();
        let mut samples = Vec::new();
        for run in points.chunk_by(|before, after| before.1 <= after.1) {
            let (Some(mut from), Some(last)) = (run.first(), run.last()) else { continue };
            for to in run.iter().skip(1) {
                let secs = secs_between(from.0, to.0);
                let is_complete = secs >= shortest && secs_between(to.0, last.0) >= shortest;
                if is_complete || to.0 == last.0 && secs >= shortest / 2.0 {
                    samples.push(Sample {
                        period: Window { start: from.0, end: to.0 },
                        value: (to.1 - from.1) / secs,
                    });
                    from = to;
                }
            }
        }
        Self::new(samples)
    }

    pub(super) fn values(&self) -> impl Iterator<Item = f64> {
        self.samples.iter().map(|sample| sample.value)
    }

    pub(super) fn peak(&self) -> f64 {
        self.values().fold(0.0, f64::max)
    }
}

pub(super) fn secs_between(start: Micros, end: Micros) -> f64 {
    end.0.saturating_sub(start.0) as f64 / 1e6
}

/// Each period between two consecutive points, with the values at its start and end.
fn pairs(points: &Points) -> impl Iterator<Item = (Window, f64, f64)> {
    points
        .iter()
        .zip(points.iter().skip(1))
        .map(|((&start, &before), (&end, &after))| (Window { start, end }, before, after))
}

/// The times at which at least one series has a new value. At any other time the source repeated an earlier scrape.
pub(super) fn find_changes<'a>(series: impl Iterator<Item = &'a Points>) -> BTreeSet<Micros> {
    let mut times = BTreeSet::new();
    for points in series {
        times.extend(points.keys().next());
        times.extend(
            pairs(points)
                .filter(|(_, before, after)| before.to_bits() != after.to_bits())
                .map(|(period, _, _)| period.end),
        );
    }
    times
}

/// Adds a series to others of the same measurement, combining values that share a time.
pub(super) fn merge(into: &mut Points, points: &Points, combine: fn(f64, f64) -> f64) {
    for (at, value) in points {
        into.entry(*at).and_modify(|kept| *kept = combine(*kept, *value)).or_insert(*value);
    }
}

/// The time of the first sample after the counter's last reset.
pub(super) fn find_reset(points: &Points) -> Option<Micros> {
    pairs(points)
        .filter(|(_, before, after)| after < before)
        .map(|(period, _, _)| period.end)
        .last()
}

/// A counter over a whole window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Counter {
    pub(super) first: f64,
    pub(super) last: f64,
    pub(super) per_sec: f64,
}

impl Counter {
    /// `None` for fewer than two points. After a reset the counter is taken to have started from zero.
    pub(super) fn new(points: &Points) -> Option<Self> {
        let ((&start, &first), (&end, &last)) =
            (points.first_key_value()?, points.last_key_value()?);
        let increase: f64 = pairs(points)
            .map(|(_, before, after)| if after >= before { after - before } else { after })
            .sum();
        (end > start).then(|| Self { first, last, per_sec: increase / secs_between(start, end) })
    }
}

/// A quantile of the observations between consecutive scrapes of a histogram. `buckets` are cumulative and sorted by upper bound.
pub(super) fn estimate_quantile(buckets: &[(f64, Points)], quantile: f64) -> Points {
    let Some((_, totals)) = buckets.last() else { return Points::new() };
    let estimate = |period: Window, rank: f64| {
        let (mut lower, mut below) = (0.0, 0.0);
        for (upper, counts) in buckets {
            let count = counts.get(&period.end)? - counts.get(&period.start)?;
            if count >= rank {
                return Some(if upper.is_finite() {
                    lower + (upper - lower) * (rank - below) / (count - below)
                } else {
                    lower
                });
            }
            (lower, below) = (*upper, count);
        }
        None
    };
    let active = pairs(totals).filter(|(_, before, after)| after > before);
    active
        .filter_map(|(period, before, after)| {
            Some((period.end, estimate(period, quantile * (after - before))?))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn points(values: &[(i64, f64)]) -> Points {
        values.iter().map(|(secs, value)| (Micros::from_secs(*secs), *value)).collect()
    }

    #[test]
    fn a_rate_continues_after_a_reset() {
        let counter = points(&[(0, 100.0), (60, 160.0), (120, 20.0)]);
        assert_eq!(Counter::new(&counter).unwrap().per_sec, 80.0 / 120.0);
        assert_eq!(find_reset(&counter), Some(Micros::from_secs(120)));
        assert_eq!(Trace::from_counter(&counter, 1).unwrap().values().collect::<Vec<_>>(), [1.0]);
        assert_eq!(Counter::new(&points(&[(0, 100.0)])), None);
    }

    #[test]
    fn frequent_healthy_samples_do_not_outvote_a_long_stall_with_failed_scrapes() {
        let gauge = points(&[(0, 0.0), (5, 0.0), (10, 0.0), (15, 0.0), (45, 30.0), (75, 38.0)]);
        assert_eq!(Trace::from_gauge(&gauge).unwrap().spread.middle, 30.0);
    }

    #[test]
    fn a_quantile_counts_only_observations_between_scrapes() {
        // 50 new observations up to 10 ms and 50 between 10 and 20 ms, then none.
        let bucket = |upper, count| (upper, points(&[(0, 1000.0), (60, count), (120, count)]));
        let buckets = [bucket(10.0, 1050.0), bucket(20.0, 1100.0), bucket(f64::INFINITY, 1100.0)];
        assert_eq!(estimate_quantile(&buckets, 0.75), points(&[(60, 15.0)]));
    }
}
