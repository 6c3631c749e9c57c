//! Picks the best-supported hypothesis.

use super::{HypothesisState, TestOutcome, evaluate_test, state_of};
use crate::state::{Hypothesis, RefuterTest, State};
use std::cmp::Reverse;

/// The unrefuted hypothesis with the most passed tests, of which it needs at least one. A tie goes
/// to the one marked as the cause, then to an uncontradicted one, then to the oldest.
pub fn leading_hypothesis(state: &State) -> Option<&Hypothesis> {
    candidates(state).filter(|hypothesis| passed_tests(state, hypothesis) > 0).max_by_key(
        |hypothesis| {
            let consistent = state_of(state, hypothesis) != HypothesisState::Contradicted;
            (
                passed_tests(state, hypothesis),
                marked_seq(hypothesis),
                consistent,
                Reverse(hypothesis.id),
            )
        },
    )
}

/// The unrefuted hypothesis that a person most recently marked as the cause.
pub fn root_cause(state: &State) -> Option<&Hypothesis> {
    candidates(state)
        .filter(|hypothesis| hypothesis.cause.is_some())
        .max_by_key(|hypothesis| marked_seq(hypothesis))
}

/// Counts the tests that could have refuted the hypothesis and did not. A repeated test counts once.
pub fn passed_tests(state: &State, hypothesis: &Hypothesis) -> usize {
    let passed = |test: &RefuterTest| evaluate_test(state, test) == TestOutcome::NotSeen;
    hypothesis.refuters.iter().filter(|refuter| refuter.looks.iter().any(passed)).count()
}

fn marked_seq(hypothesis: &Hypothesis) -> Option<u64> {
    hypothesis.cause.as_ref().map(|(stamp, _)| stamp.seq)
}

fn candidates(state: &State) -> impl Iterator<Item = &Hypothesis> {
    use HypothesisState::{Demoted, Hunch, Refuted, Retracted};
    state
        .hypotheses
        .values()
        .filter(|hypothesis| {
            !matches!(state_of(state, hypothesis), Hunch | Demoted | Refuted | Retracted)
        })
        .map(AsRef::as_ref)
}
