//! Creates, authenticates and revokes API tokens.

pub(crate) mod children;
mod limits;

pub use limits::is_budget_exhausted;

use crate::audit::{AuditAction, Entry};
use crate::requests::actors::signed_in;
use crate::requests::ids;
use crate::requests::refusal::{forbid, refuse};
use crate::{Engine, failed};
use api::caller::{Caller, Limits, Session};
use api::error::ApiError;
use api::records::{AgentRole, IssuedToken, Me, NewToken, TokenInfo, TokenScope};
use ledger::access::agents::has_restricted_agent;
use ledger::access::authorization::{Act, may};
use ledger::id::ActorId;
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name};
use ledger::model::command::{Command, TeamCommand};
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::State;
use sources::clock::Clock;
use std::sync::Arc;

const MAX_HOURS: u32 = 365 * 24;
const CREATE: &str = "could not create the token";

/// The holder of an API token, for the duration of one request.
#[derive(Clone)]
pub struct TokenHolder {
    pub engine: Engine,
    pub session: Session,
    pub token: TokenInfo,
}

impl Engine {
    /// Resolves a bearer token; `SignIn` if it is unknown, expired or revoked. An alert token is
    /// refused.
    pub async fn authenticate_token(&self, bearer: &str) -> Result<TokenHolder, ApiError> {
        Self::reject_alert_token(bearer)?;
        let token = self.auth.find_token(bearer, self.clock.now()).await.map_err(failed)?;
        let token = token.ok_or(ApiError::SignIn)?;
        let me = match &token.scope {
            TokenScope::Agent { incident, role } => {
                let role = self.limit_to_creator(&token, incident, role.into()).await?;
                identify_agent(&token, role)
            }
            TokenScope::Personal => self.identify_account(&token.actor).await?,
        };
        let (only, limits) = (token.scope.incident().cloned(), Limits::of_token(&token));
        let session = Session { me: Some(me), only, zone: None, limits };
        Ok(TokenHolder { engine: self.clone(), session, token })
    }

    /// Creates a token. An agent joins its incident at once and becomes the owner of its stream.
    pub async fn create_token(
        &self,
        session: &Session,
        new: NewToken,
    ) -> Result<IssuedToken, ApiError> {
        let issuer = &signed_in(session)?.actor;
        if let TokenScope::Agent { incident, role } = &new.scope {
            let (_, state, _) = self.authorize_read(session, incident).await?;
            check_can_connect(&state, issuer, role)?;
        }
        self.require_account(session, CREATE)?;
        if !(1..=MAX_HOURS).contains(&new.hours) {
            let reason = format!("a token is valid for 1 to {MAX_HOURS} hours");
            return Err(refuse(CREATE, reason, "Choose another duration."));
        }
        // In a demo's data folder, the command line's clock can be far behind the server's.
        let now = if self.0.is_server { self.clock.now() } else { Clock::system().now() };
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
    pub async fn revoke_token(&self, session: &Session, id: &str) -> Result<(), ApiError> {
        let actor = &signed_in(session)?.actor;
        session.limits.reject_token("revoke the token")?;
        let token = self.list_tokens().await?.into_iter().find(|token| token.id == id);
        let Some(token) = token else { return self.revoke_alert_token(session, id).await };
        match token.scope.incident() {
            _ if token.created_by == actor.id => {}
            Some(slug) => {
                let (_, state, _) = self.authorize_read(session, slug).await?;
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

    pub(crate) async fn list_tokens(&self) -> Result<Vec<TokenInfo>, ApiError> {
        self.auth.list_tokens(self.clock.now()).await.map_err(failed)
    }

    async fn audit_token(
        &self,
        action: AuditAction,
        caller: &Caller,
        token: &TokenInfo,
    ) -> Result<(), ApiError> {
        let mut entry = Entry::new(action, &caller.actor.id)
            .through(&caller.limits)
            .target(&token.actor)
            .detail(&token.id);
        if let Some(slug) = token.scope.incident() {
            entry = entry.incident(&self.ledger_at(slug).await?);
        }
        self.audit(entry).await;
        Ok(())
    }

    async fn admit_agent(&self, token: &TokenInfo) -> Result<(), ApiError> {
        let TokenScope::Agent { incident, role } = &token.scope else { return Ok(()) };
        let ledger = self.ledger_at(incident).await?;
        let agent = identify_agent(token, role.into()).actor;
        let join = Command::Team(TeamCommand::Join { role: role.into() });
        let caller = Caller { actor: agent.clone(), limits: Limits::of_token(token) };
        self.execute(&caller, &ledger, &ids::command(), &join).await?;
        let Some(stream) = token.scope.stream() else { return Ok(()) };
        let assigned =
            Event::Team(TeamEvent::StreamOwned { stream: stream.clone(), owner: Some(agent.id) });
        self.record_events(&ledger, &token.created_by, |_| vec![assigned.clone()]).await
    }

    /// Leaves a revoked agent's stream unowned, or returns it to a coordinator who works solo.
    pub(super) async fn release_stream(
        &self,
        token: &TokenInfo,
        revoker: &ActorId,
    ) -> Result<(), ApiError> {
        let Some(slug) = token.scope.incident() else { return Ok(()) };
        let release = |state: &State| {
            let solo = state.incident.as_ref().filter(|incident| incident.solo);
            let streams = state.streams.iter();
            streams
                .filter(|stream| stream.owner.as_ref() == Some(&token.actor))
                .map(|stream| {
                    Event::Team(TeamEvent::StreamOwned {
                        stream: stream.key.clone(),
                        owner: solo.map(|incident| incident.coordinator.clone()),
                    })
                })
                .collect()
        };
        self.record_events(&self.ledger_at(slug).await?, revoker, release).await
    }
}

fn identify_agent(token: &TokenInfo, role: Role) -> Me {
    let via = AuthMethod::Link { role };
    Me {
        actor: Actor { id: token.actor.clone(), nature: ActorKind::Agent, via },
        name: Name { name: token.name.clone(), by_link: false, agent: true },
    }
}

/// The coordinator may connect any agent. An investigator may connect one to a stream that is
/// theirs or unowned, unless the coordinator has restricted their own agent.
fn check_can_connect(state: &State, issuer: &Actor, role: &AgentRole) -> Result<(), ApiError> {
    let mut allowed = may(state, issuer, Act::MakeLink).is_ok();
    if !allowed && has_restricted_agent(state, &issuer.id) {
        let reason = "the coordinator has removed or restricted your agent in this incident";
        return Err(forbid(CREATE, reason, "Ask the coordinator to connect one."));
    }
    if let AgentRole::Investigator { stream } = role {
        if state.stream(stream).is_none() {
            let keys: Vec<&str> = state.streams.iter().map(|known| known.key.0.as_str()).collect();
            let hint = format!("Choose one of its streams: {}.", keys.join(", "));
            return Err(refuse(CREATE, format!("the incident has no stream \"{stream}\""), &hint));
        }
        let take = Command::Team(TeamCommand::OwnStream {
            stream: stream.clone(),
            owner: Some(issuer.id.clone()),
        });
        allowed |= may(state, issuer, Act::Write(&take))
            .is_ok_and(|permit| permit.role() == Role::Investigator);
    }
    if allowed && issuer.nature == ActorKind::Person {
        return Ok(());
    }
    let reason = "only the coordinator or the stream's owner can connect an agent";
    Err(forbid(CREATE, reason, "Ask one of them."))
}
