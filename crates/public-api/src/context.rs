//! The caller and the incident of one operation.

use crate::client::Client;
use crate::paging::Pager;
use crate::problem::Problem;
use engine::Engine;
use evidence::time::{Micros, TimeContext, Window};
use ledger::access::authorization::Audience;
use ledger::id::{ActorId, AnyId, CommandId, EvidenceId, LedgerId, Slug};
use ledger::model::actor::{Actor, Names};
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use serde::Serialize;
use service_types::error::ApiError;
use services::WriteService;
use services::batch::Batch;
use services::caller::Session;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use utoipa::ToSchema;

/// The limit on all waiting in one call. Below the usual 60 s timeout of MCP clients and proxies.
pub(crate) const MAX_WAIT_SECS: u64 = 50;

#[derive(Clone)]
pub(crate) struct Context {
    pub client: Client,
    pub slug: Slug,
    pub ledger: LedgerId,
    pub state: Arc<State>,
    /// Repeating a call with the same ID writes nothing new.
    pub command_id: CommandId,
    pub pager: Pager,
    /// Empty until [`load_names`](Self::load_names).
    pub names: Names,
    deadline: Instant,
}

/// Confirms that a write is on disk.
#[derive(Serialize, ToSchema)]
pub(crate) struct Receipt {
    /// The ID of the new item, if one was created.
    pub id: Option<String>,
    /// Advice that did not block the write.
    pub warnings: Vec<String>,
}

impl From<CommandResult> for Receipt {
    fn from(result: CommandResult) -> Self {
        Self {
            id: result.ids.first().map(ToString::to_string),
            warnings: result.hint.into_iter().collect(),
        }
    }
}

impl Context {
    /// Fails unless the client may read the incident.
    pub async fn load(client: Client, slug: Slug, command_id: CommandId) -> Result<Self, Problem> {
        let deadline = Instant::now() + Duration::from_secs(MAX_WAIT_SECS);
        let client = client.enter(&slug).await?;
        let (ledger, state) =
            client.engine().access.authorize_incident(client.session(), &slug).await?;
        Ok(Self {
            client,
            slug,
            ledger,
            state,
            command_id,
            pager: Pager::default(),
            names: Names::default(),
            deadline,
        })
    }

    pub async fn load_names(&mut self) -> Result<(), Problem> {
        self.names =
            self.engine().access.visible_names(self.session(), &self.ledger, &self.state).await?;
        Ok(())
    }

    pub fn engine(&self) -> &Engine {
        self.client.engine()
    }

    pub fn session(&self) -> &Session {
        self.client.session()
    }

    pub fn actor(&self) -> Result<&Actor, ApiError> {
        self.session().me.as_ref().map(|me| &me.actor).ok_or(ApiError::SignIn)
    }

    /// Makes the operation's only write, so that a refusal saves nothing.
    pub async fn execute(&self, batch: impl Into<Batch>) -> Result<CommandResult, Problem> {
        let id = core_services::requests::ids::derive_command(&self.command_id, "main");
        Ok(self.engine().writer.execute_batch(self.session(), &self.slug, id, batch.into()).await?)
    }

    /// Loads the current state, and checks again that the client may read it.
    pub(crate) async fn refresh(&mut self) -> Result<(), Problem> {
        (_, self.state, self.names) =
            self.engine().access.authorize_read(self.session(), &self.slug).await?;
        Ok(())
    }

