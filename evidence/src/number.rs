//! Numbers that preserve their original text.

use serde::{Deserialize, Serialize};

/// A number stored as the source sent it, so that no precision is lost and `NaN` remains a value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Number(String);

impl Number {
    /// Accepts decimal and scientific notation, `NaN`, `+Inf`, `-Inf` and `Infinity`.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        text.parse::<f64>().ok().map(|_| Self(text.to_owned()))
    }

    /// Wraps a locally computed count.
    pub fn count(count: u64) -> Self {
        Self(count.to_string())
    }

    pub fn text(&self) -> &str {
        &self.0
    }

    /// The nearest `f64`. Invalid text, which only deserialization can produce, yields NaN.
    pub fn value(&self) -> f64 {
        self.0.parse().unwrap_or(f64::NAN)
    }

    /// Whether this is exactly zero (`0`, `0.0`, `-0`, `0e0`), never NaN.
    pub fn is_zero(&self) -> bool {
        self.value() == 0.0
    }
}
