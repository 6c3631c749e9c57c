//! Asks and answers questions.

use super::actions::find_assignee;
use super::numbers::{CheckedReceipt, check_item};
use super::results::deserialize_evidence;
use crate::context::{Context, Receipt, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use ledger::id::{ActorId, AnyId, EvidenceId, QuestionId, StreamKey};
use ledger::model::command::{Command, CommandResult, QuestionCommand};
use ledger::model::event::QuestionEnd;
use ledger::model::state::{Question, State};
use serde::Deserialize;
use services::batch::Batch;
use services::questions::assign_new_questions;
use utoipa::ToSchema;
use views::hypothesis_standing::needs_answer;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("ask_question", Route::Post("/questions"), Access::Contribute, ask_question)
            .describe(
                "Ask a stream or a person. Name one component, one measurement and a window.",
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

/// Leaves out the tests that no longer matter. Those of a `stream` are the ones that wait for its
/// owner, so they exclude what another person was given or has taken.
pub(super) fn list_open_questions(state: &State, stream: Option<&StreamKey>) -> Vec<AnyId> {
    let waits_in = |question: &Question, key: &StreamKey| match state.find_assignment(question) {
        Some(assignment) => {
            state.stream(key).is_some_and(|found| found.owner.as_ref() == Some(&assignment.person))
        }
        None => question.stream == *key,
    };
    let own = state
        .questions
        .values()
        .filter(|question| stream.is_none_or(|key| waits_in(question, key)));
    own.filter(|question| needs_answer(state, question))
        .map(|question| question.id.into())
        .collect()
}

/// Where a new question or test goes.
pub(super) struct Recipient {
    pub stream: StreamKey,
    pub person: Option<ActorId>,
}

impl Recipient {
    /// With an `assignee`, the stream only files the question, so Inquest can choose it.
    pub fn find(
        context: &Context,
        stream: Option<String>,
        assignee: Option<&str>,
    ) -> Result<Self, Problem> {
        let person = find_assignee(context, assignee.unwrap_or_default())?;
        let chosen = person.as_ref().and_then(|person| context.state.choose_stream_for(person));
        let stream = context.find_stream_key(stream.or_else(|| chosen.map(|key| key.0.clone())))?;
        Ok(Self { stream, person })
    }
}

#[derive(Deserialize, ToSchema)]
struct AskQuestion {
    /// The stream that should answer.
    stream: Option<String>,
    /// Or a person.
    assignee: Option<String>,
    text: String,
    /// The start: RFC 3339, or e.g. `now-3h`.
    from: Option<String>,
    /// Default: now.
    to: Option<String>,
}

async fn ask_question(context: Context, input: AskQuestion) -> Result<Receipt, Problem> {
    if input.stream.is_none() && input.assignee.as_ref().is_none_or(|name| name.trim().is_empty()) {
        return Err(Problem::invalid("give `stream` or `assignee`"));
    }
    let Recipient { stream, person } =
        Recipient::find(&context, input.stream, input.assignee.as_deref())?;
    let command = Command::Question(QuestionCommand::Ask {
        stream,
        text: input.text,
        window: context.parse_window(input.from.as_deref(), input.to.as_deref())?,
        component: None,
        metric: None,
    });
    let assignees = [person];
    let assign = move |created: &[AnyId]| assign_new_questions(created, &assignees);
    Ok(context.execute(Batch::with_dependents(vec![command], assign)).await?.into())
}

#[derive(Deserialize, ToSchema)]
struct AnswerQuestion {
    /// Such as Q-1.
    #[schema(value_type = String)]
    id: QuestionId,
    /// With `cannot_tell`: what you checked and would need.
    text: String,
    /// Evidence IDs. Optional with `cannot_tell`, or for a person.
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
