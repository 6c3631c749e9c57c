//! The HTTP client for sources.
//!
//! Responses may be unbounded, truncated or from the wrong server. The client therefore ignores
//! redirects and system proxies, limits the decompressed size and classifies every failure.

mod annotations;
mod client;
mod credentials;
mod decode;
mod msearch;
mod prepare;

pub use annotations::parse_retry_after;

use crate::clock::Clock;
use crate::config::options::SourceOptions;
use crate::config::{ConfigError, Live, SourceConfig};
use crate::drivers::HttpResponse;
use annotations::Annotations;
use credentials::SentSecrets;
use evidence::query::SourceKind;
use evidence::transport::Failure;
use prepare::encode_params;
use reqwest::header::{CONTENT_TYPE, DATE, HeaderMap, LOCATION};
use reqwest::{Client, Response};
use serde_json::Value;
use std::error::Error;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, SystemTime};
use url::Url;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How much of an incomplete response is retained.
pub(super) const MAX_PARTIAL_BYTES: usize = 65_536;

/// Paths are relative to the source's base URL.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Request {
    Get { path: String, params: Vec<(String, String)> },
    PostForm { path: String, params: Vec<(String, String)> },
    PostJson { path: String, body: Value },
    MultiSearch { lines: String },
}

#[derive(Debug, Default)]
pub(super) struct FetchResult {
    /// `None` if no response arrived.
    pub status: Option<u16>,
    pub media_type: String,
    /// The `Date` header.
    pub date: Option<SystemTime>,
    /// Decompressed, and truncated to 64 KiB after a failure.
    pub body: Vec<u8>,
    pub failure: Option<Failure>,
    pub annotations: Annotations,
}

impl FetchResult {
    pub fn failed(failure: Failure) -> Self {
        Self { failure: Some(failure), ..Self::default() }
    }

    pub fn as_response(&self) -> HttpResponse<'_> {
        let media_type = Some(self.media_type.as_str());
        HttpResponse { status: self.status.unwrap_or(0), media_type, body: &self.body }
    }
}

/// Sends requests to one source.
#[derive(Debug)]
pub(super) struct Fetcher {
    client: Client,
    kind: SourceKind,
    live: Live,
    options: Arc<SourceOptions>,
    clock: Clock,
    timeout: Duration,
    max_body_bytes: u64,
    aligns_ranges: AtomicBool,
}

impl Fetcher {
    pub fn new(
        config: &SourceConfig,
        live: &Live,
        options: &Arc<SourceOptions>,
        clock: &Clock,
    ) -> Result<Self, ConfigError> {
        Ok(Self {
            client: client::build(&config.name, live, options)?,
            kind: config.kind,
            live: live.clone(),
            options: options.clone(),
            clock: clock.clone(),
            timeout: config.policy.timeout,
            max_body_bytes: config.policy.max_body_bytes(),
            aligns_ranges: AtomicBool::new(true),
        })
    }

    /// Sends a request and buffers the response.
    pub async fn fetch(&self, request: &Request) -> FetchResult {
        let request = self.prepare(request);
        let mut fetched = self.exchange(&request).await.unwrap_or_else(FetchResult::failed);
        match request {
            // Some proxies and old servers accept Prometheus queries only by GET.
            Request::PostForm { path, params } if fetched.status == Some(405) => self
                .exchange(&Request::Get { path, params })
                .await
                .unwrap_or_else(FetchResult::failed),
            Request::MultiSearch { .. } => {
                msearch::extract_response(&mut fetched);
                fetched
            }
            _ => fetched,
        }
    }

    async fn exchange(&self, request: &Request) -> Result<FetchResult, Failure> {
        let mut request = self.build(request).map_err(|error| self.classify(&error))?;
        let secrets = credentials::authenticate(
            &mut request,
            &self.live.auth,
            &self.options,
            self.clock.now(),
        )
        .await
        .map_err(|error| Failure::Other(format!("nothing was sent: {error}")))?;
        let response = self.client.execute(request).await.map_err(|error| self.classify(&error))?;
        Ok(self.receive(response, &secrets).await)
    }

    async fn receive(&self, response: Response, secrets: &SentSecrets) -> FetchResult {
        let (status, headers) = (response.status(), response.headers());
        let date = httpdate::parse_http_date(&header_text(headers, DATE.as_str())).ok();
        let mut fetched = FetchResult {
            status: Some(status.as_u16()),
            media_type: header_text(headers, CONTENT_TYPE.as_str()),
            date,
            annotations: Annotations::from_headers(headers, date, secrets),
            ..FetchResult::default()
        };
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
    async fn read_body(&self, mut response: Response, body: &mut Vec<u8>) -> Result<(), Failure> {
        let limit_bytes = self.max_body_bytes;
        let check_size = |size: usize| {
            if size as u64 > limit_bytes { Err(Failure::TooLarge { limit_bytes }) } else { Ok(()) }
        };
        while let Some(chunk) = response.chunk().await.map_err(|error| self.classify(&error))? {
            body.extend_from_slice(&chunk);
            check_size(body.len())?;
        }
        if !decode::starts_as_text(body) {
            let raw = std::mem::take(body);
            let decode = move || decode::decompress(&raw, limit_bytes).unwrap_or(raw);
            *body = tokio::task::spawn_blocking(decode)
                .await
                .map_err(|error| Failure::Other(error.to_string()))?;
        }
        check_size(body.len())
    }

    fn build(&self, request: &Request) -> reqwest::Result<reqwest::Request> {
        let post = |path: &str, media_type: &str, body: String| {
            self.client.post(self.build_url(path)).header(CONTENT_TYPE, media_type).body(body)
        };
        let mut builder = match request {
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
            Request::MultiSearch { lines } => {
                post("/_msearch", "application/x-ndjson", lines.clone())
            }
        };
        for (name, value) in &self.live.headers {
            builder = builder.header(name, value);
        }
        builder.timeout(self.timeout).build()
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
    fn redirect_target(&self, response: &Response) -> String {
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
