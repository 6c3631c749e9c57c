//! Serves raw evidence, charts and CSV tables.

use super::AppState;
use axum::Extension;
use axum::body::{Body, Bytes};
use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use core_services::renderer::{to_standalone_svg, to_themed_svg};
use futures::{Stream, StreamExt, TryStreamExt, stream};
use ledger::id::{AnyId, EvidenceId, Slug};
use ledger::model::refusal::RefusalKind;
use service_types::analyses::Params;
use service_types::charts::{ChartRequest, LeadershipChartRequest};
use service_types::error::ApiError;
use services::KafkaService;
use services::caller::Session;
use std::io;
use workflows::exports::csv::{format_table, write_rows};

/// Serves a stored body. Everything but images is sandboxed plain text, so HTML cannot run.
pub async fn raw(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Response {
    let found = async {
        let (declared_type, mut chunks) =
            state.engine.reports.download_raw(&session, &slug, id).await?;
        let first = chunks.try_next().await.map_err(core_services::failed)?.unwrap_or_default();
        let media_type = core_services::files::images::detect_image_type(&first)
            .filter(|detected| *detected == declared_type)
            .unwrap_or("text/plain; charset=utf-8");
        Ok::<_, ApiError>((media_type, stream_download(stream::iter([Ok(first)]).chain(chunks))))
    };
    match found.await {
        Ok((media_type, bytes)) => (
            [
                (header::CONTENT_TYPE, media_type),
                (header::CONTENT_SECURITY_POLICY, "sandbox; default-src 'none'"),
                (header::CACHE_CONTROL, "private, max-age=3600"),
                (header::CONTENT_DISPOSITION, "inline"),
            ],
            bytes,
        )
            .into_response(),
        Err(error) => error_response(&error),
    }
}

/// Serves an item's chart as an ECharts option.
pub async fn chart(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, AnyId)>,
    Query(request): Query<ChartRequest>,
) -> Response {
    let result = state.engine.charts.chart_option(&session, &slug, id, &request).await;
    respond(result.map(option_response))
}

/// Whether a document's chart is for the team.
#[derive(serde::Deserialize)]
pub struct Audience {
    #[serde(default)]
    internal: bool,
}

/// Whether a chart is wanted as a sparkline.
#[derive(serde::Deserialize)]
pub struct Size {
    #[serde(default)]
    spark: bool,
}

/// Serves an item's chart as SVG, for downloads and for pages without scripts.
pub(crate) async fn drawing(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, AnyId)>,
    Query(request): Query<ChartRequest>,
    Query(Audience { internal }): Query<Audience>,
    Query(Size { spark }): Query<Size>,
) -> Response {
    let result = if spark {
        state.engine.charts.draw_sparkline(&session, &slug, id).await
    } else if request.document && !request.alone && !request.file {
        state.engine.charts.draw_document_chart(&session, &slug, id, internal).await
    } else {
        state.engine.charts.chart_svg(&session, &slug, id, &request).await
    };
    respond(result.map(|svg| svg_response(&svg, request.file.then(|| format!("{slug}-{id}")))))
}

