//! Converts between a tool's arguments and the text of its form's fields.

use super::schema::{Kind, Parameter};
use super::to_plain_text;
use ledger::model::refusal::Refusal;
use serde_json::{Map, Value};
use service_types::tools::{Control, ToolField, refuse_argument};

/// Enough to explain a field, without hiding the next one.
const MAX_DESCRIPTION_CHARS: usize = 240;
/// About what a one-line field shows.
const MAX_LINE_CHARS: usize = 60;
/// A schema that allows more than this expects more than a name or a URL.
const MAX_SHORT_TEXT_CHARS: u64 = 2_048;
/// Schemas rarely mark long text, so the last word of its name does.
const LONG_TEXT_NAMES: [&str; 10] = [
    "query",
    "sql",
    "promql",
    "logql",
    "expr",
    "expression",
    "statement",
    "body",
    "script",
    "code",
];

/// `given` is the argument of the call that is being edited.
pub(crate) fn describe_field(parameter: &Parameter, given: Option<&Value>) -> ToolField {
    // An optional argument stays empty, so that the server applies its own default.
    let initial = given.or(parameter.default.as_ref().filter(|_| parameter.is_required));
    let mut field = ToolField::default();
    field.name.clone_from(&parameter.name);
    field.is_required = parameter.is_required && !parameter.is_nullable;
    field.note = write_note(parameter, field.is_required);
    field.description = to_plain_text(&parameter.description, MAX_DESCRIPTION_CHARS);
    field.placeholder = to_plain_text(&write_placeholder(parameter), MAX_LINE_CHARS);
    field.value = initial.map(|value| write_value(parameter, value)).unwrap_or_default();
    field.control = match &parameter.kind {
        Kind::Choice(values) => {
            let choices = values.iter().map(|value| write_value(parameter, value));
            field.choices = choices.filter(|choice| !choice.is_empty()).collect();
            Control::Choice
        }
        Kind::Text if is_long(parameter, &field.value) => Control::Lines,
        Kind::Text | Kind::Number | Kind::Integer => Control::Line,
        Kind::Array | Kind::Object | Kind::Json => Control::Lines,
    };
    field
}

fn write_note(parameter: &Parameter, is_required: bool) -> String {
    let mut parts: Vec<_> = name_kind(&parameter.kind).into_iter().collect();
    if !is_required {
        parts.push("optional");
    }
    parts.join(", ")
}

/// `None` if the control makes it obvious.
fn name_kind(kind: &Kind) -> Option<&'static str> {
    match kind {
        Kind::Text | Kind::Choice(_) => None,
        Kind::Number => Some("number"),
        Kind::Integer => Some("whole number"),
        Kind::Array => Some("JSON array"),
        Kind::Object => Some("JSON object"),
        Kind::Json => Some("JSON value"),
    }
}

fn write_placeholder(parameter: &Parameter) -> String {
    let default = parameter.default.as_ref().map(|default| write_value(parameter, default));
    if let Some(default) = default.filter(|default| !default.is_empty() && !parameter.is_required) {
        return format!("Default: {default}");
    }
    let keys: Vec<_> = parameter.keys.iter().map(|key| format!("\"{key}\": …")).collect();
    if keys.is_empty() { String::new() } else { format!("{{{}}}", keys.join(", ")) }
}

/// A one-line field would remove the line breaks of `value`.
fn is_long(parameter: &Parameter, value: &str) -> bool {
    let name = parameter.name.to_lowercase();
    let last_word = name.rsplit(['_', '-']).next().unwrap_or_default();
    LONG_TEXT_NAMES.contains(&last_word)
        || parameter.max_length.is_some_and(|length| length > MAX_SHORT_TEXT_CHARS)
        || value.contains('\n')
        || value.chars().count() > MAX_LINE_CHARS
}

pub(crate) fn write_value(parameter: &Parameter, value: &Value) -> String {
    match (&parameter.kind, value) {
        (_, Value::Null) if parameter.is_required && parameter.is_nullable => String::new(),
        (Kind::Text | Kind::Choice(_), Value::String(text)) => text.clone(),
        _ => value.to_string(),
    }
}

/// `typed` has the name and text of each field. An empty field is omitted, or is null if the tool
/// requires the argument and accepts that.
pub(crate) fn parse_arguments<'a>(
    parameters: &[Parameter],
    typed: impl Iterator<Item = (&'a str, &'a str)>,
) -> Result<Map<String, Value>, Refusal> {
    let mut arguments = Map::new();
    for (name, text) in typed.filter(|(_, text)| !text.trim().is_empty()) {
        let parameter = parameters.iter().find(|parameter| parameter.name == name);
        let parameter =
            parameter.ok_or_else(|| refuse_argument(name, "the tool has no such argument"))?;
        let value = parse_value(parameter, text).map_err(|why| refuse_argument(name, &why))?;
        arguments.insert(name.to_owned(), value);
    }
    for parameter in parameters.iter().filter(|parameter| parameter.is_required) {
        if !parameter.is_nullable && !arguments.contains_key(&parameter.name) {
            return Err(refuse_argument(&parameter.name, "it is required"));
        }
        arguments.entry(parameter.name.clone()).or_insert(Value::Null);
    }
    Ok(arguments)
}

fn parse_value(parameter: &Parameter, text: &str) -> Result<Value, String> {
    let quoted = || format!("\"{}\"", to_plain_text(text, MAX_LINE_CHARS));
    let has_kind: fn(&Value) -> bool = match &parameter.kind {
        // Browsers send every line break as CRLF.
        Kind::Text => return Ok(text.replace("\r\n", "\n").into()),
        Kind::Choice(values) => {
            let chosen = values.iter().find(|value| write_value(parameter, value) == text);
            return chosen.cloned().ok_or_else(|| format!("{} is not a choice", quoted()));
        }
        Kind::Number => Value::is_number,
        Kind::Integer => |value| value.is_i64() || value.is_u64(),
        Kind::Array => Value::is_array,
        Kind::Object => Value::is_object,
        Kind::Json => |_| true,
    };
    let expected = name_kind(&parameter.kind).unwrap_or_default();
    match (serde_json::from_str::<Value>(text), &parameter.kind) {
        (Ok(value), _) if has_kind(&value) => Ok(value),
        (Err(error), Kind::Array | Kind::Object | Kind::Json) => {
            Err(format!("it is not a {expected} ({error}); text needs double quotes"))
        }
        _ => Err(format!("{} is not a {expected}", quoted())),
    }
}
