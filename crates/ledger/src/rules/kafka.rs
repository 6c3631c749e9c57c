//! Decides whether an incident shows the Kafka pages.

use crate::event::{Attribute, Material};
use crate::state::{Evidence, EvidenceKind, State};

const KAFKA_TERMS: [&str; 7] = [
    "kafka",
    "redpanda",
    "strimzi",
    "broker",
    "consumer group",
    "consumer lag",
    "under-replicated",
];

/// Follows the coordinator's choice, and [`uses_kafka`] until there is one.
pub fn shows_kafka_views(state: &State) -> bool {
    state
        .attribute(None, Attribute::KafkaViews)
        .map_or_else(|| uses_kafka(state), |choice| choice == "show")
}

/// Whether the incident's description, streams or evidence mention Kafka.
pub fn uses_kafka(state: &State) -> bool {
    let details = state.incident.iter().flat_map(|incident| {
        [&incident.title, &incident.description].into_iter().chain(incident.labels.values())
    });
    let streams =
        state.streams.iter().flat_map(|stream| stream.source.iter().chain([&stream.name]));
    details.chain(streams).any(|text| mentions_kafka(text))
        || state.evidence.values().any(|evidence| is_about_kafka(evidence))
}

fn is_about_kafka(evidence: &Evidence) -> bool {
    match &evidence.what {
        EvidenceKind::Run(run) => {
            mentions_kafka(run.query.ask.text())
                || run.query.ask.index().is_some_and(mentions_kafka)
        }
        EvidenceKind::Material { title, material, .. } => {
            mentions_kafka(title)
                || matches!(material, Material::File { name } if mentions_kafka(name))
        }
    }
}

fn mentions_kafka(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    KAFKA_TERMS.iter().any(|term| text.contains(term))
}
