//! Hypotheses and their tests, as items describe them.

use super::Status;
use ledger::id::QuestionId;
use ledger::model::state::{Hypothesis, Question, Refuter, State};
use ledger::rules::{self, CausalRole, HypothesisState, TestResult};
use serde::Serialize;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
pub(super) struct Test {
    question: String,
    refuted_if: String,
    /// The latest result: `refuted`, `not_refuted`, `needs_control`, `cannot_tell`, `disputed` or
    /// `retracted`.
    result: Option<&'static str>,
    /// All results, oldest first. `observed` stands for `refuted`, and `not_observed` for
    /// `not_refuted`.
    results: Vec<&'static str>,
    /// What the latest result is worth.
    verdict: Option<&'static str>,
    /// Why the results so far were disputed.
    dispute: Option<String>,
}

/// What a question that tests a hypothesis is about.
#[derive(Serialize, ToSchema)]
pub(super) struct TestBrief {
    hypothesis: String,
    hypothesis_status: Status,
    refuted_if: String,
    /// What the latest result is worth.
    verdict: Option<&'static str>,
    /// Why the results so far were disputed.
    dispute: Option<String>,
    /// Present while the test awaits a result.
    how_to_answer: Option<&'static str>,
}

const HOW_TO_ANSWER: &str = "Look for `refuted_if` in new evidence, then call record_finding with \
    `question` and `result`: `refuted` if it is there, `not_refuted` if it is not.";

impl Test {
    pub(super) fn new(state: &State, hypothesis: &Hypothesis, test: &Refuter) -> Option<Self> {
        let results = test.looks.iter().map(|look| rules::test_result(state, hypothesis, look));
        let names = results.clone().map(|result| match result {
            TestResult::Failed => "observed",
            TestResult::Passed | TestResult::Consistent => "not_observed",
            other => name_result(other),
        });
        Some(Self {
            question: test.question.into(),
            refuted_if: state.questions.get(&test.question)?.text.clone(),
            result: results.clone().map(name_result).next_back(),
            results: names.collect(),
            verdict: results.map(TestResult::label).next_back(),
            dispute: find_dispute(state, test.question),
        })
    }
}

impl TestBrief {
    /// `None` unless the question is a test.
    pub(super) fn new(state: &State, question: &Question) -> Option<Self> {
        let hypothesis = state.hypotheses.get(&question.refutes?)?;
        let refuter = hypothesis.refuters.iter().find(|test| test.question == question.id)?;
        let Test { refuted_if, verdict, dispute, .. } = Test::new(state, hypothesis, refuter)?;
        Some(Self {
            hypothesis: hypothesis.text.clone(),
            hypothesis_status: find_status(state, hypothesis),
            refuted_if,
            verdict,
            dispute,
            how_to_answer: state.is_open(question).then_some(HOW_TO_ANSWER),
        })
    }
}

/// Uses the words of record_test_result.
fn name_result(result: TestResult) -> &'static str {
    match result {
        TestResult::Failed => "refuted",
        TestResult::Passed | TestResult::Consistent => "not_refuted",
        TestResult::NeedsControl => "needs_control",
        TestResult::Disputed => "disputed",
        TestResult::EvidenceRetracted => "retracted",
        _ => "cannot_tell",
    }
}

fn find_dispute(state: &State, test: QuestionId) -> Option<String> {
    state.dispute(test).map(|dispute| dispute.text.clone())
}

/// A hypothesis that a merge has absorbed has the status of its survivor.
pub(super) fn find_status(state: &State, hypothesis: &Hypothesis) -> Status {
    let survivor = state.hypotheses.get(&state.find_survivor(hypothesis.id));
    let hypothesis = survivor.map_or(hypothesis, |survivor| survivor.as_ref());
    match (rules::causal_role(state, hypothesis.id), rules::state_of(state, hypothesis)) {
        (Some(CausalRole::SupersededBy(_)), _) => Status::Superseded,
        (Some(CausalRole::ContributingFactor), _) => Status::ContributingFactor,
        (_, HypothesisState::Hunch | HypothesisState::Untested) => Status::Untested,
        (_, HypothesisState::Surviving(_)) => Status::Surviving,
        (_, HypothesisState::Inconclusive) => Status::Inconclusive,
        (_, HypothesisState::Contradicted) => Status::Contradicted,
        (_, HypothesisState::Demoted) => Status::Trigger,
        (_, HypothesisState::Refuted) => Status::Refuted,
        (_, HypothesisState::Retracted) => Status::Retracted,
    }
}

pub(super) fn find_rank(state: &State, hypothesis: &Hypothesis) -> Option<&'static str> {
    let causes = rules::root_causes(state);
    if causes.is_empty() {
        return (rules::leading_hypothesis(state)?.id == hypothesis.id).then_some("leading");
    }
    causes.iter().any(|cause| cause.id == hypothesis.id).then_some("root_cause")
}
