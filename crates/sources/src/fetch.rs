//! The HTTP client for sources.
//!
//! Responses may be unbounded, truncated or from the wrong server. The client therefore ignores
//! redirects and system proxies, limits the decompressed size and classifies every failure.

mod annotations;
mod client;
mod credentials;
mod endpoint;
mod patience;

pub use annotations::parse_retry_after;
pub use credentials::Authorization;
pub(crate) use endpoint::Endpoint;
pub use patience::wait_out_rate_limits;

use crate::Source;
use crate::config::options::SourceOptions;
use crate::config::{ConfigError, Live, SourceConfig};
use annotations::Annotations;
use credentials::SentSecrets;
use evidence::reading::Reason;
use evidence::responses::transport::Failure;
use futures::future::BoxFuture;
use reqwest::header::{CONTENT_TYPE, DATE, HeaderMap, LOCATION};
use reqwest::{Client, RequestBuilder};
use serde_json::Value;
use std::error::Error;
use std::io;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use url::Url;
use url::form_urlencoded::Serializer;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How much of an incomplete response is retained.
pub(super) const MAX_PARTIAL_BYTES: usize = 65_536;

/// An HTTP request. Paths are percent-encoded, and relative to the source's base URL.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    Get {
        path: String,
        params: Vec<(String, String)>,
    },
    PostForm {
        path: String,
        params: Vec<(String, String)>,
    },
    PostJson {
        path: String,
        body: Value,
    },
    /// Newline-delimited JSON.
    PostLines {
        path: String,
        lines: String,
    },
}

/// What a source returned.
#[derive(Debug, Default)]
pub struct Response {
    /// The HTTP status, if there is one. A parser is given 200 otherwise.
    pub status: Option<u16>,
    pub media_type: String,
    /// The `Date` header.
    pub(crate) date: Option<SystemTime>,
    /// Decompressed, and truncated to 64 KiB after a failure.
    pub body: Vec<u8>,
    pub failure: Option<Failure>,
    pub(crate) annotations: Annotations,
    /// Set, along with `failure`, if the source's mode kept the request from being sent.
    pub(crate) refusal: Option<Reason>,
}

/// The parts of a response that are stored.
#[derive(Clone, Copy, Debug)]
pub struct ResponseRef<'a> {
    pub status: u16,
    pub media_type: Option<&'a str>,
    pub body: &'a [u8],
}

impl Response {
    pub fn text(body: impl Into<Vec<u8>>) -> Self {
        let media_type = "text/plain; charset=utf-8".to_owned();
        Self { media_type, body: body.into(), ..Self::default() }
    }

    pub(crate) fn invalid_request() -> Self {
        Self::failed(Failure::Other("could not build a request for this query".to_owned()))
    }

    pub fn failed(failure: Failure) -> Self {
        Self { failure: Some(failure), ..Self::default() }
    }

    pub(crate) fn refused(reason: Reason) -> Self {
        let failure = Some(Failure::Other(reason.what.clone()));
        Self { failure, refusal: Some(reason), ..Self::default() }
    }

    fn from_head(response: &reqwest::Response, secrets: &SentSecrets) -> Self {
        let headers = response.headers();
        let date = httpdate::parse_http_date(&header_text(headers, DATE.as_str())).ok();
        Self {
            status: Some(response.status().as_u16()),
            media_type: header_text(headers, CONTENT_TYPE.as_str()),
            date,
            annotations: Annotations::from_headers(headers, date, secrets),
            ..Self::default()
        }
    }

    /// Marks the response as incomplete, and keeps only its start.
    pub(crate) fn cut(&mut self, failure: Failure) {
        self.body.truncate(MAX_PARTIAL_BYTES);
        self.failure = Some(failure);
    }

    pub fn as_parts(&self) -> ResponseRef<'_> {
        let media_type = Some(self.media_type.as_str());
        ResponseRef { status: self.status.unwrap_or(200), media_type, body: &self.body }
    }
}

impl Source {
    /// Sends an HTTP request with the source's credentials, within its time and size limits.
    ///
    /// Fails without sending it if the source has been paused or marked as stressed since the query
    /// began. Call it on the task that called the [`Client`](crate::connectors::Client).
    pub async fn send(&self, request: &Request) -> Response {
        let mut waited = Duration::ZERO;
        loop {
            let response = self.send_by_any_method(request).await;
            let delay = patience::choose_delay(&response, waited, self.config.policy.timeout);
            let Some(delay) = delay else { return response };
            tokio::time::sleep(delay).await;
            waited += delay;
            if let Err(refused) = self.check_scan_mode() {
                return Response::refused(refused.reason);
            }
        }
    }

