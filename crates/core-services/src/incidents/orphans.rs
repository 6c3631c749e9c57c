//! Ends the queries that no live server is running.
//!
//! A server holds a lease from before it records a query until it has recorded the outcome.

use super::IncidentStore;
use crate::failed;
use crate::incidents::incident_cache::PendingRuns;
use crate::requests::actors::system_actor;
use ledger::decide::decide_system;
use ledger::id::{CommandId, LedgerId};
use ledger::model::command::SystemCommand;
use ledger::model::event::QueryEnd;
use ledger::model::state::State;
use service_types::error::ApiError;

impl IncidentStore {
    /// Works in the background. The next poll makes up for a failure.
    pub(crate) fn end_orphans(&self, ledger: &LedgerId, pending: &PendingRuns) {
        let mut pending = pending.clone();
        let open = self.runs.open();
        pending.retain(|evidence, _| !open.contains_key(&(ledger.clone(), *evidence)));
        if pending.is_empty() || !self.is_server {
            return;
        }
        let (service, ledger) = (self.clone(), ledger.clone());
        let ending = async move { service.end_unclaimed(&ledger, pending).await };
        self.tasks.spawn_drained("orphaned_queries", ending);
    }

    async fn end_unclaimed(&self, ledger: &LedgerId, pending: PendingRuns) -> Result<(), ApiError> {
        for (evidence, command_id) in pending {
            let lease = name_lease(ledger, &command_id);
            if !self.coordination.is_held(&lease).await.map_err(failed)? {
                let why = "the server stopped while it waited or ran; run it again".to_owned();
                let end = SystemCommand::EndQuery { evidence, how: QueryEnd::ServerStopped, why };
                // Does nothing if the lease was released because the outcome is recorded.
                let derive = |state: &State| decide_system(state, &end);
                self.record_events(ledger, &system_actor().id, derive).await?;
            }
        }
        Ok(())
    }
}

pub(crate) fn name_lease(ledger: &LedgerId, command_id: &CommandId) -> String {
    format!("run/{ledger}/{command_id}")
}
