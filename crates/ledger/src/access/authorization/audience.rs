//! Decides who can know that an incident exists.

use crate::id::ActorId;
use crate::model::actor::{Actor, AuthMethod};
use crate::model::state::State;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Who can see an incident. Small enough to keep without the incident's state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audience {
    Everyone,
    Members(BTreeSet<ActorId>),
}

impl Audience {
    pub fn of(state: &State) -> Self {
        if state.is_private() {
            Self::Members(state.members.keys().cloned().collect())
        } else {
            Self::Everyone
        }
    }

    /// Administrators get no exception. The command line does, since it can read the database.
    pub fn includes(&self, actor: &Actor) -> bool {
        actor.via == AuthMethod::CommandLine || self.includes_id(&actor.id)
    }

    pub fn includes_id(&self, actor: &ActorId) -> bool {
        match self {
            Self::Everyone => true,
            Self::Members(members) => members.contains(actor),
        }
    }
}
