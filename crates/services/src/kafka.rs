//! The typed operations behind the Kafka pages. A new analysis needs none: it is
//! served by [`AnalysisService`](super::AnalysisService).

use crate::caller::Session;
use async_trait::async_trait;
use evidence::reading::Table;
use evidence::time::{Micros, Window};
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::state::State;
use service_types::analyses::Params;
use service_types::consumer_groups::{
    ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery,
};
use service_types::error::ApiError;
use service_types::kafka_readings::{FollowedPage, PartitionNames, ShownReading, StoredReading};
use service_types::leaders::{DrawnLeaders, Leaders};
use service_types::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapQueryForm, QueueMapSubmission,
    RunStarted,
};

#[async_trait]
pub trait KafkaService: Send + Sync {
    /// Analyzes partition leadership from the evidence in `state`.
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError>;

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

    /// Whether the incident is about Kafka, is ongoing, and has a live source of metrics.
    fn follows_kafka(&self, state: &State) -> bool;

    /// The current leader counts of a followed incident, or else those of the stored evidence. A page
    /// that shows the earlier time `at` always gets the stored ones. They count the partitions that the
    /// alert names, if those can be counted.
    async fn read_leaders(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        at: Option<Micros>,
    ) -> Result<Option<Leaders>, ApiError>;

    /// Draws counts that the caller has read, in at most `max_rows` lanes.
    async fn draw_leaders(
        &self,
        leaders: &Leaders,
        window: Window,
        max_rows: usize,
    ) -> DrawnLeaders;

    /// `None` unless the page of this analysis follows the incident.
    async fn follow_page(
        &self,
        session: &Session,
        slug: &Slug,
        analysis: &str,
        params: &Params,
    ) -> Result<Option<FollowedPage>, ApiError>;

    /// The partitions by leader, as the live Leadership page lists them for these parameters.
    async fn tabulate_live_partitions(
        &self,
        session: &Session,
        slug: &Slug,
        params: &Params,
    ) -> Result<Table, ApiError>;

    /// Runs the queries for a choice of partitions, waits for them, and returns the evidence with the counts.
    async fn fetch_partitions(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: LeadershipQueryForm,
    ) -> Result<EvidenceId, ApiError>;

    /// The topics and consumer groups of the cluster. Empty unless the caller may query its stream.
    async fn list_partition_choices(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<PartitionNames, ApiError>;

    /// Runs a page's queries for the time that it shows, and waits for them. Only the stream's owner may.
    async fn store_reading(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        reading: ShownReading,
    ) -> Result<StoredReading, ApiError>;
}
