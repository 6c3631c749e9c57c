//! Judges when one member or object was abnormal, and whether that belongs to the incident.

use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::samples::Grid;
use crate::changes::fetch::series::Points;
use std::collections::BTreeMap;

/// One missed scrape does not end an interval.
const MAX_GAP_STEPS: i64 = 2;
/// A restart or an earlier incident leaves one or two intervals in a baseline. More are a habit.
const ROUTINE_INTERVALS: usize = 3;
/// An interval that was over sooner is a handover, or the end of something before the incident.
const MIN_ENDED_SECS: i64 = 45;
/// An onset is estimated up to this much too late.
const RECENT_SECS: i64 = 300;

#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Subject {
    pub member: String,
    /// Empty if the signal is about the member as a whole.
    pub object: String,
}

/// The samples that a check returned for one subject.
#[derive(Default)]
pub(super) struct History {
    pub service: String,
    /// The labels of one of its series.
    pub labels: Labels,
    pub member_label: String,
    /// The labels that tell its cluster from others.
    pub cluster: Labels,
    pub values: BTreeMap<i64, f64>,
}

/// The last unbroken time for which a subject was abnormal, in seconds.
pub(super) struct Interval<'a> {
    pub subject: &'a Subject,
    pub history: &'a History,
    /// `None` if it began at a time that the scan does not read.
    pub began: Option<i64>,
    /// The time of its last sample.
    pub seen: i64,
}

impl History {
    pub fn add(&mut self, points: &Points) {
        for &(at, value) in points {
            self.values.entry(at).and_modify(|known| *known = known.max(value)).or_insert(value);
        }
    }

    pub(crate) fn find_last(&self) -> Option<i64> {
        self.values.keys().next_back().copied()
    }

    /// Whether it was abnormal for half of the baseline, or again and again.
    pub(crate) fn is_routine(&self, grid: Grid) -> bool {
        let baseline = grid.baseline.start..=grid.baseline.end;
        let times: Vec<_> =
            self.values.keys().copied().filter(|at| baseline.contains(at)).collect();
        let measure =
            |interval: &[i64]| Some(interval.last()? - interval.first()? + grid.baseline.step);
        let lengths: Vec<_> = split(&times, grid).filter_map(measure).collect();
        lengths.len() >= ROUTINE_INTERVALS
            || 2 * lengths.iter().sum::<i64>() > grid.baseline.end - grid.baseline.start
    }

    /// The value up to which a routine history is as usual: its highest in the baseline, plus as much
    /// as it varied there. So a count that stood still is news as soon as it rises, while a rate or a
    /// delay, which drifts, must double.
    pub(crate) fn find_usual_limit(&self, is_count: bool, grid: Grid) -> f64 {
        let baseline = self.values.range(grid.baseline.start..=grid.baseline.end);
        let values: Vec<f64> = baseline.map(|(_, value)| *value).collect();
        let highest = values.iter().copied().fold(0.0, f64::max);
        let never_recovered = values.len() + 1 >= grid.baseline.times().count();
        let lowest = values.iter().copied().fold(highest, f64::min);
        2.0 * highest - if is_count && never_recovered { lowest } else { 0.0 }
    }

    /// `None` if it has no interval above the `limit` that counts. A single sample does not, unless the
    /// steps are long.
    pub(crate) fn find_interval<'a>(
        &'a self,
        subject: &'a Subject,
        limit: Option<f64>,
        grid: Grid,
    ) -> Option<Interval<'a>> {
        let samples = self.values.range(..=grid.recent.end);
        let unusual = samples.filter(|(_, value)| limit.is_none_or(|limit| **value > limit));
        let times: Vec<i64> = unusual.map(|(at, _)| *at).collect();
        split(&times, grid).rev().find_map(|times| {
            let (first, seen) = (*times.first()?, *times.last()?);
            let began = (first != grid.recent.start).then_some(first);
            let interval = Interval { subject, history: self, began, seen };
            let counts = if interval.continues(grid) {
                seen > first || grid.recent.step >= MIN_ENDED_SECS
            } else {
                seen - first.max(grid.start) >= MIN_ENDED_SECS
            };
            counts.then_some(interval)
        })
    }

    /// The time from its last sample to `seen`, unless one missed scrape accounts for that.
    pub(crate) fn find_absence<'a>(
        &'a self,
        subject: &'a Subject,
        seen: i64,
        grid: Grid,
    ) -> Option<Interval<'a>> {
        let last = self.find_last()?;
        let began = (last >= grid.recent.start).then_some(last + grid.recent.step);
        let is_absent = seen >= grid.start.max(last + MAX_GAP_STEPS * grid.recent.step);
        is_absent.then_some(Interval { subject, history: self, began, seen })
    }
}

impl Interval<'_> {
    pub fn continues(&self, grid: Grid) -> bool {
        self.seen + MAX_GAP_STEPS * grid.recent.step > grid.recent.end
    }

    /// Whether it began in the window, or shortly before it.
    pub fn is_recent(&self, grid: Grid) -> bool {
        self.began >= Some(grid.start - RECENT_SECS)
    }
}

fn split(times: &[i64], grid: Grid) -> impl DoubleEndedIterator<Item = &[i64]> {
    times.chunk_by(move |one, next| next - one <= MAX_GAP_STEPS * grid.recent.step)
}
