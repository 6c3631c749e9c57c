//! Housekeeping at server startup.

use super::{Engine, failed};
use crate::system_ledger::append;
use api::error::ApiError;
use ledger::apply::{Content, Entry};
use ledger::id::{BodyId, LedgerId};
use ledger::record::decode;
use ledger::system::SystemEvent;
use std::collections::{BTreeSet, HashMap, HashSet};
use store::blobs::{redacted_blobs, referenced_blob};
use store::bundle::read_all;

impl Engine {
    /// Records that the server came up, with the digest of its configuration.
    pub async fn record_start(&self, config_digest: &str) -> Result<(), ApiError> {
        let sources = self.sources.cards().into_iter().map(|card| card.name).collect();
        let version = env!("CARGO_PKG_VERSION").to_owned();
        let event = SystemEvent::ServerStarted {
            version,
            config_digest: config_digest.to_owned(),
            sources,
        };
        append(self.store.as_ref(), self.clock.now(), &event).await.map_err(failed)
    }

    /// Removes bodies that no event references. Returns how many were removed.
    pub async fn sweep_bodies(&self) -> Result<u64, ApiError> {
        let mut saved = match self.store.summaries(&self.build) {
            Some(store) => store.load_blobs().await.map_err(failed)?,
            None => HashMap::new(),
        };
        let mut known = HashSet::new();
        for row in self.store.list_ledgers().await.map_err(failed)? {
            let blobs = match saved.remove(&row.ledger) {
                Some(blobs) => blobs,
                None => self.list_blobs(&row.ledger).await?,
            };
            known.extend(blobs.into_iter().map(|body| (row.ledger.clone(), body)));
        }
        self.bodies.sweep(&known).await.map_err(failed)
    }

    async fn list_blobs(&self, ledger: &LedgerId) -> Result<BTreeSet<BodyId>, ApiError> {
        let mut blobs = BTreeSet::new();
        for record in read_all(self.store.as_ref(), ledger).await.map_err(failed)? {
            track_blobs(&mut blobs, &decode(&record));
        }
        Ok(blobs)
    }
}

/// Updates the set of blobs in use with a ledger's next event.
pub(crate) fn track_blobs(blobs: &mut BTreeSet<BodyId>, entry: &Entry) {
    let Content::Event(event) = &entry.event else { return };
    blobs.extend(referenced_blob(event).map(|raw| raw.body.clone()));
    // A crash can leave a redacted blob behind.
    for redacted in redacted_blobs(event) {
        blobs.remove(redacted);
    }
}
