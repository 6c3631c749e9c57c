//! Opening an incident and changing its status or coordinator.

use api::error::ApiError;
use api::records::JoinLink;
use ledger::command::CommandResult;
use ledger::event::{IncidentState, Role};
use ledger::id::{CommandId, Slug};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use crate::api::request::{
    execute, non_blank, now, parse_event_time, parse_labels, request_context, stream_name,
};
#[cfg(feature = "ssr")]
use ledger::command::{Command, NewIncident, NewStream};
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
    let (backend, session) = request_context().await?;
    let me = session.me.as_ref().ok_or(ApiError::SignIn)?;
    // In solo mode the creator owns the source streams; otherwise they start unowned.
    let owner = solo.is_some().then(|| me.actor.id.clone());
    let from_sources = sources.into_iter().map(|source| NewStream {
        name: stream_name(&source),
        source: Some(source),
        owner: owner.clone(),
    });
    let written =
        streams.lines().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty());
    let free =
        usual.into_iter().chain(written).map(|name| NewStream { name, source: None, owner: None });
    let streams = from_sources.chain(free).collect();
    let onset = parse_event_time(&onset, backend.now())?;
    let command = Command::OpenIncident(NewIncident {
        title,
        severity,
        onset,
        description,
        labels: parse_labels(&labels),
        streams,
        solo: solo.is_some(),
    });
    let slug = backend.open(&session, command_id, command).await?;
    leptos_axum::redirect(&format!("/i/{slug}"));
    Ok(slug)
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
    backend.join_link(&session, &slug, role, hours).await
}
