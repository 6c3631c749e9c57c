//! Assigns timeline items to lanes.

use super::{Category, Kind, Lanes, repeats_action};
use ledger::id::{ActorId, AnyId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::event::Cite;
use ledger::model::state::State;

pub(super) struct LaneInput<'a> {
    pub id: AnyId,
    pub kind: Kind,
    /// The person who recorded the item.
    pub by: &'a ActorId,
    pub text: &'a str,
    /// The original author of an imported entry; may be empty.
    pub author: &'a str,
    pub stream: Option<&'a StreamKey>,
    /// An item without a stream uses that of the first cited item that has one.
    pub cites: &'a [Cite],
}

pub(super) fn lane_of(state: &State, names: &Names, lanes: Lanes, input: &LaneInput<'_>) -> String {
    match lanes {
        Lanes::Stream if !matches!(input.kind, Kind::Change | Kind::Alert) => {
            let key = input
                .stream
                .or_else(|| input.cites.iter().find_map(|cite| stream_of(state, cite.id)));
            let named = |key: &StreamKey| {
                state.stream(key).map_or_else(|| key.0.clone(), |stream| stream.name.clone())
            };
            key.map_or_else(|| "no stream".to_owned(), named)
        }
        Lanes::Stream => format!("{}s", input.kind.label()),
        Lanes::Kind => Category::of(state, input.id, input.kind).label().to_owned(),
        Lanes::Person => {
            names.0.get(input.by).map_or_else(|| input.by.0.clone(), |name| name.name.clone())
        }
        Lanes::Broker => find_broker(input.text)
            .or_else(|| find_broker(input.author))
            .unwrap_or_else(|| "no broker named".to_owned()),
    }
}

/// Whether a timeline item was assigned to `stream` or refers to one of its items. An action also
/// stands for the entries that repeat it.
pub fn is_from_stream(state: &State, id: AnyId, stream: &StreamKey) -> bool {
    let matches = |id: AnyId| stream_of(state, id) == Some(stream);
    let cites_it = |cites: &[Cite]| cites.iter().any(|cite| matches(cite.id));
    matches(id)
        || match id {
            AnyId::MomentId(id) => state.moments.get(&id).is_some_and(|item| cites_it(&item.cites)),
            AnyId::ActionId(id) => state.actions.get(&id).is_some_and(|action| {
                cites_it(&action.cites)
                    || state.timeline_entries().any(|entry| {
                        repeats_action(entry, action)
                            && is_from_stream(state, entry.id.into(), stream)
                    })
            }),
            AnyId::RetractionId(id) => {
                state.retractions.get(&id).is_some_and(|item| matches(item.claim))
            }
            _ => false,
        }
}

pub(super) fn stream_of(state: &State, id: AnyId) -> Option<&StreamKey> {
    match id {
        AnyId::EvidenceId(id) => state.evidence.get(&id).map(|found| &found.stream),
        AnyId::FindingId(id) => state.findings.get(&id).map(|finding| &finding.stream),
        AnyId::MomentId(id) => state.moments.get(&id).and_then(|entry| entry.stream.as_ref()),
        _ => None,
    }
}

/// Finds the first broker named in `text`: `broker A`, `broker #3`, `[Broker id=3]`, or a host or
/// pod such as `kafka03` or `my-cluster-kafka-3`. Ignores versions such as `kafka-3.9.1`.
fn find_broker(text: &str) -> Option<String> {
    let mut starts =
        text.bytes().enumerate().filter(|(_, byte)| matches!(byte, b'b' | b'B' | b'k' | b'K'));
    let name = starts.find_map(|(at, _)| {
        let after = |word: &str| {
            let rest = text.get(at + word.len()..)?;
            text.get(at..at + word.len())
                .is_some_and(|start| start.eq_ignore_ascii_case(word))
                .then_some(rest)
        };
        let host = || leading_number(after("kafka")?.trim_start_matches(['-', '_']));
        after("broker").and_then(parse_broker_name).or_else(host)
    })?;
    // `kafka03` is broker 3.
    let short = name.trim_start_matches('0');
    Some(format!("broker {}", if short.is_empty() { name } else { short }.to_ascii_uppercase()))
}

/// Parses the number or standalone letter after "broker". Rejects "brokers" and "a broker leaves".
fn parse_broker_name(rest: &str) -> Option<&str> {
    let id = rest.strip_prefix([' ', '.', '_', '-', '(']).unwrap_or(rest);
    let rest = ["id", "Id", "ID"].iter().find_map(|word| id.strip_prefix(word)).unwrap_or(rest);
    let after_separator = [": ", " #", " = ", "=\"", " ", "#", "=", "-", "_"]
        .iter()
        .find_map(|between| rest.strip_prefix(between));
    let letter = || {
        after_separator
            .map(first_word)
            .filter(|name| name.len() == 1 && name.bytes().all(|byte| byte.is_ascii_alphabetic()))
    };
    leading_number(after_separator.unwrap_or(rest)).or_else(letter)
}

/// Returns the leading number, unless it is part of a version.
fn leading_number(text: &str) -> Option<&str> {
    let name = first_word(text);
    let is_version = matches!(text.as_bytes().get(name.len()..), Some([b'.', b'0'..=b'9', ..]));
    (!name.is_empty() && name.bytes().all(|byte| byte.is_ascii_digit()) && !is_version)
        .then_some(name)
}

fn first_word(text: &str) -> &str {
    text.split(|letter: char| !letter.is_ascii_alphanumeric()).next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broker_names_are_extracted_from_text() {
        let cases = [
            ("Broker A, which leads most, blocks", Some("broker A")),
            ("two brokers down", None),
            ("a broker leaves, then broker-12 does", Some("broker 12")),
            ("brokers slow, broker 3 worst", Some("broker 3")),
            ("Disk of broker: 3 is full", Some("broker 3")),
            ("broker #3 restarted", Some("broker 3")),
            ("[Broker id=3] Shutting down", Some("broker 3")),
            ("broker.id=0 has no leader", Some("broker 0")),
            ("Alert KafkaDown firing: broker=\"2\"", Some("broker 2")),
            ("kafka03 is back", Some("broker 3")),
            ("OOMKilled: my-cluster-kafka-2.example", Some("broker 2")),
            ("We restarted a broker. A dump was taken", None),
            ("upgrade to Kafka 3.7.0", None),
            ("Upgrade to kafka-3.9.1", None),
            ("broker", None),
        ];
        for (text, expected) in cases {
            assert_eq!(find_broker(text).as_deref(), expected, "{text}");
        }
    }
}
