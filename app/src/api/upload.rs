//! Upload tokens: with one, a machine without a browser adds files to one stream.

#[cfg(feature = "ssr")]
use super::door::door;
use api::error::ApiError;
use api::records::UploadToken;
use ledger::id::{Slug, StreamKey};
use leptos::prelude::*;

/// Makes an upload token for a stream, good for so many hours; two unless said.
#[server(name = MakeUploadToken, prefix = "/rpc", endpoint = "upload-token")]
pub async fn upload_token(slug: Slug, stream: StreamKey, #[server(default)] hours: Option<u32>) -> Result<UploadToken, ApiError> {
    let (backend, session) = door().await?;
    backend.upload_token(&session, &slug, &stream, hours.unwrap_or(2)).await
}

/// Revokes all upload tokens of a stream; answers how many were still good.
#[server(name = EndUploadTokens, prefix = "/rpc", endpoint = "end-upload-tokens")]
pub async fn end_upload_tokens(slug: Slug, stream: StreamKey) -> Result<u64, ApiError> {
    let (backend, session) = door().await?;
    backend.end_upload_tokens(&session, &slug, &stream).await
}
