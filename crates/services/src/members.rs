//! Lets people and agents into an incident: invite links, the roster, tokens and credentials.

use crate::caller::Session;
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Role;
use service_types::credentials::{CredentialInfo, IssuedCredential, MemberAgent, NewCredential};
use service_types::error::ApiError;
use service_types::records::{
    ActiveLink, AlertTokenInfo, Colleague, GuestAccess, InvitationPreview, IssuedAlertToken,
    IssuedToken, JoinLink, NewToken, Roster, TokenInfo,
};
use std::collections::BTreeMap;

#[async_trait]
pub trait MemberService: Send + Sync {
    /// Creates a join link that expires after `hours`.
    async fn create_join_link(
        &self,
        session: &Session,
        slug: &Slug,
        role: Role,
        hours: u32,
    ) -> Result<JoinLink, ApiError>;

    /// Creates a link for an investigator. Whoever joins by it gets those of `streams` that are free.
    async fn create_stream_link(
        &self,
        session: &Session,
        slug: &Slug,
        streams: &[StreamKey],
        hours: u32,
    ) -> Result<JoinLink, ApiError>;

    /// Lists an incident's active join links, newest first.
    async fn list_join_links(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<ActiveLink>, ApiError>;

    /// Revokes a join link and signs out its guests.
    async fn revoke_join_link(
        &self,
        session: &Session,
        slug: &Slug,
        link: &str,
    ) -> Result<(), ApiError>;

    /// When the access of each guest ends. Only for someone who may create links.
    async fn list_guest_access(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<BTreeMap<ActorId, GuestAccess>, ApiError>;

    /// Extends the link of a guest, and with it the sessions of all who joined by that link.
    async fn extend_guest_access(
        &self,
        session: &Session,
        slug: &Slug,
        guest: &ActorId,
        until: Micros,
    ) -> Result<(), ApiError>;

    /// Joins as a guest, under a name that no member has. Returns the session cookie's value and the incident's slug.
    async fn join_as_guest(&self, secret: &str, name: &str) -> Result<(String, Slug), ApiError>;

    /// Whether the caller is already a guest of the link's incident.
    async fn is_returning_guest(&self, session: &Session, secret: &str) -> Result<bool, ApiError>;

    /// Gives a returning guest the link's streams, and returns the incident. Their role and their
    /// session still depend on the link that admitted them.
    async fn join_as_returning_guest(
        &self,
        session: &Session,
        secret: &str,
    ) -> Result<Slug, ApiError>;

    /// Follows a link without changing the account's rights, and returns the incident. An
    /// invitation to contribute makes the account a member, as its first write would.
    async fn join_with_account(&self, session: &Session, secret: &str) -> Result<Slug, ApiError>;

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

    /// Creates a credential for the session's own account.
    async fn create_credential(
        &self,
        session: &Session,
        new: NewCredential,
    ) -> Result<IssuedCredential, ApiError>;

    /// The active credentials of the session's account, oldest first. The command line's own
    /// session gets those of all accounts.
    async fn list_credentials(&self, session: &Session) -> Result<Vec<CredentialInfo>, ApiError>;

    /// Ends a credential and frees its streams. `Missing` unless the session is its owner's or an
    /// administrator's.
    async fn revoke_credential(&self, session: &Session, id: &str) -> Result<(), ApiError>;

    async fn list_member_agents(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<MemberAgent>, ApiError>;
}
