//! What pages and stored events know about a connector.

mod language;
mod template;

pub use language::{Completion, Field, FieldName, Language, View};
pub use template::{Input, Suggestions, Template};

use crate::query::{QuerySpec, SourceKind};
use serde::{Deserialize, Serialize};

const PROMQL: &str = "promql";
const LUCENE: &str = "lucene";

/// A kind of source and its query languages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Descriptor {
    /// The value of `kind` in the configuration file.
    pub kind: String,
    /// The first is the form's default.
    pub languages: Vec<Language>,
}

impl Descriptor {
    pub fn new(kind: &str, languages: Vec<Language>) -> Self {
        Self { kind: kind.to_owned(), languages }
    }

    pub fn prometheus() -> Self {
        let example = "sum by (code) (rate(http_requests_total[5m]))";
        Self::new("prometheus", vec![Language::new(PROMQL, "PromQL", example)])
    }

    pub fn search() -> Self {
        let language = |key: &str, label: &str, example: &str| {
            Language::new(key, label, example).with_field(FieldName::TimeField, "Time field", "")
        };
        let index = |language: Language| language.with_field(FieldName::Index, "Index", "");
        let lines = |language: Language| index(language).with_field(FieldName::Size, "Lines", "20");
        let languages = vec![
            index(language("dsl", "Query DSL", r#"{"query": {"match": {"message": "timeout"}}}"#)),
            lines(language("kql", "KQL", r#"level: ERROR and message: "timed out""#)),
            lines(language(LUCENE, "Query string", "level:ERROR AND timeout")),
            language("esql", "ES|QL", "FROM logs-* | STATS COUNT(*) BY level"),
        ];
        Self::new("search", languages)
    }

    pub fn find_language(&self, key: &str) -> Option<&Language> {
        self.languages.iter().find(|language| language.key == key)
    }

    /// Whether the query is in one of the connector's languages.
    pub fn accepts(&self, query: &QuerySpec) -> bool {
        self.find_language(query.language_key()).is_some()
    }

    /// Whether the source answers PromQL with time series.
    pub fn has_metrics(&self) -> bool {
        self.find_language(PROMQL).is_some()
    }

    /// Whether the source searches documents, and so has a default index and time field.
    pub fn has_documents(&self) -> bool {
        self.find_language(LUCENE).is_some()
    }

    /// Whether a query is the call of an [MCP tool](crate::query::mcp).
    pub fn has_tools(&self) -> bool {
        self.find_language(crate::query::mcp::LANGUAGE).is_some()
    }

    /// Whether the default language reads [code](crate::query::code).
    pub fn has_code(&self) -> bool {
        self.languages.first().is_some_and(|language| language.view == View::Code)
    }

    /// `None` unless its languages are built in.
    pub fn source_kind(&self) -> Option<SourceKind> {
        if self.has_metrics() {
            return Some(SourceKind::Prometheus);
        }
        self.has_documents().then_some(SourceKind::Search)
    }
}

impl QuerySpec {
    /// The [`Language::key`] of the query's language.
    pub fn language_key(&self) -> &str {
        match self {
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => PROMQL,
            Self::QueryDsl { .. } if self.kql().is_some() => "kql",
            Self::QueryDsl { .. } => "dsl",
            Self::QueryString { .. } => LUCENE,
            Self::Esql { .. } => "esql",
            Self::Statement(statement) => &statement.language,
        }
    }

    /// Like [`language`](Self::language), with the key of a custom language.
    pub fn language_name(&self) -> &str {
        match self {
            Self::Statement(statement) => &statement.language,
            _ => self.language(),
        }
    }

    /// The value of a form field that repeats this query. A time field of `-` applies no window.
    pub fn find_field(&self, name: FieldName) -> Option<String> {
        match (name, self) {
            (_, Self::Statement(statement)) => statement.field(name).map(str::to_owned),
            (FieldName::Index, _) => self.index().map(str::to_owned),
            (FieldName::TimeField, _) => {
                self.time_field().map(|field| if field.is_empty() { "-" } else { field }.to_owned())
            }
            (FieldName::Size, Self::QueryString { size, .. }) => Some(size.to_string()),
            (FieldName::Size, _) => self.kql().map(|kql| kql.size.to_string()),
        }
    }

    /// The date field that a search's window filters on. Empty if the window is not applied.
    pub fn time_field(&self) -> Option<&str> {
        match self {
            Self::QueryDsl { time_field, .. }
            | Self::QueryString { time_field, .. }
            | Self::Esql { time_field, .. } => Some(time_field),
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } | Self::Statement(_) => None,
        }
    }
}
