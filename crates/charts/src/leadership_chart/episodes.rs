//! Finds when a broker was missing, over its share or blocked, and when leadership was even.

use super::levels::Level;
use super::share::{Reporting, is_same_total};
use super::{LeadershipBroker, LeadershipChart};
use evidence::time::{Micros, Window};
use std::collections::BTreeSet;

/// Prometheus treats a sample as current for this long.
const MAX_BRIDGED_SECS: i64 = 300;

/// A time in which no count changed.
struct Period {
    window: Window,
    reporting: Reporting,
    share: Option<f64>,
}

/// A time in which something held without a known break.
#[derive(Clone, Copy)]
pub(super) struct Episode {
    pub window: Window,
    /// Whether it is known not to have held earlier.
    pub is_start_seen: bool,
    /// Whether it is known not to have held later.
    pub is_end_seen: bool,
    /// Whether it lasts to the end of the data.
    pub is_ongoing: bool,
}

impl Episode {
    pub fn covers(self, time: Micros) -> bool {
        let bridged_secs = if self.is_ongoing { MAX_BRIDGED_SECS } else { 0 };
        (self.window.start..self.window.end.plus_secs(bridged_secs)).contains(&time)
    }
}

/// The most that a broker led in an episode.
#[derive(Clone, Copy)]
pub(super) struct Peak {
    pub led: u64,
    pub ratio: f64,
}

/// What the other brokers led before some went missing, and afterwards.
#[derive(Clone, Copy)]
pub(super) struct Rise {
    pub before: u64,
    pub after: u64,
}

pub(super) struct History<'a> {
    chart: &'a LeadershipChart,
    /// In time order, and without gaps.
    periods: Vec<Period>,
}

impl<'a> History<'a> {
    pub fn of(chart: &'a LeadershipChart) -> Self {
        if chart.window.is_none() {
            return Self::empty(chart);
        }
        let spans = chart.brokers.iter().flat_map(|broker| &broker.spans);
        let times: BTreeSet<Micros> = spans.flat_map(|span| [span.start, span.end]).collect();
        let periods = times.iter().zip(times.iter().skip(1)).map(|(&start, &end)| Period {
            window: Window { start, end },
            reporting: Reporting::of(chart.brokers.iter().map(|one| one.find_led(start))),
            share: chart.even_share_at(start),
        });
        Self { chart, periods: periods.collect() }
    }

    /// A history in which nothing is known to have happened.
    pub fn empty(chart: &'a LeadershipChart) -> Self {
        Self { chart, periods: Vec::new() }
    }

    /// Whether a count or a stall changes after `time`.
    pub(crate) fn changes_after(&self, time: Micros) -> bool {
        let mut stalls = self.chart.brokers.iter().flat_map(|broker| self.list_stalls(broker));
        self.periods.last().is_some_and(|last| last.window.start > time)
            || stalls.any(|stall| {
                stall.window.start > time || stall.is_end_seen && stall.window.end > time
            })
    }

    pub(crate) fn list_absences(&self, broker: &LeadershipBroker) -> Vec<Episode> {
        self.list_episodes(|period| {
            (period.reporting.brokers > 0).then(|| broker.find_led(period.window.start).is_none())
        })
    }

    pub(crate) fn list_excesses(&self, broker: &LeadershipBroker) -> Vec<Episode> {
        self.list_episodes(|period| {
            let led = broker.find_led(period.window.start)?;
            Some(Level::of(Some(led), Some(period.share?)) == Level::Over)
        })
    }

    pub(crate) fn list_stalls(&self, broker: &LeadershipBroker) -> Vec<Episode> {
        let Some((first, last)) = self.periods.first().zip(self.periods.last()) else {
            return Vec::new();
        };
        let to_episode = |window: &Window| Episode {
            window: *window,
            is_start_seen: window.start > first.window.start,
            is_end_seen: window.end < last.window.end,
            is_ongoing: window.end >= last.window.end,
        };
        broker.blocked.iter().map(to_episode).collect()
    }

