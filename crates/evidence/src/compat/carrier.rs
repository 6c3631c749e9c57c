//! Fits newer queries and sources into the released, closed types [`QuerySpec`] and [`SourceKind`],
//! and converts between those and the stored forms. No other module knows these encodings.
//!
//! # How a statement travels inside `QuerySpec`
//!
//! The released `Query`, `Event` and `State` hold a [`QuerySpec`], and `QuerySpec` cannot gain a
//! variant. So in memory, a [`Statement`] is put into [`QuerySpec::Esql`]: its text stays the text,
//! and all else is packed into `time_field`. That field is then *marked*: it starts with a line
//! break, which the time field of real ES|QL never does. The language follows, then one
//! `name=value` line for each other part. The git query `log` is held as
//!
//! ```text
//! QuerySpec::Esql { text: "log", time_field: "\ngit\nview=code\nwindow=unused" }
//! ```
//!
//! | Line | Part of the statement |
//! |---|---|
//! | `index=`, `time_field=`, `size=` | The form fields. A calculation's inputs are its `index` |
//! | `view=` | The view of the result |
//! | `window=unused` | It is timeless |
//! | `settings=` | All other settings, as a JSON object |
//!
//! `QuerySpec::from` packs a statement. [`QuerySpec::kind`] unpacks it in one pass, and returns
//! [`QueryKind::Statement`], so no caller mistakes it for ES|QL. The packed form is not stored or
//! sent: `QuerySpec` serializes the statement itself, here as
//! `{"language":"git","text":"log","view":"code","timeless":true}`.
//!
//! # Other carriers
//!
//! | Value | Carrier | Encoding |
//! |---|---|---|
//! | Task of the log explorer | [`QuerySpec::QueryDsl`] | The last key of the body |
//! | [`Descriptor`] | [`SourceKind::Search`] | A marked time field: the kind, then its languages |
//!
//! Version 0.2.0 stored the carriers themselves. They are still read, but no longer written.

mod constructors;

use crate::query::calculation::{INPUTS, has_inputs};
use crate::query::connector::{Descriptor, FieldName, Language, View};
use crate::query::explore::{ANNOTATION_KEY, Label};
use crate::query::{DslQuery, QueryKind, QuerySpec, SCAN, SourceKind, Statement, StatementRef};
use crate::time::{Micros, Window};
use chrono::DateTime;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value, json};

const MARK: char = '\n';
const CODE_VIEW: &str = "code";
const INPUT_SEPARATOR: &str = ", ";
const ANNOTATION_START: &str = ",\"explore\":";
/// The tags of [`BuiltIn`].
const BUILT_IN: [&str; 5] = ["promql_range", "promql_instant", "query_dsl", "query_string", "esql"];

/// The stored form of the built-in languages, and of every query up to 0.2.0.
#[derive(Serialize, Deserialize)]
#[serde(remote = "QuerySpec", tag = "language", rename_all = "snake_case")]
enum BuiltIn {
    PromqlRange {
        text: String,
        step_secs: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        piece_secs: Option<u32>,
    },
    PromqlInstant {
        text: String,
    },
    QueryDsl {
        index: String,
        text: String,
        time_field: String,
    },
    QueryString {
        index: String,
        text: String,
        time_field: String,
        size: u32,
    },
    Esql {
        text: String,
        time_field: String,
    },
}

impl Serialize for QuerySpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.to_new_form() {
            Some(stored) => stored.serialize(serializer),
            None => BuiltIn::serialize(self, serializer),
        }
    }
}

