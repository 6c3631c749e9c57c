//! Asks, awaits and answers questions.

use super::incidents::IncidentStatus;
use super::items::{Item, describe_item};
use crate::context::{Context, Receipt, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use api::error::ApiError;
use ledger::command::{Command, CommandResult};
use ledger::event::QuestionEnd;
use ledger::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use ledger::state::{Question, State};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const DEFAULT_WAIT_SECS: u64 = 25;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "wait_for_questions",
            Route::Get("/inbox"),
            Access::Read,
            wait_for_questions,
        )
        .describe(
            "Wait for work. An investigator gets the open questions of its stream, at once \
                 if there are any. Others get the questions answered or closed since `after`. \
                 An empty list means that the time ran out: call again.",
        )
        .sized(),
        Operation::new("ask_question", Route::Post("/questions"), Access::Contribute, ask_question)
            .describe(
                "Send a question to a stream. Name one component, one measurement and a window, \
                 so that a few queries can answer it.",
            ),
        Operation::new(
            "answer_question",
            Route::Post("/questions/{id}/answer"),
            Access::Contribute,
            answer_question,
        )
        .describe(
            "Answer a question with evidence, or close it with `cannot_tell`. If the answer \
                 is a fact that others should build on, use record_finding with `question` \
                 instead.",
        ),
    ]
}

#[derive(Deserialize, ToSchema)]
struct WaitForQuestions {
    /// Wait for this stream's open questions. Default: your own stream, if you have one.
    stream: Option<String>,
    /// When waiting for answers: `next_after` from the previous call.
    #[serde(default)]
    after: u64,
    /// Default: 25. Use 0 to check without waiting.
    #[schema(minimum = 0, maximum = 50)]
    wait_secs: Option<u64>,
}

#[derive(Serialize, ToSchema)]
struct Inbox {
    questions: Vec<Item>,
    /// More questions are ready than fit in one result.
    has_more: bool,
    next_after: Option<u64>,
    incident_status: IncidentStatus,
}

async fn wait_for_questions(
    mut context: Context,
    input: WaitForQuestions,
) -> Result<Inbox, Problem> {
    let stream = match input.stream {
        None => context.own_stream().cloned(),
        key => Some(context.find_stream_key(key)?),
    };
    let select = |state: &State| match &stream {
        Some(stream) => (0..).zip(list_open_questions(state, Some(stream))).collect(),
        None => list_answered_questions(state, input.after),
    };
    let secs = input.wait_secs.unwrap_or(DEFAULT_WAIT_SECS);
    context.wait_until(secs, &|state| !select(state).is_empty()).await?;
    context.refresh().await?;
    context.client.reauthenticate().await?;

    let ready = select(&context.state);
    let items = ready.iter().filter_map(|(key, id)| Some((*key, describe_item(&context, *id)?)));
    let (questions, rest) = context.pager.fill(items);
    let last_seen =
        ready.iter().take(questions.len()).next_back().map_or(input.after, |(seq, _)| *seq);
    let incident = context.state.incident.as_ref().ok_or(ApiError::Missing)?;
    Ok(Inbox {
        questions,
        has_more: rest.is_some(),
        next_after: stream.is_none().then_some(last_seen),
        incident_status: IncidentStatus::new(incident.state, incident.closed.is_some()),
    })
}

pub(super) fn list_open_questions(state: &State, stream: Option<&StreamKey>) -> Vec<AnyId> {
    let own = state
        .questions
        .values()
        .filter(|question| stream.is_none_or(|key| question.stream == *key));
    own.filter(|question| question.answers.is_empty() && question.closed.is_none())
        .map(|question| question.id.into())
        .collect()
}

/// Keyed and ordered by the sequence number of the latest reply.
fn list_answered_questions(state: &State, after: u64) -> Vec<(u64, AnyId)> {
    let latest_reply = |question: &Question| {
        let answered = question.answers.last().map(|answer| answer.stamp.seq);
        answered.max(question.closed.as_ref().map(|(stamp, ..)| stamp.seq))
    };
    let replies = state
        .questions
        .values()
        .filter_map(|question| Some((latest_reply(question)?, question.id.into())));
    let mut new: Vec<_> = replies.filter(|(seq, _)| *seq > after).collect();
    new.sort_unstable();
    new
}

#[derive(Deserialize, ToSchema)]
struct AskQuestion {
    /// The key of the stream that should answer.
    stream: String,
    text: String,
    /// The start of the window: RFC 3339, or relative such as `now-3h`.
    from: Option<String>,
    /// Default: now.
    to: Option<String>,
}

async fn ask_question(context: Context, input: AskQuestion) -> Result<Receipt, Problem> {
    let command = Command::AskQuestion {
        stream: context.find_stream_key(Some(input.stream))?,
        text: input.text,
        window: context.parse_window(input.from.as_deref(), input.to.as_deref())?,
        component: None,
        metric: None,
    };
    Ok(context.execute(command).await?.into())
}

#[derive(Deserialize, ToSchema)]
struct AnswerQuestion {
    /// The question, such as Q-1.
    #[schema(value_type = String)]
    id: QuestionId,
    /// The answer. With `cannot_tell`: what you checked and what you would need.
    text: String,
    /// Evidence IDs. Required unless `cannot_tell` is set.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
    /// This source cannot answer the question.
    #[serde(default)]
    cannot_tell: bool,
}

async fn answer_question(context: Context, input: AnswerQuestion) -> Result<Receipt, Problem> {
    let AnswerQuestion { id: question, text, evidence, cannot_tell } = input;
    if cannot_tell {
        return Ok(close_unanswered(&context, question, text, &evidence).await?.into());
    }
    check_not_a_test(&context, question)?;
    Ok(context.execute(Command::AnswerQuestion { question, evidence, text }).await?.into())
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
    context.execute(Command::CloseQuestion { question, how, why }).await
}

pub(super) fn check_not_a_test(context: &Context, id: QuestionId) -> Result<(), Problem> {
    let Some(hypothesis) = context.state.questions.get(&id).and_then(|question| question.refutes)
    else {
        return Ok(());
    };
    let detail = format!("{id} is a test of {hypothesis}, so its answer needs a verdict");
    Err(Problem::new(ProblemCode::InvalidInput, detail, "Answer it with record_test_result."))
}
