//! Streams and their queries.

use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::RunStarted;

#[cfg(feature = "ssr")]
use crate::api::request::{execute, non_blank, parse_expectation, parse_id, request_context};
#[cfg(feature = "ssr")]
use ledger::id::ActorId;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, NewStream, StreamCommand, TeamCommand};
#[cfg(feature = "ssr")]
use service_types::records::RunForm;

/// Opens a stream. With an empty `source` it holds only manually added evidence.
#[server(prefix = "/rpc", endpoint = "open-stream")]
pub async fn open_stream(
    slug: Slug,
    command_id: CommandId,
    name: String,
    source: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Team(TeamCommand::OpenStream(NewStream {
            name,
            source: non_blank(source),
            owner: None,
        })),
    )
    .await
}

/// Assigns a stream; an empty `owner` releases it.
#[server(prefix = "/rpc", endpoint = "own-stream")]
pub async fn own_stream(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    owner: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Team(TeamCommand::OwnStream { stream, owner: non_blank(owner).map(ActorId) }),
    )
    .await
}

/// Asks the coordinator for a stream.
#[server(prefix = "/rpc", endpoint = "request-stream")]
pub async fn request_stream(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Team(TeamCommand::Stream(StreamCommand::Request { stream })))
        .await
}

/// Declines the request of a member to become the `owner` of a stream.
#[server(prefix = "/rpc", endpoint = "decline-stream-request")]
pub async fn decline_stream_request(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    owner: String,
) -> Result<CommandResult, ApiError> {
    let command = Command::Team(TeamCommand::Stream(StreamCommand::DeclineRequest {
        stream,
        member: ActorId(owner),
    }));
    execute(slug, command_id, command).await
}

/// Queues a query for the stream's source.
#[server(prefix = "/rpc", endpoint = "run-query")]
pub async fn run_query(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    language: String,
    text: String,
    from: String,
    to: String,
    #[server(default)] step: String,
    #[server(default)] index: String,
    #[server(default)] time_field: String,
    #[server(default)] size: String,
    #[server(default)] question: String,
    #[server(default)] rerun_of: String,
    #[server(default)] control_of: String,
    #[server(default)] expects: String,
    #[server(default)] follows_from: String,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = request_context().await?;
    let expects =
        non_blank(expects).map(|text| parse_expectation(&text, &follows_from)).transpose()?;
    let (question, rerun_of, control_of) =
        (parse_id(&question)?, parse_id(&rerun_of)?, parse_id(&control_of)?);
    let form = RunForm {
        stream,
        language,
        text,
        from,
        to,
        step,
        index,
        time_field,
        size,
        question,
        rerun_of,
        control_of,
        expects,
    };
    backend.queries.run_query(&session, &slug, command_id, form).await
}

/// Cancels a queued or running query.
#[server(prefix = "/rpc", endpoint = "cancel-query")]
pub async fn cancel_query(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.cancel_query(&session, &slug, command_id, evidence).await
}
