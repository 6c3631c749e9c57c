//! Any MCP server that is reached by Streamable HTTP. A query calls one of its allowed tools.
//!
//! Each call has its own session, so that no state passes between incidents and no session expires
//! unused. The stored response is the JSON-RPC reply to the call, or the response that ended the
//! session before it.

mod allowlist;
mod client;
mod exchange;
mod message;
mod relay;
mod reply;
mod session;

pub use reply::register_kubernetes_reader;

use super::{
    Client, Connector, Descriptor, FormError, Language, QueryForm, ResponseRef, SourceKeys,
};
use crate::QueryRejection;
use crate::config::{ConfigError, SourceConfig};
use allowlist::Allowlist;
use client::McpClient;
use evidence::query::mcp::{LANGUAGE, ToolCall};
use evidence::query::{Query, QuerySpec, Statement};
use evidence::reading::Reading;
use std::sync::Arc;

const EXAMPLE: &str = r#"tool_name {"argument": "value"}"#;
const NO_STDIO: &str = "is not supported, because Inquest starts no MCP server; run the server \
    with Streamable HTTP or behind a bridge, and set url";
const NO_OAUTH: &str = "is not supported; put a token under auth or headers_env";

pub(super) struct McpConnector;

impl Connector for McpConnector {
    fn descriptor(&self) -> Descriptor {
        Descriptor::new(LANGUAGE, vec![Language::new(LANGUAGE, "Tool call", EXAMPLE)])
    }

    fn config_keys(&self) -> &'static [&'static str] {
        &["tools"]
    }

    fn list_refused_keys(&self) -> &'static [(&'static str, &'static str)] {
        &[("command", NO_STDIO), ("args", NO_STDIO), ("env", NO_STDIO), ("oauth", NO_OAUTH)]
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        _config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        Ok(Arc::new(McpClient::new(Allowlist::configure(keys)?)))
    }

    fn uses_http(&self) -> bool {
        true
    }

    fn uses_windows(&self) -> bool {
        false
    }

    fn instruct_agent(&self) -> Option<&'static str> {
        Some(include_str!("mcp/prompt.md"))
    }

    fn name_listing(&self) -> &'static str {
        "tools"
    }

    fn is_timeless(&self, _text: &str) -> bool {
        true
    }

    /// Records the arguments as they are sent: once each, even if the text repeats one.
    /// [`validate`](Self::validate) explains a text that is not a call.
    fn build_query(
        &self,
        _source: &SourceConfig,
        form: &QueryForm<'_>,
    ) -> Result<QuerySpec, FormError> {
        let call = form.text.parse::<ToolCall>();
        let text = call.map_or_else(|_| form.text.to_owned(), |call| call.to_string());
        let mut statement = Statement::new(LANGUAGE, &text);
        statement.is_timeless = true;
        Ok(statement.into())
    }

    fn validate(&self, _source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
        let hint = format!("Write a tool's name, then its arguments: {EXAMPLE}");
        let parsed = query.ask.text().parse::<ToolCall>();
        parsed.map(drop).map_err(|cause| QueryRejection::new("syntax", cause, "", hint))
    }

    fn suggest_narrowing(&self) -> Option<&'static str> {
        Some("Pass arguments that ask for less. The tool may have run.")
    }

    fn parse_response(&self, query: &Query, response: ResponseRef<'_>) -> Reading {
        reply::parse(query, response)
    }
}
