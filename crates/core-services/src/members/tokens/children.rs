//! Lets a personal token connect agents, as "Connect an agent" does.
//!
//! Invariant: such an agent's token, a child, grants nothing beyond the personal token, its parent.
//! It stops working with the parent, and its queries count against the parent's budget.

mod streams;

pub use streams::StreamOffer;

use super::{CREATE, check_can_connect, identify_agent};
use crate::audit::{AuditAction, Author, Entry};
use crate::failed;
use crate::members::Members;
use crate::requests::actors::display_name;
use crate::requests::ids;
use crate::requests::refusal::{forbid, refuse};
use ledger::access::solo::has_contributed;
use ledger::id::{ActorId, CommandId, LedgerId, Slug};
use ledger::model::command::{Command, TeamCommand};
use ledger::model::event::{Event, TeamEvent};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{AgentRole, IssuedToken, NewToken, TokenInfo, TokenScope};
use services::caller::{Caller, Limits, Session};
use store::child_tokens::ChildToken;

/// Child tokens are for one work session. A lasting connection uses an agent credential.
const MAX_HOURS: u32 = 24;

/// An agent to connect with a personal token.
pub struct NewAgent {
    pub name: String,
    pub role: AgentRole,
    pub hours: u32,
    /// Whether it may take its stream from a colleague or another agent.
    pub takes_over: bool,
}

impl NewAgent {
    pub fn new(name: String, role: AgentRole, hours: u32) -> Self {
        Self { name, role, hours, takes_over: false }
    }
}

/// An agent that a personal token connected.
pub struct ConnectedAgent {
    pub token_id: String,
    pub actor: ActorId,
    pub is_active: bool,
}

impl Members {
    /// Creates a child of the caller's personal token. Secrets are not stored, so repeating
    /// `command` revokes the token that it created before, and creates another.
    pub async fn create_child_token(
        &self,
        session: &Session,
        slug: &Slug,
        command: &CommandId,
        agent: NewAgent,
    ) -> Result<IssuedToken, ApiError> {
        let caller = &session.caller()?;
        let issuer = &caller.actor;
        self.access.authorize_incident(session, slug).await?;
        let parent = require_personal_token(session, CREATE)?;
        if !(1..=MAX_HOURS).contains(&agent.hours) {
            let reason = format!("it can be valid for 1 to {MAX_HOURS} hours");
            return Err(refuse(CREATE, reason, "Choose another duration."));
        }
        for child in self.auth.people.list_child_tokens(&parent.id).await.map_err(failed)? {
            if child.command == *command {
                self.end_child(&child, caller).await?;
            }
        }
        let (ledger, state, names) = self.access.authorize_read(session, slug).await?;
        check_can_connect(&state, issuer, &agent.role)?;
        let scope = TokenScope::Agent { incident: slug.clone(), role: agent.role.clone() };
        let stream = scope.stream().and_then(|key| state.stream(key));
        let owner = stream.and_then(|stream| stream.owner.clone());
        if let Some(stream) = stream {
            if let Some(source) = &stream.source {
                self.access.authorize_source(&issuer.id, source).await?;
            }
            if !agent.takes_over
                && let Some(other) = self.find_other_owner(stream, &issuer.id).await?
            {
                let reason =
                    format!("{} owns the stream {}", display_name(&names, other), stream.key);
                return Err(conflict(reason, "Choose another stream, or take this one over."));
            }
        }

        let query_budget = parent.queries_left();
        let new = NewToken { name: agent.name, scope, hours: agent.hours, query_budget };
        let issued = self.auth.issue_token(new, &issuer.id, self.clock.now()).await;
        let (secret, mut info) = issued.map_err(|error| error.into_api_error(CREATE))?;
        info.expires = info.expires.min(parent.expires);
        let people = &self.auth.people;
        let admitted = async {
            let tied = people.set_parent_token(&info.id, &parent.id, command, owner.as_ref());
            tied.await.map_err(failed)?;
            self.audit_token(AuditAction::TokenCreated, caller, &info).await?;
            self.admit_child(&ledger, &info, &agent.role, owner.as_ref()).await
        };
        if let Err(error) = admitted.await {
            self.end_child_tokens(&info.id, caller).await?;
            people.revoke_token(&info.id).await.map_err(failed)?;
            return Err(error);
        }
        Ok(IssuedToken { secret, info, server_url: self.public_url.clone() })
    }

