//! Join links: creating, listing, revoking and following them.

use crate::access::auth::AuthError;
use crate::audit::{AuditAction, Entry};
use crate::requests::actors::{display_name, signed_in};
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::caller::{Caller, Session};
use api::error::ApiError;
use api::records::{ActiveLink, InvitationPreview, JoinLink};
use api::services::JoinLinks;
use async_trait::async_trait;
use ledger::access::authorization::{Act, Audience, may};
use ledger::access::invitations;
use ledger::access::solo::is_unattended;
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{Command, TeamCommand};
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::State;
use store::links::LinkRow;

const MAX_LINK_HOURS: u32 = 7 * 24;
const CREATE_FAILED: &str = "could not create the link";
const JOIN_FAILED: &str = "could not join";

#[async_trait]
impl JoinLinks for Engine {
    async fn create_join_link(
        &self,
        session: &Session,
        slug: &Slug,
        role: Role,
        hours: u32,
    ) -> Result<JoinLink, ApiError> {
        self.issue_link(session, slug, role, &[], hours).await
    }

    async fn create_stream_link(
        &self,
        session: &Session,
        slug: &Slug,
        streams: &[StreamKey],
        hours: u32,
    ) -> Result<JoinLink, ApiError> {
        self.issue_link(session, slug, Role::Investigator, streams, hours).await
    }

    async fn list_join_links(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<ActiveLink>, ApiError> {
        let ledger = self.authorize_link_management(session, slug).await?;
        let mut links =
            self.auth.list_active_links(&ledger, self.clock.now()).await.map_err(failed)?;
        let state = self.state(&ledger).await?;
        links.retain(|(link, _)| !predates_privacy(link, &state));
        let names = self.auth.names().await.map_err(failed)?;
        let links = links.into_iter().map(|(link, guests)| {
            let created_by = display_name(&names, &link.made_by);
            ActiveLink {
                id: link.link,
                role: link.role,
                created_by,
                expires: link.expires_at,
                guests,
            }
        });
        Ok(links.collect())
    }

    async fn revoke_join_link(
        &self,
        session: &Session,
        slug: &Slug,
        link: &str,
    ) -> Result<(), ApiError> {
        let ledger = self.authorize_link_management(session, slug).await?;
        if self.auth.revoke_link(&ledger, link).await.map_err(failed)? {
            let entry = Entry::new(AuditAction::LinkRevoked, &signed_in(session)?.actor.id);
            self.audit(entry.incident(&ledger)).await;
            Ok(())
        } else {
            Err(ApiError::Missing)
        }
    }

    async fn join_as_guest(&self, secret: &str, name: &str) -> Result<(String, Slug), ApiError> {
        let link = self.require_active_link(secret).await?;
        self.check_admits_guests(&link).await?;
        self.check_no_member_removed(&link).await?;
        let guest = match self.auth.enter_by_link(secret, name, self.clock.now()).await {
            Err(error @ AuthError::BadName { .. }) => {
                return Err(refuse(JOIN_FAILED, error.to_string(), "Enter another name."));
            }
            entered => entered.map_err(failed)?.ok_or_else(inactive_link)?,
        };
        let actor = Actor {
            id: guest.actor,
            nature: ActorKind::Person,
            via: AuthMethod::Link { role: guest.role },
        };
        self.execute(
            &Caller::without_token(actor.clone()),
            &guest.ledger,
            &crate::requests::ids::command(),
            &Command::Team(TeamCommand::Join { role: guest.role }),
        )
        .await?;
        self.assign_invited_streams(&link, &actor.id).await?;
        let entry = Entry::new(AuditAction::SignedIn, &actor.id).incident(&guest.ledger);
        self.audit(entry.detail("Invite link")).await;
        Ok((guest.cookie, link.slug))
    }

    async fn is_returning_guest(&self, session: &Session, secret: &str) -> Result<bool, ApiError> {
        if session.only.is_none() || session.limits.token().is_some() {
            return Ok(false);
        }
        let link = self.require_active_link(secret).await?;
        // A removed guest cannot read the incident, and neither can a guest of another one.
        self.can_read(session, &link.ledger).await
    }

    async fn join_as_returning_guest(
        &self,
        session: &Session,
        secret: &str,
    ) -> Result<Slug, ApiError> {
        if !self.is_returning_guest(session, secret).await? {
            return Err(ApiError::SignIn);
        }
        let link = self.require_active_link(secret).await?;
        self.check_admits_guests(&link).await?;
        self.welcome_member(&link, &signed_in(session)?.actor.id).await?;
        Ok(link.slug)
    }

    async fn join_with_account(&self, session: &Session, secret: &str) -> Result<Slug, ApiError> {
        let actor = &session.account().ok_or(ApiError::SignIn)?.actor;
        let link = self.require_active_link(secret).await?;
        let state = self.state(&link.ledger).await?;
        if !Audience::of(&state).includes(actor) {
            self.admit_outsider(actor, &link, &state).await?;
            self.welcome_member(&link, &actor.id).await?;
            return Ok(link.slug);
        }
        let role = may(&state, actor, Act::ReadIncident)?.role();
        if link.role != Role::Reader
            && role != Role::Reader
            && !state.members.contains_key(&actor.id)
        {
            self.execute(
                &session.caller()?,
                &link.ledger,
                &crate::requests::ids::command(),
                &Command::Team(TeamCommand::Join { role }),
            )
            .await?;
        }
        self.welcome_member(&link, &actor.id).await?;
        Ok(link.slug)
    }
}

impl Engine {
    async fn issue_link(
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
        let state = self.state(&ledger).await?;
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
        self.audit(entry.detail(format!("{role:?}"))).await;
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
        self.record_events(&link.ledger, &link.made_by, record).await
    }

