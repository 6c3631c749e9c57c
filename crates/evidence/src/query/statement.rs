//! A query in any language other than PromQL and those of Elasticsearch.

use super::Ask;
use crate::connector::FieldName;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The language of a scan of metrics. Its settings define it, and its text only describes them.
pub const SCAN: &str = "changes";

/// A query as it is stored. It holds all that is needed to show its result, which outlasts its
/// source and its connector. Convert it to an [`Ask`] to run it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Statement {
    /// A [`Language::key`](crate::connector::Language::key).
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

impl Statement {
    pub fn new(language: &str, text: &str) -> Self {
        Self { language: language.to_owned(), text: text.to_owned(), ..Self::default() }
    }

    /// Adds a setting. A value that JSON cannot hold becomes null.
    #[must_use]
    pub fn with(mut self, name: &str, value: &(impl Serialize + ?Sized)) -> Self {
        self.settings.insert(name.to_owned(), serde_json::to_value(value).unwrap_or_default());
        self
    }

    /// Reads a setting. `None` if it is missing or has another type.
    pub fn get<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        T::deserialize(self.settings.get(name)?).ok()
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

impl Ask {
    /// The [statement](Self::statement), if it is in this language.
    pub fn statement_in(&self, language: &str) -> Option<Statement> {
        (self.language_key() == language).then(|| self.statement())?
    }

    pub fn is_esql(&self) -> bool {
        self.language_key() == "esql"
    }
}
