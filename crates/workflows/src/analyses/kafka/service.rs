//! Implements [`KafkaService`].

use super::Kafka;
use crate::following::QUERY_TIMEOUT;
use crate::following::kafka::{Cluster, Content, Topic, find_final_leadership, find_onset};
use analysis::framework::selection::query_of;
use async_trait::async_trait;
use core_services::parsing::{hold_memory, require_reads};
use core_services::requests::actors::signed_in;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use evidence::time::{Micros, Window};
use kafka_analysis::{consumer_groups, leadership};
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use service_types::analyses::{Params, QueryRequest};
use service_types::consumer_groups::{
    ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery,
};
use service_types::error::ApiError;
use service_types::kafka_readings::{
    FollowedPage, PageReading, ReadingTime, ShownReading, StoredReading,
};
use service_types::leaders::{DrawnLeaders, Leaders};
use service_types::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapQueryForm, QueueMapSubmission,
    RunStarted,
};
use services::caller::Session;
use services::{AnalysisService, KafkaService};

#[async_trait]
impl KafkaService for Kafka {
    async fn leadership(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let context = self.analyzer.open_context(&ledger, state).in_zone_of(session);
        require_reads(hold_memory(leadership::build_page(&context, params))).await
    }

    async fn consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        params: ConsumerGroupsParams,
    ) -> Result<ConsumerGroupsPage, ApiError> {
        let (ledger, ..) = self.access.authorize_read(session, slug).await?;
        let context = self.analyzer.open_context(&ledger, state);
        require_reads(hold_memory(consumer_groups::analyze(&context, params))).await
    }

    async fn query_consumer_groups(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        query: ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let source =
            self.queries.open_source(caller, (&ledger, &state), &command_id, &query.stream).await?;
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
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        self.times.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        self.times.convert_local_range(
            session,
            &state,
            &mut form.healthy_from,
            &mut form.healthy_to,
        )?;
        Kafka::take_queue_map(self, caller, (&ledger, &state), &command_id, form).await
    }

    async fn take_leadership(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: LeadershipQueryForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        self.times.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        Kafka::take_leadership(self, caller, (&ledger, &state), &command_id, form).await
    }

    fn follows_kafka(&self, state: &State) -> bool {
        self.follower.find_followed_stream(state, leadership::NAME).is_some()
    }

    /// Falls back to the last good reading, and then to stored evidence.
    async fn read_leaders(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        at: Option<Micros>,
    ) -> Result<Option<Leaders>, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let mut problem = None;
        if at.is_none()
            && let Some(cluster) = self.follower.find_cluster(&ledger, state, Topic::Leaders)
        {
            let reading =
                self.follower.read_briefly(cluster, signed_in(session)?.actor.id.clone()).await?;
            if let Some(Content::Leaders(mut leaders)) = reading.content {
                leaders.is_live = reading.problem.is_none();
                leaders.problem = reading.problem;
                return Ok(Some(leaders));
            }
            problem = reading.problem.filter(|_| !reading.lacks_metrics);
        }
        let mut stored =
            leadership::load_stored_leaders(&self.analyzer.open_context(&ledger, state)).await?;
        if let Some(leaders) = &mut stored {
            leaders.problem = problem;
        }
        // Counts from the outage would make a resolved incident look broken again.
        let resolved = (state.incident.as_ref())
            .filter(|incident| incident.state == IncidentState::Resolved)
            .map(|incident| incident.state_since);
        let is_final = find_final_leadership(state).is_some_and(|id| !state.is_pending(id));
        Ok(stored.filter(|leaders| is_final || Some(leaders.at) >= resolved))
    }

    async fn draw_leaders(
        &self,
        leaders: &Leaders,
        window: Window,
        max_rows: usize,
    ) -> DrawnLeaders {
        let chart = leadership::chart_leaders(leaders);
        // The headline tells of the whole history, however little of it the axis shows.
        let headline = chart.headline();
        let lanes = chart.lay_out_on_axis(window, max_rows);
        let drawing = self.renderer.draw_lanes(&lanes).await;
        DrawnLeaders {
            lead: headline.lead,
            rest: headline.rest,
            is_alarming: headline.is_alarming,
            lanes: lanes.to_html(drawing.as_deref().unwrap_or_default()),
            table: lanes.table,
            failure: drawing.err().map(|error| format!("Cannot draw the lanes: {error}")),
        }
    }

    async fn follow_page(
        &self,
        session: &Session,
        slug: &Slug,
        analysis: &str,
        moment: ReadingTime,
    ) -> Result<Option<FollowedPage>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let cluster = Topic::find(analysis)
            .and_then(|topic| self.follower.find_cluster(&ledger, &state, topic));
        let Some(cluster) = cluster else { return Ok(None) };
        let mut page = match moment {
            ReadingTime::Stored => FollowedPage::default(),
            _ => self.read_kafka_page(session, &state, cluster.clone()).await?,
        };
        // If no time stands out, the page shows the worst moment of the stored evidence.
        if moment == ReadingTime::Worst
            && let Some(PageReading { worst_at: at @ Some(_), .. }) = page.reading.take()
        {
            page = self.read_kafka_page(session, &state, Cluster { at, ..cluster }).await?;
        }
        page.moment = moment;
        page.checked_at = self.clock.now();
        Ok(Some(page))
    }

    /// A reading keeps no response, so the page's own queries ask for its time again. The draft is then
    /// written from the evidence that it cites.
    async fn store_reading(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        ShownReading { analysis, stream, at }: ShownReading,
    ) -> Result<StoredReading, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let topic = Topic::find(&analysis).ok_or(ApiError::Missing)?;
        let from = match topic {
            Topic::Leaders => String::new(),
            Topic::Groups => topic.find_start(find_onset(&state), at).rfc3339(),
        };
        let (to, matchers) = (at.rfc3339(), topic.choose_filter(&state));
        let request = QueryRequest { stream, from, to, matchers, options: Params::default() };
        let mut runs = self
            .analyses
            .run_analysis_queries(session, slug, command_id, &analysis, request)
            .await?;
        let main = match runs.pop().ok_or(ApiError::Missing)? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse("could not store the reading", reason.what, &reason.todo));
            }
        };
        let has_ended =
            |state: &State| list_run(state, main).iter().all(|id| !state.is_pending(*id));
        let state = self
            .incidents
            .wait_until(&ledger, &has_ended, self.tasks.deadline(QUERY_TIMEOUT))
            .await?;
        let params = Params([("of".to_owned(), main.to_string())].into());
        let drafts = self.analyses.analyze(session, slug, &state, &analysis, &params).await?.drafts;
        let mut cites = list_run(&state, main);
        cites.retain(|id| state.evidence.get(id).is_some_and(|record| query_of(record).is_some()));
        let draft = drafts.into_iter().find(|draft| cites.contains(&draft.evidence));
        Ok(StoredReading { main, cites, draft: draft.map(|draft| draft.text) })
    }

    async fn find_kafka_stream(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Option<StreamKey>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let (caller, command_id) = (&session.caller()?, ids::command());
        for stream in state.streams.iter() {
            if let Ok(source) =
                self.queries.open_source(caller, (&ledger, &state), &command_id, &stream.key).await
                && leadership::is_available(&source, &state).await
            {
                return Ok(Some(stream.key.clone()));
            }
        }
        Ok(None)
    }
}

/// The queries that an analysis queued together with `last`, newest first.
fn list_run(state: &State, last: EvidenceId) -> Vec<EvidenceId> {
    let find_first = |id: EvidenceId| state.find_analysis_run(id).map_or(id, |run| run.first);
    let first = find_first(last);
    let recent = state.evidence.keys().rev().copied().take_while(|id| *id >= first);
    recent.filter(|id| find_first(*id) == first).collect()
}
