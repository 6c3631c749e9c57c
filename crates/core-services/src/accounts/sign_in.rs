//! Signing in: by password, and in the demo by picking a person.

use super::Accounts;
use crate::access::SSO_HINT;
use crate::audit::{AuditAction, Entry};
use crate::failed;
use crate::requests::refusal::{forbid, refuse};
use ledger::id::ActorId;
use service_types::error::ApiError;

impl Accounts {
    pub(crate) async fn audit_wrong_password(&self, account: Option<ActorId>) {
        self.audit.record(Entry::failed_sign_in(account, "Name or password not accepted")).await;
    }

    pub(crate) async fn end_own_session(&self, cookie: &str) -> Result<(), ApiError> {
        let session = self.access.authenticate(Some(cookie)).await?;
        self.auth.end_session(cookie).await.map_err(failed)?;
        if let Some(me) = session.account() {
            self.audit.record(Entry::new(AuditAction::SignedOut, &me.actor.id)).await;
        }
        Ok(())
    }

    pub(crate) async fn require_password_account(
        &self,
        account: &ActorId,
        operation: &str,
    ) -> Result<(), ApiError> {
        self.access.require_passwords(operation)?;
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
