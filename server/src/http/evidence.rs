//! Serves raw evidence, charts and CSV tables.

use super::AppState;
use api::backend::Session;
use api::error::ApiError;
use api::records::LeadershipParams;
use axum::Extension;
use axum::body::{Body, Bytes};
use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use charts::{as_small, with_time_range};
use engine::drawing::{Size, add_title_and_caption, to_standalone_svg, to_themed_svg};
use evidence::time::{Micros, Window};
use futures::{Stream, StreamExt, TryStreamExt, stream};
use ledger::id::{AnyId, EvidenceId, LedgerId, Slug};
use ledger::refusal::RefusalKind;
use ledger::rules::{describe_effect, effect_title};
use ledger::state::EvidenceKind;
use ledger::text::one_line;
use ledger::view::evidence::chart_title;
use serde::Deserialize;
use std::io;

/// Serves a stored body. Everything but images is sandboxed plain text, so HTML cannot run.
pub async fn raw(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Response {
    let found = async {
        let (declared_type, mut chunks) = state.engine.download_raw(&session, &slug, id).await?;
        let first = chunks.try_next().await.map_err(engine::failed)?.unwrap_or_default();
        let media_type =
            verify_image_type(&declared_type, &first).unwrap_or("text/plain; charset=utf-8");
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

#[derive(Clone, Default, Deserialize)]
pub struct ChartParams {
    /// Download a standalone file instead of an inline image.
    #[serde(default)]
    file: bool,
    /// Omit annotations, because a historical view must not show later ones.
    #[serde(default)]
    alone: bool,
    /// Start of the time axis in Unix milliseconds. Defaults to the query's window.
    from: Option<i64>,
    to: Option<i64>,
    /// Start of the baseline window in Unix milliseconds. Selects a small chart with the baseline's
    /// value range as a band.
    noise_from: Option<i64>,
    noise_to: Option<i64>,
    /// Selects a small chart of one series of an action's metric.
    #[serde(default)]
    series: String,
}

impl ChartParams {
    fn size(&self) -> Size {
        if self.noise_from.is_some() || !self.series.is_empty() { Size::SMALL } else { Size::WIDE }
    }
}

fn window_from_millis(from: Option<i64>, to: Option<i64>) -> Option<Window> {
    let micros = |millis: i64| Micros(millis.saturating_mul(1_000));
    Some(Window { start: micros(from?), end: micros(to?) })
        .filter(|window| window.start < window.end)
}

async fn build_option(
    state: &AppState,
    ledger: &LedgerId,
    incident: &ledger::state::State,
    id: AnyId,
    params: &ChartParams,
) -> Result<String, ApiError> {
    let zoom = window_from_millis(params.from, params.to);
    let option = match id {
        AnyId::ActionId(id) if !params.series.is_empty() => with_time_range(
            state.engine.series_chart(ledger, incident, id, &params.series).await?,
            zoom,
        ),
        _ => state.engine.chart(ledger, incident, id, params.alone, zoom).await?,
    };
    Ok(if params.size() == Size::SMALL {
        as_small(option, window_from_millis(params.noise_from, params.noise_to))
    } else {
        option
    })
}

/// Serves an item's chart as an ECharts option.
pub async fn chart(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, AnyId)>,
    Query(params): Query<ChartParams>,
) -> Response {
    let result = async {
        let (ledger, incident, _) = state.engine.authorize_read(&session, &slug).await?;
        build_option(&state, &ledger, &incident, id, &params).await
    };
    match result.await {
        // Not cached, because annotations can be added at any time.
        Ok(json) => (
            [
                (header::CONTENT_TYPE, "application/json"),
                (header::CACHE_CONTROL, "private, no-cache"),
            ],
            json,
        )
            .into_response(),
        Err(error) => error_response(&error),
    }
}

/// The whole table of a piece of evidence as CSV.
pub async fn table(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Response {
    let result = async {
        let (ledger, incident, _) = state.engine.authorize_read(&session, &slug).await?;
        state.engine.stream_csv(&ledger, &incident, id).await.map(stream_download)
    };
    match result.await {
        Ok(file) => csv_response(&format!("{slug}-{id}"), file),
        Err(error) => error_response(&error),
    }
}

/// Serves an item's chart as SVG, for downloads and for pages without scripts.
pub async fn drawing(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, AnyId)>,
    Query(params): Query<ChartParams>,
) -> Response {
    let result = async {
        let (ledger, incident, _) = state.engine.authorize_read(&session, &slug).await?;
        let option = build_option(&state, &ledger, &incident, id, &params).await?;
        let file = params.file.then(|| {
            // The title may come from a later finding, which a historical view must not show.
            let title = if params.alone { None } else { title_of(&incident, id) };
            (
                title.unwrap_or_default(),
                format!("{id} of {slug}{}, Inquest", describe_source(&incident, id)),
                format!("{slug}-{id}"),
            )
        });
        render_response(&state, option, params.size(), file).await
    };
    result.await.unwrap_or_else(|error| error_response(&error))
}

/// The related finding or question for evidence; the measured effect for an action.
fn title_of(incident: &ledger::state::State, id: AnyId) -> Option<String> {
    match id {
        AnyId::EvidenceId(id) => chart_title(incident, id),
        AnyId::ActionId(id) => incident
            .actions
            .get(&id)
            .map(|action| one_line(&effect_title(&action.text, &describe_effect(action)), 200)),
        _ => None,
    }
}

/// A caption suffix that names the queried source, if any.
fn describe_source(incident: &ledger::state::State, id: AnyId) -> String {
    let record = if let AnyId::EvidenceId(id) = id { incident.evidence.get(&id) } else { None };
    match record.map(|record| &record.what) {
        Some(EvidenceKind::Run(run)) => format!(", queried from {}", run.source),
        Some(EvidenceKind::Material { .. }) | None => String::new(),
    }
}

/// Selects a chart or table of the leadership page.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct LeadershipChartQuery {
    /// The chart's name.
    part: String,
    /// The broker, for per-broker charts.
    broker: String,
    /// The index of the section that contains the table.
    sheet: usize,
    /// The sequence number that the page was built from. Defaults to the latest.
    seq: Option<u64>,
    /// Download a standalone file instead of an inline image.
    file: bool,
    /// Start of the time axis in Unix milliseconds. Defaults to the evidence's window.
    from: Option<i64>,
    to: Option<i64>,
    #[serde(flatten)]
    ask: LeadershipParams,
}

/// The ECharts option of a chart of the leadership page.
pub async fn leadership_chart(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(params): Query<LeadershipChartQuery>,
) -> Response {
    match leadership_option(&state, &session, &slug, &params).await {
        Ok((json, _)) => (
            [
                (header::CONTENT_TYPE, "application/json"),
                (header::CACHE_CONTROL, "private, no-cache"),
            ],
            json,
        )
            .into_response(),
        Err(error) => error_response(&error),
    }
}

/// Serves a chart of the leadership page as SVG.
pub async fn leadership_drawing(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(params): Query<LeadershipChartQuery>,
) -> Response {
    let result = async {
        let (option, (title, source)) = leadership_option(&state, &session, &slug, &params).await?;
        let size = if params.part == "broker" { Size::SMALL } else { Size::WIDE };
        let file = params
            .file
            .then(|| (title, format!("{source} of {slug}, Inquest"), format!("{slug}-leadership")));
        render_response(&state, option, size, file).await
    };
    result.await.unwrap_or_else(|error| error_response(&error))
}

/// Returns the ECharts option with its title and attribution.
async fn leadership_option(
    state: &AppState,
    session: &Session,
    slug: &Slug,
    params: &LeadershipChartQuery,
) -> Result<(String, (String, String)), ApiError> {
    let (ledger, incident, _) = state.engine.authorize_read(session, slug).await?;
    let view =
        state.engine.leadership_view(&ledger, &incident, params.seq, params.ask.clone()).await?;
    let option = with_time_range(
        view.chart(&params.part, &params.broker)?,
        window_from_millis(params.from, params.to),
    );
    Ok((option, view.caption(&params.part, &params.broker)))
}

/// Serves a complete table of the leadership page as CSV.
pub async fn leadership_table(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(params): Query<LeadershipChartQuery>,
) -> Response {
    let result = async {
        let (ledger, incident, _) = state.engine.authorize_read(&session, &slug).await?;
        state
            .engine
            .leadership_view(&ledger, &incident, params.seq, params.ask)
            .await?
            .table(params.sheet)
    };
    match result.await {
        Ok(file) => csv_response(&format!("{slug}-leadership"), file),
        Err(error) => error_response(&error),
    }
}

/// Renders an inline image, or a captioned download if `file` gives a title, attribution and file
/// name.
async fn render_response(
    state: &AppState,
    option: String,
    size: Size,
    file: Option<(String, String, String)>,
) -> Result<Response, ApiError> {
    let Some((title, source, name)) = file else {
        return Ok(svg_response(&state.engine.render_svg(option, size).await?, None));
    };
    // Reuse the screen reader description as the caption.
    let parsed: serde_json::Value = serde_json::from_str(&option).unwrap_or_default();
    let description = parsed
        .pointer("/aria/label/description")
        .and_then(|description| description.as_str())
        .unwrap_or_default();
    let drawing = state.engine.render_svg(option, size).await?;
    Ok(svg_response(&add_title_and_caption(&drawing, &title, description, &source), Some(name)))
}

/// The status has been sent by the time a chunk fails, so the error is logged and the transfer is
/// aborted.
pub(super) fn stream_download<Chunk: Into<Bytes> + 'static>(
    chunks: impl Stream<Item = io::Result<Chunk>> + Send + 'static,
) -> Body {
    Body::from_stream(chunks.map_err(engine::failed))
}

