//! Downloads of the post-mortem, findings files, alerting rules and the incident bundle.

use super::AppState;
use super::evidence::{error_response, stream_download};
use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use ledger::id::{Slug, StreamKey};
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use ledger::model::refusal::{Refusal, RefusalKind};
use serde::{Deserialize, Deserializer, de};
use service_types::error::ApiError;
use service_types::playbooks::RunSelection;
use services::caller::Session;
use workflows::exports::{ExportFormat, ExportRequest, ExportedFile, require_internal};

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

    /// `None` for the bundle, which is not a document.
    pub(crate) fn for_document(self) -> Option<ExportFormat> {
        match self {
            Self::Md => Some(ExportFormat::Markdown),
            Self::Tar => Some(ExportFormat::Archive),
            Self::Html => Some(ExportFormat::Html),
            Self::Json => None,
        }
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

/// The query parameters of an export.
#[derive(Clone, Copy, Default, Deserialize)]
pub struct ExportParams {
    /// The audience. Defaults to the complete document.
    #[serde(default, alias = "audience")]
    profile: Profile,
    #[serde(default, deserialize_with = "parse_appendices")]
    appendices: Option<AppendixSet>,
    version: Option<u32>,
    upto: Option<u64>,
}

/// An array instead of a list, because the parameters are `Copy`.
type AppendixSet = [Option<Appendix>; Appendix::ALL.len()];

fn parse_appendices<'de, D: Deserializer<'de>>(input: D) -> Result<Option<AppendixSet>, D::Error> {
    let chosen = Appendix::parse_list(&String::deserialize(input)?).map_err(de::Error::custom)?;
    Ok(Some(Appendix::ALL.map(|appendix| chosen.contains(&appendix).then_some(appendix))))
}

impl ExportParams {
    /// Refuses to send everything to somebody who asked for one audience's or one version's part.
    fn require_whole(self, export: &str) -> Result<(), ApiError> {
        require_internal(self.profile, export)?;
        if self.version.is_none() {
            return Ok(());
        }
        let why = format!("{export} has no published versions");
        let hint = "Download that version as HTML or Markdown.";
        Err(Refusal::new(RefusalKind::Invalid, "could not export", why, hint).into())
    }

    fn to_request(self, format: ExportFormat) -> ExportRequest {
        let mut request = ExportRequest::new(self.profile, format);
        request.version = self.version;
        request.upto = self.upto;
        match self.appendices {
            Some(chosen) => request.with_appendices(chosen.into_iter().flatten().collect()),
            None => request,
        }
    }
}

pub(crate) async fn as_markdown(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Md, state, session, slug, params.0).await
}

/// The post-mortem as Markdown with its charts.
pub(crate) async fn as_archive(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Tar, state, session, slug, params.0).await
}

pub(crate) async fn as_html(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Html, state, session, slug, params.0).await
}

pub(crate) async fn as_bundle(
    state: State<AppState>,
    session: Extension<Session>,
    slug: Path<Slug>,
    params: Query<ExportParams>,
) -> Response {
    download(Format::Json, state, session, slug, params.0).await
}

async fn download(
    format: Format,
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    params: ExportParams,
) -> Response {
    let extension = format.extension();
    let media_type = format.media_type();
    let Some(document_format) = format.for_document() else {
        if let Err(error) = params.require_whole("the bundle") {
            return error_response(&error);
        }
        let body = state.engine.reports.download_bundle(&session, &slug).await.map(stream_download);
        return attach(&format!("{slug}.{extension}"), media_type, body);
    };
    let request = params.to_request(document_format);
    match state.engine.reports.export_post_mortem_file(&session, &slug, &request).await {
        Ok(file) => {
            let warning = file.warning.map(|warning| [(ExportedFile::WARNING_HEADER, warning)]);
            let name = format!("{}.{extension}", file.name);
            (warning, attach(&name, media_type, Ok(Body::from(file.content)))).into_response()
        }
        Err(error) => error_response(&error),
    }
}

pub(super) async fn findings(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path((slug, stream)): Path<(Slug, StreamKey)>,
    Query(params): Query<ExportParams>,
) -> Response {
    if let Err(error) = params.require_whole("a findings file") {
        return error_response(&error);
    }
    let body = state.engine.reports.export_findings(&session, &slug, &stream).await.map(Body::from);
    attach(&format!("{slug}-{stream}-findings.md"), Format::Md.media_type(), body)
}

pub(super) async fn alerting_rules(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
    Query(selection): Query<RunSelection>,
) -> Response {
    let body = state
        .engine
        .analyses
        .export_alerting_rules(&session, &slug, selection)
        .await
        .map(Body::from);
    attach("inquest-rules.yml", "application/yaml", body)
}

fn attach(file_name: &str, media_type: &str, body: Result<Body, ApiError>) -> Response {
    let disposition = format!("attachment; filename=\"{file_name}\"");
    let policy = "sandbox; default-src 'none'; img-src data:; style-src 'unsafe-inline'";
    let headers = [
        (header::CONTENT_TYPE, media_type),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
        (header::CACHE_CONTROL, "private, no-store"),
        (header::CONTENT_SECURITY_POLICY, policy),
    ];
    match body {
        Ok(body) => (headers, body).into_response(),
        Err(error) => error_response(&error),
    }
}
