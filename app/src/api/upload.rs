//! Upload tokens, which let a script add files to one stream.

#[cfg(feature = "ssr")]
use super::request::request_context;
use ledger::id::{Slug, StreamKey};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::UploadToken;

/// Creates a token that is valid for `hours` (default 2).
#[server(name = MakeUploadToken, prefix = "/rpc", endpoint = "upload-token")]
pub async fn upload_token(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] hours: Option<u32>,
) -> Result<UploadToken, ApiError> {
    let (backend, session) = request_context().await?;
    backend.files.create_upload_token(&session, &slug, &stream, hours.unwrap_or(2)).await
}

/// Revokes all upload tokens of a stream and returns how many were still valid.
#[server(name = EndUploadTokens, prefix = "/rpc", endpoint = "end-upload-tokens")]
pub async fn end_upload_tokens(slug: Slug, stream: StreamKey) -> Result<u64, ApiError> {
    let (backend, session) = request_context().await?;
    backend.files.revoke_upload_tokens(&session, &slug, &stream).await
}
