//! The typed operations of the Kafka analyses, which have their own endpoints and tools.

use crate::analyses::StoredEvidence;
use crate::backend::signed_in;
use crate::csv::{format_table, write_rows};
use crate::drawing::{Size, add_title_and_caption};
use crate::exports::charts::{Caption, to_window};
use crate::parsing::{hold_memory, require_reads};
use crate::{Engine, ids};
use analysis::kafka::{consumer_groups, leadership, request_path};
use api::backend::Session;
use api::charts::{LeadershipChartRequest, LeadershipDashboard};
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery};
use api::error::ApiError;
use api::kafka_readings::{FollowedPage, Moment, ShownReading, StoredReading};
use api::leaders::Leaders;
use api::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapPage, QueueMapParams,
    QueueMapQueryForm, QueueMapSubmission, RunStarted,
};
use api::services::Kafka;
use async_trait::async_trait;
use charts::Chart;
use evidence::kafka::Episode;
use evidence::time::Micros;
use ledger::actor::Actor;
use ledger::id::{CommandId, LedgerId, Slug, StreamKey};
use ledger::state::State;
use std::sync::Arc;

#[async_trait]
impl Kafka for Engine {
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        Ok(Kafka::leadership_dashboard(self, session, slug, state, ask).await?.page)
    }

    async fn leadership_dashboard(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipDashboard, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let context = self.open_context(&ledger, state).in_zone_of(session);
        Ok(require_reads(hold_memory(leadership::build_screen(&context, params))).await?.dashboard)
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
        let actor = &signed_in(session)?.actor;
        let source = self.open_source(actor, (&ledger, &state), &command_id, &query.stream).await?;
        let source =
            source.in_zone_of(session).for_filtered_analysis(consumer_groups::NAME, &query.only);
        consumer_groups::run_queries(&source, &query).await
    }

    async fn queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        ask: QueueMapParams,
    ) -> Result<QueueMapPage, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        Ok(self.analyze_request_path(&ledger, state, ask).await?.0)
    }

    async fn take_queue_map(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        self.convert_local_range(session, &state, &mut form.healthy_from, &mut form.healthy_to)?;
        Engine::take_queue_map(self, actor, (&ledger, &state), &command_id, form).await
    }

    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        Engine::take_leadership(self, actor, (&ledger, &state), &command_id, form).await
    }

    fn follows_kafka(&self, state: &State) -> bool {
        self.find_followed_stream(state, leadership::NAME).is_some()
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

    async fn follow_page(
        &self,
        session: &Session,
        slug: &Slug,
        analysis: &str,
        moment: Moment,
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
        let (actor, command_id) = (&signed_in(session)?.actor, ids::command());
        for stream in state.streams.iter() {
            if let Ok(source) =
                self.open_source(actor, (&ledger, &state), &command_id, &stream.key).await
                && leadership::is_available(&source, &state).await
            {
                return Ok(Some(stream.key.clone()));
            }
        }
        Ok(None)
    }
}

/// The data behind the charts and tables of the Leadership page.
pub struct View(Arc<leadership::View>);

impl std::ops::Deref for View {
    type Target = leadership::View;

    fn deref(&self) -> &leadership::View {
        &self.0
    }
}

impl View {
    /// A section's untruncated table as CSV.
    pub fn table(&self, section: usize) -> Result<Vec<u8>, ApiError> {
        let table = self.sections().get(section).and_then(|section| section.table.as_ref());
        write_rows(format_table(table.ok_or(ApiError::Missing)?))
    }
}

impl Engine {
    /// Queues the queries for a reading and returns the preferred one. Only the stream's owner may.
    pub async fn take_leadership(
        &self,
        actor: &Actor,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let source = self.open_source(actor, incident, command_id, &form.stream).await?;
        let source = source.for_filtered_analysis(leadership::NAME, &form.only);
        leadership::run_queries(&source, &form).await
    }

    /// Queues the queries of the request path. Only the stream's owner may.
    pub async fn take_queue_map(
        &self,
        actor: &Actor,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: QueueMapQueryForm,
    ) -> Result<QueueMapSubmission, ApiError> {
        let source = self.open_source(actor, incident, command_id, &form.stream).await?;
        let source = source.for_filtered_analysis(request_path::NAME, &form.only);
        Ok(request_path::describe_runs(&request_path::run_queries(&source, &form).await?))
    }

    /// The Request path page, and the episodes that its text describes.
    pub async fn analyze_request_path(
        &self,
        ledger: &LedgerId,
        state: &State,
        params: QueueMapParams,
    ) -> Result<(QueueMapPage, Vec<Episode>), ApiError> {
        let stored = StoredEvidence { bodies: self.bodies.as_ref(), ledger, state };
        require_reads(hold_memory(request_path::analyze(&stored, params))).await
    }

    /// The Leadership page's data at `seq`, by default the latest. `Missing` if `seq` is in the
    /// future.
    pub async fn leadership_view(
        &self,
        ledger: &LedgerId,
        latest: &Arc<State>,
        seq: Option<u64>,
        params: LeadershipParams,
    ) -> Result<Arc<View>, ApiError> {
        let context = self.open_context(ledger, latest);
        let view = leadership::load_view(&context, seq.unwrap_or(latest.seq), params).await?;
        Ok(Arc::new(View(view)))
    }

    /// The ECharts option of a chart of the Leadership page.
    pub async fn leadership_option(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<String, ApiError> {
        let view = self.load_requested_view(session, slug, request).await?;
        Ok(select_chart(&view, request)?.to_json())
    }

    /// A chart of the Leadership page as SVG, with CSS variables for colours.
    pub async fn leadership_svg(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<String, ApiError> {
        let view = self.load_requested_view(session, slug, request).await?;
        let caption = request.file.then(|| {
            let (title, source) = view.caption(&request.part, &request.broker);
            Caption { title, source: format!("{source} of {slug}, Inquest") }
        });
        let size = if request.part == "broker" { Size::SMALL } else { Size::WIDE };
        if request.file {
            self.audit_export(session, slug, "Leadership chart").await?;
        }
        if request.part == "history" && to_window(request.from, request.to).is_none() {
            let lanes = view.draw_lanes()?;
            return Ok(match caption {
                Some(Caption { title, source }) => {
                    add_title_and_caption(&lanes, &title, "", &source)
                }
                None => lanes,
            });
        }
        self.render_with_caption(&select_chart(&view, request)?, size, caption).await
    }

    /// A complete table of the Leadership page.
    pub async fn leadership_csv(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<Vec<u8>, ApiError> {
        let file = self.load_requested_view(session, slug, request).await?.table(request.sheet)?;
        self.audit_export(session, slug, "Leadership table").await?;
        Ok(file)
    }

    async fn load_requested_view(
        &self,
        session: &Session,
        slug: &Slug,
        request: &LeadershipChartRequest,
    ) -> Result<Arc<View>, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        self.leadership_view(&ledger, &state, request.seq, request.params.clone()).await
    }
}

fn select_chart(view: &View, request: &LeadershipChartRequest) -> Result<Chart, ApiError> {
    let chart = view.build_chart(&request.part, &request.broker)?;
    Ok(chart.with_time_range(to_window(request.from, request.to)))
}
