//! The even share, which is the mean of the brokers that report.
//!
//! A failed scrape looks like a dead broker, and the mean of the brokers that happen to answer says
//! nothing about the cluster. So there is a share only where they account for all partitions.

use super::{LeadershipBroker, LeadershipChart};
use evidence::time::Micros;

/// Two sums are the same total if they differ by at most one part in this many. Topics come and go
/// during an incident, and so small a difference barely shows in a ratio.
const SAME_TOTAL_PARTS: u64 = 100;

pub(super) fn is_same_total(total: u64, other: u64) -> bool {
    total.abs_diff(other) <= total / SAME_TOTAL_PARTS
}

/// The brokers that report at one time.
#[derive(Clone, Copy, Default)]
pub(super) struct Reporting {
    pub brokers: usize,
    /// The partitions that they lead together.
    pub led: u64,
}

impl Reporting {
    pub fn of(counts: impl Iterator<Item = Option<u64>>) -> Self {
        counts.flatten().fold(Self::default(), |sum, led| Self {
            brokers: sum.brokers + 1,
            led: sum.led.saturating_add(led),
        })
    }

    fn mean(self) -> Option<f64> {
        (self.led > 0).then(|| self.led as f64 / self.brokers as f64)
    }
}

impl LeadershipChart {
    /// The mean of the brokers that report at the chosen time, if the samples support a ratio.
    pub fn even_share(&self) -> Option<f64> {
        let reporting = self.count_reporting();
        let is_supported = self.circumstances.is_total_known
            || !self.circumstances.is_unreliable && self.accounts_for_all(reporting, self.at);
        reporting.mean().filter(|_| is_supported)
    }

    /// A count at the chosen time as a multiple of the even share.
    pub fn find_ratio(&self, led: u64) -> Option<f64> {
        self.even_share().map(|share| led as f64 / share)
    }

    /// Like [`Self::even_share`], for any time that the brokers' spans cover.
    pub fn even_share_at(&self, time: Micros) -> Option<f64> {
        let reporting = self.count_past_reporting(time);
        let share = reporting.mean().filter(|_| !self.circumstances.is_partial);
        share.filter(|_| self.accounts_for_all(reporting, time))
    }

    /// The brokers that report at the chosen time.
    pub(super) fn count_reporting(&self) -> Reporting {
        Reporting::of(self.brokers.iter().map(|broker| broker.led))
    }

    fn count_past_reporting(&self, time: Micros) -> Reporting {
        Reporting::of(self.brokers.iter().map(|broker| broker.find_led(time)))
    }

    /// Whether every broker reports, or those that do lead as many as a known total.
    fn accounts_for_all(&self, reporting: Reporting, time: Micros) -> bool {
        let is_same = |total: u64| is_same_total(total, reporting.led);
        let matches = |whole: Option<Micros>| {
            whole.is_some_and(|whole| is_same(self.count_past_reporting(whole).led))
        };
        reporting.brokers == self.brokers.len()
            || self.circumstances.is_total_known && is_same(self.count_reporting().led)
            || matches(self.find_all_reporting(time, LeadershipBroker::find_last_report))
            || matches(self.find_all_reporting(time, LeadershipBroker::find_next_report))
            // A dead broker's last count lingers for minutes, which inflates the sum before its gap.
            || matches(self.find_all_reporting(Micros(i64::MIN), LeadershipBroker::find_next_report))
    }

    /// Moves from `time` in the direction of `seek` until every broker reports.
    fn find_all_reporting(
        &self,
        mut time: Micros,
        seek: fn(&LeadershipBroker, Micros) -> Option<Micros>,
    ) -> Option<Micros> {
        loop {
            let moved = self.brokers.iter().try_fold(time, |time, broker| seek(broker, time))?;
            if moved == time {
                return Some(time);
            }
            time = moved;
        }
    }
}

impl LeadershipBroker {
    fn find_last_report(&self, time: Micros) -> Option<Micros> {
        let earlier = self.spans.get(..self.spans.partition_point(|span| span.start <= time))?;
        let span = earlier.iter().rfind(|span| span.start < span.end)?;
        Some(time.min(Micros(span.end.0 - 1)))
    }

    fn find_next_report(&self, time: Micros) -> Option<Micros> {
        let span = self.spans.get(self.spans.partition_point(|span| span.end <= time))?;
        Some(time.max(span.start))
    }
}
