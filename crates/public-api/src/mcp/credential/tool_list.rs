//! The one list of tools that a credential gets for all incidents and seats.
//!
//! Clients cache the list, so it cannot follow the seat. A model reads all of it before its first
//! call, so it leaves out what such an agent does not need. What is left out can still be called.

use super::{INCIDENT, LIST_INCIDENTS};
use crate::incident_list;
use crate::mcp::schema::{SchemaStyle, describe_input};
use crate::mcp::tools::describe;
use crate::operation::Operation;
use crate::operations::Operations;
use crate::schema::InputSchema;
use rmcp::model::{Tool, ToolAnnotations};
use serde_json::{Value, json};

const UNLISTED_TOOLS: [&str; 10] = [
    // These direct a team, which no seat of a credential does.
    "start_pass",
    "end_pass",
    "dismiss_agents",
    "set_source_mode",
    // record_conclusion, record_finding and run_query's `prediction` do their work.
    "write_steps",
    "write_note",
    "record_test_result",
    "record_prediction",
    // run_comparison and run_query return these results.
    "get_comparison",
    "list_traps",
];

/// Optional fields, by tool.
const UNLISTED_FIELDS: [(&str, &[&str]); 11] = [
    // The stream always follows from the seat or from the other arguments.
    ("record_finding", &["stream"]),
    ("calculate", &["stream"]),
    ("create_upload_url", &["stream"]),
    ("attach_evidence", &["stream", "base64"]),
    ("wait_for_questions", &["stream", "until_all_answered"]),
    // People decide who acts, and record what was done.
    ("propose_action", &["assignee", "done_at"]),
    ("update_item", &["assignee"]),
    // The defaults of these are nearly always right.
    ("run_query", &["wait_secs"]),
    ("compare_with_episodes", &["stream", "as_stored", "max_bytes"]),
    ("list_items", &["status"]),
    ("save_trap", &["applies_to", "explanation"]),
];

/// The instructions explain the default once.
const OWN_STREAM: &str = "Default: your stream.";

pub(in crate::mcp) fn list_tools(operations: &Operations, style: SchemaStyle) -> Vec<Tool> {
    let mut tools = vec![describe_listing(style)];
    for operation in operations.all() {
        if operation.is_tool && !UNLISTED_TOOLS.contains(&operation.name.as_str()) {
            tools.push(describe(operation, &adapt_input(operation), style));
        }
    }
    tools.iter_mut().filter_map(|tool| tool.annotations.as_mut()).for_each(remove_defaults);
    tools
}

fn describe_listing(style: SchemaStyle) -> Tool {
    let description = "List the incidents that you may see, or search them and get their causes \
        and actions. Other tools take a `slug` from here as `incident`.";
    Tool::new(LIST_INCIDENTS, description, describe_input(&incident_list::describe_input(), style))
        .with_annotations(ToolAnnotations::new().read_only(true).open_world(false))
}

fn adapt_input(operation: &Operation) -> InputSchema {
    let mut input = operation.input.without_nulls();
    let unlisted = UNLISTED_FIELDS.iter().filter(|(tool, _)| *tool == operation.name);
    for field in unlisted.flat_map(|(_, fields)| *fields) {
        input.properties.shift_remove(*field);
    }
    // A credential's results are compact unless it asks otherwise.
    input.properties.shift_remove("compact");
    input.properties.values_mut().for_each(remove_own_stream);
    input.properties.insert(INCIDENT.to_owned(), json!({ "type": "string" }));
    input
}

fn remove_own_stream(schema: &mut Value) {
    let Value::Object(fields) = schema else { return };
    let description = fields.get("description").and_then(Value::as_str);
    match description.and_then(|text| text.strip_suffix(OWN_STREAM)).map(str::trim_end) {
        Some("") => drop(fields.shift_remove("description")),
        Some(rest) => {
            let rest = json!(rest);
            fields.insert("description".to_owned(), rest);
        }
        None => {}
    }
    fields.values_mut().for_each(remove_own_stream);
}

/// Leaves out the hints that MCP assumes anyway, or ignores for a read-only tool.
fn remove_defaults(hints: &mut ToolAnnotations) {
    if hints.read_only_hint == Some(true) {
        hints.destructive_hint = None;
    } else {
        hints.read_only_hint = None;
    }
    if hints.open_world_hint == Some(true) {
        hints.open_world_hint = None;
    }
}
