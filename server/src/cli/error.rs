//! Error reports of the command line.

use core_services::auth::AuthError;
use regex::Regex;
use std::borrow::Cow;
use std::error::Error;
use std::fmt;
use std::sync::LazyLock;
use store::{StoreError, is_disk_full};

/// The failed operation, its causes and a suggested next step.
#[derive(Debug)]
pub(super) struct CliError {
    context: String,
    causes: Vec<String>,
    hint: String,
}

impl CliError {
    /// Collects the causes from the source chain of `error`.
    pub(super) fn new(
        context: impl Into<String>,
        error: &dyn Error,
        hint: impl Into<String>,
    ) -> Self {
        let mut causes = vec![error.to_string()];
        let mut source = error.source();
        while let Some(error) = source {
            let cause = error.to_string();
            // Some libraries repeat their cause in their own text.
            if !causes.iter().any(|known| known.contains(&cause)) {
                causes.push(cause);
            }
            source = error.source();
        }
        Self { context: context.into(), causes, hint: hint.into() }
    }

    /// For failures without an underlying error value.
    pub(super) fn with_cause(
        context: impl Into<String>,
        cause: impl Into<String>,
        hint: impl Into<String>,
    ) -> Self {
        Self { context: context.into(), causes: vec![cause.into()], hint: hint.into() }
    }

    pub(super) fn from_auth(context: &str, error: &AuthError) -> Self {
        match error {
            AuthError::Store(store) => Self::from_store(context, store),
            AuthError::BadPassword { .. } => Self::new(
                context,
                error,
                "Give another password on standard input or with --password-file.",
            ),
            _ => Self::new(context, error, "Correct that and try again."),
        }
    }

    /// Chooses the hint that fits the store error.
    pub(super) fn from_store(context: impl Into<String>, error: &StoreError) -> Self {
        let hint = match error {
            StoreError::NoData { .. } => "Check --data or --database.",
            StoreError::InUse { .. } => {
                "Stop the other server, or give another folder with --data."
            }
            StoreError::Damaged { .. } => "Restore a backup with `inquest restore`.",
            _ if is_disk_full(error) => "The disk is full. Free some space and try again.",
            _ => {
                "Check the data folder or database, its permissions and the space left on its disk."
            }
        };
        Self::new(context, error, hint)
    }
}

impl fmt::Display for CliError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "inquest: {}", hide_passwords(&self.context))?;
        for cause in &self.causes {
            write!(formatter, "\n  because: {}", hide_passwords(cause))?;
        }
        write!(formatter, "\n  next:    {}", self.hint)
    }
}

/// A misplaced or mistyped URL gets quoted as a file name, a database name or a parameter's value.
fn hide_passwords(text: &str) -> Cow<'_, str> {
    #[expect(clippy::unwrap_used, reason = "a fixed pattern, compiled by the tests")]
    static PASSWORD: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#"(://[^\s/:]*:)\S*(@)|(password=)[^\s&"]+"#).unwrap());
    PASSWORD.replace_all(text, "$1$3…$2")
}
