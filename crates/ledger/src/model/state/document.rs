//! Comments, follow-ups, published post-mortems and redactions.

use super::Stamp;
use crate::id::{AnyId, BlobId, FollowUpId};
use crate::model::event::{Cite, Profile};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comment {
    pub stamp: Stamp,
    pub text: String,
}

/// A task for after the incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUp {
    pub id: FollowUpId,
    pub text: String,
    pub cites: Vec<Cite>,
    /// The claim that this follow-up addresses.
    pub answers: Option<AnyId>,
    /// A team or role. May be empty.
    pub owner: String,
    pub due: Option<Micros>,
    /// Ticket URL. May be empty.
    pub ticket: String,
    pub recorded: Stamp,
    /// Whether it was completed (`true`) or abandoned, and why.
    pub closed: Option<(Stamp, bool, String)>,
}

/// A published version of the post-mortem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// Starts at 1.
    pub version: u32,
    pub profile: Profile,
    /// Sequence number of the last event included.
    pub upto: u64,
    /// The changes since the previous version. May be empty.
    pub why: String,
    pub stamp: Stamp,
    /// Sign-offs, oldest first.
    pub signed: Vec<Stamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Redaction {
    pub stamp: Stamp,
    /// Sequence numbers of the rewritten events.
    pub events: Vec<u64>,
    /// The deleted blobs.
    pub bodies: Vec<BlobId>,
    pub why: String,
}
