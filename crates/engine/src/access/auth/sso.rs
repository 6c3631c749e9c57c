//! Maps the users of an identity provider to accounts. Only the issuer and subject identify a user:
//! names and email addresses can be changed and reassigned.

use super::policy::{admits, grants_admin, session_deadline};
use super::sessions::session_id;
use super::{Auth, AuthError, name, new_actor, password, token};
use crate::audit::{AuditAction, Entry, system_ledger};
use crate::{Engine, failed};
use api::error::ApiError;
use api::sign_in::SsoFailure;
use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::model::system_event::SystemEvent;
use sources::clock::is_recent;
use store::StoreError;
use store::identities::Identity;
use store::people::Person;

/// How long after a password sign-in the account can be linked.
const LINK_WINDOW_SECS: i64 = 15 * 60;
const SINGLE_SIGN_ON: &str = "Single sign-on";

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
fn incomplete(error: impl std::error::Error) -> SsoRefusal {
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
    fn to_identity(&self, actor: ActorId, verified_at: Micros) -> Identity {
        let Self { issuer, subject, groups, .. } = self.clone();
        Identity { actor, issuer, subject, groups, verified_at }
    }

    /// The valid names, followed by numbered variants of the first.
    fn propose_names(&self) -> impl Iterator<Item = String> + Send + use<> {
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

impl Engine {
    /// Opens a session and returns its cookie value. A new user gets a new account, or `link_to`,
    /// which must come from [`Auth::authorize_linking`].
    pub async fn sign_in_with_provider(
        &self,
        user: &ProviderUser,
        link_to: Option<ActorId>,
    ) -> Result<String, SsoRefusal> {
        let oidc = self.auth.oidc().ok_or(SsoFailure::UNAVAILABLE)?;
        let (people, now) = (&self.auth.people, self.clock.now());
        let known = people.find_linked_account(&user.issuer, &user.subject).await?;
        if let Some(account) = &known {
            // Also before a refusal, which thereby suspends the user's tokens and links.
            people.update_identity(account, &user.groups, now).await?;
        }
        if !admits(oidc, &user.groups) {
            tracing::info!(subject = ?user.subject, groups = ?user.groups, "not in an allowed group");
            if let Some(account) = &known {
                people.remove_sessions(account).await?;
            }
            return Err(SsoRefusal { failure: SsoFailure::NOT_ALLOWED, account: known });
        }
        let account = match (link_to, known) {
            (Some(account), _) => self.link_account(user, account).await?,
            (None, Some(account)) => account,
            (None, None) => self.create_linked_account(user).await?,
        };
        let cookie =
            self.auth.open_session(&account, None, now, session_deadline(oidc, now)).await?;
        // Checked after the session is stored, so that concurrent disabling cannot miss it.
        let Some(person) = people.find_enabled_person(&account).await? else {
            self.auth.end_session(&cookie).await?;
            return Err(SsoRefusal { failure: SsoFailure::DISABLED, account: Some(account) });
        };
        if grants_admin(oidc, &user.groups).is_some_and(|admin| admin != person.admin) {
            self.apply_admin_groups(&account, !person.admin).await?;
        }
        self.audit(Entry::new(AuditAction::SignedIn, &account).detail(SINGLE_SIGN_ON)).await;
        Ok(cookie)
    }

    async fn apply_admin_groups(&self, account: &ActorId, admin: bool) -> Result<(), StoreError> {
        self.auth.people.set_admin(account, admin).await?;
        let action = if admin { AuditAction::AdminGranted } else { AuditAction::AdminRevoked };
        self.audit(Entry::new(action, account).detail("By group membership")).await;
        Ok(())
    }

    async fn link_account(
        &self,
        user: &ProviderUser,
        account: ActorId,
    ) -> Result<ActorId, SsoRefusal> {
        let identity = user.to_identity(account.clone(), self.clock.now());
        if !self.auth.people.link_identity(&identity).await? {
            return Err(SsoRefusal { failure: SsoFailure::ALREADY_LINKED, account: Some(account) });
        }
        self.audit(Entry::new(AuditAction::AccountLinked, &account)).await;
        Ok(account)
    }

    async fn create_linked_account(&self, user: &ProviderUser) -> Result<ActorId, SsoRefusal> {
        let (people, now, actor) = (&self.auth.people, self.clock.now(), new_actor());
        let identity = user.to_identity(actor.clone(), now);
        for name in user.propose_names() {
            let person = Person {
                actor: actor.clone(),
                name,
                password_hash: password::UNUSABLE.to_owned(),
                admin: false,
                agent: false,
                created_at: now,
            };
            if people.add_linked_person(&person, &identity).await? {
                let entry = Entry::new(AuditAction::AccountCreated, &actor);
                self.audit(entry.detail(SINGLE_SIGN_ON)).await;
                let event = SystemEvent::PersonAdded { actor: actor.clone() };
                system_ledger::append(self.store.as_ref(), now, &event)
                    .await
                    .map_err(incomplete)?;
                return Ok(actor);
            }
            // A concurrent sign-in may have created the account.
            if let Some(account) = people.find_linked_account(&user.issuer, &user.subject).await? {
                return Ok(account);
            }
        }
        Err(SsoFailure::INCOMPLETE.into())
    }
}