/// Responds with the attachment `{name}.csv`.
pub fn csv_response(name: &str, file: impl IntoResponse) -> Response {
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
pub fn svg_response(drawing: &str, file: Option<String>) -> Response {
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

/// Returns an image's media type only if its magic bytes match the declared type.
fn verify_image_type(media_type: &str, bytes: &[u8]) -> Option<&'static str> {
    match media_type {
        "image/png" if bytes.starts_with(b"\x89PNG\r\n\x1a\n") => Some("image/png"),
        "image/jpeg" if bytes.starts_with(b"\xff\xd8\xff") => Some("image/jpeg"),
        "image/webp" if bytes.starts_with(b"RIFF") && bytes.get(8..12) == Some(b"WEBP") => {
            Some("image/webp")
        }
        "image/gif" if bytes.starts_with(b"GIF8") => Some("image/gif"),
        _ => None,
    }
}

/// A plain-text error, for routes other than server functions.
pub fn error_response(error: &ApiError) -> Response {
    (status_of(error), format!("{error}\n{}\n", error.hint())).into_response()
}

pub fn status_of(error: &ApiError) -> StatusCode {
    match error {
        // Webhook senders retry only after a 5xx.
        _ if *error == ApiError::disk_full() => StatusCode::INSUFFICIENT_STORAGE,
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
