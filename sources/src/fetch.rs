//! The HTTP client for sources.
//!
//! Responses may be unbounded, truncated or from the wrong server. The client therefore ignores
//! redirects and system proxies, limits the decompressed size and classifies every failure.

use crate::config::{Auth, ConfigError, Live, Policy, SourceConfig};
use bytes::Bytes;
use evidence::transport::Failure;
use reqwest::header::{
    AUTHORIZATION, CONTENT_TYPE, DATE, HeaderMap, HeaderName, HeaderValue, LOCATION,
};
use reqwest::{Certificate, Client, RequestBuilder, Response, redirect};
use serde_json::Value;
use std::error::Error;
use std::io;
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
}

#[derive(Debug)]
pub(super) struct FetchResult {
    /// `None` if no response arrived.
    pub status: Option<u16>,
    pub media_type: String,
    /// The `Date` header.
    pub date: Option<SystemTime>,
    /// Decompressed, and truncated to 64 KiB after a failure.
    pub body: Vec<u8>,
    pub failure: Option<Failure>,
}

/// A response whose body is still being read.
pub(super) struct PendingResponse<'a> {
    fetcher: &'a Fetcher,
    /// `None` once there is nothing left to read.
    response: Option<Response>,
    fetched: FetchResult,
}

impl PendingResponse<'_> {
    /// `None` if there is no body to read.
    pub fn media_type(&self) -> Option<&str> {
        self.response.as_ref().map(|_| self.fetched.media_type.as_str())
    }

    /// Returns `None` at the end of the body or on failure.
    pub async fn next_chunk(&mut self) -> Option<Bytes> {
        let response = self.response.as_mut()?;
        let limit_bytes = self.fetcher.max_body_bytes;
        match response.chunk().await {
            Ok(Some(chunk)) => {
                self.fetched.body.extend_from_slice(&chunk);
                if self.fetched.body.len() as u64 <= limit_bytes {
                    return Some(chunk);
                }
                self.fetched.failure = Some(Failure::TooLarge { limit_bytes });
            }
            Ok(None) => {}
            Err(error) => self.fetched.failure = Some(self.fetcher.classify(&error)),
        }
        // Dropping the response closes the connection if data remains.
        self.response = None;
        None
    }

    pub fn finish(mut self) -> FetchResult {
        if self.fetched.failure.is_some() {
            self.fetched.body.truncate(MAX_PARTIAL_BYTES);
            self.fetched.body.shrink_to_fit();
        }
        self.fetched
    }
}

/// Sends requests to one source.
#[derive(Clone, Debug)]
pub(super) struct Fetcher {
    client: Client,
    base: Url,
    auth: Auth,
    timeout: Duration,
    max_body_bytes: u64,
}

impl Fetcher {
    pub fn new(config: &SourceConfig, live: &Live) -> Result<Self, ConfigError> {
        let client_error = |source| ConfigError::Client { name: config.name.clone(), source };
        let mut builder = Client::builder()
            .user_agent(concat!("inquest/", env!("CARGO_PKG_VERSION")))
            .no_proxy()
            .redirect(redirect::Policy::none())
            .connect_timeout(CONNECT_TIMEOUT);
        if let Some(pem) = &live.ca_pem {
            builder =
                builder.tls_certs_only(Certificate::from_pem_bundle(pem).map_err(client_error)?);
        } else if live.url.scheme() == "http" {
            // Plain HTTP must work on hosts without root certificates.
            builder = builder.tls_certs_only([]);
        }
        // Headers were validated when the configuration was loaded.
        let header = |(name, value): (&String, &String)| {
            Some((
                HeaderName::from_bytes(name.as_bytes()).ok()?,
                HeaderValue::from_str(value).ok()?,
            ))
        };
        builder = builder.default_headers(live.headers.iter().filter_map(header).collect());
        let Policy { timeout, .. } = config.policy;
        Ok(Self {
            client: builder.build().map_err(client_error)?,
            base: live.url.clone(),
            auth: live.auth.clone(),
            timeout,
            max_body_bytes: config.policy.max_body_bytes(),
        })
    }

    /// Sends a request and waits for the response headers. Failures are reported by `finish`.
    pub async fn open(&self, request: &Request) -> PendingResponse<'_> {
        let mut fetched = FetchResult {
            status: None,
            media_type: String::new(),
            date: None,
            body: Vec::new(),
            failure: None,
        };
        let response = match self.send(request).await {
            Ok(response) => response,
            Err(error) => {
                fetched.failure = Some(self.classify(&error));
                return PendingResponse { fetcher: self, response: None, fetched };
            }
        };
        let status = response.status();
        fetched.status = Some(status.as_u16());
        fetched.media_type = header_text(response.headers(), CONTENT_TYPE.as_str());
        fetched.date =
            httpdate::parse_http_date(&header_text(response.headers(), DATE.as_str())).ok();
        if status.is_redirection() && response.headers().contains_key(LOCATION) {
            fetched.failure =
                Some(Failure::Redirected { to_host: self.redirect_target(&response) });
            return PendingResponse { fetcher: self, response: None, fetched };
        }
        PendingResponse { fetcher: self, response: Some(response), fetched }
    }

    /// Sends a request and buffers the response.
    pub async fn fetch(&self, request: &Request) -> FetchResult {
        let mut pending = self.open(request).await;
        while pending.next_chunk().await.is_some() {}
        pending.finish()
    }

    async fn send(&self, request: &Request) -> Result<Response, reqwest::Error> {
        let response = self.build(request).send().await?;
        match request {
            // Some proxies and old servers accept Prometheus queries only by GET.
            Request::PostForm { path, params } if response.status().as_u16() == 405 => {
                self.build(&Request::Get { path: path.clone(), params: params.clone() })
                    .send()
                    .await
            }
            _ => Ok(response),
        }
    }

    fn build(&self, request: &Request) -> RequestBuilder {
        let builder = match request {
            Request::Get { path, params } => {
                let mut url = self.build_url(path);
                if !params.is_empty() {
                    url.query_pairs_mut().extend_pairs(params);
                }
                self.client.get(url)
            }
            Request::PostForm { path, params } => {
                let form = url::form_urlencoded::Serializer::new(String::new())
                    .extend_pairs(params)
                    .finish();
                self.client
                    .post(self.build_url(path))
                    .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
                    .body(form)
            }
            Request::PostJson { path, body } => self
                .client
                .post(self.build_url(path))
                .header(CONTENT_TYPE, "application/json")
                .body(body.to_string()),
        };
        let builder = builder.timeout(self.timeout);
        match &self.auth {
            Auth::None => builder,
            Auth::Basic { user, password } => builder.basic_auth(user, Some(password.reveal())),
            Auth::Bearer(token) => builder.bearer_auth(token.reveal()),
            Auth::ApiKey(key) => match HeaderValue::from_str(&format!("ApiKey {}", key.reveal())) {
                Ok(mut value) => {
                    value.set_sensitive(true);
                    builder.header(AUTHORIZATION, value)
                }
                // The configuration rejects such keys. Without one, the source reports the error.
                Err(_) => builder,
            },
        }
    }

    /// `path` is already percent-encoded, which [`Url::set_path`] preserves.
    fn build_url(&self, path: &str) -> Url {
        let mut url = self.base.clone();
        url.set_path(&format!("{}{path}", self.base.path().trim_end_matches('/')));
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
        if error.is_connect() {
            let mut causes = std::iter::successors(error.source(), |cause| (*cause).source());
            return match () {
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
