//! Implements [`AccountService`].

use super::Accounts;
use super::setup::name_lease;
use crate::audit::{AuditAction, Entry};
use crate::auth::{NewPerson, SignIn};
use crate::failed;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use async_trait::async_trait;
use ledger::id::ActorId;
use service_types::audit::{AuditFilter, AuditPage};
use service_types::error::ApiError;
use service_types::records::{Account, AccountChange, DemoPerson};
use service_types::sign_in::{AccountAccess, SignInMethods};
use services::AccountService;
use services::caller::Session;

const ACTION: &str = "could not create the administrator";

#[async_trait]
impl AccountService for Accounts {
    async fn change_password(
        &self,
        session: &Session,
        current: &str,
        new: &str,
    ) -> Result<String, ApiError> {
        let operation = "change the password";
        let (me, now) = (self.access.require_account(session, operation)?, self.clock.now());
        self.require_password_account(&me.actor.id, operation).await?;
        // Signing in applies the same delay to repeated guesses as the sign-in page does.
        let attempt = self.auth.sign_in(&me.name.name, current, now).await.map_err(failed)?;
        if matches!(attempt, SignIn::No) {
            self.audit_wrong_password(Some(me.actor.id.clone())).await;
            return Err(refuse(operation, "the current password is incorrect", "Enter it again."));
        }
        let changed = self.auth.set_password(&me.actor.id, new).await;
        changed.map_err(|error| error.into_api_error(operation))?;
        self.audit.record(Entry::new(AuditAction::PasswordChanged, &me.actor.id)).await;
        self.auth.session_for(&me.actor.id, now).await.map_err(failed)
    }

    fn sign_in_methods(&self) -> SignInMethods {
        SignInMethods {
            passwords: self.auth.allows_passwords(),
            provider: self.auth.oidc().map(|oidc| oidc.name.clone()),
        }
    }

    async fn label_session(&self, cookie: &str, user_agent: &str) {
        self.auth.label_session(cookie, user_agent).await;
    }

    async fn load_account_access(
        &self,
        session: &Session,
        cookie: &str,
    ) -> Result<AccountAccess, ApiError> {
        let me = &self.access.require_account(session, "open the account settings")?.actor.id;
        let identity = self.auth.find_identity(me).await.map_err(failed)?;
        Ok(AccountAccess {
            provider: self.sign_in_methods().provider,
            groups: identity.map(|identity| identity.groups),
            sessions: self
                .auth
                .list_sessions(me, cookie, self.clock.now())
                .await
                .map_err(failed)?,
        })
    }

    async fn end_other_sessions(
        &self,
        session: &Session,
        cookie: &str,
        id: Option<&str>,
    ) -> Result<(), ApiError> {
        let me = &self.access.require_account(session, "end the sign-in")?.actor.id;
        let ended =
            self.auth.end_other_sessions(me, cookie, id, self.clock.now()).await.map_err(failed)?;
        if ended > 0 {
            let entry = Entry::new(AuditAction::SignedOut, me);
            self.audit.record(entry.detail(format!("Other sign-ins: {ended}"))).await;
        }
        Ok(())
    }

    async fn load_audit_log(
        &self,
        session: &Session,
        filter: &AuditFilter,
    ) -> Result<AuditPage, ApiError> {
        self.access.require_admin(session)?;
        self.build_audit_page(session, filter).await
    }

    async fn list_accounts(&self, session: &Session) -> Result<Vec<Account>, ApiError> {
        self.access.require_admin(session)?;
        self.access.load_accounts().await
    }

    async fn create_account(
        &self,
        session: &Session,
        name: &str,
        password: &str,
        admin: bool,
    ) -> Result<(), ApiError> {
        self.access.require_admin(session)?;
        let new = NewPerson { name, admin, agent: false };
        self.access.require_passwords("could not create the account")?;
        let account = self.add_account(new, password, "create the account").await?;
        self.audit
            .record(Entry::account_created(&signed_in(session)?.actor.id, &account, admin))
            .await;
        Ok(())
    }

