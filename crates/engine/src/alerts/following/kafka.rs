//! Follows the leadership and the consumer groups of an ongoing Kafka incident.
//!
//! The incident alone decides the source, the filter and the time of a reading. A viewer chooses none of
//! them, and therefore needs access to the source, but no stream.

mod reading;

use super::course::QUERY_TIMEOUT;
use super::is_ongoing;
use crate::Engine;
use crate::parsing::compute;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use analysis::framework::selection::query_of;
use analysis::kafka::{consumer_groups, leadership, list_undecided_labels};
use api::analyses::{Analyses, Params, QueryRequest};
use api::backend::Session;
use api::error::ApiError;
use api::kafka_readings::{FollowedPage, PageReading, ReadingTime, ShownReading, StoredReading};
use api::leaders::Leaders;
use api::records::RunStarted;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::kafka_defaults::{KafkaPage, choose_filter};
use ledger::rules::shows_kafka_views;
use ledger::view::timeline;
use reading::{Cluster, Content, MAX_LEADERS_SECS, Topic};
use std::sync::Arc;

/// A stream with a live source of metrics.
#[derive(Clone)]
pub(crate) struct MetricStream {
    key: StreamKey,
    source: String,
}

impl Topic {
    fn find(analysis: &str) -> Option<Self> {
        [Self::Leaders, Self::Groups].into_iter().find(|topic| topic.analysis() == analysis)
    }

    fn analysis(self) -> &'static str {
        match self {
            Self::Leaders => leadership::NAME,
            Self::Groups => consumer_groups::NAME,
        }
    }

    fn choose_filter(self, state: &State) -> String {
        match self {
            Self::Leaders => choose_filter(state, KafkaPage::Leadership),
            Self::Groups => choose_filter(state, KafkaPage::ConsumerGroups),
        }
    }
}

impl Engine {
    /// Prefers the source on which the analysis last ran, and then the alert's. `None` if the incident is
    /// not followed.
    pub(crate) fn find_followed_stream(
        &self,
        state: &State,
        analysis: &str,
    ) -> Option<MetricStream> {
        let opened = state.incident.as_ref()?.opened.at;
        let is_write_up =
            state.alert().is_none() && find_onset(state).plus_secs(MAX_LEADERS_SECS) < opened;
        if is_write_up || !is_ongoing(state) || !shows_kafka_views(state) {
            return None;
        }
        let is_own = |id: &&EvidenceId| {
            state.find_analysis_run(**id).is_some_and(|run| run.analysis == analysis)
        };
        let last_run = state.evidence.keys().rfind(is_own).and_then(|id| state.find_run(*id));
        let preferred = last_run
            .map(|run| run.source.clone())
            .or_else(|| Some(state.find_main_metric()?.source));
        let streams = state.streams.iter().filter_map(|stream| {
            let source = stream.source.clone()?;
            let has_metrics = self.sources.find(&source)?.descriptor().has_metrics();
            has_metrics.then(|| MetricStream { key: stream.key.clone(), source })
        });
        let best = streams.min_by_key(|stream| Some(&stream.source) != preferred.as_ref());
        best.filter(|stream| self.is_live_source(&stream.source))
    }

    fn find_cluster(&self, ledger: &LedgerId, state: &State, topic: Topic) -> Option<Cluster> {
        let stream = self.find_followed_stream(state, topic.analysis())?;
        let matchers = topic.choose_filter(state);
        Some(Cluster {
            undecided_labels: list_undecided_labels(
                state,
                &self.sources.roles(&stream.source),
                &matchers,
            ),
            stream,
            ledger: ledger.clone(),
            topic,
            matchers,
            onset: find_onset(state),
            at: None,
            redaction_count: state.redactions.len(),
        })
    }

