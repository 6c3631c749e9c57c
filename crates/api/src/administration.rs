//! The operations that manage members, accounts, tokens, sources and stored incidents.

use crate::audit::{AuditFilter, AuditPage};
use crate::caller::Session;
use crate::error::ApiError;
use crate::records::{
    Account, AccountChange, AlertTokenInfo, Colleague, InvitationPreview, IssuedAlertToken,
    IssuedToken, NewToken, Roster, SourceStatus, TokenInfo,
};
use crate::restrictions::SourceRestriction;
use crate::sign_in::{AccountAccess, SignInMethods};
use crate::storage::StoredIncident;
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Role;

/// Each method authorizes against the session it is given.
#[async_trait]
pub trait Administration: Send + Sync {
    /// Lists an incident's members, now or as of `at`.
    async fn load_roster(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<Roster, ApiError>;
    /// Adds an account or changes a member's role. `None` removes the member.
    async fn set_member(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        member: ActorId,
        role: Option<Role>,
    ) -> Result<CommandResult, ApiError>;
    /// Creates a token of the session's account that can only deliver alerts.
    /// [`revoke_token`](Self::revoke_token) ends it.
    async fn create_alert_token(
        &self,
        session: &Session,
        name: &str,
        runs_first_pass: bool,
    ) -> Result<IssuedAlertToken, ApiError>;
    /// The alert tokens of the session's account, oldest first. The command line's own session gets
    /// those of all accounts.
    async fn list_alert_tokens(&self, session: &Session) -> Result<Vec<AlertTokenInfo>, ApiError>;
    /// Fails if `owner` would have no access to the source of `stream`, or has a token for another.
    async fn check_stream_owner(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        owner: &ActorId,
    ) -> Result<(), ApiError>;
    /// Lists the enabled accounts. Empty for a guest.
    async fn list_colleagues(&self, session: &Session) -> Result<Vec<Colleague>, ApiError>;
    async fn preview_invitation(
        &self,
        session: &Session,
        secret: &str,
    ) -> Result<InvitationPreview, ApiError>;

    async fn create_token(&self, session: &Session, new: NewToken)
    -> Result<IssuedToken, ApiError>;
    async fn revoke_token(&self, session: &Session, id: &str) -> Result<(), ApiError>;
    async fn list_personal_tokens(&self, session: &Session) -> Result<Vec<TokenInfo>, ApiError>;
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

    async fn list_source_statuses(&self, session: &Session) -> Result<Vec<SourceStatus>, ApiError>;
    /// Describes whether a stream's source is stressed or paused.
    async fn load_restriction(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<SourceRestriction, ApiError>;
    /// Lifts every incident's restriction of a source.
    async fn lift_restrictions(&self, session: &Session, source: &str) -> Result<(), ApiError>;
    /// Repeats the health check of every source that is not busy.
    async fn check_sources(&self, session: &Session) -> Result<(), ApiError>;

    /// Lists the incidents that the administrator can see, newest first.
    async fn list_stored_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<StoredIncident>, ApiError>;
    /// Deletes an incident for good. `confirmation` must repeat its slug.
    async fn delete_incident(
        &self,
        session: &Session,
        slug: &Slug,
        confirmation: &str,
    ) -> Result<(), ApiError>;
}
