//! What an [`AlertFollower`] needs from the engine, and how the engine builds one.

use super::AlertFollower;
use crate::queries::peek::{PeekedSeries, Reader};
use crate::queries::redacted::SafeNames;
use crate::queries::runs::RunRequest;
use crate::requests::actors::system_caller;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::caller::Caller;
use api::error::ApiError;
use api::records::{LeadershipQueryForm, RunStarted, SourceDescription};
use async_trait::async_trait;
use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::Micros;
use kafka_analysis::leadership;
use ledger::id::{ActorId, CommandId, EvidenceId, LedgerId};
use ledger::model::actor::Actor;
use ledger::model::event::Event;
use ledger::model::state::State;
use std::sync::Arc;
use std::time::Duration;

type Derive<'a> = dyn Fn(&State) -> Vec<Event> + Sync + 'a;

/// A follower's only way to the incidents, the rules of access and the path of a query.
#[async_trait]
pub(super) trait Host: Send + Sync {
    async fn state(&self, ledger: &LedgerId) -> Result<Arc<State>, ApiError>;

    /// Appends the events that `derive` returns for the newest state.
    async fn record_events(
        &self,
        ledger: &LedgerId,
        author: &ActorId,
        derive: &Derive<'_>,
    ) -> Result<(), ApiError>;

    /// The incidents that go on, have had a first look, and have a firing alert.
    fn list_firing(&self) -> Vec<LedgerId>;

    /// Whether the incident was imported, and nothing has been recorded in it since.
    async fn is_untouched_import(&self, ledger: &LedgerId) -> Result<bool, ApiError>;

    /// The incident of each action that was recorded as done after `oldest`.
    async fn list_acted_on_since(&self, oldest: Micros) -> Result<Vec<LedgerId>, ApiError>;

    fn find_source(&self, source: &str) -> Result<SourceDescription, ApiError>;

    /// `None` if everybody may use the source.
    fn find_source_groups(&self, source: &str) -> Option<&[String]>;

    async fn authorize_source(&self, actor: &ActorId, source: &str) -> Result<(), ApiError>;

    /// The names of series that cannot bring redacted text back.
    async fn load_safe_names(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<SafeNames, ApiError>;

    /// Sends a query and stores nothing. The error says why there is no complete answer.
    async fn peek_series(&self, reader: Reader<'_>, query: Query) -> Result<Vec<Series>, String>;

    /// Like [`Self::peek_series`], but accepts a partial answer.
    async fn peek_partial_series(
        &self,
        reader: Reader<'_>,
        query: Query,
    ) -> Result<PeekedSeries, String>;

    /// Records a query as evidence, and queues it.
    async fn enqueue(
        &self,
        caller: &Caller,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        request: RunRequest,
    ) -> Result<RunStarted, ApiError>;

    /// Records and queues the queries of the Leadership page in Inquest's own name.
    async fn query_leadership(
        &self,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: &LeadershipQueryForm,
    ) -> Result<(), ApiError>;

    /// The state once the run has ended, or as it is after `limit`.
    async fn wait_for_run(
        &self,
        ledger: &LedgerId,
        run: EvidenceId,
        limit: Duration,
    ) -> Result<Arc<State>, ApiError>;
}

impl Engine {
    pub(crate) fn follower(&self) -> AlertFollower {
        AlertFollower {
            host: Arc::new(self.clone()),
            clock: self.clock.clone(),
            tasks: self.tasks().clone(),
            sources: self.sources.clone(),
            blobs: self.bodies.clone(),
            coordination: self.coordination().clone(),
            schedule: self.0.schedule.clone(),
            rate_limits: self.0.reading_rate_limits.clone(),
            kept_steps: self.0.kept_steps.clone(),
        }
    }

    /// What speaks against notifications by which all alerts had resolved at `resolved`.
    pub async fn doubt_resolution(
        &self,
        ledger: &LedgerId,
        resolved: Micros,
    ) -> Result<Option<String>, ApiError> {
        self.follower().doubt_resolution(ledger, resolved).await
    }
}

#[async_trait]
impl Host for Engine {
    async fn state(&self, ledger: &LedgerId) -> Result<Arc<State>, ApiError> {
        Engine::state(self, ledger).await
    }

    async fn record_events(
        &self,
        ledger: &LedgerId,
        author: &ActorId,
        derive: &Derive<'_>,
    ) -> Result<(), ApiError> {
        Engine::record_events(self, ledger, author, derive).await
    }

    fn list_firing(&self) -> Vec<LedgerId> {
        self.0.summaries.list_matching(|summary| {
            summary.ended().is_none() && summary.alerts.firing_since.is_some()
        })
    }

    async fn is_untouched_import(&self, ledger: &LedgerId) -> Result<bool, ApiError> {
        let last_event_at = Engine::state(self, ledger).await?.at;
        let rows = self.store.find_ledgers(std::slice::from_ref(ledger)).await.map_err(failed)?;
        Ok(rows.iter().any(|row| last_event_at < row.created_at))
    }

    async fn list_acted_on_since(&self, oldest: Micros) -> Result<Vec<LedgerId>, ApiError> {
        let done = self.store.read_kind("action.done").await.map_err(failed)?;
        Ok(done
            .into_iter()
            .filter(|record| record.at > oldest)
            .map(|record| record.ledger)
            .collect())
    }

    fn find_source(&self, source: &str) -> Result<SourceDescription, ApiError> {
        Engine::find_source(self, source)
    }

    fn find_source_groups(&self, source: &str) -> Option<&[String]> {
        Engine::find_source_groups(self, source)
    }

    async fn authorize_source(&self, actor: &ActorId, source: &str) -> Result<(), ApiError> {
        Engine::authorize_source(self, actor, source).await
    }

    async fn load_safe_names(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<SafeNames, ApiError> {
        Engine::load_safe_names(self, ledger, state).await
    }

    async fn peek_series(&self, reader: Reader<'_>, query: Query) -> Result<Vec<Series>, String> {
        Engine::peek_series(self, reader, query).await
    }

    async fn peek_partial_series(
        &self,
        reader: Reader<'_>,
        query: Query,
    ) -> Result<PeekedSeries, String> {
        Engine::peek_partial_series(self, reader, query).await
    }

    async fn enqueue(
        &self,
        caller: &Caller,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        request: RunRequest,
    ) -> Result<RunStarted, ApiError> {
        Engine::enqueue(self, caller, incident, command_id, request).await
    }

    async fn query_leadership(
        &self,
        incident: (&LedgerId, &State),
        command_id: &CommandId,
        form: &LeadershipQueryForm,
    ) -> Result<(), ApiError> {
        let caller = system_caller();
        let source = self.open_source(&caller, incident, command_id, &form.stream).await?;
        match leadership::run_queries(&source.for_analysis(leadership::NAME), form).await? {
            RunStarted::InLine { .. } => Ok(()),
            RunStarted::NotSent { reason, .. } => {
                Err(refuse("could not store leadership", reason.what, &reason.todo))
            }
        }
    }

    async fn wait_for_run(
        &self,
        ledger: &LedgerId,
        run: EvidenceId,
        limit: Duration,
    ) -> Result<Arc<State>, ApiError> {
        let has_ended = |state: &State| !state.is_pending(run);
        self.wait_until(ledger, &has_ended, self.tasks().deadline(limit)).await
    }
}
