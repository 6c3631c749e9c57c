//! Caches what is derived from the blob of a piece of evidence.

use super::large::{LargeShare, hold_memory};
use super::outage::{check_reads, has_read_all, note_failure, note_gap, track_reads};
use crate::caches::{Cache, Caches, Cost};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use serde::Serialize;
use service_types::error::ApiError;
use std::hash::Hash;
use std::io::{self, Write};

/// The capacity of each cache, measured as JSON.
const CACHE_BYTES: u64 = 16 * 1024 * 1024;

/// The size of a value as JSON, but at most half a cache, so that any value can be cached.
fn weigh(value: &impl Serialize) -> u32 {
    struct Counter(u64);
    impl Write for Counter {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0 += bytes.len() as u64;
            Ok(if self.0 > CACHE_BYTES / 2 { 0 } else { bytes.len() })
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }
    let mut counter = Counter(0);
    let size = serde_json::to_writer(&mut counter, value).map_or(CACHE_BYTES / 2, |()| counter.0);
    u32::try_from(size).unwrap_or(u32::MAX)
}

#[derive(PartialEq, Eq, Hash)]
struct Key<P> {
    ledger: LedgerId,
    evidence: EvidenceId,
    /// Only a redaction changes answered evidence. Counting them also retires a value that was parsed
    /// for a state from before one.
    redactions: usize,
    parameters: P,
}

/// An outcome that is shared with concurrent callers, but not kept.
#[derive(Clone)]
enum Uncached<V> {
    Outage(ApiError),
    /// A blob was missing or damaged.
    Incomplete(Result<V, ApiError>),
    Error(ApiError),
}

/// Values of type `V` derived from the blob of a piece of evidence and from parameters `P`.
pub struct ParseCache<P, V> {
    values: Cache<Key<P>, V>,
}

impl<P: Eq + Hash + Send + Sync + 'static, V: Clone + Send + Sync + 'static> ParseCache<P, V> {
    pub fn new(caches: &Caches) -> Self
    where
        V: Serialize,
    {
        Self::with_weigher(caches, CACHE_BYTES, |value: &V| weigh(value))
    }

    /// `weigh` returns the size of a value in bytes.
    pub fn with_weigher(caches: &Caches, capacity_bytes: u64, weigh: fn(&V) -> u32) -> Self {
        let assess = move |_: &Key<P>, value: &V| Cost::of_bytes(weigh(value) as usize);
        Self { values: Cache::new(caches, capacity_bytes, assess) }
    }

    /// Concurrent callers share one run of `parse`. Errors are not cached, nor is a value for which
    /// a blob could not be read. A failure of the store is an error even if `parse` ignores it.
    pub async fn get_or_parse(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        parameters: P,
        parse: impl Future<Output = Result<V, ApiError>> + Send,
    ) -> Result<V, ApiError> {
        let key = Key {
            ledger: ledger.clone(),
            evidence,
            redactions: state.redactions.len(),
            parameters,
        };
        let parse = hold_memory(parse);
        let parse = Box::pin(async {
            check_reads().map_err(Uncached::Outage)?;
            match track_reads(async { (parse.await, has_read_all()) }).await {
                (_, Some(failure)) => Err(Uncached::Outage(failure)),
                ((result, false), None) => Err(Uncached::Incomplete(result)),
                ((result, true), None) => result.map_err(Uncached::Error),
            }
        });
        // The run may have been another task's, so what it met is noted again.
        self.get_or_run(key, parse).await.or_else(|uncached| match uncached {
            Uncached::Outage(failure) => Err(note_failure(failure)),
            Uncached::Incomplete(result) => {
                note_gap();
                result
            }
            Uncached::Error(error) => Err(error),
        })
    }

    /// Large work does not wait for another task's run, which may be waiting for it.
    async fn get_or_run(
        &self,
        key: Key<P>,
        parse: impl Future<Output = Result<V, Uncached<V>>> + Send,
    ) -> Result<V, Uncached<V>> {
        let slot = self.values.slot(key);
        if LargeShare::find().is_none() {
            return slot.get_or_build(parse).await;
        }
        if let Some(value) = slot.get().await {
            return Ok(value);
        }
        let value = parse.await?;
        slot.insert(value.clone()).await;
        Ok(value)
    }
}
