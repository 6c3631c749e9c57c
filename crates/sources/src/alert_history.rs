//! When a source's alerts fired in the last two weeks, from its `ALERTS` series.
//!
//! Each server keeps one history per source for all users. Asking for it never waits: `reader` fills
//! it in the background, newest first, and later adds only what is new. A rule with too many alerts
//! is kept as one rough summary, of which `refine` makes a chosen firing exact. `outages` joins the
//! firings that only an outage of the source has divided.

mod outages;
mod queries;
mod reader;
mod refine;

pub use refine::ExactAlert;

use crate::{Initiator, Sources};
use evidence::reading::Reason;
use evidence::time::{Micros, Window, join_episodes};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The label that names an alert's rule.
pub const RULE_LABEL: &str = "alertname";
/// Prometheus keeps 15 days unless it is configured otherwise.
const HISTORY_SECS: i64 = 14 * 86_400;
/// An older history is read again in full. So what is new always fits in the hour that every source allows.
const MAX_AGE_SECS: i64 = 3_000;
/// A rule with more alerts than this becomes a summary.
const MAX_ALERTS_PER_RULE: usize = 1_000;
/// Prometheus's default, for an alert whose samples do not show its evaluation interval.
const USUAL_INTERVAL_US: i64 = 60_000_000;

pub type AlertLabels = BTreeMap<String, String>;

#[derive(Clone, Debug, Default)]
pub struct AlertHistory {
    /// The time that has been read so far.
    pub covered: Window,
    pub alerts: BTreeMap<AlertLabels, AlertTrack>,
    /// How many targets the source has by place, namespace and service. `None` until it has said so.
    pub targets: Option<BTreeMap<AlertLabels, usize>>,
    pub is_reading: bool,
    /// Whether the reading ran out of time or memory, and so will not reach further back.
    pub is_cut: bool,
    /// Whether more rules fired than one query lists.
    pub lacks_rules: bool,
    /// Why the source called one of its responses incomplete.
    pub partial: Option<String>,
    /// What ended the latest reading.
    pub failure: Option<Reason>,
    begun: Micros,
    pauses: Vec<outages::Pause>,
}

/// The firings of one alert, or of all alerts of a rule.
#[derive(Clone, Debug, Default)]
pub struct AlertTrack {
    /// From the first to the last evaluation of each, oldest first.
    pub firings: Vec<Window>,
    /// The time between two evaluations, if the samples show it.
    pub interval_us: Option<i64>,
    /// Whether the last firing goes on at the end of the history.
    pub is_firing: bool,
    /// Whether it stands for the whole rule. Its times may then be off by [`Self::ROUGH_SECS`].
    pub is_summary: bool,
}

impl AlertTrack {
    /// The step of a summary. It gives 288 points per rule and day.
    pub const ROUGH_SECS: u32 = 300;

    /// One evaluation that is missing does not end a firing, but two do. An episode needs a longer
    /// pause, but each time that the alert resolved and fired again must count as a firing.
    fn find_min_pause_us(&self) -> i64 {
        let interval_us = self.interval_us.filter(|_| !self.is_summary);
        interval_us.unwrap_or(USUAL_INTERVAL_US) * 5 / 2
    }

    /// Call [`Self::join_firings`] afterwards.
    fn absorb(&mut self, other: Self) {
        self.firings.extend(other.firings);
        self.interval_us = self.interval_us.into_iter().chain(other.interval_us).min();
        self.is_firing |= other.is_firing;
        self.is_summary |= other.is_summary;
    }

    fn join_firings(&mut self) {
        let min_pause_us = self.find_min_pause_us();
        self.firings = join_episodes(std::mem::take(&mut self.firings), min_pause_us, |_| false);
        self.firings.shrink_to_fit();
    }
}

impl AlertHistory {
    fn new(now: Micros) -> Self {
        Self { covered: Window { start: now, end: now }, begun: now, ..Self::default() }
    }

    /// Whether it reaches back two weeks.
    pub fn is_complete(&self) -> bool {
        self.covered.start <= self.find_goal()
    }

    fn find_goal(&self) -> Micros {
        self.begun.plus_secs(-HISTORY_SECS)
    }

