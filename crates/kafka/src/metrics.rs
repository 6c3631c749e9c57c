//! Reads leader counts per broker from Prometheus responses.
//!
//! Names: the Kafka exporter's `kafka_topic_partition_leader` has the leader's id as its value;
//! `LeaderCount` of Kafka's replica manager is exported under several spellings by the JMX
//! exporter's usual rules, by Strimzi and by managed services.

mod roster;
mod verify;

use super::brokers::{broker_label, has_address};
use super::context::Context;
use super::placement::is_placement_query;
use super::queries::{COUNTS_LABEL, REPLICAS};
use super::roles::is_context;
use super::scrapes::is_scrapes_query;
use super::{KnownBrokers, Leadership, Missing, Partition};
use evidence::query::{Query, promql};
use evidence::reading::{Data, Reading, Series};
use evidence::telemetry::LabelRole;
use evidence::telemetry::spellings::{Spelling, spell_bean};
use evidence::time::Micros;
use evidence::values::number::Number;
use roster::Roster;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// What some exporters give as the leader of a partition that has none.
const NO_LEADER: &str = "-1";

/// The source of leadership metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The Kafka exporter, from the cluster's metadata; a partition without a leader is missing
    /// there.
    Exporter,
    /// Each broker's own replica manager.
    ReplicaManager,
}

/// The leadership metric in a query and its origin; `None` if the result cannot be read as counts.
pub fn origin_of(query: &str) -> Option<(Origin, String)> {
    // Pages classify every query of an incident, so avoid parsing those that cannot match.
    if !query.to_ascii_lowercase().contains("leader") || is_placement_query(query) {
        return None;
    }
    let origin = |name: String| {
        if name.to_ascii_lowercase().ends_with("kafka_topic_partition_leader") {
            Some((Origin::Exporter, name))
        } else if find_leader_count(&name)
            .is_some_and(|spelling| spelling.matcher.is_empty() || query.contains("LeaderCount"))
        {
            Some((Origin::ReplicaManager, name))
        } else {
            None
        }
    };
    // Leaders that follow another measurement, as they do a group's lag, only describe that one.
    let mut names = promql::metric_names(query).into_iter();
    let measured = names.find(|name| !name.ends_with("kafka_broker_info"))?;
    origin(measured).filter(|_| counts_leaders(query))
}

/// Whether a metric holds the brokers' own leader counts, under any of the supported naming
/// schemes.
pub fn has_leader_counts(metric: &str) -> bool {
    find_leader_count(metric).is_some()
}

fn find_leader_count(metric: &str) -> Option<Spelling> {
    let name = metric.to_ascii_lowercase();
    let mut spellings = spell_bean("ReplicaManager", "LeaderCount").into_iter();
    spellings.find(|spelling| name.contains(&spelling.metric.to_ascii_lowercase()))
}

/// Whether the query returns leader counts rather than a derived value.
fn counts_leaders(query: &str) -> bool {
    promql::keeps_counts(query) && !is_scrapes_query(query) && Missing::of(query).is_none()
}

/// Leadership over time, parsed from one response.
#[derive(Clone, Debug, PartialEq)]
pub struct LeadershipSeries {
    /// The source of the metric.
    pub origin: Origin,
    pub metric: String,
    /// A broker for which several series are added up, as those of two clusters whose pods have the
    /// same names.
    pub doubled: Option<String>,
    times: BTreeSet<Micros>,
    counts: Counts,
    /// All brokers seen at any time.
    brokers: BTreeSet<String>,
    /// Whether it names partitions without a leader, which most exporters leave out.
    reports_leaderless: bool,
    /// Each broker's rack or node, if labelled.
    groups: BTreeMap<String, String>,
    /// Broker addresses from the same response.
    known: KnownBrokers,
    context: Context,
    /// The times at which a broker has several series.
    duplicate_times: BTreeSet<Micros>,
    /// Whether a broker would be noticed if it missed a scrape.
    lists_all_brokers: bool,
    omits_topics: bool,
    /// Whether the source warned that it left out series.
    is_partial: bool,
}

/// The granularity of a response.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Counts {
    /// The leader of each partition.
    Partitions(Vec<LeaderHistory>),
    /// Counts per broker.
    Brokers(BTreeMap<Micros, BTreeMap<String, Count>>),
}

impl Counts {
    fn times(&self) -> BTreeSet<Micros> {
        match self {
            Self::Partitions(partitions) => {
                partitions.iter().flat_map(|one| &one.samples).map(|(at, _)| *at).collect()
            }
            Self::Brokers(times) => times.keys().copied().collect(),
        }
    }

