//! The OpenAPI document: the annotated routes, plus one route for each operation.

use super::{INCIDENT_PATH, agents, alertmanager, files, idempotency, incidents};
use crate::operation::Operation;
use crate::operations::Operations;
use crate::problem::{self, Problem};
use crate::schema::{InputSchema, REFERENCE_PREFIX};
use serde_json::{Value, json};
use utoipa::OpenApi;

#[derive(OpenApi)]
#[openapi(
    info(
        title = "Inquest API",
        version = "1",
        description = "Open incidents, run queries and record findings from scripts. \
            Create a token on your account page. Times are RFC 3339, or relative such as `now-3h`."
    ),
    paths(
        incidents::list_incidents,
        incidents::open_incident,
        files::upload_file,
        files::download_evidence,
        files::export_post_mortem,
        files::export_note,
        files::export_findings,
        files::export_bundle,
        agents::get_agent_team,
        agents::connect_agent,
        agents::revoke_agent,
        alertmanager::receive_alerts,
    ),
    components(schemas(Problem, problem::QueryOffer)),
    security(("token" = []))
)]
struct AnnotatedRoutes;

pub(super) fn build_document(operations: &Operations) -> Value {
    let mut document = json!(AnnotatedRoutes::openapi());
    insert(
        &mut document,
        &["components", "securitySchemes", "token"],
        json!({ "type": "http", "scheme": "bearer" }),
    );
    for (tag, operation) in operations.tagged() {
        add_operation(&mut document, tag, operation);
    }
    let paths = document.get_mut("paths").and_then(Value::as_object_mut).into_iter().flatten();
    for (method, route) in paths.filter_map(|(_, item)| item.as_object_mut()).flatten() {
        add_conventions(method, route);
    }
    document
}

fn add_operation(document: &mut Value, tag: &str, operation: &Operation) {
    let (method, path) = (if operation.is_read_only { "get" } else { "post" }, &operation.path);
    let mut input = operation.input.clone();
    let mut parameters =
        vec![describe_parameter("incident", "path", true, &json!({ "type": "string" }))];
    if let Some(schema) = input.properties.shift_remove("id") {
        parameters.push(describe_parameter("id", "path", true, &schema));
    }
    let output = (operation.describe_output)();
    let success = describe_response("Success", "application/json", &output.name);
    let mut route = json!({
        "operationId": operation.name,
        "summary": operation.name.replace('_', " "),
        "description": operation.description,
        "tags": [tag],
        "responses": { "200": success },
    });
    if operation.is_read_only {
        parameters.extend(describe_query(&input.without_nulls()));
    } else {
        let content = json!({ "application/json": { "schema": input.to_object() } });
        insert(&mut route, &["requestBody"], json!({ "required": true, "content": content }));
    }
    insert(&mut route, &["parameters"], json!(parameters));
    insert(document, &["paths", &format!("{INCIDENT_PATH}{path}"), method], route);
    for (name, schema) in output.definitions {
        insert(document, &["components", "schemas", &name], schema);
    }
}

/// Adds the errors and headers that all routes share.
fn add_conventions(method: &str, route: &mut Value) {
    for (status, description) in [("4XX", "The request was refused"), ("500", "The server failed")]
    {
        insert(
            route,
            &["responses", status],
            describe_response(description, problem::MEDIA_TYPE, "Problem"),
        );
    }
    if method == "post" {
        let schema =
            json!({ "type": "string", "description": "A unique value that makes retries safe." });
        let mut parameters =
            route.get("parameters").and_then(Value::as_array).cloned().unwrap_or_default();
        parameters.push(describe_parameter(idempotency::HEADER, "header", false, &schema));
        insert(route, &["parameters"], json!(parameters));
    }
}

fn describe_query(input: &InputSchema) -> impl Iterator<Item = Value> {
    input
        .properties
        .iter()
        .map(|(name, schema)| describe_parameter(name, "query", input.is_required(name), schema))
}

fn describe_parameter(name: &str, location: &str, is_required: bool, schema: &Value) -> Value {
    json!({
        "name": name,
        "in": location,
        "required": is_required,
        "description": schema.get("description").and_then(Value::as_str).unwrap_or_default(),
        "schema": schema,
    })
}

fn describe_response(description: &str, media_type: &str, type_name: &str) -> Value {
    let schema = json!({ "$ref": format!("{REFERENCE_PREFIX}{type_name}") });
    json!({ "description": description, "content": { media_type: { "schema": schema } } })
}

/// Creates the objects along `path` as needed.
fn insert(json: &mut Value, path: &[&str], value: Value) {
    match (path, json) {
        ([key, rest @ ..], Value::Object(fields)) => {
            insert(fields.entry(*key).or_insert_with(|| json!({})), rest, value)
        }
        (_, target) => *target = value,
    }
}
