//! Fits newer queries and sources into the released, closed types [`Ask`] and [`SourceKind`], and
//! converts between those and the stored forms. No other module knows these encodings.
//!
//! A *marked* time field starts with a line break, which no form can send.
//!
//! | Value | Carrier | Encoding |
//! |---|---|---|
//! | [`Statement`] | [`Ask::Esql`] | A marked time field: the language, then `name=value` lines |
//! | Task of the log explorer | [`Ask::QueryDsl`] | The last key of the body |
//! | [`Descriptor`] | [`SourceKind::Search`] | A marked time field: the kind, then its languages |
//!
//! Version 0.2.0 stored the carriers themselves. They are still read, but no longer written.

use crate::calculation::{INPUTS, LANGUAGE as CALCULATION};
use crate::connector::{Descriptor, FieldName, Language, View};
use crate::explore::ANNOTATION_KEY;
use crate::query::{Ask, SCAN, SourceKind, Statement};
use crate::time::{Micros, Window};
use chrono::DateTime;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};
use std::borrow::Cow;

const MARK: char = '\n';
const CODE_VIEW: &str = "code";
const INPUT_SEPARATOR: &str = ", ";
const ANNOTATION_START: &str = ",\"explore\":";
/// The tags of [`BuiltIn`].
const BUILT_IN: [&str; 5] = ["promql_range", "promql_instant", "query_dsl", "query_string", "esql"];

/// The stored form of the built-in languages, and of every query up to 0.2.0.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Ask", tag = "language", rename_all = "snake_case")]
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