    /// Returns `None` if `work` outlasts the call's deadline, or the server shuts down.
    pub(crate) async fn limit_to_deadline<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        tokio::select! {
            biased;
            result = work => Some(result),
            () = self.client.sleep(self.time_left()) => None,
        }
    }

    fn time_left(&self) -> Duration {
        self.deadline.saturating_duration_since(Instant::now())
    }

    /// Advances the state until it satisfies `is_ready`, for at most `secs` and within the deadline.
    pub async fn wait_until(
        &mut self,
        secs: u64,
        is_ready: &(dyn Fn(&State) -> bool + Sync),
    ) -> Result<(), Problem> {
        let deadline = self.client.sleep(Duration::from_secs(secs).min(self.time_left()));
        self.state = self.engine().incidents.wait_until(&self.ledger, is_ready, deadline).await?;
        if !self.engine().access.is_visible(self.session(), &self.slug, &Audience::of(&self.state))
        {
            return Err(ApiError::Missing.into());
        }
        Ok(())
    }

    pub(crate) fn works_alone(&self) -> bool {
        self.client.works_alone()
    }

    pub(crate) fn holds_credential(&self) -> bool {
        self.client.holds_credential()
    }

    /// Makes a credential's agent a member, takes or opens `stream`, and loads the new state.
    pub async fn join(&mut self, stream: Option<&str>) -> Result<(), Problem> {
        self.client.join(&self.slug, stream).await?;
        self.refresh().await
    }

    pub fn is_agent(&self, actor: &ActorId) -> bool {
        self.names.0.get(actor).is_some_and(|name| name.agent)
    }

    pub fn display_name(&self, actor: &ActorId) -> String {
        // The incident does not know the name of a caller who has not joined it.
        let caller = self.session().me.as_ref().filter(|me| me.actor.id == *actor);
        match self.names.0.get(actor).or(caller.map(|me| &me.name)) {
            Some(name) if name.agent && !self.is_named_as_agent(actor, &name.name) => {
                format!("{} (agent)", name.name)
            }
            Some(name) => name.name.clone(),
            None => actor.to_string(),
        }
    }

    /// Whether the name already says that this is an agent, as "Ada's agent" does. Always false for
    /// a token, because clients match the names of tokens.
    fn is_named_as_agent(&self, actor: &ActorId, name: &str) -> bool {
        name.ends_with(" agent") && self.state.find_agent_owner(actor).is_some()
    }

    /// Who supplied a piece of evidence, or the evidence of a finding. `None` if Inquest fetched it.
    pub(crate) fn describe_provenance(&self, id: AnyId) -> Option<String> {
        Some(self.state.find_sourcing(id, &self.names)?.to_label(&self.state, &self.names))
    }

    /// A warning for each input of an analysis that Inquest did not fetch.
    pub(crate) fn warn_of_supplied(&self, evidence: &[EvidenceId]) -> Vec<String> {
        let warn =
            |id: &EvidenceId| Some(format!("{id}: {}.", self.describe_provenance((*id).into())?));
        evidence.iter().filter_map(warn).collect()
    }

    /// One warning if any of the evidence is simulated.
    pub(crate) fn warn_of_simulated(&self, evidence: &[EvidenceId]) -> Option<String> {
        let is_simulated = evidence.iter().any(|id| self.state.is_simulated(*id));
        is_simulated.then(|| "The data is simulated.".to_owned())
    }

    /// The warnings about where the inputs of an analysis came from.
    pub(crate) fn warn_of_origins(&self, evidence: &[EvidenceId]) -> Vec<String> {
        let mut warnings = self.warn_of_supplied(evidence);
        warnings.extend(self.warn_of_simulated(evidence));
        warnings
    }

    /// API callers have no local time zone.
    pub fn times(&self) -> TimeContext {
        self.state.anchor_times(TimeContext::new(self.engine().clock.now()))
    }

    pub fn parse_time(
        &self,
        field: &'static str,
        text: Option<&str>,
    ) -> Result<Option<Micros>, Problem> {
        Ok(text.map(|text| self.times().parse(field, text)).transpose()?)
    }

    pub(crate) fn parse_window(
        &self,
        from: Option<&str>,
        to: Option<&str>,
    ) -> Result<Option<Window>, Problem> {
        match (from, to) {
            (None, None) => Ok(None),
            (None, Some(_)) => Err(Problem::invalid("`to` needs `from`")),
            (Some(from), to) => Ok(Some(self.times().parse_window(from, to.unwrap_or("now"))?)),
        }
    }
}

pub(crate) fn to_strings(values: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    values.into_iter().map(|value| value.to_string()).collect()
}

pub(crate) fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}
