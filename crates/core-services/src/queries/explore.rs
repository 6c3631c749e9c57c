//! Sends the log explorer's requests, and reads their results. [`log_explorer`] builds the
//! requests and the results, and describes how a task is divided into parts.

mod files;
pub(crate) mod job;
mod scan;
pub(crate) mod scope;

use super::Queries;
use crate::requests::refusal::refuse;
use evidence::time::Window;
use job::TaskRequest;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use log_explorer::LogScope;
use service_types::error::ApiError;
use service_types::explore::{LogQuery, LogSearch, Task};
use service_types::plan::plan_query;
use services::caller::Session;

pub(crate) const OPERATION: &str = "could not search the logs";
const CORRECT_AND_RETRY: &str = "Correct it and run again; nothing was sent.";

impl Queries {
    /// Resolves typed times, and fills in the source's defaults.
    pub(crate) fn resolve_log_query(
        &self,
        session: &Session,
        state: &State,
        source: &str,
        LogQuery { mut search, mut from, mut to }: LogQuery,
    ) -> Result<(LogSearch, Window), ApiError> {
        let card = self.catalog.find_source(source)?;
        if card.descriptor().find_language("dsl").is_none() {
            let why = format!("{source} is not an Elasticsearch or OpenSearch source");
            return Err(refuse(OPERATION, why, "Choose a stream with such a source."));
        }
        search.index = trim_or(&search.index, card.index);
        search.time_field = trim_or(&search.time_field, card.time_field);
        self.times.convert_local_range(session, state, &mut from, &mut to)?;
        let times = self.times.query_times(session, state);
        let plan = plan_query("kql", &from, &to, "", &times, card.max_points).map_err(|error| {
            refuse("could not read the window", error.to_string(), CORRECT_AND_RETRY)
        })?;
        Ok((search, plan.window))
    }
}

/// The typed text without surrounding space, or the default if that leaves nothing.
fn trim_or(typed: &str, default: String) -> String {
    if typed.trim().is_empty() { default } else { typed.trim().to_owned() }
}

/// The task for the search and window of an earlier result.
pub(crate) fn apply_to_result(
    state: &State,
    id: EvidenceId,
    task: Task,
) -> Result<TaskRequest, ApiError> {
    let found = state.find_run(id).and_then(|run| log_explorer::find_search(&run.query));
    let Some((search, window)) = found else {
        let why = format!("{id} is not a KQL or query string search");
        return Err(refuse(OPERATION, why, "Choose a log search."));
    };
    let parent = if task.is_standalone() { None } else { Some(id) };
    let scope = state.find_run(id).and_then(|run| LogScope::find(&run.query));
    Ok(TaskRequest { task, search, window, parent, scope })
}
