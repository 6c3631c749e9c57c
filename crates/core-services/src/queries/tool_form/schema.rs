//! Reduces a tool's JSON Schema to a flat list of parameters.
//!
//! Each property is expanded into its alternatives, through `$ref`, `anyOf`, `oneOf`, an `allOf` of
//! one schema, and lists of types. Null is set aside. If the others agree on a kind, the parameter
//! has that kind, and otherwise it takes any JSON. For example,
//! `{"anyOf": [{"type": "integer"}, {"type": "null"}]}` is a nullable integer.

use serde_json::Value;
use std::collections::VecDeque;

/// Real properties expand to a few schemas. The limit ends a reference to itself.
const MAX_EXPANDED_SCHEMAS: usize = 200;
/// Nobody fills in a form with more fields.
const MAX_PARAMETERS: usize = 200;
/// The limit on all parameters' schemas, after their references are followed. It allows a few
/// thousand options, and keeps the form's page under 1 MB.
const MAX_FORM_BYTES: usize = 192 * 1024;
/// A value counts as this much besides its text, because it may become an option with its own markup.
const BYTES_PER_VALUE: usize = 48;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Kind {
    Text,
    Number,
    Integer,
    /// One of these values. A boolean is a choice, because a checkbox could not leave it out.
    Choice(Vec<Value>),
    Array,
    Object,
    Json,
}

pub(crate) struct Parameter {
    pub name: String,
    pub kind: Kind,
    pub is_required: bool,
    pub is_nullable: bool,
    /// Never null.
    pub default: Option<Value>,
    pub description: String,
    pub max_length: Option<u64>,
    /// The properties of an object.
    pub keys: Vec<String>,
}

/// Many properties can refer to one large definition, so even a small schema can make a huge form.
pub(super) fn fits_form(root: &Value) -> bool {
    let object = resolve_reference(root, root).unwrap_or(root);
    let Some(properties) = object.get("properties").and_then(Value::as_object) else { return true };
    if properties.len() > MAX_PARAMETERS {
        return false;
    }
    let mut bytes = 0;
    for (name, schema) in properties {
        bytes += name.len();
        let mut used = expand(root, schema).unwrap_or_default();
        if !used.iter().any(|alternative| std::ptr::eq(*alternative, schema)) {
            used.push(schema);
        }
        for part in used {
            bytes += measure_shown(part);
            if bytes > MAX_FORM_BYTES {
                return false;
            }
        }
    }
    true
}

/// The size of the keywords that a field shows. Of a nested object, it shows only the keys.
fn measure_shown(schema: &Value) -> usize {
    let shown = ["enum", "const", "type", "default", "description"];
    let keys = schema.get("properties").and_then(Value::as_object).into_iter().flatten();
    let key_bytes: usize = keys.map(|(key, _)| key.len()).sum();
    key_bytes + shown.iter().filter_map(|keyword| schema.get(keyword)).map(measure).sum::<usize>()
}

fn measure(value: &Value) -> usize {
    BYTES_PER_VALUE
        + match value {
            Value::String(text) => text.len(),
            Value::Array(items) => items.iter().map(measure).sum(),
            Value::Object(members) => {
                members.iter().map(|(key, member)| key.len() + measure(member)).sum()
            }
            _ => 0,
        }
}

/// Required parameters come first. Otherwise they keep the schema's order.
pub(crate) fn list_parameters(root: &Value) -> Vec<Parameter> {
    let object = resolve_reference(root, root).unwrap_or(root);
    let required = object.get("required").and_then(Value::as_array);
    let properties = object.get("properties").and_then(Value::as_object).into_iter().flatten();
    let mut parameters: Vec<_> = properties
        .map(|(name, schema)| {
            let is_required = required.into_iter().flatten().any(|required| required == name);
            Parameter { is_required, ..read_parameter(root, name, schema) }
        })
        .collect();
    parameters.sort_by_key(|parameter| !parameter.is_required);
    parameters
}

