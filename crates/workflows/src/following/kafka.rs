//! Follows the leadership and the consumer groups of an ongoing Kafka incident.
//!
//! The incident alone decides the source, the filter and the time of a reading. A viewer chooses none of
//! them, and therefore needs access to the source, but no stream. Whoever asks for a reading of
//! [`Partitions`] that the viewer chose must check the right to query.

mod faults;
mod partitions;
mod reading;
mod resolution;

pub(super) use faults::{awaits_cluster, has_cluster_changed};
pub(crate) use partitions::{Detail, Partitions};
pub(crate) use reading::{Cluster, ClusterReading, Content, Topic};
pub(crate) use resolution::{find_final_leadership, find_resolution};

use super::{AlertFollower, is_ongoing};
use core_services::access::drills::suits_incident;
use core_services::queries::targets::SourceFacts;
use evidence::time::{Micros, Window};
use kafka_analysis::{consumer_groups, leadership, list_undecided_labels};
use ledger::id::{EvidenceId, LedgerId, StreamKey};
use ledger::model::state::State;
use ledger::rules::kafka_defaults::{KafkaPage, choose_filter};
use ledger::rules::shows_kafka_views;
use reading::MAX_LEADERS_SECS;
use std::collections::BTreeMap;

/// A stream with a live source of metrics.
#[derive(Clone)]
pub(crate) struct MetricStream {
    pub key: StreamKey,
    source: String,
}

impl Topic {
    pub fn find(analysis: &str) -> Option<Self> {
        [Self::Leaders, Self::Groups].into_iter().find(|topic| topic.analysis() == analysis)
    }

    fn analysis(self) -> &'static str {
        match self {
            Self::Leaders => leadership::NAME,
            Self::Groups => consumer_groups::NAME,
        }
    }

    pub(crate) fn choose_filter(self, state: &State) -> String {
        match self {
            Self::Leaders => choose_filter(state, KafkaPage::Leadership),
            Self::Groups => choose_filter(state, KafkaPage::ConsumerGroups),
        }
    }
}

impl AlertFollower {
    /// `None` if the incident is not followed.
    pub(crate) fn find_followed_stream(
        &self,
        state: &State,
        analysis: &str,
    ) -> Option<MetricStream> {
        is_ongoing(state).then(|| self.choose_stream(state, analysis))?
    }

    /// Prefers the source on which the analysis last ran, and then the alert's. `None` if the incident
    /// would not be followed even while it is open.
    fn choose_stream(&self, state: &State, analysis: &str) -> Option<MetricStream> {
        let opened = state.incident.as_ref()?.opened.at;
        let is_write_up =
            state.alert().is_none() && find_onset(state).plus_secs(MAX_LEADERS_SECS) < opened;
        if is_write_up || state.is_about_past_alert() || !shows_kafka_views(state) {
            return None;
        }
        let is_own = |id: &&EvidenceId| {
            state.find_analysis_run(**id).is_some_and(|run| run.analysis == analysis)
        };
        let last_run = state.evidence.keys().rfind(is_own).and_then(|id| state.find_run(*id));
        let preferred = last_run
            .map(|run| run.source.clone())
            .or_else(|| Some(state.find_main_metric()?.source));
        let streams = state.streams.iter().filter_map(|stream| {
            let source = stream.source.clone()?;
            let found = self.sources.find(&source).filter(|found| suits_incident(found, state))?;
            found
                .descriptor()
                .has_metrics()
                .then(|| MetricStream { key: stream.key.clone(), source })
        });
        let best = streams.min_by_key(|stream| Some(&stream.source) != preferred.as_ref());
        best.filter(|stream| self.sources.is_live_source(&stream.source))
    }

    pub(crate) fn find_cluster(
        &self,
        ledger: &LedgerId,
        state: &State,
        topic: Topic,
    ) -> Option<Cluster> {
        let stream = self.find_followed_stream(state, topic.analysis())?;
        Some(self.describe_cluster(ledger, state, topic, stream))
    }

    /// Starts the window later, if the source's policy does not allow all of it.
    pub(crate) fn limit_history(&self, source: &str, window: Window) -> Window {
        let max_secs = self.find_limits(source, &BTreeMap::new()).max_window_secs;
        Window { start: window.end.plus_secs(-window.secs().min(max_secs)), ..window }
    }

    fn describe_cluster(
        &self,
        ledger: &LedgerId,
        state: &State,
        topic: Topic,
        stream: MetricStream,
    ) -> Cluster {
        let matchers = topic.choose_filter(state);
        Cluster {
            undecided_labels: list_undecided_labels(
                state,
                &self.sources.roles(&stream.source),
                &matchers,
            ),
            stream,
            ledger: ledger.clone(),
            topic,
            matchers,
            onset: find_onset(state),
            at: None,
            redaction_count: state.redactions.len(),
        }
    }
}

pub(crate) fn find_onset(state: &State) -> Micros {
    let opened = state.incident.as_ref().map(|incident| incident.opened.at);
    ledger::rules::onset(state).or(opened).unwrap_or(state.at)
}
