//! Liveness, readiness and Prometheus metrics.

mod dependencies;

use super::AppState;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use prometheus_client::encoding::EncodeLabelSet;
use prometheus_client::encoding::text::{encode, encode_registry};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::{Registry, Unit};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Below one second, which is how long Kubernetes waits for a probe by default.
const BUCKET_WAIT: Duration = Duration::from_millis(500);

#[derive(Clone)]
pub struct Metrics(Arc<Inner>);

struct Inner {
    registry: Registry,
    requests: Family<RequestLabels, Counter>,
    seconds: Histogram,
    live_readers: Gauge,
    cached_bytes: Gauge,
    open_runs: Gauge,
}

#[derive(Clone, Debug, Hash, PartialEq, Eq, EncodeLabelSet)]
struct RequestLabels {
    method: &'static str,
    status: u16,
}

impl Default for Metrics {
    fn default() -> Self {
        let mut registry = Registry::with_prefix("inquest");
        let requests = Family::default();
        let seconds = Histogram::new([0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1.0, 3.0, 10.0]);
        let (live_readers, cached_bytes, open_runs) =
            (Gauge::default(), Gauge::default(), Gauge::default());
        registry.register("http_requests", "HTTP requests by method and status", requests.clone());
        registry.register_with_unit(
            "http_request_duration",
            "Time until the response headers",
            Unit::Seconds,
            seconds.clone(),
        );
        registry.register("live_readers", "Browsers that follow an incident", live_readers.clone());
        registry.register_with_unit(
            "rooms",
            "Folded events kept in memory",
            Unit::Bytes,
            cached_bytes.clone(),
        );
        registry.register("open_runs", "Queued and running queries", open_runs.clone());
        Self(Arc::new(Inner { registry, requests, seconds, live_readers, cached_bytes, open_runs }))
    }
}

/// Records a request's status and duration. Paths are omitted because they can name incidents.
pub async fn count(State(state): State<AppState>, request: Request<Body>, next: Next) -> Response {
    let method = if request.method().is_safe() { "read" } else { "write" };
    let started = Instant::now();
    let response = next.run(request).await;
    let metrics = &state.figures.0;
    metrics.seconds.observe(started.elapsed().as_secs_f64());
    metrics
        .requests
        .get_or_create(&RequestLabels { method, status: response.status().as_u16() })
        .inc();
    response
}

/// The liveness probe.
pub(crate) async fn healthy() -> &'static str {
    "alive\n"
}

/// The readiness probe, which fails while the store cannot be written. An outage of the bucket is
/// only reported: it affects all servers alike, and the record can still be read and written.
pub(crate) async fn ready(State(state): State<AppState>) -> Response {
    let bucket = tokio::time::timeout(BUCKET_WAIT, state.engine.bodies.check_bucket());
    let (checked, bucket) = tokio::join!(state.engine.incidents.check_ready(), bucket);
    match checked {
        Ok(()) if matches!(bucket, Ok(None | Some(Ok(())))) => "ready\n".into_response(),
        Ok(()) => "degraded: the evidence store is unavailable or slow\n".into_response(),
        Err(error) => {
            (StatusCode::SERVICE_UNAVAILABLE, format!("not ready: {error}\n")).into_response()
        }
    }
}

pub async fn metrics(State(state): State<AppState>) -> Response {
    let metrics = &state.figures.0;
    let (readers, bytes) = state.engine.incidents.cache_metrics();
    let count = |number: usize| i64::try_from(number).unwrap_or(i64::MAX);
    metrics.live_readers.set(count(readers));
    metrics.cached_bytes.set(count(bytes));
    metrics.open_runs.set(count(state.engine.queries.open_runs()));
    let dependencies = dependencies::collect(&state.engine).await;
    let mut text = String::new();
    match encode_registry(&mut text, &metrics.registry)
        .and_then(|()| encode(&mut text, &dependencies))
    {
        Ok(()) => (
            [(header::CONTENT_TYPE, "application/openmetrics-text; version=1.0.0; charset=utf-8")],
            text,
        )
            .into_response(),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}