    /// For an account or a returning guest who has followed `link`.
    async fn welcome_member(&self, link: &LinkRow, person: &ActorId) -> Result<(), ApiError> {
        let record = |state: &State| {
            Vec::from_iter(invitations::record_joining(state, &link.link, &link.made_by, person))
        };
        self.record_events(&link.ledger, person, record).await?;
        self.assign_invited_streams(link, person).await
    }

    /// Gives someone who has joined by `link` the streams that it names.
    async fn assign_invited_streams(
        &self,
        link: &LinkRow,
        person: &ActorId,
    ) -> Result<(), ApiError> {
        let state = self.state(&link.ledger).await?;
        let named = invitations::list_streams(&state, &link.link);
        if named.is_empty() {
            return Ok(());
        }
        let mut restricted = Vec::new();
        for stream in named {
            if self.is_restricted(&state, person, &stream).await? {
                restricted.push(stream);
            }
        }
        drop(state);
        let assign =
            |state: &State| invitations::plan_arrival(state, &link.link, person, &restricted);
        self.record_events(&link.ledger, person, assign).await
    }

    /// Fails if the link would not admit the caller.
    pub(crate) async fn describe_link(
        &self,
        session: &Session,
        secret: &str,
    ) -> Result<InvitationPreview, ApiError> {
        let link = self.require_active_link(secret).await?;
        let state = self.state(&link.ledger).await?;
        match session.account() {
            None => {
                self.check_admits_guests(&link).await?;
                if !self.is_returning_guest(session, secret).await? {
                    self.check_no_member_removed(&link).await?;
                }
            }
            Some(me) if Audience::of(&state).includes(&me.actor) => {}
            Some(me) => check_admits_outsider(&link, &state, &me.actor)?,
        }
        let names = self.auth.names().await.map_err(failed)?;
        Ok(InvitationPreview {
            title: state.incident.as_ref().ok_or(ApiError::Missing)?.title.clone(),
            role: link.role,
            invited_by: display_name(&names, &link.made_by),
        })
    }

    /// Adds an account to a private incident with the link's role.
    async fn admit_outsider(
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
        self.record_events(&link.ledger, &link.made_by, |_| vec![added.clone()]).await
    }

    async fn check_admits_guests(&self, link: &LinkRow) -> Result<(), ApiError> {
        self.require_passwords(JOIN_FAILED)?;
        let state = self.state(&link.ledger).await?;
        check_not_suspended(link, &state)
    }

    /// A removed member still knows their link, and could return as a guest under another name.
    async fn check_no_member_removed(&self, link: &LinkRow) -> Result<(), ApiError> {
        let state = self.state(&link.ledger).await?;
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

    async fn require_active_link(&self, secret: &str) -> Result<LinkRow, ApiError> {
        let link = self.auth.find_active_link(secret, self.clock.now()).await.map_err(failed)?;
        let link = link.ok_or_else(inactive_link)?;
        let state = self.state(&link.ledger).await?;
        if predates_privacy(&link, &state) { Err(inactive_link()) } else { Ok(link) }
    }

    async fn authorize_link_management(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<LedgerId, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        may(&state, &signed_in(session)?.actor, Act::MakeLink)?;
        session.limits.reject_token("manage invite links")?;
        Ok(ledger)
    }
}

/// An account that was removed from a private incident cannot return through a link.
fn check_admits_outsider(link: &LinkRow, state: &State, actor: &Actor) -> Result<(), ApiError> {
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
fn predates_privacy(link: &LinkRow, state: &State) -> bool {
    state
        .private_since
        .is_some_and(|since| link.created_at().is_none_or(|created| created <= since))
}

fn inactive_link() -> ApiError {
    refuse(
        JOIN_FAILED,
        "the link is unknown, expired or revoked",
        "Ask the coordinator for a new link.",
    )
}
