//! Members of an incident, and their API tokens.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{
    execute, invalid, non_blank, parse_event_time, parse_labels, request_context, stream_name,
    time_context,
};
use api::error::ApiError;
#[cfg(feature = "ssr")]
use api::records::{AgentRole, NewToken, TokenScope};
use api::records::{Colleague, IssuedToken, Page, Roster, TokenInfo};
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, Slug};
use ledger::model::command::CommandResult;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, NewIncident, NewStream};
use ledger::model::event::Role;
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[server(prefix = "/rpc", endpoint = "people", input = GetUrl, output = Text)]
pub async fn read_people(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<Roster>, ApiError> {
    let (backend, session) = request_context().await?;
    let frame = backend.load_snapshot(&session, &slug, at).await?.frame;
    Ok(Page { frame, view: backend.administration()?.load_roster(&session, &slug, at).await? })
}

#[server(prefix = "/rpc", endpoint = "colleagues", input = GetUrl, output = Text)]
pub async fn list_colleagues() -> Result<Vec<Colleague>, ApiError> {
    let (backend, session) = request_context().await?;
    let Ok(administration) = backend.administration() else { return Ok(Vec::new()) };
    administration.list_colleagues(&session).await
}

/// Opens an incident, adds `members` as investigators and redirects to it. It gets one stream for
/// each of `sources`, each of the suggestions in `usual`, and each line of `streams`.
#[server(prefix = "/rpc", endpoint = "create-incident")]
pub async fn create_incident(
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
    #[server(default)] members: Vec<ActorId>,
    #[server(default)] private: bool,
) -> Result<Slug, ApiError> {
    let known = list_colleagues().await?;
    if !members.iter().all(|member| known.iter().any(|account| account.id == *member)) {
        return Err(invalid("create the incident", "a selected account is unknown or disabled"));
    }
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
    let onset = parse_event_time("onset", &onset, &time_context(backend.now()))?;
    let open = if private { Command::OpenPrivateIncident } else { Command::OpenIncident };
    let command = open(NewIncident {
        title,
        severity,
        onset,
        description,
        labels: parse_labels(&labels),
        streams,
        solo: solo.is_some(),
    });
    let slug = backend.create_incident(&session, command_id.clone(), command).await?;
    leptos_axum::redirect(&format!("/i/{slug}"));
    // The accounts are checked above and the creator is skipped, so this is not refused.
    let others = members.into_iter().filter(|member| *member != me.actor.id);
    let additions: Vec<Command> = others
        .map(|member| Command::SetMember { member, role: Some(Role::Investigator) })
        .collect();
    if !additions.is_empty() {
        execute(slug.clone(), CommandId(format!("{:.70}-members", command_id.0)), additions)
            .await?;
    }
    Ok(slug)
}

#[server(prefix = "/rpc", endpoint = "set-visibility")]
pub async fn set_visibility(
    slug: Slug,
    command_id: CommandId,
    private: bool,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::SetVisibility { private }).await
}

/// Adds an account to the incident, or changes a member's role.
#[server(prefix = "/rpc", endpoint = "set-role")]
pub async fn set_role(
    slug: Slug,
    command_id: CommandId,
    member: ActorId,
    role: Role,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.administration()?.set_member(&session, &slug, command_id, member, Some(role)).await
}

#[server(prefix = "/rpc", endpoint = "remove-member")]
pub async fn remove_member(
    slug: Slug,
    command_id: CommandId,
    member: ActorId,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.administration()?.set_member(&session, &slug, command_id, member, None).await
}

/// Makes `to` the coordinator. An empty `streams_to` leaves their streams unassigned.
#[server(prefix = "/rpc", endpoint = "transfer-command")]
pub async fn transfer_command(
    slug: Slug,
    command_id: CommandId,
    to: ActorId,
    #[server(default)] streams_to: String,
) -> Result<CommandResult, ApiError> {
    let streams_to = non_blank(streams_to).map(ActorId);
    execute(slug, command_id, Command::TransferCommand { to, streams_to }).await
}

/// Creates an agent's token. `role` is `coordinator`, `reader` or `stream:KEY`.
#[server(prefix = "/rpc", endpoint = "connect-agent")]
pub async fn connect_agent(
    slug: Slug,
    name: String,
    role: String,
    hours: u32,
    query_budget: u32,
) -> Result<IssuedToken, ApiError> {
    let (backend, session) = request_context().await?;
    let role = match (role.as_str(), role.strip_prefix("stream:")) {
        (_, Some(key)) => AgentRole::Investigator { stream: key.into() },
        ("coordinator", _) => AgentRole::Coordinator,
        ("reader", _) => AgentRole::Reader,
        _ => {
            return Err(invalid("create the token", &format!("\"{role}\" is not a role")));
        }
    };
    let scope = TokenScope::Agent { incident: slug, role };
    let new = NewToken { name, scope, hours, query_budget };
    backend.administration()?.create_token(&session, new).await
}

#[server(prefix = "/rpc", endpoint = "create-personal-token")]
pub async fn create_personal_token(
    name: String,
    hours: u32,
    query_budget: u32,
) -> Result<IssuedToken, ApiError> {
    let (backend, session) = request_context().await?;
    let new = NewToken { name, scope: TokenScope::Personal, hours, query_budget };
    backend.administration()?.create_token(&session, new).await
}

#[server(prefix = "/rpc", endpoint = "personal-tokens", input = GetUrl, output = Text)]
pub async fn list_personal_tokens() -> Result<Vec<TokenInfo>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.administration()?.list_personal_tokens(&session).await
}

#[server(prefix = "/rpc", endpoint = "revoke-token")]
pub async fn revoke_token(id: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.administration()?.revoke_token(&session, &id).await
}
