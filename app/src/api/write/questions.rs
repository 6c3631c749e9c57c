//! Questions to streams and people.

use ledger::id::{CommandId, QuestionId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::QuestionEnd;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use crate::api::answer::Answer;
#[cfg(feature = "ssr")]
use crate::api::recipient::{Recipient, parse_person};
#[cfg(feature = "ssr")]
use crate::api::request::{execute, incident_times, non_blank, parse_optional_window};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, QuestionCommand};

/// Sends a question to the stream or the person that `stream` names.
#[server(prefix = "/rpc", endpoint = "ask-question")]
pub async fn ask_question(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] component: String,
    #[server(default)] metric: String,
) -> Result<CommandResult, ApiError> {
    let window = parse_optional_window(&from, &to, &incident_times(&slug).await?)?;
    let recipient = Recipient::read(&slug, stream).await?;
    let ask = Command::Question(QuestionCommand::Ask {
        stream: recipient.stream.clone(),
        text,
        window,
        component: non_blank(component),
        metric: non_blank(metric),
    });
    execute(slug, command_id, recipient.address(ask)).await
}

/// Records that whoever is to answer the question has seen it.
#[server(prefix = "/rpc", endpoint = "see-question")]
pub async fn see_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Question(QuestionCommand::See { question })).await
}

/// Marks a question as in progress.
#[server(prefix = "/rpc", endpoint = "take-question")]
pub async fn take_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Question(QuestionCommand::Take { question })).await
}

/// Sends a question to the other stream or person that `stream` names.
#[server(prefix = "/rpc", endpoint = "reassign-question")]
pub async fn reassign_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    stream: StreamKey,
) -> Result<CommandResult, ApiError> {
    let state = crate::api::load_snapshot(&slug, None).await?.state;
    let is_returned = state.questions.get(&question).is_some_and(|asked| asked.stream == stream);
    drop(state);
    let assignee = parse_person(&stream);
    let command = if assignee.is_some() || is_returned {
        QuestionCommand::Assign { question, assignee }
    } else {
        QuestionCommand::Reassign { question, stream }
    };
    execute(slug, command_id, Command::Question(command)).await
}

/// Answers a question with evidence, with a finding or in words.
#[server(prefix = "/rpc", endpoint = "answer-question")]
pub async fn answer_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    #[server(default)] evidence: String,
    text: String,
) -> Result<CommandResult, ApiError> {
    let Answer { evidence, text } = Answer::read(&slug, question, evidence, text).await?;
    execute(
        slug,
        command_id,
        Command::Question(QuestionCommand::Answer { question, evidence, text }),
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "close-question")]
pub async fn close_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    how: QuestionEnd,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Question(QuestionCommand::Close { question, how, why }))
        .await
}
