//! The typed operations behind the released Kafka endpoints. A new analysis needs none: it is
//! served by [`crate::analyses::Analyses`].

use crate::backend::Session;
use crate::charts::LeadershipDashboard;
use crate::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use crate::error::ApiError;
use crate::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapPage, QueueMapParams,
    QueueMapQueryForm, QueueMapSubmission, RunStarted,
};
use async_trait::async_trait;
use ledger::id::{CommandId, Slug, StreamKey};
use ledger::state::State;

#[async_trait]
pub trait Kafka {
    /// Analyzes partition leadership from the evidence in `state`.
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError>;
    /// Like [`leadership`](Self::leadership), with the page's charts.
    async fn leadership_dashboard(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipDashboard, ApiError>;
    /// Analyses consumer groups from stored evidence.
    async fn consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError>;
    /// Queries kafka_exporter for lag over time and for a snapshot, which is the run returned.
    async fn query_consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        query: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError>;
    /// Analyzes where requests spend their time from the evidence in `state`.
    async fn queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: QueueMapParams,
    ) -> Result<QueueMapPage, ApiError>;
    /// Queues the queries for a queue map.
    async fn take_queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError>;
    /// Queues a partition leadership query.
    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError>;
    /// Finds a stream that the caller may query and whose source has partition leadership metrics.
    async fn find_kafka_stream(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<StreamKey>, ApiError>;
}
