//! The REST API: a route for each operation, plus the routes that MCP has no use for.

mod agents;
mod alertmanager;
mod extract;
mod files;
mod idempotency;
mod incidents;
mod openapi;
mod viewer;

use crate::client::Client;
use crate::context::Context;
use crate::operation::Operation;
use crate::operations::Operations;
use crate::problem::{Problem, ProblemCode};
use axum::extract::{DefaultBodyLimit, State};
use axum::response::IntoResponse;
use axum::routing::{any, get, post};
use axum::{Extension, Json, Router, middleware};
use extract::{JsonBody, Path, Query};
use ledger::id::{CommandId, Slug};
use serde::Deserialize;
use serde_json::Value;
use std::sync::{Arc, LazyLock};

const INCIDENT_PATH: &str = "/api/v1/incidents/{incident}";

/// The routes that need a token.
pub(crate) fn routes(operations: &Operations) -> Router {
    operations
        .all()
        .fold(Router::new(), add_operation)
        .route("/api/v1/incidents", get(incidents::list_incidents).post(incidents::open_incident))
        .route(
            &format!("{INCIDENT_PATH}/agents"),
            get(agents::get_agent_team).post(agents::connect_agent),
        )
        .route("/api/v1/agents/revocations", post(agents::revoke_agent))
        .route("/api/v1/webhooks/alertmanager", post(alertmanager::receive_alerts))
        .nest(INCIDENT_PATH, files::routes())
        .method_not_allowed_fallback(refuse_method)
        .route_layer(middleware::from_fn(idempotency::assign_command_id))
        .route_layer(DefaultBodyLimit::max(crate::MAX_REQUEST_BYTES))
}

pub(crate) fn public_routes(build: &str, operations: Operations) -> Router {
    let document = Arc::new(LazyLock::new(move || openapi::build_document(&operations)));
    let show_document = move || async move { Json(&**document).into_response() };
    Router::new()
        .route("/api/v1/openapi.json", get(show_document))
        .route("/api/v1/docs", get(viewer::show).with_state(build.to_owned()))
        .route("/api/{*unknown}", any(refuse_path))
}

fn add_operation(router: Router, operation: &Arc<Operation>) -> Router {
    let handler = if operation.is_read_only { get(call_operation) } else { post(call_operation) };
    let path = format!("{INCIDENT_PATH}{}", operation.path);
    router.route(&path, handler.with_state(operation.clone()))
}

#[derive(Deserialize)]
struct OperationPath {
    incident: Slug,
    id: Option<String>,
}

/// An operation's input is the union of the body, the query string and the path's `id`.
async fn call_operation(
    State(operation): State<Arc<Operation>>,
    Extension(client): Extension<Client>,
    Extension(command_id): Extension<CommandId>,
    Path(path): Path<OperationPath>,
    Query(mut parameters): Query<Vec<(String, String)>>,
    JsonBody(mut arguments): JsonBody,
) -> Result<Json<Value>, Problem> {
    let context = Context::load(client, path.incident, command_id).await?;
    parameters.extend(path.id.map(|id| ("id".to_owned(), id)));
    for (name, value) in operation.input.parse_parameters(parameters)? {
        if arguments.insert(name.clone(), value).is_some() {
            return Err(Problem::invalid(format!("`{name}` is in both the URL and the body")));
        }
    }
    operation.call(context, arguments).await.map(Json)
}

async fn refuse_method() -> Problem {
    Problem::new(
        ProblemCode::MethodNotAllowed,
        "this route does not accept the method",
        "See the `Allow` header.",
    )
}

async fn refuse_path() -> Problem {
    Problem::new(ProblemCode::NotFound, "there is no such route", "See /api/v1/docs.")
}
