//! Bodies of evidence and what is drawn from them, under their incident's address after the incident's check.

use super::AppState;
use api::backend::Session;
use api::error::ApiError;
use api::records::LeadershipAsk;
use axum::Extension;
use axum::body::{Body, Bytes};
use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use charts::{as_small, on_clock};
use engine::drawing::{Size, as_file, as_picture, framed};
use engine::{is_gone, raw_of};
use evidence::time::{Micros, Window};
use futures::{Stream, StreamExt, TryStreamExt, stream};
use ledger::id::{AnyId, EvidenceId, LedgerId, Slug};
use ledger::refusal::RefusalKind;
use ledger::rules::{effect_title, effect_words};
use ledger::state::What;
use ledger::text::one_line;
use ledger::view::evidence::chart_title;
use serde::Deserialize;
use std::io;

/// The raw answer. An HTML answer must not run: it is text, and it is sandboxed.
pub async fn raw(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Response {
    let found = async {
        let (ledger, room, _) = state.engine.readable(&session, &slug).await?;
        let record = room.evidence.get(&id).ok_or(ApiError::Missing)?;
        let raw = raw_of(record).filter(|raw| !is_gone(&room, &raw.body)).ok_or(ApiError::Missing)?;
        let mut chunks = state.engine.bodies.stream(&ledger, &raw.body).await.map_err(engine::failed)?;
        let first = chunks.try_next().await.map_err(engine::failed)?.unwrap_or_default();
        let media_type = picture_type(&raw.media_type, &first).unwrap_or("text/plain; charset=utf-8");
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
        Err(error) => answer(&error),
    }
}

/// How a chart is wanted.
#[derive(Clone, Default, Deserialize)]
pub struct Wanted {
    /// As a file for other programs instead of a picture of the page.
    #[serde(default)]
    file: bool,
    /// Without what was noted on it: a page of the past must not show what came later.
    #[serde(default)]
    alone: bool,
    /// From when the clock runs, UTC milliseconds; absent: from the window that was asked for.
    from: Option<i64>,
    /// Until when.
    to: Option<i64>,
    /// Small, with the range of the values from then on as a band: the noise before an action. UTC milliseconds.
    noise_from: Option<i64>,
    /// Until when that is.
    noise_to: Option<i64>,
    /// Small, and of an action's metric this series alone.
    #[serde(default)]
    series: String,
}

impl Wanted {
    fn size(&self) -> Size {
        if self.noise_from.is_some() || !self.series.is_empty() { Size::SMALL } else { Size::WIDE }
    }
}

/// The clock from one time to another, UTC milliseconds.
fn clock(from: Option<i64>, to: Option<i64>) -> Option<Window> {
    let micros = |millis: i64| Micros(millis.saturating_mul(1_000));
    Some(Window { start: micros(from?), end: micros(to?) }).filter(|clock| clock.start < clock.end)
}

/// The ECharts option of a thing's chart, as it is wanted.
async fn option_of(
    state: &AppState,
    ledger: &LedgerId,
    room: &ledger::state::State,
    id: AnyId,
    wanted: &Wanted,
) -> Result<String, ApiError> {
    let near = clock(wanted.from, wanted.to);
    let option = match id {
        AnyId::ActionId(id) if !wanted.series.is_empty() => {
            on_clock(state.engine.series_chart(ledger, room, id, &wanted.series).await?, near)
        }
        _ => state.engine.chart(ledger, room, id, wanted.alone, near).await?,
    };
    Ok(if wanted.size() == Size::SMALL { as_small(option, clock(wanted.noise_from, wanted.noise_to)) } else { option })
}

/// The ECharts option of a thing's chart.
pub async fn chart(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, AnyId)>,
    Query(wanted): Query<Wanted>,
) -> Response {
    let drawn = async {
        let (ledger, room, _) = state.engine.readable(&session, &slug).await?;
        option_of(&state, &ledger, &room, id, &wanted).await
    };
    match drawn.await {
        // Moments that cite it are drawn too, and come at any time.
        Ok(json) => ([(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "private, no-cache")], json).into_response(),
        Err(error) => answer(&error),
    }
}