fn read_parameter(root: &Value, name: &str, schema: &Value) -> Parameter {
    let alternatives = expand(root, schema).unwrap_or_default();
    // The property's own keywords take precedence over those of what it refers to.
    let find = |keyword: &str| {
        schema.get(keyword).or_else(|| alternatives.iter().find_map(|other| other.get(keyword)))
    };
    let kinds: Vec<_> = alternatives.iter().copied().flat_map(list_kinds).collect();
    let keys = find("properties").and_then(Value::as_object).into_iter().flatten();
    Parameter {
        name: name.to_owned(),
        is_required: false,
        is_nullable: kinds.contains(&None) || find("nullable") == Some(&Value::Bool(true)),
        kind: kinds.into_iter().flatten().reduce(merge).unwrap_or(Kind::Json),
        default: find("default").filter(|default| !default.is_null()).cloned(),
        description: find("description").and_then(Value::as_str).unwrap_or_default().to_owned(),
        max_length: find("maxLength").and_then(Value::as_u64),
        keys: keys.map(|(key, _)| key.clone()).collect(),
    }
}

/// `None` if there are too many alternatives.
fn expand<'a>(root: &'a Value, schema: &'a Value) -> Option<Vec<&'a Value>> {
    let mut alternatives = Vec::new();
    let mut pending = VecDeque::from([schema]);
    for _ in 0..MAX_EXPANDED_SCHEMAS {
        let Some(schema) = pending.pop_front() else { return Some(alternatives) };
        let list = |keyword: &str| schema.get(keyword).and_then(Value::as_array);
        let only_part = list("allOf").filter(|parts| parts.len() == 1);
        if let Some(target) = resolve_reference(root, schema) {
            pending.push_back(target);
        } else if let Some(branches) = list("anyOf").or(list("oneOf")).or(only_part) {
            pending.extend(branches.iter().take(MAX_EXPANDED_SCHEMAS));
        } else {
            alternatives.push(schema);
        }
    }
    None
}

/// Follows only references within the schema itself. Nothing is fetched.
fn resolve_reference<'a>(root: &'a Value, schema: &Value) -> Option<&'a Value> {
    root.pointer(schema.get("$ref")?.as_str()?.strip_prefix('#')?)
}

/// `None` stands for null.
fn list_kinds(schema: &Value) -> Vec<Option<Kind>> {
    let constant = schema.get("const").map(std::slice::from_ref);
    let values = schema.get("enum").and_then(Value::as_array).map(Vec::as_slice).or(constant);
    if let Some(values) = values {
        let to_kind = |value: &Value| match value {
            Value::Null => None,
            _ => Some(Kind::Choice(vec![value.clone()])),
        };
        return values.iter().map(to_kind).collect();
    }
    match schema.get("type") {
        Some(Value::Array(names)) => names.iter().map(read_type).collect(),
        Some(name) => vec![read_type(name)],
        None => vec![Some(Kind::Json)],
    }
}

fn read_type(name: &Value) -> Option<Kind> {
    Some(match name.as_str() {
        Some("null") => return None,
        Some("string") => Kind::Text,
        Some("number") => Kind::Number,
        Some("integer") => Kind::Integer,
        Some("boolean") => Kind::Choice(vec![true.into(), false.into()]),
        Some("array") => Kind::Array,
        Some("object") => Kind::Object,
        _ => Kind::Json,
    })
}

/// The narrowest kind that accepts the values of both.
fn merge(one: Kind, other: Kind) -> Kind {
    match (one, other) {
        (Kind::Choice(mut values), Kind::Choice(more)) => {
            values.extend(more);
            Kind::Choice(values)
        }
        (Kind::Choice(values), Kind::Text) | (Kind::Text, Kind::Choice(values))
            if values.iter().all(Value::is_string) =>
        {
            Kind::Text
        }
        (Kind::Integer, Kind::Number) | (Kind::Number, Kind::Integer) => Kind::Number,
        (one, other) if one == other => one,
        _ => Kind::Json,
    }
}
