//! Elasticsearch's HTTP API, as version 8.19 answers with one shard for each index.
//!
//! Whatever it does not know is refused by name. Percentiles and cardinalities are exact, whereas
//! Elasticsearch estimates those of many values.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `error`, `options`, `budget`, `glob`, `dates` | Reading a request, and its limits |
//! | `mapping`, `analyzer`, `postings`, `indices`, `shard` | The indices, and the terms of their lines |
//! | `query` | Query DSL and the two query string syntaxes |
//! | `sort`, `hits`, `aggregations` | The parts of a search's response |
//! | `search`, `metadata`, `endpoints` | The requests |

mod aggregations;
mod analyzer;
mod budget;
mod dates;
mod endpoints;
mod error;
mod glob;
mod hits;
mod indices;
mod mapping;
mod metadata;
mod options;
mod postings;
mod query;
mod search;
mod shard;
mod sort;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::extract::rejection::BytesRejection;
use axum::extract::{Path, Query, State};
use axum::http::{Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::any;
use serde_json::{Map, Value};
use tokio::sync::Semaphore;

use crate::store::{LogStore, Snapshots};
use budget::Budget;
use endpoints::Request;
use error::Error;

/// Further requests wait, so that the limits of one request also bound the server's memory.
const CONCURRENT_REQUESTS: usize = 2;

#[derive(Clone)]
struct Server {
    snapshots: Snapshots<dyn LogStore>,
    permits: Arc<Semaphore>,
}

/// The routes of one server.
pub fn route(snapshots: Snapshots<dyn LogStore>) -> Router {
    let server = Server { snapshots, permits: Arc::new(Semaphore::new(CONCURRENT_REQUESTS)) };
    Router::new().route("/", any(handle)).route("/{*path}", any(handle)).with_state(server)
}

async fn handle(
    State(server): State<Server>,
    method: Method,
    path: Option<Path<String>>,
    Query(mut parameters): Query<Map<String, Value>>,
    body: Result<Bytes, BytesRejection>,
) -> Response {
    let is_pretty = parameters.shift_remove("pretty").is_some_and(|value| value != "false");
    let path = path.map(|Path(path)| path).unwrap_or_default();
    let permit = server.permits.acquire_owned().await;
    let task = tokio::task::spawn_blocking(move || {
        // The permit lasts as long as the work, even if the client has left.
        let _permit = permit;
        let answer =
            body.map_err(|why| Error::illegal_argument(why.body_text())).and_then(|body| {
                endpoints::answer(&Request {
                    method,
                    path: &path,
                    parameters: Value::Object(parameters),
                    body: &body,
                    snapshot: (server.snapshots)(),
                    budget: Budget::start(),
                })
            });
        respond(answer, is_pretty)
    });
    task.await.unwrap_or_else(|why| {
        let error = Error::new("exception", why.to_string());
        respond(Err(error.with_status(StatusCode::INTERNAL_SERVER_ERROR)), is_pretty)
    })
}

fn respond(answer: Result<Value, Error>, is_pretty: bool) -> Response {
    let (status, body) = match answer {
        Ok(body) => (StatusCode::OK, body),
        Err(error) => (error.status(), error.to_json()),
    };
    let text = if is_pretty { format!("{body:#}\n") } else { body.to_string() };
    (status, [(header::CONTENT_TYPE, "application/json")], text).into_response()
}
