//! What pages and stored events know about a connector.
//!
//! [`SourceKind`] and [`Ask`] are closed and name only the two built-in connectors. Any other one
//! uses their search variants, with a *marked* time field: one that starts with a line break, which
//! no form can send. Only this module reads or writes the marked form.
//!
//! | Value | Carrier | Marked time field |
//! |---|---|---|
//! | [`Descriptor`] | [`SourceKind::Search`] | The kind, then one line per language |
//! | [`CustomQuery`] | [`Ask::Esql`] | The language, then one `name=value` line per field |
//!
//! The query's text and fields are stored unescaped, so search and redaction see them as entered.

use crate::query::{Ask, SourceKind};

const MARK: char = '\n';
const PROMQL: &str = "promql";
const LUCENE: &str = "lucene";

/// A kind of source and its query languages.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Descriptor {
    /// The value of `kind` in the configuration file.
    pub kind: String,
    /// The first is the form's default.
    pub languages: Vec<Language>,
}

/// A query language and its form, which always has a text and a time range.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Language {
    /// The name in forms, the API and stored queries. Unique among all connectors.
    pub key: String,
    pub label: String,
    /// A query to show in the empty editor.
    pub example: String,
    pub fields: Vec<Field>,
}

/// An optional input of the query form.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Field {
    pub name: FieldName,
    pub label: String,
    pub placeholder: String,
}

/// The parameters that the form, REST and MCP can send. A language gives them its own labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldName {
    /// The part of the source to read, such as an index, a table or a folder.
    Index,
    /// The field that the time range filters on.
    TimeField,
    /// The number of items to return.
    Size,
}

/// A query in a language that is not built in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CustomQuery<'a> {
    pub language: &'a str,
    pub text: &'a str,
    /// The fields that were filled in.
    pub fields: Vec<(FieldName, &'a str)>,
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

    /// Reads the descriptor from a source's `kind` and `time_field`.
    pub fn decode(kind: SourceKind, time_field: &str) -> Self {
        let Some(marked) = time_field.strip_prefix(MARK) else {
            return match kind {
                SourceKind::Prometheus => Self::prometheus(),
                SourceKind::Search => Self::search(),
            };
        };
        let mut lines = marked.split(MARK);
        Self::new(lines.next().unwrap_or_default(), lines.filter_map(Language::decode).collect())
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
        (SourceKind::Search, mark(lines.chain(self.languages.iter().map(Language::encode))))
    }

    pub fn find_language(&self, key: &str) -> Option<&Language> {
        self.languages.iter().find(|language| language.key == key)
    }

    /// Whether the query is in one of the connector's languages.
    pub fn accepts(&self, query: &Ask) -> bool {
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
}

impl Language {
    pub fn new(key: &str, label: &str, example: &str) -> Self {
        Self { key: key.into(), label: label.into(), example: example.into(), fields: Vec::new() }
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

    fn encode(&self) -> String {
        let mut parts = vec![self.key.as_str(), &self.label, &self.example];
        for field in &self.fields {
            parts.extend([field.name.as_str(), field.label.as_str(), field.placeholder.as_str()]);
        }
        parts.iter().map(|part| part.replace('\t', " ")).collect::<Vec<_>>().join("\t")
    }

    fn decode(line: &str) -> Option<Self> {
        let mut parts = line.split('\t');
        let mut language = Self::new(parts.next()?, parts.next()?, parts.next()?);
        while let Some(name) = parts.next() {
            language = language.with_field(FieldName::parse(name)?, parts.next()?, parts.next()?);
        }
        Some(language)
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

    fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|name| name.as_str() == text)
    }
}

impl<'a> CustomQuery<'a> {
    pub fn encode(&self) -> Ask {
        let fields = self.fields.iter().map(|(name, value)| format!("{}={value}", name.as_str()));
        let time_field = mark(std::iter::once(self.language.to_owned()).chain(fields));
        Ask::Esql { text: self.text.to_owned(), time_field }
    }

    pub fn field(&self, name: FieldName) -> Option<&'a str> {
        self.fields.iter().find(|(own, _)| *own == name).map(|(_, value)| *value)
    }
}

impl Ask {
    /// The query, unless its language is built in. Ask this before matching on [`Ask::Esql`].
    pub fn custom(&self) -> Option<CustomQuery<'_>> {
        let Self::Esql { text, time_field } = self else { return None };
        let mut lines = time_field.strip_prefix(MARK)?.split(MARK);
        let language = lines.next()?;
        let pairs = lines.filter_map(|line| line.split_once('='));
        let fields = pairs.filter_map(|(name, value)| Some((FieldName::parse(name)?, value)));
        Some(CustomQuery { language, text, fields: fields.collect() })
    }

    /// The [`Language::key`] of the query's language.
    pub fn language_key(&self) -> &str {
        match self {
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => PROMQL,
            Self::QueryDsl { .. } if self.kql().is_some() => "kql",
            Self::QueryDsl { .. } => "dsl",
            Self::QueryString { .. } => LUCENE,
            Self::Esql { .. } => self.custom().map_or("esql", |custom| custom.language),
        }
    }

    /// Like [`language`](Self::language), with the key of a custom language.
    pub fn language_name(&self) -> &str {
        self.custom().map_or(self.language(), |custom| custom.language)
    }

    /// The value of a form field that repeats this query. A time field of `-` applies no window.
    pub fn find_field(&self, name: FieldName) -> Option<String> {
        if let Some(custom) = self.custom() {
            return custom.field(name).map(str::to_owned);
        }
        match (name, self) {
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
            | Self::Esql { time_field, .. } => {
                (!time_field.starts_with(MARK)).then_some(time_field.as_str())
            }
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => None,
        }
    }
}

fn mark(lines: impl Iterator<Item = String>) -> String {
    lines.flat_map(|line| [MARK.to_string(), line.replace(MARK, " ")]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn descriptors_survive_their_encoding() {
        let sql = Language::new("sql", "SQL", "").with_field(FieldName::Index, "Table", "");
        let custom = Descriptor::new("database", vec![sql, Language::new("plan", "Plan", "a b")]);
        for descriptor in [Descriptor::prometheus(), Descriptor::search(), custom] {
            let (kind, time_field) = descriptor.encode();
            assert_eq!(Descriptor::decode(kind, &time_field), descriptor);
        }
    }

    #[test]
    fn a_stored_custom_query_is_not_a_search() {
        let stored = r#"{"language":"esql","text":"SELECT 1","time_field":"\nsql\nindex=a=b"}"#;
        let ask: Ask = serde_json::from_str(stored).unwrap();
        let fields = vec![(FieldName::Index, "a=b")];
        assert_eq!(CustomQuery { language: "sql", text: "SELECT 1", fields }.encode(), ask);
        assert_eq!(ask.custom().unwrap().field(FieldName::Index), Some("a=b"));
        assert_eq!((ask.language_name(), ask.time_field()), ("sql", None));
        assert!(!Descriptor::search().accepts(&ask));
    }
}
