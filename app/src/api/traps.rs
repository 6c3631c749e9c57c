//! Endpoints for traps and their warnings.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use evidence::query::SourceKind;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, RetractionId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::Page;
use service_types::traps::{TrapList, TrapSuggestion, TrapWarning};

#[cfg(feature = "ssr")]
use super::request::{execute, request_context};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, EvidenceCommand};
#[cfg(feature = "ssr")]
use ledger::model::trap::{SavedTrap, TrapCommand};
#[cfg(feature = "ssr")]
use service_types::traps::DraftQuery;

#[server(prefix = "/rpc", endpoint = "traps", input = GetUrl, output = Text)]
pub async fn read_traps(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<TrapList>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let view = backend.queries.list_traps(&session, &slug, &snapshot.state).await?;
    Ok(Page { frame: snapshot.frame, view })
}

#[server(prefix = "/rpc", endpoint = "trap-warnings", input = GetUrl, output = Text)]
pub async fn read_trap_warnings(
    slug: Slug,
    evidence: EvidenceId,
) -> Result<Vec<TrapWarning>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.read_trap_warnings(&session, &slug, evidence).await
}

/// Writes nothing. It uses POST to keep query text out of URLs.
#[server(prefix = "/rpc", endpoint = "check-draft", output = Text)]
pub async fn check_draft(
    slug: Slug,
    language: String,
    text: String,
    #[server(default)] step_secs: Option<u32>,
) -> Result<Vec<TrapWarning>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.check_draft(&session, &slug, DraftQuery { language, text, step_secs }).await
}

#[server(prefix = "/rpc", endpoint = "suggest-trap", input = GetUrl, output = Text)]
pub async fn suggest_trap(
    slug: Slug,
    retraction: RetractionId,
) -> Result<TrapSuggestion, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.suggest_trap(&session, &slug, retraction).await
}

#[server(prefix = "/rpc", endpoint = "save-trap")]
pub async fn save_trap(
    slug: Slug,
    command_id: CommandId,
    retraction: RetractionId,
    kind: SourceKind,
    pattern: String,
    #[server(default)] replacement: String,
    #[server(default)] only_if_empty: bool,
    warning: String,
    #[server(default)] explanation: String,
) -> Result<CommandResult, ApiError> {
    let trap =
        SavedTrap { retraction, kind, pattern, replacement, only_if_empty, warning, explanation };
    execute(slug, command_id, Command::Evidence(EvidenceCommand::Trap(TrapCommand::Save(trap))))
        .await
}

#[server(prefix = "/rpc", endpoint = "share-trap")]
pub async fn share_trap(
    slug: Slug,
    command_id: CommandId,
    retraction: RetractionId,
    shared: bool,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Evidence(EvidenceCommand::Trap(TrapCommand::Share { retraction, shared })),
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "mute-trap")]
pub async fn mute_trap(
    slug: Slug,
    command_id: CommandId,
    trap: String,
    muted: bool,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Evidence(EvidenceCommand::Trap(TrapCommand::Mute { trap, muted })),
    )
    .await
}
