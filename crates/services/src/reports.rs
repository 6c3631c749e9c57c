//! Prepares an incident's stored evidence for the overview and the post-mortem, and publishes versions.

use crate::batch::Batch;
use crate::caller::Session;
use async_trait::async_trait;
use evidence::time::Window;
use ledger::claim::Claim;
use ledger::id::{CommandId, HypothesisId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use report::model::Report;
use report::published::LaterRetractions;
use service_types::charts::{ChartCards, DrawnMetric, ProofSize};
use service_types::error::ApiError;
use views::proof::{Proof, ProofRequest, Proofs};
use views::steps::StepsView;
use views::time_axis::Metric;

#[async_trait]
pub trait ReportService: Send + Sync {
    /// Draws the overview's charts from stored evidence.
    async fn draw_chart_cards(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<ChartCards, ApiError>;

    /// Draws the first row of the time axis. `None` if no sample lies in `window`.
    async fn draw_metric(&self, metric: Metric, window: Window, title: &str)
    -> Option<DrawnMetric>;

    /// The steps of a hypothesis with their evidence.
    async fn draw_steps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        hypothesis: HypothesisId,
        size: ProofSize,
    ) -> Result<StepsView, ApiError>;

    /// The proofs of a `report` that was built from `state`. Its references get the titles that only
    /// the stored responses give.
    async fn load_report_proofs(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        report: &mut Report,
    ) -> Result<Proofs, ApiError>;

    /// The proof of a claim that is still being edited. `None` if it has nothing to show.
    async fn preview_proof(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        claim: Claim,
    ) -> Result<Option<Proof>, ApiError>;

    /// The proof of a figure that is still being edited.
    async fn preview_figure(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        request: ProofRequest,
    ) -> Result<Option<Proof>, ApiError>;

    /// The published versions that rest on a claim which has since been retracted, oldest first.
    async fn list_later_retractions(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<LaterRetractions>, ApiError>;

    /// Executes a batch that ends with `ReportCommand::Publish`, and stores the content of that version.
    async fn publish_version(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        batch: Batch,
    ) -> Result<CommandResult, ApiError>;
}
