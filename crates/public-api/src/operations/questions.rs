//! Asks and answers questions.

use super::numbers::{CheckedReceipt, check_item};
use super::results::deserialize_evidence;
use crate::context::{Context, Receipt, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use ledger::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use ledger::model::command::{Command, CommandResult, QuestionCommand};
use ledger::model::event::QuestionEnd;
use ledger::model::state::State;
use serde::Deserialize;
use utoipa::ToSchema;
use views::hypothesis_standing::needs_answer;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("ask_question", Route::Post("/questions"), Access::Contribute, ask_question)
            .describe(
                "Send a question to a stream. Name one component, one measurement and a window.",
            ),
        Operation::new(
            "answer_question",
            Route::Post("/questions/{id}/answer"),
            Access::Contribute,
            answer_question,
        )
        .describe(
            "Answer a question with evidence, or close it with `cannot_tell`. For a fact to build \
             on, use record_finding.",
        ),
    ]
}

/// Leaves out the tests that no longer matter.
pub(super) fn list_open_questions(state: &State, stream: Option<&StreamKey>) -> Vec<AnyId> {
    let own = state
        .questions
        .values()
        .filter(|question| stream.is_none_or(|key| question.stream == *key));
    own.filter(|question| needs_answer(state, question))
        .map(|question| question.id.into())
        .collect()
}

#[derive(Deserialize, ToSchema)]
struct AskQuestion {
    /// The stream that should answer.
    stream: String,
    text: String,
    /// The window's start: RFC 3339, or e.g. `now-3h`.
    from: Option<String>,
    /// Default: now.
    to: Option<String>,
}

async fn ask_question(context: Context, input: AskQuestion) -> Result<Receipt, Problem> {
    let command = Command::Question(QuestionCommand::Ask {
        stream: context.find_stream_key(Some(input.stream))?,
        text: input.text,
        window: context.parse_window(input.from.as_deref(), input.to.as_deref())?,
        component: None,
        metric: None,
    });
    Ok(context.execute(command).await?.into())
}

#[derive(Deserialize, ToSchema)]
struct AnswerQuestion {
    /// Such as Q-1.
    #[schema(value_type = String)]
    id: QuestionId,
    /// The answer. With `cannot_tell`: what you checked and what you would need.
    text: String,
    /// Evidence IDs. Optional with `cannot_tell`.
    #[serde(default, deserialize_with = "deserialize_evidence")]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
    #[serde(default)]
    cannot_tell: bool,
}

async fn answer_question(
    context: Context,
    input: AnswerQuestion,
) -> Result<CheckedReceipt, Problem> {
    let AnswerQuestion { id: question, text, evidence, cannot_tell } = input;
    if cannot_tell {
        let result = close_unanswered(&context, question, text, &evidence).await?;
        return Ok(CheckedReceipt::new(result.into(), None));
    }
    check_not_a_test(&context, question)?;
    let result = context
        .execute(Command::Question(QuestionCommand::Answer { question, evidence, text }))
        .await?;
    Ok(CheckedReceipt::new(result.into(), check_item(&context, question.into()).await))
}

pub(super) async fn close_unanswered(
    context: &Context,
    question: QuestionId,
    reason: String,
    checked: &[EvidenceId],
) -> Result<CommandResult, Problem> {
    if let Some(unknown) = checked.iter().find(|id| !context.state.evidence.contains_key(id)) {
        return Err(Problem::missing_item(unknown));
    }
    let (how, why) = match checked {
        [] => (QuestionEnd::CouldNotLook, reason),
        _ => (
            QuestionEnd::Unproven,
            format!("{reason} (checked {})", to_strings(checked).join(", ")),
        ),
    };
    context.execute(Command::Question(QuestionCommand::Close { question, how, why })).await
}

pub(super) fn check_not_a_test(context: &Context, id: QuestionId) -> Result<(), Problem> {
    let Some(hypothesis) = context.state.questions.get(&id).and_then(|question| question.refutes)
    else {
        return Ok(());
    };
    let detail = format!("{id} is a test of {hypothesis}, so its answer needs a verdict");
    let hint = "Give `result` to record_finding, or use record_test_result.";
    Err(Problem::new(ProblemCode::InvalidInput, detail, hint))
}
