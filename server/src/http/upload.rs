//! Files from machines without a browser, and pictures from the clipboard: the bytes become evidence of a stream.

use super::{AppState, evidence::answer, guard::bearer_token};
use api::backend::Session;
use api::error::ApiError;
use api::records::TakeOverForm;
use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use engine::{failed, is_gone, raw_of};
use evidence::capture_time;
use evidence::time::{TimeError, parse_moment};
use futures::StreamExt;
use ledger::command::Command;
use ledger::event::{BodyRef, Material, MomentKind};
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::may::{Act, may};
use serde::Deserialize;

/// The largest file that is taken.
const FILE_BYTES: usize = 32 * 1024 * 1024;

/// What the file is.
#[derive(Deserialize)]
pub struct About {
    #[serde(default)]
    name: String,
    #[serde(default)]
    title: String,
    /// `picture` for one from the clipboard; else a file.
    #[serde(default)]
    kind: String,
    /// What in it has a time goes on the timeline at once: as changes of the system, as alerts, or as what happened.
    timeline: Option<Timeline>,
    /// How far the clock of a text without zones is ahead of UTC.
    #[serde(default)]
    zone: String,
    /// When the file was captured; may be empty.
    #[serde(default)]
    taken_at: String,
    command_id: Option<CommandId>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Timeline {
    Changes,
    Alerts,
    Moments,
}

impl Timeline {
    fn kind(self) -> MomentKind {
        match self {
            Self::Changes => MomentKind::Change,
            Self::Alerts => MomentKind::Alert,
            Self::Moments => MomentKind::Moment,
        }
    }
}

/// Streams a file to disk and records it. Answers the evidence's id and address as text, and what went on the timeline.
pub async fn upload(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, stream)): Path<(Slug, StreamKey)>,
    Query(about): Query<About>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    match take(&state, &session, &slug, &stream, about, &headers, body).await {
        Ok((id, told)) => (StatusCode::CREATED, format!("{id}\n{}/i/{slug}/{id}\n{told}", state.engine.public_url)).into_response(),
        Err(Refused::TooLarge) => {
            let words = "The file is larger than 32 MiB; nothing was kept. Cut it, or compress it, and send it again.\n";
            (StatusCode::PAYLOAD_TOO_LARGE, words).into_response()
        }
        Err(Refused::Broken) => (StatusCode::BAD_REQUEST, "The upload broke off; nothing was kept. Send it again.\n").into_response(),
        Err(Refused::Time(error)) => (StatusCode::BAD_REQUEST, format!("Taken at: {error}.\n")).into_response(),
        Err(Refused::Api(error)) => answer(&error),
    }
}

enum Refused {
    TooLarge,
    Broken,
    Time(TimeError),
    Api(ApiError),
}

impl<E: Into<ApiError>> From<E> for Refused {
    fn from(error: E) -> Self {
        Self::Api(error.into())
    }
}

async fn take(
    state: &AppState,
    session: &Session,
    slug: &Slug,
    stream: &StreamKey,
    about: About,
    headers: &HeaderMap,
    body: Body,
) -> Result<(EvidenceId, String), Refused> {
    let (ledger, actor) = state.engine.authenticate_upload(session, slug, bearer_token(headers)).await?;
    let material = if about.kind == "picture" {
        Material::Picture {
            shows: if about.title.trim().is_empty() { "a picture from the clipboard".to_owned() } else { about.title.clone() },
        }
    } else {
        Material::File { name: about.name.clone() }
    };
    let title = [about.title, about.name, "a file".to_owned()].into_iter().find(|title| !title.trim().is_empty()).unwrap_or_default();
    let taken_at = (!about.taken_at.trim().is_empty()).then(|| parse_moment(&about.taken_at, state.engine.clock.now()));
    let title = capture_time::append(title, taken_at.transpose().map_err(Refused::Time)?);
    let command =
        |raw| Command::AddEvidence { stream: stream.clone(), title: title.clone(), material: material.clone(), raw, question: None };
    let room = state.engine.state(&ledger).await?;
    // Rights first: nobody fills the disk who may not write.
    may(&room, &actor, Act::Write(&command(None)))?;
    let media_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or("application/octet-stream");
    let (raw, sha256) = keep(state, &ledger, media_type, body).await?;
    let command_id = about.command_id.unwrap_or_else(engine::ids::command);
    // Alertmanager posts again until it hears a yes, and every few hours while nothing changed: one record is enough.
    let known = match about.timeline {
        Some(Timeline::Alerts) => recorded_as(state, &ledger, stream, (&raw, &sha256)).await?,
        _ => None,
    };
    let id = if let Some(id) = known {
        state.engine.bodies.remove(&ledger, &raw.body).await.map_err(failed)?;
        id
    } else {
        let made = state.engine.execute(&actor, &ledger, &command_id, &command(Some(raw))).await?.made;
        let id = made.ids.iter().find_map(|id| if let AnyId::EvidenceId(id) = id { Some(*id) } else { None });
        id.ok_or(Refused::Api(ApiError::Missing))?
    };
    let Some(timeline) = about.timeline else { return Ok((id, String::new())) };
    let form = TakeOverForm {
        evidence: id,
        lines: String::new(),
        all: true,
        kind: timeline.kind(),
        zone: about.zone,
        channel: String::new(),
        stream: stream.clone(),
    };
    let next = engine::ids::following(&command_id, "timeline");
    // The file is kept in any case; whoever sent it hears what became of its times.
    let told = match state.engine.take_over(&actor, &ledger, &next, &form).await {
        Ok(made) => made.hint.unwrap_or_default(),
        Err(error) => format!("Nothing went on the timeline: {error}"),
    };
    Ok((id, format!("{told}\n")))
}

/// The evidence of a stream that holds the very same bytes.
async fn recorded_as(
    state: &AppState,
    ledger: &LedgerId,
    stream: &StreamKey,
    (raw, sha256): (&BodyRef, &str),
) -> Result<Option<EvidenceId>, ApiError> {
    let room = state.engine.state(ledger).await?;
    for record in room.evidence.values().filter(|record| record.stream == *stream) {
        let Some(known) = raw_of(record).filter(|known| known.size_bytes == raw.size_bytes && !is_gone(&room, &known.body)) else {
            continue;
        };
        if state.engine.bodies.facts(ledger, &known.body).await.map_err(failed)?.sha256 == sha256 {
            return Ok(Some(record.id));
        }
    }
    Ok(None)
}

/// Streams a body to disk; answers what an event says of it, and the sha256 of its bytes in hex.
async fn keep(state: &AppState, ledger: &LedgerId, media_type: &str, body: Body) -> Result<(BodyRef, String), Refused> {
    let mut writer = state.engine.bodies.begin(ledger, media_type).await.map_err(failed)?;
    let mut size = 0;
    let mut chunks = body.into_data_stream();
    while let Some(chunk) = chunks.next().await {
        let chunk = chunk.map_err(|_| Refused::Broken)?;
        size += chunk.len();
        if size > FILE_BYTES {
            return Err(Refused::TooLarge);
        }
        writer.write(&chunk).await.map_err(failed)?;
    }
    Ok(writer.finish(false).await.map_err(failed)?)
}
