//! Creates, lists and revokes agent credentials.

use crate::access::command_line_session;
use crate::audit::{AuditAction, Entry};
use crate::requests::actors::display_name;
use crate::requests::refusal::{forbid, refuse};
use crate::{Engine, failed};
use api::caller::Session;
use api::credentials::{CredentialInfo, Credentials, IssuedCredential, MemberAgent, NewCredential};
use api::error::ApiError;
use async_trait::async_trait;
use ledger::access::agents::{find_seat, plan_leaving};
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, Slug};
use ledger::model::actor::{ActorKind, AuthMethod};
use ledger::model::state::State;
use sources::clock::Clock;

const CREATE: &str = "could not create the credential";

#[async_trait]
impl Credentials for Engine {
    async fn create_credential(
        &self,
        session: &Session,
        new: NewCredential,
    ) -> Result<IssuedCredential, ApiError> {
        self.require_account(session, CREATE)?;
        let Some(owner) = session.account().filter(|me| me.actor.nature == ActorKind::Person)
        else {
            return Err(forbid(CREATE, "only a person has an agent", "Use a person's account."));
        };
        if !(1..=NewCredential::MAX_HOURS).contains(&new.hours) {
            let reason = format!("it is valid for 1 to {} hours", NewCredential::MAX_HOURS);
            return Err(refuse(CREATE, reason, "Choose another duration."));
        }
        // In a demo's data folder, the command line's clock can be far behind the server's.
        let now = if self.0.is_server { self.clock.now() } else { Clock::system().now() };
        let issued = self.auth.issue_credential(new, owner, now).await;
        let (secret, info) = issued.map_err(|error| error.into_api_error(CREATE))?;
        self.audit_credential(AuditAction::TokenCreated, &owner.actor.id, &info).await;
        Ok(IssuedCredential { secret, info, server_url: self.public_url.clone() })
    }

    async fn list_credentials(&self, session: &Session) -> Result<Vec<CredentialInfo>, ApiError> {
        let me = &self.require_account(session, "list the credentials")?.actor;
        let mut credentials = self.list_active_credentials().await?;
        if me.via != AuthMethod::CommandLine {
            credentials.retain(|credential| credential.owner == me.id);
        }
        Ok(credentials)
    }

    async fn revoke_credential(&self, session: &Session, id: &str) -> Result<(), ApiError> {
        let revoker = &self.require_account(session, "revoke the credential")?.actor;
        let is_admin = may(&State::default(), revoker, Act::RunHouse).is_ok();
        let credential = (self.list_active_credentials().await?.into_iter())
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
        let (_, state, names) = self.authorize_read(session, slug).await?;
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
}

impl Engine {
    pub(crate) async fn list_active_credentials(&self) -> Result<Vec<CredentialInfo>, ApiError> {
        self.auth.list_credentials(self.clock.now()).await.map_err(failed)
    }

    /// False for an agent of an imported incident, whose credential is on another server.
    pub(super) async fn has_active_credential(&self, agent: &ActorId) -> Result<bool, ApiError> {
        let expiry = self.auth.people.find_credential_expiry(agent).await.map_err(failed)?;
        let Some(expiry) = expiry else { return Ok(false) };
        Ok(self.auth.effective_expiry(agent, expiry).await.map_err(failed)? > self.clock.now())
    }

    /// The agent is the author, because whoever revokes it may be an outsider to its incidents.
    pub(super) async fn free_streams(&self, agent: &ActorId) -> Result<(), ApiError> {
        for summary in self.list_summaries(&command_line_session()).await? {
            if summary.agents_with_streams.contains(agent) {
                let free = |state: &State| plan_leaving(state, agent);
                self.record_events(&summary.ledger, agent, free).await?;
            }
        }
        Ok(())
    }

    async fn audit_credential(
        &self,
        action: AuditAction,
        actor: &ActorId,
        credential: &CredentialInfo,
    ) {
        let detail = format!("Agent credential {}", credential.id);
        self.audit(Entry::new(action, actor).target(&credential.agent).detail(detail)).await;
    }
}
