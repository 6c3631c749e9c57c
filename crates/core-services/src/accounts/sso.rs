//! Signs in the person whom an identity provider has vouched for, and links or creates their account.

use super::Accounts;
use crate::audit::{AuditAction, Entry, system_ledger};
use crate::auth::policy::{admits, grants_admin, session_deadline};
use crate::auth::sso::{ProviderUser, SsoRefusal, incomplete};
use crate::auth::{new_actor, password};
use ledger::id::ActorId;
use ledger::model::system_event::SystemEvent;
use service_types::sign_in::SsoFailure;
use store::StoreError;
use store::people::Person;

const SINGLE_SIGN_ON: &str = "Single sign-on";

impl Accounts {
    /// Opens a session and returns its cookie value. A new user gets a new account, or `link_to`,
    /// which must come from [`Auth::authorize_linking`](crate::auth::Auth::authorize_linking).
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
        self.audit.record(Entry::new(AuditAction::SignedIn, &account).detail(SINGLE_SIGN_ON)).await;
        Ok(cookie)
    }

    async fn apply_admin_groups(&self, account: &ActorId, admin: bool) -> Result<(), StoreError> {
        self.auth.people.set_admin(account, admin).await?;
        let action = if admin { AuditAction::AdminGranted } else { AuditAction::AdminRevoked };
        self.audit.record(Entry::new(action, account).detail("By group membership")).await;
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
        self.audit.record(Entry::new(AuditAction::AccountLinked, &account)).await;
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
                self.audit.record(entry.detail(SINGLE_SIGN_ON)).await;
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
