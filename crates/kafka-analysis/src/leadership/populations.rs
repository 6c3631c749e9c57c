//! Tells a count of all partitions from counts of some, so that a page shows one set and names it.
//!
//! Only the brokers' own counts are known to cover every partition. kafka_exporter and the command-line
//! tools may have been limited to some topics, which shows only in a smaller total.

use super::analysis::{ClusterAnalysis, is_other_set};
use super::cards::encode;
use super::kinds::{Provenance, find_unfiltered_source};
use super::reading::LeadershipReading;
use super::{CLOSE_SECS, Loader, MIN_HISTORY_SAMPLES};
use evidence::display::{format_count, format_grouped};
use evidence::time::{Micros, Window};
use kafka::{Distribution, KnownBrokers, Origin};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use service_types::charts::Population;
use std::cmp::Reverse;

/// Each of them is parsed for every page, and a switch has room for only a few names.
const MAX_OTHER_READINGS: usize = 3;
const BROKERS: Provenance = Provenance::Metric(Origin::ReplicaManager);

/// The partitions that one reading counts.
#[derive(Clone, Copy)]
pub(super) struct PartitionSet {
    pub id: EvidenceId,
    /// `None` if its query selects topics or a consumer group.
    source: Option<Provenance>,
    pub partitions: u64,
    window: Window,
    has_history: bool,
}

impl PartitionSet {
    /// Counts the partitions at the reading's time that is nearest to `at`.
    pub fn take(state: &State, reading: &LeadershipReading, at: Micros) -> Option<Self> {
        let known = KnownBrokers::default();
        let at = reading.nearest_complete(at, &known).or_else(|| reading.nearest(at))?;
        Some(Self {
            id: reading.id,
            source: find_unfiltered_source(state.evidence.get(&reading.id)?),
            partitions: count_partitions(&reading.distribution(at, &known)),
            window: reading.window()?,
            has_history: reading.times().len() >= MIN_HISTORY_SAMPLES,
        })
    }

    /// Brokers that do not report lower the sum of the brokers' own counts, so it is a lower bound.
    pub(crate) fn counts_same(&self, other: &Self, state: &State) -> bool {
        let is_similar = !is_other_set(self.partitions, other.partitions);
        match (self.source, other.source) {
            (Some(BROKERS), Some(BROKERS)) => true,
            (Some(BROKERS), Some(_)) => is_similar || other.partitions > self.partitions,
            (Some(_), Some(BROKERS)) => is_similar || self.partitions > other.partitions,
            (Some(_), Some(_)) => is_similar,
            _ => self.id == other.id || have_same_query(state, self.id, other.id),
        }
    }

    /// The time of a snapshot. `None` for a reading over time.
    pub(crate) fn find_only_time(&self) -> Option<Micros> {
        (!self.has_history).then_some(self.window.end)
    }

    /// Wider sets sort later.
    fn rank(&self) -> (bool, bool, u64) {
        (self.source == Some(BROKERS), self.source.is_some(), self.partitions)
    }
}

fn count_partitions(distribution: &Distribution) -> u64 {
    let counts = distribution.counts();
    let led = counts.brokers.iter().filter_map(|broker| broker.led);
    led.chain(counts.no_leader).fold(0, u64::saturating_add)
}

fn have_same_query(state: &State, one: EvidenceId, other: EvidenceId) -> bool {
    let find_text = |id| state.find_run(id).map(|run| run.query.ask.text());
    find_text(one).is_some_and(|text| Some(text) == find_text(other))
}

fn widen(window: Window) -> Window {
    Window { start: window.start.plus_secs(-CLOSE_SECS), end: window.end.plus_secs(CLOSE_SECS) }
}

/// A set of partitions, and the reading that stands for it.
pub(super) struct CountedSet {
    pub partition_set: PartitionSet,
    /// Whether the brokers' own counts confirm that it has every partition.
    pub is_all: bool,
}

