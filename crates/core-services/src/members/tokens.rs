//! Creates, authenticates and revokes API tokens.

pub mod children;

use super::Members;
use crate::access::Access;
use crate::audit::{AuditAction, Entry};
use crate::failed;
use crate::requests::ids;
use crate::requests::refusal::{forbid, refuse};
use ledger::access::agents::has_restricted_agent;
use ledger::access::authorization::{Act, may};
use ledger::id::ActorId;
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name};
use ledger::model::command::{Command, TeamCommand};
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{AgentRole, Me, TokenInfo, TokenScope};
use services::caller::{Caller, Limits, Session};

pub(crate) const MAX_HOURS: u32 = 365 * 24;
pub(super) const CREATE: &str = "could not create the token";

/// The holder of an API token, for the duration of one request.
#[derive(Clone)]
pub struct TokenHolder {
    pub session: Session,
    pub token: TokenInfo,
}

impl Members {
    /// Resolves a bearer token; `SignIn` if it is unknown, expired or revoked. An alert token is
    /// refused.
    pub async fn authenticate_token(&self, bearer: &str) -> Result<TokenHolder, ApiError> {
        Access::reject_alert_token(bearer)?;
        let token = self.auth.find_token(bearer, self.clock.now()).await.map_err(failed)?;
        let token = token.ok_or(ApiError::SignIn)?;
        let me = match &token.scope {
            TokenScope::Agent { incident, role } => {
                let role = self.access.limit_to_creator(&token, incident, role.into()).await?;
                identify_agent(&token, role)
            }
            TokenScope::Personal => self.access.identify_account(&token.actor).await?,
        };
        let (only, limits) = (token.scope.incident().cloned(), Limits::of_token(&token));
        let session = Session { me: Some(me), only, zone: None, limits };
        Ok(TokenHolder { session, token })
    }

    pub(crate) async fn audit_token(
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
            entry = entry.incident(&self.incidents.ledger_at(slug).await?);
        }
        self.audit.record(entry).await;
        Ok(())
    }

    pub(crate) async fn admit_agent(&self, token: &TokenInfo) -> Result<(), ApiError> {
        let TokenScope::Agent { incident, role } = &token.scope else { return Ok(()) };
        let ledger = self.incidents.ledger_at(incident).await?;
        let agent = identify_agent(token, role.into()).actor;
        let join = Command::Team(TeamCommand::Join { role: role.into() });
        let caller = Caller { actor: agent.clone(), limits: Limits::of_token(token) };
        self.writer.execute(&caller, &ledger, &ids::command(), &join).await?;
        let Some(stream) = token.scope.stream() else { return Ok(()) };
        let assigned =
            Event::Team(TeamEvent::StreamOwned { stream: stream.clone(), owner: Some(agent.id) });
        self.incidents.record_events(&ledger, &token.created_by, |_| vec![assigned.clone()]).await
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
        self.incidents.record_events(&self.incidents.ledger_at(slug).await?, revoker, release).await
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
pub(crate) fn check_can_connect(
    state: &State,
    issuer: &Actor,
    role: &AgentRole,
) -> Result<(), ApiError> {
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
