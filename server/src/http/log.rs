//! The whole log of an incident in chunks, for looking back: every reader gets every event, as on the live stream.

use super::{AppState, evidence::answer};
use api::backend::Session;
use api::error::ApiError;
use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use engine::failed;
use ledger::apply::Entry;
use ledger::history::redactions;
use ledger::id::Slug;
use ledger::ratings::without_rating;
use ledger::record::decode;
use serde::Deserialize;

/// How many events one answer holds at most.
const CHUNK: u32 = 2_000;

/// Which part of which log.
#[derive(Deserialize)]
pub struct Chunk {
    /// The events after this seq.
    #[serde(default)]
    after: u64,
    /// How often something had been taken out of the log when the reader began with it. It is part of the address, so that no copy of
    /// what was taken out is shown again.
    #[serde(default)]
    epoch: usize,
    /// The build of the page that asks; another may not understand the events.
    build: Option<String>,
}

/// The events after a seq, at most [`CHUNK`] of them.
pub async fn chunk(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(chunk): Query<Chunk>,
) -> Response {
    let engine = &state.engine;
    let read = async {
        let (ledger, room, _) = engine.readable(&session, &slug).await?;
        let is_old = redactions(&room) != chunk.epoch || chunk.build.as_ref().is_some_and(|build| *build != engine.build);
        if is_old {
            return Ok::<_, ApiError>(None);
        }
        let records = engine.store.read_after(&ledger, chunk.after, CHUNK).await.map_err(failed)?;
        Ok(Some(records))
    };
    match read.await {
        Ok(Some(records)) => {
            // A whole chunk never changes at its address; what is still growing is asked for again.
            let keeps = if records.len() == CHUNK as usize { "private, max-age=3600" } else { "private, no-store" };
            let entries: Vec<Entry> = records.iter().map(|record| without_rating(decode(record))).collect();
            ([(header::CACHE_CONTROL, keeps)], Json(entries)).into_response()
        }
        Ok(None) => (
            StatusCode::GONE,
            "could not read this part of the log: something was taken out of it since, or the server is a newer version\nReload the page.\n",
        )
            .into_response(),
        Err(error) => answer(&error),
    }
}
