//! Commands for the post-mortem and follow-ups.

use crate::id::{AnyId, FollowUpId};
use crate::model::event::{Part, Profile};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "snake_case")]
pub enum DocumentCommand {
    /// Writes the text of a section.
    Write {
        part: Part,
        /// If empty, the section has only generated content.
        text: String,
    },
    /// Includes an item in the post-mortem, or removes it.
    Pin {
        id: AnyId,
        pinned: bool,
    },
    Comment {
        on: AnyId,
        text: String,
    },
    /// Sets the replacement for a name in external documents.
    SetAlias {
        name: String,
        /// An empty string removes the alias.
        alias: String,
    },
    Publish {
        profile: Profile,
        /// The changes since the previous version.
        why: String,
    },
    /// Signs off on a published version.
    Sign {
        version: u32,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "snake_case")]
pub enum FollowUpCommand {
    Record {
        text: String,
        /// The claim that this follow-up addresses.
        answers: Option<AnyId>,
        /// May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    Assign {
        follow_up: FollowUpId,
        /// May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    Close {
        follow_up: FollowUpId,
        /// `false` means abandoned, which requires a reason.
        done: bool,
        why: String,
    },
}
