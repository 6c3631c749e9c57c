//! Maps the users of an identity provider to accounts. Only the issuer and subject identify a user:
//! names and email addresses can be changed and reassigned.

use super::sessions::session_id;
use super::{Auth, AuthError, name, token};
use crate::failed;
use evidence::time::Micros;
use ledger::id::ActorId;
use service_types::error::ApiError;
use service_types::sign_in::SsoFailure;
use sources::clock::is_recent;
use store::StoreError;
use store::identities::Identity;

/// How long after a password sign-in the account can be linked.
const LINK_WINDOW_SECS: i64 = 15 * 60;

/// A user whom the provider has just authenticated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProviderUser {
    pub issuer: String,
    pub subject: String,
    /// Possible names for a new account, best first.
    pub names: Vec<String>,
    pub groups: Vec<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub struct SsoRefusal {
    pub failure: SsoFailure,
    /// The account that was refused, if it is known.
    pub account: Option<ActorId>,
}

impl From<SsoFailure> for SsoRefusal {
    fn from(failure: SsoFailure) -> Self {
        Self { failure, account: None }
    }
}

/// Logs an internal error.
pub(crate) fn incomplete(error: impl std::error::Error) -> SsoRefusal {
    let _: ApiError = failed(error);
    SsoFailure::INCOMPLETE.into()
}

impl From<StoreError> for SsoRefusal {
    fn from(error: StoreError) -> Self {
        incomplete(error)
    }
}

impl From<AuthError> for SsoRefusal {
    fn from(error: AuthError) -> Self {
        incomplete(error)
    }
}

impl ProviderUser {
    pub(crate) fn to_identity(&self, actor: ActorId, verified_at: Micros) -> Identity {
        let Self { issuer, subject, groups, .. } = self.clone();
        Identity { actor, issuer, subject, groups, verified_at }
    }

    /// The valid names, followed by numbered variants of the first.
    pub(crate) fn propose_names(&self) -> impl Iterator<Item = String> + Send + use<> {
        let valid: Vec<String> =
            self.names.iter().filter_map(|raw| name::parse(raw).ok()).collect();
        let base = valid.first().cloned().unwrap_or_else(|| "User".to_owned());
        valid.into_iter().chain((2..u16::MAX).map(move |number| format!("{base:.70} ({number})")))
    }
}

impl Auth {
    /// Returns the account that a browser may link. Knowing the session's `id` proves that the
    /// request came from the account page, and the session's age that the user knows the password.
    pub async fn authorize_linking(
        &self,
        cookie: &str,
        id: &str,
        now: Micros,
    ) -> Result<ActorId, SsoRefusal> {
        if let Some(sha256) = token::sha256_of(cookie)
            && session_id(&sha256) == id
            && let Some(session) = self.people.find_session(&sha256).await?
            && session.link.is_none()
            && is_recent(session.created_at, LINK_WINDOW_SECS, now)
            && self.session(cookie, now).await?.is_some()
        {
            return Ok(session.actor);
        }
        Err(SsoFailure::STALE_SESSION.into())
    }
}
