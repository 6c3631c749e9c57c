//! The kinds of events, their versions, and the JSON of their bodies.

use crate::attribute::Stored;
use crate::subjects::{self, Form, SUBJECTS};
use evidence::query::QuerySpec;
use ledger::model::event::{ActionEvent, Event, EvidenceEvent, HypothesisEvent, ItemEvent};
use ledger::model::system_event::SystemEvent;
use serde::Serialize;
use serde::de::Error;
use serde_json::{Value, json};

const ATTRIBUTE_SET: &str = "attribute.set";

/// An event as it is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Encoded {
    pub kind: &'static str,
    pub version: u16,
    pub body: Value,
}

/// The event type of a ledger.
pub trait LedgerEvent: Sized {
    /// Every kind that this build reads, with its latest version.
    fn list_kinds() -> impl Iterator<Item = (&'static str, u16)>;

    /// Uses the lowest version that can hold the event.
    fn encode(&self) -> Encoded;

    /// Reads a body of any known version.
    fn decode(kind: &str, body: Value) -> serde_json::Result<Self>;
}

impl LedgerEvent for Event {
    fn list_kinds() -> impl Iterator<Item = (&'static str, u16)> {
        let kinds = SUBJECTS.iter().flat_map(|subject| subject.kinds);
        kinds.map(|kind| (kind.name, kind.version)).chain([(ATTRIBUTE_SET, 2)])
    }

    fn encode(&self) -> Encoded {
        match subjects::encode(self) {
            Form::Attribute(stored) => {
                Encoded { kind: ATTRIBUTE_SET, version: stored.version(), body: json!(stored) }
            }
            Form::Kind(kind) => {
                let version =
                    if find_query(self).is_some_and(QuerySpec::has_new_form) { 2 } else { 1 };
                Encoded { kind, version, body: untag(serialize_variant(self)) }
            }
        }
    }

    fn decode(kind: &str, body: Value) -> serde_json::Result<Self> {
        Ok(decode_event(kind, body)?.event)
    }
}

impl LedgerEvent for SystemEvent {
    fn list_kinds() -> impl Iterator<Item = (&'static str, u16)> {
        [("server.started", 1), ("person.added", 1), ("source.switched", 1)].into_iter()
    }

    fn encode(&self) -> Encoded {
        let kind = match self {
            Self::ServerStarted { .. } => "server.started",
            Self::PersonAdded { .. } => "person.added",
            Self::SourceSwitched { .. } => "source.switched",
        };
        Encoded { kind, version: 1, body: serialize_variant(self) }
    }

    fn decode(kind: &str, body: Value) -> serde_json::Result<Self> {
        serde_json::from_value(tag(kind, body))
    }
}

/// An event of an incident, as it was read.
#[derive(Clone, Debug, PartialEq)]
pub struct Decoded {
    pub event: Event,
    /// Whether the event lacks a stored value that its type cannot hold, as after a redaction.
    pub is_damaged: bool,
}

/// Like [`LedgerEvent::decode`], and also tells whether a value is damaged.
pub fn decode_event(kind: &str, body: Value) -> serde_json::Result<Decoded> {
    if kind != ATTRIBUTE_SET {
        return Ok(Decoded { event: decode_fields(kind, body)?, is_damaged: false });
    }
    let stored = Stored::from_body(body)?;
    let event = SUBJECTS
        .iter()
        .find_map(|subject| (subject.decode)(&stored))
        .unwrap_or(Event::Item(ItemEvent::Misplaced {}));
    Ok(Decoded { event, is_damaged: stored.is_damaged() })
}

/// The query whose form decides the version of the event.
fn find_query(event: &Event) -> Option<&QuerySpec> {
    match event {
        Event::Evidence(EvidenceEvent::QueryAsked { query, .. })
        | Event::Evidence(EvidenceEvent::QueryNotSent { query, .. }) => Some(&query.ask),
        Event::Hypothesis(HypothesisEvent::PredictionSealed { concerns, .. }) => {
            Some(&concerns.as_ref()?.query.ask)
        }
        Event::Evidence(EvidenceEvent::ResultDiagnosed(diagnosis)) => {
            Some(&diagnosis.correction.as_ref()?.ask)
        }
        Event::Action(ActionEvent::EffectExpected { effect, .. })
        | Event::Action(ActionEvent::MetricChosen { effect, .. }) => Some(&effect.ask),
        _ => None,
    }
}

fn decode_fields(kind: &str, mut body: Value) -> serde_json::Result<Event> {
    // The first timeline entries had this flag instead of a kind.
    if kind == "moment.added"
        && let Some(fields) = body.as_object_mut()
        && fields.get("change") == Some(&Value::Bool(true))
    {
        fields.insert("kind".to_owned(), "change".into());
    }
    for subject in SUBJECTS {
        if let Some(known) = subject.kinds.iter().find(|known| known.name == kind) {
            return serde_json::from_value(tag(subject.variant, tag(known.variant, body)));
        }
    }
    Err(Error::custom("the kind is unknown"))
}

/// The JSON of an enum's value, without the name of its variant.
fn serialize_variant(event: &impl Serialize) -> Value {
    // Serialization fails only for non-string map keys, which no event has. Decoding would report
    // the resulting null.
    untag(serde_json::to_value(event).unwrap_or_default())
}

fn tag(variant: &str, content: Value) -> Value {
    Value::Object([(variant.to_owned(), content)].into_iter().collect())
}

fn untag(mut tagged: Value) -> Value {
    let content = tagged.as_object_mut().and_then(|members| members.values_mut().next());
    content.map(Value::take).unwrap_or_default()
}
