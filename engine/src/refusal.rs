//! The error for invalid input.

use api::error::ApiError;
use ledger::refusal::{Refusal, RefusalKind};

/// The user sees "`operation`: `reason`", followed by the hint.
pub(crate) fn refuse(
    operation: impl Into<String>,
    reason: impl Into<String>,
    hint: &str,
) -> ApiError {
    Refusal::new(RefusalKind::Invalid, operation, reason, hint).into()
}
