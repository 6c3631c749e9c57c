//! Hypotheses, their tests and predictions.

use super::items::{Item, describe_item};
use super::numbers::{Measurement, check_text, list_warnings};
use super::questions::{Recipient, close_unanswered};
use super::results::deserialize_evidence;
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use ledger::id::{ActorId, AnyId, EvidenceId, HypothesisId, QuestionId};
use ledger::model::command::{
    Command, CommandResult, Expectation, HypothesisCommand, ItemCommand, NewPrediction, NewRefuter,
};
use ledger::model::event::Observed;
use ledger::model::state::State;
use ledger::rules::{TestOutcome, evaluate_test};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use services::batch::Batch;
use services::questions::assign_new_questions;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "propose_hypothesis",
            Route::Post("/hypotheses"),
            Access::Contribute,
            propose_hypothesis,
        )
        .describe(
            "Propose a possible cause with tests that could refute it, or add tests to a \
             hypothesis. Each test becomes a question to its stream.",
        ),
        Operation::new(
            "record_test_result",
            Route::Post("/questions/{id}/test-result"),
            Access::Contribute,
            record_test_result,
        )
        .describe(
            "Answer a test of a hypothesis. Only evidence collected after the hypothesis can pass \
             it.",
        ),
        Operation::new(
            "record_prediction",
            Route::Post("/predictions"),
            Access::Contribute,
            record_prediction,
        )
        .describe("Predict a measurement before anyone looks. Later, call score_prediction."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct ProposeHypothesis {
    /// The proposed cause, citing findings or evidence by ID. Required for a new hypothesis.
    text: Option<String>,
    /// The cause in up to ten words.
    title: Option<String>,
    /// Instead of `text`: an existing hypothesis, such as H-1.
    #[schema(value_type = Option<String>)]
    hypothesis: Option<HypothesisId>,
    #[schema(min_items = 1)]
    tests: Vec<NewTest>,
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewTest {
    /// An observation that would disprove it.
    refuted_if: String,
    /// The stream that looks for it. Default: your stream.
    stream: Option<String>,
    /// Or a person.
    assignee: Option<String>,
    /// The window's start.
    from: Option<String>,
    to: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct HypothesisReceipt {
    hypothesis: Item,
    warnings: Vec<String>,
    /// Those of a test result.
    numbers: Option<Vec<Measurement>>,
}

async fn propose_hypothesis(
    context: Context,
    input: ProposeHypothesis,
) -> Result<HypothesisReceipt, Problem> {
    let mut refuters = Vec::new();
    let mut assignees: Vec<Option<ActorId>> = Vec::new();
    for test in input.tests {
        let recipient = Recipient::find(&context, test.stream, test.assignee.as_deref())?;
        assignees.push(recipient.person);
        refuters.push(NewRefuter::Ask {
            observation: test.refuted_if,
            stream: recipient.stream,
            component: None,
            window: context.parse_window(test.from.as_deref(), test.to.as_deref())?,
        });
    }
    let command = match (input.text, input.hypothesis) {
        (Some(text), hunch) => {
            Command::Hypothesis(HypothesisCommand::Propose { hunch, text, refuters })
        }
        (None, Some(hypothesis)) => {
            Command::Hypothesis(HypothesisCommand::AddRefuters { hypothesis, refuters })
        }
        (None, None) => return Err(Problem::invalid("`text` is missing")),
    };
    let existing = input.hypothesis.map(AnyId::from);
    let title = input.title;
    let set_fields = move |created: &[AnyId]| {
        let named = existing.or(created.first().copied()).zip(title.clone());
        let name = named.map(|(item, title)| Command::Item(ItemCommand::SetTitle { item, title }));
        name.into_iter().chain(assign_new_questions(created, &assignees)).collect()
    };
    let result = context.execute(Batch::with_dependents(vec![command], set_fields)).await?;
    let id = existing.or(result.ids.first().copied()).ok_or(ApiError::Missing)?;
    confirm(context, id, result).await
}

async fn confirm(
    mut context: Context,
    id: AnyId,
    result: CommandResult,
) -> Result<HypothesisReceipt, Problem> {
    context.refresh().await?;
    let hypothesis = describe_item(&context, id).ok_or(ApiError::Missing)?;
    Ok(HypothesisReceipt { hypothesis, warnings: result.hint.into_iter().collect(), numbers: None })
}

#[derive(Deserialize, ToSchema)]
struct RecordTestResult {
    /// The test's question, such as Q-2.
    #[schema(value_type = String)]
    id: QuestionId,
    result: TestResult,
    /// What you measured. With `cannot_tell`: what you would need.
    text: String,
    /// Evidence IDs. Optional with `cannot_tell`.
    #[serde(default, deserialize_with = "deserialize_evidence")]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
}

/// `refuted` if you saw what `refuted_if` describes, `not_refuted` if you looked and it was not
/// there.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum TestResult {
    Refuted,
    NotRefuted,
    CannotTell,
}

impl From<TestResult> for Observed {
    fn from(result: TestResult) -> Self {
        match result {
            TestResult::Refuted => Self::Yes,
            TestResult::NotRefuted => Self::No,
            TestResult::CannotTell => Self::CantTell,
        }
    }
}

async fn record_test_result(
    context: Context,
    input: RecordTestResult,
) -> Result<HypothesisReceipt, Problem> {
    let RecordTestResult { id, result, text, evidence } = input;
    let hypothesis = find_tested(&context.state, id)?;
    let observed = Observed::from(result);
    if observed == Observed::CantTell && evidence.is_empty() {
        let result = close_unanswered(&context, id, text, &[]).await?;
        return confirm(context, hypothesis.into(), result).await;
    }
    let command = Command::Hypothesis(HypothesisCommand::LookFor {
        question: id,
        observed,
        evidence: evidence.clone(),
        text: text.clone(),
    });
    let mut result = context.execute(command).await?;
    result.hint = warn_of_earlier_result(&context.state, id, observed).or(result.hint);
    let numbers = check_text(&context, text, &evidence).await;
    let mut receipt = confirm(context, hypothesis.into(), result).await?;
    receipt.warnings.extend(list_warnings(numbers.as_deref()));
    Ok(HypothesisReceipt { numbers, ..receipt })
}

/// The hypothesis that a question tests.
pub(super) fn find_tested(state: &State, id: QuestionId) -> Result<HypothesisId, Problem> {
    let question = state.questions.get(&id).ok_or_else(|| Problem::missing_item(id))?;
    question.refutes.ok_or_else(|| {
        let detail = format!("{id} does not test a hypothesis");
        let hint = "Answer it with record_finding or answer_question, without a `result`.";
        Problem::new(ProblemCode::InvalidInput, detail, hint)
    })
}

/// A later result does not undo a refutation. `state` is that before the new result.
pub(super) fn warn_of_earlier_result(
    state: &State,
    test: QuestionId,
    observed: Observed,
) -> Option<String> {
    let hypothesis = state.questions.get(&test)?.refutes?;
    if observed == Observed::Yes || !has_refuted(state, hypothesis, test) {
        return None;
    }
    Some(format!(
        "An earlier result of {test} still refutes {hypothesis}. If that was a mistake, dispute \
         it with update_item, then answer again."
    ))
}

fn has_refuted(state: &State, hypothesis: HypothesisId, test: QuestionId) -> bool {
    let tests = state.hypotheses.get(&hypothesis).into_iter().flat_map(|found| &found.refuters);
    let mut results = tests.filter(|found| found.question == test).flat_map(|found| &found.looks);
    results.any(|result| evaluate_test(state, result) == TestOutcome::Seen)
}

#[derive(Deserialize, ToSchema)]
struct RecordPrediction {
    /// What will be measured, such as "the next thread dump of broker 3".
    subject: String,
    /// The expected value, ranking, stack frame or direction.
    expected: String,
    /// The hypothesis that implies it, such as H-1.
    #[schema(value_type = Option<String>)]
    hypothesis: Option<HypothesisId>,
    /// The stream that will measure it. Default: your stream.
    stream: Option<String>,
}

async fn record_prediction(context: Context, input: RecordPrediction) -> Result<Receipt, Problem> {
    let prediction = NewPrediction {
        stream: context.find_stream_key(input.stream)?,
        expects: Expectation { text: input.expected, hypothesis: input.hypothesis },
        concerns: None,
        about: input.subject,
    };
    Ok(context
        .execute(Command::Hypothesis(HypothesisCommand::SealPrediction(prediction)))
        .await?
        .into())
}
