//! Changes an incident's status.

use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::IncidentState;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use crate::api::request::execute;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, IncidentCommand};

#[server(prefix = "/rpc", endpoint = "change-state")]
pub async fn change_state(
    slug: Slug,
    command_id: CommandId,
    state: IncidentState,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::ChangeState { state, why })).await
}

#[server(prefix = "/rpc", endpoint = "change-severity")]
pub async fn change_severity(
    slug: Slug,
    command_id: CommandId,
    severity: u8,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::ChangeSeverity { severity, why }))
        .await
}

#[server(prefix = "/rpc", endpoint = "close-incident")]
pub async fn close_incident(
    slug: Slug,
    command_id: CommandId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::Close { why })).await
}

#[server(prefix = "/rpc", endpoint = "reopen-incident")]
pub async fn reopen_incident(
    slug: Slug,
    command_id: CommandId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::Reopen { why })).await
}
