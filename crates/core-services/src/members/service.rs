//! Implements [`MemberService`].

use super::Members;
use super::links::{JOIN_FAILED, check_admits_outsider, inactive_link, predates_privacy};
use super::roster::list_members;
use super::tokens::{CREATE, MAX_HOURS, check_can_connect};
use crate::audit::{AuditAction, Entry};
use crate::auth::AuthError;
use crate::failed;
use crate::requests::actors::{display_name, signed_in};
use crate::requests::refusal::{forbid, refuse};
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::access::agents::{find_seat, list_removed};
use ledger::access::authorization::{Act, Audience, may};
use ledger::id::{ActorId, CommandId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{Command, CommandResult, TeamCommand};
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::State;
use service_types::credentials::{CredentialInfo, IssuedCredential, MemberAgent, NewCredential};
use service_types::error::ApiError;
use service_types::records::{
    Account, ActiveLink, AlertTokenInfo, Colleague, GuestAccess, InvitationPreview,
    IssuedAlertToken, IssuedToken, JoinLink, NewToken, Roster, TokenInfo, TokenScope,
};
use services::MemberService;
use services::caller::{Caller, Session};
use sources::clock::Clock;
use std::collections::BTreeMap;
use std::sync::Arc;

const CREATE_CREDENTIAL: &str = "could not create the credential";

#[async_trait]
impl MemberService for Members {
    async fn load_roster(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<Roster, ApiError> {
        let (ledger, current, names) = self.access.authorize_read(session, slug).await?;
        let state = match at {
            Some(at) => Arc::new(self.incidents.state_as_of(&ledger, at).await?),
            None => current,
        };
        let mut members = list_members(&state, &names, &self.access.list_tokens().await?);
        let last_writes =
            self.incidents.load_incident(&ledger).await?.lock().await.last_writes.clone();
        for member in &mut members {
            member.last_active = last_writes.get(&member.id).copied().filter(|at| *at <= state.at);
        }
        let actor = &signed_in(session)?.actor;
        let can_manage = at.is_none() && may(&state, actor, Act::MakeLink).is_ok();
        let mut roster = Roster {
            private: state.is_private(),
            members,
            can_manage,
            candidates: Vec::new(),
            links: Vec::new(),
        };
        if can_manage {
            roster.links = self.list_join_links(session, slug).await?;
            roster.candidates = self.list_colleagues(session).await?;
            roster.candidates.retain(|account| !state.members.contains_key(&account.id));
            // Adding a removed agent again is the only way to readmit its owner's agents.
            roster.candidates.extend(list_removed(&state).map(|removed| Colleague {
                id: removed.agent.clone(),
                name: display_name(&names, &removed.agent),
            }));
        }
        Ok(roster)
    }

    async fn set_member(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        member: ActorId,
        role: Option<Role>,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let command = Command::Team(TeamCommand::SetMember { member: member.clone(), role });
        may(&state, &caller.actor, Act::Write(&command))?;
        let is_own_agent = state.find_agent_owner(&member).is_some();
        if role.is_some()
            && !is_own_agent
            && !state.members.contains_key(&member)
            && !self.list_colleagues(session).await?.iter().any(|account| account.id == member)
        {
            let hint = "Choose another account, or create an invite link.";
            return Err(refuse(
                "could not add the member",
                "the account is unknown or disabled",
                hint,
            ));
        }
        let result = self.writer.execute(caller, &ledger, &command_id, &command).await?.made;
        // A credential serves other incidents too, and the ledger alone limits it in this one.
        if is_own_agent {
            return Ok(result);
        }
        let assigned = self.incidents.state(&ledger).await?.assigned_roles.get(&member).copied();
        if matches!(assigned, Some(None | Some(Role::Reader))) {
            self.revoke_issued_credentials(session, slug, &ledger, &member).await?;
        }
        if assigned == Some(Some(Role::Responder)) {
            // A responder's agents cannot query either, so release their streams for others to
            // take.
            for token in self.access.list_tokens().await? {
                if token.created_by == member && token.scope.incident() == Some(slug) {
                    self.release_stream(&token, &caller.actor.id).await?;
                }
            }
        }
        let people = &self.auth.people;
        if assigned == Some(None) && people.find_person(&member).await.map_err(failed)?.is_none() {
            people.revoke_visitor(&member).await.map_err(failed)?;
        }
        Ok(result)
    }

    /// Refuses to give a stream to somebody who could not query it.
    async fn check_stream_owner(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        owner: &ActorId,
    ) -> Result<(), ApiError> {
        let (ledger, state, names) = self.access.authorize_read(session, slug).await?;
        // Only someone who coordinates, or may take over, learns about a colleague's access.
        let actor = &signed_in(session)?.actor;
        let takeover =
            Command::Team(TeamCommand::HandOver { to: actor.id.clone(), streams_to: None });
        if may(&state, actor, Act::Write(&takeover)).is_err() {
            may(&state, actor, Act::MakeLink)?;
        }
        if state.members.contains_key(owner)
            && self.access.is_restricted(&state, owner, stream).await?
        {
            let name = display_name(&names, owner);
            let why = format!("{name} has no access to the source of the stream {stream}");
            return Err(refuse("could not assign the stream", why, "Choose another owner for it."));
        }
        let assignment = Event::Team(TeamEvent::StreamOwned {
            stream: stream.clone(),
            owner: Some(owner.clone()),
        });
        self.access.check_new_owners(&ledger, &[assignment]).await
    }

    async fn list_colleagues(&self, session: &Session) -> Result<Vec<Colleague>, ApiError> {
        signed_in(session)?;
        if session.account().is_none() {
            return Ok(Vec::new());
        }
        let enabled =
            self.access.load_accounts().await?.into_iter().filter(|account| !account.disabled);
        Ok(enabled.map(|Account { id, name, .. }| Colleague { id, name }).collect())
    }

    /// Fails if the link would not admit the caller.
    async fn preview_invitation(
        &self,
        session: &Session,
        secret: &str,
    ) -> Result<InvitationPreview, ApiError> {
        let link = self.require_active_link(secret).await?;
        let state = self.incidents.state(&link.ledger).await?;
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

    /// Creates a token. An agent joins its incident at once and becomes the owner of its stream.
    async fn create_token(
        &self,
        session: &Session,
        new: NewToken,
    ) -> Result<IssuedToken, ApiError> {
        let issuer = &signed_in(session)?.actor;
        if let TokenScope::Agent { incident, role } = &new.scope {
            let (_, state, _) = self.access.authorize_read(session, incident).await?;
            check_can_connect(&state, issuer, role)?;
        }
        self.access.require_account(session, CREATE)?;
        if !(1..=MAX_HOURS).contains(&new.hours) {
            let reason = format!("a token is valid for 1 to {MAX_HOURS} hours");
            return Err(refuse(CREATE, reason, "Choose another duration."));
        }
        // In a demo's data folder, the command line's clock can be far behind the server's.
        let now = if self.is_server { self.clock.now() } else { Clock::system().now() };
        let issued = self.auth.issue_token(new, &issuer.id, now).await;
        let (secret, info) = issued.map_err(|error| error.into_api_error(CREATE))?;
        if let Err(error) = self.admit_agent(&info).await {
            self.auth.people.revoke_token(&info.id).await.map_err(failed)?;
            return Err(error);
        }
        self.audit_token(AuditAction::TokenCreated, &session.caller()?, &info).await?;
        Ok(IssuedToken { secret, info, server_url: self.public_url.clone() })
    }

    /// Allowed for the token's creator, an administrator, and the coordinator of its incident.
    async fn revoke_token(&self, session: &Session, id: &str) -> Result<(), ApiError> {
        let actor = &signed_in(session)?.actor;
        session.limits.reject_token("revoke the token")?;
        let token = self.access.list_tokens().await?.into_iter().find(|token| token.id == id);
        let Some(token) = token else { return self.revoke_alert_token(session, id).await };
        match token.scope.incident() {
            _ if token.created_by == actor.id => {}
            Some(slug) => {
                let (_, state, _) = self.access.authorize_read(session, slug).await?;
                if may(&state, actor, Act::MakeLink).is_err() {
                    let reason = "only its creator or the coordinator may do this";
                    return Err(forbid("could not revoke the token", reason, "Ask one of them."));
                }
            }
            None => {
                may(&State::default(), actor, Act::RunHouse).map_err(|_| ApiError::Missing)?;
            }
        }
        self.auth.people.revoke_token(id).await.map_err(failed)?;
        if token.scope != TokenScope::Personal {
            self.auth.people.remove_uploads_of(&token.actor).await.map_err(failed)?;
        }
        self.audit_token(AuditAction::TokenRevoked, &session.caller()?, &token).await?;
        self.end_child_tokens(id, &session.caller()?).await?;
        self.release_stream(&token, &actor.id).await
    }

    async fn list_personal_tokens(&self, session: &Session) -> Result<Vec<TokenInfo>, ApiError> {
        let me = self.access.require_account(session, "open the account settings")?;
        let mut tokens = self.access.list_tokens().await?;
        tokens.retain(|token| token.scope == TokenScope::Personal && token.actor == me.actor.id);
        Ok(tokens)
    }

    async fn create_alert_token(
        &self,
        session: &Session,
        name: &str,
        runs_first_pass: bool,
    ) -> Result<IssuedAlertToken, ApiError> {
        self.access.require_account(session, CREATE)?;
        let Some(owner) = session.account().map(|me| &me.actor.id) else {
            return Err(forbid(CREATE, "this needs an account", "Sign in with an account."));
        };
        let now = self.clock.now();
        let issued = self.auth.issue_alert_token(name, owner, runs_first_pass, now).await;
        let (secret, info) = issued.map_err(|error| error.into_api_error(CREATE))?;
        self.audit_alert_token(AuditAction::TokenCreated, owner, &info).await;
        Ok(IssuedAlertToken::new(secret, info, self.public_url.clone()))
    }

    async fn list_alert_tokens(&self, session: &Session) -> Result<Vec<AlertTokenInfo>, ApiError> {
        let me = &self.access.require_account(session, "list the alert tokens")?.actor;
        let mut tokens = self.auth.list_alert_tokens().await.map_err(failed)?;
        if me.via != AuthMethod::CommandLine {
            tokens.retain(|token| token.owner == me.id);
        }
        Ok(tokens)
    }

    async fn create_credential(
        &self,
        session: &Session,
        new: NewCredential,
    ) -> Result<IssuedCredential, ApiError> {
        self.access.require_account(session, CREATE_CREDENTIAL)?;
        let Some(owner) = session.account().filter(|me| me.actor.nature == ActorKind::Person)
        else {
            return Err(forbid(
                CREATE_CREDENTIAL,
                "only a person has an agent",
                "Use a person's account.",
            ));
        };
        if !(1..=NewCredential::MAX_HOURS).contains(&new.hours) {
            let reason = format!("it is valid for 1 to {} hours", NewCredential::MAX_HOURS);
            return Err(refuse(CREATE_CREDENTIAL, reason, "Choose another duration."));
        }
        // In a demo's data folder, the command line's clock can be far behind the server's.
        let now = if self.is_server { self.clock.now() } else { Clock::system().now() };
        let issued = self.auth.issue_credential(new, owner, now).await;
        let (secret, info) = issued.map_err(|error| error.into_api_error(CREATE_CREDENTIAL))?;
        self.audit_credential(AuditAction::TokenCreated, &owner.actor.id, &info).await;
        Ok(IssuedCredential { secret, info, server_url: self.public_url.clone() })
    }

    async fn list_credentials(&self, session: &Session) -> Result<Vec<CredentialInfo>, ApiError> {
        let me = &self.access.require_account(session, "list the credentials")?.actor;
        let mut credentials = self.access.list_active_credentials().await?;
        if me.via != AuthMethod::CommandLine {
            credentials.retain(|credential| credential.owner == me.id);
        }
        Ok(credentials)
    }

    async fn revoke_credential(&self, session: &Session, id: &str) -> Result<(), ApiError> {
        let revoker = &self.access.require_account(session, "revoke the credential")?.actor;
        let is_admin = may(&State::default(), revoker, Act::RunHouse).is_ok();
        let credential = (self.access.list_active_credentials().await?.into_iter())
            .find(|credential| credential.id == id && (is_admin || credential.owner == revoker.id))
            .ok_or(ApiError::Missing)?;
        self.auth.people.revoke_credential(id).await.map_err(failed)?;
        self.audit_credential(AuditAction::TokenRevoked, &revoker.id, &credential).await;
        self.free_streams(&credential.agent).await
    }

    async fn list_member_agents(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<MemberAgent>, ApiError> {
        let (_, state, names) = self.access.authorize_read(session, slug).await?;
        let mut agents = Vec::new();
        for agent in state.members.keys() {
            let Some(owner) = state.find_agent_owner(agent) else { continue };
            let is_active = self.has_active_credential(agent).await?;
            agents.push(MemberAgent {
                agent: agent.clone(),
                owner_name: display_name(&names, &owner),
                role: if is_active { find_seat(&state, agent, &owner) } else { None },
                owner,
            });
        }
        Ok(agents)
    }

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
        let state = self.incidents.state(&ledger).await?;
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
            self.audit.record(entry.incident(&ledger)).await;
            Ok(())
        } else {
            Err(ApiError::Missing)
        }
    }

    async fn list_guest_access(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<BTreeMap<ActorId, GuestAccess>, ApiError> {
        self.describe_guests(session, slug).await
    }

    async fn extend_guest_access(
        &self,
        session: &Session,
        slug: &Slug,
        guest: &ActorId,
        until: Micros,
    ) -> Result<(), ApiError> {
        self.extend_link_of(session, slug, guest, until).await
    }

    async fn join_as_guest(&self, secret: &str, name: &str) -> Result<(String, Slug), ApiError> {
        let link = self.require_active_link(secret).await?;
        self.check_admits_guests(&link).await?;
        self.check_no_member_removed(&link).await?;
        self.check_name_is_free(&link, name).await?;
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
        self.writer
            .execute(
                &Caller::without_token(actor.clone()),
                &guest.ledger,
                &crate::requests::ids::command(),
                &Command::Team(TeamCommand::Join { role: guest.role }),
            )
            .await?;
        self.assign_invited_streams(&link, &actor.id).await?;
        let entry = Entry::new(AuditAction::SignedIn, &actor.id).incident(&guest.ledger);
        self.audit.record(entry.detail("Invite link")).await;
        Ok((guest.cookie, link.slug))
    }

    async fn is_returning_guest(&self, session: &Session, secret: &str) -> Result<bool, ApiError> {
        if session.only.is_none() || session.limits.token().is_some() {
            return Ok(false);
        }
        let link = self.require_active_link(secret).await?;
        // A removed guest cannot read the incident, and neither can a guest of another one.
        self.access.can_read(session, &link.ledger).await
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
        let state = self.incidents.state(&link.ledger).await?;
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
            self.writer
                .execute(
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
