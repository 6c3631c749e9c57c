//! What pages and stored events know about a connector.

mod language;
mod template;

pub use language::{Completion, Field, FieldName, Language, View};
pub use template::{Input, Suggestions, Template};

use crate::query::stored::MARK;
use crate::query::{QuerySpec, SourceKind};

const PROMQL: &str = "promql";
const LUCENE: &str = "lucene";

/// A kind of source and its query languages.
#[derive(Clone, Debug, PartialEq, Eq)]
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

    /// Reads the descriptor from a source's `kind` and `time_field`.
    pub fn decode(kind: SourceKind, time_field: &str) -> Self {
        let Some(marked) = time_field.strip_prefix(MARK) else {
            return match kind {
                SourceKind::Prometheus => Self::prometheus(),
                SourceKind::Search => Self::search(),
            };
        };
        let mut lines = marked.split(MARK);
        Self::new(lines.next().unwrap_or_default(), Language::decode_all(lines))
    }

    /// Returns a source's `kind` and `time_field`. The latter is empty for a built-in connector.
    pub fn encode(&self) -> (SourceKind, String) {
        if self.has_metrics() {
            return (SourceKind::Prometheus, String::new());
        }
        if self.has_documents() {
            return (SourceKind::Search, String::new());
        }
        let lines = std::iter::once(self.kind.clone());
        let lines = lines.chain(self.languages.iter().flat_map(Language::encode));
        let marked = lines.flat_map(|line| [MARK.to_string(), line.replace(MARK, " ")]);
        (SourceKind::Search, marked.collect())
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn descriptors_survive_their_encoding() {
        let sql = Language::new("sql", "SQL", "").with_field(FieldName::Index, "Table", "");
        let mut plan = Language::new("plan", "Plan", "a b");
        (plan.view, plan.completion) = (View::Code, Some(Completion::Code));
        plan.range_subject = "A plan".to_owned();
        plan.templates = vec![Template::new("Step", "step[ {name}]")];
        plan.inputs = vec![Input::new("Name", "", Some(Suggestions::Paths))];
        let custom = Descriptor::new("database", vec![plan, sql]);
        for descriptor in [Descriptor::prometheus(), Descriptor::search(), custom] {
            let (kind, time_field) = descriptor.encode();
            assert_eq!(Descriptor::decode(kind, &time_field), descriptor);
        }
    }
}
