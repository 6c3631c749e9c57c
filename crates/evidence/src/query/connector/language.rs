//! A query language, and all that the query form and the result pages need to know about it.

use super::{Input, PROMQL, Template};
use serde::{Deserialize, Serialize};

/// A query language and its form, which always has a text and a time range.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Language {
    /// The name in forms, the API and stored queries. Unique among all connectors.
    pub key: String,
    pub label: String,
    /// A query to show in the empty editor.
    pub example: String,
    pub fields: Vec<Field>,
    pub view: View,
    /// `None` leaves it to the editor, which knows only the built-in languages.
    pub completion: Option<Completion>,
    /// If the time range applies to only some queries, the subject of "… covers RANGE".
    pub range_subject: String,
    /// The queries that the form can write.
    pub templates: Vec<Template>,
    /// The inputs of the templates, in the order of the form.
    pub inputs: Vec<Input>,
}

/// How a result is shown, cited and exported.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum View {
    /// A chart, a table or log lines, depending on the data.
    #[default]
    Data,
    /// Commits, diffs and files. See [`code`](crate::query::code) for what the language must provide.
    Code,
}

/// What the editor completes, with the names that the source lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Completion {
    /// The fields of the form's index.
    Fields,
    /// The first words of the templates, then revisions and paths.
    Code,
}

/// An optional input of the query form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Field {
    pub name: FieldName,
    pub label: String,
    pub placeholder: String,
}

/// The parameters that the form, REST and MCP can send. A language gives them its own labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FieldName {
    /// The part of the source to read, such as an index, a table or a folder.
    Index,
    /// The field that the time range filters on.
    TimeField,
    /// The number of items to return.
    Size,
}

impl Language {
    pub fn new(key: &str, label: &str, example: &str) -> Self {
        Self { key: key.into(), label: label.into(), example: example.into(), ..Self::default() }
    }

    #[must_use]
    pub fn with_field(mut self, name: FieldName, label: &str, placeholder: &str) -> Self {
        self.fields.push(Field { name, label: label.into(), placeholder: placeholder.into() });
        self
    }

    pub fn find_field(&self, name: FieldName) -> Option<&Field> {
        self.fields.iter().find(|field| field.name == name)
    }

    /// Whether the form has a step, and a query can be evaluated at one instant.
    pub fn has_step(&self) -> bool {
        self.key == PROMQL
    }
}

impl Completion {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Fields => "fields",
            Self::Code => "code",
        }
    }
}

impl FieldName {
    /// In the order of the form.
    pub const ALL: [Self; 3] = [Self::Index, Self::TimeField, Self::Size];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Index => "index",
            Self::TimeField => "time_field",
            Self::Size => "size",
        }
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|name| name.as_str() == text)
    }
}
