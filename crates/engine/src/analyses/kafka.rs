//! The typed operations of the Kafka analyses, which have their own endpoints and tools.

mod live;

use crate::parsing::{StoredEvidence, hold_memory, require_reads};
use crate::requests::actors::signed_in;
use crate::requests::ids;
use crate::{Engine, failed};
use api::caller::{Caller, Session};
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use api::error::ApiError;
use api::kafka_readings::{FollowedPage, ReadingTime, ShownReading, StoredReading};
use api::leaders::{DrawnLeaders, Leaders, LeadersLayout};
use api::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapPage, QueueMapParams,
    QueueMapQueryForm, QueueMapSubmission, RunStarted,
};
use api::services::Kafka;
use async_trait::async_trait;
use charts::LeadershipLayout;
use evidence::kafka::StressPeriod;
use evidence::time::Micros;
use kafka_analysis::{consumer_groups, leadership, request_path};
use ledger::id::{CommandId, LedgerId, Slug, StreamKey};
use ledger::model::actor::Actor;
use ledger::model::state::State;

#[async_trait]
impl Kafka for Engine {
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let context = self.open_context(&ledger, state).in_zone_of(session);
        require_reads(hold_memory(leadership::build_page(&context, params))).await
    }

    async fn consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError> {
        let (ledger, ..) = self.authorize_read(session, slug).await?;
        let context = self.open_context(&ledger, state);
        require_reads(hold_memory(consumer_groups::analyze(&context, params))).await
    }

    async fn query_consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        query: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let source =
            self.open_source(caller, (&ledger, &state), &command_id, &query.stream).await?;
        let source =
            source.in_zone_of(session).for_filtered_analysis(consumer_groups::NAME, &query.only);
        consumer_groups::run_queries(&source, &query).await
    }

    async fn take_queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        self.convert_local_range(session, &state, &mut form.healthy_from, &mut form.healthy_to)?;
        Engine::take_queue_map(self, caller, (&ledger, &state), &command_id, form).await
    }

    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        Engine::take_leadership(self, caller, (&ledger, &state), &command_id, form).await
    }

    fn follows_kafka(&self, state: &State) -> bool {
        self.follower().find_followed_stream(state, leadership::NAME).is_some()
    }

    async fn read_leaders(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        at: Option<Micros>,
    ) -> Result<Option<Leaders>, ApiError> {
        self.follow_leaders(session, slug, state, at).await
    }

    async fn draw_leaders(
        &self,
        leaders: &Leaders,
        layout: LeadersLayout,
    ) -> Result<DrawnLeaders, ApiError> {
        let mut chart = leadership::chart_leaders(leaders);
        // The headline tells of the whole history, however little of it the wall has room for.
        let headline = chart.headline();
        let mut drawn = DrawnLeaders {
            lead: headline.lead,
            rest: headline.rest,
            is_alarming: headline.is_alarming,
            ..DrawnLeaders::default()
        };
        let layout = match layout {
            LeadersLayout::Headline => return Ok(drawn),
            LeadersLayout::Wall { axis } => {
                chart.window = chart.window.and(axis);
                LeadershipLayout::Wall
            }
            _ => LeadershipLayout::Card,
        };
        let drawing = self.0.renderer.draw_leadership(&chart, layout).await.map_err(failed)?;
        drawn.html = drawing.html.into_string();
        drawn.lanes_percent = drawing.lanes_percent;
        Ok(drawn)
    }

    async fn follow_page(
        &self,
        session: &Session,
        slug: &Slug,
        analysis: &str,
        moment: ReadingTime,
    ) -> Result<Option<FollowedPage>, ApiError> {
        self.follow_kafka_page(session, slug, analysis, moment).await
    }

    async fn store_reading(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        shown: ShownReading,
    ) -> Result<StoredReading, ApiError> {
        self.store_kafka_reading(session, slug, command_id, shown).await
    }

    async fn find_kafka_stream(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<StreamKey>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let (caller, command_id) = (&session.caller()?, ids::command());
        for stream in state.streams.iter() {
            if let Ok(source) =
                self.open_source(caller, (&ledger, &state), &command_id, &stream.key).await
                && leadership::is_available(&source, &state).await
            {
                return Ok(Some(stream.key.clone()));
            }
        }
        Ok(None)
    }
}

impl Engine {
    /// Queues the queries for a reading and returns the preferred one. Only the stream's owner may.
    pub(crate) async fn take_leadership(
        &self,
        caller: &Caller,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let source = self.open_source(caller, incident, command_id, &form.stream).await?;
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
        let source = self.open_source(caller, incident, command_id, &form.stream).await?;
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
