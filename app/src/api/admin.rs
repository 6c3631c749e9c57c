//! Endpoints for administrators.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::request_context;
use ledger::id::{ActorId, Slug};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::audit::{AuditFilter, AuditPage};
use service_types::error::ApiError;
use service_types::records::{Account, AccountChange, SourceStatus};
use service_types::storage::StoredIncident;

#[server(prefix = "/rpc", endpoint = "accounts", input = GetUrl, output = Text)]
pub async fn list_accounts() -> Result<Vec<Account>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.accounts.list_accounts(&session).await
}

#[server(prefix = "/rpc", endpoint = "create-account")]
pub async fn create_account(
    name: String,
    password: String,
    #[server(default)] admin: bool,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.accounts.create_account(&session, &name, &password, admin).await
}

#[server(prefix = "/rpc", endpoint = "change-account")]
pub async fn change_account(account: ActorId, change: AccountChange) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.accounts.change_account(&session, &account, change).await
}

#[server(prefix = "/rpc", endpoint = "reset-password")]
pub async fn reset_password(account: ActorId, password: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.accounts.reset_password(&session, &account, &password).await
}

#[server(prefix = "/rpc", endpoint = "source-statuses", input = GetUrl, output = Text)]
pub async fn list_source_statuses() -> Result<Vec<SourceStatus>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.list_source_statuses(&session).await
}

#[server(prefix = "/rpc", endpoint = "check-sources")]
pub async fn check_sources() -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.check_sources(&session).await
}

#[server(prefix = "/rpc", endpoint = "audit-log", input = GetUrl, output = Text)]
pub async fn load_audit_log(#[server(default)] filter: AuditFilter) -> Result<AuditPage, ApiError> {
    let (backend, session) = request_context().await?;
    backend.accounts.load_audit_log(&session, &filter).await
}

#[server(prefix = "/rpc", endpoint = "stored-incidents", input = GetUrl, output = Text)]
pub async fn list_stored_incidents() -> Result<Vec<StoredIncident>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.redactions.list_stored_incidents(&session).await
}

#[server(prefix = "/rpc", endpoint = "delete-incident")]
pub async fn delete_incident(slug: Slug, confirmation: String) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.redactions.delete_incident(&session, &slug, &confirmation).await
}
