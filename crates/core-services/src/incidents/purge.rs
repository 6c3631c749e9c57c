//! Erases redacted and deleted content from the database files. Another program's read transaction or a full
//! disk can delay this.

use crate::handle::Handle;
use crate::tasks::Rounds;
use ledger::access::authorization::{Act, may};
use ledger::id::{BlobId, LedgerId};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::Session;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use store::Ledgers;
use store::blobs::{BlobError, BlobStore};
use tokio::sync::Mutex;

/// Attempts before the user is told. The server's own readers are done by then.
const ATTEMPTS: u32 = 6;

const CAUSE: &str =
    "another program is reading the database, or the storage is full or unreachable";
const REMEDY: &str = "Inquest keeps retrying and erases the text as soon as it can.";

#[derive(Default)]
pub(crate) struct PurgeStatus {
    /// Whether the last purge failed. While it is set, users are warned and the purge is retried.
    pending: AtomicBool,
    /// Whether a purge is due that has not been tried yet. It is set on seeing a redaction, because
    /// the server that recorded it may die before it has purged.
    requested: AtomicBool,
    /// Held during a purge, so that an earlier success cannot overwrite a later failure.
    running: Mutex<()>,
    /// Redacted blobs that could not be removed. After a restart, the sweep finds them.
    unremoved: Mutex<Vec<(LedgerId, BlobId)>>,
}

impl PurgeStatus {
    pub(super) fn request(&self) {
        self.requested.store(true, Ordering::Relaxed);
    }

    /// Leaves the blob for the next purge to remove.
    pub(super) async fn queue_removal(&self, ledger: &LedgerId, blob: &BlobId) {
        self.unremoved.lock().await.push((ledger.clone(), blob.clone()));
    }
}

/// Erases redacted and deleted content from the storage.
#[derive(Clone)]
pub struct Purger {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub memory: Handle<PurgerMemory>,
}

#[derive(Default)]
pub struct PurgerMemory {
    pub(crate) status: PurgeStatus,
}

impl Purger {
    /// Retries delayed purges forever, starting with any that the previous process left behind.
    /// Also keeps disk space reserved for redactions and deletions.
    pub async fn retry_purges(self, rounds: Rounds) {
        self.purge(ATTEMPTS).await;
        loop {
            if let Err(error) = self.store.reserve_space().await {
                // The readiness check already reports a disk that cannot be written.
                tracing::debug!(%error, "the reserved space is incomplete");
            }
            rounds.wait().await;
            if self.memory.status.requested.load(Ordering::Relaxed) {
                self.purge(ATTEMPTS).await;
            } else if self.is_purge_pending() && self.purge(1).await {
                tracing::info!("redacted content has been erased from the database files");
            }
        }
    }

    /// The warning about a delayed purge, for those who may redact.
    pub(crate) fn purge_warning(&self, session: &Session, state: &State) -> Option<String> {
        let actor = &session.me.as_ref()?.actor;
        let applies = self.is_purge_pending()
            && !state.redactions.is_empty()
            && may(state, actor, Act::Redact).is_ok();
        applies
            .then(|| format!("Redacted text may still be on the server's disk: {CAUSE}. {REMEDY}"))
    }

    /// Purges now. Fails if redacted content is still on disk, leaving it to
    /// [`retry_purges`](Self::retry_purges).
    pub async fn purge_after_redaction(&self) -> Result<(), ApiError> {
        if self.purge(ATTEMPTS).await {
            return Ok(());
        }
        Err(Refusal::new(
            RefusalKind::Conflict,
            "the redaction is recorded, but the text is still on disk",
            CAUSE,
            REMEDY,
        )
        .into())
    }

    /// Purges now, and fails if a deleted incident's content is still stored. `is_evidence_removed`
    /// says whether the caller succeeded in removing the incident's blobs.
    pub async fn purge_after_deletion(&self, is_evidence_removed: bool) -> Result<(), ApiError> {
        if self.purge(ATTEMPTS).await && is_evidence_removed {
            return Ok(());
        }
        let what = "the incident is deleted, but some of its content is still stored";
        let remedy = "A running server erases the rest as soon as it can.";
        Err(Refusal::new(RefusalKind::Conflict, what, CAUSE, remedy).into())
    }

    fn is_purge_pending(&self) -> bool {
        self.memory.status.pending.load(Ordering::Relaxed)
    }

    async fn finish_removals(&self) -> Result<(), BlobError> {
        let unremoved = self.memory.status.unremoved.lock().await.clone();
        for removal in unremoved {
            let (ledger, blob) = &removal;
            self.bodies.remove(ledger, blob).await?;
            self.memory.status.unremoved.lock().await.retain(|other| *other != removal);
        }
        self.bodies.finish_removals().await
    }

    /// Removes the queued blobs, then purges the database. Returns whether everything is erased.
    async fn purge(&self, attempts: u32) -> bool {
        let status = &self.memory.status;
        let _running = status.running.lock().await;
        status.requested.store(false, Ordering::Relaxed);
        if let Err(error) = self.finish_removals().await {
            tracing::warn!(%error, "redacted evidence could not be deleted");
            status.pending.store(true, Ordering::Relaxed);
            return false;
        }
        // The loop needs no pause, because the store waits for readers within each attempt.
        for _ in 0..attempts {
            match self.store.purge_redacted().await {
                Ok(true) => {
                    status.pending.store(false, Ordering::Relaxed);
                    return true;
                }
                // A reader still keeps the old content in use.
                Ok(false) => {}
                Err(error) => tracing::warn!(%error, "a purge failed"),
            }
        }
        let was_pending = status.pending.swap(true, Ordering::Relaxed);
        if !was_pending {
            tracing::warn!("redacted content may remain in the database files: {CAUSE}");
        }
        false
    }
}
