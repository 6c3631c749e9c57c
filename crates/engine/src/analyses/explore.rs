//! Sends the log explorer's requests, and reads their results. [`analysis_base::log_explorer`] builds the
//! requests and the results, and describes how a task is divided into parts.

mod job;
mod scan;
mod scope;

use crate::parsing::{StoredEvidence, hold_memory, require_reads};
use crate::queries::runs::source_of;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use analysis_base::log_explorer::{self, LogScope};
use api::caller::Session;
use api::error::ApiError;
use api::explore::{Exploration, ExploreRequest, Explorer, LogQuery, LogSearch, Scope, Task};
use api::plan::plan_query;
use api::records::RunStarted;
use async_trait::async_trait;
use evidence::time::Window;
use job::{Job, TaskRequest};
use ledger::id::{CommandId, EvidenceId, QuestionId, Slug};
use ledger::model::state::State;

const OPERATION: &str = "could not search the logs";
const CORRECT_AND_RETRY: &str = "Correct it and run again; nothing was sent.";

#[async_trait]
impl Explorer for Engine {
    async fn explore(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        ExploreRequest { scope, task }: ExploreRequest,
        question: Option<QuestionId>,
        is_scoped: bool,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let caller = session.caller()?;
        let stream = match &scope {
            Scope::Stream(stream, _) => stream.clone(),
            Scope::Result(id) => state.evidence.get(id).ok_or(ApiError::Missing)?.stream.clone(),
        };
        self.authorize_lookup(&state, &caller, &stream).await?;
        let source = source_of(&state, &stream)?;
        let needs_scope = is_scoped && matches!(scope, Scope::Stream(..));
        let mut request = match scope {
            Scope::Stream(_, query) => {
                let (search, window) = self.resolve_log_query(session, &state, &source, query)?;
                TaskRequest { task, search, window, parent: None, scope: None }
            }
            Scope::Result(id) => apply_to_result(&state, id, task)?,
        };
        let job = Job {
            engine: self.clone(),
            caller,
            ledger,
            state,
            command_id: command_id.clone(),
            stream,
            source,
            is_scan: false,
            question,
        };
        if needs_scope {
            request.scope = job.translate_scope(&job.state.scope(), &request).await;
        }
        // It is spawned, so that the later requests follow even if the client disconnects.
        self.tasks().spawn("log_exploration", job.run(request)).await.map_err(failed)?
    }

    async fn read_exploration(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<Exploration, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger: &ledger, state };
        require_reads(hold_memory(log_explorer::read(&stored, evidence))).await
    }

    async fn explore_file(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        file: EvidenceId,
        query: LogQuery,
        task: Task,
    ) -> Result<Exploration, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        if state.find_run(file).is_some_and(|run| run.query.ask.is_tool_call()) {
            return self.explore_reply(session, (&ledger, state), file, query, task).await;
        }
        self.explore_uploaded_log(session, (&ledger, state), file, query, task).await
    }
}

impl Engine {
    /// Resolves typed times, and fills in the source's defaults.
    fn resolve_log_query(
        &self,
        session: &Session,
        state: &State,
        source: &str,
        LogQuery { mut search, mut from, mut to }: LogQuery,
    ) -> Result<(LogSearch, Window), ApiError> {
        let card = self.find_source(source)?;
        if card.descriptor().find_language("dsl").is_none() {
            let why = format!("{source} is not an Elasticsearch or OpenSearch source");
            return Err(refuse(OPERATION, why, "Choose a stream with such a source."));
        }
        search.index = trim_or(&search.index, card.index);
        search.time_field = trim_or(&search.time_field, card.time_field);
        self.convert_local_range(session, state, &mut from, &mut to)?;
        let times = self.query_times(session, state);
        let plan = plan_query("kql", &from, &to, "", &times, card.max_points).map_err(|error| {
            refuse("could not read the window", error.to_string(), CORRECT_AND_RETRY)
        })?;
        Ok((search, plan.window))
    }
}

/// The task for the search and window of an earlier result.
fn apply_to_result(state: &State, id: EvidenceId, task: Task) -> Result<TaskRequest, ApiError> {
    let found = state.find_run(id).and_then(|run| log_explorer::find_search(&run.query));
    let Some((search, window)) = found else {
        let why = format!("{id} is not a KQL or query string search");
        return Err(refuse(OPERATION, why, "Choose a log search."));
    };
    let parent = if task.is_standalone() { None } else { Some(id) };
    let scope = state.find_run(id).and_then(|run| LogScope::find(&run.query));
    Ok(TaskRequest { task, search, window, parent, scope })
}

/// The typed text without surrounding space, or the default if that leaves nothing.
fn trim_or(typed: &str, default: String) -> String {
    if typed.trim().is_empty() { default } else { typed.trim().to_owned() }
}