    /// A rule that is a summary at any time becomes one throughout. Otherwise an alert would seem
    /// to begin wherever the way of reading it changes.
    fn add(&mut self, found: Vec<(AlertLabels, AlertTrack)>) {
        for (labels, track) in found {
            self.alerts.entry(labels).or_default().absorb(track);
        }
        let mut counts = BTreeMap::<String, usize>::new();
        for (labels, track) in &self.alerts {
            let count = if track.is_summary { MAX_ALERTS_PER_RULE + 1 } else { 1 };
            *counts.entry(name_rule(labels).to_owned()).or_default() += count;
        }
        for (mut labels, mut track) in std::mem::take(&mut self.alerts) {
            if counts.get(name_rule(&labels)).is_some_and(|count| *count > MAX_ALERTS_PER_RULE) {
                labels.retain(|name, _| name == RULE_LABEL);
                track.is_summary = true;
            }
            self.alerts.entry(labels).or_default().absorb(track);
        }
        self.alerts.values_mut().for_each(AlertTrack::join_firings);
    }

    /// Roughly, as the allocator's share is not counted.
    fn measure_bytes(&self) -> usize {
        let measure = |(labels, track): (&AlertLabels, &AlertTrack)| {
            let texts: usize = labels.iter().map(|(name, value)| name.len() + value.len()).sum();
            texts + labels.len() * size_of::<[String; 2]>() + size_of_val(track.firings.as_slice())
        };
        self.alerts.iter().map(measure).sum()
    }
}

/// The name of the alert's rule.
pub fn name_rule(labels: &AlertLabels) -> &str {
    labels.get(RULE_LABEL).map_or("", String::as_str)
}

#[derive(Default)]
pub(crate) struct HistoryCache(Mutex<Cached>);

#[derive(Default)]
struct Cached {
    history: Arc<AlertHistory>,
    published: Option<Instant>,
}

impl HistoryCache {
    fn lock(&self) -> MutexGuard<'_, Cached> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn publish(&self, history: AlertHistory) {
        *self.lock() = Cached { history: Arc::new(history), published: Some(Instant::now()) };
    }
}

impl Sources {
    /// What is known of the source's alerts so far. Starts a reading unless one is running or has
    /// ended within `reuse_time`. `None` unless the source is live and answers PromQL.
    pub fn read_alert_history(
        &self,
        source: &str,
        reuse_time: Duration,
    ) -> Option<Arc<AlertHistory>> {
        let target = self.find(source)?;
        if !target.descriptor().has_metrics() || target.is_recording() {
            return None;
        }
        let mut cached = target.alert_history.lock();
        let is_recent = cached.published.is_some_and(|at| at.elapsed() < reuse_time);
        if !cached.history.is_reading && !is_recent {
            let now = self.0.clock.now();
            let begun = cached.history.begun;
            let mut history = if (begun..begun.plus_secs(MAX_AGE_SECS)).contains(&now) {
                AlertHistory::clone(&cached.history)
            } else {
                AlertHistory::new(now)
            };
            (history.is_reading, history.failure) = (true, None);
            cached.history = Arc::new(history.clone());
            let (sources, name) = (self.clone(), source.to_owned());
            tokio::spawn(async move {
                if let Some(target) = sources.find(&name) {
                    let read = Initiator::Inquest.scope(reader::read(target, history, now));
                    sources.0.stopping.run_until_cancelled(read).await;
                }
            });
        }
        Some(Arc::clone(&cached.history))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn label(pod: usize) -> AlertLabels {
        [(RULE_LABEL.to_owned(), "Down".to_owned()), ("pod".to_owned(), pod.to_string())].into()
    }

    fn span(start: i64, end: i64) -> Window {
        Window { start: Micros::from_secs(start), end: Micros::from_secs(end) }
    }

    fn track(start: i64, end: i64) -> AlertTrack {
        let firings = vec![span(start, end)];
        AlertTrack { firings, interval_us: Some(10_000_000), ..AlertTrack::default() }
    }

    #[test]
    fn a_firing_continues_across_pieces_and_one_missing_evaluation() {
        let mut history = AlertHistory::default();
        for (start, end) in [(230, 300), (120, 200), (0, 100), (50, 100)] {
            history.add(vec![(label(1), track(start, end))]);
        }
        assert_eq!(history.alerts[&label(1)].firings, [span(0, 200), span(230, 300)]);
    }

    #[test]
    fn a_rule_with_too_many_alerts_is_one_summary_at_all_times() {
        let mut history = AlertHistory::default();
        history.add((0..=MAX_ALERTS_PER_RULE).map(|pod| (label(pod), track(900, 990))).collect());
        history.add(vec![(label(7), track(0, 60))]);
        let (labels, summary) = history.alerts.pop_first().unwrap();
        assert!(history.alerts.is_empty() && summary.is_summary);
        assert_eq!(labels.keys().collect::<Vec<_>>(), [RULE_LABEL]);
        assert_eq!(summary.firings, [span(0, 60), span(900, 990)]);
    }
}
