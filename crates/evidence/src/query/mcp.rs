//! The queries of an MCP source, and the tools that they call.
//!
//! A query's text is a tool's name, then its arguments as one JSON object:
//! `execute_query {"query":"up"}`.

use crate::query::QuerySpec;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::fmt;
use std::str::FromStr;

/// The kind of source, and the key of its language.
pub const LANGUAGE: &str = "mcp";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ToolCall {
    pub name: String,
    pub arguments: Map<String, Value>,
}

/// A tool as its server describes it. The description and the schema are untrusted text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolDescription {
    pub name: String,
    /// May be empty.
    pub description: String,
    /// The JSON Schema of the arguments.
    pub input_schema: Value,
}

impl ToolCall {
    pub fn new(name: &str, arguments: Map<String, Value>) -> Self {
        Self { name: name.to_owned(), arguments }
    }

    /// `None` for a query in another language.
    pub fn from_spec(spec: &QuerySpec) -> Option<Self> {
        spec.statement_in(LANGUAGE)?.text.parse().ok()
    }

    /// Splits a query's text into the tool's name and its unparsed arguments. Both may be empty.
    pub fn split(text: &str) -> (&str, &str) {
        let text = text.trim();
        let end = text.find(|char: char| char.is_whitespace() || char == '{');
        let (name, arguments) = text.split_at(end.unwrap_or(text.len()));
        (name, arguments.trim_start())
    }
}

impl FromStr for ToolCall {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, arguments) = Self::split(text);
        if name.is_empty() {
            return Err("the query must start with a tool's name".to_owned());
        }
        if arguments.is_empty() {
            return Ok(Self::new(name, Map::new()));
        }
        match serde_json::from_str(arguments) {
            Ok(Value::Object(arguments)) => Ok(Self::new(name, arguments)),
            Ok(_) => Err("the arguments must be one JSON object".to_owned()),
            Err(error) => Err(format!("the arguments are not valid JSON: {error}")),
        }
    }
}

/// Writes one line. A call without arguments is only the name.
impl fmt::Display for ToolCall {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.arguments.is_empty() {
            return formatter.write_str(&self.name);
        }
        write!(formatter, "{} {}", self.name, Value::Object(self.arguments.clone()))
    }
}

impl ToolDescription {
    pub fn new(name: &str, description: &str, input_schema: Value) -> Self {
        Self { name: name.to_owned(), description: description.to_owned(), input_schema }
    }
}