/// Serves the whole table of a piece of evidence as CSV.
pub async fn table(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Response {
    let result = state.engine.charts.download_csv(&session, &slug, id).await;
    respond(result.map(|file| csv_response(&format!("{slug}-{id}"), stream_download(file))))
}

/// Serves a chart of the Leadership page as an ECharts option.
pub(crate) async fn leadership_chart(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(request): Query<LeadershipChartRequest>,
) -> Response {
    let result = state.engine.charts.leadership_option(&session, &slug, &request).await;
    respond(result.map(option_response))
}

/// Serves a chart of the Leadership page as SVG.
pub(crate) async fn leadership_drawing(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(request): Query<LeadershipChartRequest>,
) -> Response {
    let result = state.engine.charts.leadership_svg(&session, &slug, &request).await;
    respond(
        result.map(|svg| svg_response(&svg, request.file.then(|| format!("{slug}-leadership")))),
    )
}

/// Serves a complete table of the Leadership page as CSV.
pub(crate) async fn leadership_table(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(request): Query<LeadershipChartRequest>,
) -> Response {
    let result = state.engine.charts.leadership_csv(&session, &slug, &request).await;
    respond(result.map(|file| csv_response(&format!("{slug}-leadership"), file)))
}

/// Serves the partitions of the live Leadership page as CSV.
pub(crate) async fn live_partitions(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(params): Query<Params>,
) -> Response {
    let file = async {
        let table = state.engine.kafka.tabulate_live_partitions(&session, &slug, &params).await?;
        state.engine.audit.record_export(&session, &slug, "Leadership table").await?;
        write_rows(format_table(&table))
    };
    respond(file.await.map(|file| csv_response(&format!("{slug}-leadership"), file)))
}

fn respond(result: Result<Response, ApiError>) -> Response {
    result.unwrap_or_else(|error| error_response(&error))
}

/// Not cached, because markers can be added at any time.
fn option_response(json: String) -> Response {
    let headers =
        [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "private, no-cache")];
    (headers, json).into_response()
}

/// The status has been sent by the time a chunk fails, so the error is logged and the transfer is
/// aborted.
pub(super) fn stream_download<Chunk: Into<Bytes> + 'static>(
    chunks: impl Stream<Item = io::Result<Chunk>> + Send + 'static,
) -> Body {
    Body::from_stream(chunks.map_err(core_services::failed))
}

/// Responds with the attachment `{name}.csv`.
pub(crate) fn csv_response(name: &str, file: impl IntoResponse) -> Response {
    let disposition = format!("attachment; filename=\"{name}.csv\"");
    (
        [
            (header::CONTENT_TYPE, "text/csv; charset=utf-8".to_owned()),
            (header::CONTENT_DISPOSITION, disposition),
        ],
        file,
    )
        .into_response()
}

/// Responds with an inline image, or with an attachment if `file` gives a name.
pub(crate) fn svg_response(drawing: &str, file: Option<String>) -> Response {
    let (text, disposition) = match file {
        Some(name) => (to_standalone_svg(drawing), format!("attachment; filename=\"{name}.svg\"")),
        None => (to_themed_svg(drawing), "inline".to_owned()),
    };
    let headers = [
        (header::CONTENT_TYPE, "image/svg+xml".to_owned()),
        (header::CACHE_CONTROL, "private, no-cache".to_owned()),
        (
            header::CONTENT_SECURITY_POLICY,
            "sandbox; default-src 'none'; style-src 'unsafe-inline'".to_owned(),
        ),
        (header::CONTENT_DISPOSITION, disposition),
    ];
    (headers, text).into_response()
}

/// A plain-text error, for routes other than server functions.
pub(crate) fn error_response(error: &ApiError) -> Response {
    (status_of(error), format!("{error}\n{}\n", error.hint())).into_response()
}

pub(crate) fn status_of(error: &ApiError) -> StatusCode {
    match error {
        // Webhook senders retry only after a 5xx.
        _ if *error == ApiError::disk_full() => StatusCode::INSUFFICIENT_STORAGE,
        _ if *error == ApiError::unavailable() => StatusCode::SERVICE_UNAVAILABLE,
        ApiError::SignIn => StatusCode::UNAUTHORIZED,
        ApiError::Missing => StatusCode::NOT_FOUND,
        ApiError::Refused { refusal } => match refusal.kind {
            RefusalKind::Forbidden => StatusCode::FORBIDDEN,
            RefusalKind::Missing => StatusCode::NOT_FOUND,
            RefusalKind::Invalid => StatusCode::UNPROCESSABLE_ENTITY,
            RefusalKind::Conflict | RefusalKind::ReadOnly => StatusCode::CONFLICT,
        },
        // Server functions report malformed arguments as `Unreached`.
        ApiError::Unreached { .. } => StatusCode::BAD_REQUEST,
        ApiError::Failed { .. } => StatusCode::INTERNAL_SERVER_ERROR,
    }
}
