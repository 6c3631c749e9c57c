//! The typed operations of the Kafka analyses, which have their own endpoints and tools.

mod live;
mod page;
mod service;
mod storing;

use crate::analyses::Analyses;
use crate::following::AlertFollower;
use core_services::access::Access;
use core_services::analyzer::Analyzer;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::parsing::{StoredEvidence, hold_memory, require_reads};
use core_services::queries::Queries;
use core_services::renderer::ChartRenderer;
use core_services::requests::zones::Times;
use core_services::tasks::Tasks;
use kafka::StressPeriod;
use kafka_analysis::{leadership, request_path};
use ledger::id::{CommandId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{
    LeadershipQueryForm, QueueMapPage, QueueMapParams, QueueMapQueryForm, QueueMapSubmission,
    RunStarted,
};
use services::caller::Caller;
use sources::clock::Clock;
use std::sync::Arc;
use store::blobs::BlobStore;

/// Serves the Kafka pages.
#[derive(Clone)]
pub struct Kafka {
    pub bodies: Arc<dyn BlobStore>,
    pub clock: Clock,
    pub tasks: Tasks,
    pub renderer: ChartRenderer,
    pub times: Handle<Times>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub analyzer: Handle<Analyzer>,
    pub queries: Handle<Queries>,
    pub follower: Handle<AlertFollower>,
    pub analyses: Handle<Analyses>,
}

impl Kafka {
    /// Queues the queries for a reading and returns the preferred one. Only the stream's owner may.
    pub(crate) async fn take_leadership(
        &self,
        caller: &Caller,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let source = self.queries.open_source(caller, incident, command_id, &form.stream).await?;
        let source = source.for_filtered_analysis(leadership::NAME, &form.only);
        leadership::run_queries(&source, &form).await
    }

    /// Queues the queries of the request path. Only the stream's owner may.
    pub(crate) async fn take_queue_map(
        &self,
        caller: &Caller,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        let source = self.queries.open_source(caller, incident, command_id, &form.stream).await?;
        let source = source.for_filtered_analysis(request_path::NAME, &form.only);
        Ok(request_path::describe_runs(&request_path::run_queries(&source, &form).await?))
    }

    /// The Request path page, and the episodes that its text describes.
    pub async fn analyze_request_path(
        &self,
        ledger: &LedgerId,
        state: &State,
        params: QueueMapParams,
    ) -> Result<(QueueMapPage, Vec<StressPeriod>), ApiError> {
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        require_reads(hold_memory(request_path::analyze(&stored, params))).await
    }
}
