//! Removes the blobs left by a crash before their event was recorded.

use super::IncidentStore;
use crate::failed;
use crate::tasks::Rounds;
use ledger::id::{BlobId, LedgerId};
use ledger::replay::apply::{Content, Entry};
use ledger_format::decode;
use service_types::error::ApiError;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::time::Duration;
use store::blobs::{find_added_blob, redacted_blobs};
use store::bundle::{is_being_imported, read_all};
use store::coordination::{Retention, ServerId};

/// Names both the lease and the value that marks a recent sweep.
const SWEEP: &str = "sweep";
const SWEEP_INTERVAL: Duration = Duration::from_secs(24 * 3_600);
/// An unfinished import counts as abandoned after this long.
const MAX_IMPORT_SECS: i64 = 24 * 3_600;

impl IncidentStore {
    /// Sweeps forever. One server does so each day, and a failed sweep is retried in the next round.
    pub async fn sweep_daily(self, rounds: Rounds) {
        loop {
            match self.sweep_if_due().await {
                Ok(0) => {}
                Ok(count) => tracing::info!(count, "removed orphaned blobs"),
                Err(error) => tracing::warn!(%error, "could not remove orphaned blobs"),
            }
            rounds.wait().await;
        }
    }

    async fn sweep_if_due(&self) -> Result<u64, ApiError> {
        let coordination = &self.coordination;
        let Some(_lease) = coordination.try_lock(SWEEP).await.map_err(failed)? else {
            return Ok(0);
        };
        if coordination.get(SWEEP).await.map_err(failed)? {
            return Ok(0);
        }
        let count = self.sweep_blobs().await?;
        let mark = |is_done: &mut bool, _: &[ServerId]| *is_done = true;
        coordination
            .update(SWEEP, Retention::Expiring(SWEEP_INTERVAL), mark)
            .await
            .map_err(failed)?;
        Ok(count)
    }

    /// Removes bodies that no event references. Returns how many were removed.
    pub async fn sweep_blobs(&self) -> Result<u64, ApiError> {
        let ledgers = self.store.list_ledgers().await.map_err(failed)?;
        let cutoff = self.clock.now().plus_secs(-MAX_IMPORT_SECS);
        // An import writes all its blobs before its events.
        if ledgers.iter().any(|row| is_being_imported(&row.slug) && row.created_at > cutoff) {
            return Ok(0);
        }
        let mut saved = match self.store.summaries(&self.build) {
            Some(store) => store.load_blobs().await.map_err(failed)?,
            None => HashMap::new(),
        };
        let mut known = HashSet::new();
        for row in ledgers {
            let blobs = match saved.remove(&row.ledger) {
                Some(blobs) => blobs,
                None => self.list_blobs(&row.ledger).await?,
            };
            known.extend(blobs.into_iter().map(|blob| (row.ledger.clone(), blob)));
        }
        self.bodies.sweep(&known).await.map_err(failed)
    }

    async fn list_blobs(&self, ledger: &LedgerId) -> Result<BTreeSet<BlobId>, ApiError> {
        let mut blobs = BTreeSet::new();
        for record in read_all(self.store.as_ref(), ledger).await.map_err(failed)? {
            track_blobs(&mut blobs, &decode(&record));
        }
        Ok(blobs)
    }
}

/// Updates the set of blobs in use with a ledger's next event.
pub(crate) fn track_blobs(blobs: &mut BTreeSet<BlobId>, entry: &Entry) {
    let Content::Event(event) = &entry.event else { return };
    blobs.extend(find_added_blob(event).map(|raw| raw.body));
    // A crash can leave a redacted blob behind.
    for redacted in redacted_blobs(event) {
        blobs.remove(redacted);
    }
}
