//! Consumer group analysis.

use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::RunStarted;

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
    let query = service_types::consumer_groups::ConsumerGroupsQuery { stream, from, to, only };
    backend.kafka.query_consumer_groups(&session, &slug, command_id, query).await
}
