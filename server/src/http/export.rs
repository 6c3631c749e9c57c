//! The post-mortem as a file, and the bundle.

use super::AppState;
use super::evidence::{answer, stream_download};
use api::backend::Session;
use api::error::ApiError;
use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use engine::drawing::{as_file, captioned};
use ledger::event::Profile;
use ledger::id::Slug;
use ledger::post_mortem::{Charts, Document, Imprint, chart_file, drawings_of, for_profile, html, markdown, post_mortem};
use ledger::state::State as Incident;
use serde::Deserialize;
use store::bundle::{load_outline, stream_bundle};

/// The style of the HTML file: it holds all it needs.
const STYLE: &str = concat!(include_str!("../../../style/tokens.css"), include_str!("../../../style/export.css"));

/// What an export is written as.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// The post-mortem as Markdown.
    Md,
    /// The same with its charts: a tar archive of `post-mortem.md` and `charts/`.
    Tar,
    /// The post-mortem as one HTML file.
    Html,
    /// The bundle: ledger and bodies.
    Json,
}

impl Format {
    fn media_type(self) -> &'static str {
        match self {
            Self::Md => "text/markdown; charset=utf-8",
            Self::Tar => "application/x-tar",
            Self::Html => "text/html; charset=utf-8",
            Self::Json => "application/json",
        }
    }

    /// Whether it holds the charts of the post-mortem.
    pub fn has_charts(self) -> bool {
        matches!(self, Self::Html | Self::Tar)
    }

    fn ending(self) -> &'static str {
        match self {
            Self::Md => "md",
            Self::Tar => "tar",
            Self::Html => "html",
            Self::Json => "json",
        }
    }
}

/// The post-mortem for somebody; none while the incident is not open.
pub fn document(state: &Incident, profile: Profile) -> Option<Document> {
    Some(for_profile(post_mortem(state)?, profile, state))
}

/// Writes a post-mortem; none for the bundle, which is no post-mortem.
/// `exporter` stands over the open points, `head` is the hash of the last event in hex.
pub fn written(format: Format, document: &Document, exporter: &str, head: &str, charts: &Charts) -> Option<Vec<u8>> {
    let lint: Vec<String> = document.lint.iter().map(ledger::post_mortem::Lint::words).collect();
    let imprint = Imprint { exporter, lint: &lint, head, charts, has_files: format == Format::Tar };
    match format {
        Format::Md => Some(markdown(document, imprint).into_bytes()),
        Format::Html => Some(html(document, STYLE, imprint).into_bytes()),
        Format::Tar => packed(&markdown(document, imprint), document, charts),
        Format::Json => None,
    }
}

/// An archive of a text, its charts and its timeline, which have colours of their own there. None if memory is out.
fn packed(text: &str, document: &Document, charts: &Charts) -> Option<Vec<u8>> {
    let mut archive = tar::Builder::new(Vec::new());
    let mut add = |name: &str, bytes: &[u8]| {
        let mut header = tar::Header::new_ustar();
        header.set_mode(0o644);
        header.set_size(bytes.len() as u64);
        archive.append_data(&mut header, name, bytes)
    };
    add("post-mortem.md", text.as_bytes()).ok()?;
    for (of, drawing) in charts {
        add(&chart_file(*of), as_file(drawing).as_bytes()).ok()?;
    }
    for (file, drawing) in drawings_of(document) {
        add(&file, as_file(&captioned(drawing, "Times are UTC.", &document.title)).as_bytes()).ok()?;
    }
    archive.into_inner().ok()
}

/// What is wanted of a file.
#[derive(Clone, Copy, Default, Deserialize)]
pub struct Wanted {
    /// For whom; left out: everything.
    #[serde(default)]
    profile: Profile,
}

/// The post-mortem as Markdown.
pub async fn as_markdown(state: State<AppState>, session: Extension<Session>, slug: Path<Slug>, wanted: Query<Wanted>) -> Response {
    file(Format::Md, state, session, slug, wanted.0).await
}

/// The post-mortem as Markdown with its charts.
pub async fn as_archive(state: State<AppState>, session: Extension<Session>, slug: Path<Slug>, wanted: Query<Wanted>) -> Response {
    file(Format::Tar, state, session, slug, wanted.0).await
}

/// The post-mortem as one HTML file.
pub async fn as_html(state: State<AppState>, session: Extension<Session>, slug: Path<Slug>, wanted: Query<Wanted>) -> Response {
    file(Format::Html, state, session, slug, wanted.0).await
}

/// The bundle.
pub async fn as_bundle(state: State<AppState>, session: Extension<Session>, slug: Path<Slug>) -> Response {
    file(Format::Json, state, session, slug, Wanted::default()).await
}

async fn file(
    format: Format,
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Wanted { profile }: Wanted,
) -> Response {
    let made = async {
        let (ledger, incident, _) = state.engine.readable(&session, &slug).await?;
        let exporter = session.me.as_ref().map_or_else(String::new, |me| me.name.name.clone());
        if format == Format::Json {
            let open = incident.incident.as_ref().is_none_or(|incident| incident.closed.is_none());
            let outline = load_outline(state.engine.store.as_ref(), state.engine.bodies.as_ref(), &ledger, &slug, open).await;
            return Ok(stream_download(stream_bundle(outline.map_err(engine::failed)?, state.engine.bodies.clone())));
        }
        let head = state.engine.store.head(&ledger).await.map_err(engine::failed)?;
        let document = document(&incident, profile).ok_or(ApiError::Missing)?;
        let charts = if format.has_charts() { state.engine.drawings(&ledger, &incident, &document).await } else { Charts::new() };
        written(format, &document, &exporter, &hex::encode(head.hash), &charts).map(Body::from).ok_or(ApiError::Missing)
    };
    match made.await {
        Ok(text) => {
            let name = format!("attachment; filename=\"{slug}.{}\"", format.ending());
            let headers = [
                (header::CONTENT_TYPE, format.media_type().to_owned()),
                (header::CONTENT_DISPOSITION, name),
                (header::CACHE_CONTROL, "private, no-store".to_owned()),
                (header::CONTENT_SECURITY_POLICY, "sandbox; default-src 'none'; style-src 'unsafe-inline'".to_owned()),
            ];
            (headers, text).into_response()
        }
        Err(error) => answer(&error),
    }
}
