//! Leadership from the output of a command line tool.

use super::topics::{find_incomplete_topics, has_partitions};
use super::{
    Coverage, Distribution, KnownBrokers, Leadership, Partition, ReplicaHealth, Shortfall,
    leadership, partitions, rpk_leadership,
};
use std::collections::{BTreeMap, BTreeSet};

/// Parsed output of `kafka-topics --describe` or rpk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listing(Content);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Content {
    Describe { partitions: Vec<Partition>, incomplete_topics: BTreeSet<String> },
    Rpk(Leadership),
}

impl Listing {
    /// Whether [`Self::parse`] would succeed. It stops at the first partition of describe output.
    pub fn recognizes(text: &str) -> bool {
        has_partitions(text) || rpk_leadership(text).is_some()
    }

    /// `None` if the text is the output of neither tool.
    pub fn parse(text: &str) -> Option<Self> {
        let partitions = partitions(text);
        if partitions.is_empty() {
            return rpk_leadership(text).map(|counts| Self(Content::Rpk(counts)));
        }
        Some(Self(Content::Describe {
            incomplete_topics: find_incomplete_topics(text, &partitions),
            partitions,
        }))
    }

    /// The command that printed it.
    pub fn tool(&self) -> &'static str {
        match self.0 {
            Content::Describe { .. } => "kafka-topics --describe",
            Content::Rpk(_) => "rpk",
        }
    }

    /// `None` if it has only counts per broker.
    pub fn partitions(&self) -> Option<&[Partition]> {
        match &self.0 {
            Content::Describe { partitions, .. } => Some(partitions),
            Content::Rpk(_) => None,
        }
    }

    /// Drops the other topics, if it names topics.
    pub fn keep_topics(&mut self, predicate: impl Fn(&str) -> bool) {
        if let Content::Describe { partitions, incomplete_topics } = &mut self.0 {
            partitions.retain(|partition| predicate(&partition.topic));
            incomplete_topics.retain(|topic| predicate(topic));
        }
    }

    /// Counts the leaders. `known` supplies host names.
    pub fn distribution(&self, known: &KnownBrokers) -> Distribution {
        let (partitions, is_partial) = match &self.0 {
            Content::Describe { partitions, incomplete_topics } => {
                (partitions, !incomplete_topics.is_empty())
            }
            Content::Rpk(counts) => return Distribution::from_counts(counts.clone().named(known)),
        };
        let mut counts = leadership(partitions).named(known);
        if is_partial {
            // A broker may be in sync in partitions that are not listed.
            for broker in &mut counts.brokers {
                broker.out = None;
                broker.led.get_or_insert(0);
            }
        }
        let coverage = Coverage {
            shortfall: is_partial.then_some(Shortfall::PartialListing),
            ..Coverage::default()
        };
        Distribution::new(counts, coverage, check_replicas(partitions))
    }
}

fn check_replicas(partitions: &[Partition]) -> ReplicaHealth {
    if partitions.iter().any(|partition| partition.replicas.is_empty()) {
        return ReplicaHealth::default();
    }
    let count = |matches: fn(&&Partition) -> bool| {
        u64::try_from(partitions.iter().filter(matches).count()).ok()
    };
    let mut preferred: BTreeMap<&str, u64> = BTreeMap::new();
    for broker in partitions.iter().filter_map(|partition| partition.replicas.first()) {
        *preferred.entry(broker).or_default() += 1;
    }
    ReplicaHealth {
        // Like Kafka, this does not count replicas that a reassignment is still adding.
        under_replicated: count(|partition| {
            partition.in_sync.len() + partition.adding.len() < partition.replicas.len()
        }),
        non_preferred: count(|partition| partition.leader.as_ref() != partition.replicas.first()),
        most_preferred: preferred.into_values().max(),
    }
}
