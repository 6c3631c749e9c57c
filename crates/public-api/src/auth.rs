//! Bearer authentication and rate limits. Cookies are ignored, which rules out CSRF.

use crate::client::Client;
use crate::problem::{Problem, ProblemCode};
use crate::rate_limit::count_request;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use core_services::access::Access;
use core_services::members::seats::Bearer;
use engine::Engine;
use service_types::error::ApiError;
use sources::config::AutomationConfig;
use std::num::NonZeroU32;
use std::sync::Arc;
use tokio::sync::watch;

/// The only route that accepts an alert token.
const WEBHOOK_PATH: &str = "/api/v1/webhooks/alertmanager";

pub(crate) struct Authenticator {
    engine: Arc<Engine>,
    requests_per_minute: NonZeroU32,
    runs_first_pass: bool,
    stopped: watch::Receiver<bool>,
}

impl Authenticator {
    pub fn new(
        engine: Engine,
        config: &AutomationConfig,
        stopped: watch::Receiver<bool>,
    ) -> Arc<Self> {
        let AutomationConfig { requests_per_minute, runs_first_pass, .. } = *config;
        Arc::new(Self { engine: Arc::new(engine), requests_per_minute, runs_first_pass, stopped })
    }

    async fn identify(&self, secret: String) -> Result<Client, ApiError> {
        let bearer = self.engine.members.authenticate_bearer(&secret).await?;
        Ok(Client::new(
            self.engine.clone(),
            bearer,
            secret,
            self.runs_first_pass,
            self.stopped.clone(),
        ))
    }

    /// Serves a notification that has an alert token, and notes the outcome for the token's owner.
    async fn deliver_alerts(
        &self,
        secret: String,
        request: Request,
        next: Next,
    ) -> Result<Response, Problem> {
        let sender = self.engine.members.authenticate_alert_token(&secret).await?;
        let id = sender.caller.token.id.clone();
        let runs_first_pass = self.runs_first_pass || sender.runs_first_pass;
        let bearer = Bearer::Token(sender.caller);
        let client =
            Client::new(self.engine.clone(), bearer, secret, runs_first_pass, self.stopped.clone());
        let response = self.serve(client, request, next).await.into_response();
        self.engine.members.note_alert_token_use(&id, response.status().as_u16()).await;
        Ok(response)
    }

    async fn serve(
        &self,
        client: Client,
        mut request: Request,
        next: Next,
    ) -> Result<Response, Problem> {
        self.check_rate(&client).await?;
        request.extensions_mut().insert(client);
        let mut response = next.run(request).await;
        response
            .headers_mut()
            .insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-store"));
        Ok(response)
    }

    async fn check_rate(&self, client: &Client) -> Result<(), Problem> {
        let counted = count_request(&self.engine, client.id(), self.requests_per_minute).await;
        counted.map_err(|wait| {
            let secs = wait.as_secs() + 1;
            let hint = format!("Retry in {secs} s.");
            Problem::new(ProblemCode::RateLimited, "this token sent too many requests", hint)
                .retry_after(secs)
        })
    }
}

/// Attaches the [`Client`] to the request.
pub(crate) async fn authenticate(
    State(authenticator): State<Arc<Authenticator>>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let secret = find_bearer_token(request.headers()).ok_or(ApiError::SignIn)?.to_owned();
    let is_notification = request.method() == Method::POST && request.uri().path() == WEBHOOK_PATH;
    if is_notification && Access::is_alert_token(&secret) {
        return authenticator.deliver_alerts(secret, request, next).await;
    }
    let client = authenticator.identify(secret).await?;
    authenticator.serve(client, request, next).await
}

fn find_bearer_token(headers: &HeaderMap) -> Option<&str> {
    let (scheme, token) = headers.get(header::AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}
