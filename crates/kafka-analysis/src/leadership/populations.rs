//! Tells a count of all partitions from counts of some, so that a page shows one set and names it.
//!
//! Only the brokers' own counts are known to cover every partition. kafka_exporter and the command-line
//! tools may have been limited to some topics, which shows only in a smaller total.

use super::analysis::{ClusterAnalysis, is_other_set};
use super::cards::encode;
use super::choices::find_counted;
use super::kinds::{Provenance, find_unfiltered_source};
use super::reading::LeadershipReading;
use super::{CLOSE_SECS, Loader};
use crate::placement::list_alert_choices;
use evidence::display::format_grouped;
use evidence::time::{Micros, Window};
use kafka::{Distribution, KnownBrokers, Origin, PartitionChoice};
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
            has_history: reading.has_history(),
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
            _ => self.id == other.id || ask_for_same(state, self.id, other.id),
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

/// A group's query lists its topics, so its text may change although the choice is the same.
fn ask_for_same(state: &State, one: EvidenceId, other: EvidenceId) -> bool {
    let find_text = |id| state.find_run(id).map(|run| run.query.ask.text());
    find_text(one).is_some_and(|text| Some(text) == find_text(other))
        || find_narrow_choice(state, one).is_some_and(|own| Some(own) == find_counted(state, other))
}

fn find_narrow_choice(state: &State, id: EvidenceId) -> Option<PartitionChoice> {
    find_counted(state, id).filter(|choice| *choice != PartitionChoice::Cluster)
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
                    || ask_for_same(self.state, *other, id)
            };
            if !distinct.iter().any(repeats) {
                distinct.push(id);
            }
        }
        distinct.into_iter().skip(1).take(MAX_OTHER_READINGS).collect()
    }
}

/// The entries of the page's switch. `shown` is `None` if nothing counts the `wanted` partitions.
pub(super) fn list_populations(
    state: &State,
    readings: &[EvidenceId],
    wanted: Option<&PartitionChoice>,
    shown: Option<&ClusterAnalysis>,
    sets: &[CountedSet],
) -> Vec<Population> {
    let stored = readings.iter().filter_map(|id| find_narrow_choice(state, *id));
    let mut choices = list_alert_choices(state);
    let limit = choices.len() + MAX_OTHER_READINGS;
    for choice in stored {
        if choices.len() < limit && !choices.contains(&choice) {
            choices.push(choice);
        }
    }
    let is_new = |choice: &&PartitionChoice| {
        **choice != PartitionChoice::Cluster && !choices.contains(choice)
    };
    let current = wanted.filter(is_new).cloned();
    let to_population = |choice: PartitionChoice| {
        let (is_shown, topics) = (wanted == Some(&choice), choice.to_string());
        let filtered = shown.filter(|analysis| is_shown && analysis.is_filtered);
        let of = filtered.map_or("", |analysis| &analysis.params.of);
        Population {
            name: choice.describe(),
            query: encode(&[("of", of), ("topics", &topics)]),
            is_shown,
        }
    };
    let mut populations: Vec<Population> =
        choices.into_iter().chain(current).map(to_population).collect();
    let unfiltered = shown.map(|analysis| analysis.name_sets(state, sets)).unwrap_or_default();
    let has_cluster = sets.iter().any(|set| set.partition_set.source.is_some());
    populations.extend(unfiltered);
    populations.extend((!has_cluster).then(|| to_population(PartitionChoice::Cluster)));
    populations
}

impl ClusterAnalysis {
    /// The sets that no topics or group describe. Only the widest can be the whole cluster, and an
    /// import is not taken for it without the brokers' confirmation.
    fn name_sets(&self, state: &State, sets: &[CountedSet]) -> Vec<Population> {
        let instant = Window { start: self.snapshot.at, end: self.snapshot.at };
        let to_population = |(position, set): (usize, &CountedSet)| {
            let PartitionSet { id, source, partitions, window, .. } = set.partition_set;
            let (title, is_shown) = (state.title(id), id == self.snapshot.id && !self.is_filtered);
            let is_metric = matches!(source, Some(Provenance::Metric(_)));
            if set.is_all || position == 0 && is_metric && title.is_none() {
                let cluster = PartitionChoice::Cluster;
                let query = encode(&[("topics", &cluster.to_string())]);
                return Population { name: cluster.describe(), query, is_shown };
            }
            let minute = if window.overlaps(widen(instant)) { self.params.at.as_str() } else { "" };
            Population {
                name: title.map_or_else(
                    || format!("{id} ({})", format_grouped(partitions)),
                    str::to_owned,
                ),
                query: encode(&[("of", &id.to_string()), ("minute", minute)]),
                is_shown,
            }
        };
        let unnamed =
            sets.iter().filter(|set| find_narrow_choice(state, set.partition_set.id).is_none());
        unnamed.enumerate().map(to_population).collect()
    }
}