    async fn send_by_any_method(&self, request: &Request) -> Response {
        let response = self.send_once(request).await;
        match request {
            // Some proxies and old servers accept queries only by GET.
            Request::PostForm { path, params } if response.status == Some(405) => {
                self.send_once(&Request::Get { path: path.clone(), params: params.clone() }).await
            }
            _ => response,
        }
    }

    async fn send_once(&self, request: &Request) -> Response {
        let Some(fetcher) = &self.fetcher else { return Response::invalid_request() };
        if let Err(reason) = self.check_mode().await {
            return Response::refused(reason);
        }
        fetcher.exchange(request).await.unwrap_or_else(Response::failed)
    }

    /// Adds the configured `params` to a path.
    pub(crate) fn append_params(&self, path: &str) -> String {
        match self.list_params().as_slice() {
            [] => path.to_owned(),
            params => format!("{path}?{}", encode_params(params)),
        }
    }

    pub(crate) fn list_params(&self) -> Vec<(String, String)> {
        let configured = self.options.params.iter().filter(|(_, value)| !value.is_empty());
        configured.map(|(name, value)| (name.clone(), value.clone())).collect()
    }

    /// Without a trailing slash. `None` unless the source is reached by HTTP.
    pub(crate) fn base_url(&self) -> Option<&str> {
        Some(self.fetcher.as_ref()?.live.url.as_str().trim_end_matches('/'))
    }

    /// Applies the time limit to a client's own I/O. HTTP applies it to each request instead.
    pub(crate) async fn limit_time<T>(&self, work: BoxFuture<'_, T>) -> Result<T, Failure> {
        if self.fetcher.is_some() {
            return Ok(work.await);
        }
        let limit = self.config.policy.timeout;
        let timed_out = Failure::TimedOut { secs: limit.as_secs() };
        tokio::time::timeout(limit, work).await.map_err(|_| timed_out)
    }

    pub(crate) fn limit_size(&self, mut response: Response) -> Response {
        let limit_bytes = self.config.policy.max_body_bytes();
        if response.body.len() as u64 > limit_bytes {
            response.cut(Failure::TooLarge { limit_bytes });
        }
        response
    }

    pub(crate) async fn apply_limits(&self, fetch: BoxFuture<'_, Response>) -> Response {
        self.limit_size(self.limit_time(fetch).await.unwrap_or_else(Response::failed))
    }
}

/// Sends requests to one source.
#[derive(Clone, Debug)]
pub(super) struct Fetcher {
    client: Client,
    live: Live,
    options: Arc<SourceOptions>,
    timeout: Duration,
    max_body_bytes: u64,
}

impl Fetcher {
    pub fn new(
        config: &SourceConfig,
        live: &Live,
        options: &Arc<SourceOptions>,
    ) -> Result<Self, ConfigError> {
        Ok(Self {
            client: client::build(&config.name, live, options)?,
            live: live.clone(),
            options: options.clone(),
            timeout: config.policy.timeout,
            max_body_bytes: config.policy.max_body_bytes(),
        })
    }

    /// Sends a request and buffers the response.
    async fn exchange(&self, request: &Request) -> Result<Response, Failure> {
        let mut request = self.build(request).map_err(|error| self.classify(&error))?;
        let secrets = self.authenticate(&mut request).await?;
        let response = self.client.execute(request).await.map_err(|error| self.classify(&error))?;
        Ok(self.receive(response, &secrets).await)
    }

    async fn authenticate(&self, request: &mut reqwest::Request) -> Result<SentSecrets, Failure> {
        credentials::authenticate(request, &self.live.auth, &self.options)
            .await
            .map_err(|error| Failure::Other(format!("nothing was sent: {error}")))
    }

    async fn receive(&self, response: reqwest::Response, secrets: &SentSecrets) -> Response {
        let (status, headers) = (response.status(), response.headers());
        let mut fetched = Response::from_head(&response, secrets);
        fetched.failure = if status.is_redirection() && headers.contains_key(LOCATION) {
            Some(Failure::Redirected {
                to_host: secrets.redact_header(&self.redirect_target(&response)),
            })
        } else {
            self.read_body(response, &mut fetched.body).await.err()
        };
        secrets.redact(&mut fetched.body, status.is_success());
        if fetched.failure.is_some() {
            fetched.body.truncate(MAX_PARTIAL_BYTES);
            fetched.body.shrink_to_fit();
        }
        fetched
    }

