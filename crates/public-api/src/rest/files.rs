//! Uploads, downloads and exports: the routes whose bodies are not JSON objects.

use super::extract::{Path, Query};
use crate::client::Client;
use crate::context::Receipt;
use crate::operation::Access;
use crate::problem::Problem;
use axum::body::Body;
use axum::http::{Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use core_services::files::upload::NewUpload;
use futures::{StreamExt, TryStreamExt};
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::event::{Profile, TimelineEntryKind};
use ledger::model::publication::Appendix;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};
use workflows::exports::{ExportFormat, ExportRequest, ExportedFile, require_internal};

const MARKDOWN: &str = "text/markdown; charset=utf-8";
const BINARY: &str = "application/octet-stream";

pub(super) fn routes() -> Router {
    Router::new()
        .route("/streams/{stream}/files", post(upload_file))
        .route("/evidence/{id}/raw", get(download_evidence))
        .route("/exports/post-mortem", get(export_post_mortem))
        .route("/exports/note", get(export_note))
        .route("/exports/findings/{stream}", get(export_findings))
        .route("/exports/bundle", get(export_bundle))
}

pub(super) fn is_upload(uri: &Uri) -> bool {
    uri.path().ends_with("/files")
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct UploadParams {
    /// The file name.
    name: String,
    title: Option<String>,
    /// When the content was captured, if earlier than now.
    captured_at: Option<String>,
    /// Also import the file's timestamped entries into the timeline.
    #[param(inline)]
    timeline: Option<ImportKind>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum ImportKind {
    Changes,
    Alerts,
    Moments,
}

/// Upload a file as evidence
#[utoipa::path(
    post,
    path = "/api/v1/incidents/{incident}/streams/{stream}/files",
    tag = "Evidence",
    params(("incident" = String, Path), ("stream" = String, Path), UploadParams),
    request_body(content = String, content_type = "application/octet-stream"),
    responses((status = 200, description = "Stored", body = Receipt))
)]
pub(super) async fn upload_file(
    Extension(client): Extension<Client>,
    Extension(command_id): Extension<CommandId>,
    Path((slug, stream)): Path<(Slug, StreamKey)>,
    Query(params): Query<UploadParams>,
    body: Body,
) -> Result<Json<Receipt>, Problem> {
    let mut client = client.enter(&slug).await?;
    if client.needs_to_join() {
        Access::Contribute.check(&client)?;
        client.join_without_stream(&slug).await?;
    }
    let upload = NewUpload {
        command_id,
        stream,
        name: params.name,
        title: params.title.unwrap_or_default(),
        media_type: BINARY.to_owned(),
        is_image: false,
        taken_at: params.captured_at.unwrap_or_default(),
        import_as: params.timeline.map(|kind| match kind {
            ImportKind::Changes => TimelineEntryKind::Change,
            ImportKind::Alerts => TimelineEntryKind::Alert,
            ImportKind::Moments => TimelineEntryKind::Moment,
        }),
        zone: String::new(),
    };
    let chunks =
        body.into_data_stream().map_ok(Vec::<u8>::from).map_err(std::io::Error::other).boxed();
    let receipt =
        client.engine().files.upload(client.session(), None, &slug, upload, chunks).await?;
    let warnings: Vec<_> = receipt.import_summary.into_iter().collect();
    Ok(Json(Receipt { id: Some(receipt.evidence.to_string()), warnings }))
}

/// Download a raw response or file
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{incident}/evidence/{id}/raw",
    tag = "Evidence",
    params(("incident" = String, Path), ("id" = String, Path, example = "E-1")),
    responses((status = 200, description = "The bytes", content_type = "application/octet-stream"))
)]
pub(super) async fn download_evidence(
    Extension(client): Extension<Client>,
    Path((slug, id)): Path<(Slug, EvidenceId)>,
) -> Result<Response, Problem> {
    let client = client.enter(&slug).await?;
    let (_, chunks) = client.engine().reports.download_raw(client.session(), &slug, id).await?;
    Ok(respond(BINARY, Body::from_stream(chunks)))
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct ExportParams {
    #[serde(default)]
    #[param(inline)]
    audience: Audience,
    #[serde(default)]
    #[param(inline)]
    format: Format,
    /// Appendices of the internal version, separated by commas: `timeline`, `hypotheses`, `findings`,
    /// `actions`, `note`, `evidence`, `uncited-evidence`, `open-points`. An empty value selects none.
    appendices: Option<String>,
}

#[derive(Default, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Audience {
    #[default]
    Internal,
    Management,
    Customer,
}

