//! Disables an account, and frees the streams of its agents so that others can take them.

use super::Accounts;
use crate::failed;
use ledger::access::agents::plan_leaving;
use ledger::id::ActorId;
use ledger::model::state::State;
use service_types::error::ApiError;
use store::StoreError;

impl Accounts {
    /// Disables even the last administrator, so it is only for the command line.
    pub async fn disable_account(&self, account: &ActorId) -> Result<(), ApiError> {
        let disable = async { self.auth.people.disable(account).await.map(|()| true) };
        self.disable_with_agents(account, disable).await.map(drop)
    }

    /// Returns `false`, and changes nothing, for the last enabled administrator.
    pub(super) async fn try_disable_account(&self, account: &ActorId) -> Result<bool, ApiError> {
        self.disable_with_agents(account, self.auth.people.try_disable(account)).await
    }

    async fn disable_with_agents(
        &self,
        account: &ActorId,
        disable: impl Future<Output = Result<bool, StoreError>>,
    ) -> Result<bool, ApiError> {
        // List the tokens and credentials first: disabling revokes them, and revoked ones are not
        // listed.
        let tokens = self.access.list_tokens().await?;
        let credentials = self.access.list_active_credentials().await?;
        if !disable.await.map_err(failed)? {
            return Ok(false);
        }
        for credential in credentials.iter().filter(|credential| credential.owner == *account) {
            self.members.free_streams(&credential.agent).await?;
        }
        for token in tokens.iter().filter(|token| token.created_by == *account) {
            let Some(slug) = token.scope.incident() else { continue };
            // The agent is the author, because the administrator may be an outsider to the incident.
            let leave = |state: &State| plan_leaving(state, &token.actor);
            self.incidents
                .record_events(&self.incidents.ledger_at(slug).await?, &token.actor, leave)
                .await?;
        }
        Ok(true)
    }
}
