//! Exports charts, tables, the post-mortem, the handover brief, the running note and findings
//! files.

pub(crate) mod charts;
pub mod csv;
pub(crate) mod downloads;
pub mod drawing;
mod leadership;
mod leadership_chart;
mod post_mortem;
pub(crate) mod proofs;
pub(crate) mod render;
pub(crate) mod retractions;
mod steps;
mod stored_markup;
mod titles;
pub(crate) mod versions;

pub use post_mortem::{ExportRequest, ExportedFile, require_internal};
pub use render::ExportFormat;

use crate::Engine;
use crate::analyses::numbers::MAX_EXPORT_WAIT;
use crate::parsing::require_reads;
use api::caller::Session;
use api::charts::{ChartCards, ProofSize};
use api::error::ApiError;
use api::services::Exports;
use async_trait::async_trait;
use ledger::id::{HypothesisId, Slug, StreamKey};
use ledger::model::actor::Names;
use ledger::model::state::State;
use ledger::post_mortem::published::LaterRetractions;
use ledger::post_mortem::report::Report;
use ledger::post_mortem::{
    Charts, Document, ExportOptions, findings_file_with_names, markdown, running_note_with_names,
};
use ledger::proof::{Claim, Proof, ProofRequest, Proofs};
use ledger::view::steps::StepsView;
use proofs::ProofOptions;

#[async_trait]
impl Exports for Engine {
    async fn draw_chart_cards(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<ChartCards, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Ok(self.load_chart_cards(&ledger, slug, state).await)
    }

    async fn draw_steps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        hypothesis: HypothesisId,
        size: ProofSize,
    ) -> Result<StepsView, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.load_steps(&ledger, slug, state, hypothesis, size).await.ok_or(ApiError::Missing)
    }

    async fn load_report_proofs(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        report: &mut Report,
    ) -> Result<Proofs, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.title_references(&ledger, state, report).await;
        let requests = report.list_proof_requests();
        let options = ProofOptions::for_report(report, state);
        Ok(self.load_proofs(&ledger, state, &requests, options).await)
    }

    async fn preview_proof(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        claim: Claim,
    ) -> Result<Option<Proof>, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let request = ProofRequest::Claim(claim);
        require_reads(async { Ok(self.prove_draft(&ledger, state, &request).await) }).await
    }

    async fn preview_figure(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        request: ProofRequest,
    ) -> Result<Option<Proof>, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        require_reads(async { Ok(self.prove_draft(&ledger, state, &request).await) }).await
    }

    async fn list_later_retractions(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<LaterRetractions>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.find_later_retractions(&ledger, &state).await
    }
}

impl Engine {
    /// A stream's findings with their queries, as Markdown.
    pub async fn export_findings(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<String, ApiError> {
        let build = |state: &State, names: &Names| findings_file_with_names(state, names, stream);
        let text = self.export_markdown(session, slug, build).await?;
        self.audit_export(session, slug, "Findings").await?;
        Ok(text)
    }

    /// The running note as Markdown.
    pub async fn export_note(&self, session: &Session, slug: &Slug) -> Result<String, ApiError> {
        let text = self.export_markdown(session, slug, running_note_with_names).await?;
        self.audit_export(session, slug, "Running note").await?;
        Ok(text)
    }

    /// Builds a document from the current state, with its doubtful numbers marked.
    async fn export_markdown(
        &self,
        session: &Session,
        slug: &Slug,
        build: impl FnOnce(&State, &Names) -> Option<Document>,
    ) -> Result<String, ApiError> {
        let (ledger, state, names) = self.authorize_read(session, slug).await?;
        let numbers = self.find_number_points(&ledger, &state, MAX_EXPORT_WAIT).await?;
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
