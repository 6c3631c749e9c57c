//! Hypotheses and their refuters.

use super::{Stamp, State};
use crate::id::{ActorId, EvidenceId, HypothesisId, QuestionId};
use crate::model::event::{Cite, Observed, Relation};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A hypothesis, or a hunch if it has no refuter yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hypothesis {
    pub id: HypothesisId,
    pub text: String,
    pub cites: Vec<Cite>,
    pub noted: Stamp,
    /// `None` for a hunch.
    pub proposed: Option<Stamp>,
    /// Oldest first.
    pub refuters: Vec<Refuter>,
    pub relations: BTreeSet<(Relation, HypothesisId)>,
    /// Demoted to a trigger: when, by whom, why.
    pub demoted: Option<(Stamp, String)>,
    /// Proposed as the cause: when, by whom, and against which rival. A conclusion names no rival,
    /// and has the hypothesis's own ID here.
    pub cause: Option<(Stamp, HypothesisId)>,
    /// Who rated each piece of evidence. The values are in [`Ratings`](crate::replay::ratings::Ratings).
    pub rated: BTreeMap<EvidenceId, BTreeSet<ActorId>>,
}

impl Hypothesis {
    /// The rival that was named when it was marked as the cause, if one was.
    pub(crate) fn find_rival(&self) -> Option<HypothesisId> {
        self.cause.as_ref().map(|(_, rival)| *rival).filter(|rival| *rival != self.id)
    }
}

/// An observation that would refute a hypothesis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refuter {
    /// The question whose text is the observation.
    pub question: QuestionId,
    pub added: Stamp,
    /// Tests of this refuter, oldest first.
    pub looks: Vec<RefuterTest>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefuterTest {
    pub stamp: Stamp,
    pub observed: Observed,
    pub evidence: Vec<EvidenceId>,
}

impl RefuterTest {
    /// Whether none of its evidence is retracted.
    pub fn is_active(&self, state: &State) -> bool {
        !self.evidence.iter().any(|id| state.is_retracted(*id))
    }
}
