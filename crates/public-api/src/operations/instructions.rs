//! The prompts as an operation, because many MCP clients do not let a model fetch a prompt.

use super::NoInput;
use crate::context::Context;
use crate::mcp::prompts;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use serde::Serialize;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "get_instructions",
            Route::Get("/instructions"),
            Access::Read,
            get_instructions,
        )
        .describe("Your role's workflow and rules. Read them once, first.")
        .sized(),
    ]
}

#[derive(Serialize, ToSchema)]
struct Instructions {
    /// Markdown.
    text: String,
}

async fn get_instructions(context: Context, _: NoInput) -> Result<Instructions, Problem> {
    Ok(Instructions { text: prompts::build_instructions(&context) })
}
