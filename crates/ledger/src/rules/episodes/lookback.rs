//! What the first look found in the two weeks before the incident's alert. It holds no text.

use super::Episode;
use crate::id::EvidenceId;
use crate::model::event::Event;
use crate::model::state::State;
use crate::subjects::alert::AlertEvent;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};

/// A shorter history without a healthy period says more about its length than about the fault.
const MIN_TELLING_SECS: i64 = 3_600;

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Lookback {
    /// The time that was read, as far as the source had data. `None` if nothing could be read.
    pub window: Option<Window>,
    pub shortfall: Option<Shortfall>,
    /// The run that shows when the rule held.
    pub firings: Option<EvidenceId>,
    /// The run that has the rule's metric, as one series with the worst value of each step.
    pub chart: Option<EvidenceId>,
    /// The episodes that had ended before the alert's own began, oldest first.
    pub episodes: Vec<Episode>,
    /// Since when the metric has been drifting towards the alert, if that is long before the onset.
    pub drift_began: Option<Micros>,
    /// A time before the first episode and the drift. `None` if no healthy period was found, in which
    /// case the fault may be older than the window.
    pub healthy: Option<Window>,
    /// The metric's level at that time.
    pub normal: Option<f64>,
}

/// Why a [`Lookback`] covers less than two weeks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Shortfall {
    NoOlderData,
    SourceLimit,
    SlowSource,
    FailedQuery,
    /// Only the newest episodes fit in the record.
    TooManyEpisodes,
}

impl Shortfall {
    /// The words that follow "because".
    pub fn describe(self) -> &'static str {
        match self {
            Self::NoOlderData => "the source has no older data",
            Self::SourceLimit => "the source allows no larger query",
            Self::SlowSource => "the source is too slow for more",
            Self::FailedQuery => "a longer query failed",
            Self::TooManyEpisodes => "there are too many episodes to list more",
        }
    }
}

impl Lookback {
    /// When the fault first showed, if that was before the alert's own episode.
    pub fn find_start(&self) -> Option<Micros> {
        self.episodes.first().map(|first| first.began).into_iter().chain(self.drift_began).min()
    }

    /// Whether the fault is older than the onset, so that only [`Self::normal`] can say what is normal.
    pub fn decides_normal(&self) -> bool {
        self.find_start().is_some() || self.is_failing_throughout()
    }

    /// Whether a time before the alert lies in the drift or in an earlier episode.
    pub fn has_fault_in(&self, time: Window) -> bool {
        // An episode can have ended up to a step before its recorded end.
        let overlaps = |episode: &Episode| {
            episode.began < time.end && episode.lasts_until(time.start.plus_secs(episode.step_secs))
        };
        self.drift_began.is_some_and(|began| began < time.end)
            || self.episodes.iter().any(overlaps)
            || self.is_failing_throughout()
    }

    pub(super) fn is_failing_throughout(&self) -> bool {
        let is_telling = self.window.is_some_and(|window| window.secs() >= MIN_TELLING_SECS);
        is_telling && self.healthy.is_none() && self.episodes.is_empty()
    }

    pub fn to_event(&self) -> Event {
        AlertEvent::LookedBack { lookback: Some(Box::new(self.clone())) }.into()
    }
}

impl State {
    /// `None` once one of its runs is retracted.
    pub fn find_lookback(&self) -> Option<Lookback> {
        let lookback = &self.alerts.lookback.as_ref()?.value;
        let mut runs = lookback.chart.into_iter().chain(lookback.firings);
        runs.all(|id| !self.is_retracted(id)).then(|| lookback.clone())
    }
}
