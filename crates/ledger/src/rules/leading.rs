//! Picks the best-supported hypotheses.

use super::{HypothesisState, count_tests, state_of};
use crate::id::{AnyId, HypothesisId};
use crate::model::state::{Contradiction, Hypothesis, State};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// A role that takes a hypothesis out of the competition for the cause without refuting it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CausalRole {
    ContributingFactor,
    SupersededBy(HypothesisId),
}

impl CausalRole {
    pub fn label(self) -> &'static str {
        match self {
            Self::ContributingFactor => "Contributing factor",
            Self::SupersededBy(_) => "Superseded",
        }
    }
}

/// A role never hides that the hypothesis was ruled out.
pub fn causal_role(state: &State, id: HypothesisId) -> Option<CausalRole> {
    let contribution = state.contribution(id);
    let role = state.superseded_by(id).map(CausalRole::SupersededBy);
    let role = role.or(contribution.map(|_| CausalRole::ContributingFactor))?;
    is_viable(state, state.hypotheses.get(&id)?).then_some(role)
}

/// The candidate with the most passed tests, then the most other support.
/// It needs at least one of either. A tie goes to the one marked as a cause, then to an
/// uncontradicted one, then to the oldest.
pub fn leading_hypothesis(state: &State) -> Option<&Hypothesis> {
    let leader = state.derived.get(&state.derived.leader, || find_leader(state))?;
    state.hypotheses.get(&leader).map(AsRef::as_ref)
}

fn find_leader(state: &State) -> Option<HypothesisId> {
    (state.hypotheses.values().map(AsRef::as_ref))
        .filter(|hypothesis: &&Hypothesis| is_candidate(state, hypothesis))
        .map(|hypothesis| (hypothesis, count_tests(state, hypothesis)))
        .filter(|(_, tests)| tests.passed + tests.consistent + tests.findings > 0)
        .max_by_key(|(hypothesis, tests)| {
            (
                tests.passed,
                tests.consistent + tests.findings,
                marked_seq(hypothesis),
                state_of(state, hypothesis) != HypothesisState::Contradicted,
                Reverse(hypothesis.id),
            )
        })
        .map(|(hypothesis, _)| hypothesis.id)
}

/// The candidates that a person marked as a cause, in the order of marking.
pub fn root_causes(state: &State) -> Vec<&Hypothesis> {
    let mut causes: Vec<&Hypothesis> = state.hypotheses.values().map(AsRef::as_ref).collect();
    causes.retain(|hypothesis| hypothesis.cause.is_some() && is_candidate(state, hypothesis));
    causes.sort_by_key(|hypothesis| marked_seq(hypothesis));
    causes
}

/// The most recently marked of the [`root_causes`].
pub fn root_cause(state: &State) -> Option<&Hypothesis> {
    root_causes(state).pop()
}

/// The unexplained contradictions that have the hypothesis, or one that it absorbed, as a side.
pub(crate) fn list_open_contradictions(
    state: &State,
    id: HypothesisId,
) -> impl Iterator<Item = &Contradiction> {
    let all = state.contradictions.values().map(AsRef::as_ref);
    let is_own = move |side: &AnyId| matches!(side, AnyId::HypothesisId(side) if state.find_survivor(*side) == id);
    all.filter(move |found| found.explained.is_none() && found.sides.iter().any(is_own))
}

/// What speaks against a marked root cause, such as `Contradicted by X-1`. The mark stays until a
/// person decides, so this is shown beside it.
pub fn describe_objections(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    if hypothesis.cause.is_none() || state_of(state, hypothesis) != HypothesisState::Contradicted {
        return None;
    }
    let open = list_open_contradictions(state, hypothesis.id);
    let ids: Vec<String> = open.map(|contradiction| contradiction.id.to_string()).collect();
    if ids.is_empty() {
        return Some("Contradicted by a test".to_owned());
    }
    Some(format!("Contradicted by {}", ids.join(", ")))
}

pub fn contributing_factors(state: &State) -> Vec<&Hypothesis> {
    let contributes = |hypothesis: &&Hypothesis| {
        causal_role(state, hypothesis.id) == Some(CausalRole::ContributingFactor)
    };
    state.hypotheses.values().map(AsRef::as_ref).filter(contributes).collect()
}

/// Whether the hypothesis may still be a cause.
pub fn is_candidate(state: &State, hypothesis: &Hypothesis) -> bool {
    is_viable(state, hypothesis) && causal_role(state, hypothesis.id).is_none()
}

fn is_viable(state: &State, hypothesis: &Hypothesis) -> bool {
    use HypothesisState::{Demoted, Hunch, Refuted, Retracted};
    state.absorbed_by(hypothesis.id).is_none()
        && !matches!(state_of(state, hypothesis), Hunch | Demoted | Refuted | Retracted)
}

fn marked_seq(hypothesis: &Hypothesis) -> Option<u64> {
    hypothesis.cause.as_ref().map(|(stamp, _)| stamp.seq)
}
