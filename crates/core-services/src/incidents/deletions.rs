//! Deletes incidents, and removes deleted ones from this server's memory.
//!
//! Every request looks up its slug in the store, so no server serves a deleted incident, even
//! before it has dropped its caches.

use super::IncidentStore;
use crate::audit::{AuditAction, Entry};
use crate::failed;
use crate::incidents::incident_cache::FoldedState;
use ledger::access::authorization::Audience;
use ledger::id::{ActorId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;
use std::collections::HashSet;
use store::deletion::Deletion;
use tokio::sync::Mutex;

/// The IDs of the deletions that this server has applied.
#[derive(Default)]
pub(crate) struct AppliedDeletions(Mutex<HashSet<String>>);

impl IncidentStore {
    /// Writes the audit entry in the same transaction. `None` if the incident is no longer at `state`.
    pub async fn delete_rows_at(
        &self,
        ledger: &LedgerId,
        state: &State,
        actor: &ActorId,
    ) -> Result<Option<Deletion>, ApiError> {
        let entry = Entry::new(AuditAction::IncidentDeleted, actor)
            .incident(ledger)
            .detail(format!("Events: {}, evidence: {}", state.seq, state.evidence.len()))
            .to_row(self.clock.now());
        let deletion = Deletion::new(ledger.clone(), Audience::of(state));
        let is_deleted =
            self.store.delete_incident(&deletion, state.seq, &entry).await.map_err(failed)?;
        Ok(is_deleted.then_some(deletion))
    }

    /// Follows this server's deletion of the rows. Returns whether the evidence is removed too.
    pub async fn finish_deletion(&self, deletion: Deletion) -> bool {
        self.memory.deletions.0.lock().await.insert(deletion.id);
        self.forget_incident(&deletion.ledger).await;
        self.sources.refresh_modes().await;
        self.remove_remains(&deletion.ledger).await.is_ok()
    }

    /// Applies the deletions of other processes.
    pub(crate) async fn apply_deletions(&self) -> Result<(), ApiError> {
        let mut applied = self.memory.deletions.0.lock().await;
        if self.store.count_deletions().await.map_err(failed)? == applied.len() as u64 {
            return Ok(());
        }
        for deletion in self.store.list_deletions().await.map_err(failed)? {
            // Only a server that had the incident loaded can have been writing evidence for it.
            if applied.insert(deletion.id) && self.forget_incident(&deletion.ledger).await {
                // The failure is logged, and the sweep makes up for it.
                let _ = self.remove_remains(&deletion.ledger).await;
            }
        }
        Ok(())
    }

    /// Also stops the incident's watch and queries. Returns whether it was loaded.
    async fn forget_incident(&self, ledger: &LedgerId) -> bool {
        let cached = self.cache.remove(ledger);
        if let Some(incident) = &cached {
            // Subscribers still hold it.
            incident.rebuild(&mut *incident.lock().await, &[]);
        }
        self.update_background_work(ledger, &FoldedState::default());
        self.forget_content(ledger);

        cached.is_some()
    }

    /// Removes what is stored outside the incident's rows, unless it has been imported again.
    async fn remove_remains(&self, ledger: &LedgerId) -> Result<(), ApiError> {
        if self.store.find_slug(ledger).await.map_err(failed)?.is_some() {
            return Ok(());
        }
        self.bodies.remove_all(ledger).await.map_err(failed)?;
        self.reset_feed_position(ledger).await
    }
}
