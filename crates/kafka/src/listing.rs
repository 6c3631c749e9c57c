//! Leadership from the output of a command line tool.

use super::isr_gaps::find_isr_gaps;
use super::rpk::mark_read_lines;
use super::topics::{Description, find_incomplete_topics, has_partitions, parse_description};
use super::{
    Coverage, Distribution, KnownBrokers, Leadership, Partition, ReplicaHealth, Shortfall,
    leadership, rpk_leadership,
};
use std::collections::{BTreeMap, BTreeSet};

/// Parsed output of `kafka-topics --describe` or rpk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listing {
    content: Content,
    read_lines: Vec<bool>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Content {
    Describe { partitions: Vec<Partition>, incomplete_topics: BTreeSet<String>, shows_isr: bool },
    Rpk(Leadership),
}

impl Listing {
    /// Whether [`Self::parse`] would succeed. It stops at the first partition of describe output.
    pub fn recognizes(text: &str) -> bool {
        has_partitions(text) || rpk_leadership(text).is_some()
    }

    /// `None` if the text is the output of neither tool.
    pub fn parse(text: &str) -> Option<Self> {
        let Description { partitions, shows_isr, read_lines } = parse_description(text);
        if partitions.is_empty() {
            let content = Content::Rpk(rpk_leadership(text)?);
            return Some(Self { content, read_lines: mark_read_lines(text) });
        }
        let incomplete_topics = find_incomplete_topics(text, &partitions);
        let content = Content::Describe { partitions, incomplete_topics, shows_isr };
        Some(Self { content, read_lines })
    }

    /// For each line of the parsed text, whether it was understood.
    pub fn read_lines(&self) -> &[bool] {
        &self.read_lines
    }

    /// The command that printed it.
    pub fn tool(&self) -> &'static str {
        match self.content {
            Content::Describe { .. } => "kafka-topics --describe",
            Content::Rpk(_) => "rpk",
        }
    }

    /// `None` if it has only counts per broker.
    pub fn partitions(&self) -> Option<&[Partition]> {
        match &self.content {
            Content::Describe { partitions, .. } => Some(partitions),
            Content::Rpk(_) => None,
        }
    }

    /// Drops the other topics, if it names topics.
    pub fn keep_topics(&mut self, predicate: impl Fn(&str) -> bool) {
        if let Content::Describe { partitions, incomplete_topics, .. } = &mut self.content {
            partitions.retain(|partition| predicate(&partition.topic));
            incomplete_topics.retain(|topic| predicate(topic));
        }
    }

    /// Counts the leaders. `known` supplies host names.
    pub fn distribution(&self, known: &KnownBrokers) -> Distribution {
        let (partitions, is_partial, shows_isr) = match &self.content {
            Content::Describe { partitions, incomplete_topics, shows_isr } => {
                (partitions, !incomplete_topics.is_empty(), *shows_isr)
            }
            Content::Rpk(counts) => return Distribution::from_counts(counts.clone().named(known)),
        };
        let mut counts = leadership(partitions).named(known);
        if is_partial || !shows_isr {
            // A broker may be in ISRs that the text does not show.
            for broker in &mut counts.brokers {
                broker.out = None;
                broker.led.get_or_insert(0);
                broker.in_sync = broker.in_sync.filter(|_| shows_isr);
            }
        }
        let coverage = Coverage {
            shortfall: is_partial.then_some(Shortfall::PartialListing),
            ..Coverage::default()
        };
        let mut replicas = check_replicas(partitions);
        replicas.under_replicated = replicas.under_replicated.filter(|_| shows_isr);
        let isr_gaps = if is_partial && shows_isr { find_isr_gaps(partitions) } else { Vec::new() };
        Distribution { isr_gaps, ..Distribution::new(counts, coverage, replicas) }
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
