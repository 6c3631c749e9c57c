//! The three states in which people see a hypothesis.

use crate::id::HypothesisId;
use crate::model::state::State;
use crate::rules::{CausalRole, HypothesisState, causal_role, is_candidate, state_of};
use serde::{Deserialize, Serialize};

/// What every screen says of a hypothesis. REST and MCP give the finer [`HypothesisState`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    /// Nothing has decided it yet, or it is a contributing factor.
    #[default]
    Open,
    /// A person marked it. A contradiction does not remove the mark.
    RootCause,
    /// It was refuted, retracted, superseded or kept as only a trigger.
    RuledOut,
}

impl Standing {
    /// An unknown ID counts as open.
    pub fn of(state: &State, id: HypothesisId) -> Self {
        use HypothesisState::{Demoted, Refuted, Retracted};
        let Some(hypothesis) = state.hypotheses.get(&id) else { return Self::Open };
        if matches!(state_of(state, hypothesis), Demoted | Refuted | Retracted)
            || matches!(causal_role(state, id), Some(CausalRole::SupersededBy(_)))
        {
            Self::RuledOut
        } else if hypothesis.cause.is_some() && is_candidate(state, hypothesis) {
            Self::RootCause
        } else {
            Self::Open
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Open => "Open",
            Self::RootCause => "Root cause",
            Self::RuledOut => "Ruled out",
        }
    }
}
