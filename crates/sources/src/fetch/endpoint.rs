//! A series of requests to a source's own URL, for a protocol that needs headers and streams.

use super::credentials::SentSecrets;
use super::{Fetcher, Response};
use crate::Source;
use evidence::responses::transport::Failure;
use reqwest::Method;
use reqwest::header::HeaderMap;

/// Sends with the source's credentials, TLS and proxy. The caller checks the source's mode.
#[derive(Clone)]
pub(crate) struct Endpoint {
    fetcher: Fetcher,
    params: Vec<(String, String)>,
    /// The secrets of all requests so far, because a later response can repeat a secret that has
    /// been rotated.
    secrets: SentSecrets,
}

impl Endpoint {
    /// `None` unless the source is reached by HTTP.
    pub fn new(source: &Source) -> Option<Self> {
        let fetcher = source.fetcher.clone()?;
        Some(Self { fetcher, params: source.list_params(), secrets: SentSecrets::default() })
    }

    /// Returns as soon as the response's headers have arrived.
    pub async fn send(
        &mut self,
        method: Method,
        headers: HeaderMap,
        body: String,
    ) -> Result<reqwest::Response, Failure> {
        let fetcher = &self.fetcher;
        let mut url = fetcher.live.url.clone();
        if !self.params.is_empty() {
            url.query_pairs_mut().extend_pairs(&self.params);
        }
        let builder = fetcher.add_settings(fetcher.client.request(method, url));
        let built = builder.headers(headers).body(body).build();
        let mut request = built.map_err(|error| fetcher.classify(&error))?;
        self.secrets.add_with_passwords(fetcher.authenticate(&mut request).await?);
        fetcher.client.execute(request).await.map_err(|error| fetcher.classify(&error))
    }

    /// Buffers a response within the size limit, and removes the credentials from it.
    pub async fn read_whole(&self, response: reqwest::Response) -> Response {
        self.fetcher.receive(response, &self.secrets).await
    }

    /// The response without its body. Whoever reads that must limit and [redact](Self::redact) it.
    pub fn read_head(&self, response: &reqwest::Response) -> Response {
        Response::from_head(response, &self.secrets)
    }

    pub fn redact(&self, body: &mut Vec<u8>, is_success: bool) {
        self.secrets.redact(body, is_success);
    }

    pub fn classify(&self, error: &reqwest::Error) -> Failure {
        self.fetcher.classify(error)
    }
}
