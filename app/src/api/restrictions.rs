//! Stressed and paused sources.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{execute, request_context};
use ledger::id::{CommandId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::SourceMode;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::restrictions::SourceRestriction;

#[server(prefix = "/rpc", endpoint = "source-restriction", input = GetUrl, output = Text)]
pub async fn read_restriction(
    slug: Slug,
    stream: StreamKey,
) -> Result<SourceRestriction, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.load_restriction(&session, &slug, &stream).await
}

#[server(prefix = "/rpc", endpoint = "set-source-mode")]
pub async fn set_source_mode(
    slug: Slug,
    command_id: CommandId,
    source: String,
    mode: SourceMode,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        ledger::model::command::Command::Incident(
            ledger::model::command::IncidentCommand::SetSourceMode { source, mode, why },
        ),
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "lift-restrictions")]
pub async fn lift_restrictions(source: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.lift_restrictions(&session, &source).await
}