impl Serialize for Ask {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.to_new_form() {
            Some(stored) => stored.serialize(serializer),
            None => BuiltIn::serialize(self, serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Ask {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_stored(Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

fn read_stored(mut stored: Value) -> Result<Ask, serde_json::Error> {
    if stored.get("language").and_then(Value::as_str).is_some_and(can_name_statement) {
        return Statement::deserialize(stored).map(Ask::from);
    }
    let task = stored.get_mut(ANNOTATION_KEY).map(Value::take).filter(Value::is_object);
    let mut ask = BuiltIn::deserialize(stored)?;
    if let (Ask::QueryDsl { text, .. }, Some(task)) = (&mut ask, task)
        && let Some(annotated) = annotate(text, &task)
    {
        *text = annotated;
    }
    Ok(ask.statement().map_or(ask, Ask::from))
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

impl From<Statement> for Ask {
    fn from(mut statement: Statement) -> Self {
        if statement.language == CALCULATION
            && let Some(inputs) = statement.get::<Vec<String>>(INPUTS)
        {
            statement.settings.shift_remove(INPUTS);
            statement = statement.with(FieldName::Index.as_str(), &inputs.join(INPUT_SEPARATOR));
        }
        let Statement { language, text, view, is_timeless, mut settings } = statement;
        let mut lines = vec![language];
        for name in FieldName::ALL.map(FieldName::as_str) {
            if let Some(value) = settings.get(name).and_then(Value::as_str) {
                lines.push(format!("{name}={value}"));
                settings.shift_remove(name);
            }
        }
        lines.extend((!view.is_empty()).then(|| format!("view={view}")));
        lines.extend(is_timeless.then(|| "window=unused".to_owned()));
        if !settings.is_empty() {
            lines.push(format!("settings={}", Value::Object(settings)));
        }
        Self::Esql { text, time_field: mark(lines) }
    }
}

impl Ask {
    /// The query, unless its language is built in.
    pub fn statement(&self) -> Option<Statement> {
        let mut statement = Statement::new(self.statement_language()?, self.text());
        statement.view = self.view_name().to_owned();
        statement.is_timeless = self.is_timeless();
        if statement.language == CALCULATION {
            statement = statement.with(INPUTS, &self.inputs().collect::<Vec<_>>());
        } else {
            for name in FieldName::ALL.map(FieldName::as_str) {
                let value = self.find_marked(name);
                statement.settings.extend(value.map(|value| (name.to_owned(), value.into())));
            }
        }
        if let Some(settings) = self.find_marked("settings") {
            if let Ok(Value::Object(settings)) = serde_json::from_str(settings) {
                statement.settings.extend(settings);
            }
        } else if statement.language == SCAN
            && let Some((baseline, matchers)) = read_old_scan(self.text())
        {
            statement = statement.with("baseline", &baseline).with("matchers", matchers);
        }
        Some(statement)
    }

    /// The name of the result's view; empty for the default.
    pub fn view_name(&self) -> &str {
        self.find_marked("view").unwrap_or_default()
    }

    /// Whether the connector ignores the time range. If so, it is neither limited nor shown.
    pub fn is_timeless(&self) -> bool {
        self.find_marked("window") == Some("unused")
    }

    /// The IDs that a calculation reads; none for any other query.
    pub fn inputs(&self) -> impl Iterator<Item = &str> {
        let inputs = self.find_marked(FieldName::Index.as_str()).filter(|_| self.is_calculation());
        inputs.unwrap_or_default().split_terminator(INPUT_SEPARATOR)
    }

    /// The task that the log explorer recorded with its request.
    pub fn annotation(&self) -> Option<Value> {
        let Self::QueryDsl { text, .. } = self else { return None };
        let (_, rest) = text.rsplit_once(ANNOTATION_START)?;
        // For a key of a nested object, more than one brace would remain.
        serde_json::from_str(rest.strip_suffix('}')?).ok()
    }

    /// Whether the stored form is one that version 0.2.0 cannot read.
    pub fn has_new_form(&self) -> bool {
        self.to_new_form().is_some()
    }

    #[doc(hidden)]
    pub fn custom(&self) -> Option<CustomQuery<'_>> {
        let language = self.statement_language()?;
        let pairs = self.marked_lines()?.skip(1).filter_map(|line| line.split_once('='));
        let fields = pairs.filter_map(|(name, value)| Some((FieldName::parse(name)?, value)));
        let (text, view, is_timeless) = (self.text(), self.view(), self.is_timeless());
        Some(CustomQuery { language, text, fields: fields.collect(), view, is_timeless })
    }

    #[doc(hidden)]
    pub fn view(&self) -> View {
        if self.view_name() == CODE_VIEW { View::Code } else { View::Data }
    }

    pub(crate) fn statement_language(&self) -> Option<&str> {
        self.marked_lines()?.next()
    }

    pub(crate) fn find_marked(&self, name: &str) -> Option<&str> {
        self.marked_lines()?.skip(1).find_map(|line| line.strip_prefix(name)?.strip_prefix('='))
    }

    pub(crate) fn strip_annotation(&self) -> Cow<'_, str> {
        match self.exploration().and(self.text().rsplit_once(ANNOTATION_START)) {
            Some((body, _)) => Cow::Owned(format!("{body}}}")),
            None => Cow::Borrowed(self.text()),
        }
    }

    fn marked_lines(&self) -> Option<std::str::Split<'_, char>> {
        let Self::Esql { time_field, .. } = self else { return None };
        Some(time_field.strip_prefix(MARK)?.split(MARK))
    }

    fn to_new_form(&self) -> Option<Value> {
        let Self::QueryDsl { index, text, time_field } = self else {
            let statement = self.statement().filter(|it| can_name_statement(&it.language))?;
            return serde_json::to_value(statement).ok();
        };
        let (task, body) = (self.annotation()?, self.strip_annotation());
        // A body that someone typed with this key must be read back as it was.
        (annotate(&body, &task)? == *text).then(|| {
            json!({
                "language": "query_dsl",
                "index": index,
                "text": body,
                "time_field": time_field,
                (ANNOTATION_KEY): task,
            })
        })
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
    pub fn encode(&self) -> Ask {
        let mut statement = Statement::new(self.language, self.text);
        statement.view = if self.view == View::Code { CODE_VIEW } else { "" }.to_owned();
        statement.is_timeless = self.is_timeless;
        let fields = self.fields.iter();
        fields
            .fold(statement, |statement, (name, value)| statement.with(name.as_str(), value))
            .into()
    }

    pub fn field(&self, name: FieldName) -> Option<&'a str> {
        self.fields.iter().find(|(own, _)| *own == name).map(|(_, value)| *value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a query as 0.2.0 stored it, and checks that it is the same when stored again.
    fn convert(old: Value, new: Value) -> Ask {
        let ask: Ask = serde_json::from_value(old).unwrap();
        assert_eq!(json!(ask), new);
        assert_eq!(serde_json::from_value::<Ask>(new).unwrap(), ask);
        ask
    }

    fn old(text: &str, time_field: &str) -> Value {
        json!({ "language": "esql", "text": text, "time_field": time_field })
    }

    #[test]
    fn old_queries_are_read_as_what_they_are() {
        let new = json!({ "language": "git", "text": "log", "view": "code", "timeless": true });
        let ask = convert(old("log", "\ngit\nview=code\nwindow=unused"), new);
        assert_eq!(ask.custom().unwrap().encode(), ask);
        assert_eq!((ask.language_name(), ask.time_field(), ask.view()), ("git", None, View::Code));
        assert!(ask.has_new_form() && !Descriptor::search().accepts(&ask));

        let new = json!({ "language": "sql", "text": "x", "settings": { "index": "a=b" } });
        let ask = convert(old("x", "\nsql\nindex=a=b"), new);
        assert_eq!(ask.custom().unwrap().field(FieldName::Index), Some("a=b"));

        let settings = json!({ "inputs": ["E-1", "E-2"] });
        let new = json!({ "language": "calculation", "text": "x", "settings": settings });
        let ask = convert(old("x", "\ncalculation\nindex=E-1, E-2"), new);
        assert_eq!(ask, Ask::calculation("x", &["E-1".into(), "E-2".into()]));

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
        assert!(serde_json::from_value::<Ask>(redacted).is_err());
    }

    #[test]
    fn any_setting_survives_its_carrier() {
        let statement = Statement::new("trace", "a\nb").with("size", &20).with("index", "x");
        let statement = statement.with("tags", &["a\nview=code", "b=c"]);
        assert_eq!(Ask::from(statement.clone()).statement(), Some(statement));
    }
}
