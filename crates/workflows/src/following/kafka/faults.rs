//! Reads the faults that the leadership card shows, for the time since one of the incident's alerts ended.
//!
//! The first reading also covers the time from just before the incident, to tell the older faults apart.

use super::reading::{Attempt, ClusterReading};
use super::{Cluster, Topic, find_onset};
use crate::following::subject::{INTERVAL_SECS, Subject};
use crate::following::{AlertFollower, is_ongoing};
use core_services::queries::shared_reading::SharedReading;
use evidence::time::{Micros, Window};
use kafka::Distribution;
use ledger::id::{ActorId, LedgerId};
use ledger::model::state::State;
use ledger::rules::episodes::{AlertState, Doubt, Episode, Histories, KafkaHistory, Lane, Lanes};
use ledger::rules::shows_kafka_views;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

const LIFETIME: Duration = Duration::from_secs(86_400);
/// The fault that starts an incident can take this long to show in the metric that dates the onset.
const LEAD_IN_SECS: i64 = 120;
/// Each step looks back a day for the expected brokers, so a long time is read in coarse steps.
const MAX_STEPS: i64 = 40;

/// What the servers keep between readings. It has the names of brokers, and so is not recorded.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Memory {
    reading: ClusterReading,
    /// The faults that have lasted since before the incident. `None` until they have been read.
    older: Option<Faults>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Faults {
    offline_partitions: u64,
    lacks_controller: bool,
    missing_brokers: BTreeSet<String>,
    offline_directories: BTreeSet<String>,
    fenced_brokers: u64,
}

impl Faults {
    fn of(distribution: &Distribution) -> Self {
        let (faults, missing) = (distribution.faults(), distribution.list_missing());
        Self {
            offline_partitions: distribution.counts().no_leader.unwrap_or(0),
            lacks_controller: faults.lacks_controller,
            missing_brokers: missing.into_iter().map(|broker| broker.id.clone()).collect(),
            offline_directories: faults.offline_directories.iter().cloned().collect(),
            fenced_brokers: faults.fenced,
        }
    }

    /// The gravest fault that `older` does not have.
    fn find_new(&self, older: &Self) -> Option<Doubt> {
        let kinds = [
            (Doubt::PartitionsOffline, self.offline_partitions > older.offline_partitions),
            (Doubt::NoController, self.lacks_controller && !older.lacks_controller),
            (Doubt::BrokerMissing, !self.missing_brokers.is_subset(&older.missing_brokers)),
            (
                Doubt::DirectoryOffline,
                !self.offline_directories.is_subset(&older.offline_directories),
            ),
            (Doubt::BrokerFenced, self.fenced_brokers > older.fenced_brokers),
        ];
        kinds.into_iter().find_map(|(doubt, is_new)| is_new.then_some(doubt))
    }

    /// Drops the faults that have ended, which are new if they return.
    fn keep_lasting(&mut self, later: &Distribution) {
        let faults = Self::of(later);
        self.missing_brokers.retain(|id| faults.missing_brokers.contains(id));
        // Without an active controller, nobody counts the offline partitions.
        if later.counts().no_leader.is_some() && !faults.lacks_controller {
            self.offline_partitions = self.offline_partitions.min(faults.offline_partitions);
        }
        // A silent broker hides the other faults.
        if later.coverage().reporting == Some(later.coverage().expected) {
            self.lacks_controller &= faults.lacks_controller;
            self.offline_directories.retain(|id| faults.offline_directories.contains(id));
            self.fenced_brokers = self.fenced_brokers.min(faults.fenced_brokers);
        }
    }
}

/// The times that one reading needs.
struct Times {
    /// A fault that is there at this time is older than the incident.
    baseline: Micros,
    /// What has not been read yet.
    unread: Window,
}

impl AlertFollower {
    /// Continues the cluster's history, which is kept with the first rule. The caller holds the lock of the
    /// rules' reading.
    pub(in crate::following) async fn read_kafka_faults(
        &self,
        ledger: &LedgerId,
        sponsor: &ActorId,
        histories: &mut Histories,
    ) -> Result<(), ApiError> {
        let state = self.incidents.state(ledger).await?;
        let lanes = state.list_lanes_with(histories);
        let Some(kafka) = histories.values_mut().next().map(|first| &mut first.kafka) else {
            return Ok(());
        };
        let stream = self.choose_stream(&state, Topic::Leaders.analysis());
        let Some(stream) = stream else {
            *kafka = KafkaHistory::default();
            return Ok(());
        };
        let cluster = self.describe_cluster(ledger, &state, Topic::Leaders, stream);
        let Some(mut times) = self.plan_times(&state, &lanes, &cluster, kafka) else {
            return Ok(());
        };
        let mut hasher = DefaultHasher::new();
        (cluster.source(), &cluster.matchers, times.baseline).hash(&mut hasher);
        let key = hasher.finish();
        let known = Some(kafka.clone()).filter(|known| known.key == key);
        let mut history = known.unwrap_or(KafkaHistory { key, ..KafkaHistory::default() });
        times.unread.start = history.through.unwrap_or(times.unread.start).min(times.unread.end);
        if self.check_unasked_reading(sponsor, cluster.source()).await.is_err() {
            kafka.has_failed = kafka.through.is_some();
            return Ok(());
        }

        let name = format!("{}-faults-{key:x}", cluster.name());
        let shared = SharedReading::<Memory>::new(&self.coordination, name);
        let Memory { reading, mut older } = shared.load().await?;
        if reading.awaits_lookup(self.clock.now()) {
            return Ok(());
        }
        let mut attempt = Attempt::begin(self, &cluster, sponsor, reading).await?;
        let result = read_steps(&mut attempt, &times, &mut older, &mut history).await;
        if let Err(why) = &result {
            tracing::debug!(%ledger, why, "could not read Kafka's faults");
        }
        // Without the brokers' counts, or with those of several clusters, the card shows no fault either.
        // A failed lookup of their metrics does not show that they are missing.
        let is_followed = attempt.follows_one_cluster()
            || history.through.is_some()
            || attempt.has_failed_lookup() && shows_kafka_views(&state);
        history.has_failed = result.is_err();
        *kafka = if is_followed { history } else { KafkaHistory::default() };
        shared.publish(&Memory { reading: attempt.reading, older }, LIFETIME).await
    }

