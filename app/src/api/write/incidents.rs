//! Changes an incident's status, and invites people to it.

use api::error::ApiError;
use api::records::JoinLink;
use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::{IncidentState, Role};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use crate::api::request::{execute, non_blank, request_context};
#[cfg(feature = "ssr")]
use ledger::id::ActorId;
#[cfg(feature = "ssr")]
use ledger::model::command::Command;

/// Ends solo mode. An empty `streams_to` leaves the streams unowned.
#[server(prefix = "/rpc", endpoint = "end-solo")]
pub async fn end_solo(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] streams_to: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::EndSolo { streams_to: non_blank(streams_to).map(ActorId) })
        .await
}

#[server(prefix = "/rpc", endpoint = "change-state")]
pub async fn change_state(
    slug: Slug,
    command_id: CommandId,
    state: IncidentState,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ChangeState { state, why }).await
}

#[server(prefix = "/rpc", endpoint = "change-severity")]
pub async fn change_severity(
    slug: Slug,
    command_id: CommandId,
    severity: u8,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ChangeSeverity { severity, why }).await
}

#[server(prefix = "/rpc", endpoint = "close-incident")]
pub async fn close_incident(
    slug: Slug,
    command_id: CommandId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::CloseIncident { why }).await
}

#[server(prefix = "/rpc", endpoint = "reopen-incident")]
pub async fn reopen_incident(
    slug: Slug,
    command_id: CommandId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ReopenIncident { why }).await
}

/// Creates a join link for a role, valid for `hours`.
#[server(name = MakeJoinLink, prefix = "/rpc", endpoint = "join-link")]
pub async fn join_link(slug: Slug, role: Role, hours: u32) -> Result<JoinLink, ApiError> {
    let (backend, session) = request_context().await?;
    backend.create_join_link(&session, &slug, role, hours).await
}
