//! Decides whether an incident shows the Kafka pages.

use crate::model::event::Material;
use crate::model::state::{Evidence, EvidenceKind, State};

const KAFKA_NAMES: [&str; 3] = ["kafka", "redpanda", "strimzi"];
/// These suggest Kafka, but the other systems use them too.
const SHARED_TERMS: [&str; 4] = ["broker", "consumer group", "consumer lag", "under-replicated"];
const OTHER_SYSTEMS: [&str; 9] =
    ["rabbit", "amqp", "activemq", "rocketmq", "mqtt", "pulsar", "jetstream", "celery", "hdfs"];

/// Follows the coordinator's choice, and [`uses_kafka`] until there is one.
pub fn shows_kafka_views(state: &State) -> bool {
    state.settings.shows_kafka_views.unwrap_or_else(|| uses_kafka(state))
}

/// Whether the incident's description, streams or evidence mention Kafka. A word such as "broker"
/// counts only if no other such system is mentioned, and never in a query, which may quote any log
/// line.
pub fn uses_kafka(state: &State) -> bool {
    let details = state.incident.iter().flat_map(|incident| {
        [&incident.title, &incident.description].into_iter().chain(incident.labels.values())
    });
    let streams =
        state.streams.iter().flat_map(|stream| stream.source.iter().chain([&stream.name]));
    let evidence = || state.evidence.values();
    let descriptions = details.chain(streams).map(String::as_str);
    let mut descriptions =
        descriptions.chain(evidence().filter_map(|record| list_names(record)).flatten());
    let queries = evidence().filter_map(|record| record.run()).map(|run| &run.query.ask);
    let queries = queries.flat_map(|query| [query.text(), query.index().unwrap_or_default()]);
    let mut texts = descriptions.clone().chain(queries);
    texts.clone().any(|text| mentions(text, &KAFKA_NAMES))
        || descriptions.any(|text| mentions(text, &SHARED_TERMS))
            && !texts.any(|text| mentions(text, &OTHER_SYSTEMS))
}

/// The title and the file name of evidence that somebody added.
fn list_names(evidence: &Evidence) -> Option<[&str; 2]> {
    let EvidenceKind::Material { title, material, .. } = &evidence.what else { return None };
    Some([title, if let Material::File { name } = material { name } else { "" }])
}

fn mentions(text: &str, terms: &[&str]) -> bool {
    let text = text.to_ascii_lowercase();
    terms.iter().any(|term| text.contains(term))
}
