//! The REST API, the MCP server and webhooks.
//!
//! Everything an investigator can do is an operation: a function from a typed input to a typed
//! output, listed once in `operations`. REST routes, the OpenAPI document and MCP tools are all
//! derived from that list. The services authorize every call.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `auth`, `client`, `rate_limit` | Who is calling, and how often they may |
//! | `problem`, `schema`, `json_text`, `share` | The format of errors, inputs and results |
//! | `paging`, `shorten` | Keeping results within the size limit |
//! | `operation`, `context`, `streams` | What an operation is, and what it works on |
//! | `operations`, `incident_list` | What REST and MCP both offer |
//! | `rest`, `mcp` | The two transports |
//! | `notifications` | Outgoing webhooks |

mod auth;
mod client;
mod context;
mod incident_list;
mod json_text;
mod mcp;
mod notifications;
mod operation;
mod operations;
mod paging;
mod problem;
mod rate_limit;
mod rest;
mod schema;
mod share;
mod shorten;
mod streams;

pub use mcp::bridge::run_stdio_bridge;
pub use notifications::Notifier;

use axum::{Router, middleware};
use engine::Engine;
use services::AnalysisService;
use sources::config::AutomationConfig;
use tokio::sync::watch;

/// The limit on JSON request bodies. Larger files go through the upload route.
const MAX_REQUEST_BYTES: usize = 4 * 1024 * 1024;

/// Marks a response that is so small that compression would cost more time than it saves.
#[derive(Clone, Copy)]
pub struct Uncompressed;

/// Serves `/mcp` and `/api/v1`. Waiting requests return early once `stopped` becomes true.
pub fn router(
    engine: &Engine,
    config: &AutomationConfig,
    stopped: watch::Receiver<bool>,
) -> Router {
    let authenticator = auth::Authenticator::new(engine.clone(), config, stopped);
    let operations = operations::Operations::new(&engine.analyses.list_analyses());
    rest::routes(&operations)
        .merge(mcp::routes(&engine.public_url, operations.clone()))
        .route_layer(middleware::from_fn_with_state(authenticator, auth::authenticate))
        .merge(rest::public_routes(&engine.build, operations))
}
