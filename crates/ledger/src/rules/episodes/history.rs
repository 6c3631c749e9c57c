//! What has been read of one rule. It holds times and numbers, but no text.

use super::{AlertState, Doubt, KafkaHistory};
use crate::id::TimelineEntryId;
use crate::rules::assessment::ESTIMATE_ERROR_SECS;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Shorter pauses are the noise of few requests.
const INTERMITTENT_SECS: i64 = 60;
/// A change usually takes up to this long to show.
const EFFECT_SECS: i64 = 60;

/// A period in which a rule held. It ends only when both its alert and its metric show that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Episode {
    /// When the metric began to fail, which can be before the rule noticed.
    pub began: Micros,
    /// When the metric stopped failing. A rule with a range goes on holding after that.
    pub stopped: Option<Micros>,
    /// When the rule stopped holding. It is set only once further data has confirmed that.
    pub cleared: Option<Micros>,
    /// When the alert itself ended, even if the metric went on failing. See [`Self::find_alert_end`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alert_ended: Option<Micros>,
    /// Whether a person has ended it, because its metric did not show the recovery.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_confirmed: bool,
    /// Whether it lasted beyond its metric's recovery, until a fault of Kafka ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_prolonged: bool,
    /// The longest pause of a fault that comes in bursts, or else 0.
    pub pause_secs: i64,
    /// The step at which its end was read, and so how exact that is.
    pub step_secs: i64,
}

impl Episode {
    pub fn new(began: Micros, cleared: Option<Micros>) -> Self {
        Self { began, stopped: cleared, cleared, ..Self::default() }
    }

    pub fn includes(&self, at: Micros) -> bool {
        self.began <= at && self.lasts_until(at)
    }

    pub fn lasts_until(&self, at: Micros) -> bool {
        self.cleared.is_none_or(|cleared| at <= cleared)
    }

    /// When the metric stopped failing, provided that the rule has cleared since.
    pub fn find_recovery(&self) -> Option<Micros> {
        self.cleared.and(self.stopped)
    }

    /// When the alert ended. Notifications and some stored episodes give only [`Self::cleared`].
    pub fn find_alert_end(&self) -> Option<Micros> {
        self.alert_ended.or(self.cleared)
    }

    /// Whether the alert has ended, and the metric has not shown a recovery.
    pub fn awaits_metric(&self) -> bool {
        self.alert_ended.is_some() && self.cleared.is_none()
    }

    /// Ends it at the time that a person has given for the recovery.
    pub(super) fn confirm(&mut self, at: Micros) {
        self.stopped = Some(at);
        self.cleared = self.alert_ended.max(Some(at));
        self.is_confirmed = true;
    }

    /// The part of `range` in which the metric failed, if there is one.
    pub fn clip_to(&self, range: Window) -> Option<Window> {
        let end = self.stopped.or(self.cleared).unwrap_or(range.end);
        Window::new(self.began.max(range.start), end.min(range.end))
    }

    pub fn is_intermittent(&self) -> bool {
        self.pause_secs >= INTERMITTENT_SECS
    }

    /// How long after `stopped` the fault may really have ended. Its last burst can come a whole pause
    /// before its fix.
    pub(crate) fn measure_uncertainty(&self) -> i64 {
        self.step_secs.max(ESTIMATE_ERROR_SECS) + self.pause_secs
    }

    /// The latest stop that follows the action at `done`, rather than whatever happened at `next`.
    pub fn find_reach(&self, done: Micros, next: Micros) -> Micros {
        let nearer_secs = EFFECT_SECS.min((next.secs() - done.secs()) / 2);
        next.plus_secs(-self.measure_uncertainty()).max(done.plus_secs(nearer_secs))
    }

