//! The HTTP API of Prometheus 2.42, over a [`MetricStore`].
//!
//! | Modules | Purpose |
//! |---|---|
//! | `promql` | Parses and evaluates queries |
//! | `queries`, `catalog`, `status` | The endpoints for queries, for names and series, and for rules and targets |
//! | `params`, `format`, `error` | The notation of requests and responses |
//! | `budget`, `storage` | What one request may spend, and the samples that it may see |

mod budget;
mod catalog;
mod error;
mod format;
mod params;
mod promql;
mod queries;
mod status;
mod storage;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, MethodRouter, get, on};
use tokio::sync::Semaphore;

use self::budget::Budget;
use self::error::{Error, Result};
use self::params::Params;
use self::storage::Storage;
use crate::store::{MetricStore, Snapshots};

/// Includes the wait for a permit. The parameter `timeout` can shorten it.
const DEADLINE: Duration = Duration::from_secs(30);
/// Bounds the memory of all requests together, yet lets quick ones pass a slow one.
const MAX_RUNNING: usize = 4;

/// Computes the JSON of a response's `data`.
type Endpoint = fn(&Params, Storage<'_>, &Budget) -> Result<String>;

#[derive(Clone)]
struct Server {
    snapshots: Snapshots<dyn MetricStore>,
    permits: Arc<Semaphore>,
}

/// The routes of one server.
pub fn route(snapshots: Snapshots<dyn MetricStore>) -> Router {
    let get_or_post = MethodFilter::GET.or(MethodFilter::POST);
    Router::new()
        .route("/api/v1/query", serve(get_or_post, queries::query_instant))
        .route("/api/v1/query_range", serve(get_or_post, queries::query_range))
        .route("/api/v1/series", serve(get_or_post, catalog::list_series))
        .route("/api/v1/labels", serve(get_or_post, catalog::list_label_names))
        .route("/api/v1/label/{name}/values", get(serve_label_values))
        .route("/api/v1/metadata", serve(MethodFilter::GET, catalog::list_metadata))
        .route("/api/v1/rules", serve(MethodFilter::GET, status::list_rules))
        .route("/api/v1/alerts", serve(MethodFilter::GET, status::list_alerts))
        .route("/api/v1/targets", serve(MethodFilter::GET, status::list_targets))
        .route("/api/v1/status/buildinfo", serve(MethodFilter::GET, status::describe_build))
        .route("/-/healthy", get("The simulated Prometheus is healthy.\n"))
        .route("/-/ready", get("The simulated Prometheus is ready.\n"))
        .fallback(refuse_path)
        .with_state(Server { snapshots, permits: Arc::new(Semaphore::new(MAX_RUNNING)) })
}

fn serve(methods: MethodFilter, endpoint: Endpoint) -> MethodRouter<Server> {
    on(methods, move |State(server): State<Server>, params: Params| server.answer(params, endpoint))
}

async fn serve_label_values(
    State(server): State<Server>,
    Path(name): Path<String>,
    params: Params,
) -> Result<Response> {
    server
        .answer(params, move |params, storage, budget| {
            catalog::list_label_values(&name, params, storage, budget)
        })
        .await
}

async fn refuse_path(uri: Uri) -> (StatusCode, String) {
    let path = uri.path();
    let text = format!("This Prometheus is simulated. It has no web pages, and no {path}.\n");
    (StatusCode::NOT_FOUND, text)
}

impl Server {
    /// Runs an endpoint on a blocking thread, which stops at the deadline or when the client leaves.
    async fn answer(
        self,
        params: Params,
        endpoint: impl FnOnce(&Params, Storage<'_>, &Budget) -> Result<String> + Send + 'static,
    ) -> Result<Response> {
        let deadline = params.read_timeout()?.map_or(DEADLINE, |timeout| timeout.min(DEADLINE));
        let (budget, _stop_on_drop) = Budget::new();
        let work = async {
            let permit = self.permits.acquire_owned().await.map_err(|_| Error::Internal)?;
            let thread = tokio::task::spawn_blocking(move || {
                let _permit = permit;
                let snapshot = (self.snapshots)();
                endpoint(&params, Storage::new(&snapshot), &budget)
            });
            thread.await.map_err(|_| Error::Internal)?
        };
        let mut body = tokio::time::timeout(deadline, work).await.map_err(|_| Error::Timeout)??;
        // The data can be large, so it is wrapped in place.
        body.insert_str(0, r#"{"status":"success","data":"#);
        body.push('}');
        Ok(([(CONTENT_TYPE, "application/json")], body).into_response())
    }
}
