//! The times that a scan reads, and the samples that it has read.

use super::client::Range;
use super::labels::Labels;
use super::series::{Points, Series};
use evidence::time::{Micros, Window};
use service_types::changes::Windows;
use std::collections::BTreeMap;

/// The samples per series that a scan aims for, in both windows together.
const TARGET_POINTS: i64 = 80;
const MIN_WINDOW_POINTS: i64 = 8;
const MAX_BASELINE_POINTS: i64 = 240;
/// An onset is often noticed late, so the time before the window is read too.
const LEAD_IN_SECS: i64 = 300;
/// A rate needs several samples, of which one may be missing.
pub(in crate::changes) const SCRAPES_PER_RATE: i64 = 4;
/// The rate behind a displayed figure covers at least a minute.
const MIN_FIGURE_SECS: i64 = 60;
/// Two export intervals of OpenTelemetry, which exports once a minute by default.
const TWO_EXPORTS_SECS: i64 = 120;
/// A series' labels arrive in two responses, and take as much space as this many samples.
const POINTS_PER_LABEL_SET: i64 = 20;

/// The times that a scan reads, in seconds.
#[derive(Clone, Copy, Debug)]
pub(in crate::changes) struct Grid {
    pub baseline: Range,
    /// The window and the time before it, with room for the first rate.
    pub recent: Range,
    /// The first time at which a change can be seen to begin.
    pub lead_in: i64,
    /// The start of the window.
    pub start: i64,
    pub steps_per_rate: i64,
    scrape_secs: i64,
}

impl Grid {
    pub fn new(windows: Windows, scrape_secs: i64, max_secs: i64, max_points: i64) -> Self {
        let Windows { baseline, incident } = windows;
        let (start, end) = (incident.start.secs(), incident.end.secs());
        let preferred = ((baseline.secs() + incident.secs()) / TARGET_POINTS)
            .min(incident.secs() / MIN_WINDOW_POINTS)
            .max(baseline.secs() / MAX_BASELINE_POINTS);
        let longest = baseline.secs().max(incident.secs() + LEAD_IN_SECS);
        let permitted = divide_up(longest, (max_points - 10).max(1));
        let scrapes = (preferred + scrape_secs / 2) / scrape_secs;
        let step = scrapes.max(divide_up(permitted, scrape_secs)).max(1) * scrape_secs;
        let steps_per_rate = divide_up(SCRAPES_PER_RATE * scrape_secs, step);
        let mut lead_in = start - LEAD_IN_SECS.max(3 * step);
        if baseline.end <= incident.start {
            lead_in = lead_in.max(baseline.end.secs() + 1).min(start);
        }
        let steps_before = (divide_up(start - lead_in, step) + steps_per_rate)
            .min((max_secs - incident.secs()).max(0) / step);
        Self {
            baseline: Range { start: baseline.start.secs(), end: baseline.end.secs(), step },
            recent: Range { start: start - steps_before * step, end, step },
            lead_in,
            start,
            steps_per_rate,
            scrape_secs,
        }
    }

    /// The scanned window, without the time before it.
    pub fn to_window(self) -> Window {
        Window { start: Micros::from_secs(self.start), end: Micros::from_secs(self.recent.end) }
    }

    /// The latest sample of each step. A bare selector would repeat the last sample of a series for
    /// five minutes, unless a scraper marked its end.
    pub fn sample(self, selector: &str) -> String {
        let secs = self.recent.step.max(divide_up(3 * self.scrape_secs, 2));
        format!("last_over_time({selector}[{secs}s])")
    }

    /// How many series fit into a budget of `points` samples, allowing for their labels.
    pub fn count_series(self, points: i64) -> usize {
        let size = self.baseline.len() + self.recent.len() + POINTS_PER_LABEL_SET;
        usize::try_from(points / size).unwrap_or(0)
    }

    pub(crate) fn rate_secs(self) -> i64 {
        self.steps_per_rate * self.recent.step
    }

    /// The range of the rates in the queries of figures. A series that fills each slot may have only one
    /// sample in each, and a rate needs two.
    pub(crate) fn figure_secs(self) -> i64 {
        self.rate_secs().max(MIN_FIGURE_SECS).max(TWO_EXPORTS_SECS.min(2 * self.recent.step))
    }

    /// The range of a figure's rate, for a series with a sample every `spacing_secs`. A range
    /// longer than the window would mix healthy time into every value, so such a range is shortened
    /// to two samples.
    pub(crate) fn choose_range(self, spacing_secs: i64) -> i64 {
        if spacing_secs <= self.recent.step {
            return self.figure_secs();
        }
        let fits = SCRAPES_PER_RATE * spacing_secs <= self.recent.end - self.start;
        self.figure_secs().max(spacing_secs * if fits { SCRAPES_PER_RATE } else { 2 })
    }

    /// The slots that it takes to cover this time.
    pub(crate) fn count_slots(self, secs: i64) -> usize {
        usize::try_from(divide_up(secs, self.recent.step)).unwrap_or(0).max(1)
    }

    /// The time of each slot: those of the baseline, and then the recent ones.
    pub fn times(self) -> impl Iterator<Item = i64> {
        self.baseline.times().chain(self.recent.times())
    }

    pub(crate) fn find_slots(self) -> Slots {
        let (split, end) = (self.baseline.times().count(), self.times().count());
        let find = |from: i64| split + self.recent.times().take_while(|at| *at < from).count();
        Slots {
            baseline: 0..split,
            lead_in: find(self.lead_in)..end,
            window: find(self.start)..end,
        }
    }