impl Loader<'_> {
    /// The sets that the cluster's readings count around the time of the selected one, the widest
    /// first. The selected reading stands for its own set.
    pub(super) async fn list_sets(
        &self,
        selected: PartitionSet,
        at: Micros,
        readings: &[EvidenceId],
    ) -> Vec<CountedSet> {
        let to_set = |partition_set: PartitionSet| CountedSet {
            partition_set,
            is_all: partition_set.source == Some(BROKERS),
        };
        let mut sets = vec![to_set(selected)];
        let mut others = Vec::new();
        for id in self.list_other_readings(selected, readings) {
            let reading = self.load_reading(id).await;
            let partition_set =
                reading.and_then(|reading| PartitionSet::take(self.state, &reading, at));
            others.extend(
                partition_set
                    .filter(|partition_set| partition_set.window.overlaps(widen(selected.window))),
            );
        }
        others.sort_by_key(|partition_set| !partition_set.has_history);
        for other in others.into_iter().map(to_set) {
            match sets
                .iter_mut()
                .find(|set| set.partition_set.counts_same(&other.partition_set, self.state))
            {
                Some(set) => set.is_all |= other.is_all,
                None => sets.push(other),
            }
        }
        sets.sort_by_key(|set| Reverse((set.is_all, set.partition_set.rank())));
        sets
    }

    /// The readings that may count other partitions, without parsing any of them.
    fn list_other_readings(
        &self,
        selected: PartitionSet,
        readings: &[EvidenceId],
    ) -> Vec<EvidenceId> {
        let is_from_brokers = |id: EvidenceId| {
            let record = self.state.evidence.get(&id);
            record.and_then(|record| find_unfiltered_source(record)) == Some(BROKERS)
        };
        let find_query = |id: EvidenceId| self.state.find_run(id).map(|run| &run.query);
        let is_near = |id: &EvidenceId| {
            find_query(*id).is_none_or(|query| query.window.overlaps(widen(selected.window)))
        };
        let other_clusters = self.limit_to_cluster(selected.id).other_clusters;
        let mut candidates: Vec<EvidenceId> = readings
            .iter()
            .copied()
            .filter(|id| !other_clusters.contains(id) && is_near(id))
            .collect();
        candidates.sort_by_key(|id| {
            Reverse((is_from_brokers(*id), find_query(*id).map(|query| query.ask.is_range())))
        });
        let mut distinct = vec![selected.id];
        for id in candidates {
            let repeats = |other: &EvidenceId| {
                *other == id
                    || is_from_brokers(*other) && is_from_brokers(id)
                    || have_same_query(self.state, *other, id)
            };
            if !distinct.iter().any(repeats) {
                distinct.push(id);
            }
        }
        distinct.into_iter().skip(1).take(MAX_OTHER_READINGS).collect()
    }
}

impl ClusterAnalysis {
    /// The choices of the page's switch. A topic filter is a set of its own.
    pub(super) fn name_populations(&self, state: &State, sets: &[CountedSet]) -> Vec<Population> {
        let topics = if self.has_topics { self.params.topics.trim() } else { "" };
        let write_query = |partition_set: &PartitionSet, topics: &str| {
            let has_time = partition_set.window.overlaps(widen(self.find_instant()));
            let minute = if has_time { self.params.at.as_str() } else { "" };
            encode(&[("of", &partition_set.id.to_string()), ("minute", minute), ("topics", topics)])
        };
        let to_population = |CountedSet { partition_set, is_all }: &CountedSet| Population {
            name: match state.title(partition_set.id) {
                _ if *is_all => "All partitions".to_owned(),
                Some(title) => title.to_owned(),
                None => format_count(format_grouped(partition_set.partitions), "partition"),
            },
            query: write_query(partition_set, ""),
            is_shown: partition_set.id == self.snapshot.id && topics.is_empty(),
        };
        let filtered =
            self.partition_set.filter(|_| !topics.is_empty()).map(|partition_set| Population {
                name: format!("Topics: {topics}"),
                query: write_query(&partition_set, topics),
                is_shown: true,
            });
        sets.iter().map(to_population).chain(filtered).collect()
    }

    fn find_instant(&self) -> Window {
        Window { start: self.snapshot.at, end: self.snapshot.at }
    }
}
