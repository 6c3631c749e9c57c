//! The lifetime of join links. A link is active until it expires, is revoked, or its issuer loses
//! access.

use super::{Auth, AuthError, IDLE_TIMEOUT_US, token};
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId};
use store::links::LinkRow;

impl Auth {
    /// Limits `expires_at` to the end of the issuer's own access.
    pub(crate) async fn effective_expiry(
        &self,
        issuer: &ActorId,
        expires_at: Micros,
    ) -> Result<Micros, AuthError> {
        let expires_at = expires_at.min(self.find_token_deadline(issuer).await?);
        Ok(self.people.effective_expiry(issuer, expires_at).await?)
    }

    pub(crate) async fn find_active_link(
        &self,
        secret: &str,
        now: Micros,
    ) -> Result<Option<LinkRow>, AuthError> {
        let Some(sha256) = token::sha256_of(secret) else { return Ok(None) };
        let Some(link) = self.people.find_link_by_secret(&sha256).await? else { return Ok(None) };
        self.keep_if_active(link, now).await
    }

    /// Lists a ledger's active links, newest first, each with the names of its guests.
    pub(crate) async fn list_active_links(
        &self,
        ledger: &LedgerId,
        now: Micros,
    ) -> Result<Vec<(LinkRow, Vec<String>)>, AuthError> {
        let mut active = Vec::new();
        for link in self.people.list_links(ledger).await? {
            if let Some(link) = self.keep_if_active(link, now).await? {
                let guests = self.people.list_guest_names(&link.link).await?;
                active.push((link, guests));
            }
        }
        Ok(active)
    }

    /// The link by which a guest joined, with its effective expiry, which may have passed. `None` for
    /// anybody but a guest.
    pub(crate) async fn find_link_of(&self, guest: &ActorId) -> Result<Option<LinkRow>, AuthError> {
        let Some(guest) = self.people.find_guest(guest).await? else { return Ok(None) };
        let Some(link) = self.people.find_link(&guest.link).await? else { return Ok(None) };
        let expires_at = self.effective_expiry(&link.made_by, link.expires_at).await?;
        Ok(Some(LinkRow { expires_at, ..link }))
    }

    /// Lets an active link and the sessions of its guests last `until` a later time.
    pub(crate) async fn extend_link(
        &self,
        link: &str,
        now: Micros,
        until: Micros,
    ) -> Result<(), AuthError> {
        Ok(self.people.extend_link(link, now, until, IDLE_TIMEOUT_US).await?)
    }

    /// Ends a link, its guests' sessions, and the links and tokens they issued. Returns `false` if
    /// the ledger has no such link.
    pub(crate) async fn revoke_link(
        &self,
        ledger: &LedgerId,
        link: &str,
    ) -> Result<bool, AuthError> {
        Ok(self.people.revoke_link(ledger, link).await?)
    }

    /// Returns the link with its effective expiry, unless that has passed.
    pub(super) async fn keep_if_active(
        &self,
        link: LinkRow,
        now: Micros,
    ) -> Result<Option<LinkRow>, AuthError> {
        let expires_at = self.effective_expiry(&link.made_by, link.expires_at).await?;
        Ok((expires_at > now).then_some(LinkRow { expires_at, ..link }))
    }
}
