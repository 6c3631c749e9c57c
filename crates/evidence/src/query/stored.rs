//! The stored forms of a [`QuerySpec`]. No other module knows them.
//!
//! | Query | Stored form |
//! |---|---|
//! | A built-in language | [`BuiltIn`] |
//! | A [`Statement`] | Its fields: `{"language":"git","text":"log","view":"code","timeless":true}` |
//! | A request of the log explorer | Query DSL, with the task under the key `explore` |
//!
//! # The forms of version 0.2.0
//!
//! It stored the explorer's task as the last key of the body, and *packed* a statement into the
//! time field of ES|QL, as in `"\ngit\nview=code\nwindow=unused"`. That field starts with a line
//! break, which a real time field never does. The language follows, then a line for each other part.
//!
//! | Line | Part of the statement |
//! |---|---|
//! | `index=`, `time_field=`, `size=` | The form fields. A calculation's inputs are its `index` |
//! | `view=` | The view of the result |
//! | `window=unused` | It is timeless |
//! | `settings=` | All other settings, as a JSON object |
//!
//! A statement is still packed if its language could not be read back otherwise.

use crate::query::calculation::{INPUTS, has_inputs};
use crate::query::connector::FieldName;
use crate::query::explore::{ANNOTATION_KEY, Label, annotate, strip_annotation};
use crate::query::{QuerySpec, SCAN, Statement};
use crate::time::{Micros, Window};
use chrono::DateTime;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value, json};

/// Starts each line of a packed statement.
pub(super) const MARK: char = '\n';
const INPUT_SEPARATOR: &str = ", ";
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
    #[serde(skip)]
    Statement(Box<Statement>),
}

impl QuerySpec {
    /// Whether the stored form is one that version 0.2.0 cannot read.
    pub fn has_new_form(&self) -> bool {
        match self {
            Self::Statement(statement) => can_name_statement(&statement.language),
            _ => write_exploration(self).is_some(),
        }
    }
}

impl Serialize for QuerySpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Statement(statement) if self.has_new_form() => statement.serialize(serializer),
            Self::Statement(statement) => BuiltIn::serialize(&pack(statement), serializer),
            _ => match write_exploration(self) {
                Some(stored) => stored.serialize(serializer),
                None => BuiltIn::serialize(self, serializer),
            },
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
        return Ok(complete(Statement::deserialize(stored)?).into());
    }
    let task = stored.get_mut(ANNOTATION_KEY).map(Value::take).filter(Value::is_object);
    let mut spec = BuiltIn::deserialize(stored)?;
    if let QuerySpec::Esql { text, time_field } = &spec
        && let Some(packed) = time_field.strip_prefix(MARK)
    {
        return Ok(complete(unpack(text, packed)).into());
    }
    if let (QuerySpec::QueryDsl { text, .. }, Some(task)) = (&mut spec, task)
        && let Some(annotated) = annotate(text, &task)
    {
        *text = annotated;
    }
    Ok(spec)
}

/// A bracket comes from a redaction, which must not turn one language into another.
fn can_name_statement(language: &str) -> bool {
    !BUILT_IN.contains(&language) && !language.contains('[')
}

/// `None` unless the query is a request of the log explorer.
fn write_exploration(spec: &QuerySpec) -> Option<Value> {
    let QuerySpec::QueryDsl { index, text, time_field } = spec else { return None };
    let task = spec.annotation()?;
    Label::from_annotation(&task)?;
    let body = strip_annotation(text);
    // A body that someone typed with this key must be read back as it was.
    if annotate(&body, &task)? != *text {
        return None;
    }
    Some(json!({
        "language": "query_dsl",
        "index": index,
        "text": body,
        "time_field": time_field,
        (ANNOTATION_KEY): task,
    }))
}

fn pack(statement: &Statement) -> QuerySpec {
    let mut lines = vec![statement.language.clone()];
    let mut settings = statement.settings.clone();
    for name in FieldName::ALL {
        if let Some(value) = statement.field(name) {
            lines.push(format!("{}={value}", name.as_str()));
            settings.shift_remove(name.as_str());
        }
    }
    if !statement.view.is_empty() {
        lines.push(format!("view={}", statement.view));
    }
    if statement.is_timeless {
        lines.push("window=unused".to_owned());
    }
    if !settings.is_empty() {
        lines.push(format!("settings={}", Value::Object(settings)));
    }
    let time_field = lines.iter().flat_map(|line| [MARK.to_string(), line.replace(MARK, " ")]);
    QuerySpec::Esql { text: statement.text.clone(), time_field: time_field.collect() }
}

