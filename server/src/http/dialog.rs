//! Closes a server-rendered dialog, or a form on the post-mortem, after its form succeeds.

use axum::extract::Request;
use axum::http::HeaderValue;
use axum::http::header::LOCATION;
use axum::middleware::Next;
use axum::response::Response;

/// Without JavaScript, a form redirects to the URL it came from, which would reopen its dialog.
pub(super) async fn close_on_success(request: Request, next: Next) -> Response {
    let is_function = request.uri().path().starts_with("/rpc/");
    let mut response = next.run(request).await;
    if let Some(location) = response.headers_mut().get_mut(LOCATION).filter(|_| is_function)
        && let Some(page) = remove_dialog(location)
    {
        *location = page;
    }
    response
}

fn remove_dialog(location: &HeaderValue) -> Option<HeaderValue> {
    let url = location.to_str().ok()?;
    let on_sheet = url.split_once("?edit=").or_else(|| url.split_once("&edit="));
    let on_sheet = on_sheet.filter(|(page, _)| page.contains("/post-mortem"));
    let (page, params) = url.split_once("?dialog=").or(on_sheet)?;
    // Leptos appends a refusal to the URL, and the dialog displays it.
    if params.contains("&__err=") { None } else { page.parse().ok() }
}
