//! Redaction. See [`write`](super::write) for the form conventions.

use api::error::ApiError;
use api::records::RedactionScope;
use ledger::id::{CommandId, Slug};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use super::request::{parse_id, request_context};
#[cfg(feature = "ssr")]
use api::records::RedactForm;

/// Previews a redaction. Uses POST to keep the secret out of logged URLs.
#[server(prefix = "/rpc", endpoint = "look-for-text")]
pub async fn look_for_text(
    slug: Slug,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
) -> Result<RedactionScope, ApiError> {
    let (backend, session) = request_context().await?;
    backend
        .preview_redaction(
            &session,
            &slug,
            RedactForm { text, evidence: parse_id(&evidence)?, why: String::new() },
        )
        .await
}

/// Redacts `text` from all events and results, and the content of `evidence` if given.
#[server(prefix = "/rpc", endpoint = "redact")]
pub async fn redact(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
    why: String,
) -> Result<RedactionScope, ApiError> {
    let (backend, session) = request_context().await?;
    backend
        .apply_redaction(
            &session,
            &slug,
            command_id,
            RedactForm { text, evidence: parse_id(&evidence)?, why },
        )
        .await
}
