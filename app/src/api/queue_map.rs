//! Request path analysis.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::QueueMapSubmission;

/// Queries a stream's source for request metrics in the incident window and a healthy window, using
/// the metric names that it exposes.
#[server(prefix = "/rpc", endpoint = "take-queue-map")]
pub async fn take_queue_map(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    from: String,
    to: String,
    #[server(default)] healthy_from: String,
    #[server(default)] healthy_to: String,
    #[server(default)] only: String,
    #[server(default)] requests: Vec<String>,
) -> Result<QueueMapSubmission, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let form = service_types::records::QueueMapQueryForm {
        stream,
        from,
        to,
        healthy_from,
        healthy_to,
        only,
        requests,
    };
    backend.kafka.take_queue_map(&session, &slug, command_id, form).await
}
