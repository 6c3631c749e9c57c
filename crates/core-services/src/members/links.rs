//! Join links: creating, listing, revoking and following them.

use super::Members;
use crate::audit::{AuditAction, Entry};
use crate::auth::name;
use crate::failed;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use ledger::access::authorization::{Act, may};
use ledger::access::invitations;
use ledger::access::solo::is_unattended;
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use ledger::model::actor::Actor;
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::JoinLink;
use services::caller::Session;
use store::links::LinkRow;

pub(super) const MAX_LINK_HOURS: u32 = 7 * 24;
const CREATE_FAILED: &str = "could not create the link";
pub(crate) const JOIN_FAILED: &str = "could not join";

impl Members {
    pub(crate) async fn issue_link(
        &self,
        session: &Session,
        slug: &Slug,
        role: Role,
        streams: &[StreamKey],
        hours: u32,
    ) -> Result<JoinLink, ApiError> {
        let ledger = self.authorize_link_management(session, slug).await?;
        if role == Role::Coordinator || !(1..=MAX_LINK_HOURS).contains(&hours) {
            let why = format!(
                "a link admits investigators, responders or readers, for 1 to {MAX_LINK_HOURS} hours"
            );
            return Err(refuse(CREATE_FAILED, &why, "Choose another role or duration."));
        }
        let state = self.incidents.state(&ledger).await?;
        if let Some(unknown) = streams.iter().find(|key| state.stream(key).is_none()) {
            let why = format!("there is no stream {unknown}");
            return Err(refuse(CREATE_FAILED, why, "Choose one of the incident's streams."));
        }
        // An invitation shows that someone is in charge, so its recipient must not take over.
        let is_recorded = !streams.is_empty() || is_unattended(&state);
        drop(state);
        let issuer = &signed_in(session)?.actor.id;
        let requested = self.clock.now().plus_secs(i64::from(hours) * 3600);
        let expires = self.auth.effective_expiry(issuer, requested).await.map_err(failed)?;
        let secret = self.auth.make_link(&ledger, role, issuer, expires).await.map_err(failed)?;
        let entry = Entry::new(AuditAction::LinkCreated, issuer).incident(&ledger);
        self.audit.record(entry.detail(format!("{role:?}"))).await;
        if is_recorded {
            self.record_link(&secret, streams).await?;
        }
        Ok(JoinLink { address: format!("{}/join/{secret}", self.public_url), role, expires })
    }

    async fn record_link(&self, secret: &str, streams: &[StreamKey]) -> Result<(), ApiError> {
        let now = self.clock.now();
        let link = self.auth.find_active_link(secret, now).await.map_err(failed)?;
        let link = link.ok_or_else(inactive_link)?;
        let all = self.auth.people.list_links(&link.ledger).await.map_err(failed)?;
        let expired: Vec<String> =
            all.into_iter().filter(|row| row.expires_at <= now).map(|row| row.link).collect();
        let record =
            |state: &State| vec![invitations::record_link(state, &link.link, streams, &expired)];
        self.incidents.record_events(&link.ledger, &link.made_by, record).await
    }

    /// For an account or a returning guest who has followed `link`.
    pub(crate) async fn welcome_member(
        &self,
        link: &LinkRow,
        person: &ActorId,
    ) -> Result<(), ApiError> {
        let record = |state: &State| {
            Vec::from_iter(invitations::record_joining(state, &link.link, &link.made_by, person))
        };
        self.incidents.record_events(&link.ledger, person, record).await?;
        self.assign_invited_streams(link, person).await
    }

    /// Gives someone who has joined by `link` the streams that it names.
    pub(crate) async fn assign_invited_streams(
        &self,
        link: &LinkRow,
        person: &ActorId,
    ) -> Result<(), ApiError> {
        let state = self.incidents.state(&link.ledger).await?;
        let named = invitations::list_streams(&state, &link.link);
        if named.is_empty() {
            return Ok(());
        }
        let mut restricted = Vec::new();
        for stream in named {
            if self.access.is_restricted(&state, person, &stream).await? {
                restricted.push(stream);
            }
        }
        drop(state);
        let assign =
            |state: &State| invitations::plan_arrival(state, &link.link, person, &restricted);
        self.incidents.record_events(&link.ledger, person, assign).await
    }

