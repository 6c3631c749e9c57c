//! Opening an incident and changing its status or coordinator.

use api::error::ApiError;
use api::records::JoinLink;
use ledger::command::CommandResult;
use ledger::event::{IncidentState, Role};
use ledger::id::{CommandId, Slug};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use crate::api::incident_form::IncidentForm;
#[cfg(feature = "ssr")]
use crate::api::request::{execute, non_blank, now, parse_event_time, request_context};
#[cfg(feature = "ssr")]
use ledger::command::Command;
#[cfg(feature = "ssr")]
use ledger::id::ActorId;

/// Opens an incident with one stream per selected source and redirects to it.
#[server(prefix = "/rpc", endpoint = "open-incident")]
pub async fn open_incident(
    command_id: CommandId,
    title: String,
    severity: u8,
    onset: String,
    description: String,
    labels: String,
    #[server(default)] sources: Vec<String>,
    #[server(default)] usual: Vec<String>,
    #[server(default)] streams: String,
    #[server(default)] solo: Option<String>,
) -> Result<Slug, ApiError> {
    let form =
        IncidentForm { title, severity, onset, description, labels, sources, usual, streams, solo };
    form.submit(command_id, Command::OpenIncident).await
}

/// Updates the title, onset or description. Empty fields are left unchanged.
#[server(prefix = "/rpc", endpoint = "describe-incident")]
pub async fn describe_incident(
    slug: Slug,
    command_id: CommandId,
    title: String,
    onset: String,
    description: String,
) -> Result<CommandResult, ApiError> {
    let onset = parse_event_time(&onset, now()?)?;
    execute(
        slug,
        command_id,
        Command::DescribeIncident {
            title: non_blank(title),
            onset,
            description: non_blank(description),
        },
    )
    .await
}

/// Makes another member the coordinator.
#[server(prefix = "/rpc", endpoint = "hand-over")]
pub async fn hand_over(
    slug: Slug,
    command_id: CommandId,
    to: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::HandOver { to: ActorId(to) }).await
}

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