    pub(crate) fn list_even(&self) -> Vec<Episode> {
        self.list_episodes(|period| {
            let Some(share) = period.share else {
                return (period.window.secs() > MAX_BRIDGED_SECS).then_some(false);
            };
            let brokers = self.chart.brokers.iter();
            let counts: Option<Vec<u64>> =
                brokers.map(|broker| broker.find_led(period.window.start)).collect();
            Some(counts.is_some_and(|counts| is_even(&counts, share)))
        })
    }

    pub fn find_peak(&self, broker: &LeadershipBroker, window: Window) -> Option<Peak> {
        let peaks = self.select(window).iter().filter_map(|period| {
            let led = broker.find_led(period.window.start)?;
            Some((Peak { led, ratio: led as f64 / period.share? }, period.window.secs()))
        });
        // The share changes when a broker leaves or returns, so the ratio is the one that held longest.
        peaks.max_by_key(|(peak, secs)| (peak.led, *secs)).map(|(peak, _)| peak)
    }

    /// The rise of the others during a broker's absence. `None` unless they took its partitions
    /// over, which tells a dead broker from failed scrapes.
    pub(crate) fn find_takeover(&self, absence: Window) -> Option<Rise> {
        let during =
            self.select(absence).iter().rfind(|period| period.share.is_some())?.window.start;
        self.measure_rise(absence.start, |broker| broker.find_led(during))
    }

    /// Compares the brokers that have a `count` with what they led just before `start`. `None` unless
    /// they lead more.
    pub fn measure_rise(
        &self,
        start: Micros,
        count: impl Fn(&LeadershipBroker) -> Option<u64>,
    ) -> Option<Rise> {
        let others: Vec<&LeadershipBroker> =
            self.chart.brokers.iter().filter(|broker| count(broker).is_some()).collect();
        let after = Reporting::of(others.iter().map(|broker| count(broker))).led;
        // Scrapes around a crash are often incomplete, or have some of the new counts already.
        let earlier = self.periods.iter().rev().filter(|period| period.window.end <= start);
        let before = earlier.filter(|period| is_same_total(period.reporting.led, after)).find_map(
            |period| {
                others
                    .iter()
                    .map(|broker| broker.find_led(period.window.start))
                    .sum::<Option<u64>>()
            },
        )?;
        (after > before).then_some(Rise { before, after })
    }

    fn select(&self, window: Window) -> &[Period] {
        let first = self.periods.partition_point(|period| period.window.end <= window.start);
        let end = self.periods.partition_point(|period| period.window.start < window.end);
        self.periods.get(first..end).unwrap_or_default()
    }

    /// `holds` gives `None` where the samples do not tell, which neither starts nor ends an episode.
    fn list_episodes(&self, holds: impl Fn(&Period) -> Option<bool>) -> Vec<Episode> {
        let data_end = self.periods.last().map(|last| last.window.end);
        let mut episodes: Vec<Episode> = Vec::new();
        let mut is_start_seen = false;
        for period in &self.periods {
            let (window, is_ongoing) = (period.window, Some(period.window.end) == data_end);
            match (holds(period), episodes.last_mut().filter(|last| !last.is_end_seen)) {
                (None, _) => {}
                (Some(true), Some(open)) => {
                    (open.window.end, open.is_ongoing) = (window.end, is_ongoing);
                }
                (Some(true), None) => {
                    episodes.push(Episode {
                        window,
                        is_start_seen,
                        is_end_seen: false,
                        is_ongoing,
                    });
                }
                (Some(false), Some(open)) => (open.is_end_seen, is_start_seen) = (true, true),
                (Some(false), None) => is_start_seen = true,
            }
        }
        episodes
    }
}

/// Whether there are several counts, and all are near the even share.
pub(super) fn is_even(counts: &[u64], share: f64) -> bool {
    counts.len() > 1 && counts.iter().all(|led| Level::of(Some(*led), Some(share)) == Level::Even)
}
