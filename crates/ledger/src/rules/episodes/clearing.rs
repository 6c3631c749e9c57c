//! Keeps what an alert did apart from what its metric did.
//!
//! An alert also clears when a guard in its rule applies, when its baseline adapts to the fault, or
//! when its data ends. Its episode then stays open until the metric agrees, or a person confirms the
//! recovery with an entry on the timeline.

use super::{Episode, History, Lane, Lanes, RuleStatus};
use crate::model::event::{EntryType, Milestone};
use crate::model::state::{State, TimelineEntry};
use crate::rules::alert::Span;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// A notification and a reading date the same end of an alert up to two usual evaluations apart.
const SAME_END_SECS: i64 = 120;

/// What an alert itself did, whatever its metric shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AlertState {
    Firing,
    Pending,
    Cleared,
    #[default]
    Unknown,
}

/// Why an alert that has cleared shows no recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Doubt {
    /// The charted comparison still holds, so a guard or an edit of the rule has cleared the alert.
    StillFailing,
    /// The limit has moved, and the metric has not. Only some stored histories have it.
    Unchanged,
    DataMissing,
    TrafficFell,
    /// The rule can also clear while its fault goes on, as a forecast or a comparison with the past does.
    Unproven,
    /// The series of the failing state has ended, and the state from before the fault is not back.
    OtherState,
    /// These five are faults of Kafka that began during the incident, and go on.
    PartitionsOffline,
    NoController,
    BrokerMissing,
    DirectoryOffline,
    BrokerFenced,
    /// The cluster could not be checked for those faults.
    KafkaNotRead,
    /// One of them outlasted the alert, and has ended since. Only a verdict has it.
    KafkaFailedLonger,
}

impl Doubt {
    /// A clause that can follow "Alert cleared, but".
    pub fn describe(self) -> &'static str {
        match self {
            Self::StillFailing => "the metric is still beyond its limit",
            Self::Unchanged => "the metric shows no recovery",
            Self::DataMissing => "the metric's data is missing",
            Self::TrafficFell => "most of the traffic has gone",
            Self::Unproven => "its rule can clear while the fault goes on",
            Self::OtherState => "the state from before the fault is not back",
            Self::PartitionsOffline => "Kafka has offline partitions",
            Self::NoController => "Kafka has no active controller",
            Self::BrokerMissing => "a Kafka broker is missing",
            Self::DirectoryOffline => "a Kafka log directory is offline",
            Self::BrokerFenced => "a Kafka broker is fenced",
            Self::KafkaNotRead => "Kafka's state could not be read",
            Self::KafkaFailedLonger => "Kafka still had a fault",
        }
    }

    /// Whether it comes from the cluster, and not from the alert's own metric.
    pub fn is_about_kafka(self) -> bool {
        !matches!(
            self,
            Self::StillFailing
                | Self::Unchanged
                | Self::DataMissing
                | Self::TrafficFell
                | Self::Unproven
                | Self::OtherState
        )
    }
}

/// An incident whose alerts have all cleared, without a recovery of their metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unconfirmed {
    /// When the last alert ended.
    pub cleared: Micros,
    pub doubt: Doubt,
}

impl Lanes {
    pub fn find_unconfirmed(&self) -> Option<Unconfirmed> {
        let open = || self.rules.iter().filter(|lane| lane.is_open());
        let have_cleared = open().all(|lane| lane.alert_state == AlertState::Cleared);
        let doubt = open().find_map(|lane| lane.doubt)?;
        let cleared = self.list_counted().filter_map(Lane::find_alert_end).max()?;
        (have_cleared && !self.has_unknown_alerts).then_some(Unconfirmed { cleared, doubt })
    }
}

impl Lane {
    /// When the alert of its last episode ended.
    pub fn find_alert_end(&self) -> Option<Micros> {
        self.episodes.last()?.find_alert_end()
    }
}

impl History {
    /// Some stored histories have only their status.
    pub(super) fn find_alert_state(&self) -> AlertState {
        let has_ended = self.episodes.last().is_some_and(|last| last.alert_ended.is_some());
        match (self.status, self.alert_state) {
            (RuleStatus::NotRead, _) | (_, AlertState::Unknown) if has_ended => AlertState::Cleared,
            (RuleStatus::NotRead, _) => AlertState::Unknown,
            (RuleStatus::Firing, AlertState::Unknown) => AlertState::Firing,
            (RuleStatus::Pending, AlertState::Unknown) => AlertState::Pending,
            (RuleStatus::Clearing | RuleStatus::Clear, AlertState::Unknown) => AlertState::Cleared,
            (_, state) => state,
        }
    }

