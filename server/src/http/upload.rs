//! Receives files from scripts and webhooks, and images from the clipboard.

use super::{AppState, evidence::error_response, guard::bearer_token};
use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use core_services::files::upload::{NewUpload, UploadError, UploadReceipt};
use futures::{StreamExt, TryStreamExt};
use ledger::id::{CommandId, Slug, StreamKey};
use ledger::model::event::TimelineEntryKind;
use serde::Deserialize;
use services::caller::Session;

#[derive(Deserialize)]
pub struct UploadParams {
    #[serde(default)]
    name: String,
    #[serde(default)]
    title: String,
    /// `picture` for a clipboard image; anything else means a file.
    #[serde(default)]
    kind: String,
    /// Imports the file's timestamped entries into the timeline as this kind.
    timeline: Option<ImportKind>,
    /// The time zone of timestamps that specify none.
    #[serde(default)]
    zone: String,
    /// When the file was captured; may be empty.
    #[serde(default)]
    taken_at: String,
    command_id: Option<CommandId>,
    /// The secret of an agent's upload URL.
    token: Option<String>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ImportKind {
    Changes,
    Alerts,
    Moments,
}

impl ImportKind {
    fn kind(self) -> TimelineEntryKind {
        match self {
            Self::Changes => TimelineEntryKind::Change,
            Self::Alerts => TimelineEntryKind::Alert,
            Self::Moments => TimelineEntryKind::Moment,
        }
    }
}

/// Responds with one line each for the evidence ID, its URL and the outcome of a timeline import.
pub async fn upload(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, stream)): Path<(Slug, StreamKey)>,
    Query(params): Query<UploadParams>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    let media_type = headers
        .get(header::CONTENT_TYPE)
        .and_then(|value| value.to_str().ok())
        .unwrap_or("application/octet-stream");
    let upload = NewUpload {
        command_id: params.command_id.unwrap_or_else(core_services::requests::ids::command),
        stream,
        name: params.name,
        title: params.title,
        media_type: media_type.to_owned(),
        is_image: params.kind == "picture",
        taken_at: params.taken_at,
        import_as: params.timeline.map(ImportKind::kind),
        zone: params.zone,
    };
    let chunks =
        body.into_data_stream().map_ok(Vec::<u8>::from).map_err(std::io::Error::other).boxed();
    let token = params.token.as_deref().or(bearer_token(&headers));
    match state.engine.files.upload(&session, token, &slug, upload, chunks).await {
        Ok(UploadReceipt { evidence, import_summary }) => {
            let summary = import_summary.map_or_else(String::new, |summary| format!("{summary}\n"));
            (
                StatusCode::CREATED,
                format!("{evidence}\n{}/i/{slug}/{evidence}\n{summary}", state.engine.public_url),
            )
                .into_response()
        }
        Err(UploadError::Api(error)) => error_response(&error),
        Err(error @ UploadError::TooLarge(_)) => {
            (StatusCode::PAYLOAD_TOO_LARGE, format!("{error}\n")).into_response()
        }
        Err(error @ (UploadError::Interrupted | UploadError::CaptureTime(_))) => {
            (StatusCode::BAD_REQUEST, format!("{error}\n")).into_response()
        }
    }
}
