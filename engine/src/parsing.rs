//! Bounds the memory spent on stored bodies: few are parsed at a time, and the small results are
//! cached.

use super::failed;
use api::error::ApiError;
use ledger::event::BodyRef;
use ledger::id::{EvidenceId, LedgerId};
use ledger::state::State;
use moka::future::Cache;
use moka::policy::EvictionPolicy;
use serde::Serialize;
use std::hash::Hash;
use std::sync::Arc;
use store::blobs::BlobStore;
use tokio::sync::Semaphore;

/// Larger bodies have their own queue, so that they do not delay ordinary query results.
const SMALL_BODY_BYTES: u64 = 1024 * 1024;
/// The capacity of each cache, measured as JSON.
const CACHE_BYTES: u64 = 16 * 1024 * 1024;

// Static because they protect the memory of the whole process.
static SMALL_BODIES: Semaphore = Semaphore::const_new(4);
static LARGE_BODIES: Semaphore = Semaphore::const_new(1);

/// Waits for a turn, loads a body and runs `parse` on a blocking thread.
pub(super) async fn parse_body<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
    parse: impl FnOnce(&[u8]) -> T + Send + 'static,
) -> Result<T, ApiError> {
    let queue = if raw.size_bytes > SMALL_BODY_BYTES { &LARGE_BODIES } else { &SMALL_BODIES };
    let permit = queue.acquire().await.map_err(failed)?;
    let bytes = bodies.read(ledger, &raw.body).await.map_err(failed)?;
    let parsing = tokio::task::spawn_blocking(move || {
        let parsed = parse(&bytes);
        // The thread holds the permit because it keeps running if the client disconnects.
        drop((bytes, permit));
        parsed
    });
    parsing.await.map_err(failed)
}

#[derive(PartialEq, Eq, Hash)]
struct Key<P> {
    ledger: LedgerId,
    evidence: EvidenceId,
    /// Only a redaction changes answered evidence. Counting them also retires a value whose parse
    /// overlapped with one.
    redactions: usize,
    parameters: P,
}

/// Values of type `V` derived from the body of a piece of evidence and from parameters `P`.
pub(super) struct ParseCache<P, V>(Cache<Key<P>, V>);

impl<P: Eq + Hash + Send + Sync + 'static, V: Clone + Serialize + Send + Sync + 'static>
    ParseCache<P, V>
{
    pub fn new() -> Self {
        let weigh = |_: &Key<P>, value: &V| {
            serde_json::to_vec(value)
                .ok()
                .and_then(|json| u32::try_from(json.len()).ok())
                .unwrap_or(u32::MAX)
        };
        Self(
            Cache::builder()
                .max_capacity(CACHE_BYTES)
                .eviction_policy(EvictionPolicy::lru())
                .weigher(weigh)
                .build(),
        )
    }

    /// Concurrent callers share one run of `parse`. Errors are not cached.
    pub async fn get_or_parse(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        parameters: P,
        parse: impl Future<Output = Result<V, ApiError>>,
    ) -> Result<V, ApiError> {
        let key = Key {
            ledger: ledger.clone(),
            evidence,
            redactions: state.redactions.len(),
            parameters,
        };
        self.0.try_get_with(key, Box::pin(parse)).await.map_err(Arc::unwrap_or_clone)
    }

    pub fn clear(&self) {
        self.0.invalidate_all();
    }
}
