//! Waits until an incident's state meets a condition, such as that a query has ended.

use super::IncidentStore;
use ledger::id::LedgerId;
use ledger::model::state::State;
use service_types::error::ApiError;
use std::pin::pin;
use std::sync::Arc;

impl IncidentStore {
    /// Returns the state once it satisfies `is_ready`, or as it is when `deadline` completes.
    pub async fn wait_until(
        &self,
        ledger: &LedgerId,
        is_ready: &(dyn Fn(&State) -> bool + Sync),
        deadline: impl Future<Output = ()>,
    ) -> Result<Arc<State>, ApiError> {
        // Sequence numbers start at 1, so this reads the store only if no event is cached yet.
        let incident = self.load_incident_through(ledger, 1).await?;
        let mut cached = incident.lock().await;
        // While a query is pending, the server follows the store for this incident anyway.
        if cached.pending_runs.is_empty() || is_ready(&cached.state) {
            self.catch_up(&incident, &mut cached).await?;
        }
        drop(cached);
        let mut changes = incident.tail().watch();
        let mut deadline = pin!(deadline);
        while !is_ready(&incident.lock().await.state) {
            tokio::select! {
                () = &mut deadline => break,
                _ = changes.changed() => {}
            }
        }
        Ok(incident.lock().await.state.clone())
    }
}
