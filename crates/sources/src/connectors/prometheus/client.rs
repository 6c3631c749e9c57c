//! The requests to a Prometheus source.

use super::{build_selector, label_values_path, parse};
use crate::completion::unsupported;
use crate::connectors::{Client, Request, Response, async_trait};
use crate::{CompletionRequest, RequestPreview, Source};
use evidence::query::{Query, promql};
use evidence::reading::Reason;
use evidence::responses::prometheus::{self, Endpoint};
use evidence::time::Window;
use futures::future::BoxFuture;
use std::sync::atomic::{AtomicBool, Ordering};

#[derive(Debug)]
pub(super) struct PrometheusClient {
    pub scrape_interval_secs: Option<u32>,
    /// Whether the source may be VictoriaMetrics, which is assumed until a health check.
    pub aligns_ranges: AtomicBool,
}

#[async_trait]
impl Client for PrometheusClient {
    async fn fetch(&self, source: &Source, query: &Query) -> Response {
        let Some(request) = self.build_request(source, query) else {
            return Response::invalid_request();
        };
        source.send(&request).await
    }

    fn scrape_interval_secs(&self) -> Option<u32> {
        self.scrape_interval_secs
    }

    /// The base URL also serves a web UI.
    fn preview(&self, source: &Source, query: &Query) -> Option<RequestPreview> {
        let pieces = query.pieces();
        let requests = pieces.iter().map(|piece| self.build_request(source, piece));
        source.preview_requests(query, &requests.collect::<Option<Vec<_>>>()?, source.base_url())
    }

    async fn probe(&self, source: &Source) -> Option<Response> {
        let params = vec![("query".to_owned(), "1".to_owned())];
        Some(source.send(&self.build_post(source, "/api/v1/query", params)).await)
    }

    async fn find_probe_failure(&self, _source: &Source, response: &Response) -> Option<Reason> {
        parse(Endpoint::Query, response.as_parts()).reason
    }

    async fn fetch_version(&self, source: &Source) -> Option<String> {
        let path = source.append_params("/api/v1/status/buildinfo");
        let response = source.send(&Request::Get { path, params: Vec::new() }).await;
        // VictoriaMetrics has the endpoint, but omits the Go version.
        let has_go_version = memchr::memmem::find(&response.body, b"goVersion").is_some();
        self.aligns_ranges
            .store(response.status != Some(404) && !has_go_version, Ordering::Relaxed);
        prometheus::read_version(&response.body)
    }

    fn fetch_completions_within<'a>(
        &'a self,
        source: &'a Source,
        kind: &CompletionRequest,
        _index: &str,
        window: Option<Window>,
    ) -> Result<BoxFuture<'a, Response>, Reason> {
        let (path, selector) = match kind {
            CompletionRequest::MetricNames => (label_values_path("__name__")?, None),
            CompletionRequest::KafkaNames => {
                (label_values_path("__name__")?, Some("{__name__=~\"(?i:.*kafka.*)\"}".to_owned()))
            }
            CompletionRequest::LabelNames { metric } => {
                ("/api/v1/labels".to_owned(), build_selector(metric, "")?)
            }
            CompletionRequest::LabelValues { label, metric, series } => {
                (label_values_path(label)?, build_selector(metric, series)?)
            }
            CompletionRequest::Metadata => ("/api/v1/metadata".to_owned(), None),
            CompletionRequest::Fields => return Err(unsupported(&source.config.name)),
        };
        let range = window.into_iter().flat_map(|it| [("start", it.start), ("end", it.end)]);
        let params = (selector.into_iter().map(|selector| ("match[]".to_owned(), selector)))
            .chain(range.map(|(name, at)| (name.to_owned(), at.secs().to_string())))
            .collect();
        let request = Request::Get { path: source.append_params(&path), params };
        Ok(Box::pin(async move { source.send(&request).await }))
    }
}

impl PrometheusClient {
    fn build_request(&self, source: &Source, query: &Query) -> Option<Request> {
        let (path, params) = promql::request(&query.ask, query.window)?;
        Some(self.build_post(source, &path, params))
    }

    /// Adds the automatic parameters that the configuration does not override.
    fn build_post(
        &self,
        source: &Source,
        path: &str,
        mut params: Vec<(String, String)>,
    ) -> Request {
        let timeout = source.options.query_timeout_secs.map(|secs| ("timeout", format!("{secs}s")));
        // To use its cache, VictoriaMetrics moves a range to a multiple of the step.
        let would_move =
            self.aligns_ranges.load(Ordering::Relaxed) && starts_between_steps(&params);
        let automatic = timeout.into_iter().chain(would_move.then(|| ("nocache", "1".to_owned())));
        let kept = automatic.filter(|(name, _)| !source.options.params.contains_key(*name));
        params.extend(kept.map(|(name, value)| (name.to_owned(), value)));
        Request::PostForm { path: source.append_params(path), params }
    }
}

fn starts_between_steps(params: &[(String, String)]) -> bool {
    let read = |key: &str| params.iter().find(|(name, _)| name == key)?.1.parse::<i64>().ok();
    read("step")
        .is_some_and(|step| read("start").and_then(|start| start.checked_rem(step)) != Some(0))
}
