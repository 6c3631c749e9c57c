//! Who calls a [service](crate), and within which limits.

use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::actor::{Actor, AuthMethod};
use ledger::model::refusal::{Refusal, RefusalKind};
use service_types::credentials::CredentialInfo;
use service_types::error::ApiError;
use service_types::records::{Me, TokenInfo};
use std::sync::Arc;

/// The sender of a request, as authenticated by the server. Never trust identity claimed in a request.
#[derive(Clone, Debug)]
pub struct Session {
    /// `None` if not signed in.
    pub me: Option<Me>,
    /// The only incident that a guest may access.
    pub only: Option<Slug>,
    /// The name of the time zone shown next to UTC.
    pub zone: Option<String>,
    pub limits: Limits,
}

impl Session {
    /// The sender, if signed in with an account rather than as a guest.
    pub fn account(&self) -> Option<&Me> {
        self.me.as_ref().filter(|me| matches!(me.actor.via, AuthMethod::Account { .. }))
    }

    /// Fails with `SignIn` if the session is anonymous.
    pub fn caller(&self) -> Result<Caller, ApiError> {
        let me = self.me.as_ref().ok_or(ApiError::SignIn)?;
        Ok(Caller { actor: me.actor.clone(), limits: self.limits.clone() })
    }
}

/// The author of a write or a query. Work that outlives its request keeps its caller, and thereby
/// the caller's limits.
#[derive(Clone, Debug)]
pub struct Caller {
    pub actor: Actor,
    pub limits: Limits,
}

impl Caller {
    /// A caller whom only their role limits.
    pub fn without_token(actor: Actor) -> Self {
        Self { actor, limits: Limits::None }
    }
}

/// The secret whose scope, query budget and expiry apply in addition to its holder's role.
#[derive(Clone, Debug)]
pub enum Limits {
    /// A person in the browser, the command line, or Inquest itself.
    None,
    Token(Arc<TokenInfo>),
    Credential(Arc<CredentialInfo>),
}

impl Limits {
    pub fn of_token(token: &TokenInfo) -> Self {
        Self::Token(Arc::new(token.clone()))
    }

    pub fn token(&self) -> Option<&TokenInfo> {
        match self {
            Self::Token(token) => Some(token),
            Self::None | Self::Credential(_) => None,
        }
    }

    pub fn credential(&self) -> Option<&CredentialInfo> {
        match self {
            Self::Credential(credential) => Some(credential),
            Self::None | Self::Token(_) => None,
        }
    }

    /// The ID of the token or credential.
    pub fn id(&self) -> Option<&str> {
        match self {
            Self::None => None,
            Self::Token(token) => Some(&token.id),
            Self::Credential(credential) => Some(&credential.id),
        }
    }

    pub fn expires(&self) -> Option<Micros> {
        match self {
            Self::None => None,
            Self::Token(token) => Some(token.expires),
            Self::Credential(credential) => Some(credential.expires),
        }
    }

    /// Refuses a token or a credential, for an operation whose effect would outlast its expiry or budget.
    pub fn reject_token(&self, operation: &str) -> Result<(), ApiError> {
        if matches!(self, Self::None) {
            return Ok(());
        }
        let (reason, hint) = ("an API token cannot do this", "A person can do it in the browser.");
        Err(Refusal::new(RefusalKind::Forbidden, operation, reason, hint).into())
    }
}
