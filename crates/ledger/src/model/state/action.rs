//! Actions taken on the affected system.

use super::{Stamp, State};
use crate::id::{ActionId, ActorId};
use crate::model::event::{Attribute, Cite, Effect, Measurement, Role};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Action {
    pub id: ActionId,
    pub text: String,
    pub cites: Vec<Cite>,
    /// The exact command or change; may be empty.
    pub command: String,
    pub proposed: Stamp,
    /// The expected effect.
    pub expects: Option<(Stamp, Effect)>,
    /// Whether it was approved, and why.
    pub decided: Option<(Stamp, bool, String)>,
    pub done: Option<Done>,
    pub confirmed: Option<Stamp>,
    /// The metric before and after the action.
    pub measured: Option<(Stamp, Measurement, Measurement)>,
}

/// The record of an action being performed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Done {
    pub recorded: Stamp,
    /// When the action was performed.
    pub at: Micros,
    /// Who performed it, as free text. Empty means the person who recorded it.
    pub by: String,
    /// Previous values of `at`, each with the event that set it.
    pub earlier: Vec<(Stamp, Micros)>,
    /// The latest correction.
    pub corrected: Option<Stamp>,
}

impl Done {
    /// The stamp of the event that set the current `at`.
    pub fn latest_stamp(&self) -> &Stamp {
        self.corrected.as_ref().unwrap_or(&self.recorded)
    }
}

/// Who is to perform an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    pub person: ActorId,
    /// Who assigned or took the action, and when.
    pub stamp: Stamp,
}

impl Assignment {
    /// Whether the assignee has accepted the action.
    pub fn is_taken(&self) -> bool {
        self.stamp.by == self.person
    }
}

impl State {
    /// `None` while the assignee is read-only, and for good once they were removed, so that
    /// someone else can take the action.
    pub fn assignee(&self, id: ActionId) -> Option<Assignment> {
        let value = self.authored_attribute(Some(id.into()), Attribute::Assignee)?;
        let person = ActorId(value.text.clone());
        let member = self.members.get(&person)?;
        let has_rejoined = member.since > value.stamp.at;
        if member.role == Role::Reader || has_rejoined {
            return None;
        }
        Some(Assignment { person, stamp: value.stamp.clone() })
    }
}
