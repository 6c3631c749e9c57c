//! Consumer group analysis.

use super::codec::Text;
use api::consumer_groups::{ConsumerGroupsPage, ConsumerGroupsParams};
use api::error::ApiError;
use api::records::{Page, RunStarted};
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

/// Shows lag and membership, using the evidence stored as of `at`.
#[server(name = ReadConsumerGroups, prefix = "/rpc", endpoint = "consumer-groups", input = GetUrl, output = Text)]
pub async fn consumer_groups(
    slug: Slug,
    #[server(default)] params: ConsumerGroupsParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<ConsumerGroupsPage>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let view = backend.consumer_groups(&session, &slug, &snapshot.state, params).await?;
    Ok(Page { frame: snapshot.frame, view })
}

/// Queries a stream's source for kafka_exporter's consumer group metrics.
#[server(prefix = "/rpc", endpoint = "query-consumer-groups")]
pub async fn query_consumer_groups(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] only: String,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let query = api::consumer_groups::ConsumerGroupsQuery { stream, from, to, only };
    backend.query_consumer_groups(&session, &slug, command_id, query).await
}
