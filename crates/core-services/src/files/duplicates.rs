//! Finds the evidence of a stream that has the same content as a new file.
//!
//! The digests in the ledger are salted, so only the evidence store can compare two files. A sender's
//! notifications often have one size, and the hash of each is fetched only once.

use super::Files;
use crate::caches::{Cache, Caches, Cost};
use crate::failed;
use crate::parsing::{is_redacted, raw_of};
use ledger::id::{EvidenceId, LedgerId, StreamKey};
use service_types::error::ApiError;
use std::collections::HashMap;
use std::ops::Bound;
use std::sync::Arc;
use tokio::sync::Mutex;

/// A storm has a few hundred incidents, each with a few sizes of notifications.
const MAX_INDEXES: u64 = 2_000;

pub(super) type HashIndexes = Cache<Candidates, Arc<Mutex<HashIndex>>>;

/// The files that can be equal.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Candidates {
    ledger: LedgerId,
    stream: StreamKey,
    size_bytes: u64,
    /// A redaction on another server counts before this one has cleared its caches.
    redactions: usize,
}

#[derive(Default)]
pub(super) struct HashIndex {
    indexed_through: Option<EvidenceId>,
    first_by_hash: HashMap<String, EvidenceId>,
}

pub(super) fn build_cache(caches: &Caches) -> HashIndexes {
    Cache::new(caches, MAX_INDEXES, |_, _| Cost::ONE)
}

impl Files {
    /// The oldest evidence in the stream whose content has this size and hash.
    pub(super) async fn find_duplicate(
        &self,
        ledger: &LedgerId,
        stream: &StreamKey,
        size_bytes: u64,
        sha256: &str,
    ) -> Result<Option<EvidenceId>, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let slot = self.memory.hash_indexes.slot(Candidates {
            ledger: ledger.clone(),
            stream: stream.clone(),
            size_bytes,
            redactions: state.redactions.len(),
        });
        let index = slot.get_or_build(async { Ok::<_, ApiError>(Arc::default()) }).await?;
        let mut index = index.lock().await;
        let start = index.indexed_through.map_or(Bound::Unbounded, Bound::Excluded);
        for (&id, record) in state.evidence.range((start, Bound::Unbounded)) {
            if let Some(known) = raw_of(record)
                && known.size_bytes == size_bytes
                && record.stream == *stream
                && !is_redacted(&state, &known.body)
            {
                let facts = self.bodies.facts(ledger, &known.body).await.map_err(failed)?;
                index.first_by_hash.entry(facts.sha256).or_insert(id);
            }
            index.indexed_through = Some(id);
        }
        Ok(index.first_by_hash.get(sha256).copied())
    }
}
