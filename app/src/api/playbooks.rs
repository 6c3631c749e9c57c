//! Endpoints of the playbook checks.

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::playbooks::PlaybookReport;
use service_types::records::Page;

#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use service_types::playbooks::{RunChecksRequest, RunSelection};

#[server(prefix = "/rpc", endpoint = "playbooks", input = GetUrl, output = Text)]
pub async fn read_playbooks(
    slug: Slug,
    #[server(default)] run: Option<EvidenceId>,
    #[server(default)] files_only: bool,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<PlaybookReport>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let view = backend
        .analyses
        .load_playbook_report(&session, &slug, &snapshot.state, RunSelection { run, files_only })
        .await?;
    Ok(Page { frame: snapshot.frame, view })
}

/// Queues the checks of one playbook, or of all if `playbook` is empty.
#[server(prefix = "/rpc", endpoint = "run-checks")]
pub async fn run_checks(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    #[server(default)] playbook: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] matchers: String,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let request = RunChecksRequest { stream, playbook, from, to, matchers };
    backend.analyses.run_checks(&session, &slug, &command_id, &request).await.map(drop)
}

/// Adds a playbook's hypotheses and questions. It needs no command ID, because a playbook is filed
/// once per incident.
#[server(prefix = "/rpc", endpoint = "file-playbook")]
pub async fn file_playbook(
    slug: Slug,
    playbook: String,
    #[server(default)] run: Option<EvidenceId>,
    #[server(default)] files_only: bool,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend
        .analyses
        .file_playbook(&session, &slug, &playbook, RunSelection { run, files_only })
        .await
}
