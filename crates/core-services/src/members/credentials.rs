//! Follows the end of an agent credential, and audits its life.

use super::Members;
use crate::access::command_line_session;
use crate::audit::{AuditAction, Entry};
use crate::failed;
use ledger::access::agents::plan_leaving;
use ledger::id::ActorId;
use ledger::model::state::State;
use service_types::credentials::CredentialInfo;
use service_types::error::ApiError;

impl Members {
    /// False for an agent of an imported incident, whose credential is on another server.
    pub(super) async fn has_active_credential(&self, agent: &ActorId) -> Result<bool, ApiError> {
        let expiry = self.auth.people.find_credential_expiry(agent).await.map_err(failed)?;
        let Some(expiry) = expiry else { return Ok(false) };
        Ok(self.auth.effective_expiry(agent, expiry).await.map_err(failed)? > self.clock.now())
    }

    /// The agent is the author, because whoever revokes it may be an outsider to its incidents.
    pub(crate) async fn free_streams(&self, agent: &ActorId) -> Result<(), ApiError> {
        for summary in self.access.list_summaries(&command_line_session()).await? {
            if summary.agents_with_streams.contains(agent) {
                let free = |state: &State| plan_leaving(state, agent);
                self.incidents.record_events(&summary.ledger, agent, free).await?;
            }
        }
        Ok(())
    }

    pub(crate) async fn audit_credential(
        &self,
        action: AuditAction,
        actor: &ActorId,
        credential: &CredentialInfo,
    ) {
        let detail = format!("Agent credential {}", credential.id);
        self.audit.record(Entry::new(action, actor).target(&credential.agent).detail(detail)).await;
    }
}
