//! How far each broker is from the even share, over time.

use super::paint::Paint;
use super::{LeadershipBroker, LeadershipChart};
use evidence::time::{Micros, Window};
use std::collections::BTreeSet;

/// The multiple of the even share from which the analysis calls leadership skewed.
pub(super) const OVER_RATIO: f64 = 1.3;
/// As far below the even share as [`OVER_RATIO`] is above it.
pub(super) const UNDER_RATIO: f64 = 0.7;

/// More remarkable levels sort later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    /// No broker reports, which says nothing about this one.
    NoData,
    /// It has a count, but the even share is unknown.
    Unrated,
    Even,
    Under,
    /// A partial response has no count of it.
    Unknown,
    /// It does not report, while others do.
    Absent,
    Over,
}

impl Level {
    /// Four partitions on three brokers are as even as they can be, whatever the ratio, so the whole
    /// numbers next to the share are always even.
    pub fn of(led: Option<u64>, even_share: Option<f64>) -> Self {
        let Some(led) = led.map(|led| led as f64) else { return Self::Absent };
        match even_share {
            None => Self::Unrated,
            Some(share) if led > share.ceil() && led / share >= OVER_RATIO => Self::Over,
            Some(share) if led < share.floor() && led / share < UNDER_RATIO => Self::Under,
            Some(_) => Self::Even,
        }
    }
}

/// A period in which neither a broker's count nor its level changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Interval {
    pub window: Window,
    pub level: Level,
    pub led: Option<u64>,
}

/// A period in which no broker's count changed.
struct Period {
    window: Window,
    even_share: Option<f64>,
    has_data: bool,
}

impl LeadershipChart {
    /// Like [`Level::of`], but it does not blame a broker that the response left out.
    pub(super) fn rate(&self, led: Option<u64>, even_share: Option<f64>) -> Level {
        match led {
            None if self.circumstances.is_partial => Level::Unknown,
            _ => Level::of(led, even_share),
        }
    }

    /// What stands in the place of a count that is missing.
    pub(crate) fn explain_absence(&self) -> String {
        Paint::of_level(self.rate(None, None)).explain()
    }

    /// The intervals of each broker, in the order of the brokers. They follow each other without a
    /// gap, from the first count in the chart's window to the last.
    pub(super) fn list_intervals(&self) -> Vec<Vec<Interval>> {
        let periods = self.list_periods();
        self.brokers.iter().map(|broker| join_periods(self, broker, &periods)).collect()
    }

    fn list_periods(&self) -> Vec<Period> {
        let Some(window) = self.window else { return Vec::new() };
        let times: BTreeSet<Micros> = self
            .brokers
            .iter()
            .flat_map(|broker| &broker.spans)
            .filter(|span| span.start < window.end && span.end > window.start)
            .flat_map(|span| [span.start.max(window.start), span.end.min(window.end)])
            .collect();
        let to_period = |(&start, &end): (&Micros, &Micros)| Period {
            window: Window { start, end },
            even_share: self.even_share_at(start),
            has_data: self.brokers.iter().any(|broker| broker.find_led(start).is_some()),
        };
        times.iter().zip(times.iter().skip(1)).map(to_period).collect()
    }
}

fn join_periods(
    chart: &LeadershipChart,
    broker: &LeadershipBroker,
    periods: &[Period],
) -> Vec<Interval> {
    let mut intervals: Vec<Interval> = Vec::new();
    for period in periods {
        let led = broker.find_led(period.window.start);
        let level =
            if period.has_data { chart.rate(led, period.even_share) } else { Level::NoData };
        match intervals.last_mut() {
            Some(last) if last.led == led && last.level == level => {
                last.window.end = period.window.end;
            }
            _ => intervals.push(Interval { window: period.window, level, led }),
        }
    }
    intervals
}