    /// After a failure, `body` holds the part that arrived.
    async fn read_body(
        &self,
        mut response: reqwest::Response,
        body: &mut Vec<u8>,
    ) -> Result<(), Failure> {
        let limit_bytes = self.max_body_bytes;
        while let Some(chunk) = response.chunk().await.map_err(|error| self.classify(&error))? {
            body.extend_from_slice(&chunk);
            if body.len() as u64 > limit_bytes {
                return Err(Failure::TooLarge { limit_bytes });
            }
        }
        Ok(())
    }

    fn build(&self, request: &Request) -> reqwest::Result<reqwest::Request> {
        let post = |path: &str, media_type: &str, body: String| {
            self.client.post(self.build_url(path)).header(CONTENT_TYPE, media_type).body(body)
        };
        let builder = match request {
            Request::Get { path, params } => {
                let mut url = self.build_url(path);
                if !params.is_empty() {
                    url.query_pairs_mut().extend_pairs(params);
                }
                self.client.get(url)
            }
            Request::PostForm { path, params } => {
                post(path, "application/x-www-form-urlencoded", encode_params(params))
            }
            Request::PostJson { path, body } => post(path, "application/json", body.to_string()),
            Request::PostLines { path, lines } => post(path, "application/x-ndjson", lines.clone()),
        };
        self.add_settings(builder).build()
    }

    /// Adds the configured headers and time limit.
    fn add_settings(&self, mut builder: RequestBuilder) -> RequestBuilder {
        for (name, value) in &self.live.headers {
            builder = builder.header(name, value);
        }
        builder.timeout(self.timeout)
    }

    /// `target` is already percent-encoded, which [`Url::set_path`] preserves.
    fn build_url(&self, target: &str) -> Url {
        let (path, query) =
            target.split_once('?').map_or((target, None), |(path, query)| (path, Some(query)));
        let mut url = self.live.url.clone();
        url.set_path(&format!("{}{path}", self.live.url.path().trim_end_matches('/')));
        url.set_query(query);
        url
    }

    /// Returns only the host and path, because the query may contain a token.
    fn redirect_target(&self, response: &reqwest::Response) -> String {
        let location = header_text(response.headers(), LOCATION.as_str());
        match response.url().join(&location) {
            Ok(url) => format!("{}{}", url.host_str().unwrap_or_default(), url.path()),
            Err(_) => "an invalid URL".to_owned(),
        }
    }

    fn classify(&self, error: &reqwest::Error) -> Failure {
        if error.is_timeout() {
            let limit =
                if error.is_connect() { CONNECT_TIMEOUT.min(self.timeout) } else { self.timeout };
            return Failure::TimedOut { secs: limit.as_secs() };
        }
        let detail = describe_error(error);
        // In TLS 1.3, a client certificate is rejected after the handshake.
        if detail.contains("received fatal alert") {
            return Failure::Tls(detail);
        }
        if error.is_connect() {
            let mut causes = std::iter::successors(error.source(), |cause| (*cause).source());
            return match () {
                () if self.options.proxy.is_some() && !detail.contains("certificate") => {
                    Failure::Other(format!("the connection through the proxy failed: {detail}"))
                }
                () if detail.contains("dns error") || detail.contains("failed to lookup") => {
                    Failure::Dns(detail)
                }
                () if causes.any(is_connection_refused) => Failure::Refused,
                () if ["certificate", "tls", "ssl", "handshake", "InvalidContentType"]
                    .iter()
                    .any(|word| detail.contains(word)) =>
                {
                    Failure::Tls(detail)
                }
                () => Failure::Other(detail),
            };
        }
        if error.is_builder() { Failure::Other(detail) } else { Failure::Closed(detail) }
    }
}

pub(crate) fn encode_params(params: &[(String, String)]) -> String {
    Serializer::new(String::new()).extend_pairs(params).finish()
}

fn is_connection_refused(cause: &(dyn Error + 'static)) -> bool {
    cause
        .downcast_ref::<io::Error>()
        .is_some_and(|error| error.kind() == io::ErrorKind::ConnectionRefused)
}

/// Joins the error's causes, outermost first, without the URL.
fn describe_error(error: &reqwest::Error) -> String {
    let mut detail: Vec<String> = Vec::new();
    for cause in std::iter::successors(error.source(), |cause| (*cause).source()) {
        let text = cause.to_string();
        if !detail.iter().any(|part| part.contains(&text)) {
            detail.push(text);
        }
    }
    detail.join(": ")
}

fn header_text(headers: &HeaderMap, name: &str) -> String {
    headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default().to_owned()
}
