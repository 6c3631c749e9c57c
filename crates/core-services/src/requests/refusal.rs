//! The errors for invalid input and missing permission.

use ledger::model::refusal::{Refusal, RefusalKind};
use service_types::error::ApiError;

/// The user sees "`operation`: `reason`", followed by the hint.
pub fn refuse(operation: impl Into<String>, reason: impl Into<String>, hint: &str) -> ApiError {
    Refusal::new(RefusalKind::Invalid, operation, reason, hint).into()
}

/// Like [`refuse`], for a caller who lacks permission.
pub(crate) fn forbid(operation: impl Into<String>, reason: &str, hint: &str) -> ApiError {
    Refusal::new(RefusalKind::Forbidden, operation, reason, hint).into()
}
