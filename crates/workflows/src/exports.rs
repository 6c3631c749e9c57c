//! Exports charts, tables, the post-mortem, the handover brief, the running note and findings
//! files.

pub mod charts;
pub mod csv;
pub(crate) mod downloads;
mod leadership;
mod post_mortem;
pub(crate) mod proofs;
pub(crate) mod render;
pub(crate) mod retractions;
mod service;
mod steps;
pub mod stored_markup;
mod titles;
pub(crate) mod versions;

pub use post_mortem::{ExportRequest, ExportedFile, require_internal};
pub use render::ExportFormat;

use crate::analyses::calculations::Calculations;
use crate::analyses::numbers::MAX_EXPORT_WAIT;
use core_services::access::Access;
use core_services::analyzer::Analyzer;
use core_services::audit::AuditLog;
use core_services::caches::Caches;
use core_services::commands::Writer;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use ledger::id::{Slug, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::State;
use report::{
    Charts, Document, ExportOptions, findings_file_with_names, markdown, running_note_with_names,
};
use service_types::error::ApiError;
use services::caller::Session;
use std::sync::Arc;
use store::Ledgers;
use store::blobs::BlobStore;

/// Builds, exports and publishes documents.
#[derive(Clone)]
pub struct Reports {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub audit: Handle<AuditLog>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub analyzer: Handle<Analyzer>,
    pub calculations: Handle<Calculations>,
    pub charts: Handle<charts::Charts>,
    pub memory: Handle<ReportsMemory>,
}

pub struct ReportsMemory {
    version_support: retractions::SupportCache,
}

impl ReportsMemory {
    pub fn new(caches: &Caches) -> Self {
        Self { version_support: retractions::SupportCache::new(caches) }
    }
}

impl Reports {
    /// A stream's findings with their queries, as Markdown.
    pub async fn export_findings(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<String, ApiError> {
        let build = |state: &State, names: &Names| findings_file_with_names(state, names, stream);
        let text = self.export_markdown(session, slug, build).await?;
        self.audit.record_export(session, slug, "Findings").await?;
        Ok(text)
    }

    /// The running note as Markdown.
    pub async fn export_note(&self, session: &Session, slug: &Slug) -> Result<String, ApiError> {
        let text = self.export_markdown(session, slug, running_note_with_names).await?;
        self.audit.record_export(session, slug, "Running note").await?;
        Ok(text)
    }

    /// Builds a document from the current state, with its doubtful numbers marked.
    async fn export_markdown(
        &self,
        session: &Session,
        slug: &Slug,
        build: impl FnOnce(&State, &Names) -> Option<Document>,
    ) -> Result<String, ApiError> {
        let (ledger, state, names) = self.access.authorize_read(session, slug).await?;
        let numbers =
            self.calculations.find_number_points(&ledger, &state, MAX_EXPORT_WAIT).await?;
        to_markdown(build(&numbers.mark(&state), &names))
    }
}

fn to_markdown(document: Option<Document>) -> Result<String, ApiError> {
    let options = ExportOptions {
        exporter: "",
        lint: &[],
        head: "",
        charts: &Charts::new(),
        has_files: false,
    };
    Ok(markdown(&document.ok_or(ApiError::Missing)?, options))
}
