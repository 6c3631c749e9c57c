//! Creates, revokes and follows the links that invite people to an incident.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::{ActiveLink, JoinLink};
use async_trait::async_trait;
use ledger::id::{Slug, StreamKey};
use ledger::model::event::Role;

#[async_trait]
pub trait JoinLinks {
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
    /// Joins as a guest. Returns the session cookie's value and the incident's slug.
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
}
