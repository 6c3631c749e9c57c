//! Removes redacted content from this server's memory.
//!
//! Every request reads an incident's new events first, so a server learns of a redaction before it
//! can serve the content, whether or not it was notified.

use super::IncidentStore;
use crate::failed;
use crate::incidents::incident_cache::{CachedIncident, FoldedState};
use ledger::id::LedgerId;
use ledger::model::event::Event;
use ledger::replay::apply::Content;
use ledger_format::{Record, decode};
use service_types::error::ApiError;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use store::blobs::redacted_blobs;
use store::bundle::read_all;

const REDACTION_KIND: &str = "text.redacted";

/// The last redaction of each ledger that this server has applied. It outlives the cached
/// incident, as the derived caches do.
#[derive(Default)]
pub(crate) struct AppliedRedactions(Mutex<HashMap<LedgerId, u64>>);

impl AppliedRedactions {
    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, u64>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl IncidentStore {
    /// Applies the redactions in `records` that are new to this server. Returns `true` if there
    /// were any, in which case `folded` has been rebuilt up to the last of them.
    pub(crate) async fn apply_redactions(
        &self,
        incident: &CachedIncident,
        folded: &mut FoldedState,
        records: &[Record],
    ) -> Result<bool, ApiError> {
        let ledger = &incident.ledger;
        let applied = self.memory.redactions.lock().get(ledger).copied().unwrap_or(0);
        let new: Vec<&Record> = (records.iter())
            .filter(|record| record.kind == REDACTION_KIND && record.seq > applied)
            .collect();
        let Some(last) = new.last() else { return Ok(false) };
        for record in &new {
            self.erase_copies(record).await;
        }
        let mut history = read_all(self.store.as_ref(), ledger).await.map_err(failed)?;
        // A later redaction may have overlapped with this read, so it must be applied by itself.
        history.retain(|record| record.seq <= last.seq);
        incident.rebuild(folded, &history);
        self.memory.redactions.lock().insert(ledger.clone(), last.seq);
        Ok(true)
    }

    /// Every server removes the blobs, because the redacting one may not have got that far, and a
    /// request could refill the caches from them.
    pub async fn erase_copies(&self, record: &Record) {
        let ledger = &record.ledger;
        let Content::Event(event) = decode::<Event>(record).event else { return };
        for blob in redacted_blobs(&event) {
            if let Err(error) = self.bodies.remove(ledger, blob).await {
                tracing::error!(%ledger, %blob, %error, "could not remove a redacted blob yet");
                self.purger.memory.status.queue_removal(ledger, blob).await;
            }
        }
        self.caches.forget(ledger);
        self.purger.memory.status.request();
    }

    /// Drops what this server has derived from a deleted incident.
    pub(crate) fn forget_content(&self, ledger: &LedgerId) {
        self.memory.redactions.lock().remove(ledger);
        self.caches.forget(ledger);
        self.purger.memory.status.request();
    }
}
