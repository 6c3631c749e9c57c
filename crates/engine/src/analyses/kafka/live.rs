//! Shows the live readings of a Kafka cluster on its pages, and stores one as evidence.

use crate::Engine;
use crate::following::QUERY_TIMEOUT;
use crate::following::kafka::{Cluster, Content, Topic, find_final_leadership, find_onset};
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use analysis_base::framework::selection::query_of;
use api::analyses::{Analyses, Params, QueryRequest};
use api::caller::Session;
use api::error::ApiError;
use api::kafka_readings::{FollowedPage, PageReading, ReadingTime, ShownReading, StoredReading};
use api::leaders::Leaders;
use api::records::RunStarted;
use evidence::time::Micros;
use kafka_analysis::leadership;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use std::sync::Arc;

impl Engine {
    /// Falls back to the last good reading, and then to stored evidence.
    pub(super) async fn follow_leaders(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        at: Option<Micros>,
    ) -> Result<Option<Leaders>, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let mut problem = None;
        if at.is_none()
            && let Some(cluster) = self.follower().find_cluster(&ledger, state, Topic::Leaders)
        {
            let reading =
                self.follower().read_briefly(cluster, signed_in(session)?.actor.id.clone()).await?;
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
        let is_final = find_final_leadership(state).is_some_and(|id| !state.is_pending(id));
        Ok(stored.filter(|leaders| is_final || Some(leaders.at) >= resolved))
    }

    pub(super) async fn follow_kafka_page(
        &self,
        session: &Session,
        slug: &Slug,
        analysis: &str,
        moment: ReadingTime,
    ) -> Result<Option<FollowedPage>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let cluster = Topic::find(analysis)
            .and_then(|topic| self.follower().find_cluster(&ledger, &state, topic));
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
        let (ledger, is_present) = (cluster.ledger.clone(), cluster.at.is_none());
        let mut page =
            FollowedPage { stream: Some(cluster.stream.key.clone()), ..FollowedPage::default() };
        let reading =
            self.follower().read_briefly(cluster, signed_in(session)?.actor.id.clone()).await?;
        page.problem = reading.problem;
        page.reading = match reading.content {
            Some(Content::Leaders(mut leaders)) => {
                leaders.is_live = is_present && page.problem.is_none();
                let context = self.open_context(&ledger, state);
                Some(leadership::draw_page_reading(&context, leaders).await?)
            }
            Some(Content::Groups(groups)) => Some(groups),
            None => None,
        };
        Ok(page)
    }

    /// A reading keeps no response, so the page's own queries ask for its time again. The draft is then
    /// written from the evidence that it cites.
    pub(super) async fn store_kafka_reading(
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

/// The queries that an analysis queued together with `last`, newest first.
fn list_run(state: &State, last: EvidenceId) -> Vec<EvidenceId> {
    let find_first = |id: EvidenceId| state.find_analysis_run(id).map_or(id, |run| run.first);
    let first = find_first(last);
    let recent = state.evidence.keys().rev().copied().take_while(|id| *id >= first);
    recent.filter(|id| find_first(*id) == first).collect()
}
