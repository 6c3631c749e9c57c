//! Leadership parsed from one piece of evidence: a Prometheus response, or the output of
//! `kafka-topics --describe` or rpk.

use analysis::framework::registry::{BlobContent, Shared};
use analysis::framework::selection::step_of;
use evidence::time::{Micros, Window};
use kafka::{Distribution, KnownBrokers, LeadershipSeries, Listing, Origin, Partition};
use ledger::id::EvidenceId;
use ledger::model::state::EvidenceKind;
use regex::{Regex, RegexBuilder};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The fewest timestamps that make a history.
const MIN_HISTORY_SAMPLES: usize = 3;
/// The longest expression for a set of topics, in bytes.
const MAX_TOPICS_BYTES: usize = 500;
/// Size limit of the compiled topic pattern.
const MAX_COMPILED_BYTES: usize = 1 << 20;
/// A parsed response takes up to about this many times the memory of its body.
const PARSED_GROWTH: usize = 4;

#[derive(Clone)]
pub(super) struct LeadershipReading {
    pub id: EvidenceId,
    /// Names the source: "from the brokers (...)".
    pub description: String,
    /// The source's warning about omitted data; may be empty.
    pub omitted: String,
    /// The window and the step in seconds of a range query.
    pub range: Option<(Window, u32)>,
    /// The topics that were picked out of the evidence.
    pub kept: Option<Topics>,
    content: Content,
}

/// A reading at one of its times.
pub(super) struct Snapshot {
    pub id: EvidenceId,
    pub description: String,
    pub at: Micros,
    pub distribution: Distribution,
    /// `None` unless the evidence names partitions.
    pub partitions: Option<Vec<Partition>>,
}

#[derive(Clone)]
enum Content {
    Metric(Arc<LeadershipSeries>),
    /// Tool output with the time it was captured, or else added.
    Listing(Listing, Micros),
}

impl LeadershipReading {
    pub fn read(blob: BlobContent<'_>, taken_at: Option<Micros>) -> Option<Self> {
        let (record, id) = (blob.record, blob.record.id);
        if let EvidenceKind::Material { .. } = &record.what {
            let listing = Listing::parse(&String::from_utf8_lossy(blob.bytes))?;
            let description = format!(
                "from output of {}{}",
                listing.tool(),
                if taken_at.is_some() { "" } else { ", dated when it was added" }
            );
            let content = Content::Listing(listing, taken_at.unwrap_or(record.recorded.at));
            let omitted = String::new();
            return Some(Self { id, description, omitted, range: None, kept: None, content });
        }
        let (query, reading) = blob.response()?;
        let led = LeadershipSeries::from_reading(query, &reading)?;
        let omitted =
            reading.truncated.into_iter().chain(reading.missing).collect::<Vec<_>>().join("; ");
        let source = match led.origin {
            Origin::Exporter => "the Kafka exporter",
            Origin::ReplicaManager => "the brokers",
        };
        let range = step_of(query).map(|step_secs| (query.window, step_secs));
        Some(Self {
            id,
            description: format!("from {source} ({})", led.metric),
            omitted,
            range,
            kept: None,
            content: Content::Metric(Arc::new(led)),
        })
    }

    /// For a response, which unlike tool output has its own times.
    pub fn read_shared(blob: BlobContent<'_>) -> Option<(Shared, usize)> {
        let bytes = blob.bytes.len() * PARSED_GROWTH;
        Some((Arc::new(Self::read(blob, None)?) as Shared, bytes))
    }

    /// Keeps only these topics. Returns `false`, and changes nothing, unless the evidence names them
    /// at its first or its last time.
    pub(crate) fn keep_topics(&mut self, topics: Topics) -> bool {
        let times = self.times();
        let ends: BTreeSet<Micros> =
            times.first().into_iter().chain(times.last()).copied().collect();
        let partitions = ends.into_iter().filter_map(|at| self.partitions(at)).flatten();
        if !topics.are_among(&partitions.map(|partition| partition.topic).collect()) {
            return false;
        }
        match &mut self.content {
            Content::Listing(listing, _) => listing.keep_topics(|topic| topics.contains(topic)),
            Content::Metric(led) => Arc::make_mut(led).keep_topics(|topic| topics.contains(topic)),
        }
        self.kept = Some(topics);
        true
    }

    pub fn has_history(&self) -> bool {
        self.times().len() >= MIN_HISTORY_SAMPLES
    }