    fn at(&self, at: Micros) -> Cow<'_, BTreeMap<String, Count>> {
        match self {
            Self::Partitions(partitions) => Cow::Owned(count_leaders_at(partitions, at)),
            Self::Brokers(times) => times.get(&at).map(Cow::Borrowed).unwrap_or_default(),
        }
    }
}

/// A partition's leader over time. Samples are compact because a response can have a million.
#[derive(Clone, Debug, PartialEq, Eq)]
struct LeaderHistory {
    topic: String,
    partition: u32,
    is_selected: bool,
    /// -1 means leaderless.
    samples: Vec<(Micros, i32)>,
}

impl LeaderHistory {
    fn read(series: &Series) -> Option<Self> {
        let leader = |value: &Number| {
            if value.text() == NO_LEADER {
                Some(-1)
            } else {
                i32::try_from(to_count(value.value())?).ok()
            }
        };
        let samples =
            series.points.iter().filter_map(|point| Some((point.at, leader(&point.value)?)));
        Some(Self {
            topic: series.label("topic")?.to_owned(),
            partition: series.label("partition")?.parse().ok()?,
            is_selected: true,
            samples: samples.collect(),
        })
    }

    fn at(&self, at: Micros) -> Option<i32> {
        let index = self.samples.binary_search_by_key(&at, |(time, _)| *time).ok()?;
        self.samples.get(index).map(|(_, leader)| *leader)
    }
}

/// A broker's counts at one time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Count {
    led: Option<u64>,
    replicas: Option<u64>,
}

impl LeadershipSeries {
    /// Like [`Self::read`], but also respects the source's warnings about missing data.
    pub fn from_reading(query: &Query, reading: &Reading) -> Option<Self> {
        let Data::Series { series } = &reading.data else { return None };
        Some(Self::read(query.ask.text(), series)?.with_partial(is_partial(reading)))
    }

    /// In a partial response, a broker without a count is unknown.
    #[must_use]
    pub(crate) fn with_partial(self, is_partial: bool) -> Self {
        Self { is_partial, ..self }
    }

    /// Reads partition leaders or counts per broker. `None` if the series are neither.
    pub fn read(query: &str, series: &[Series]) -> Option<Self> {
        let (origin, metric) = origin_of(query)?;
        let counted: Vec<&Series> =
            series.iter().filter(|one| !has_address(one) && !is_context(one)).collect();
        let all_have = |label: &str| {
            !counted.is_empty() && counted.iter().all(|one| one.label(label).is_some())
        };
        let label = match origin {
            Origin::Exporter => match promql::counted_label(query) {
                Some(label) if !all_have(&label) => return None,
                label => label,
            },
            Origin::ReplicaManager => Some(broker_label(series)?.to_owned()),
        };
        let (counts, mut brokers): (Counts, BTreeSet<String>) = if let Some(label) = &label {
            let brokers =
                counted.iter().filter_map(|one| one.label(label)).map(str::to_owned).collect();
            (Counts::Brokers(parse_broker_counts(&counted, label)?), brokers)
        } else if all_have("topic") && all_have("partition") {
            let partitions =
                counted.iter().map(|one| LeaderHistory::read(one)).collect::<Option<Vec<_>>>()?;
            let ids: BTreeSet<i32> =
                partitions.iter().flat_map(|one| &one.samples).map(|(_, leader)| *leader).collect();
            (Counts::Partitions(partitions), ids.iter().map(i32::to_string).collect())
        } else {
            return None;
        };
        let times = counts.times();
        // An exporter's labels give its own location, not the broker's.
        let group = |one: &Series| {
            let group = LabelRole::BrokerLocation
                .find(|label| one.label(label))
                .filter(|_| origin == Origin::ReplicaManager)?;
            Some((one.label(label.as_ref()?)?.to_owned(), group.to_owned()))
        };
        let groups = counted.iter().filter_map(|one| group(one)).collect();
        let own_label = label.as_deref().filter(|_| origin == Origin::ReplicaManager);
        let duplicates =
            own_label.map(|label| find_duplicates(&counted, label)).unwrap_or_default();
        let context = Context::read(series, own_label);
        brokers.extend(context.brokers().cloned());
        let looks_back = query.contains("[1d]") || times.len() > 1 && brokers.len() > 1;
        (!times.is_empty()).then(|| Self {
            origin,
            metric,
            doubled: duplicates.values().next().map(|broker| (*broker).to_owned()),
            duplicate_times: duplicates.into_keys().collect(),
            reports_leaderless: brokers.remove(NO_LEADER),
            known: KnownBrokers::read(series),
            lists_all_brokers: looks_back
                && !own_label.is_some_and(|label| promql::has_matcher_on(query, label)),
            omits_topics: false,
            is_partial: false,
            times,
            counts,
            brokers,
            groups,
            context,
        })
    }

