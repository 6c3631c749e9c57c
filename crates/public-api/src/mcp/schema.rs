//! Adapts inputs to model providers.
//!
//! OpenAI's strict mode makes every field required, so a model needs a value that means "unused".
//! Cursor and some Gemini clients fail on the lists of types that allow null. Google's SDK fails on
//! `additionalProperties: false`.

use crate::operation::PAGE_FIELDS;
use crate::schema::{InputSchema, Object};
use serde::Deserialize;
use serde_json::{Value, json};

/// How optional fields are described. Calls may send null in either case.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum SchemaStyle {
    #[default]
    Plain,
    Nullable,
}

/// Objects are left open, and the server checks field names.
pub(super) fn describe_input(input: &InputSchema, style: SchemaStyle) -> Object {
    let mut schema = input.without_nulls().to_object();
    adapt(&mut schema, style);
    schema
}

fn adapt(schema: &mut Object, style: SchemaStyle) {
    schema.shift_remove("additionalProperties");
    schema.shift_remove("format");
    if let Some(Value::Object(items)) = schema.get_mut("items") {
        adapt(items, style);
    }
    let required = schema.get("required").and_then(Value::as_array).cloned().unwrap_or_default();
    let fields = schema.get_mut("properties").and_then(Value::as_object_mut);
    for (name, field) in fields.into_iter().flatten() {
        let Value::Object(field) = field else { continue };
        if PAGE_FIELDS.contains(&name.as_str()) {
            // Most tools have these, so the working rules explain them once.
            field.retain(|key, _| key == "type" || key == "minimum");
        }
        adapt(field, style);
        if style == SchemaStyle::Nullable && !required.iter().any(|required| required == name) {
            allow_null(field);
        }
    }
}

fn allow_null(schema: &mut Object) {
    if schema.contains_key("enum") {
        // Gemini accepts only strings in `enum`, and reads the description from the branch.
        let branch = std::mem::take(schema);
        schema.extend(branch.get("description").map(|text| ("description".into(), text.clone())));
        schema.insert("anyOf".to_owned(), json!([branch, { "type": "null" }]));
    } else if let Some(kind) = schema.get_mut("type") {
        *kind = json!([kind.take(), "null"]);
    }
}

/// Removes the values with which models mark a field as unused: null, empty text, a zero that is
/// out of range, and an object that holds nothing else.
pub(super) fn remove_placeholders(input: &InputSchema, arguments: &mut Object) {
    remove_from_fields(&input.describe_arguments(arguments), arguments);
}

fn remove_from_fields(schemas: &Object, fields: &mut Object) {
    fields.retain(|name, value| {
        let schema = schemas.get(name).unwrap_or(&Value::Null);
        remove_nested(schema, value);
        !is_placeholder(schema, value)
    });
}

fn remove_nested(schema: &Value, value: &mut Value) {
    match (value, schema.get("properties"), schema.get("items")) {
        (Value::Object(fields), Some(Value::Object(schemas)), _) => {
            remove_from_fields(schemas, fields);
        }
        (Value::Array(items), _, Some(schema)) => {
            items.retain(|item| item != "");
            items.iter_mut().for_each(|item| remove_nested(schema, item));
        }
        _ => {}
    }
}

fn is_placeholder(schema: &Value, value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Number(number) => {
            number.as_u64() == Some(0) && schema.get("minimum").and_then(Value::as_f64) > Some(0.0)
        }
        // A required enumeration has no empty value, and a required number only 0.
        Value::Object(fields) => schema.get("properties").is_some_and(|schemas| {
            fields.iter().all(|(name, value)| {
                schemas.get(name).is_some_and(|field| field.get("enum").is_some() || value == 0)
            })
        }),
        Value::Bool(_) | Value::Array(_) => false,
    }
}