/// `packed` is the time field without its first mark.
fn unpack(text: &str, packed: &str) -> Statement {
    let mut lines = packed.split(MARK);
    let mut statement = Statement::new(lines.next().unwrap_or_default(), text);
    for (key, value) in lines.filter_map(|line| line.split_once('=')) {
        match key {
            "view" => value.clone_into(&mut statement.view),
            "window" => statement.is_timeless |= value == "unused",
            "settings" => {
                if let Ok(Value::Object(settings)) = serde_json::from_str(value) {
                    statement.settings.extend(settings);
                }
            }
            "index" if has_inputs(&statement.language) => {
                statement.set(INPUTS, value.split_terminator(INPUT_SEPARATOR).collect());
            }
            _ => {
                if let Some(name) = FieldName::parse(key) {
                    statement = statement.with_field(name, value);
                }
            }
        }
    }
    statement
}

/// Adds the settings that a stored statement may lack.
fn complete(mut statement: Statement) -> Statement {
    if has_inputs(&statement.language) && !statement.settings.contains_key(INPUTS) {
        statement.set(INPUTS, Value::Array(Vec::new()));
    }
    if statement.language == SCAN
        && statement.settings.keys().all(|key| FieldName::parse(key).is_some())
        && let Some((baseline, matchers)) = read_old_scan(&statement.text)
    {
        let matchers = matchers.into();
        statement.set("baseline", write_window(baseline));
        statement.set("matchers", matchers);
    }
    statement
}

/// Version 0.2.0 recorded the settings of a scan only as this sentence. Never reword it.
fn read_old_scan(text: &str) -> Option<(Window, &str)> {
    let (start, rest) = text.strip_prefix("What changed, compared with ")?.split_once(" to ")?;
    let (end, matchers) = rest.split_once(" in ").unwrap_or((rest, ""));
    let parse = |text| Some(Micros(DateTime::parse_from_rfc3339(text).ok()?.timestamp_micros()));
    Some((Window::new(parse(start)?, parse(end)?)?, matchers))
}

/// A [`Window`] as it is serialized. Writing it out keeps its serializer out of the first download.
fn write_window(window: Window) -> Value {
    let mut fields = Map::new();
    fields.insert("start".to_owned(), window.start.0.into());
    fields.insert("end".to_owned(), window.end.0.into());
    Value::Object(fields)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::connector::Descriptor;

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
        assert_eq!(
            (spec.language_name(), spec.time_field(), spec.view_name()),
            ("git", None, "code")
        );
        assert!(spec.has_new_form() && !Descriptor::search().accepts(&spec));

        let new = json!({ "language": "sql", "text": "x", "settings": { "index": "a=b" } });
        let spec = convert(old("x", "\nsql\nindex=a=b"), new);
        assert_eq!(spec.statement().unwrap().field(FieldName::Index), Some("a=b"));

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
    fn any_setting_survives_its_stored_form() {
        for language in ["trace", "[redacted]"] {
            let statement = Statement::new(language, "a\nb").try_with("size", &20).unwrap();
            let statement = statement.try_with("tags", &["a\nview=code", "b=c"]).unwrap();
            let spec = QuerySpec::from(statement.with_field(FieldName::Index, "x"));
            assert_eq!(convert(json!(spec), json!(spec)), spec);
        }
    }

    #[test]
    fn form_fields_are_stored_first_and_in_the_order_of_the_form() {
        let statement = Statement::new("sql", "x").try_with("limit", &1).unwrap();
        let statement = statement.with_field(FieldName::Size, "5");
        let spec = QuerySpec::from(statement.with_field(FieldName::Index, "a\nb"));
        assert_eq!(
            serde_json::to_string(&spec).unwrap(),
            r#"{"language":"sql","text":"x","settings":{"index":"a b","size":"5","limit":1}}"#
        );
    }
}