    /// Falls back to the last good reading, and then to stored evidence.
    pub(crate) async fn follow_leaders(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        at: Option<Micros>,
    ) -> Result<Option<Leaders>, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let mut problem = None;
        if at.is_none()
            && let Some(cluster) = self.find_cluster(&ledger, state, Topic::Leaders)
        {
            let reading = self.read_briefly(cluster, signed_in(session)?.actor.id.clone()).await?;
            if let Some(Content::Leaders(mut leaders)) = reading.content {
                leaders.is_live = reading.problem.is_none();
                leaders.problem = reading.problem;
                return Ok(Some(leaders));
            }
            problem = reading.problem.filter(|_| !reading.lacks_metrics);
        }
        let mut stored =
            leadership::load_stored_leaders(&self.open_context(&ledger, state)).await?;
        if let Some(leaders) = &mut stored {
            leaders.problem = problem;
        }
        // Counts from the outage would make a resolved incident look broken again.
        let resolved = (state.incident.as_ref())
            .filter(|incident| incident.state == IncidentState::Resolved)
            .map(|incident| incident.state_since);
        Ok(stored.filter(|leaders| Some(leaders.at) >= resolved))
    }

    pub(crate) async fn follow_kafka_page(
        &self,
        session: &Session,
        slug: &Slug,
        analysis: &str,
        moment: ReadingTime,
    ) -> Result<Option<FollowedPage>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let cluster =
            Topic::find(analysis).and_then(|topic| self.find_cluster(&ledger, &state, topic));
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

    async fn read_kafka_page(
        &self,
        session: &Session,
        state: &Arc<State>,
        cluster: Cluster,
    ) -> Result<FollowedPage, ApiError> {
        let (ledger, state) = (cluster.ledger.clone(), state.clone());
        let mut page = FollowedPage::default();
        page.stream = Some(cluster.stream.key.clone());
        let reading = self.read_briefly(cluster, signed_in(session)?.actor.id.clone()).await?;
        page.problem = reading.problem;
        page.reading = match reading.content {
            Some(Content::Leaders(leaders)) => {
                Some(compute(&ledger, move || leadership::draw_reading(&state, &leaders)).await?)
            }
            Some(Content::Groups(groups)) => Some(groups),
            None => None,
        };
        Ok(page)
    }

    /// A reading keeps no response, so the page's own queries ask for its time again. The draft is then
    /// written from the evidence that it cites.
    pub(crate) async fn store_kafka_reading(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        ShownReading { analysis, stream, at }: ShownReading,
    ) -> Result<StoredReading, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let topic = Topic::find(&analysis).ok_or(ApiError::Missing)?;
        let from = match topic {
            Topic::Leaders => String::new(),
            Topic::Groups => topic.find_start(find_onset(&state), at).rfc3339(),
        };
        let (to, matchers) = (at.rfc3339(), topic.choose_filter(&state));
        let request = QueryRequest { stream, from, to, matchers, options: Params::default() };
        let mut runs =
            self.run_analysis_queries(session, slug, command_id, &analysis, request).await?;
        let main = match runs.pop().ok_or(ApiError::Missing)? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse("could not store the reading", reason.what, &reason.todo));
            }
        };
        let has_ended =
            |state: &State| list_run(state, main).iter().all(|id| !state.is_pending(*id));
        let state =
            self.wait_until(&ledger, &has_ended, self.tasks().deadline(QUERY_TIMEOUT)).await?;
        let params = Params([("of".to_owned(), main.to_string())].into());
        let drafts =
            Analyses::analyze(self, session, slug, &state, &analysis, &params).await?.drafts;
        let mut cites = list_run(&state, main);
        cites.retain(|id| state.evidence.get(id).is_some_and(|record| query_of(record).is_some()));
        let draft = drafts.into_iter().find(|draft| cites.contains(&draft.evidence));
        Ok(StoredReading { main, cites, draft: draft.map(|draft| draft.text) })
    }
}

fn find_onset(state: &State) -> Micros {
    let opened = state.incident.as_ref().map(|incident| incident.opened.at);
    timeline::onset(state).or(opened).unwrap_or(state.at)
}

/// The queries that an analysis queued together with `last`, newest first.
fn list_run(state: &State, last: EvidenceId) -> Vec<EvidenceId> {
    let find_first = |id: EvidenceId| state.find_analysis_run(id).map_or(id, |run| run.first);
    let first = find_first(last);
    let recent = state.evidence.keys().rev().copied().take_while(|id| *id >= first);
    recent.filter(|id| find_first(*id) == first).collect()
}