    /// Revokes a child of any of the caller's personal tokens. It succeeds again for a token that
    /// has ended, so that a client can retry.
    pub async fn revoke_child_token(&self, session: &Session, id: &str) -> Result<(), ApiError> {
        let revoker = &session.caller()?;
        require_personal_token(session, "could not revoke the token")?;
        let child = self.auth.people.find_child_token(id).await.map_err(failed)?;
        let child =
            child.filter(|child| child.created_by == revoker.actor.id).ok_or(ApiError::Missing)?;
        self.end_child(&child, revoker).await
    }

    /// The agents that the caller's personal token has connected to an incident.
    pub async fn list_connected_agents(
        &self,
        session: &Session,
        ledger: &LedgerId,
    ) -> Result<Vec<ConnectedAgent>, ApiError> {
        let parent = require_personal_token(session, "could not list the agents")?;
        let mut children = self.auth.people.list_child_tokens(&parent.id).await.map_err(failed)?;
        children.retain(|child| child.ledger == *ledger);
        let active = self.access.list_tokens().await?;
        let describe = |child: ChildToken| ConnectedAgent {
            is_active: active.iter().any(|token| token.id == child.id),
            token_id: child.id,
            actor: child.agent,
        };
        Ok(children.into_iter().map(describe).collect())
    }

    /// Ends the token `id` if it is a child, and its children if it is a parent.
    pub(crate) async fn end_child_tokens(
        &self,
        id: &str,
        revoker: &Caller,
    ) -> Result<(), ApiError> {
        let mut children = self.auth.people.list_child_tokens(id).await.map_err(failed)?;
        children.retain(|child| !child.is_revoked);
        children.extend(self.auth.people.find_child_token(id).await.map_err(failed)?);
        for child in &children {
            self.end_child(child, revoker).await?;
        }
        Ok(())
    }

    /// Joins the incident, and takes the agent's stream unless its owner is no longer `owner`.
    async fn admit_child(
        &self,
        ledger: &LedgerId,
        token: &TokenInfo,
        role: &AgentRole,
        owner: Option<&ActorId>,
    ) -> Result<(), ApiError> {
        let agent = identify_agent(token, role.into()).actor;
        let join = Command::Team(TeamCommand::Join { role: role.into() });
        let caller = Caller { actor: agent.clone(), limits: Limits::of_token(token) };
        self.writer.execute(&caller, ledger, &ids::command(), &join).await?;
        let Some(key) = token.scope.stream() else { return Ok(()) };
        let take = |state: &State| streams::plan_taking(state, key, owner, &agent.id);
        self.incidents.record_events(ledger, &token.created_by, take).await?;
        let state = self.incidents.state(ledger).await?;
        if state.stream(key).is_some_and(|stream| stream.owner.as_ref() == Some(&agent.id)) {
            return Ok(());
        }
        Err(conflict(format!("the stream {key} has just changed its owner"), "Try again."))
    }

    /// Every step can be repeated, so a second call completes one that failed halfway.
    async fn end_child(&self, child: &ChildToken, revoker: &Caller) -> Result<(), ApiError> {
        self.auth.people.revoke_token(&child.id).await.map_err(failed)?;
        if !child.is_revoked {
            let entry = Entry::new(AuditAction::TokenRevoked, &revoker.actor.id)
                .through(&revoker.limits)
                .target(&child.agent);
            self.audit.record(entry.detail(&child.id).incident(&child.ledger)).await;
        }
        self.auth.people.remove_uploads_of(&child.agent).await.map_err(failed)?;
        let heir = self.find_heir(child).await?;
        let leave = |state: &State| {
            let mut events = streams::plan_return(state, &child.agent, heir);
            // A program that failed to start would otherwise leave an investigator behind, and
            // solo mode cannot start beside one.
            if state.members.contains_key(&child.agent) && !has_contributed(state, &child.agent) {
                events.push(Event::Team(TeamEvent::RoleAssigned {
                    member: child.agent.clone(),
                    role: None,
                }));
            }
            events
        };
        self.incidents.record_events_as(&child.ledger, Author::of(revoker), leave).await
    }
}

fn require_personal_token<'a>(
    session: &'a Session,
    operation: &str,
) -> Result<&'a TokenInfo, ApiError> {
    let personal = session.limits.token().filter(|token| token.scope == TokenScope::Personal);
    let hint = "Create one on your account page.";
    personal.ok_or_else(|| forbid(operation, "this needs a personal token", hint))
}

fn conflict(reason: String, hint: &str) -> ApiError {
    Refusal::new(RefusalKind::Conflict, CREATE, reason, hint).into()
}