    pub(super) fn find_doubt(&self) -> Option<Doubt> {
        self.episodes.last().filter(|last| last.awaits_metric())?;
        match self.status {
            RuleStatus::Unconfirmed => self.doubt,
            RuleStatus::NoData => Some(Doubt::DataMissing),
            RuleStatus::LostTraffic => Some(Doubt::TrafficFell),
            _ => None,
        }
    }

    /// Gives each alert's end the time of its notification, so that every screen shows one time. If the
    /// source cannot tell whether the alert still fires, the notification decides that too.
    pub(super) fn take_notified_ends(&mut self, spans: &[Span<'_>]) {
        let mut ends: Vec<_> = spans.iter().filter_map(|span| span.end).collect();
        ends.sort_unstable();
        align_ends(&mut self.episodes, &ends);
        let is_told = self.status == RuleStatus::NoData
            && self.alert_state == AlertState::Unknown
            && spans.iter().all(|span| span.end.is_some());
        if let Some(open) = self.episodes.last_mut().filter(|last| last.cleared.is_none()) {
            let notified = ends.last().copied().filter(|end| is_told && *end > open.began);
            open.alert_ended = open.alert_ended.or(notified);
        }
    }
}

impl State {
    /// Ends the episodes whose recovery a person has confirmed. An unconfirmed one whose alert fired
    /// again becomes one with the next. Returns whether the last episode was confirmed.
    pub(super) fn apply_confirmations(&self, history: &mut History) -> bool {
        if !history.episodes.iter().any(Episode::awaits_metric) {
            return false;
        }
        let entries: Vec<_> = self.list_confirmations().collect();
        let (mut is_confirmed, mut unbroken_since) = (false, None);
        let mut read = std::mem::take(&mut history.episodes).into_iter().peekable();
        while let Some(mut episode) = read.next() {
            episode.began = unbroken_since.take().unwrap_or(episode.began);
            let next = read.peek().map(|next| next.began);
            let confirmed = find_confirmation(&entries, &episode, next);
            is_confirmed = confirmed.is_some();
            if let Some(at) = confirmed {
                episode.confirm(at);
            }
            if episode.cleared.is_none() && next.is_some() {
                unbroken_since = Some(episode.began);
            } else {
                history.episodes.push(episode);
            }
        }
        is_confirmed
    }

    /// The entry that marks the resolution has the same type, but says nothing about the metric.
    pub(super) fn list_confirmations(&self) -> impl Iterator<Item = &TimelineEntry> {
        self.timeline_entries().filter(|entry| {
            entry.entry_type == Some(EntryType::Recovery)
                && self.milestones.get(&Milestone::Resolved) != Some(&entry.id)
                && !self.is_retracted(entry.id)
                && !entry.is_typed_by_agent
        })
    }
}

/// `ends` are the sorted times of the notifications. Each episode takes the nearest one that lies
/// between its own start and that of the next.
fn align_ends(episodes: &mut [Episode], ends: &[Micros]) {
    let mut next_start = Micros(i64::MAX);
    for episode in episodes.iter_mut().rev() {
        let own = episode.began..std::mem::replace(&mut next_start, episode.began);
        let Some(read) = episode.alert_ended else { continue };
        let first = ends.partition_point(|end| *end < read.plus_secs(-SAME_END_SECS));
        let near = ends.iter().skip(first).take_while(|end| **end <= read.plus_secs(SAME_END_SECS));
        let nearest =
            near.filter(|end| own.contains(*end)).min_by_key(|end| end.0.abs_diff(read.0));
        if let Some(&notified) = nearest {
            episode.alert_ended = Some(notified);
            episode.cleared = episode.find_recovery().map(|stopped| stopped.max(notified));
        }
    }
}

/// An entry that was written while the alert still fired says nothing about why it cleared.
pub(super) fn find_confirmation(
    entries: &[&TimelineEntry],
    episode: &Episode,
    next: Option<Micros>,
) -> Option<Micros> {
    let ended = episode.alert_ended.filter(|_| episode.awaits_metric())?;
    let later = entries.iter().filter(|entry| entry.recorded.at >= ended);
    let times = later.map(|entry| entry.occurred.at);
    times.filter(|at| *at > episode.began && next.is_none_or(|next| *at < next)).max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_episode_never_takes_the_notified_end_of_the_next() {
        let at = Micros::from_secs;
        let read = |began, ended| Episode {
            alert_ended: Some(at(ended)),
            ..Episode::new(at(began), Some(at(ended)))
        };
        let list_ends = |notified: &[Micros]| {
            let mut episodes = [read(0, 70), read(100, 150)];
            align_ends(&mut episodes, notified);
            episodes.map(|episode| episode.alert_ended)
        };
        assert_eq!(list_ends(&[at(67), at(145)]), [Some(at(67)), Some(at(145))]);
        assert_eq!(list_ends(&[at(145)]), [Some(at(70)), Some(at(145))]);
    }
}
