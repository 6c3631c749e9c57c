//! Serves the embedded web assets. Their URLs contain the build ID, so they can be cached forever.

use app::routes::Parts;
use assets::{EmbeddedFile, Site};
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use engine::Engine;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A digest of the names and contents of all assets, as 16 hex digits.
pub(crate) fn build_id() -> String {
    let mut names: Vec<_> = Site::iter().collect();
    names.sort();
    let mut digest = Sha256::new();
    for name in names {
        digest.update(name.as_bytes());
        if let Some(file) = Site::get(&format!("{name}.br")) {
            digest.update(file.metadata.sha256_hash());
        }
    }
    format!("{:.16}", hex::encode(digest.finalize()))
}

/// The URLs of the lazily loaded wasm modules. Empty in a build without web assets.
pub fn parts(package: &str) -> Parts {
    let list = Site::get("parts.json")
        .and_then(|file| serde_json::from_slice::<BTreeMap<String, Vec<String>>>(&file.data).ok());
    let to_url = |file: String| format!("/{package}/{file}.wasm");
    let parts = list
        .unwrap_or_default()
        .into_iter()
        .map(|(part, files)| (part, files.into_iter().map(to_url).collect()));
    Parts(Arc::new(parts.collect()))
}

/// Serves an asset even for another build's URL, because the page detects upgrades itself. Split
/// wasm modules are the exception: they would corrupt the memory of another build's main module.
pub(crate) async fn asset(
    State(engine): State<Engine>,
    Path((build, file)): Path<(String, String)>,
    headers: HeaderMap,
) -> Response {
    if build != engine.build && (file.starts_with("split_") || file.starts_with("chunk_")) {
        return (
            StatusCode::NOT_FOUND,
            "This part belongs to another build. Load the page again.\n",
        )
            .into_response();
    }
    let accepts = headers
        .get(header::ACCEPT_ENCODING)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default();
    let is_accepted = |coding: &str| {
        accepts
            .split(',')
            .any(|one| one.split(';').next().is_some_and(|name| name.trim() == coding))
    };
    let (coding, name) = if is_accepted("br") {
        (Some("br"), format!("{file}.br"))
    } else if is_accepted("gzip") {
        (Some("gzip"), format!("{file}.gz"))
    } else {
        (None, file.clone())
    };
    match tokio::task::spawn_blocking(move || Site::get(&name)).await {
        Ok(Some(found)) => serve(&file, found, coding),
        _ => (StatusCode::NOT_FOUND, "There is no such file in this build.\n").into_response(),
    }
}

fn serve(name: &str, file: EmbeddedFile, coding: Option<&'static str>) -> Response {
    let media_type = mime_guess::from_path(name).first_raw().unwrap_or("application/octet-stream");
    let mut response = (
        [
            (header::CONTENT_TYPE, media_type),
            (header::CACHE_CONTROL, "public, max-age=31536000, immutable"),
            (header::VARY, "accept-encoding"),
        ],
        file.data.into_owned(),
    )
        .into_response();
    if let Some(coding) = coding {
        response
            .headers_mut()
            .insert(header::CONTENT_ENCODING, header::HeaderValue::from_static(coding));
    }
    response
}