    /// Adds an account to a private incident with the link's role.
    pub(crate) async fn admit_outsider(
        &self,
        actor: &Actor,
        link: &LinkRow,
        state: &State,
    ) -> Result<(), ApiError> {
        check_admits_outsider(link, state, actor)?;
        let added = Event::Team(TeamEvent::RoleAssigned {
            member: actor.id.clone(),
            role: Some(link.role),
        });
        self.incidents.record_events(&link.ledger, &link.made_by, |_| vec![added.clone()]).await
    }

    pub(crate) async fn check_admits_guests(&self, link: &LinkRow) -> Result<(), ApiError> {
        self.access.require_passwords(JOIN_FAILED)?;
        let state = self.incidents.state(&link.ledger).await?;
        check_not_suspended(link, &state)
    }

    /// A removed member still knows their link, and could return as a guest under another name.
    pub(crate) async fn check_no_member_removed(&self, link: &LinkRow) -> Result<(), ApiError> {
        let state = self.incidents.state(&link.ledger).await?;
        for (removed, _) in state.assigned_roles.iter().filter(|(_, role)| role.is_none()) {
            let guest = self.auth.people.find_guest(removed).await.map_err(failed)?;
            if guest.is_some_and(|guest| guest.link == link.link)
                || invitations::list_followed_links(&state, removed).contains(&link.link)
            {
                let hint =
                    "Sign in and open the link again, or ask the coordinator for a new link.";
                return Err(refuse(JOIN_FAILED, "the link admits no new guests", hint));
            }
        }
        Ok(())
    }

    /// Two members of one name could not be told apart, and the second would seem to have the role
    /// and the streams of the first.
    pub(crate) async fn check_name_is_free(
        &self,
        link: &LinkRow,
        wanted: &str,
    ) -> Result<(), ApiError> {
        let state = self.incidents.state(&link.ledger).await?;
        let names = self.auth.names().await.map_err(failed)?;
        let mut members = state.members.keys().filter_map(|id| names.0.get(id));
        let Some(namesake) = members.find(|member| name::is_same(&member.name, wanted)) else {
            return Ok(());
        };
        let hint = if namesake.agent {
            "Enter another name."
        } else if namesake.by_link {
            "If that is you, continue in the browser in which you joined. To join here as a \
             separate member, enter another name."
        } else {
            "If that is you, sign in and open the link again. Otherwise enter another name."
        };
        let why = format!("{} is already a member of this incident", namesake.name);
        Err(refuse(JOIN_FAILED, why, hint))
    }

    pub(crate) async fn require_active_link(&self, secret: &str) -> Result<LinkRow, ApiError> {
        let link = self.auth.find_active_link(secret, self.clock.now()).await.map_err(failed)?;
        let link = link.ok_or_else(inactive_link)?;
        let state = self.incidents.state(&link.ledger).await?;
        if predates_privacy(&link, &state) { Err(inactive_link()) } else { Ok(link) }
    }

    pub(crate) async fn authorize_link_management(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<LedgerId, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        may(&state, &signed_in(session)?.actor, Act::MakeLink)?;
        session.limits.reject_token("manage invite links")?;
        Ok(ledger)
    }
}

/// An account that was removed from a private incident cannot return through a link.
pub(crate) fn check_admits_outsider(
    link: &LinkRow,
    state: &State,
    actor: &Actor,
) -> Result<(), ApiError> {
    if state.assigned_roles.contains_key(&actor.id) {
        return Err(inactive_link());
    }
    check_not_suspended(link, state)
}

/// Closing an incident suspends its links. One created afterwards, for example to review the
/// post-mortem, works.
fn check_not_suspended(link: &LinkRow, state: &State) -> Result<(), ApiError> {
    let closed = state.incident.as_ref().and_then(|incident| incident.closed.as_ref());
    if closed
        .is_some_and(|(closed, _)| link.created_at().is_none_or(|created| created <= closed.at))
    {
        let hint = "Ask the coordinator for a new link.";
        return Err(refuse(JOIN_FAILED, "the incident is closed", hint));
    }
    Ok(())
}

/// Such a link may have been shared with anybody.
pub(crate) fn predates_privacy(link: &LinkRow, state: &State) -> bool {
    state
        .private_since
        .is_some_and(|since| link.created_at().is_none_or(|created| created <= since))
}

pub(crate) fn inactive_link() -> ApiError {
    refuse(
        JOIN_FAILED,
        "the link is unknown, expired or revoked",
        "Ask the coordinator for a new link.",
    )
}
