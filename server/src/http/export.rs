//! Downloads of the post-mortem and the incident bundle.

use super::AppState;
use super::evidence::{error_response, stream_download};
use api::backend::Session;
use api::error::ApiError;
use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use engine::drawing::{add_caption, to_standalone_svg};
use ledger::event::Profile;
use ledger::id::Slug;
use ledger::post_mortem::{
    Charts, Document, ExportOptions, chart_file, drawings_of, for_profile, html, markdown,
    post_mortem,
};
use ledger::state::State as Incident;
use serde::Deserialize;

#[doc(hidden)]
pub use crate::compat::export::*;

/// Inlined, so that the HTML export is self-contained.
const STYLE: &str =
    concat!(include_str!("../../../style/tokens.css"), include_str!("../../../style/export.css"));

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// The post-mortem as Markdown.
    Md,
    /// A tar archive of `post-mortem.md` and `charts/`.
    Tar,
    /// The post-mortem as one HTML file.
    Html,
    /// The incident bundle: all events and raw evidence.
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

    pub fn has_charts(self) -> bool {
        matches!(self, Self::Html | Self::Tar)
    }

    fn extension(self) -> &'static str {
        match self {
            Self::Md => "md",
            Self::Tar => "tar",
            Self::Html => "html",
            Self::Json => "json",
        }
    }
}

/// Builds the post-mortem for an audience; `None` if the ledger has no incident yet.
pub fn document(state: &Incident, profile: Profile) -> Option<Document> {
    Some(for_profile(post_mortem(state)?, profile, state))
}

/// Renders a post-mortem; `None` for [`Format::Json`]. `exporter` is named above the open issues,
/// and `head` is the last event's hash in hex.
pub fn render(
    format: Format,
    document: &Document,
    exporter: &str,
    head: &str,
    charts: &Charts,
) -> Option<Vec<u8>> {
    let lint: Vec<String> = document.lint.iter().map(ledger::post_mortem::Lint::message).collect();
    let imprint =
        ExportOptions { exporter, lint: &lint, head, charts, has_files: format == Format::Tar };
    match format {
        Format::Md => Some(markdown(document, imprint).into_bytes()),
        Format::Html => Some(html(document, STYLE, imprint).into_bytes()),
        Format::Tar => build_archive(&markdown(document, imprint), document, charts),
        Format::Json => None,
    }
}

/// Packs the Markdown with standalone SVGs of its charts and timeline; `None` if writing fails.
fn build_archive(text: &str, document: &Document, charts: &Charts) -> Option<Vec<u8>> {
    let mut archive = tar::Builder::new(Vec::new());
    let mut add = |name: &str, bytes: &[u8]| {
        let mut header = tar::Header::new_ustar();
        header.set_mode(0o644);
        header.set_size(bytes.len() as u64);
        archive.append_data(&mut header, name, bytes)
    };
    add("post-mortem.md", text.as_bytes()).ok()?;
    for (id, drawing) in charts {
        add(&chart_file(*id), to_standalone_svg(drawing).as_bytes()).ok()?;
    }
    for (file, drawing) in drawings_of(document) {
        add(
            &file,
            to_standalone_svg(&add_caption(drawing, "Times are UTC.", &document.title)).as_bytes(),
        )
        .ok()?;
    }
    archive.into_inner().ok()
}

/// The query parameters of an export.
#[derive(Clone, Copy, Default, Deserialize)]
pub struct ExportParams {
    /// The audience. Defaults to the complete document.
    #[serde(default)]
    profile: Profile,
}

pub async fn as_markdown(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Md, state, session, slug, params.0).await
}

/// The post-mortem as Markdown with its charts.
pub async fn as_archive(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Tar, state, session, slug, params.0).await
}

pub async fn as_html(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Html, state, session, slug, params.0).await
}

pub async fn as_bundle(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
) -> Response {
    download(Format::Json, state, session, slug, ExportParams::default()).await
}

async fn download(
    format: Format,
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    ExportParams { profile }: ExportParams,
) -> Response {
    let result = async {
        if format == Format::Json {
            return state.engine.download_bundle(&session, &slug).await.map(stream_download);
        }
        let (ledger, incident, _) = state.engine.authorize_read(&session, &slug).await?;
        let exporter = session.me.as_ref().map_or_else(String::new, |me| me.name.name.clone());
        let head = state.engine.store.head(&ledger).await.map_err(engine::failed)?;
        let document = document(&incident, profile).ok_or(ApiError::Missing)?;
        let charts = if format.has_charts() {
            state.engine.render_document_charts(&ledger, &incident, &document).await
        } else {
            Charts::new()
        };
        render(format, &document, &exporter, &hex::encode(head.hash), &charts)
            .map(Body::from)
            .ok_or(ApiError::Missing)
    };
    match result.await {
        Ok(text) => {
            let name = format!("attachment; filename=\"{slug}.{}\"", format.extension());
            let headers = [
                (header::CONTENT_TYPE, format.media_type().to_owned()),
                (header::CONTENT_DISPOSITION, name),
                (header::CACHE_CONTROL, "private, no-store".to_owned()),
                (
                    header::CONTENT_SECURITY_POLICY,
                    "sandbox; default-src 'none'; style-src 'unsafe-inline'".to_owned(),
                ),
            ];
            (headers, text).into_response()
        }
        Err(error) => error_response(&error),
    }
}
