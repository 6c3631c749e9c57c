//! When a guest's access ends, and extending it.
//!
//! A guest has access for as long as their link is active, so an extension moves the link's expiry.
//! It grants no more than a new link could: the same people may grant it, for as long from now.

use super::Members;
use super::links::MAX_LINK_HOURS;
use crate::audit::{AuditAction, Entry};
use crate::failed;
use crate::requests::actors::{display_name, signed_in};
use crate::requests::refusal::refuse;
use evidence::time::Micros;
use ledger::id::{ActorId, Slug};
use service_types::error::ApiError;
use service_types::records::GuestAccess;
use services::caller::Session;
use std::collections::BTreeMap;
use store::links::LinkRow;

/// The lifetimes that are offered for a new link: a shift, a day, a weekend and the longest.
const OFFERED_HOURS: [u32; 4] = [8, 24, 72, MAX_LINK_HOURS];
const EXTEND_FAILED: &str = "could not extend the access";

impl Members {
    pub(super) async fn describe_guests(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<BTreeMap<ActorId, GuestAccess>, ApiError> {
        let ledger = self.authorize_link_management(session, slug).await?;
        let state = self.incidents.state(&ledger).await?;
        let names = self.auth.names().await.map_err(failed)?;
        let mut links = BTreeMap::new();
        for (id, member) in &state.members {
            if member.by_link
                && let Some(link) = self.auth.find_link_of(id).await.map_err(failed)?
            {
                links.insert(id, link);
            }
        }
        let now = self.clock.now();
        let mut guests = BTreeMap::new();
        for (&guest, link) in &links {
            let ends = Some(link.expires_at).filter(|ends| *ends > now);
            let latest = self.find_latest_expiry(session, link).await?;
            let offered = OFFERED_HOURS.map(|hours| add_hours(now, hours).min(latest));
            let mut extensions: Vec<Micros> = offered
                .into_iter()
                .filter(|until| ends.is_some_and(|ends| *until > ends))
                .collect();
            extensions.dedup();
            let companions = (links.iter())
                .filter(|(id, other)| **id != guest && other.link == link.link)
                .map(|(id, _)| display_name(&names, id))
                .collect();
            guests.insert(guest.clone(), GuestAccess { ends, extensions, companions });
        }
        Ok(guests)
    }

    pub(super) async fn extend_link_of(
        &self,
        session: &Session,
        slug: &Slug,
        guest: &ActorId,
        until: Micros,
    ) -> Result<(), ApiError> {
        let ledger = self.authorize_link_management(session, slug).await?;
        let is_member = self.incidents.state(&ledger).await?.members.contains_key(guest);
        let link = self.auth.find_link_of(guest).await.map_err(failed)?;
        let Some(link) = link.filter(|link| is_member && link.ledger == ledger) else {
            let why = "that person is not a guest of this incident";
            return Err(refuse(EXTEND_FAILED, why, "Leave their access as it is."));
        };
        let now = self.clock.now();
        if link.expires_at <= now {
            return Err(refuse(EXTEND_FAILED, "it has ended", "Send them a new invite link."));
        }
        if until <= link.expires_at {
            return Ok(());
        }
        let latest = self.find_latest_expiry(session, &link).await?;
        if until > latest {
            let why = format!("you can grant it until {} UTC at the latest", latest.short());
            return Err(refuse(EXTEND_FAILED, why, "Choose an earlier time."));
        }
        self.auth.extend_link(&link.link, now, until).await.map_err(failed)?;
        let entry = Entry::new(AuditAction::LinkExtended, &signed_in(session)?.actor.id);
        self.audit
            .record(entry.incident(&ledger).detail(format!("Until {}", until.rfc3339())))
            .await;
        Ok(())
    }

    /// A link outlasts neither the access of its creator nor that of whoever extends it.
    async fn find_latest_expiry(
        &self,
        session: &Session,
        link: &LinkRow,
    ) -> Result<Micros, ApiError> {
        let mut latest = add_hours(self.clock.now(), MAX_LINK_HOURS);
        for grantor in [&link.made_by, &signed_in(session)?.actor.id] {
            latest = self.auth.effective_expiry(grantor, latest).await.map_err(failed)?;
        }
        Ok(latest)
    }
}

fn add_hours(time: Micros, hours: u32) -> Micros {
    time.plus_secs(i64::from(hours) * 3600)
}