    /// Makes one episode of those that overlap, and sorts them from the oldest.
    pub(super) fn join(mut episodes: Vec<Self>) -> Vec<Self> {
        let find_later = |one: Option<Micros>, other: Option<Micros>| Some(one?.max(other?));
        episodes.sort_by_key(|episode| episode.began);
        episodes.dedup_by(|next, joined| {
            let overlaps = joined.lasts_until(next.began);
            if overlaps {
                joined.alert_ended = find_later(joined.find_alert_end(), next.find_alert_end());
                joined.is_confirmed |= next.is_confirmed;
                joined.is_prolonged |= next.is_prolonged;
                joined.stopped = find_later(joined.stopped, next.stopped);
                joined.cleared = find_later(joined.cleared, next.cleared);
                joined.pause_secs = joined.pause_secs.max(next.pause_secs);
            }
            overlaps
        });
        episodes
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RuleStatus {
    Firing,
    /// The rule's condition holds, but not yet for the length of its `for`.
    Pending,
    /// The rule has stopped holding too recently for its episode to end.
    Clearing,
    Clear,
    /// The alert has cleared, and its metric does not show a recovery. A [`Doubt`] says why.
    Unconfirmed,
    /// A series that the rule reads has ended, or one of its targets is down.
    NoData,
    /// So much traffic has gone that a lack of failures proves nothing.
    LostTraffic,
    #[default]
    NotRead,
    /// A level is known only from one result, which says nothing about the time since.
    ResultEnded,
}

impl RuleStatus {
    /// Whether the rule shows neither a failure nor a recovery.
    pub fn is_unknown(self) -> bool {
        !matches!(self, Self::Firing | Self::Pending | Self::Clearing | Self::Clear)
    }

    /// The words that follow the name of a rule in a sentence.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Firing => "still fires",
            Self::Pending => "is pending",
            Self::Clearing => "is clearing",
            Self::Clear => "has cleared",
            Self::Unconfirmed => "has cleared, but its metric has not recovered",
            Self::NoData => "is unknown, because its data is missing",
            Self::LostTraffic => "is unknown, because most of its traffic has gone",
            Self::NotRead => "is unknown, because it could not be read",
            Self::ResultEnded => "is unknown after the end of its chart",
        }
    }
}

/// The history of each rule.
pub type Histories = BTreeMap<TimelineEntryId, History>;

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct History {
    /// The last step that was read. `None` before the first reading.
    pub through: Option<Micros>,
    pub status: RuleStatus,
    pub alert_state: AlertState,
    /// Set while the status is [`RuleStatus::Unconfirmed`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
    /// Whether the rule is of a kind whose clearing never proves a recovery.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub needs_confirmation: bool,
    /// Oldest first.
    pub episodes: Vec<Episode>,
    /// The level of the rule's metric before the incident.
    pub normal: Option<f64>,
    pub progress: Progress,
    /// It concerns all the rules of the incident, and is kept with the first.
    #[serde(skip_serializing_if = "KafkaHistory::is_empty")]
    pub kafka: KafkaHistory,
}

/// What the next reading needs in order to carry on from [`History::through`]. Times are in seconds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Progress {
    /// The latest unbroken run of steps at which the rule held.
    pub held_from: Option<i64>,
    pub held_until: Option<i64>,
    /// When the failure behind that run began.
    pub onset: i64,
    /// The latest unbroken run of steps at which the newest samples were failing.
    pub failing_from: Option<i64>,
    pub failing_until: Option<i64>,
    /// The pauses between the recent runs of failing samples.
    pub pause_count: u32,
    pub longest_pause_secs: i64,
    /// The latest unbroken run of steps at which data or traffic was missing.
    pub unknown_from: Option<i64>,
    pub unknown_until: Option<i64>,
    /// The time between two scrapes of the slowest input.
    pub interval_secs: i64,
    /// The requests per second while the last episode was failing.
    pub traffic: f64,
    /// The requests per second when it began.
    pub first_traffic: f64,
    /// The positions of the rule's inputs whose series exist only during a fault.
    pub transient_inputs: Vec<usize>,
    /// Whether the source has recorded the alert of the last episode.
    pub has_alerts: bool,
    /// The last step at which the alert was firing or pending.
    pub alerting_until: Option<i64>,
    /// The last step at which the charted comparison held.
    pub beyond_until: Option<i64>,
    /// Whether that comparison often held before the fault too, while a guard kept the rule clear.
    pub is_comparison_usual: bool,
    /// The last step at which a metric within its limit would have been no recovery.
    pub unmoved_until: Option<i64>,
    /// How long the rule's condition could hold in healthy times, if it often did.
    pub usual_hold_secs: i64,
    /// For a rule whose `for` is unknown, how long its first alert took to fire.
    pub first_hold_secs: i64,
    /// Whether the rule's metric mostly had a value before the fault.
    pub is_level_usual: bool,
    /// For a rule with a reference, such as the wanted replicas: its level before the fault if it never
    /// moved, and its highest during the fault.
    pub steady_reference: Option<f64>,
    pub highest_reference: Option<f64>,
    /// These three belong to the stored form, and nothing sets them.
    pub normal_level: Option<f64>,
    pub failing_level: Option<f64>,
    pub failing_steps: u32,
    /// How late the rule's samples have reached the store.
    pub delay_secs: i64,
    /// The readings that have failed since the last one that did not.
    pub failure_count: u32,
}

impl History {
    /// The rule is unknown until the next reading, which asks the source for less at once.
    pub fn note_failed_reading(&mut self) {
        self.status = RuleStatus::NotRead;
        self.progress.failure_count = self.progress.failure_count.saturating_add(1);
    }
}