    /// The query's window, or else the span of its times.
    pub fn window(&self) -> Option<Window> {
        let times = self.times();
        let span = Window { start: *times.first()?, end: *times.last()? };
        Some(self.range.map_or(span, |(window, _)| window))
    }

    pub fn times(&self) -> Vec<Micros> {
        match &self.content {
            Content::Metric(led) => led.times(),
            Content::Listing(_, at) => vec![*at],
        }
    }

    /// Its latest time up to `at`, or else its first.
    pub fn nearest(&self, at: Micros) -> Option<Micros> {
        match &self.content {
            Content::Metric(led) => led.nearest(at),
            Content::Listing(_, at) => Some(*at),
        }
    }

    /// The time closest to `at` at which a metric's total is known.
    pub(crate) fn nearest_complete(&self, at: Micros, known: &KnownBrokers) -> Option<Micros> {
        if let Content::Metric(led) = &self.content {
            led.nearest_complete(at, known)
        } else {
            None
        }
    }

    /// The sample time for a request. Without one, the last complete time.
    pub(crate) fn resolve_time(
        &self,
        requested: Option<Micros>,
        known: &KnownBrokers,
    ) -> Option<Micros> {
        let end = self.window()?.end;
        self.nearest(requested.or_else(|| self.nearest_complete(end, known)).unwrap_or(end))
    }

    pub fn distribution(&self, at: Micros, known: &KnownBrokers) -> Distribution {
        match &self.content {
            Content::Metric(led) => led.distribution(at, known),
            Content::Listing(listing, _) => listing.distribution(known),
        }
    }

    /// Like [`Self::distribution`], but faster for many times.
    pub fn distributions(&self, times: &[Micros], known: &KnownBrokers) -> Vec<Distribution> {
        match &self.content {
            Content::Metric(led) => led.distributions(times, known),
            Content::Listing(listing, _) => vec![listing.distribution(known); times.len()],
        }
    }

    fn partitions(&self, at: Micros) -> Option<Vec<Partition>> {
        match &self.content {
            Content::Metric(led) => led.partitions_at(at),
            Content::Listing(listing, _) => listing.partitions().map(<[Partition]>::to_vec),
        }
    }

    pub fn snapshot(&self, at: Micros, known: &KnownBrokers) -> Snapshot {
        Snapshot {
            id: self.id,
            description: self.description.clone(),
            at,
            distribution: self.distribution(at, known),
            partitions: self.partitions(at),
        }
    }
}

/// A set of topics.
#[derive(Clone)]
pub(super) enum Topics {
    Named(BTreeSet<String>),
    /// Those that a consumer group reads.
    Subscribed {
        names: BTreeSet<String>,
        evidence: EvidenceId,
    },
    Matching(Regex),
}

impl Topics {
    /// The topics whose whole name matches a regular expression.
    pub fn matching(pattern: &str) -> Result<Self, String> {
        if pattern.len() > MAX_TOPICS_BYTES {
            return Err(format!("longer than {MAX_TOPICS_BYTES} bytes"));
        }
        let anchored = format!("^(?:{pattern})$");
        let compiled = RegexBuilder::new(&anchored).size_limit(MAX_COMPILED_BYTES).build();
        compiled.map(Self::Matching).map_err(|error| error.to_string())
    }

    /// The evidence that names a consumer group's topics.
    pub fn find_evidence(&self) -> Option<EvidenceId> {
        if let Self::Subscribed { evidence, .. } = self { Some(*evidence) } else { None }
    }

    fn contains(&self, topic: &str) -> bool {
        match self {
            Self::Named(names) | Self::Subscribed { names, .. } => names.contains(topic),
            Self::Matching(expression) => expression.is_match(topic),
        }
    }

    /// A count that lacked one of the named topics would still be said to include it.
    fn are_among(&self, listed: &BTreeSet<String>) -> bool {
        match self {
            Self::Named(names) | Self::Subscribed { names, .. } => names.is_subset(listed),
            Self::Matching(expression) => listed.iter().any(|topic| expression.is_match(topic)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_whole_names() {
        let matches = |pattern| Topics::matching(pattern).unwrap().contains("core.events");
        assert!(matches(r"core\..*") && !matches("core"));
    }

    #[test]
    fn an_invalid_expression_is_refused() {
        assert!(Topics::matching("core[").is_err());
        assert!(Topics::matching(&"a".repeat(MAX_TOPICS_BYTES + 1)).is_err());
    }
}