impl From<Audience> for Profile {
    fn from(audience: Audience) -> Self {
        match audience {
            Audience::Internal => Self::Internal,
            Audience::Management => Self::Management,
            Audience::Customer => Self::Customer,
        }
    }
}

/// The query of an export that leaves nothing out, and so must not ignore a request for an audience.
#[derive(Deserialize)]
pub(super) struct InternalParams {
    /// The command line and the pages call it `profile`.
    #[serde(default, alias = "profile")]
    audience: Audience,
}

#[derive(Default, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Format {
    #[default]
    Markdown,
    Html,
    Tar,
}

/// Export the post-mortem
///
/// By default, the internal version has the appendices of findings, evidence and open points, and
/// its Markdown ends with all cited lines. The customer version has only the text that a person has accepted on the Post-mortem page.
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{incident}/exports/post-mortem",
    tag = "Exports",
    params(("incident" = String, Path), ExportParams),
    responses((
        status = 200,
        description = "The document; `tar` holds the Markdown and its charts",
        content(("text/markdown"), ("text/html"), ("application/x-tar")),
        headers((
            "Inquest-Warning" = String,
            description = "Present if no text for customers has been accepted"
        ))
    ))
)]
pub(super) async fn export_post_mortem(
    Extension(client): Extension<Client>,
    Path(slug): Path<Slug>,
    Query(params): Query<ExportParams>,
) -> Result<Response, Problem> {
    let client = client.enter(&slug).await?;
    let (format, media_type) = match params.format {
        Format::Markdown => (ExportFormat::Markdown, MARKDOWN),
        Format::Html => (ExportFormat::Html, "text/html; charset=utf-8"),
        Format::Tar => (ExportFormat::Archive, "application/x-tar"),
    };
    let request = ExportRequest::new(params.audience.into(), format);
    let request = match &params.appendices {
        Some(list) => {
            request.with_appendices(Appendix::parse_list(list).map_err(Problem::invalid)?)
        }
        None => request.with_cited_lines(),
    };
    let file =
        client.engine().reports.export_post_mortem_file(client.session(), &slug, &request).await?;
    let warning = file.warning.map(|warning| [(ExportedFile::WARNING_HEADER, warning)]);
    Ok((warning, respond(media_type, file.content)).into_response())
}

/// Export the running note
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{incident}/exports/note",
    tag = "Exports",
    params(("incident" = String, Path)),
    responses((status = 200, description = "The note", content_type = "text/markdown"))
)]
pub(super) async fn export_note(
    Extension(client): Extension<Client>,
    Path(slug): Path<Slug>,
    Query(params): Query<InternalParams>,
) -> Result<Response, Problem> {
    require_internal(params.audience.into(), "the note")?;
    let client = client.enter(&slug).await?;
    Ok(respond(MARKDOWN, client.engine().reports.export_note(client.session(), &slug).await?))
}

/// Export a stream's findings file
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{incident}/exports/findings/{stream}",
    tag = "Exports",
    params(("incident" = String, Path), ("stream" = String, Path)),
    responses((status = 200, description = "The findings", content_type = "text/markdown"))
)]
pub(super) async fn export_findings(
    Extension(client): Extension<Client>,
    Path((slug, stream)): Path<(Slug, StreamKey)>,
    Query(params): Query<InternalParams>,
) -> Result<Response, Problem> {
    require_internal(params.audience.into(), "a findings file")?;
    let client = client.enter(&slug).await?;
    Ok(respond(
        MARKDOWN,
        client.engine().reports.export_findings(client.session(), &slug, &stream).await?,
    ))
}

/// Export all events and evidence, without account names
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{incident}/exports/bundle",
    tag = "Exports",
    params(("incident" = String, Path)),
    responses((status = 200, description = "The bundle", content_type = "application/json"))
)]
pub(super) async fn export_bundle(
    Extension(client): Extension<Client>,
    Path(slug): Path<Slug>,
    Query(params): Query<InternalParams>,
) -> Result<Response, Problem> {
    require_internal(params.audience.into(), "the bundle")?;
    let client = client.enter(&slug).await?;
    let chunks = client.engine().reports.download_bundle(client.session(), &slug).await?;
    Ok(respond("application/json", Body::from_stream(chunks)))
}

fn respond(media_type: &'static str, body: impl Into<Body>) -> Response {
    ([(header::CONTENT_TYPE, media_type)], body.into()).into_response()
}
