//! Keeps this server in step with the others and with the command line.

use super::IncidentStore;
use crate::failed;
use crate::tasks::Rounds;
use ledger::id::LedgerId;
use service_types::error::ApiError;
use std::time::Duration;
use store::coordination::Signal;

/// Lets one read cover a burst of writes to an incident that nobody here is following.
const IDLE_REFRESH_DELAY: Duration = Duration::from_millis(100);

impl IncidentStore {
    /// Fails unless this server can write to the store and the others consider it alive.
    pub async fn check_ready(&self) -> Result<(), ApiError> {
        self.store.check_ready().await.map_err(failed)?;
        self.coordination.check_membership().await.map_err(failed)
    }

    /// Applies other servers' writes to the cached incidents, forever.
    pub async fn apply_signals(self) {
        let mut signals = self.coordination.subscribe();
        loop {
            match signals.receive().await {
                Signal::Appended(ledger, seq) => self.refresh_if_behind(&ledger, seq),
                Signal::Missed => self.refresh_live_incidents().await,
                Signal::Changed(_) => {}
            }
        }
    }

    pub async fn poll_store(self, rounds: Rounds) {
        loop {
            rounds.wait().await;
            self.refresh_live_incidents().await;
        }
    }

    /// Drops deleted incidents, and updates those that have subscribers or pending queries.
    pub(crate) async fn refresh_live_incidents(&self) {
        // A failure is logged, and the next poll tries again.
        let _ = self.apply_deletions().await;
        let active = self.store.find_ledgers(&self.cache.list_active()).await.map_err(failed);
        for row in active.unwrap_or_default() {
            if let Ok(incident) = self.load_incident_through(&row.ledger, row.last_seq).await {
                let folded = incident.lock().await;
                self.runs.abort_ended(&row.ledger, &folded.pending_runs);
                self.end_orphans(&row.ledger, &folded.pending_runs);
            }
        }
    }

    /// Works in the background, so that a busy incident does not delay the others.
    fn refresh_if_behind(&self, ledger: &LedgerId, seq: u64) {
        let behind = self.cache.find(ledger).filter(|found| found.tail().last_seq() < seq);
        let Some(incident) = behind else { return };
        let service = self.clone();
        self.tasks.spawn("refresh", async move {
            if !incident.is_active() {
                service.tasks.pause(IDLE_REFRESH_DELAY).await;
            }
            let mut folded = incident.lock().await;
            if folded.state.seq < seq {
                let _ = service.catch_up(&incident, &mut folded).await;
            }
        });
    }
}
