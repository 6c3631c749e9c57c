//! Bearer authentication and rate limits. Cookies are ignored, which rules out CSRF.

use crate::problem::{Problem, ProblemCode};
use crate::rate_limit::count_request;
use api::error::ApiError;
use api::records::{AgentRole, TokenScope};
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, header};
use axum::middleware::Next;
use axum::response::Response;
use engine::{Caller, Engine};
use sources::config::AutomationConfig;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

pub(crate) struct Authenticator {
    engine: Engine,
    requests_per_minute: NonZeroU32,
    runs_first_pass: bool,
    stopped: watch::Receiver<bool>,
}

/// The sender of an authenticated request.
#[derive(Clone)]
pub(crate) struct Client {
    pub caller: Caller,
    /// Whether its alerts start a first pass.
    pub runs_first_pass: bool,
    secret: String,
    stopped: watch::Receiver<bool>,
}

impl Authenticator {
    pub fn new(
        engine: Engine,
        config: &AutomationConfig,
        stopped: watch::Receiver<bool>,
    ) -> Arc<Self> {
        let AutomationConfig { requests_per_minute, runs_first_pass, .. } = *config;
        Arc::new(Self { engine, requests_per_minute, runs_first_pass, stopped })
    }

    async fn check_rate(&self, caller: &Caller) -> Result<(), Problem> {
        let counted = count_request(&self.engine, &caller.token.id, self.requests_per_minute).await;
        counted.map_err(|wait| {
            let secs = wait.as_secs() + 1;
            let hint = format!("Retry in {secs} s.");
            Problem::new(ProblemCode::RateLimited, "this token sent too many requests", hint)
                .retry_after(secs)
        })
    }
}

impl Client {
    /// `None` for a personal token.
    pub fn agent_role(&self) -> Option<&AgentRole> {
        match &self.caller.token.scope {
            TokenScope::Agent { role, .. } => Some(role),
            TokenScope::Personal => None,
        }
    }

    /// Fails if the token has expired or been revoked since the request arrived.
    pub async fn reauthenticate(&self) -> Result<(), ApiError> {
        self.caller.engine.authenticate_token(&self.secret).await.map(drop)
    }

    /// Completes after `duration`, or earlier at shutdown.
    pub async fn sleep(&self, duration: Duration) {
        let mut stopped = self.stopped.clone();
        let _ = tokio::time::timeout(duration, stopped.wait_for(|stopped| *stopped)).await;
    }
}

/// Attaches the [`Client`] to the request.
pub(crate) async fn authenticate(
    State(authenticator): State<Arc<Authenticator>>,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let secret = find_bearer_token(request.headers()).ok_or(ApiError::SignIn)?.to_owned();
    let caller = authenticator.engine.authenticate_token(&secret).await?;
    authenticator.check_rate(&caller).await?;
    request.extensions_mut().insert(Client {
        caller,
        runs_first_pass: authenticator.runs_first_pass,
        secret,
        stopped: authenticator.stopped.clone(),
    });
    let mut response = next.run(request).await;
    response
        .headers_mut()
        .insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-store"));
    Ok(response)
}

fn find_bearer_token(headers: &HeaderMap) -> Option<&str> {
    let (scheme, token) = headers.get(header::AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}
