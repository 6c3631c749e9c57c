//! Swagger UI, served from the embedded assets.

use axum::extract::State;
use axum::http::header;
use axum::response::{Html, IntoResponse};

const POLICY: &str = "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'";

pub(super) async fn show(State(build): State<String>) -> impl IntoResponse {
    let page = format!(include_str!("viewer.html"), build = build);
    ([(header::CONTENT_SECURITY_POLICY, POLICY)], Html(page))
}
