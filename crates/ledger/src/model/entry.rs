//! Decoded ledger entries.

use crate::id::ActorId;
use crate::model::event::Event;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// An event with its metadata, as read from the store and sent to live clients. `E` is the event
/// type of an incident ledger or of the system ledger.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry<E = Event> {
    /// Position in the ledger, starting at 1.
    pub seq: u64,
    /// Recording time. Never earlier than that of the previous entry.
    pub at: Micros,
    /// The server's wall clock at recording time.
    pub wall: Micros,
    pub actor: ActorId,
    /// The name under which the event is stored, for messages. Empty if it is not stored.
    pub kind: String,
    pub event: Content<E>,
}

/// The payload of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content<E = Event> {
    Event(E),
    /// The body was erased. A later event records by whom and why.
    Redacted,
    /// This build cannot decode the event, which makes the incident read-only.
    Unreadable {
        kind: String,
        version: u16,
        why: String,
    },
}

impl<E> Content<E> {
    /// The problem kind reported for an erased event.
    pub const REDACTED: &'static str = "redacted";
}
