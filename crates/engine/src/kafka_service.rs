//! Authorizes the Kafka analyses.

use crate::Engine;
use crate::backend::signed_in;
use api::backend::Session;
use api::charts::LeadershipDashboard;
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use api::error::ApiError;
use api::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapPage, QueueMapParams,
    QueueMapQueryForm, QueueMapSubmission, RunStarted,
};
use api::services::Kafka;
use async_trait::async_trait;
use ledger::id::{CommandId, Slug, StreamKey};
use ledger::state::State;

#[async_trait]
impl Kafka for Engine {
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Ok(self.leadership_page(&ledger, state, ask).await?.page)
    }

    async fn leadership_dashboard(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        mut params: LeadershipParams,
    ) -> Result<LeadershipDashboard, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        for time in [&mut params.at, &mut params.then] {
            // The page itself reports a time that it cannot read.
            self.convert_local_range(session, state, time, &mut String::new()).ok();
        }
        self.leadership_page(&ledger, state, params).await
    }

    async fn consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError> {
        let (ledger, ..) = self.authorize_read(session, slug).await?;
        self.consumer_groups_page(&ledger, state, params).await
    }

    async fn query_consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut query: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        self.convert_local_range(session, &state, &mut query.from, &mut query.to)?;
        self.queue_group_queries(&signed_in(session)?.actor, (&ledger, &state), &command_id, query)
            .await
    }

    async fn queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: QueueMapParams,
    ) -> Result<QueueMapPage, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        crate::queue_map::page(self.bodies.as_ref(), &ledger, state, ask).await
    }

    async fn take_queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        self.convert_local_range(session, &state, &mut form.healthy_from, &mut form.healthy_to)?;
        Engine::take_queue_map(
            self,
            &signed_in(session)?.actor,
            (&ledger, &state),
            &command_id,
            form,
        )
        .await
    }

    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        Engine::take_leadership(
            self,
            &signed_in(session)?.actor,
            (&ledger, &state),
            &command_id,
            form,
        )
        .await
    }

    async fn find_kafka_stream(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<StreamKey>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        Ok(self.find_leadership_stream(&signed_in(session)?.actor, &ledger, &state).await)
    }
}