impl<'de> Deserialize<'de> for QuerySpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_stored(Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

fn read_stored(mut stored: Value) -> Result<QuerySpec, serde_json::Error> {
    if stored.get("language").and_then(Value::as_str).is_some_and(can_name_statement) {
        return Statement::deserialize(stored).map(QuerySpec::from);
    }
    let task = stored.get_mut(ANNOTATION_KEY).map(Value::take).filter(Value::is_object);
    let mut spec = BuiltIn::deserialize(stored)?;
    if let (QuerySpec::QueryDsl { text, .. }, Some(task)) = (&mut spec, task)
        && let Some(annotated) = annotate(text, &task)
    {
        *text = annotated;
    }
    Ok(spec.statement().map_or(spec, QuerySpec::from))
}

/// A bracket comes from a redaction, which must not turn one language into another.
fn can_name_statement(language: &str) -> bool {
    !BUILT_IN.contains(&language) && !language.contains('[')
}

fn annotate(body: &str, task: &Value) -> Option<String> {
    Some(format!("{}{ANNOTATION_START}{task}}}", body.strip_suffix('}')?))
}

/// Version 0.2.0 recorded the settings of a scan only as this sentence. Never reword it.
fn read_old_scan(text: &str) -> Option<(Window, &str)> {
    let (start, rest) = text.strip_prefix("What changed, compared with ")?.split_once(" to ")?;
    let (end, matchers) = rest.split_once(" in ").unwrap_or((rest, ""));
    let parse = |text| Some(Micros(DateTime::parse_from_rfc3339(text).ok()?.timestamp_micros()));
    Some((Window::new(parse(start)?, parse(end)?)?, matchers))
}

fn mark(lines: impl IntoIterator<Item = String>) -> String {
    lines.into_iter().flat_map(|line| [MARK.to_string(), line.replace(MARK, " ")]).collect()
}

/// A [`Window`] as it is serialized. Writing it out keeps its serializer out of the first download.
fn write_window(window: Window) -> Value {
    let mut fields = Map::new();
    fields.insert("start".to_owned(), window.start.0.into());
    fields.insert("end".to_owned(), window.end.0.into());
    Value::Object(fields)
}

/// `None` unless the inputs are a list of strings. Any other value stays among the settings.
fn join_inputs(inputs: &Value) -> Option<String> {
    let mut ids = Vec::new();
    for id in inputs.as_array()? {
        ids.push(id.as_str()?);
    }
    Some(ids.join(INPUT_SEPARATOR))
}

impl From<Statement> for QuerySpec {
    fn from(mut statement: Statement) -> Self {
        if has_inputs(&statement.language)
            && let Some(inputs) = statement.settings.get(INPUTS).and_then(join_inputs)
        {
            statement.settings.shift_remove(INPUTS);
            statement = statement.with_field(FieldName::Index, &inputs);
        }
        let Statement { language, text, view, is_timeless, mut settings } = statement;
        let mut lines = vec![language];
        for name in FieldName::ALL.map(FieldName::as_str) {
            if let Some(value) = settings.get(name).and_then(Value::as_str) {
                lines.push(format!("{name}={value}"));
                settings.shift_remove(name);
            }
        }
        if !view.is_empty() {
            lines.push(format!("view={view}"));
        }
        if is_timeless {
            lines.push("window=unused".to_owned());
        }
        if !settings.is_empty() {
            lines.push(format!("settings={}", Value::Object(settings)));
        }
        Self::Esql { text, time_field: mark(lines) }
    }
}

impl<'a> StatementRef<'a> {
    /// `packed` is a marked time field without its mark.
    fn unpack(text: &'a str, packed: &'a str) -> Self {
        let mut lines = packed.split(MARK);
        let language = lines.next().unwrap_or_default();
        let mut statement = Self { language, text, ..Self::default() };
        for line in lines {
            match line.split_once('=') {
                Some(("index", value)) => statement.index = Some(value),
                Some(("time_field", value)) => statement.time_field = Some(value),
                Some(("size", value)) => statement.size = Some(value),
                Some(("view", value)) => statement.view = value,
                Some(("window", "unused")) => statement.is_timeless = true,
                Some(("settings", value)) => statement.other_settings = Some(value),
                _ => {}
            }
        }
        statement
    }

    /// An owned copy, with all its settings.
    pub fn to_statement(&self) -> Statement {
        let mut statement = Statement::new(self.language, self.text);
        statement.view = self.view.to_owned();
        statement.is_timeless = self.is_timeless;
        if has_inputs(self.language) {
            statement.set(INPUTS, split_inputs(self.index).collect());
        } else {
            for name in FieldName::ALL {
                if let Some(value) = self.field(name) {
                    statement.set(name.as_str(), value.into());
                }
            }
        }
        if let Some(settings) = self.other_settings {
            if let Ok(Value::Object(settings)) = serde_json::from_str(settings) {
                statement.settings.extend(settings);
            }
        } else if self.language == SCAN
            && let Some((baseline, matchers)) = read_old_scan(self.text)
        {
            statement.set("baseline", write_window(baseline));
            statement.set("matchers", matchers.into());
        }
        statement
    }
}

fn split_inputs(joined: Option<&str>) -> impl Iterator<Item = &str> {
    joined.unwrap_or_default().split_terminator(INPUT_SEPARATOR)
}

impl DslQuery<'_> {
    pub(crate) fn read_annotation(&self) -> Option<Value> {
        let (_, rest) = self.text.rsplit_once(ANNOTATION_START)?;
        // For a key of a nested object, more than one brace would remain.
        serde_json::from_str(rest.strip_suffix('}')?).ok()
    }

    /// The body without the task. Only for a request of the log explorer.
    pub(crate) fn strip_annotation(&self) -> String {
        match self.text.rsplit_once(ANNOTATION_START) {
            Some((body, _)) => format!("{body}}}"),
            None => self.text.to_owned(),
        }
    }

    fn to_new_form(self) -> Option<Value> {
        let task = self.read_annotation()?;
        Label::from_annotation(&task)?;
        let body = self.strip_annotation();
        // A body that someone typed with this key must be read back as it was.
        if annotate(&body, &task)? != self.text {
            return None;
        }
        Some(json!({
            "language": "query_dsl",
            "index": self.index,
            "text": body,
            "time_field": self.time_field,
            (ANNOTATION_KEY): task,
        }))
    }
}

