//! Maps the `Idempotency-Key` header to a command ID. The ledger stores that ID with the write, so
//! a retry is safe even after a restart.

use super::files::is_upload;
use crate::client::Client;
use crate::problem::{Problem, ProblemCode};
use axum::Extension;
use axum::body::{Body, Bytes};
use axum::extract::{FromRequest, Request};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;
use ledger::id::CommandId;
use sha2::{Digest, Sha256};
use std::time::Duration;
use store::coordination::{Retention, ServerId};

pub(super) const HEADER: &str = "Idempotency-Key";
/// How long a key's command is remembered, to detect a key reused for a different request.
const RETENTION: Retention = Retention::Expiring(Duration::from_secs(3_600));

pub(super) async fn assign_command_id(
    Extension(client): Extension<Client>,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let key = request
        .headers()
        .get(HEADER)
        .filter(|key| !key.is_empty() && request.method() == Method::POST);
    let Some(key) = key.map(|key| digest(&[client.id().as_bytes(), key.as_bytes()])) else {
        request.extensions_mut().insert(core_services::requests::ids::command());
        return Ok(next.run(request).await);
    };
    let (mut request, body) = copy_body(request).await?;
    let command_id =
        CommandId(digest(&[key.as_bytes(), request.uri().to_string().as_bytes(), &body]));
    let (shared, key) = (&client.engine().coordination, format!("idempotency/{key}"));
    let first: Option<CommandId> = shared.get(&key).await.map_err(core_services::failed)?;
    if first.is_some_and(|first| first != command_id) {
        let detail = "this idempotency key was used for a different request";
        return Err(Problem::new(ProblemCode::InvalidInput, detail, "Use a new key."));
    }
    request.extensions_mut().insert(command_id.clone());
    let response = next.run(request).await;
    if response.status().is_success() {
        let remember =
            |first: &mut Option<CommandId>, _: &[ServerId]| *first = Some(command_id.clone());
        if let Err(error) = shared.update(&key, RETENTION, remember).await {
            tracing::warn!(%error, "could not remember an idempotency key");
        }
    }
    Ok(response)
}

/// An upload streams to disk, so the engine compares its body with the stored file instead.
async fn copy_body(request: Request) -> Result<(Request, Bytes), Problem> {
    if is_upload(request.uri()) {
        return Ok((request, Bytes::new()));
    }
    let (parts, body) = request.into_parts();
    let bytes = Bytes::from_request(Request::from_parts(parts.clone(), body), &()).await?;
    Ok((Request::from_parts(parts, Body::from(bytes.clone())), bytes))
}

/// Returns 32 hex digits.
pub(super) fn digest(parts: &[&[u8]]) -> String {
    let hasher =
        parts.iter().fold(Sha256::new(), |hasher, part| hasher.chain_update(Sha256::digest(part)));
    format!("{:.32}", hex::encode(hasher.finalize()))
}
