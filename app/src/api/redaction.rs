//! Redaction. See [`write`](super::write) for the form conventions.

use ledger::id::{CommandId, Slug};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::RedactionScope;

#[cfg(feature = "ssr")]
use super::request::{parse_id, request_context};
#[cfg(feature = "ssr")]
use service_types::records::RedactForm;

/// Previews a redaction. Uses POST to keep the secret out of logged URLs.
#[server(prefix = "/rpc", endpoint = "look-for-text")]
pub async fn preview_redaction(
    slug: Slug,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
) -> Result<RedactionScope, ApiError> {
    let (backend, session) = request_context().await?;
    let form = RedactForm { text, evidence: parse_id(&evidence)?, why: String::new() };
    backend.redactions.preview_redaction(&session, &slug, form).await
}

/// Redacts `text` from all events and results, and the content of `evidence` if given. The dialog must
/// have `listed` just what that erases. Otherwise the refusal lists it.
#[server(prefix = "/rpc", endpoint = "confirm-redaction")]
pub async fn confirm_redaction(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
    why: String,
    #[server(default)] listed: String,
) -> Result<RedactionScope, ApiError> {
    let (backend, session) = request_context().await?;
    let form = RedactForm { text, evidence: parse_id(&evidence)?, why };
    backend.redactions.apply_redaction(&session, &slug, command_id, form, listed).await
}
