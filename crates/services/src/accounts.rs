//! Starts and ends sessions, and administers accounts.

use crate::caller::Session;
use async_trait::async_trait;
use ledger::id::ActorId;
use service_types::audit::{AuditFilter, AuditPage};
use service_types::error::ApiError;
use service_types::records::{Account, AccountChange, DemoPerson};
use service_types::sign_in::{AccountAccess, SignInMethods};

#[async_trait]
pub trait AccountService: Send + Sync {
    /// Whether browsers reach this server over HTTPS, so that cookies can be marked `Secure`.
    fn uses_https(&self) -> bool;

    /// Returns the session cookie's value.
    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError>;

    async fn sign_out(&self, cookie: &str);

    /// Creates the first account with the secret of the setup link. Returns the session cookie.
    async fn create_admin(
        &self,
        secret: &str,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError>;

    /// Demo only: switches user and returns the session cookie's value.
    async fn sign_in_as_demo_user(&self, person: &str) -> Result<String, ApiError>;

    /// Demo only: lists the users a visitor can switch to.
    async fn list_demo_users(&self) -> Vec<DemoPerson>;

    /// Ends all of the caller's sessions and returns the cookie value of a new one.
    async fn change_password(
        &self,
        session: &Session,
        current: &str,
        new: &str,
    ) -> Result<String, ApiError>;

    fn sign_in_methods(&self) -> SignInMethods;

    /// Notes the browser of a new session.
    async fn label_session(&self, cookie: &str, user_agent: &str);

    async fn load_account_access(
        &self,
        session: &Session,
        cookie: &str,
    ) -> Result<AccountAccess, ApiError>;

    /// Ends the caller's session `id`, or all of them, but never that of `cookie`.
    async fn end_other_sessions(
        &self,
        session: &Session,
        cookie: &str,
        id: Option<&str>,
    ) -> Result<(), ApiError>;

    async fn load_audit_log(
        &self,
        session: &Session,
        filter: &AuditFilter,
    ) -> Result<AuditPage, ApiError>;

    async fn list_accounts(&self, session: &Session) -> Result<Vec<Account>, ApiError>;

    async fn create_account(
        &self,
        session: &Session,
        name: &str,
        password: &str,
        admin: bool,
    ) -> Result<(), ApiError>;

    async fn change_account(
        &self,
        session: &Session,
        account: &ActorId,
        change: AccountChange,
    ) -> Result<(), ApiError>;

    /// Also signs the account out everywhere.
    async fn reset_password(
        &self,
        session: &Session,
        account: &ActorId,
        password: &str,
    ) -> Result<(), ApiError>;
}
