//! Tells MCP clients that Inquest is no OAuth server.
//!
//! After a 401 they look for metadata under `/.well-known/`, then try the default endpoints.

use axum::Json;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use serde_json::json;

/// Answers in the format of an OAuth error, whose description clients show to the user.
pub(super) async fn not_supported() -> impl IntoResponse {
    let description = "Inquest does not support OAuth. Send an API token in the Authorization \
        header. If you did, the token is wrong, expired or revoked: create a new one.";
    let error = json!({ "error": "invalid_request", "error_description": description });
    (StatusCode::NOT_FOUND, Json(error))
}
