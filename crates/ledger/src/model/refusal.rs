//! The error type for rejected commands.

use crate::id::AnyId;
use serde::{Deserialize, Serialize};

/// Why a command was refused. Nothing was written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{what}: {why}")]
pub struct Refusal {
    pub kind: RefusalKind,
    /// The attempted operation.
    pub what: String,
    pub why: String,
    /// A hint on what to do next.
    pub todo: String,
}

/// Refusal categories; each maps to an HTTP status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RefusalKind {
    /// The actor lacks permission (403).
    Forbidden,
    /// A referenced item does not exist (404).
    Missing,
    /// The input is invalid (422).
    Invalid,
    /// The command conflicts with the current state (409).
    Conflict,
    /// This server must not write to the incident (409).
    ReadOnly,
}

impl Refusal {
    pub fn new(
        kind: RefusalKind,
        what: impl Into<String>,
        why: impl Into<String>,
        hint: impl Into<String>,
    ) -> Self {
        Self { kind, what: what.into(), why: why.into(), todo: hint.into() }
    }

    /// Refuses a field that does not exist for the kind of `item`.
    pub fn misplaced(label: &str, item: AnyId) -> Self {
        let why = format!("the {label} cannot be set on {item}");
        let what = format!("editing {}", item.mention());
        Self::new(RefusalKind::Invalid, what, why, "Choose another item.")
    }
}
