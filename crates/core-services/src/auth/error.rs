//! Authentication errors.

use crate::failed;
use crate::requests::refusal::refuse;
use ledger::id::ActorId;
use service_types::error::ApiError;
use store::StoreError;

/// Why an account, a session or a link was refused.
#[derive(Debug, thiserror::Error)]
pub enum AuthError {
    #[error("this name cannot be used: {why}")]
    BadName { why: &'static str },
    #[error("this password cannot be used: {why}")]
    BadPassword { why: &'static str },
    #[error("the name \"{name}\" is taken (names ignore case); choose another name")]
    NameTaken { name: String },
    #[error("there is no account {actor}")]
    NoSuchPerson { actor: ActorId },
    /// Hashing failed, or the stored hash is malformed.
    #[error("could not hash or verify the password")]
    Hash(#[source] argon2::password_hash::Error),
    #[error("could not get random bytes for a secret")]
    Random(#[from] getrandom::Error),
    #[error("the server is stopping; try again when it is back")]
    Stopping,
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl AuthError {
    /// Shows invalid input to the user, and logs everything else as an internal error.
    pub(crate) fn into_api_error(self, operation: &str) -> ApiError {
        match self {
            Self::Store(_) | Self::Random(_) | Self::Hash(_) => failed(self),
            _ => refuse(operation, self.to_string(), "Correct it and try again."),
        }
    }
}