/// The whole table of a piece of evidence as CSV.
pub async fn table(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Response {
    let made = async {
        let (ledger, room, _) = state.engine.readable(&session, &slug).await?;
        state.engine.stream_csv(&ledger, &room, id).await.map(stream_download)
    };
    match made.await {
        Ok(file) => csv_file(&format!("{slug}-{id}"), file),
        Err(error) => answer(&error),
    }
}

/// A thing's chart as SVG: for pages before their scripts run, and as a file.
pub async fn drawing(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, id)): Path<(Slug, AnyId)>,
    Query(wanted): Query<Wanted>,
) -> Response {
    let drawn = async {
        let (ledger, room, _) = state.engine.readable(&session, &slug).await?;
        let option = option_of(&state, &ledger, &room, id, &wanted).await?;
        let file = wanted.file.then(|| {
            // A page of the past must not show what came later, as a finding may have.
            let title = if wanted.alone { None } else { title_of(&room, id) };
            (title.unwrap_or_default(), format!("{id} of {slug}{}, Inquest", asked_of(&room, id)), format!("{slug}-{id}"))
        });
        drawn_as(&state, option, wanted.size(), file).await
    };
    drawn.await.unwrap_or_else(|error| answer(&error))
}

/// What a chart says in one line: of evidence a finding or a question, of an action what it did.
fn title_of(room: &ledger::state::State, id: AnyId) -> Option<String> {
    match id {
        AnyId::EvidenceId(id) => chart_title(room, id),
        AnyId::ActionId(id) => room.actions.get(&id).map(|action| one_line(&effect_title(&action.text, &effect_words(action)), 200)),
        _ => None,
    }
}

/// The source that a chart's evidence was asked of, if it was asked.
fn asked_of(room: &ledger::state::State, id: AnyId) -> String {
    let record = if let AnyId::EvidenceId(id) = id { room.evidence.get(&id) } else { None };
    match record.map(|record| &record.what) {
        Some(What::Run(run)) => format!(", asked of {}", run.source),
        Some(What::Material { .. }) | None => String::new(),
    }
}

/// Which chart or table of the leadership page is wanted, and how.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct LeadershipPart {
    /// Which chart.
    part: String,
    /// Whose, if it is a broker's.
    broker: String,
    /// Which sheet's table.
    sheet: usize,
    /// The state that the page was made of; absent: that of now.
    seq: Option<u64>,
    /// As a file for other programs.
    file: bool,
    /// From when the clock of a chart over time runs, UTC milliseconds; absent: as long as its evidence.
    from: Option<i64>,
    /// Until when.
    to: Option<i64>,
    #[serde(flatten)]
    ask: LeadershipAsk,
}

/// The ECharts option of a chart of the leadership page.
pub async fn leadership_chart(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(wanted): Query<LeadershipPart>,
) -> Response {
    match leadership_option(&state, &session, &slug, &wanted).await {
        Ok((json, _)) => ([(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "private, no-cache")], json).into_response(),
        Err(error) => answer(&error),
    }
}

/// The same as SVG.
pub async fn leadership_drawing(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(wanted): Query<LeadershipPart>,
) -> Response {
    let drawn = async {
        let (option, (title, source)) = leadership_option(&state, &session, &slug, &wanted).await?;
        let size = if wanted.part == "broker" { Size::SMALL } else { Size::WIDE };
        let file = wanted.file.then(|| (title, format!("{source} of {slug}, Inquest"), format!("{slug}-leadership")));
        drawn_as(&state, option, size, file).await
    };
    drawn.await.unwrap_or_else(|error| answer(&error))
}

/// A chart of the leadership page, with its title and what it shows by which evidence.
async fn leadership_option(
    state: &AppState,
    session: &Session,
    slug: &Slug,
    wanted: &LeadershipPart,
) -> Result<(String, (String, String)), ApiError> {
    let (ledger, room, _) = state.engine.readable(session, slug).await?;
    let view = state.engine.leadership_view(&ledger, &room, wanted.seq, wanted.ask.clone()).await?;
    let option = on_clock(view.chart(&wanted.part, &wanted.broker)?, clock(wanted.from, wanted.to));
    Ok((option, view.caption(&wanted.part, &wanted.broker)))
}