    /// The sample times, in order.
    pub fn times(&self) -> Vec<Micros> {
        self.times.iter().copied().collect()
    }

    /// The latest sample time up to `at`, or else the first.
    pub fn nearest(&self, at: Micros) -> Option<Micros> {
        self.times.range(..=at).next_back().or_else(|| self.times.first()).copied()
    }

    /// The unchecked counts at one of its times; see [`Self::distribution`].
    pub fn at(&self, at: Micros, known: &KnownBrokers) -> Leadership {
        Roster::new(self, known).count_at(at)
    }

    /// Filters by topic, if the response has topic labels.
    pub fn keep_topics(&mut self, predicate: impl Fn(&str) -> bool) {
        if let Counts::Partitions(partitions) = &mut self.counts {
            for partition in partitions {
                partition.is_selected = predicate(&partition.topic);
                self.omits_topics |= !partition.is_selected;
            }
        }
    }

    /// The partitions at a sample time, if the response lists them.
    pub fn partitions_at(&self, at: Micros) -> Option<Vec<Partition>> {
        let Counts::Partitions(partitions) = &self.counts else { return None };
        let partition = |one: &LeaderHistory| {
            let leader = Some(one.at(at)?.to_string()).filter(|leader| leader != NO_LEADER);
            Some(Partition {
                topic: one.topic.clone(),
                partition: one.partition,
                leader,
                ..Partition::default()
            })
        };
        Some(partitions.iter().filter(|one| one.is_selected).filter_map(partition).collect())
    }
}

/// Whether the source left out series. Pieces of the window that were not answered leave the other
/// pieces whole.
pub(super) fn is_partial(reading: &Reading) -> bool {
    reading.truncated.is_some() || reading.missing.len() > usize::from(reading.unanswered.is_some())
}

/// Counts the selected partitions per leader. A broker that leads only other partitions gets zero.
fn count_leaders_at(partitions: &[LeaderHistory], at: Micros) -> BTreeMap<String, Count> {
    let mut brokers: BTreeMap<i32, u64> = BTreeMap::new();
    for (partition, leader) in partitions.iter().filter_map(|one| Some((one, one.at(at)?))) {
        *brokers.entry(leader).or_default() += u64::from(partition.is_selected);
    }
    brokers
        .into_iter()
        .map(|(id, led)| (id.to_string(), Count { led: Some(led), replicas: None }))
        .collect()
}

/// The numbers of brokers by time; `None` if a value is not a count. In older evidence, NaN marks a
/// broker that no longer reports.
fn parse_broker_counts(
    series: &[&Series],
    label: &str,
) -> Option<BTreeMap<Micros, BTreeMap<String, Count>>> {
    let mut times: BTreeMap<Micros, BTreeMap<String, Count>> = BTreeMap::new();
    for one in series {
        let broker = one.label(label)?;
        let counts_replicas = one.label(COUNTS_LABEL) == Some(REPLICAS);
        for point in one.points.iter().filter(|point| !point.value.value().is_nan()) {
            let count = times.entry(point.at).or_default().entry(broker.to_owned()).or_default();
            let sum = if counts_replicas { &mut count.replicas } else { &mut count.led };
            *sum = Some(sum.unwrap_or(0) + to_count(point.value.value())?);
        }
    }
    Some(times)
}

/// The times at which a broker has several series of the same count, each with one such broker.
fn find_duplicates<'a>(series: &[&'a Series], label: &str) -> BTreeMap<Micros, &'a str> {
    let (mut seen, mut duplicates) = (BTreeMap::new(), BTreeMap::new());
    for (broker, one) in series.iter().filter_map(|one| Some((one.label(label)?, one))) {
        let times: &mut BTreeSet<Micros> =
            seen.entry((broker, one.label(COUNTS_LABEL))).or_default();
        for point in one.points.iter().filter(|point| !point.value.value().is_nan()) {
            if !times.insert(point.at) {
                duplicates.entry(point.at).or_insert(broker);
            }
        }
    }
    duplicates
}

fn to_count(value: f64) -> Option<u64> {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "checked to be whole and in range"
    )]
    ((0.0..1e15).contains(&value) && value.fract() == 0.0).then_some(value as u64)
}
