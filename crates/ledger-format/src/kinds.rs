//! The kinds of events, their versions, and the JSON of their bodies.

use crate::attribute::Stored;
use crate::{subjects, unconverted};
use evidence::query::QuerySpec;
use ledger::model::event::Event;
use ledger::model::system_event::SystemEvent;
use serde::Serialize;
use serde::de::DeserializeOwned;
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
    const KINDS: &'static [(&'static str, u16)];

    /// Uses the lowest version that can hold the event.
    fn encode(&self) -> Encoded;

    /// Reads a body of any known version.
    fn decode(kind: &str, body: Value) -> serde_json::Result<Self>;
}

impl LedgerEvent for Event {
    const KINDS: &'static [(&'static str, u16)] = &[
        ("incident.opened", 1),
        ("incident.described", 1),
        ("incident.state_changed", 1),
        ("incident.severity_changed", 1),
        ("incident.closed", 1),
        ("incident.reopened", 1),
        ("member.joined", 1),
        ("command.handed_over", 1),
        ("solo.ended", 1),
        ("stream.opened", 1),
        ("stream.owned", 1),
        ("pass.started", 1),
        ("question.asked", 1),
        ("question.seen", 1),
        ("question.taken", 1),
        ("question.reassigned", 1),
        ("question.answered", 1),
        ("question.closed", 1),
        ("query.asked", 2),
        ("query.answered", 1),
        ("query.ended", 1),
        ("query.not_sent", 2),
        ("evidence.added", 1),
        ("finding.recorded", 1),
        ("finding.completed", 1),
        ("finding.amended", 1),
        ("claim.retracted", 1),
        ("claims.affirmed", 1),
        ("hunch.noted", 1),
        ("hypothesis.proposed", 1),
        ("refuter.added", 1),
        ("refuter.looked_for", 1),
        ("hypothesis.related", 1),
        ("hypothesis.demoted", 1),
        ("cause.proposed", 1),
        ("evidence.rated", 1),
        ("answer.expected", 1),
        ("absence.excused", 1),
        ("prediction.sealed", 2),
        ("prediction.scored", 1),
        ("contradiction.noted", 1),
        ("contradiction.explained", 1),
        ("action.proposed", 1),
        ("action.expects", 2),
        ("action.decided", 1),
        ("action.done", 1),
        ("action.corrected", 1),
        ("action.confirmed", 1),
        ("effect.measured", 1),
        ("impact.written", 1),
        ("stand.written", 1),
        ("update.due", 1),
        ("paragraph.written", 1),
        ("paragraph.revised", 1),
        ("moment.added", 1),
        ("moment.corrected", 1),
        ("milestone.named", 1),
        ("pass.ended", 1),
        ("finding.mended", 1),
        ("mend.checked", 1),
        ("watch.pinned", 1),
        ("watch.read", 1),
        ("watch.ended", 1),
        ("thing.pinned", 1),
        ("part.written", 1),
        ("comment.made", 1),
        ("follow_up.recorded", 1),
        ("follow_up.assigned", 1),
        ("follow_up.closed", 1),
        ("alias.set", 1),
        ("post_mortem.published", 1),
        ("post_mortem.signed", 1),
        ("text.redacted", 1),
        ("attribute.set", 2),
        ("query.linked", 1),
        ("result.diagnosed", 2),
        ("text.edited", 1),
        ("chart.pinned", 1),
        ("trap.raised", 1),
        ("trap.saved", 1),
        ("trap.shared", 1),
        ("trap.muted", 1),
        ("role.assigned", 1),
        ("solo.started", 1),
        ("incident.visibility_set", 1),
        ("source.mode_set", 1),
        ("status.backdated", 1),
        ("action.metric_chosen", 2),
    ];

    fn encode(&self) -> Encoded {
        if let Some(stored) = subjects::encode(self).or_else(|| unconverted::encode(self)) {
            return Encoded { kind: ATTRIBUTE_SET, version: stored.version(), body: json!(stored) };
        }
        let version = if find_query(self).is_some_and(QuerySpec::has_new_form) { 2 } else { 1 };
        encode_tagged(self.kind(), version, self)
    }

    fn decode(kind: &str, body: Value) -> serde_json::Result<Self> {
        Ok(decode_event(kind, body)?.event)
    }
}

impl LedgerEvent for SystemEvent {
    const KINDS: &'static [(&'static str, u16)] =
        &[("server.started", 1), ("person.added", 1), ("source.switched", 1)];

    fn encode(&self) -> Encoded {
        let kind = match self {
            Self::ServerStarted { .. } => "server.started",
            Self::PersonAdded { .. } => "person.added",
            Self::SourceSwitched { .. } => "source.switched",
        };
        encode_tagged(kind, 1, self)
    }

    fn decode(kind: &str, body: Value) -> serde_json::Result<Self> {
        decode_tagged(kind, body)
    }
}

/// An event of an incident, as it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    pub event: Event,
    /// Whether the event lacks a stored value that its type cannot hold, as after a redaction.
    pub is_damaged: bool,
}

/// Like [`LedgerEvent::decode`], and also tells whether a value is damaged.
pub fn decode_event(kind: &str, body: Value) -> serde_json::Result<Decoded> {
    if kind != ATTRIBUTE_SET {
        return Ok(Decoded { event: decode_tagged(kind, body)?, is_damaged: false });
    }
    let stored = Stored::from_body(body)?;
    let event = subjects::decode(&stored).map_or_else(|| unconverted::decode(&stored), Ok)?;
    Ok(Decoded { event, is_damaged: stored.is_damaged() })
}

/// The query whose form decides the version of the event.
fn find_query(event: &Event) -> Option<&QuerySpec> {
    match event {
        Event::QueryAsked { query, .. } | Event::QueryNotSent { query, .. } => Some(&query.ask),
        Event::PredictionSealed { concerns, .. } => Some(&concerns.as_ref()?.query.ask),
        Event::ResultDiagnosed(diagnosis) => Some(&diagnosis.correction.as_ref()?.ask),
        Event::ActionExpects { effect, .. } | Event::MetricChosen { effect, .. } => {
            Some(&effect.ask)
        }
        _ => None,
    }
}

/// Takes the body from an event that is serialized as `{kind: body}`.
fn encode_tagged(kind: &'static str, version: u16, event: &impl Serialize) -> Encoded {
    // Serialization fails only for non-string map keys, which no event has. Decoding would report
    // the resulting null.
    let mut tagged = serde_json::to_value(event).unwrap_or_default();
    Encoded { kind, version, body: tagged.get_mut(kind).map(Value::take).unwrap_or_default() }
}

fn decode_tagged<E: DeserializeOwned>(kind: &str, body: Value) -> serde_json::Result<E> {
    serde_json::from_value(Value::Object([(kind.to_owned(), body)].into_iter().collect()))
}
