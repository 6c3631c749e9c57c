//! Taking something out of the record. Forms as in [`write`](super::write).

use api::error::ApiError;
use api::records::RedactionScope;
use ledger::id::{CommandId, Slug};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use super::door::{door, id};
#[cfg(feature = "ssr")]
use api::records::RedactForm;

/// Says what holds a text. POST, since an address is written into logs; it writes nothing.
#[server(prefix = "/rpc", endpoint = "look-for-text")]
pub async fn look_for_text(
    slug: Slug,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
) -> Result<RedactionScope, ApiError> {
    let (backend, session) = door().await?;
    backend.redaction(&session, &slug, RedactForm { text, evidence: id(&evidence)?, why: String::new() }).await
}

/// Takes a text out of every event and answer, and the answer of a named piece of evidence.
#[server(prefix = "/rpc", endpoint = "redact")]
pub async fn redact(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
    why: String,
) -> Result<RedactionScope, ApiError> {
    let (backend, session) = door().await?;
    backend.redact(&session, &slug, command_id, RedactForm { text, evidence: id(&evidence)?, why }).await
}
