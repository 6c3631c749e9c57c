//! Keeps a cleared alert from recovering while its Kafka cluster has a fault that began during the incident.
//!
//! An alert on under-replicated partitions also clears when those partitions go offline. Its episode then
//! stays open until that fault ends, or a person confirms the recovery.

use super::clearing::find_confirmation;
use super::{AlertState, Doubt, Episode, Lane, RuleStatus};
use crate::model::state::State;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// A broker or a controller counts as missing only after a minute without a sample.
const DETECTION_SECS: i64 = 60;
/// A fault that shows this soon after another, or after an alert's end, belongs to the same outage.
const SAME_OUTAGE_SECS: i64 = 2 * DETECTION_SECS;
/// The history of a rule must fit in one event.
const MAX_FAULTS: usize = 50;

/// What has been read of the cluster since an alert ended. It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct KafkaHistory {
    /// Changes with the label filter and the incident's start, on which the faults depend.
    #[serde(deserialize_with = "read_key")]
    pub key: u64,
    /// The last step that was read. `None` unless the cluster is followed.
    pub through: Option<Micros>,
    /// Whether the last reading did not reach the present.
    pub has_failed: bool,
    /// Oldest first.
    pub faults: Vec<KafkaFault>,
}

/// A browser's JSON parser rounds a number above 2^53 to a float. Only the server compares keys.
fn read_key<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    Ok(serde_json::Number::deserialize(deserializer)?.as_u64().unwrap_or(u64::MAX))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KafkaFault {
    began: Micros,
    /// The last step that showed it, once a later one has not.
    ended: Option<Micros>,
    /// The gravest fault at that step.
    doubt: Doubt,
    /// How exact its times are.
    step_secs: i64,
}

impl KafkaHistory {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Adds a step, with the gravest fault that it shows.
    pub fn take_step(&mut self, at: Micros, step_secs: i64, doubt: Option<Doubt>) {
        let previous = self.through.replace(at);
        let is_recent = |last: &&mut KafkaFault| {
            last.ended.is_none_or(|ended| at <= ended.plus_secs(SAME_OUTAGE_SECS))
        };
        match (self.faults.last_mut().filter(is_recent), doubt) {
            (Some(last), Some(doubt)) => (last.doubt, last.ended) = (doubt, None),
            (Some(last), None) if last.ended.is_none() => {
                (last.ended, last.step_secs) = (previous.or(Some(at)), step_secs);
            }
            (None, Some(doubt)) => {
                let began = at.plus_secs(-step_secs);
                self.faults.push(KafkaFault { began, ended: None, doubt, step_secs });
                self.faults.drain(..self.faults.len().saturating_sub(MAX_FAULTS));
            }
            (_, None) => {}
        }
    }

    /// Whether no fault goes on, and any that began by `at` would have shown.
    pub fn is_clear_since(&self, at: Micros) -> bool {
        self.covers(at) && self.find_lasting().is_none()
    }

    fn covers(&self, at: Micros) -> bool {
        self.through >= Some(at.plus_secs(DETECTION_SECS))
    }

    fn find_lasting(&self) -> Option<&KafkaFault> {
        self.faults.last().filter(|last| last.ended.is_none())
    }

    /// The fault that took over from an episode which was over at `end`.
    fn find_successor(&self, end: Micros) -> Option<&KafkaFault> {
        self.faults.iter().rfind(|fault| {
            fault.began <= end.plus_secs(SAME_OUTAGE_SECS)
                && fault.ended.is_none_or(|ended| ended > end)
        })
    }
}

impl State {
    /// A fault prolongs the episode that it took over from. A later one only suspends the last recovery
    /// while it lasts. `clearing_since` is the end of an alert whose episode does not have it yet.
    pub(super) fn apply_kafka_faults(
        &self,
        lane: &mut Lane,
        kafka: &KafkaHistory,
        clearing_since: Option<Micros>,
    ) {
        let Some(mut last) = lane.episodes.pop_if(|_| !kafka.is_empty()) else {
            return;
        };
        for episode in &mut lane.episodes {
            self.prolong(episode, kafka);
        }
        self.prolong(&mut last, kafka);
        let alert_ended = last.find_alert_end().or(clearing_since);
        let awaits_reading = last.find_recovery().is_some_and(|stopped| !kafka.covers(stopped));
        let lasting = kafka.find_lasting();
        let doubt = lasting.map(|fault| fault.doubt);
        let doubt = doubt.or((awaits_reading && kafka.has_failed).then_some(Doubt::KafkaNotRead));
        if let Some(doubt) = doubt.filter(|_| alert_ended.is_some()) {
            last =
                Episode { alert_ended, stopped: None, cleared: None, is_confirmed: false, ..last };
            self.confirm_during(&mut last, lasting);
            lane.is_confirmed = last.is_confirmed;
            lane.note_doubt(doubt);
        } else if awaits_reading
            && !last.is_confirmed
            && lane.status == RuleStatus::Clear
            && lane.as_of.and(kafka.through).is_some()
        {
            (last.cleared, lane.status) = (None, RuleStatus::Clearing);
        }
        lane.is_confirmed |= last.is_confirmed;
        lane.episodes.push(last);
        lane.episodes = Episode::join(std::mem::take(&mut lane.episodes));
    }

    /// Moves the recovery to the end of the fault that took over, unless a person has confirmed it.
    fn prolong(&self, episode: &mut Episode, kafka: &KafkaHistory) {
        let cleared = episode.cleared.filter(|_| !episode.is_confirmed);
        let successor = cleared.and_then(|cleared| kafka.find_successor(cleared));
        let Some(fault) = successor.filter(|fault| fault.ended.is_some()) else { return };
        (episode.alert_ended, episode.cleared) = (episode.find_alert_end(), None);
        self.confirm_during(episode, Some(fault));
        if !episode.is_confirmed {
            (episode.stopped, episode.cleared) = (fault.ended, fault.ended);
            (episode.step_secs, episode.is_prolonged) = (fault.step_secs, true);
        }
    }

    /// An entry that was written before or after a fault says nothing about that fault.
    fn confirm_during(&self, episode: &mut Episode, fault: Option<&KafkaFault>) {
        let mut entries: Vec<_> = self.list_confirmations().collect();
        if let Some(fault) = fault {
            let end = fault.ended.map_or(Micros(i64::MAX), |at| at.plus_secs(fault.step_secs));
            entries.retain(|entry| (fault.began..=end).contains(&entry.recorded.at));
        }
        if let Some(at) = find_confirmation(&entries, episode, None) {
            episode.confirm(at);
        }
    }
}

impl Lane {
    /// A rule that holds again, is unknown or still fails keeps that status.
    fn note_doubt(&mut self, doubt: Doubt) {
        match self.status {
            RuleStatus::Firing
            | RuleStatus::Pending
            | RuleStatus::NotRead
            | RuleStatus::ResultEnded => {}
            _ if self.is_confirmed => (self.status, self.doubt) = (RuleStatus::Clear, None),
            _ if self.doubt == Some(Doubt::StillFailing) => {}
            _ => {
                (self.status, self.doubt) = (RuleStatus::Unconfirmed, Some(doubt));
                self.alert_state = AlertState::Cleared;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_read_exactly_and_also_as_a_browser_rounds_it() {
        let read = |text| serde_json::from_str::<KafkaHistory>(text).unwrap();
        assert_eq!(read(r#"{"key":12000000000000000001}"#).key, 12_000_000_000_000_000_001);
        assert!(!read(r#"{"key":1.2e19}"#).is_empty());
    }
}