    /// `None` while no alert has ended, and once the incident is over and nothing is left to learn.
    fn plan_times(
        &self,
        state: &State,
        lanes: &Lanes,
        cluster: &Cluster,
        kafka: &KafkaHistory,
    ) -> Option<Times> {
        lanes.list_counted().find(|lane| lane.alert_state == AlertState::Cleared)?;
        let episodes = || lanes.rules.iter().flat_map(|lane| &lane.episodes);
        let ends = || episodes().filter_map(Episode::find_alert_end);
        if !is_ongoing(state) && ends().max().is_some_and(|last| kafka.is_clear_since(last)) {
            return None;
        }
        let now = Micros::from_secs(self.clock.now().secs());
        let began = episodes().map(|episode| episode.began).fold(find_onset(state), Micros::min);
        let delegation = self.find_delegation(state, cluster.source());
        let [baseline, start, end] =
            [began.plus_secs(-LEAD_IN_SECS), ends().min().unwrap_or(now), now]
                .map(|at| Micros::from_secs(at.secs()))
                .map(|at| delegation.map_or(at, |period| at.clamp(period.start, period.end)));
        Some(Times { baseline, unread: Window { start, end } })
    }
}

/// Whether the cluster must be read although nobody looks, because a fault goes on or may still show.
pub(in crate::following) fn awaits_cluster(state: &State) -> bool {
    let first = state.list_alert_rules().into_keys().next();
    let recorded = first.and_then(|id| state.find_history(id));
    recorded.is_some_and(|history| is_unsettled(&history.kafka, &state.list_lanes()))
}

/// Whether the record must have the newer history of the cluster, which is among `histories`.
pub(in crate::following) fn has_cluster_changed(state: &State, histories: &Histories) -> bool {
    let Some((&id, first)) = histories.first_key_value() else { return false };
    let (recorded, read) = (&state.find_history(id).unwrap_or_default().kafka, &first.kafka);
    if recorded == read {
        return false;
    }
    let (old, new) = (state.list_lanes(), state.list_lanes_with(histories));
    recorded.faults != read.faults
        || is_unsettled(recorded, &old) != is_unsettled(read, &new)
        || old
            .rules
            .iter()
            .zip(&new.rules)
            .any(|(old, new)| (old.status, old.doubt) != (new.status, new.doubt))
}

fn is_unsettled(kafka: &KafkaHistory, lanes: &Lanes) -> bool {
    let last_end = lanes.rules.iter().filter_map(Lane::find_alert_end).max();
    !kafka.is_empty() && last_end.is_some_and(|end| !kafka.is_clear_since(end))
}

/// Carries `history` through the unread time. The error says why it does not reach the end.
async fn read_steps(
    attempt: &mut Attempt<'_>,
    &Times { baseline, unread }: &Times,
    older: &mut Option<Faults>,
    history: &mut KafkaHistory,
) -> Result<(), String> {
    let limits = attempt.follower.find_limits(attempt.cluster.source(), &BTreeMap::new());
    // The length of a step, and of as many whole steps as fit.
    let divide = |secs: i64| {
        let secs = secs.min(limits.max_window_secs);
        let step_secs = INTERVAL_SECS.max(secs / limits.max_steps.clamp(1, MAX_STEPS) + 1);
        [step_secs, (secs / step_secs).max(1) * step_secs]
    };
    let older = match older {
        Some(older) => older,
        None => {
            let [step_secs, length_secs] = divide(unread.start.secs() - baseline.secs());
            let window = Window { start: baseline, end: baseline.plus_secs(length_secs) };
            let steps = attempt.read_distributions(window, step_secs).await?;
            let before = steps.range(..=baseline).next_back();
            let mut faults = before.map(|(_, before)| Faults::of(before)).unwrap_or_default();
            steps.range(baseline..).for_each(|(_, later)| faults.keep_lasting(later));
            older.insert(faults)
        }
    };
    let [step_secs, length_secs] = divide(unread.secs());
    let window = Window { start: unread.end.plus_secs(-length_secs), ..unread };
    for (at, distribution) in attempt.read_distributions(window, step_secs).await? {
        if Some(at) > history.through {
            older.keep_lasting(&distribution);
            history.take_step(at, step_secs, Faults::of(&distribution).find_new(older));
        }
    }
    // A source may move the steps back to its own grid.
    let is_current = history.through >= Some(unread.end.plus_secs(-step_secs));
    is_current.then_some(()).ok_or_else(|| "no broker reports its leader count".to_owned())
}
