//! Housekeeping at server startup.

use super::{Engine, failed};
use crate::system_ledger::append;
use api::error::ApiError;
use ledger::apply::Content;
use ledger::record::decode;
use ledger::system::SystemEvent;
use std::collections::HashSet;
use store::blobs::{redacted_blobs, referenced_blob};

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
        let mut known = HashSet::new();
        for row in self.store.list_ledgers().await.map_err(failed)? {
            let mut after = 0;
            loop {
                let records =
                    self.store.read_after(&row.ledger, after, 1000).await.map_err(failed)?;
                let Some(last) = records.last() else { break };
                after = last.seq;
                for record in &records {
                    let Content::Event(event) = decode(record).event else { continue };
                    if let Some(raw) = referenced_blob(&event) {
                        known.insert((row.ledger.clone(), raw.body.clone()));
                    }
                    // A crash can leave a redacted body on disk.
                    for redacted in redacted_blobs(&event) {
                        known.remove(&(row.ledger.clone(), redacted.clone()));
                    }
                }
            }
        }
        self.bodies.sweep(&known).await.map_err(failed)
    }
}
