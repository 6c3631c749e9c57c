//! The REST calls of `inquest agents`, made with the user's personal token.

use super::Connection;
use super::output::neutralize;
use crate::cli::error::CliError;
use backon::Retryable;
use reqwest::header::CONTENT_TYPE;
use reqwest::redirect::Policy;
use reqwest::{RequestBuilder, StatusCode, Url};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::error::Error;
use std::time::Duration;

/// Every call is small, and the user may be waiting after Ctrl+C.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Together, long enough for the server to restart.
const RETRY_DELAYS: [Duration; 3] =
    [Duration::from_millis(500), Duration::from_secs(2), Duration::from_secs(5)];
const TOKEN_HINT: &str = "Create a personal token on your account page, and set INQUEST_TOKEN.";

pub(super) struct Client {
    http: reqwest::Client,
    /// With the query string that was given, which only MCP uses.
    server: Url,
    token: String,
}

/// A call that did not succeed.
pub(super) struct Failure {
    pub kind: FailureKind,
    pub cause: String,
    hint: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FailureKind {
    /// The personal token has ended, and the agents' tokens with it.
    TokenEnded,
    Refused,
    /// The call may have had its effect, and may succeed later.
    Transient,
}

#[derive(Deserialize)]
pub(super) struct TeamStatus {
    pub streams: Vec<Stream>,
    pub active_tokens: Vec<String>,
    pub work: Vec<Work>,
    pub next_after: u64,
}

#[derive(Deserialize)]
pub(super) struct Stream {
    pub key: String,
    pub source: Option<String>,
    pub other_owner: Option<String>,
    pub refusal: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct Work {
    pub token_id: String,
    pub id: String,
    pub kind: String,
    pub text: String,
}

#[derive(Serialize)]
pub(super) struct NewAgent<'a> {
    pub name: String,
    pub stream: Option<&'a str>,
    pub hours: Option<u32>,
    pub take_over: bool,
}

#[derive(Deserialize)]
pub(super) struct AgentToken {
    #[serde(rename = "token_id")]
    pub id: String,
    #[serde(rename = "token")]
    pub secret: String,
    pub expires_at: String,
}

#[derive(Deserialize)]
struct Problem {
    code: String,
    detail: String,
    hint: String,
}

impl Client {
    pub fn new(connection: &Connection) -> Result<Self, CliError> {
        let context = "could not use the server URL";
        let hint = "Give http://HOST:PORT with --server.";
        let server = connection.server.clone();
        // The URL goes into the agents' argument lists, which must not contain a secret.
        let has_credentials = !server.username().is_empty() || server.password().is_some();
        if has_credentials || !["http", "https"].contains(&server.scheme()) {
            let cause = "it must be an HTTP URL without a user or password";
            return Err(CliError::with_cause(context, cause, hint));
        }
        let token = connection.token.trim().to_owned();
        if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
            let cause = "it is empty, or has characters that no token has";
            return Err(CliError::with_cause("could not use the token", cause, TOKEN_HINT));
        }
        store::tls::install_provider();
        let builder = reqwest::Client::builder().no_proxy().redirect(Policy::none());
        let http = builder.timeout(TIMEOUT).build();
        let http = http.map_err(|error| CliError::new(context, &error, hint))?;
        Ok(Self { http, server, token })
    }

    pub(crate) fn server_url(&self) -> String {
        self.build_url(&[]).as_str().trim_end_matches('/').to_owned()
    }

    pub(crate) fn mcp_url(&self) -> Url {
        let mut url = self.build_url(&["mcp"]);
        url.set_query(self.server.query());
        url
    }

    /// Includes the agents' work since `after`, if that is given.
    pub(crate) async fn read_team(
        &self,
        slug: &str,
        after: Option<u64>,
    ) -> Result<TeamStatus, Failure> {
        let mut url = self.build_url(&["api", "v1", "incidents", slug, "agents"]);
        url.set_query(after.map(|after| format!("after={after}")).as_deref());
        self.send(self.http.get(url)).await
    }

    pub async fn connect(&self, slug: &str, agent: &NewAgent<'_>) -> Result<AgentToken, Failure> {
        self.post(&["api", "v1", "incidents", slug, "agents"], json!(agent)).await
    }

    pub(crate) async fn dismiss(&self, slug: &str, streams: &[&str]) -> Result<(), Failure> {
        let path = ["api", "v1", "incidents", slug, "dismissals"];
        self.post::<IgnoredAny>(&path, json!({ "streams": streams })).await.map(drop)
    }

    pub async fn revoke(&self, token_id: &str) -> Result<(), Failure> {
        let path = ["api", "v1", "agents", "revocations"];
        // Another program at this address could answer 200 too, so the reply must name the token.
        let reply: Value = self.post(&path, json!({ "token_id": token_id })).await?;
        if reply.get("token_id").and_then(Value::as_str) == Some(token_id) {
            return Ok(());
        }
        Err(self.blame_address(FailureKind::Refused, "the reply does not confirm it".to_owned()))
    }

    /// Retries under one idempotency key, so that a lost reply leaves no unknown token behind.
    async fn post<T: DeserializeOwned>(&self, path: &[&str], body: Value) -> Result<T, Failure> {
        let key = core_services::requests::ids::command().0;
        let attempt = || {
            let request = self.http.post(self.build_url(path)).header("Idempotency-Key", &key);
            self.send::<T>(request.header(CONTENT_TYPE, "application/json").body(body.to_string()))
        };
        let is_transient = |failure: &Failure| failure.kind == FailureKind::Transient;
        attempt.retry(RETRY_DELAYS.into_iter()).when(is_transient).await
    }

    async fn send<T: DeserializeOwned>(&self, request: RequestBuilder) -> Result<T, Failure> {
        let unreachable = |error: reqwest::Error| {
            self.blame_address(FailureKind::Transient, find_root_cause(&error))
        };
        let response = request.bearer_auth(&self.token).send().await.map_err(unreachable)?;
        let status = response.status();
        let body = response.bytes().await.map_err(unreachable)?;
        if status.is_success() {
            return serde_json::from_slice(&body).map_err(|_| {
                self.blame_address(FailureKind::Refused, "the reply is not from Inquest".to_owned())
            });
        }
        let kind = if status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS {
            FailureKind::Transient
        } else {
            FailureKind::Refused
        };
        let Ok(problem) = serde_json::from_slice::<Problem>(&body) else {
            return Err(self.blame_address(kind, format!("the server answered {status}")));
        };
        if problem.code == "unauthenticated" {
            let kind = FailureKind::TokenEnded;
            return Err(Failure { kind, cause: problem.detail, hint: TOKEN_HINT.to_owned() });
        }
        Err(Failure { kind, cause: problem.detail, hint: problem.hint })
    }

    fn blame_address(&self, kind: FailureKind, cause: String) -> Failure {
        let hint = format!(
            "Check that {} is the server's address, and that this machine reaches it.",
            self.server_url()
        );
        Failure { kind, cause, hint }
    }

    fn build_url(&self, path: &[&str]) -> Url {
        let mut url = self.server.clone();
        url.set_query(None);
        url.set_fragment(None);
        // An HTTP URL always has segments.
        if let Ok(mut segments) = url.path_segments_mut() {
            segments.pop_if_empty().extend(path);
        }
        url
    }
}

impl Failure {
    pub(crate) fn explain(&self, context: &str) -> CliError {
        CliError::with_cause(context, neutralize(&self.cause), neutralize(&self.hint))
    }
}

fn find_root_cause(mut error: &dyn Error) -> String {
    while let Some(source) = error.source() {
        error = source;
    }
    error.to_string()
}
