//! Implements [`KafkaService`].

use super::Kafka;
use crate::following::is_ongoing;
use crate::following::kafka::{Cluster, Topic, find_final_leadership, find_onset};
use analysis::framework::registry::{Lookup, Source};
use async_trait::async_trait;
use core_services::parsing::{hold_memory, require_reads};
use core_services::requests::actors::signed_in;
use core_services::requests::ids;
use evidence::reading::Table;
use evidence::time::{Micros, Window};
use kafka_analysis::{consumer_groups, leadership};
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use service_types::analyses::Params;
use service_types::consumer_groups::{
    ConsumerGroupsPage, ConsumerGroupsParams, ConsumerGroupsQuery,
};
use service_types::error::ApiError;
use service_types::kafka_readings::{
    FollowedPage, PageReading, PartitionNames, ReadingTime, ShownReading, StoredReading,
};
use service_types::leaders::{DrawnLeaders, Leaders};
use service_types::records::{
    LeadershipPage, LeadershipParams, LeadershipQueryForm, QueueMapQueryForm, QueueMapSubmission,
    RunStarted,
};
use services::KafkaService;
use services::caller::Session;

/// Completion offers the names of this long a time: the last of an ongoing incident, or else its first.
const COMPLETION_SECS: i64 = 3_600;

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
            let viewer = &signed_in(session)?.actor.id;
            let counts = Box::pin(self.count_default(viewer, state, &cluster)).await?;
            if let Some(leaders) = counts.to_leaders(None, self.clock.now()) {
                return Ok(Some(leaders));
            }
            problem = counts.reading.problem.filter(|_| !counts.reading.lacks_metrics);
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
        let headline = leadership::write_headline(leaders, &chart);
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
        params: &Params,
    ) -> Result<Option<FollowedPage>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let cluster = Topic::find(analysis)
            .and_then(|topic| self.follower.find_cluster(&ledger, &state, topic));
        let Some(cluster) = cluster else { return Ok(None) };
        let moment = ReadingTime::choose(params);
        let mut page = match moment {
            ReadingTime::Stored => FollowedPage::default(),
            _ => self.read_kafka_page(session, &state, &cluster, params).await?,
        };
        // If no time stands out, the page shows the worst moment of the stored evidence.
        if moment == ReadingTime::Worst
            && let Some(PageReading { worst_at: at @ Some(_), choice, .. }) = page.reading.take()
        {
            let mut params = params.clone();
            params.0.insert("topics".to_owned(), choice.to_string());
            page =
                self.read_kafka_page(session, &state, &Cluster { at, ..cluster }, &params).await?;
        }
        page.moment = moment;
        page.checked_at = self.clock.now();
        Ok(Some(page))
    }

    async fn tabulate_live_partitions(
        &self,
        session: &Session,
        slug: &Slug,
        params: &Params,
    ) -> Result<Table, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let cluster = self.follower.find_cluster(&ledger, &state, Topic::Leaders);
        let mut cluster = cluster.ok_or(ApiError::Missing)?;
        if ReadingTime::choose(params) == ReadingTime::Worst {
            let present = self.read_kafka_page(session, &state, &cluster, params).await?;
            cluster.at = present.reading.and_then(|reading| reading.worst_at);
        }
        self.tabulate_live(session, &state, &cluster, params).await
    }

    async fn fetch_partitions(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: LeadershipQueryForm,
    ) -> Result<EvidenceId, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let started = KafkaService::take_leadership(self, session, slug, command_id, form).await?;
        Ok(self.await_run(&ledger, started, "could not fetch the partitions").await?.main)
    }

    async fn list_partition_choices(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<PartitionNames, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let (caller, command_id) = (&session.caller()?, ids::command());
        let (now, matchers) = (self.clock.now(), Topic::Leaders.choose_filter(&state));
        let end = if is_ongoing(&state) {
            now
        } else {
            find_onset(&state).plus_secs(COMPLETION_SECS).min(now)
        };
        let lookup = Lookup {
            matchers: &matchers,
            window: Window { start: end.plus_secs(-COMPLETION_SECS), end },
        };
        let followed =
            self.follower.find_followed_stream(&state, leadership::NAME).map(|stream| stream.key);
        for stream in state
            .streams
            .iter()
            .filter(|stream| followed.as_ref().is_none_or(|key| *key == stream.key))
        {
            if let Ok(source) =
                self.queries.open_source(caller, (&ledger, &state), &command_id, &stream.key).await
                && source.has_metrics()
                && let Ok(mut names) = leadership::list_partition_names(&source, lookup).await
                && !names.topics.is_empty()
            {
                let safe_names = self.follower.results.load_safe_names(&ledger, &state).await?;
                for listed in [&mut names.topics, &mut names.groups] {
                    listed.retain(|name| safe_names.allows("", name));
                }
                return Ok(names);
            }
        }
        Ok(PartitionNames::default())
    }

    async fn store_reading(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        reading: ShownReading,
    ) -> Result<StoredReading, ApiError> {
        Box::pin(self.store_shown(session, slug, command_id, reading)).await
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
