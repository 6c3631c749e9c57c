//! The error type of all API calls.

use evidence::time::TimeFieldError;
use ledger::model::refusal::{Refusal, RefusalKind};
use serde::{Deserialize, Serialize};

const OUTDATED_SAVE: &str = "could not save over a newer version";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(tag = "error", rename_all = "snake_case")]
pub enum ApiError {
    #[error("you are not signed in")]
    SignIn,
    /// Not found or not accessible. The two cases are deliberately indistinguishable.
    #[error("this page does not exist, or you do not have access")]
    Missing,
    /// The command was refused and nothing was written.
    #[error("{}: {}", .refusal.what, .refusal.why)]
    Refused { refusal: Refusal },
    /// An internal error. `reference` identifies the log line with the details.
    #[error("an internal server error occurred (reference {reference})")]
    Failed { reference: String },
    /// The server was unreachable or its response could not be decoded.
    #[error("the server could not be reached: {detail}")]
    Unreached { detail: String },
}

impl ApiError {
    /// The error for a write that failed for lack of disk space.
    pub fn disk_full() -> Self {
        let hint = "Ask the server's administrator to free some space, then try again.";
        Refusal::new(RefusalKind::ReadOnly, "could not save", "the server's disk is full", hint)
            .into()
    }

    /// The error for an outage of the database or the evidence store. A write may have been saved,
    /// and is safe to repeat with the same command ID.
    pub fn unavailable() -> Self {
        let why = "the server cannot use its database or evidence store";
        Refusal::new(
            RefusalKind::ReadOnly,
            "temporarily unavailable",
            why,
            "Try again in a moment.",
        )
        .into()
    }

    /// The error for a save that would replace `changes` which its author has not seen.
    pub fn outdated_save(changes: &str) -> Self {
        let hint = "Your input is kept. Check it, and save again.";
        Refusal::new(RefusalKind::Conflict, OUTDATED_SAVE, changes, hint).into()
    }

    /// Whether [`Self::outdated_save`] made this error.
    pub fn is_outdated_save(&self) -> bool {
        matches!(self, Self::Refused { refusal } if refusal.what == OUTDATED_SAVE)
    }

    /// A suggested next step for the user.
    pub fn hint(&self) -> String {
        match self {
            Self::SignIn => "Sign in and try again; what you typed is kept.".to_owned(),
            Self::Missing => "Check the URL, or ask the coordinator for a link.".to_owned(),
            Self::Refused { refusal } => refusal.todo.clone(),
            Self::Failed { .. } => {
                "Try again. If it fails again, give the reference to the server's administrator."
                    .to_owned()
            }
            Self::Unreached { .. } => {
                "What you typed is kept. Try again when the connection is back.".to_owned()
            }
        }
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        if refusal.kind == RefusalKind::Missing && refusal.what.is_empty() {
            Self::Missing
        } else {
            Self::Refused { refusal }
        }
    }
}

#[cfg(feature = "server_fn")]
impl server_fn::error::FromServerFnError for ApiError {
    type Encoder = server_fn::codec::JsonEncoding;

    fn from_server_fn_error(error: server_fn::error::ServerFnErrorErr) -> Self {
        Self::Unreached { detail: error.to_string() }
    }
}

impl From<TimeFieldError> for ApiError {
    fn from(error: TimeFieldError) -> Self {
        let (what, hint) = ("could not read the time", "Correct it and try again.");
        Refusal::new(RefusalKind::Invalid, what, error.to_string(), hint).into()
    }
}
