//! Implements [`ReportService`].

use super::Reports;
use super::proofs::ProofOptions;
use async_trait::async_trait;
use charts::MetricPlot;
use core_services::commands::draft::Preparation;
use core_services::commands::execute::{MAX_ATTEMPTS, write_conflict};
use core_services::parsing::require_reads;
use evidence::time::Window;
use ledger::claim::Claim;
use ledger::id::{CommandId, HypothesisId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use report::model::Report;
use report::published::LaterRetractions;
use service_types::charts::{ChartCards, DrawnMetric, ProofSize};
use service_types::error::ApiError;
use services::ReportService;
use services::batch::Batch;
use services::caller::Session;
use views::proof::{Proof, ProofRequest, Proofs};
use views::steps::StepsView;
use views::time_axis::Metric;

#[async_trait]
impl ReportService for Reports {
    async fn draw_chart_cards(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<ChartCards, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        Ok(self.charts.load_chart_cards(&ledger, slug, state).await)
    }

    async fn draw_metric(
        &self,
        metric: Metric,
        window: Window,
        title: &str,
    ) -> Option<DrawnMetric> {
        let plot = MetricPlot::new(metric, window)?;
        let drawing = self.charts.renderer.draw_laid_out(plot.option.clone()).await;
        Some(DrawnMetric {
            plot: plot.to_html(drawing.as_deref().unwrap_or_default()),
            legend: plot.draw_legend(),
            table: plot.draw_table(title),
            failure: drawing.err().map(|error| format!("Cannot draw the chart: {error}")),
        })
    }

    async fn draw_steps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        hypothesis: HypothesisId,
        size: ProofSize,
    ) -> Result<StepsView, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        self.load_steps(&ledger, slug, state, hypothesis, size).await.ok_or(ApiError::Missing)
    }

    async fn load_report_proofs(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        report: &mut Report,
    ) -> Result<Proofs, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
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
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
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
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        require_reads(async { Ok(self.prove_draft(&ledger, state, &request).await) }).await
    }

    async fn list_later_retractions(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<LaterRetractions>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        self.find_later_retractions(&ledger, &state).await
    }

    async fn publish_version(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        batch: Batch,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let (caller, incident) = (&session.caller()?, self.incidents.load_incident(&ledger).await?);
        for _ in 0..MAX_ATTEMPTS {
            let state = self.incidents.state(&ledger).await?;
            let mut prepared =
                match self.writer.prepare_batch(caller, &incident, &command_id, &batch).await? {
                    Preparation::Repeated(result) => return Ok(result),
                    Preparation::New(prepared) if prepared.seq == state.seq => prepared,
                    Preparation::New(_) => continue,
                };
            let position = prepared.find_publication().ok_or(ApiError::Missing)?;
            let drafted = prepared.preview(&state, &caller.actor.id, position + 1);
            // Holding this reference would force the write to use a second copy of the state.
            drop(state);
            let version = Box::pin(self.store_version(&ledger, drafted, prepared.seq)).await?;
            prepared.events.insert(position, version.to_event());
            if let Some(result) =
                self.writer.save_prepared(caller, &incident, &command_id, prepared).await?
            {
                return Ok(result);
            }
            self.discard_versions(&ledger, &*self.incidents.state(&ledger).await?, &[version])
                .await?;
        }
        Err(write_conflict().into())
    }
}
