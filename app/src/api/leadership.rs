//! The leadership page and its readings.

#![expect(clippy::too_many_arguments, reason = "one argument a form field")]

use super::codec::Text;
use api::error::ApiError;
use api::records::{LeadershipPage, LeadershipParams, Page, RunStarted};
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

/// Who leads how much, beside who stalls: as it is, or as it was believed at a time. Asks no source.
#[server(name = ReadLeadership, prefix = "/rpc", endpoint = "leadership", input = GetUrl, output = Text)]
pub async fn leadership(
    slug: Slug,
    #[server(default)] ask: LeadershipParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<LeadershipPage>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let view = backend.leadership(&session, &slug, &room.state, ask).await?;
    Ok(Page { frame: room.frame, view })
}

/// Asks the source of a stream for a reading, under the name that the source has for it.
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
    let (backend, session) = super::door::door().await?;
    backend
        .take_leadership(&session, &slug, command_id, api::records::LeadershipQueryForm { stream, what, topics, group, only, from, to })
        .await
}
