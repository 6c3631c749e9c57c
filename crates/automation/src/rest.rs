//! The REST API: a route for each operation, plus the routes that MCP has no use for.

mod alertmanager;
mod extract;
mod files;
mod idempotency;
mod incidents;
mod openapi;
mod viewer;

use crate::auth::Client;
use crate::context::Context;
use crate::operation::{Operation, Route};
use crate::operations;
use crate::problem::{Problem, ProblemCode};
use axum::extract::{DefaultBodyLimit, State};
use axum::routing::{any, get, post};
use axum::{Extension, Json, Router, middleware};
use extract::{JsonBody, Path, Query};
use ledger::id::{CommandId, Slug};
use serde::Deserialize;
use serde_json::Value;

const INCIDENT_PATH: &str = "/api/v1/incidents/{incident}";

/// The routes that need a token.
pub(crate) fn routes() -> Router {
    operations::all()
        .fold(Router::new(), add_operation)
        .route("/api/v1/incidents", get(incidents::list_incidents).post(incidents::open_incident))
        .route("/api/v1/webhooks/alertmanager", post(alertmanager::receive_alerts))
        .nest(INCIDENT_PATH, files::routes())
        .method_not_allowed_fallback(refuse_method)
        .route_layer(middleware::from_fn(idempotency::assign_command_id))
        .route_layer(DefaultBodyLimit::max(crate::MAX_REQUEST_BYTES))
}

pub(crate) fn public_routes(build: &str) -> Router {
    Router::new()
        .route("/api/v1/openapi.json", get(|| async { Json(&*openapi::DOCUMENT) }))
        .route("/api/v1/docs", get(viewer::show).with_state(build.to_owned()))
        .route("/api/{*unknown}", any(refuse_path))
}

fn add_operation(router: Router, operation: &'static Operation) -> Router {
    let (path, handler) = match operation.route {
        Route::Get(path) => (path, get(call_operation)),
        Route::Post(path) => (path, post(call_operation)),
    };
    router.route(&format!("{INCIDENT_PATH}{path}"), handler.with_state(operation))
}

#[derive(Deserialize)]
struct OperationPath {
    incident: Slug,
    id: Option<String>,
}

/// An operation's input is the union of the body, the query string and the path's `id`.
async fn call_operation(
    State(operation): State<&'static Operation>,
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
