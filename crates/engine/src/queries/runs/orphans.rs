//! Ends the queries that no live server is running.
//!
//! A server holds a lease from before it records a query until it has recorded the outcome.

use crate::incidents::incident_cache::PendingRuns;
use crate::{Engine, failed};
use api::error::ApiError;
use ledger::id::{CommandId, LedgerId};
use ledger::model::command::SystemCommand;
use ledger::model::event::QueryEnd;
use store::coordination::Lease;

impl Engine {
    pub(super) async fn claim_run(
        &self,
        ledger: &LedgerId,
        command_id: &CommandId,
    ) -> Result<Lease, ApiError> {
        crate::commands::execute::check_command_id(command_id)?;
        self.coordination().hold(&name_lease(ledger, command_id)).await.map_err(failed)
    }

    /// Works in the background. The next poll makes up for a failure.
    pub(crate) fn end_orphans(&self, ledger: &LedgerId, pending: &PendingRuns) {
        let mut pending = pending.clone();
        let open = self.0.runs.open();
        pending.retain(|evidence, _| !open.contains_key(&(ledger.clone(), *evidence)));
        if pending.is_empty() || !self.0.is_server {
            return;
        }
        let (engine, ledger) = (self.clone(), ledger.clone());
        let ending = async move { engine.end_unclaimed(&ledger, pending).await };
        self.tasks().spawn_drained("orphaned_queries", ending);
    }

    async fn end_unclaimed(&self, ledger: &LedgerId, pending: PendingRuns) -> Result<(), ApiError> {
        for (evidence, command_id) in pending {
            let lease = name_lease(ledger, &command_id);
            if !self.coordination().is_held(&lease).await.map_err(failed)? {
                let why = "the server stopped while it waited or ran; run it again".to_owned();
                let end = SystemCommand::EndQuery { evidence, how: QueryEnd::ServerStopped, why };
                // Does nothing if the lease was released because the outcome is recorded.
                self.record(ledger, &end).await?;
            }
        }
        Ok(())
    }
}

fn name_lease(ledger: &LedgerId, command_id: &CommandId) -> String {
    format!("run/{ledger}/{command_id}")
}
