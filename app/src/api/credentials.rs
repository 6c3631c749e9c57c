//! The credentials with which people connect their own agents.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{non_blank, request_context};
use ledger::id::Slug;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
#[cfg(feature = "ssr")]
use service_types::credentials::NewCredential;
use service_types::credentials::{CredentialInfo, IssuedCredential, MemberAgent};
use service_types::error::ApiError;

/// A blank `name` names the agent after its owner.
#[server(prefix = "/rpc", endpoint = "create-agent-credential")]
pub async fn create_credential(
    #[server(default)] name: String,
    hours: u32,
) -> Result<IssuedCredential, ApiError> {
    let (backend, session) = request_context().await?;
    let new = NewCredential { name: non_blank(name), hours, ..NewCredential::default() };
    backend.members.create_credential(&session, new).await
}

#[server(prefix = "/rpc", endpoint = "agent-credentials", input = GetUrl, output = Text)]
pub async fn list_credentials() -> Result<Vec<CredentialInfo>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.list_credentials(&session).await
}

#[server(prefix = "/rpc", endpoint = "revoke-agent-credential")]
pub async fn revoke_credential(id: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.revoke_credential(&session, &id).await
}

/// The members of an incident that joined with a credential.
#[server(prefix = "/rpc", endpoint = "member-agents", input = GetUrl, output = Text)]
pub async fn list_member_agents(slug: Slug) -> Result<Vec<MemberAgent>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.members.list_member_agents(&session, &slug).await
}
