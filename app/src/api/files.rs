//! Analyses and text of uploaded files.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::request_context;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::files::{FileLinks, FileReport};
use service_types::records::{Page, TextFilter, TextPage};
use service_types::thread_dumps::DumpComparison;

#[server(prefix = "/rpc", endpoint = "file-report", input = GetUrl, output = Text)]
pub async fn read_file_report(
    slug: Slug,
    evidence: EvidenceId,
    #[server(default)] at: Option<Micros>,
) -> Result<FileReport, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    backend.files.describe_file(&session, &slug, &snapshot.state, evidence).await
}

#[server(prefix = "/rpc", endpoint = "file-links", input = GetUrl, output = Text)]
pub async fn read_file_links(
    slug: Slug,
    evidence: EvidenceId,
    #[server(default)] at: Option<Micros>,
) -> Result<FileLinks, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    backend.analyses.list_file_links(&session, &slug, &snapshot.state, evidence).await
}

#[server(prefix = "/rpc", endpoint = "file-text", input = GetUrl, output = Text)]
pub async fn read_file_text(
    slug: Slug,
    evidence: EvidenceId,
    #[server(default)] filter: TextFilter,
    #[server(default)] at: Option<Micros>,
) -> Result<TextPage, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    backend.files.read_text(&session, &slug, &snapshot.state, evidence, &filter).await
}

/// Compares `dump`, or else the latest upload, with the dumps that were taken with it.
#[server(prefix = "/rpc", endpoint = "thread-dumps", input = GetUrl, output = Text)]
pub async fn read_thread_dumps(
    slug: Slug,
    #[server(default)] dump: String,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<Option<DumpComparison>>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let view = backend.files.compare_dumps(&session, &slug, &snapshot.state, &dump).await?;
    Ok(Page { frame: snapshot.frame, view })
}

/// Sets a file's kind, capture time and time zone. An empty field restores the detected value.
#[server(prefix = "/rpc", endpoint = "correct-file")]
pub async fn correct_file(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] kind: String,
    #[server(default)] taken_at: String,
    #[server(default)] zone: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let settings = service_types::files::FileSettings { kind, taken_at, zone };
    let base = super::request::read_base()?;
    backend.files.correct_file(&session, &slug, command_id, evidence, settings, base).await
}
