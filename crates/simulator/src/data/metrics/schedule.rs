//! When a series has samples. Times are seconds since 1970.

use std::iter;
use std::ops::{Range, RangeInclusive};

/// The interval of a fine scrape, which is Prometheus's customary one.
pub const FINE_SECS: i64 = 15;

/// Regular scrapes, of which those outside the series' life are left out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// The first scrape of the target. All others lie a whole number of intervals after it.
    first: i64,
    interval_secs: i64,
    /// When the interval is [`FINE_SECS`] instead. Both ends are regular scrapes.
    fine: Range<i64>,
    life: Range<i64>,
    /// When the target is down.
    outage: Range<i64>,
}

impl Schedule {
    /// Starts at `first`, and never ends.
    pub fn new(first: i64, interval_secs: i64) -> Self {
        Self { first, interval_secs, fine: 0..0, life: first..i64::MAX, outage: 0..0 }
    }

    pub fn first(&self) -> i64 {
        self.first
    }

    pub fn refine(&mut self, span: Range<i64>) {
        self.fine = span;
    }

    /// Leaves out the scrapes outside `life`.
    pub fn limit(&mut self, life: Range<i64>) {
        self.life = self.life.start.max(life.start)..self.life.end.min(life.end);
    }

    /// Leaves out the scrapes within `outage`.
    pub fn interrupt(&mut self, outage: Range<i64>) {
        self.outage = outage;
    }

    /// The scrapes in `window`, oldest first.
    pub fn list(&self, window: RangeInclusive<i64>) -> impl Iterator<Item = i64> {
        let (start, end) = self.clip(window);
        let first = (start <= end).then(|| self.find_next(start - 1));
        iter::successors(first, |at| Some(self.find_next(*at))).take_while(move |at| *at <= end)
    }

    pub(crate) fn find_latest(&self, window: RangeInclusive<i64>) -> Option<i64> {
        let (start, end) = self.clip(window);
        let mut latest = (start <= end).then(|| self.round_down(end))?;
        if self.outage.contains(&latest) {
            latest = self.round_down(self.outage.start - 1);
        }
        (latest >= start).then_some(latest)
    }

    /// The time of the scrape at or before `at`, whether or not the series has a sample then.
    pub fn round_down(&self, at: i64) -> i64 {
        at - (at - self.first).rem_euclid(self.find_interval(at))
    }

    fn find_next(&self, after: i64) -> i64 {
        let step = |at| self.round_down(at) + self.find_interval(at);
        let next = step(after);
        if self.outage.contains(&next) { step(self.outage.end - 1) } else { next }
    }

    fn find_interval(&self, at: i64) -> i64 {
        if self.fine.contains(&at) { FINE_SECS } else { self.interval_secs }
    }

    fn clip(&self, window: RangeInclusive<i64>) -> (i64, i64) {
        (self.life.start.max(*window.start()), (self.life.end - 1).min(*window.end()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRAPES: [i64; 8] = [67, 127, 142, 157, 172, 187, 367, 427];

    fn build_schedule() -> Schedule {
        let mut schedule = Schedule::new(7, 60);
        schedule.refine(127..187);
        schedule.interrupt(200..367);
        schedule.limit(10..487);
        schedule
    }

    #[test]
    fn every_window_has_the_scrapes_that_lie_in_it() {
        let schedule = build_schedule();
        for window in (0..500).flat_map(|start| (0..500).map(move |end| start..=end)) {
            let expected: Vec<i64> = SCRAPES.into_iter().filter(|at| window.contains(at)).collect();
            assert_eq!(schedule.list(window.clone()).collect::<Vec<_>>(), expected);
            assert_eq!(schedule.find_latest(window), expected.last().copied());
        }
    }
}
