//! Authenticated callers and their display names.

use crate::id::{ActorId, EvidenceId, StreamKey};
use crate::model::event::Role;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The author of the events that Inquest records by itself.
pub const SYSTEM_ACTOR: &str = "inquest";

/// An authenticated caller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Actor {
    pub id: ActorId,
    pub nature: ActorKind,
    pub via: AuthMethod,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ActorKind {
    Person,
    Agent,
    /// Inquest itself, such as startup recovery or the query runner.
    System,
}

/// How a caller authenticated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
pub enum AuthMethod {
    Account {
        /// May manage users and sources.
        admin: bool,
    },
    /// A join link for this incident. The server has already checked its incident and expiry.
    Link { role: Role },
    /// An upload token. It may only add to this stream and end the stream's ongoing timeline
    /// entries.
    Upload { stream: StreamKey },
    /// The CLI on the server's own machine.
    CommandLine,
}

/// A display name. Stored outside the hash chain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Name {
    pub name: String,
    /// Joined through a link, so the name is unverified.
    pub by_link: bool,
    pub agent: bool,
}

/// Display names by actor. An actor without an entry is shown by ID.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Names(pub BTreeMap<ActorId, Name>, #[serde(skip)] Speakers);

/// Who made each statement. `None` stands for somebody who has no name on the server.
pub type Speakers = BTreeMap<EvidenceId, Option<ActorId>>;

impl Names {
    pub fn new(names: BTreeMap<ActorId, Name>) -> Self {
        Self(names, Speakers::new())
    }

    /// For an imported incident, whose statements use the names of another server.
    pub fn with_speakers(self, speakers: Speakers) -> Self {
        Self(self.0, speakers)
    }

    /// The actor who made a statement. `typed` is the speaker's name as the statement gives it.
    pub fn find_speaker(&self, statement: EvidenceId, typed: &str) -> Option<&ActorId> {
        let Self(names, speakers) = self;
        if let Some(speaker) = speakers.get(&statement) {
            return speaker.as_ref();
        }
        names.iter().find(|(_, known)| known.name.eq_ignore_ascii_case(typed)).map(|(id, _)| id)
    }
}
