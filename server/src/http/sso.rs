//! The routes of single sign-on.
//!
//! A sign-in in progress is kept in a cookie that is named after its `state`. Only the browser that
//! started it can finish it, on any server, and several tabs can sign in at once.

use super::evidence::error_response;
use super::guard::{encode, session_token};
use crate::oidc::{Proof, Provider};
use axum::Extension;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, HeaderName, header};
use axum::response::{AppendHeaders, IntoResponse, Redirect, Response};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use cookie::time::Duration;
use cookie::{Cookie, CookieBuilder};
use core_services::audit::Entry;
use core_services::auth::SsoRefusal;
use engine::Engine;
use ledger::id::ActorId;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::sign_in::{SSO_PATH, SsoFailure, to_local_path};
use services::AccountService;
use services::backend::find_user_agent;
use services::cookies::{SESSION_COOKIE, find_cookie, format_cookie};
use std::sync::Arc;

const ATTEMPT_COOKIE_PREFIX: &str = "inquest-sso-";
/// Set from the refusal of an account until a sign-in succeeds. Without a new prompt, the provider
/// would send the same account again.
const REFUSED_COOKIE: &str = "inquest-refused";
const ACCOUNT_REFUSALS: [SsoFailure; 4] =
    [SsoFailure::DENIED, SsoFailure::GROUPS_OMITTED, SsoFailure::NOT_ALLOWED, SsoFailure::DISABLED];
const ATTEMPT_LIFETIME: Duration = Duration::minutes(15);
/// Keeps the response's headers within the 4 KiB that nginx accepts by default.
const MAX_NEXT_BYTES: usize = 1500;

/// `None` if single sign-on is not configured.
pub(crate) type SharedProvider = Option<Arc<Provider>>;

type SetCookie = AppendHeaders<[(HeaderName, String); 1]>;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct StartParams {
    /// The page to return to.
    next: String,
    /// The ID of the current session, to link its account.
    link: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct CallbackParams {
    state: String,
    code: Option<String>,
    error: String,
    error_description: String,
}

/// The cookie's content. The browser can alter it, so `params` are validated where they are used.
#[derive(Serialize, Deserialize)]
struct Attempt {
    params: StartParams,
    proof: Proof,
}

impl Attempt {
    fn encode(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(serde_json::json!(self).to_string())
    }

    fn decode(cookie: &str) -> Option<Self> {
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(cookie).ok()?).ok()
    }
}

/// Redirects to the provider.
pub(super) async fn start(
    State(engine): State<Engine>,
    Extension(provider): Extension<SharedProvider>,
    Query(params): Query<StartParams>,
    headers: HeaderMap,
) -> Response {
    let Some(provider) = provider else { return error_response(&ApiError::Missing) };
    let params = StartParams { next: shorten(&params.next).to_owned(), ..params };
    let begun = async {
        let link_to = find_account_to_link(&engine, &params, &headers).await?;
        // On a shared computer, somebody else may still be signed in at the provider.
        let force_login = link_to.is_some() || find_cookie(&headers, REFUSED_COOKIE).is_some();
        Ok::<_, SsoRefusal>(provider.begin(force_login).await?)
    };
    let (url, state, proof) = match begun.await {
        Ok(begun) => begun,
        Err(refusal) => return refuse(&engine, refusal, &params.next).await,
    };
    let name = format!("{ATTEMPT_COOKIE_PREFIX}{}", state.secret());
    let cookie =
        Cookie::build((name, Attempt { params, proof }.encode())).max_age(ATTEMPT_LIFETIME);
    (set_cookie(&engine, cookie, SSO_PATH), Redirect::to(url.as_str())).into_response()
}

/// Receives the provider's response and opens a session.
pub(super) async fn callback(
    State(engine): State<Engine>,
    Extension(provider): Extension<SharedProvider>,
    Query(params): Query<CallbackParams>,
    headers: HeaderMap,
) -> Response {
    let Some(provider) = provider else { return error_response(&ApiError::Missing) };
    let name = format!("{ATTEMPT_COOKIE_PREFIX}{}", params.state);
    let Some(attempt) = find_cookie(&headers, &name).and_then(Attempt::decode) else {
        return refuse(&engine, SsoFailure::EXPIRED.into(), "/").await;
    };
    let next = to_local_path(&attempt.params.next).to_owned();
    let response = match open_session(&engine, &provider, params, attempt, &headers).await {
        Ok(token) => {
            let forget = set_cookie(&engine, Cookie::build(REFUSED_COOKIE).removal(), SSO_PATH);
            (set_session_cookie(&engine, &token), forget, Redirect::to(&next)).into_response()
        }
        Err(refusal) => refuse(&engine, refusal, &next).await,
    };
    (set_cookie(&engine, Cookie::build(name).removal(), SSO_PATH), response).into_response()
}

async fn open_session(
    engine: &Engine,
    provider: &Provider,
    params: CallbackParams,
    attempt: Attempt,
    headers: &HeaderMap,
) -> Result<String, SsoRefusal> {
    let code = read_code(params)?;
    let link_to = find_account_to_link(engine, &attempt.params, headers).await?;
    let user = provider.finish(code, attempt.proof).await?;
    let token = engine.accounts.sign_in_with_provider(&user, link_to).await?;
    engine.accounts.label_session(&token, find_user_agent(headers)).await;
    Ok(token)
}

fn read_code(params: CallbackParams) -> Result<String, SsoFailure> {
    let CallbackParams { code, error, error_description, .. } = params;
    code.ok_or_else(|| {
        let cause = format!("{error:.100}: {error_description:.500}");
        tracing::warn!(?cause, "the identity provider refused a sign-in");
        match error.as_str() {
            "access_denied" | "consent_required" => SsoFailure::DENIED,
            "server_error" | "temporarily_unavailable" => SsoFailure::UNAVAILABLE,
            _ => SsoFailure::INCOMPLETE,
        }
    })
}

async fn find_account_to_link(
    engine: &Engine,
    params: &StartParams,
    headers: &HeaderMap,
) -> Result<Option<ActorId>, SsoRefusal> {
    let Some(id) = &params.link else { return Ok(None) };
    let cookie = session_token(headers).unwrap_or_default();
    engine.auth.authorize_linking(cookie, id, engine.clock.now()).await.map(Some)
}

/// Drops the query string of a long path, or else the whole path.
fn shorten(next: &str) -> &str {
    let path = next.split_once('?').map_or(next, |(path, _)| path);
    [next, path].into_iter().find(|text| text.len() <= MAX_NEXT_BYTES).unwrap_or("/")
}

async fn refuse(engine: &Engine, refusal: SsoRefusal, next: &str) -> Response {
    let SsoRefusal { failure, account } = refusal;
    engine.audit.record(Entry::failed_sign_in(account, failure.reason)).await;
    let remember = ACCOUNT_REFUSALS.contains(&failure);
    let cookie =
        remember.then(|| set_cookie(engine, Cookie::build((REFUSED_COOKIE, "1")), SSO_PATH));
    let page = format!("/sign-in?error={}&next={}", failure.code, encode(next));
    (cookie, Redirect::to(&page)).into_response()
}

pub(super) fn set_session_cookie(engine: &Engine, token: &str) -> SetCookie {
    set_cookie(engine, Cookie::build((SESSION_COOKIE, token)), "/")
}

fn set_cookie(engine: &Engine, cookie: CookieBuilder<'_>, path: &'static str) -> SetCookie {
    let value = format_cookie(cookie.path(path), engine.accounts.uses_https());
    AppendHeaders([(header::SET_COOKIE, value)])
}
