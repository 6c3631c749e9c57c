//! Signing in: by password, and in the demo by picking a person.

use crate::access::auth::SignIn;
use crate::audit::{AuditAction, Entry};
use crate::requests::refusal::{forbid, refuse};
use crate::{Engine, failed};
use api::error::ApiError;
use api::records::DemoPerson;
use api::services::Authentication;
use async_trait::async_trait;
use ledger::id::ActorId;

const SSO_HINT: &str = "Use your organization's identity provider.";

#[async_trait]
impl Authentication for Engine {
    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError> {
        self.require_passwords("could not sign in")?;
        let attempt = self.auth.sign_in(name, password, self.clock.now()).await.map_err(failed)?;
        let person = self.auth.people.find_person_by_name(name.trim()).await.map_err(failed)?;
        let account = person.map(|person| person.actor);
        if let (SignIn::Yes { cookie }, Some(account)) = (attempt, &account) {
            self.audit(Entry::new(AuditAction::SignedIn, account).detail("Password")).await;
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

    async fn create_admin(
        &self,
        secret: &str,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError> {
        self.redeem_setup_link(secret, name, password).await
    }

    async fn sign_in_as_demo_user(&self, person: &str) -> Result<String, ApiError> {
        let known = self.demo && self.demo_users().iter().any(|one| one.actor.0 == person);
        if !known {
            return Err(ApiError::Missing);
        }
        self.auth.session_for(&person.into(), self.clock.now()).await.map_err(failed)
    }

    async fn list_demo_users(&self) -> Vec<DemoPerson> {
        if self.demo { self.demo_users() } else { Vec::new() }
    }
}

impl Engine {
    pub(crate) async fn audit_wrong_password(&self, account: Option<ActorId>) {
        self.audit(Entry::failed_sign_in(account, "Name or password not accepted")).await;
    }

    pub(crate) async fn end_own_session(&self, cookie: &str) -> Result<(), ApiError> {
        let session = self.authenticate(Some(cookie)).await?;
        self.auth.end_session(cookie).await.map_err(failed)?;
        if let Some(me) = session.account() {
            self.audit(Entry::new(AuditAction::SignedOut, &me.actor.id)).await;
        }
        Ok(())
    }

    /// Guards every way to get a session or an account without the identity provider.
    pub(crate) fn require_passwords(&self, operation: &str) -> Result<(), ApiError> {
        if self.auth.allows_passwords() {
            return Ok(());
        }
        Err(forbid(operation, "this server allows only single sign-on", SSO_HINT))
    }

    pub(crate) async fn require_password_account(
        &self,
        account: &ActorId,
        operation: &str,
    ) -> Result<(), ApiError> {
        self.require_passwords(operation)?;
        match self.auth.find_identity(account).await.map_err(failed)? {
            Some(_) => Err(forbid(operation, "the account uses single sign-on", SSO_HINT)),
            None => Ok(()),
        }
    }

    /// Refuses a change of rights that the account's next sign-in would undo.
    pub(crate) async fn require_local_rights(&self, account: &ActorId) -> Result<(), ApiError> {
        if self.auth.oidc().is_some_and(|oidc| oidc.admin_groups.is_some())
            && self.auth.find_identity(account).await.map_err(failed)?.is_some()
        {
            let hint = "Change its groups at the identity provider.";
            return Err(refuse(
                "could not change the account",
                "its rights come from its groups",
                hint,
            ));
        }
        Ok(())
    }
}