impl QuerySpec {
    /// The typed view of the query. Match on this instead of the variants of `QuerySpec`.
    pub fn kind(&self) -> QueryKind<'_> {
        match self {
            Self::PromqlRange { text, step_secs, piece_secs } => {
                QueryKind::PromqlRange { text, step_secs: *step_secs, piece_secs: *piece_secs }
            }
            Self::PromqlInstant { text } => QueryKind::PromqlInstant { text },
            Self::QueryDsl { index, text, time_field } => {
                QueryKind::Dsl(DslQuery { index, text, time_field })
            }
            Self::QueryString { index, text, time_field, size } => {
                QueryKind::Lucene { index, text, time_field, size: *size }
            }
            Self::Esql { text, time_field } => match time_field.strip_prefix(MARK) {
                Some(packed) => QueryKind::Statement(StatementRef::unpack(text, packed)),
                None => QueryKind::Esql { text, time_field },
            },
        }
    }

    /// The query text as the user entered it.
    pub fn text(&self) -> &str {
        match self {
            Self::PromqlRange { text, .. }
            | Self::PromqlInstant { text }
            | Self::QueryDsl { text, .. }
            | Self::QueryString { text, .. }
            | Self::Esql { text, .. } => text,
        }
    }

    /// The IDs that a calculation reads; none for any other query.
    pub fn inputs(&self) -> impl Iterator<Item = &str> {
        split_inputs(match self.kind() {
            QueryKind::Statement(statement) if has_inputs(statement.language) => statement.index,
            _ => None,
        })
    }

    /// Whether the stored form is one that version 0.2.0 cannot read.
    pub fn has_new_form(&self) -> bool {
        self.to_new_form().is_some()
    }

    #[doc(hidden)]
    pub fn is_esql(&self) -> bool {
        self.language_key() == "esql"
    }

    #[doc(hidden)]
    pub fn custom(&self) -> Option<CustomQuery<'_>> {
        let QueryKind::Statement(statement) = self.kind() else { return None };
        let read_field = |name| Some((name, statement.field(name)?));
        Some(CustomQuery {
            language: statement.language,
            text: statement.text,
            fields: FieldName::ALL.into_iter().filter_map(read_field).collect(),
            view: self.view(),
            is_timeless: statement.is_timeless,
        })
    }

    #[doc(hidden)]
    pub fn view(&self) -> View {
        if self.view_name() == CODE_VIEW { View::Code } else { View::Data }
    }

    fn to_new_form(&self) -> Option<Value> {
        match self.kind() {
            QueryKind::Dsl(dsl) => dsl.to_new_form(),
            QueryKind::Statement(statement) if can_name_statement(statement.language) => {
                serde_json::to_value(statement.to_statement()).ok()
            }
            _ => None,
        }
    }
}

/// These cannot report a failed conversion. Use [`Statement::try_with`] and [`Statement::try_get`].
#[doc(hidden)]
impl Statement {
    /// Adds a setting, unless the value cannot be serialized.
    #[must_use]
    pub fn with(mut self, name: &str, value: &(impl Serialize + ?Sized)) -> Self {
        if let Ok(value) = serde_json::to_value(value) {
            self.set(name, value);
        }
        self
    }

    /// `None` if the setting is missing or has another type.
    pub fn get<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        self.try_get(name).ok().flatten()
    }
}

