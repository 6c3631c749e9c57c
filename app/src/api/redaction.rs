//! Redaction. See [`write`](super::write) for the form conventions.

#[cfg(feature = "ssr")]
mod losses;

use api::error::ApiError;
use api::records::{LinkedRedactions, RedactionScope};
use ledger::id::{CommandId, EvidenceId, Slug};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

#[cfg(feature = "ssr")]
use super::request::{parse_id, request_context};
#[cfg(feature = "ssr")]
use {
    api::records::RedactForm,
    evidence::display::format_count,
    ledger::model::refusal::{Refusal, RefusalKind},
    ledger::view::item_title::item_title,
};

const NOT_LISTED: &str = "nothing was erased yet";

/// What a redaction removes, and where its text may remain.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RedactionReply {
    #[serde(flatten)]
    pub scope: RedactionScope,
    /// The files that are kept although they could not be searched.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unsearched: Vec<EvidenceId>,
    #[serde(default, skip_serializing_if = "LinkedRedactions::is_empty")]
    pub linked: LinkedRedactions,
    /// In a preview, everything that is erased. Each clause continues "This redaction".
    #[serde(default)]
    pub losses: Vec<String>,
    /// In a preview, the ID and title of each result or file that is deleted.
    #[serde(default)]
    pub titles: Vec<String>,
}

impl RedactionReply {
    /// The whole preview in one sentence, which [`confirm_redaction`] takes as `listed`.
    pub(crate) fn summarize(&self) -> String {
        let unsearched: Vec<_> = self.unsearched.iter().map(ToString::to_string).collect();
        let mut clauses = self.losses.clone();
        clauses.extend(
            (!unsearched.is_empty()).then(|| format!("cannot search {}", unsearched.join(", "))),
        );
        format!("this redaction {}", clauses.join("; "))
    }
}

/// The sentence with which [`confirm_redaction`] has refused, if its dialog had not shown that.
pub(crate) fn find_unlisted(error: &ApiError) -> Option<String> {
    let ApiError::Refused { refusal } = error else { return None };
    (refusal.what == NOT_LISTED).then(|| refusal.why.clone())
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
    let named = form.evidence;
    let linked = backend.list_linked_redactions(&session, &slug, &form).await?;
    let scope = backend.preview_redaction(&session, &slug, form).await?;
    let state = super::load_snapshot(&slug, None).await?.state;
    let title = |id: &EvidenceId| format!("{id} {}", item_title(&state, *id).unwrap_or_default());
    let mut losses = losses::list_losses(&state, &scope, named);
    let count = linked.incidents.len() + linked.hidden;
    losses.extend(
        (count > 0)
            .then(|| format!("erases the copies in {}", format_count(count, "linked incident"))),
    );
    Ok(RedactionReply {
        losses,
        titles: scope.evidence.iter().map(title).collect(),
        ..build_reply(scope, unsearched, linked)
    })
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
) -> Result<RedactionReply, ApiError> {
    let current =
        preview_redaction(slug.clone(), text.clone(), evidence.clone()).await?.summarize();
    if listed != current {
        let hint = "If that is what you want, send the form again.";
        return Err(Refusal::new(RefusalKind::Conflict, NOT_LISTED, &current, hint).into());
    }
    let (backend, session) = request_context().await?;
    let form = RedactForm { text, evidence: parse_id(&evidence)?, why };
    // These come first, because the redaction can change the slug.
    let unsearched = list_unsearched(&slug, &form).await?;
    let linked = backend.list_linked_redactions(&session, &slug, &form).await?;
    let scope = backend.apply_redaction(&session, &slug, command_id, form).await?;
    Ok(build_reply(scope, unsearched, linked))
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
fn build_reply(
    scope: RedactionScope,
    mut unsearched: Vec<EvidenceId>,
    linked: LinkedRedactions,
) -> RedactionReply {
    unsearched.retain(|id| !scope.evidence.contains(id));
    RedactionReply { scope, unsearched, linked, losses: Vec::new(), titles: Vec::new() }
}
