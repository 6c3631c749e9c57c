//! Deletes incidents, and removes deleted ones from this server's memory.
//!
//! Every request looks up its slug in the store, so no server serves a deleted incident, even
//! before it has dropped its caches.

use crate::audit::{AuditAction, Entry};
use crate::commands::execute::{MAX_ATTEMPTS, write_conflict};
use crate::incidents::incident_cache::FoldedState;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::caller::Session;
use api::error::ApiError;
use api::storage::StoredIncident;
use ledger::access::authorization::Audience;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::state::State;
use std::collections::HashSet;
use store::deletion::Deletion;
use tokio::sync::Mutex;

/// The IDs of the deletions that this server has applied.
#[derive(Default)]
pub(crate) struct AppliedDeletions(Mutex<HashSet<String>>);

impl Engine {
    pub(crate) async fn measure_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<StoredIncident>, ApiError> {
        let events = self.store.measure_events().await.map_err(failed)?;
        let blobs = self.bodies.measure().await.map_err(failed)?;
        let summaries = self.list_summaries(session).await?;
        let incidents = summaries.iter().map(|summary| {
            let bytes = events.get(&summary.ledger).into_iter().chain(blobs.get(&summary.ledger));
            let is_private = summary.audience != Audience::Everyone;
            StoredIncident::new(summary.row.clone(), is_private, bytes.sum())
        });
        Ok(incidents.collect())
    }

    /// The caller has checked that the session is an administrator's.
    pub(crate) async fn delete_confirmed(
        &self,
        session: &Session,
        slug: &Slug,
        confirmation: &str,
    ) -> Result<(), ApiError> {
        if confirmation.trim() != slug.0 {
            return Err(refuse(
                "could not delete the incident",
                "the confirmation differs from its URL name",
                "Type the name that follows /i/ in the incident's URL.",
            ));
        }
        let (engine, session, slug) = (self.clone(), session.clone(), slug.clone());
        // In a task, so that a client that disconnects does not leave the evidence behind.
        let task = self.tasks().spawn("removal", async move {
            let deletion = engine.delete_rows(&session, &slug).await?;
            let is_removed = engine.finish_deletion(deletion).await;
            engine.purge_after_deletion(is_removed).await
        });
        task.await.map_err(failed)?
    }

    async fn delete_rows(&self, session: &Session, slug: &Slug) -> Result<Deletion, ApiError> {
        // A later event could have made the incident private, so it is authorized again.
        for _ in 0..MAX_ATTEMPTS {
            let (ledger, state) = self.authorize_incident(session, slug).await?;
            let actor = &signed_in(session)?.actor.id;
            if let Some(deletion) = self.delete_rows_at(&ledger, &state, actor).await? {
                return Ok(deletion);
            }
        }
        Err(write_conflict().into())
    }

    /// Writes the audit entry in the same transaction. `None` if the incident is no longer at `state`.
    pub(crate) async fn delete_rows_at(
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
    pub(crate) async fn finish_deletion(&self, deletion: Deletion) -> bool {
        self.0.deletions.0.lock().await.insert(deletion.id);
        self.forget_incident(&deletion.ledger).await;
        self.sources.refresh_modes().await;
        self.remove_remains(&deletion.ledger).await.is_ok()
    }

    /// Applies the deletions of other processes.
    pub(crate) async fn apply_deletions(&self) -> Result<(), ApiError> {
        let mut applied = self.0.deletions.0.lock().await;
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
        let cached = self.0.cache.remove(ledger);
        if let Some(incident) = &cached {
            // Subscribers still hold it.
            incident.rebuild(&mut *incident.lock().await, &[]);
        }
        self.update_background_work(ledger, &FoldedState::default());
        self.forget_content(ledger);
        self.0.traps.forget(ledger);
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
