//! Session and CSRF middleware.

use super::{
    AppState,
    evidence::{error_response, status_of},
};
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Redirect, Response};
use core_services::access::Access;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use services::caller::Session;
use services::cookies::{SESSION_COOKIE, ZONE_COOKIE, find_cookie};

/// A path in a query string stays readable.
const ESCAPED_IN_QUERY: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'/').remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// Attaches the session, redirects anonymous visitors to sign in, and rejects cross-site writes.
pub(crate) async fn guard(
    State(state): State<AppState>,
    mut request: Request<Body>,
    next: Next,
) -> Response {
    if let Some(Err(error)) = bearer_token(request.headers()).map(Access::reject_alert_token) {
        return error_response(&error);
    }
    let writes = !matches!(*request.method(), Method::GET | Method::HEAD);
    // A browser sends cookies along for other sites' pages, but never their bearer tokens.
    if writes
        && bearer_token(request.headers()).is_none()
        && !same_origin(request.headers(), &state.engine.public_url)
    {
        return (StatusCode::FORBIDDEN, "This request came from another site. Behind a proxy, set `public_url` to the URL you opened.\n")
            .into_response();
    }
    let session = match state.engine.access.authenticate(session_token(request.headers())).await {
        Ok(session) => Session {
            zone: find_cookie(request.headers(), ZONE_COOKIE).map(str::to_owned),
            ..session
        },
        Err(error) if request.uri().path().starts_with("/rpc/") => {
            return (status_of(&error), axum::Json(error)).into_response();
        }
        Err(error) => return error_response(&error),
    };
    let path = request.uri().path();
    // Without guests, an invite link is of use only after signing in.
    let needs_account = path.starts_with("/join/") && !state.engine.auth.allows_passwords();
    if session.me.is_none() && !writes && (is_page(path) || needs_account) {
        let next = request.uri().path_and_query().map_or("/", |target| target.as_str());
        return Redirect::to(&format!("/sign-in?next={}", encode(next))).into_response();
    }
    request.extensions_mut().insert(session);
    let mut response = next.run(request).await;
    // Responses are user-specific, so proxies must not cache them.
    response
        .headers_mut()
        .entry(header::CACHE_CONTROL)
        .or_insert(header::HeaderValue::from_static("private, no-store"));
    response
}

/// Whether a path is a page that requires sign-in. Data routes return 401 instead of redirecting.
fn is_page(path: &str) -> bool {
    let open = path.starts_with("/sign-in")
        || path.starts_with("/join/")
        || path.starts_with("/setup/")
        || path.starts_with("/rpc/");
    let data = matches!(
        path.split('/').collect::<Vec<_>>().as_slice(),
        ["", "i", _, "state" | "live" | "log"]
    ) || path.ends_with("/raw")
        || path.ends_with("/chart.json")
        || path.ends_with("/chart.svg")
        || path.contains("/help/");
    !open && !data
}

pub(super) fn session_token(headers: &HeaderMap) -> Option<&str> {
    find_cookie(headers, SESSION_COOKIE)
}

pub(super) fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    headers.get(header::AUTHORIZATION)?.to_str().ok()?.strip_prefix("Bearer ").map(str::trim)
}

/// Browsers omit `Sec-Fetch-Site` on plain HTTP, which leaves `Origin`. A proxy may rewrite `Host`,
/// so the public URL counts too.
fn same_origin(headers: &HeaderMap, public_url: &str) -> bool {
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());
    match (text("sec-fetch-site"), text("origin"), text("host")) {
        (Some(site), _, _) => matches!(site, "same-origin" | "none"),
        (None, Some(origin), _) if origin == public_url => true,
        (None, Some(origin), Some(host)) => {
            origin.split_once("://").is_some_and(|(_, rest)| rest == host)
        }
        // Not a browser, so the cookie was sent deliberately.
        (None, None, _) => true,
        (None, Some(_), None) => false,
    }
}

pub(super) fn encode(path: &str) -> String {
    utf8_percent_encode(path, ESCAPED_IN_QUERY).to_string()
}
