//! Exports the post-mortem, the handover brief, the running note and findings files.

pub(crate) mod charts;
pub(crate) mod downloads;
pub(crate) mod proofs;
pub(crate) mod quotes;
pub(crate) mod render;
mod steps;

pub use proofs::ProofOptions;
pub use render::{ExportContent, ExportFormat};

use crate::backend::signed_in;
use crate::numbers::MAX_EXPORT_WAIT;
use crate::parsing::{hold_memory, require_reads};
use crate::{Engine, failed};
use api::backend::Session;
use api::charts::{ChartCards, ProofSize};
use api::error::ApiError;
use api::services::Exports;
use async_trait::async_trait;
use futures::FutureExt;
use ledger::actor::Names;
use ledger::event::Profile;
use ledger::id::{AnyId, HypothesisId, LedgerId, Slug, StreamKey};
use ledger::post_mortem::{
    Appendix, Charts, Document, ExportOptions, NumberPoints, accept_published_draft,
    brief_with_names, build, build_with_number_points, findings_file_with_names, markdown,
    running_note_with_names,
};
use ledger::state::State;
use ledger::view::steps::StepsView;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ExportRequest {
    pub profile: Profile,
    pub format: ExportFormat,
    pub appendices: Vec<Appendix>,
    /// Exports a published version, for the audience that it was published for.
    pub version: Option<u32>,
    /// Exports the incident as of this sequence number.
    pub upto: Option<u64>,
}

impl ExportRequest {
    /// Requests the current post-mortem with the default appendices.
    pub fn new(profile: Profile, format: ExportFormat) -> Self {
        Self { profile, format, appendices: Appendix::defaults(), version: None, upto: None }
    }
}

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
        self.load_steps(&ledger, state, hypothesis, size).await.ok_or(ApiError::Missing)
    }

    async fn load_post_mortem_excerpts(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<(AnyId, String)>, ApiError> {
        Ok(Vec::from_iter(self.list_post_mortem_excerpts(session, slug).await?))
    }
}

impl Engine {
    /// Returns UTF-8 text, except for [`ExportFormat::Archive`].
    pub async fn export_post_mortem(
        &self,
        session: &Session,
        slug: &Slug,
        request: &ExportRequest,
    ) -> Result<Vec<u8>, ApiError> {
        let (ledger, current, _) = self.authorize_read(session, slug).await?;
        let published =
            current.published.iter().find(|known| Some(known.version) == request.version);
        let (profile, upto) = match published {
            Some(published) => (published.profile, Some(published.upto)),
            None if request.version.is_some() => return Err(ApiError::Missing),
            None => (request.profile, request.upto),
        };
        let state = match upto.filter(|upto| *upto < current.seq) {
            Some(upto) => {
                let mut earlier = self.state_after(&ledger, upto).await?;
                // Redactions apply to earlier versions too.
                earlier.redactions.clone_from(&current.redactions);
                if published.is_some() {
                    accept_published_draft(&mut earlier);
                }
                Arc::new(earlier)
            }
            None => current.clone(),
        };
        let (mut document, open_points) =
            self.build_post_mortem(&ledger, &state, profile, &request.appendices).await?;
        if let Some(version) = published {
            document.mark_published(version);
        }
        let head = match profile {
            Profile::Internal => self.find_hash(&ledger, state.seq).await?,
            Profile::Management | Profile::Customer => String::new(),
        };
        hold_memory(async {
            let content = ExportContent::try_load(
                &self.0.renderer,
                self.bodies.as_ref(),
                &ledger,
                &state,
                document,
                request.format,
            )
            .await?
            .with_open_points(open_points);
            self.audit_export(session, slug, &format!("Post-mortem ({profile:?})")).await?;
            content.render(&signed_in(session)?.name.name, &head).map_err(failed)
        })
        .await
    }

    /// Returns the document, and the open points that its export lists.
    pub async fn build_post_mortem(
        &self,
        ledger: &LedgerId,
        state: &State,
        profile: Profile,
        appendices: &[Appendix],
    ) -> Result<(Document, Vec<String>), ApiError> {
        let numbers = match profile {
            Profile::Internal | Profile::Management => {
                self.find_number_points(ledger, state, MAX_EXPORT_WAIT).await?
            }
            Profile::Customer => NumberPoints::default(),
        };
        let names = self.load_incident_names(state).await?;
        build_with_number_points(state, &names, profile, appendices, &numbers)
            .ok_or(ApiError::Missing)
    }

    /// The lines, rows and pasted texts that the internal post-mortem quotes.
    pub async fn list_post_mortem_excerpts(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<BTreeMap<AnyId, String>, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        let document = build(&state, Profile::Internal, &Appendix::ALL).ok_or(ApiError::Missing)?;
        let excerpts = quotes::load_excerpts(self.bodies.as_ref(), &ledger, &state, &document);
        require_reads(excerpts.map(Ok)).await
    }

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

    /// The handover brief as Markdown.
    pub async fn export_brief(&self, session: &Session, slug: &Slug) -> Result<String, ApiError> {
        let text = self.export_markdown(session, slug, brief_with_names).await?;
        self.audit_export(session, slug, "Handover brief").await?;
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

    async fn find_hash(&self, ledger: &LedgerId, seq: u64) -> Result<String, ApiError> {
        let records =
            self.store.read_after(ledger, seq.saturating_sub(1), 1).await.map_err(failed)?;
        records.first().map(|record| hex::encode(record.hash)).ok_or(ApiError::Missing)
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
