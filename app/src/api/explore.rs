//! The endpoints of the log explorer. Structured arguments are JSON, so that a form can hold them.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use api::error::ApiError;
use api::explore::{Exploration, Language};
use api::records::RunStarted;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, Slug};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

/// Starts a task on the result `of`, or else on the search that the other fields describe.
#[server(prefix = "/rpc", endpoint = "explore")]
pub async fn explore(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] task: String,
    #[server(default)] of: Option<EvidenceId>,
    #[server(default)] stream: String,
    #[server(default)] index: String,
    #[server(default)] time_field: String,
    #[server(default)] language: Language,
    #[server(default)] text: String,
    #[server(default)] filters: String,
    #[server(default)] sort: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] question: String,
) -> Result<RunStarted, ApiError> {
    use api::explore::{ExploreRequest, LogQuery, LogSearch, Scope};
    use ledger::id::StreamKey;

    let (backend, session) = super::request::request_context().await?;
    let (filters, sort) = (parse("the filters", &filters)?, parse("the sort order", &sort)?);
    let search = LogSearch { index, time_field, language, text, filters, sort };
    let scope = match of {
        Some(result) => Scope::Result(result),
        None => Scope::Stream(StreamKey(stream), LogQuery { search, from, to }),
    };
    let request = ExploreRequest { scope, task: parse("the task", &task)? };
    let explorer = backend.explorer()?;
    match super::request::parse_id(&question)? {
        Some(id) => explorer.explore_for_question(&session, &slug, &command_id, request, id).await,
        None => explorer.explore(&session, &slug, &command_id, request).await,
    }
}

/// Reads a result as of `at`. For a file or a tool's reply, `query` and `task` say what to compute.
#[server(name = ReadExploration, prefix = "/rpc", endpoint = "exploration", input = GetUrl, output = Text)]
pub async fn read_exploration(
    slug: Slug,
    evidence: EvidenceId,
    #[server(default)] query: String,
    #[server(default)] task: String,
    #[server(default)] at: Option<Micros>,
) -> Result<Exploration, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let state = backend.load_snapshot(&session, &slug, at).await?.state;
    let explorer = backend.explorer()?;
    if state.find_run(evidence).is_some_and(|run| !run.query.ask.is_tool_call()) {
        return explorer.read_exploration(&session, &slug, &state, evidence).await;
    }
    let (query, task) = (parse("the search", &query)?, parse("the task", &task)?);
    explorer.explore_file(&session, &slug, &state, evidence, query, task).await
}

/// An empty argument stands for the default.
#[cfg(feature = "ssr")]
fn parse<T: serde::de::DeserializeOwned + Default>(name: &str, json: &str) -> Result<T, ApiError> {
    if json.is_empty() {
        return Ok(T::default());
    }
    serde_json::from_str(json)
        .map_err(|error| super::request::invalid(&format!("read {name}"), &error.to_string()))
}
