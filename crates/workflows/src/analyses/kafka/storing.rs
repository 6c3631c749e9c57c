//! Turns what a Kafka page shows into evidence.

use super::Kafka;
use super::page::is_on_record;
use crate::following::QUERY_TIMEOUT;
use crate::following::kafka::{Cluster, Content, Detail, Partitions, Topic, find_onset};
use analysis::framework::selection::query_of;
use core_services::queries::runs::source_of;
use core_services::requests::refusal::refuse;
use evidence::time::{Micros, Window};
use kafka::PartitionChoice;
use ledger::id::{CommandId, EvidenceId, LedgerId, Slug};
use ledger::model::state::State;
use service_types::analyses::{Params, QueryRequest};
use service_types::error::ApiError;
use service_types::kafka_readings::{ShownReading, StoredReading};
use service_types::plan::choose_step;
use service_types::records::{LeadershipQueryForm, RunStarted};
use services::AnalysisService;
use services::caller::{Caller, Session};
use std::sync::Arc;

/// A run whose queries have ended, unless they took too long.
pub(super) struct EndedRun {
    pub main: EvidenceId,
    state: Arc<State>,
}

impl Kafka {
    /// A reading keeps no response, so the page's own queries ask for its time again. The draft is then
    /// written from the evidence that it cites.
    pub(super) async fn store_shown(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        shown: ShownReading,
    ) -> Result<StoredReading, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let (analysis, at) = (shown.analysis.as_str(), shown.at);
        let mut params = Params::default();
        let started = match Topic::find(analysis).ok_or(ApiError::Missing)? {
            Topic::Leaders => {
                let caller = &session.caller()?;
                let form = self.fill_leadership_form(caller, &ledger, &state, &shown).await?;
                params.0.insert("minute".to_owned(), at.rfc3339());
                self.take_leadership(caller, (&ledger, &state), command_id, form).await?
            }
            topic @ Topic::Groups => {
                let request = QueryRequest {
                    stream: shown.stream.clone(),
                    from: topic.find_start(find_onset(&state), at).rfc3339(),
                    to: at.rfc3339(),
                    matchers: topic.choose_filter(&state),
                    options: Params::default(),
                };
                let runs = self
                    .analyses
                    .run_analysis_queries(session, slug, command_id, analysis, request);
                runs.await?.pop().ok_or(ApiError::Missing)?
            }
        };
        let EndedRun { main, state } =
            self.await_run(&ledger, started, "could not store the reading").await?;
        params.0.insert("of".to_owned(), main.to_string());
        let drafts = self.analyses.analyze(session, slug, &state, analysis, &params).await?.drafts;
        let mut cites = list_run(&state, main);
        cites.retain(|id| state.evidence.get(id).is_some_and(|record| query_of(record).is_some()));
        let draft = drafts.into_iter().find(|draft| cites.contains(&draft.evidence));
        Ok(StoredReading { main, cites, draft: draft.map(|draft| draft.text) })
    }

    /// Asks for the page's history up to the time that it shows, and for a placement if it shows one.
    async fn fill_leadership_form(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        state: &State,
        shown: &ShownReading,
    ) -> Result<LeadershipQueryForm, ApiError> {
        self.access.authorize_lookup(state, caller, &shown.stream).await?;
        let choice = PartitionChoice::parse(&shown.topics).unwrap_or_default();
        let source = source_of(state, &shown.stream)?;
        let start = Topic::Leaders.find_start(find_onset(state), shown.at);
        let history = self.follower.limit_history(&source, Window { start, end: shown.at });
        let max_points = self.follower.catalog.find_source(&source)?.max_points;
        let with_placement = match self.follower.find_cluster(ledger, state, Topic::Leaders) {
            Some(cluster) => self.shows_placement(caller, state, cluster, &choice).await?,
            None => false,
        };
        let (from, to) = (find_aligned_start(history, max_points).rfc3339(), shown.at.rfc3339());
        let only = Topic::Leaders.choose_filter(state);
        let of_cluster = LeadershipQueryForm::new(shown.stream.clone(), only, from, to);
        Ok(LeadershipQueryForm { topics: choice.to_string(), with_placement, ..of_cluster })
    }

    async fn shows_placement(
        &self,
        caller: &Caller,
        state: &State,
        cluster: Cluster,
        choice: &PartitionChoice,
    ) -> Result<bool, ApiError> {
        let is_on_record = is_on_record(state, choice);
        let subject =
            Partitions { cluster, choice: choice.clone(), is_on_record, detail: Detail::Placement };
        let reading = self.follower.read_briefly(subject, caller.actor.id.clone()).await?;
        Ok(matches!(reading.content, Some(Content::Placement(_))))
    }

    /// `failure` says what could not be done if the run was not sent.
    pub(super) async fn await_run(
        &self,
        ledger: &LedgerId,
        started: RunStarted,
        failure: &'static str,
    ) -> Result<EndedRun, ApiError> {
        let main = match started {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse(failure, reason.what, &reason.todo));
            }
        };
        let has_ended =
            |state: &State| list_run(state, main).iter().all(|id| !state.is_pending(*id));
        let deadline = self.tasks.deadline(QUERY_TIMEOUT);
        Ok(EndedRun { main, state: self.incidents.wait_until(ledger, &has_ended, deadline).await? })
    }
}

/// The queries that an analysis queued together with `last`, newest first.
fn list_run(state: &State, last: EvidenceId) -> Vec<EvidenceId> {
    let find_first = |id: EvidenceId| state.find_analysis_run(id).map_or(id, |run| run.first);
    let first = find_first(last);
    let recent = state.evidence.keys().rev().copied().take_while(|id| *id >= first);
    recent.filter(|id| find_first(*id) == first).collect()
}

/// The earliest start within the window from which the default step reaches its end exactly.
fn find_aligned_start(mut window: Window, max_points: u32) -> Micros {
    loop {
        let step_secs = i64::from(choose_step(window, max_points));
        let start = window.end.plus_secs(-(window.secs() / step_secs * step_secs));
        if start == window.start {
            return start;
        }
        window.start = start;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_history_has_a_sample_at_the_time_that_was_shown() {
        // 2,507 s need steps of 15 s, and 167 of them make 2,505 s.
        let window = Window { start: Micros::from_secs(0), end: Micros::from_secs(2_507) };
        assert_eq!(find_aligned_start(window, 250), Micros::from_secs(2));
    }
}
