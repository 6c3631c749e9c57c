//! Serves an incident's event log in chunks, for historical views.

use super::{AppState, evidence::error_response};
use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use ledger::id::Slug;
use serde::Deserialize;
use services::caller::Session;

const CHUNK_EVENTS: u32 = 2_000;

#[derive(Deserialize)]
pub struct ChunkParams {
    /// Return the events after this sequence number.
    #[serde(default)]
    after: u64,
    /// The redaction count known to the client. It is part of the URL, so that cached chunks are
    /// not reused after a redaction.
    #[serde(default)]
    epoch: usize,
    /// The client's build ID. Another build may not understand the events.
    build: Option<String>,
}

/// Serves up to [`CHUNK_EVENTS`] events.
pub(crate) async fn chunk(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(chunk): Query<ChunkParams>,
) -> Response {
    let engine = &state.engine;
    let is_same_build = chunk.build.as_ref().is_none_or(|build| *build == engine.build);
    match engine.reports.read_log(&session, &slug, chunk.epoch, chunk.after, CHUNK_EVENTS).await {
        Ok(Some(entries)) if is_same_build => {
            // A full chunk never changes, but the last one still grows.
            let cache_control = if entries.len() == CHUNK_EVENTS as usize { "private, max-age=3600" } else { "private, no-store" };
            ([(header::CACHE_CONTROL, cache_control)], Json(entries)).into_response()
        }
        Ok(_) => (
            StatusCode::GONE,
            "could not read this part of the log: it has since been redacted, or the server is a newer version\nReload the page.\n",
        )
            .into_response(),
        Err(error) => error_response(&error),
    }
}
