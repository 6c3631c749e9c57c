//! A document as a flat list of fields.

use crate::significance::clamp_weight;
use serde_json::Value;

/// The fields of a log entry, with dotted names.
#[derive(Clone, Debug)]
pub struct Document {
    pub(super) fields: Vec<(String, String)>,
    pub(super) weight: f64,
}

impl Document {
    /// Takes names and values that are already flat. A name may repeat.
    pub fn new(fields: Vec<(String, String)>) -> Self {
        Self { fields, weight: 1.0 }
    }

    /// Flattens an object. Each item of an array is a value of its field.
    pub fn from_json(object: &Value) -> Self {
        let mut fields = Vec::new();
        flatten("", object, &mut fields);
        Self::new(fields)
    }

    /// Sets how many documents this one stands for in a sample; at least 1.
    #[must_use]
    pub fn with_weight(self, weight: f64) -> Self {
        Self { weight: clamp_weight(weight), ..self }
    }
}

fn flatten(name: &str, value: &Value, fields: &mut Vec<(String, String)>) {
    match value {
        Value::Null => {}
        Value::String(text) => fields.push((name.to_owned(), text.clone())),
        Value::Bool(_) | Value::Number(_) => fields.push((name.to_owned(), value.to_string())),
        Value::Array(items) => items.iter().for_each(|item| flatten(name, item, fields)),
        Value::Object(members) => {
            let dot = if name.is_empty() { "" } else { "." };
            for (key, member) in members {
                flatten(&format!("{name}{dot}{key}"), member, fields);
            }
        }
    }
}
