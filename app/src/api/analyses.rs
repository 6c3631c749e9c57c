//! The endpoints of every registered analysis.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::analyses::{AnalysisPage, Params};
use service_types::error::ApiError;
use service_types::records::{Page, RunStarted};

/// Analyzes the evidence stored as of `at`. A page that follows the incident also gets its reading.
#[server(name = ReadAnalysis, prefix = "/rpc", endpoint = "analysis", input = GetUrl, output = Text)]
pub async fn read_analysis(
    slug: Slug,
    name: String,
    #[server(default)] params: Params,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<AnalysisPage>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let (analyses, state) = (&backend.analyses, &snapshot.state);
    let descriptor = analyses.list_analyses().into_iter().find(|one| one.name == name);
    let descriptor = descriptor.ok_or(ApiError::Missing)?;
    let mut result = analyses.analyze(&session, &slug, state, &name, &params).await?;
    if at.is_none() {
        result.followed = backend.kafka.follow_page(&session, &slug, &name, &params).await?;
    }
    let ids = result.evidence.iter().map(|id| ledger::id::AnyId::from(*id));
    let chips = ids.filter_map(|id| Some((id, views::chip::chip(state, id)?))).collect();
    Ok(Page { frame: snapshot.frame, view: AnalysisPage { descriptor, result, chips } })
}

/// Queues the queries of an analysis. Returns the first that was refused, or else the last.
#[server(prefix = "/rpc", endpoint = "run-analysis")]
pub async fn run_analysis(
    slug: Slug,
    command_id: CommandId,
    name: String,
    stream: StreamKey,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] only: String,
    #[server(default)] options: Params,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let request =
        service_types::analyses::QueryRequest { stream, from, to, matchers: only, options };
    let analyses = &backend.analyses;
    let runs = analyses.run_analysis_queries(&session, &slug, &command_id, &name, request).await?;
    let refused = runs.iter().find(|run| matches!(run, RunStarted::NotSent { .. }));
    let shown = refused.or(runs.last()).cloned();
    shown.ok_or_else(|| super::request::invalid("run the analysis", "it has nothing to query"))
}

/// The title and path of each analysis that the sidebar lists.
#[cfg(feature = "ssr")]
pub(crate) async fn list_links() -> Result<Vec<(String, String)>, ApiError> {
    let (backend, _) = super::request::request_context().await?;
    let analyses = backend.analyses.list_analyses();
    let listed = analyses.iter().filter(|analysis| analysis.is_listed);
    Ok(listed.map(|analysis| (analysis.title.clone(), analysis.path())).collect())
}
