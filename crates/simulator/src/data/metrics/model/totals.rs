//! Two ways to sum a rate up to any time without adding up the whole past for each sample.

use crate::data::metrics::schedule::Schedule;
use crate::data::noise::noise;

/// Sums a rate that may differ at every scrape, over a schedule that ends.
pub struct Checkpoints {
    schedule: Schedule,
    /// The total at the first scrape, and every [`Self::INTERVAL_SECS`] after it.
    totals: Vec<f64>,
}

impl Checkpoints {
    /// A sample then costs five additions on average, and ten days take 12 kB.
    const INTERVAL_SECS: i64 = 600;

    pub fn new(schedule: Schedule, last: i64, per_sec: impl Fn(i64) -> f64) -> Self {
        let mut totals = vec![0.0];
        let (mut at, mut total) = (schedule.first(), 0.0);
        while at + Self::INTERVAL_SECS <= last {
            total += sum_scrapes(&schedule, at, at + Self::INTERVAL_SECS, &per_sec);
            at += Self::INTERVAL_SECS;
            totals.push(total);
        }
        Self { schedule, totals }
    }

    /// `per_sec` is the function that [`Self::new`] was given.
    pub(crate) fn sum_until(&self, at: i64, per_sec: impl Fn(i64) -> f64) -> f64 {
        let passed = (at - self.schedule.first()) / Self::INTERVAL_SECS;
        let checkpoint = self.schedule.first() + passed * Self::INTERVAL_SECS;
        let total = usize::try_from(passed).ok().and_then(|passed| self.totals.get(passed));
        total.unwrap_or(&0.0) + sum_scrapes(&self.schedule, checkpoint, at, &per_sec)
    }
}

/// The rate at a scrape holds for the interval that ends there, in which whole events are counted.
fn sum_scrapes(schedule: &Schedule, after: i64, until: i64, per_sec: impl Fn(i64) -> f64) -> f64 {
    let count = |at| (per_sec(at) * (at - schedule.round_down(at - 1)) as f64).round();
    schedule.list(after + 1..=until).map(count).sum()
}

/// Sums a rate that changes only at a few turning points, for any length of time.
///
/// The noise comes from a clock that runs a little fast and slow by turns. Since that clock never
/// runs backwards, the total never falls.
pub struct Intervals {
    noise_key: u64,
    intervals: Vec<Interval>,
}

struct Interval {
    start: i64,
    per_sec: f64,
    /// The uneven clock's reading at the start.
    clock_at_start: f64,
    total_at_start: f64,
}

impl Interval {
    fn sum_until(&self, clock: f64) -> f64 {
        self.total_at_start + self.per_sec * (clock - self.clock_at_start)
    }
}

impl Intervals {
    /// How often the clock changes its pace.
    const PACE_SECS: i64 = 30;
    /// How far the clock is ahead at most. A minute's rate thus varies by up to 2%.
    const LEAD_SECS: f64 = 1.2;

    /// The total is zero at the first turning point. They must be in order.
    pub fn new(turning_points: &[i64], noise_key: u64, per_sec: impl Fn(i64) -> f64) -> Self {
        let mut intervals: Vec<Interval> = Vec::new();
        for &start in turning_points {
            let clock_at_start = Self::read_clock(noise_key, start);
            let total_at_start =
                intervals.last().map_or(0.0, |before| before.sum_until(clock_at_start));
            intervals.push(Interval {
                start,
                per_sec: per_sec(start),
                clock_at_start,
                total_at_start,
            });
        }
        Self { noise_key, intervals }
    }

    pub(crate) fn sum_until(&self, at: i64) -> f64 {
        let current = self.intervals.iter().rfind(|interval| interval.start <= at);
        let interval = current.or(self.intervals.first());
        interval.map_or(0.0, |interval| interval.sum_until(Self::read_clock(self.noise_key, at)))
    }

    fn read_clock(noise_key: u64, at: i64) -> f64 {
        let slot = at.div_euclid(Self::PACE_SECS);
        let passed = at.rem_euclid(Self::PACE_SECS) as f64 / Self::PACE_SECS as f64;
        let lead = noise(noise_key, slot) * (1.0 - passed) + noise(noise_key, slot + 1) * passed;
        at as f64 + Self::LEAD_SECS * lead
    }
}
