//! The restrictions that an incident can put on a source.

use serde::{Deserialize, Serialize};

/// Ordered from least to most restrictive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SourceMode {
    #[default]
    Normal,
    /// One narrow aggregation at a time.
    Stressed,
    /// No requests.
    Paused,
}

impl SourceMode {
    /// The stored name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Normal => "normal",
            Self::Stressed => "stressed",
            Self::Paused => "paused",
        }
    }
}
