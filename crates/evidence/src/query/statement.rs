//! A query in any language other than PromQL and those of Elasticsearch.

use super::QuerySpec;
use crate::query::connector::FieldName;
use crate::query::mcp;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The language of a scan of metrics. Its settings define it, and its text only describes them.
pub const SCAN: &str = "changes";

/// A query as it is stored. It holds all that is needed to show its result, which outlasts its
/// source and its connector. Convert it to a [`QuerySpec`] to run it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Statement {
    /// A [`Language::key`](crate::query::connector::Language::key).
    pub language: String,
    pub text: String,
    /// The name of the result's view; empty for the default.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub view: String,
    /// Whether the result is the same for every time range.
    #[serde(default, rename = "timeless", skip_serializing_if = "std::ops::Not::not")]
    pub is_timeless: bool,
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub(crate) settings: Map<String, Value>,
}

/// A setting of a [`Statement`] that could not be converted to or from its type.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingError {
    #[error("the setting \"{name}\" cannot be stored: {cause}")]
    Unwritable { name: String, cause: String },
    #[error("the setting \"{name}\" cannot be read: {cause}")]
    Unreadable { name: String, cause: String },
    #[error("the setting \"{name}\" is missing")]
    Missing { name: String },
}

impl Statement {
    pub fn new(language: &str, text: &str) -> Self {
        Self { language: language.to_owned(), text: text.to_owned(), ..Self::default() }
    }

    /// Adds the value of a form field, as one line.
    #[must_use]
    pub fn with_field(mut self, name: FieldName, value: &str) -> Self {
        // Stored queries and shapes list the fields first, in the order of the form.
        let earlier = FieldName::ALL.into_iter().take_while(|own| *own != name);
        let place = earlier.filter(|own| self.field(*own).is_some()).count();
        self.settings.shift_insert(
            place,
            name.as_str().to_owned(),
            value.replace('\n', " ").into(),
        );
        self
    }

    /// Adds a setting.
    ///
    /// # Errors
    /// If the value cannot be serialized, or would be stored as null, as NaN would.
    pub fn try_with(
        mut self,
        name: &str,
        value: &(impl Serialize + ?Sized),
    ) -> Result<Self, SettingError> {
        let unwritable = |cause: String| SettingError::Unwritable { name: name.to_owned(), cause };
        let value = serde_json::to_value(value).map_err(|error| unwritable(error.to_string()))?;
        if value.is_null() {
            return Err(unwritable("it is empty, or a number that is not finite".to_owned()));
        }
        self.set(name, value);
        Ok(self)
    }

    /// Reads a setting that may be missing.
    ///
    /// # Errors
    /// If it has another type.
    pub fn try_get<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, SettingError> {
        let Some(value) = self.settings.get(name) else { return Ok(None) };
        T::deserialize(value).map(Some).map_err(|error| SettingError::Unreadable {
            name: name.to_owned(),
            cause: error.to_string(),
        })
    }

    /// Reads a setting.
    ///
    /// # Errors
    /// If it is missing or has another type.
    pub fn require<T: DeserializeOwned>(&self, name: &str) -> Result<T, SettingError> {
        self.try_get(name)?.ok_or_else(|| SettingError::Missing { name: name.to_owned() })
    }

    pub(crate) fn set(&mut self, name: &str, value: Value) {
        self.settings.insert(name.to_owned(), value);
    }

    /// The value of a form field, if it was filled in.
    pub fn field(&self, name: FieldName) -> Option<&str> {
        self.settings.get(name.as_str())?.as_str()
    }

    /// Drops a text that only describes the query, so that comparisons ignore its wording.
    #[must_use]
    pub fn without_description(mut self) -> Self {
        if self.language == SCAN {
            self.text.clear();
        }
        self
    }
}

impl From<Statement> for QuerySpec {
    fn from(statement: Statement) -> Self {
        Self::Statement(Box::new(statement))
    }
}

impl QuerySpec {
    /// The query, unless its language is built in.
    pub fn statement(&self) -> Option<&Statement> {
        let Self::Statement(statement) = self else { return None };
        Some(statement)
    }

    /// The [statement](Self::statement), if it is in this language.
    pub fn statement_in(&self, language: &str) -> Option<&Statement> {
        self.statement().filter(|statement| statement.language == language)
    }

    /// The name of the result's view; empty for the default.
    pub fn view_name(&self) -> &str {
        self.statement().map_or("", |statement| &statement.view)
    }

    /// Whether the query calls a tool of an MCP server.
    pub fn is_tool_call(&self) -> bool {
        self.statement_in(mcp::LANGUAGE).is_some()
    }

    /// The argument of a tool call that has a usual name for a PromQL expression. It may be in any
    /// language, unless the reply holds series.
    #[cfg(feature = "readers")]
    pub(crate) fn find_tool_expression(&self) -> Option<String> {
        let call = mcp::ToolCall::from_spec(self)?;
        let names = ["query", "expr", "expression", "promql"];
        names.iter().find_map(|name| call.arguments.get(*name)?.as_str()).map(str::to_owned)
    }

    /// Whether the connector ignores the time range. If so, it is neither limited nor shown.
    pub fn is_timeless(&self) -> bool {
        matches!(self, Self::Statement(statement) if statement.is_timeless)
    }
}