    /// Whether a change can have begun unseen, between the baseline and the lead-in.
    pub fn has_gap(self) -> bool {
        (self.lead_in - self.baseline.end).abs() > self.recent.step
    }
}

/// Positions among [`Grid::times`].
#[derive(Clone, Debug)]
pub(in crate::changes) struct Slots {
    pub baseline: std::ops::Range<usize>,
    /// The window and the time before it.
    pub lead_in: std::ops::Range<usize>,
    pub window: std::ops::Range<usize>,
}

pub(in crate::changes) fn divide_up(value: i64, divisor: i64) -> i64 {
    (value + divisor - 1) / divisor
}

/// The raw samples of a scan, by metric and labels.
#[derive(Default)]
pub(in crate::changes) struct Samples(pub BTreeMap<(String, Labels), Raw>);

#[derive(Default)]
pub(in crate::changes) struct Raw {
    pub baseline: Points,
    pub recent: Points,
    pub is_native: bool,
    /// Whether screening picked it, so that the other series of its metric are unknown.
    pub is_picked: bool,
    /// Whether the source added it up from the series of several instances and routes.
    pub is_total: bool,
    /// For a total, the seconds between the samples that the source added up.
    pub source_spacing: i64,
}

impl Samples {
    /// The series of one metric.
    pub fn list(&self, metric: &str) -> impl Iterator<Item = (&Labels, &Raw)> {
        let later = self.0.range((metric.to_owned(), Labels::new())..);
        later
            .take_while(move |((name, _), _)| name == metric)
            .map(|((_, labels), raw)| (labels, raw))
    }

    pub fn add(&mut self, baseline: Vec<Series>, recent: Vec<Series>) {
        let all = baseline.into_iter().map(|one| (true, one));
        for (is_baseline, one) in all.chain(recent.into_iter().map(|one| (false, one))) {
            let raw = self.0.entry((one.name, one.labels)).or_default();
            raw.is_native = one.is_native;
            *(if is_baseline { &mut raw.baseline } else { &mut raw.recent }) = one.points;
        }
    }
}

impl Raw {
    pub fn values(&self) -> impl Iterator<Item = f64> {
        self.baseline.iter().chain(&self.recent).map(|(_, value)| *value)
    }

    /// The value in each slot; NaN without one.
    pub(crate) fn to_levels(&self, grid: Grid) -> Vec<f64> {
        [place(&self.baseline, grid.baseline), place(&self.recent, grid.recent)].concat()
    }

    /// The increase in each slot. Allows for resets and gaps, and a new series starts from zero.
    pub(crate) fn to_increases(&self, grid: Grid) -> Vec<f64> {
        let is_late = |(at, _): &(i64, f64)| *at > grid.recent.start + grid.rate_secs();
        let is_new = self.baseline.is_empty() && self.recent.first().is_some_and(is_late);
        let [old, new] = [place(&self.baseline, grid.baseline), place(&self.recent, grid.recent)];
        [differentiate(&old, false), differentiate(&new, is_new)].concat()
    }

    /// The usual seconds between this series' samples. Series of one source can differ in this.
    pub(crate) fn find_spacing(&self) -> i64 {
        let pairs = self.recent.iter().zip(self.recent.iter().skip(1));
        let mut gaps: Vec<i64> = pairs.map(|(old, new)| new.0 - old.0).collect();
        gaps.sort_unstable();
        gaps.get(3 * gaps.len() / 4).copied().unwrap_or(0).max(self.source_spacing)
    }
}

/// A source may move the times of a range to multiples of its step.
fn place(points: &Points, range: Range) -> Vec<f64> {
    let mut slots = vec![f64::NAN; range.times().count()];
    for (at, value) in points {
        let index = usize::try_from(divide_up(at - range.start, range.step)).ok();
        if let Some(slot) = index.and_then(|index| slots.get_mut(index)) {
            *slot = *value;
        }
    }
    slots
}

/// The increase across a gap is spread over it. If the counter was reset, the gap stays unknown.
fn differentiate(totals: &[f64], starts_at_zero: bool) -> Vec<f64> {
    let (mut increases, mut previous) = (Vec::new(), None);
    for (index, total) in totals.iter().copied().enumerate().filter(|(_, total)| !total.is_nan()) {
        let Some(old) = previous.replace(total) else {
            increases.resize(index, f64::NAN);
            increases.push(if starts_at_zero { total } else { f64::NAN });
            continue;
        };
        if total < old {
            increases.resize(index, f64::NAN);
            increases.push(total);
        } else {
            let slots = index + 1 - increases.len();
            increases.resize(index + 1, (total - old) / slots as f64);
        }
    }
    increases.resize(totals.len(), f64::NAN);
    increases
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_increase_allows_for_gaps_and_resets() {
        let totals = [f64::NAN, 4.0, 6.0, f64::NAN, 12.0, 1.0, f64::NAN];
        assert_eq!(
            format!("{:?}", differentiate(&totals, true)),
            "[NaN, 4.0, 2.0, 3.0, 3.0, 1.0, NaN]"
        );
        let restarted = differentiate(&[9.0, f64::NAN, f64::NAN, 1.0], false);
        assert_eq!(format!("{restarted:?}"), "[NaN, NaN, NaN, 1.0]");
    }
}
