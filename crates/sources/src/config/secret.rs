//! Credentials that must not be displayed or logged.

use std::fmt;

/// A secret from an environment variable. It is not serializable, and `Debug` prints only the
/// variable's name.
#[derive(Clone)]
pub struct Secret {
    variable: String,
    value: String,
}

impl Secret {
    pub fn new(variable: impl Into<String>, value: impl Into<String>) -> Self {
        Self { variable: variable.into(), value: value.into() }
    }

    pub(crate) fn variable(&self) -> &str {
        &self.variable
    }

    /// Use this only to authenticate a request.
    pub fn reveal(&self) -> &str {
        &self.value
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Secret(${})", self.variable)
    }
}