    async fn change_account(
        &self,
        session: &Session,
        account: &ActorId,
        change: AccountChange,
    ) -> Result<(), ApiError> {
        self.authorize_account_change(session, account).await?;
        if matches!(change, AccountChange::Promote | AccountChange::Demote) {
            self.require_local_rights(account).await?;
        }
        let people = &self.auth.people;
        let allowed = match change {
            AccountChange::Disable => Ok(self.try_disable_account(account).await?),
            AccountChange::Enable => people.enable(account).await.map(|()| true),
            AccountChange::Promote => people.try_set_admin(account, true).await,
            AccountChange::Demote => people.try_set_admin(account, false).await,
            AccountChange::Unlink => people.unlink_identity(account).await.map(|_| true),
        };
        if !allowed.map_err(failed)? {
            let hint = "Make somebody else an administrator first.";
            return Err(refuse(
                "could not change the account",
                "it is the last administrator",
                hint,
            ));
        }
        self.audit
            .record(Entry::new(change.into(), &signed_in(session)?.actor.id).target(account))
            .await;
        Ok(())
    }

    async fn reset_password(
        &self,
        session: &Session,
        account: &ActorId,
        password: &str,
    ) -> Result<(), ApiError> {
        self.authorize_account_change(session, account).await?;
        self.require_password_account(account, "reset the password").await?;
        let changed = self.auth.set_password(account, password).await;
        changed.map_err(|error| error.into_api_error("reset the password"))?;
        let entry = Entry::new(AuditAction::PasswordChanged, &signed_in(session)?.actor.id);
        self.audit.record(entry.target(account)).await;
        Ok(())
    }

    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError> {
        self.access.require_passwords("could not sign in")?;
        let attempt = self.auth.sign_in(name, password, self.clock.now()).await.map_err(failed)?;
        let person = self.auth.people.find_person_by_name(name.trim()).await.map_err(failed)?;
        let account = person.map(|person| person.actor);
        if let (SignIn::Yes { cookie }, Some(account)) = (attempt, &account) {
            self.audit.record(Entry::new(AuditAction::SignedIn, account).detail("Password")).await;
            return Ok(cookie);
        }
        self.audit_wrong_password(account).await;
        let hint = match self.auth.oidc() {
            Some(_) => "Check both. A linked account can use only single sign-on.",
            None => "Check both. An administrator can reset your password.",
        };
        Err(refuse("could not sign in", "the name or password is incorrect", hint))
    }

    async fn sign_out(&self, cookie: &str) {
        if let Err(error) = self.end_own_session(cookie).await {
            tracing::warn!(%error, "a session could not be ended");
        }
    }

    /// Creates the administrator and returns their session cookie. The link survives a rejected name or password.
    async fn create_admin(
        &self,
        secret: &str,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError> {
        self.access.require_passwords(ACTION)?;
        // Held until the account exists, so that concurrent requests cannot both succeed.
        let _lock = self.coordination.lock("setup").await.map_err(failed)?;
        if !self.coordination.is_held(&name_lease(secret)).await.map_err(failed)?
            || self.auth.has_accounts().await.map_err(failed)?
        {
            return Err(refuse(
                ACTION,
                "this setup link is no longer valid",
                "Sign in, or use the link that the server printed last.",
            ));
        }
        let new = NewPerson { name, admin: true, agent: false };
        let actor = self.add_account(new, password, ACTION).await?;
        self.audit.record(Entry::account_created(&actor, &actor, true)).await;
        self.auth.session_for(&actor, self.clock.now()).await.map_err(failed)
    }

    async fn sign_in_as_demo_user(&self, person: &str) -> Result<String, ApiError> {
        let known = self.demo && self.access.demo_users().iter().any(|one| one.actor.0 == person);
        if !known {
            return Err(ApiError::Missing);
        }
        self.auth.session_for(&person.into(), self.clock.now()).await.map_err(failed)
    }

    async fn list_demo_users(&self) -> Vec<DemoPerson> {
        self.access.demo_users()
    }

    fn uses_https(&self) -> bool {
        self.public_url.starts_with("https://")
    }
}
