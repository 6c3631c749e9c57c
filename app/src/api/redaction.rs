//! Redaction. See [`write`](super::write) for the form conventions.

#[doc(hidden)]
pub use crate::compat::endpoints::{LookForText, Redact, look_for_text, redact};

use api::error::ApiError;
use api::records::RedactionScope;
use ledger::id::{CommandId, EvidenceId, Slug};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

#[cfg(feature = "ssr")]
use super::request::{parse_id, request_context};
#[cfg(feature = "ssr")]
use api::records::RedactForm;

/// What a redaction removes, and where its text may remain.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RedactionReply {
    #[serde(flatten)]
    pub scope: RedactionScope,
    /// The files that are kept although they could not be searched.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unsearched: Vec<EvidenceId>,
}

/// Previews a redaction. Uses POST to keep the secret out of logged URLs.
#[server(prefix = "/rpc", endpoint = "look-for-text")]
pub async fn preview_redaction(
    slug: Slug,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
) -> Result<RedactionReply, ApiError> {
    let (backend, session) = request_context().await?;
    let form = RedactForm { text, evidence: parse_id(&evidence)?, why: String::new() };
    let unsearched = list_unsearched(&slug, &form).await?;
    let scope = backend.preview_redaction(&session, &slug, form).await?;
    Ok(build_reply(scope, unsearched))
}

/// Redacts `text` from all events and results, and the content of `evidence` if given.
#[server(prefix = "/rpc", endpoint = "redact")]
pub async fn apply_redaction(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
    why: String,
) -> Result<RedactionReply, ApiError> {
    let (backend, session) = request_context().await?;
    let form = RedactForm { text, evidence: parse_id(&evidence)?, why };
    // This comes first, because the redaction can change the slug.
    let unsearched = list_unsearched(&slug, &form).await?;
    let scope = backend.apply_redaction(&session, &slug, command_id, form).await?;
    Ok(build_reply(scope, unsearched))
}

#[cfg(feature = "ssr")]
async fn list_unsearched(slug: &Slug, form: &RedactForm) -> Result<Vec<EvidenceId>, ApiError> {
    if form.text.is_empty() {
        return Ok(Vec::new());
    }
    let (backend, session) = request_context().await?;
    backend.list_unsearchable_files(&session, slug).await
}

#[cfg(feature = "ssr")]
fn build_reply(scope: RedactionScope, mut unsearched: Vec<EvidenceId>) -> RedactionReply {
    unsearched.retain(|id| !scope.evidence.contains(id));
    RedactionReply { scope, unsearched }
}