/// The whole of one of the page's tables as CSV.
pub async fn leadership_table(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(wanted): Query<LeadershipPart>,
) -> Response {
    let made = async {
        let (ledger, room, _) = state.engine.readable(&session, &slug).await?;
        state.engine.leadership_view(&ledger, &room, wanted.seq, wanted.ask).await?.table(wanted.sheet)
    };
    match made.await {
        Ok(file) => csv_file(&format!("{slug}-leadership"), file),
        Err(error) => answer(&error),
    }
}

/// A chart as a picture of the page; or as a file, given its title, where it comes from and its name, which says what it shows.
async fn drawn_as(state: &AppState, option: String, size: Size, file: Option<(String, String, String)>) -> Result<Response, ApiError> {
    let Some((title, source, name)) = file else { return Ok(svg(&state.engine.drawn(option, size).await?, None)) };
    // What a chart shows in words stands in its option, for people who can't see it.
    let said: serde_json::Value = serde_json::from_str(&option).unwrap_or_default();
    let says = said.pointer("/aria/label/description").and_then(|says| says.as_str()).unwrap_or_default();
    let drawing = state.engine.drawn(option, size).await?;
    Ok(svg(&framed(&drawing, &title, says, &source), Some(name)))
}

/// The status has been sent by the time a chunk fails, so the error is logged and the transfer is aborted.
pub(super) fn stream_download<Chunk: Into<Bytes> + 'static>(chunks: impl Stream<Item = io::Result<Chunk>> + Send + 'static) -> Body {
    Body::from_stream(chunks.map_err(engine::failed))
}

/// Rows as a file of a name.
pub fn csv_file(name: &str, file: impl IntoResponse) -> Response {
    let how = format!("attachment; filename=\"{name}.csv\"");
    ([(header::CONTENT_TYPE, "text/csv; charset=utf-8".to_owned()), (header::CONTENT_DISPOSITION, how)], file).into_response()
}

/// A drawing as a picture of the page, or as a file of a name.
pub fn svg(drawing: &str, file: Option<String>) -> Response {
    let (text, how) = match file {
        Some(name) => (as_file(drawing), format!("attachment; filename=\"{name}.svg\"")),
        None => (as_picture(drawing), "inline".to_owned()),
    };
    let headers = [
        (header::CONTENT_TYPE, "image/svg+xml".to_owned()),
        (header::CACHE_CONTROL, "private, no-cache".to_owned()),
        (header::CONTENT_SECURITY_POLICY, "sandbox; default-src 'none'; style-src 'unsafe-inline'".to_owned()),
        (header::CONTENT_DISPOSITION, how),
    ];
    (headers, text).into_response()
}

/// A picture's media type, if both its label and its first bytes say so.
fn picture_type(media_type: &str, bytes: &[u8]) -> Option<&'static str> {
    match media_type {
        "image/png" if bytes.starts_with(b"\x89PNG\r\n\x1a\n") => Some("image/png"),
        "image/jpeg" if bytes.starts_with(b"\xff\xd8\xff") => Some("image/jpeg"),
        "image/webp" if bytes.starts_with(b"RIFF") && bytes.get(8..12) == Some(b"WEBP") => Some("image/webp"),
        "image/gif" if bytes.starts_with(b"GIF8") => Some("image/gif"),
        _ => None,
    }
}

/// An error as a plain answer, for routes that are no server functions.
pub fn answer(error: &ApiError) -> Response {
    (status_of(error), format!("{error}\n{}\n", error.todo())).into_response()
}

/// The status an error stands for.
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
        // A server function answers "unreached" when the arguments it was sent can't be read.
        ApiError::Unreached { .. } => StatusCode::BAD_REQUEST,
        ApiError::Failed { .. } => StatusCode::INTERNAL_SERVER_ERROR,
    }
}
