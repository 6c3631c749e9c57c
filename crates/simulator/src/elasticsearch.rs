//! Elasticsearch's HTTP API.

use axum::Router;

use crate::store::{LogStore, Snapshots};

/// The routes of one server.
pub fn route(_snapshots: Snapshots<dyn LogStore>) -> Router {
    Router::new()
}
