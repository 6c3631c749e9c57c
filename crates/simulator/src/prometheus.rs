//! Prometheus's HTTP API.

use axum::Router;

use crate::store::{MetricStore, Snapshots};

/// The routes of one server.
pub fn route(_snapshots: Snapshots<dyn MetricStore>) -> Router {
    Router::new()
}
