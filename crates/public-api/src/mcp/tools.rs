//! Operations as MCP tools.

use super::schema::{SchemaStyle, describe_input, remove_placeholders};
use super::{credential, load_own_incident};
use crate::client::Client;
use crate::context::Context;
use crate::operation::{Access, Operation};
use crate::operations::Operations;
use crate::problem::Problem;
use crate::schema::{InputSchema, Object};
use crate::shorten::shorten;
use ledger::rules::shows_kafka_views;
use rmcp::model::{CallToolResult, Tool, ToolAnnotations};
use serde_json::{Value, json};
use sources::Source;
use std::sync::Arc;

/// Results share the model's context window with the whole investigation.
pub(super) const DEFAULT_MAX_BYTES: usize = 8_000;
/// Listed only for Kafka incidents, although any agent can call them.
const KAFKA_TOOLS: [&str; 3] =
    ["analyze_leadership", "analyze_request_path", "analyze_consumer_groups"];
/// These can call a tool of an MCP source, which may change or delete anything.
const TOOL_CALLERS: [&str; 2] = ["run_query", "run_comparison"];
/// Gemini CLI adds this field to every tool to order its own calls, and then sends it along.
const CLIENT_SCHEDULING_FIELD: &str = "wait_for_previous";

pub(super) fn list(operations: &Operations, context: &Context, style: SchemaStyle) -> Vec<Tool> {
    let has_source = context.has_source();
    let is_kafka = shows_kafka_views(&context.state);
    let mut tools: Vec<Tool> = operations
        .all()
        .filter(|operation| operation.is_tool && (has_source || operation.access != Access::Query))
        .filter(|operation| operation.access.check(&context.client).is_ok())
        .filter(|operation| is_kafka || !KAFKA_TOOLS.contains(&operation.name.as_str()))
        .map(|operation| describe(operation, &operation.input, style))
        .collect();
    let stream = context.own_stream().and_then(|key| context.state.stream(key));
    mark_tool_callers(&mut tools, stream.and_then(|stream| context.find_source_of(stream)));
    tools
}

/// Marks queries as destructive if one of the caller's `sources` is an MCP server.
pub(super) fn mark_tool_callers<'a>(
    tools: &mut [Tool],
    sources: impl IntoIterator<Item = &'a Source>,
) {
    if !sources.into_iter().any(|source| source.descriptor().has_tools()) {
        return;
    }
    let callers = tools.iter_mut().filter(|tool| TOOL_CALLERS.contains(&&*tool.name));
    for hints in callers.filter_map(|tool| tool.annotations.as_mut()) {
        hints.destructive_hint = Some(true);
    }
}

pub(super) fn describe(operation: &Operation, input: &InputSchema, style: SchemaStyle) -> Tool {
    let annotations = ToolAnnotations::new()
        .read_only(operation.is_read_only)
        .destructive(operation.is_destructive)
        .open_world(operation.is_open_world);
    Tool::new(operation.name.clone(), operation.description.clone(), describe_input(input, style))
        .with_annotations(annotations)
}

/// A refusal is a tool result, so that the model sees it. An unknown tool is a protocol error, and
/// so is a token that has lost its only incident.
pub(super) async fn call(
    operations: &Operations,
    client: &Client,
    name: &str,
    mut arguments: Object,
) -> Result<CallToolResult, Problem> {
    arguments.shift_remove(CLIENT_SCHEDULING_FIELD);
    let result = if !client.holds_credential() {
        let context = load_own_incident(client).await?;
        run(find(operations, name)?, context, arguments).await
    } else if name == credential::LIST_INCIDENTS {
        credential::list_incidents(client, arguments).await
    } else {
        credential::run(find(operations, name)?, client, arguments).await
    };
    Ok(match result {
        Ok(result) => CallToolResult::structured(result),
        Err(problem) => {
            CallToolResult::structured_error(shorten(json!(problem), DEFAULT_MAX_BYTES))
        }
    })
}

fn find<'a>(operations: &'a Operations, name: &str) -> Result<&'a Operation, Problem> {
    let found = operations.all().find(|operation| operation.is_tool && operation.name == name);
    found.map(Arc::as_ref).ok_or_else(|| Problem::invalid(format!("there is no tool \"{name}\"")))
}

pub(super) async fn run(
    operation: &Operation,
    mut context: Context,
    mut arguments: Object,
) -> Result<Value, Problem> {
    context.pager.max_bytes = DEFAULT_MAX_BYTES;
    context.pager.is_compact = context.holds_credential();
    remove_placeholders(&operation.input, &mut arguments);
    operation.call(context, arguments).await
}
