//! Leadership parsed from one piece of evidence: a Prometheus response, or the output of
//! `kafka-topics --describe` or rpk.

use analysis::framework::registry::BlobContent;
use analysis::framework::selection::step_of;
use evidence::time::{Micros, Window};
use kafka::{Distribution, KnownBrokers, LeadershipSeries, Listing, Origin, Partition};
use ledger::id::EvidenceId;
use ledger::model::state::EvidenceKind;
use regex::{Regex, RegexBuilder};
use std::collections::BTreeSet;

/// The longest expression for a set of topics, in bytes.
const MAX_TOPICS_BYTES: usize = 500;
/// Size limit of the compiled topic pattern.
const MAX_COMPILED_BYTES: usize = 1 << 20;

pub(super) struct LeadershipReading {
    pub id: EvidenceId,
    /// Names the source: "from the brokers (...)".
    pub description: String,
    /// The source's warning about omitted data; may be empty.
    pub omitted: String,
    /// The window and the step in seconds of a range query.
    pub range: Option<(Window, u32)>,
    content: Content,
}

/// A reading at one of its times.
pub(super) struct Snapshot {
    pub id: EvidenceId,
    pub description: String,
    pub at: Micros,
    pub distribution: Distribution,
    /// Loaded only for comparing two snapshots, and only if the evidence names partitions.
    pub partitions: Option<Vec<Partition>>,
}

enum Content {
    Metric(Box<LeadershipSeries>),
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
            return Some(Self { id, description, omitted: String::new(), range: None, content });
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
            content: Content::Metric(Box::new(led)),
        })
    }

    /// Keeps only these topics, if the evidence names topics.
    pub(crate) fn filter_topics(mut self, topics: &Topics) -> Self {
        match &mut self.content {
            Content::Listing(listing, _) => listing.keep_topics(|topic| topics.contains(topic)),
            Content::Metric(led) => led.keep_topics(|topic| topics.contains(topic)),
        }
        self
    }

    pub(crate) fn has_topics(&self) -> bool {
        self.times().first().is_some_and(|at| self.partitions(*at).is_some())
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

    pub fn partitions(&self, at: Micros) -> Option<Vec<Partition>> {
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
            partitions: None,
        }
    }
}

/// A set of topics.
pub(super) enum Topics {
    All,
    Named(BTreeSet<String>),
    Matching(Regex),
}

impl Topics {
    /// Reads names separated by commas or spaces, or a regular expression between slashes.
    pub fn parse(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if text.len() > MAX_TOPICS_BYTES {
            return Err(format!("longer than {MAX_TOPICS_BYTES} bytes"));
        }
        if let Some(expression) = text.strip_prefix('/') {
            let expression = expression.strip_suffix('/').unwrap_or(expression);
            let anchored = format!("^(?:{expression})$");
            return RegexBuilder::new(&anchored)
                .size_limit(MAX_COMPILED_BYTES)
                .build()
                .map(Self::Matching)
                .map_err(|error| error.to_string());
        }
        let names: BTreeSet<String> = text
            .split([',', ' ', '\n'])
            .filter(|name| !name.is_empty())
            .map(str::to_owned)
            .collect();
        Ok(if names.is_empty() { Self::All } else { Self::Named(names) })
    }

    fn contains(&self, topic: &str) -> bool {
        match self {
            Self::All => true,
            Self::Named(names) => names.contains(topic),
            Self::Matching(expression) => expression.is_match(topic),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn contains(text: &str, topic: &str) -> bool {
        Topics::parse(text).unwrap().contains(topic)
    }

    #[test]
    fn a_topic_filter_matches_whole_names() {
        assert!(contains("", "core.events"));
        assert!(
            contains("audit, core.events", "core.events")
                && !contains("audit, core", "core.events")
        );
        assert!(contains("/core\\..*/", "core.events") && !contains("/core/", "core.events"));
    }

    #[test]
    fn an_invalid_expression_is_refused() {
        assert!(Topics::parse("/core[/").is_err());
        assert!(Topics::parse(&"a".repeat(MAX_TOPICS_BYTES + 1)).is_err());
    }
}
