//! A document as a flat list of fields.

use crate::logs::record::to_text;
use crate::logs::significance::clamp_weight;
use evidence::logs::entries::list_fields;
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
        let fields = list_fields(object).into_iter();
        Self::new(fields.map(|(name, value)| (name, to_text(value))).collect())
    }

    /// Sets how many documents this one stands for in a sample; at least 1.
    #[must_use]
    pub fn with_weight(self, weight: f64) -> Self {
        Self { weight: clamp_weight(weight), ..self }
    }
}
