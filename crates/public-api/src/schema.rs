//! JSON Schemas derived by `utoipa`, adapted for OpenAPI and MCP.

use crate::problem::Problem;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use utoipa::ToSchema;
use utoipa::openapi::{RefOr, Schema};

pub(crate) type Object = Map<String, Value>;

pub(crate) const REFERENCE_PREFIX: &str = "#/components/schemas/";

/// A type's name, and the definitions of that type and of the types it contains.
pub(crate) struct NamedSchema {
    pub name: String,
    pub definitions: Object,
}

/// The fields of an input. It has no references, which many MCP clients do not resolve.
#[derive(Clone)]
pub(crate) struct InputSchema {
    pub properties: Object,
    required: Vec<Value>,
}

impl NamedSchema {
    pub fn of<T: ToSchema>() -> Self {
        let mut definitions = vec![(T::name().into_owned(), T::schema())];
        T::schemas(&mut definitions);
        Self::new(T::name().into_owned(), definitions)
    }

    fn new(name: String, definitions: Vec<(String, RefOr<Schema>)>) -> Self {
        Self {
            name,
            definitions: definitions
                .into_iter()
                .map(|(name, schema)| (name, json!(schema)))
                .collect(),
        }
    }

    pub(crate) fn into_input(self) -> InputSchema {
        let mut root = self.definitions.get(&self.name).cloned().unwrap_or_default();
        visit_objects(&mut root, &|schema| self.inline_reference(schema));
        InputSchema {
            properties: root
                .get("properties")
                .and_then(Value::as_object)
                .cloned()
                .unwrap_or_default(),
            required: root.get("required").and_then(Value::as_array).cloned().unwrap_or_default(),
        }
    }

    fn inline_reference(&self, schema: &mut Object) {
        let Some(Value::String(reference)) = schema.shift_remove("$ref") else { return };
        let definition = self.definitions.get(reference.trim_start_matches(REFERENCE_PREFIX));
        for (key, value) in definition.and_then(Value::as_object).into_iter().flatten() {
            schema.entry(key).or_insert_with(|| value.clone());
        }
    }
}

impl InputSchema {
    pub(crate) fn is_required(&self, name: &str) -> bool {
        self.required.iter().any(|required| required == name)
    }

    /// Describes optional fields by their plain type, for query strings and language models.
    pub fn without_nulls(&self) -> Self {
        let mut plain = self.clone();
        plain.properties.values_mut().for_each(|schema| visit_objects(schema, &remove_null_type));
        plain
    }

    /// Like [`without_nulls`](Self::without_nulls), for only the fields that `arguments` has.
    pub(crate) fn describe_arguments(&self, arguments: &Object) -> Object {
        let describe = |name: &String| {
            let mut schema = self.properties.get(name)?.clone();
            visit_objects(&mut schema, &remove_null_type);
            Some((name.clone(), schema))
        };
        arguments.keys().filter_map(describe).collect()
    }

    pub(crate) fn to_object(&self) -> Object {
        let required: Vec<_> =
            self.properties.keys().filter(|name| self.is_required(name)).collect();
        Object::from_iter([
            ("type".to_owned(), json!("object")),
            ("properties".to_owned(), json!(self.properties)),
            ("required".to_owned(), json!(required)),
            ("additionalProperties".to_owned(), json!(false)),
        ])
    }

    /// Converts the text of URL parameters to their declared types.
    pub(crate) fn parse_parameters(
        &self,
        parameters: Vec<(String, String)>,
    ) -> Result<Object, Problem> {
        let plain = self.without_nulls();
        let mut arguments = Object::new();
        for (name, text) in parameters {
            let schema = plain.properties.get(&name);
            let value = parse_text(schema, &text);
            if let Some(item) = schema.and_then(|schema| schema.get("items")) {
                // A list repeats its parameter, or is written in JSON.
                if let Value::Array(items) = arguments.entry(name).or_insert(json!([])) {
                    match value {
                        Value::Array(more) => items.extend(more),
                        _ => items.push(parse_text(Some(item), &text)),
                    }
                }
            } else if arguments.insert(name.clone(), value).is_some() {
                return Err(Problem::invalid(format!("`{name}` is given twice")));
            }
        }
        Ok(arguments)
    }

    /// Checks field names and numeric ranges. Decoding checks the rest.
    pub fn check(&self, arguments: &Object) -> Result<(), Problem> {
        for (name, value) in arguments {
            let Some(schema) = self.properties.get(name) else {
                let known: Vec<&str> = self.properties.keys().map(String::as_str).collect();
                return Err(Problem::invalid(format!(
                    "unknown field `{name}`; the fields are: {}",
                    known.join(", ")
                )));
            };
            let bound = |key| schema.get(key).and_then(Value::as_f64);
            if let (Some(number), Some(min), Some(max)) =
                (value.as_f64(), bound("minimum"), bound("maximum"))
                && !(min..=max).contains(&number)
            {
                return Err(Problem::invalid(format!("`{name}` must be {min} to {max}")));
            }
        }
        Ok(())
    }
}

/// Text that is not of the declared type stays text, so that decoding reports it.
fn parse_text(schema: Option<&Value>, text: &str) -> Value {
    let kind = schema.and_then(|schema| schema.get("type")).filter(|kind| *kind != "string");
    let parsed = kind.and_then(|_| text.parse::<Value>().ok());
    parsed.filter(|value| !value.is_null()).unwrap_or_else(|| json!(text))
}

/// An error names the offending field.
pub(crate) fn decode<T: DeserializeOwned>(arguments: Object) -> Result<T, Problem> {
    serde_path_to_error::deserialize(Value::Object(arguments)).map_err(Problem::invalid)
}

fn visit_objects(json: &mut Value, visit: &dyn Fn(&mut Object)) {
    match json {
        Value::Object(fields) => {
            visit(fields);
            fields.values_mut().for_each(|value| visit_objects(value, visit));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| visit_objects(item, visit)),
        _ => {}
    }
}

/// Inputs have no unions other than `Option`.
fn remove_null_type(schema: &mut Object) {
    if let Some(Value::Array(options)) = schema.shift_remove("oneOf") {
        let present = options.iter().find(|option| option.get("type") != Some(&json!("null")));
        schema.extend(present.and_then(Value::as_object).cloned().unwrap_or_default());
    }
    if let Some(Value::Array(kinds)) = schema.get("type")
        && let Some(kind) = kinds.iter().find(|kind| *kind != "null").cloned()
    {
        schema.insert("type".to_owned(), kind);
    }
}
