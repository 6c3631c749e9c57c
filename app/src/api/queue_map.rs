//! The queue map and its readings.

#![expect(clippy::too_many_arguments, reason = "one argument a form field")]

use super::codec::Text;
use api::error::ApiError;
use api::records::{Page, QueueMapPage, QueueMapParams, QueueMapSubmission};
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

/// Where requests spend their time, by evidence on record: as it is, or as it was believed at a time. Asks no source.
#[server(name = ReadQueueMap, prefix = "/rpc", endpoint = "queue-map", input = GetUrl, output = Text)]
pub async fn queue_map(
    slug: Slug,
    #[server(default)] ask: QueueMapParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<QueueMapPage>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let view = backend.queue_map(&session, &slug, &room.state, ask).await?;
    Ok(Page { frame: room.frame, view })
}

/// Asks the source of a stream for the request metrics of an incident's window and of a healthy one, under the names that the source has.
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
    let (backend, session) = super::door::door().await?;
    let form = api::records::QueueMapQueryForm { stream, from, to, healthy_from, healthy_to, only, requests };
    backend.take_queue_map(&session, &slug, command_id, form).await
}
