//! Partition leadership analysis.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::{LeadershipPage, LeadershipParams, Page, RunStarted};

/// The leadership analysis as of `at`, before the page restates its tables for the chart.
#[server(name = ReadLeadership, prefix = "/rpc", endpoint = "leadership", input = GetUrl, output = Text)]
pub async fn leadership(
    slug: Slug,
    #[server(default)] ask: LeadershipParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<LeadershipPage>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let view = backend.kafka.leadership(&session, &slug, &snapshot.state, ask).await?;
    Ok(Page { frame: snapshot.frame, view })
}

/// Queries a stream's source for leadership data, using the metric names that it exposes.
#[server(prefix = "/rpc", endpoint = "take-leadership")]
pub async fn take_leadership(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    what: String,
    #[server(default)] topics: String,
    #[server(default)] group: String,
    #[server(default)] only: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend
        .kafka
        .take_leadership(
            &session,
            &slug,
            command_id,
            service_types::records::LeadershipQueryForm {
                stream,
                what,
                topics,
                group,
                only,
                from,
                to,
            },
        )
        .await
}
