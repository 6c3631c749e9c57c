//! The endpoints of the log explorer. Structured arguments are JSON, so that a form can hold them.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use evidence::time::{Micros, Window};
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::explore::{Exploration, Language};
use service_types::records::RunStarted;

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
    #[server(default)] scoped: bool,
) -> Result<RunStarted, ApiError> {
    use service_types::explore::{ExploreRequest, LogQuery, LogSearch, Scope};

    let (backend, session) = super::request::request_context().await?;
    let (filters, sort) = (parse("the filters", &filters)?, parse("the sort order", &sort)?);
    let search = LogSearch { index, time_field, language, text, filters, sort };
    let scope = match of {
        Some(result) => Scope::Result(result),
        None => Scope::Stream(StreamKey(stream), LogQuery { search, from, to }),
    };
    let request = ExploreRequest { scope, task: parse("the task", &task)? };
    let question = super::request::parse_id(&question)?;
    backend.queries.explore(&session, &slug, &command_id, request, question, scoped).await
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
    let state = backend.incidents.load_snapshot(&session, &slug, at).await?.state;
    let explorer = &backend.queries;
    if state.find_run(evidence).is_some_and(|run| !run.query.ask.is_tool_call()) {
        return explorer.read_exploration(&session, &slug, &state, evidence).await;
    }
    let (query, task) = (parse("the search", &query)?, parse("the task", &task)?);
    explorer.explore_file(&session, &slug, &state, evidence, query, task).await
}

/// Whether the searches of a stream start within the incident's scope.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ScopeOffer {
    pub is_offered: bool,
    /// The windows of the stream's latest scan, if that read all lines. The links of its leads do so too.
    pub unscoped_windows: Vec<Window>,
}

#[server(name = ReadScopeOffer, prefix = "/rpc", endpoint = "explorer-scope", input = GetUrl, output = Text)]
pub async fn read_scope_offer(slug: Slug, stream: StreamKey) -> Result<ScopeOffer, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    let own = state.primary_evidence().rev().filter(|record| record.stream == stream);
    let mut queries = own.filter_map(|record| record.run()).map(|run| &run.query);
    let unscoped_windows = queries.find_map(list_unscoped_windows).unwrap_or_default();
    Ok(ScopeOffer { is_offered: state.scope().is_selective(), unscoped_windows })
}

/// `None` unless the query is a scan.
#[cfg(feature = "ssr")]
fn list_unscoped_windows(query: &evidence::query::Query) -> Option<Vec<Window>> {
    use service_types::explore::{Baseline, Task};

    let annotation = query.ask.annotation().filter(|note| note.get("is_ad_hoc").is_none())?;
    let task = Task::deserialize(annotation.get("task")?).ok()?;
    let Task::Patterns { baseline: Baseline::Window(baseline) } = task else { return None };
    Some(if query.ask.is_scoped_exploration() { Vec::new() } else { vec![baseline, query.window] })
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
