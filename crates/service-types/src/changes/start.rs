//! The times before which changes are listed: the start of the impact, and that of an older fault.

use super::{Event, Windows};
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::length::format_gap;
use serde::{Deserialize, Serialize};

const HOUR_SECS: i64 = 3_600;
/// The history is read at steps of some minutes.
const EPISODE_ERROR_SECS: i64 = 600;
/// A climb takes hours to leave the noise.
const CLIMB_ERROR_SECS: i64 = 3 * HOUR_SECS;
/// As in a first look: the first minutes of an episode show its cause best.
const EPISODE_SCAN_SECS: i64 = 600;
/// A fault begins before its symptom shows, so a baseline ends at least this long before it.
const MIN_GAP_SECS: i64 = 120;
/// An onset from a chart may be off by one usual scrape interval and part of a step.
const SAME_TIME_SECS: i64 = 20;

/// It is stored with the leads of a first look, so its JSON must stay readable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Start {
    pub kind: StartKind,
    pub at: Micros,
}

/// What began at a [`Start`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StartKind {
    FirstEpisode,
    /// A slow rise or fall towards the threshold.
    Climb,
    /// The episode that was scanned, which is not the first.
    LaterEpisode,
    Impact,
    /// The failure that a scan found, where no onset is recorded.
    Failure,
    /// The scanned window, where neither an onset nor a failure is known.
    Window,
}

impl StartKind {
    /// The words that follow "before".
    pub fn name(self) -> &'static str {
        match self {
            Self::FirstEpisode => "the first episode",
            Self::Climb => "the trend",
            Self::LaterEpisode => "this episode",
            Self::Impact => "impact",
            Self::Failure => "the failure",
            Self::Window => "the incident window",
        }
    }

    /// Whether it is where a fault that recurs or creeps began.
    pub fn is_origin(self) -> bool {
        matches!(self, Self::FirstEpisode | Self::Climb)
    }
}

impl Start {
    pub fn new(kind: StartKind, at: Micros) -> Self {
        Self { kind, at }
    }

    /// Where the incident's fault began. `None` with a single episode and no climb.
    pub fn find_origin(state: &State) -> Option<Self> {
        let first = state.list_lanes().find_recurrence().map(|recurrence| recurrence.since);
        let drift = state.find_lookback().and_then(|lookback| lookback.drift_began);
        let climb = drift.map(|at| Self::new(StartKind::Climb, at));
        let episode = first.map(|at| Self::new(StartKind::FirstEpisode, at));
        climb.into_iter().chain(episode).min_by_key(|start| start.at)
    }

    /// How far an estimated origin may be from the true one.
    pub fn error_secs(self) -> i64 {
        if self.kind == StartKind::Climb { CLIMB_ERROR_SECS } else { EPISODE_ERROR_SECS }
    }

    /// Whether a scan of this window shows the start.
    pub fn is_scanned_in(self, window: Window) -> bool {
        (window.start.plus_secs(-MIN_GAP_SECS)..=window.end).contains(&self.at)
    }

    /// The windows that compare an origin with the time before the fault. `None` if the history has no
    /// healthy period.
    pub fn choose_windows(self, state: &State) -> Option<Windows> {
        // Minutes show nothing of a climb, and every source allows an hour.
        let secs = if self.kind == StartKind::Climb { HOUR_SECS } else { EPISODE_SCAN_SECS };
        let start = Micros::from_secs(self.at.secs());
        let mut end = start.plus_secs(-MIN_GAP_SECS);
        if let Some(lookback) = state.find_lookback().filter(|found| found.find_start().is_some()) {
            end = end.min(lookback.healthy?.end);
        }
        Some(Windows {
            baseline: Window { start: end.plus_secs(-secs), end },
            incident: Window { start, end: start.plus_secs(secs) },
        })
    }

    /// How long before this start the change came. `None` if the times are too close to tell which
    /// was first, or if the change follows an estimate that may be too early.
    pub fn format_lead(self, change: &Event) -> Option<String> {
        let secs = self.at.secs() - change.at.secs();
        let rounded = if secs < 2 * HOUR_SECS {
            secs
        } else {
            (secs + HOUR_SECS / 2) / HOUR_SECS * HOUR_SECS
        };
        (secs > SAME_TIME_SECS).then(|| format_gap(rounded))
    }

    /// Such as `6 min before the first episode`.
    pub fn describe(self, change: &Event) -> String {
        match self.format_lead(change) {
            Some(lead) => format!("{lead} before {}", self.kind.name()),
            None => format!("near the start of {}", self.kind.name()),
        }
    }
}
