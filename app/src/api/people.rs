//! Members of an incident, and their API tokens.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{execute, invalid, request_context};
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, Slug};
use ledger::model::command::CommandResult;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, IncidentCommand};
use ledger::model::event::Role;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
#[cfg(feature = "ssr")]
use service_types::records::{AgentRole, NewToken, TokenScope};
use service_types::records::{Colleague, IssuedToken, Page, Roster, TokenInfo};

#[server(prefix = "/rpc", endpoint = "people", input = GetUrl, output = Text)]
pub async fn read_people(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<Roster>, ApiError> {
    let (backend, session) = request_context().await?;
    let frame = backend.incidents.load_snapshot(&session, &slug, at).await?.frame;
    Ok(Page { frame, view: backend.members.load_roster(&session, &slug, at).await? })
}

#[server(prefix = "/rpc", endpoint = "colleagues", input = GetUrl, output = Text)]
pub async fn list_colleagues() -> Result<Vec<Colleague>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.list_colleagues(&session).await
}

#[server(prefix = "/rpc", endpoint = "set-visibility")]
pub async fn set_visibility(
    slug: Slug,
    command_id: CommandId,
    private: bool,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Incident(IncidentCommand::SetVisibility { private })).await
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
    backend.members.set_member(&session, &slug, command_id, member, Some(role)).await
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
    backend.members.create_token(&session, new).await
}

#[server(prefix = "/rpc", endpoint = "create-personal-token")]
pub async fn create_personal_token(
    name: String,
    hours: u32,
    query_budget: u32,
) -> Result<IssuedToken, ApiError> {
    let (backend, session) = request_context().await?;
    let new = NewToken { name, scope: TokenScope::Personal, hours, query_budget };
    backend.members.create_token(&session, new).await
}

#[server(prefix = "/rpc", endpoint = "personal-tokens", input = GetUrl, output = Text)]
pub async fn list_personal_tokens() -> Result<Vec<TokenInfo>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.list_personal_tokens(&session).await
}

#[server(prefix = "/rpc", endpoint = "revoke-token")]
pub async fn revoke_token(id: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.revoke_token(&session, &id).await
}