impl Descriptor {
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
        (SourceKind::Search, mark(lines.chain(self.languages.iter().flat_map(Language::encode))))
    }
}

/// Superseded by [`Statement`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CustomQuery<'a> {
    pub language: &'a str,
    pub text: &'a str,
    pub fields: Vec<(FieldName, &'a str)>,
    pub view: View,
    pub is_timeless: bool,
}

impl<'a> CustomQuery<'a> {
    pub fn encode(&self) -> QuerySpec {
        let mut statement = Statement::new(self.language, self.text);
        statement.view = if self.view == View::Code { CODE_VIEW } else { "" }.to_owned();
        statement.is_timeless = self.is_timeless;
        for (name, value) in &self.fields {
            statement = statement.with_field(*name, value);
        }
        statement.into()
    }

    pub fn field(&self, name: FieldName) -> Option<&'a str> {
        self.fields.iter().find(|(own, _)| *own == name).map(|(_, value)| *value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a query as 0.2.0 stored it, and checks that it is the same when stored again.
    fn convert(old: Value, new: Value) -> QuerySpec {
        let spec: QuerySpec = serde_json::from_value(old).unwrap();
        assert_eq!(json!(spec), new);
        assert_eq!(serde_json::from_value::<QuerySpec>(new).unwrap(), spec);
        spec
    }

    fn old(text: &str, time_field: &str) -> Value {
        json!({ "language": "esql", "text": text, "time_field": time_field })
    }

    #[test]
    fn old_queries_are_read_as_what_they_are() {
        let new = json!({ "language": "git", "text": "log", "view": "code", "timeless": true });
        let spec = convert(old("log", "\ngit\nview=code\nwindow=unused"), new);
        assert_eq!(spec.custom().unwrap().encode(), spec);
        assert_eq!(
            (spec.language_name(), spec.time_field(), spec.view()),
            ("git", None, View::Code)
        );
        assert!(spec.has_new_form() && !Descriptor::search().accepts(&spec));

        let new = json!({ "language": "sql", "text": "x", "settings": { "index": "a=b" } });
        let spec = convert(old("x", "\nsql\nindex=a=b"), new);
        assert_eq!(spec.custom().unwrap().field(FieldName::Index), Some("a=b"));

        let settings = json!({ "inputs": ["E-1", "E-2"] });
        let new = json!({ "language": "calculation", "text": "x", "settings": settings });
        let spec = convert(old("x", "\ncalculation\nindex=E-1, E-2"), new);
        assert_eq!(spec, QuerySpec::calculation("x", &["E-1".into(), "E-2".into()]));

        let text = r#"What changed, compared with 1970-01-01T00:01:00Z to 1970-01-01T00:02:00Z in a="to be in""#;
        let baseline = json!({ "start": 60_000_000, "end": 120_000_000 });
        let settings = json!({ "baseline": baseline, "matchers": r#"a="to be in""# });
        let new = json!({ "language": "changes", "text": text, "settings": settings });
        convert(old(text, "\nchanges"), new);
    }

    #[test]
    fn the_task_of_the_explorer_is_stored_beside_its_request() {
        let dsl = |text: &str| json!({ "language": "query_dsl", "index": "i", "text": text, "time_field": "t" });
        let mut new = dsl(r#"{"size":1}"#);
        new["explore"] = json!({ "title": "All logs", "kind": "lines" });
        convert(dsl(r#"{"size":1,"explore":{"title":"All logs","kind":"lines"}}"#), new);
        let typed = dsl(r#"{"size":1,"explore": {"title": "a", "kind": "b"}}"#);
        assert!(!convert(typed.clone(), typed).has_new_form());
    }

    #[test]
    fn a_language_is_never_read_as_another() {
        for stored in [old("FROM a", "at"), old("x", "\nquery_string"), old("x", "\n[redacted]")] {
            assert!(!convert(stored.clone(), stored).has_new_form());
        }
        let redacted = json!({ "language": "[redacted]_instant", "text": "up" });
        assert!(serde_json::from_value::<QuerySpec>(redacted).is_err());
    }

    #[test]
    fn any_setting_survives_its_carrier() {
        let statement = Statement::new("trace", "a\nb").with("size", &20).with("index", "x");
        let statement = statement.with("tags", &["a\nview=code", "b=c"]);
        assert_eq!(QuerySpec::from(statement.clone()).statement(), Some(statement));
    }
}
