//! Bounds the memory spent on stored bodies: few are parsed at a time, and the small results are
//! cached.

mod outage;
mod queue;
mod search;
mod stream;

pub(crate) use outage::{check_reads, read_failed, require_reads, track_reads};
pub(crate) use queue::{FairQueue, Reservation};
pub(crate) use search::SEARCHES;

use crate::failed;
use crate::refusal::refuse;
use analysis::input::{MAX_DOCUMENT_BYTES, decode_document, find_json};
use api::error::ApiError;
use ledger::event::BodyRef;
use ledger::id::{BodyId, EvidenceId, LedgerId};
use ledger::state::State;
use moka::future::Cache;
use moka::policy::EvictionPolicy;
use serde::Serialize;
use std::hash::Hash;
use std::io::{self, Read, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use store::blobs::BlobStore;
use stream::OpenBody;
use tokio::sync::SemaphorePermit;

/// Larger bodies have their own queues, so that they do not delay ordinary ones.
const SMALL_BODY_BYTES: u64 = 1024 * 1024;
/// The capacity of each cache, measured as JSON.
const CACHE_BYTES: u64 = 16 * 1024 * 1024;

// Static because they protect the memory of the whole process.
static SMALL_RESULTS: FairQueue = FairQueue::new(4);
static LARGE_RESULTS: FairQueue = FairQueue::new(1);
static SMALL_FILES: FairQueue = FairQueue::new(4);
static LARGE_FILES: FairQueue = FairQueue::new(1);
static REDACTIONS: FairQueue = FairQueue::new(2);

/// Waits for a turn, loads a query result and runs `parse`, on a blocking thread if needed.
pub(super) async fn parse_body<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
    parse: impl FnOnce(&[u8]) -> T + Send + 'static,
) -> Result<T, ApiError> {
    let queue = if raw.size_bytes > SMALL_BODY_BYTES { &LARGE_RESULTS } else { &SMALL_RESULTS };
    let permit = queue.wait(ledger).await?;
    check_reads()?;
    let bytes = bodies.read(ledger, &raw.body).await.map_err(read_failed)?;
    let parsing = sources::offload_if_large(raw.size_bytes, move || {
        let parsed = parse(&bytes);
        // The thread holds the permit because it keeps running if the client disconnects.
        drop((bytes, permit));
        parsed
    });
    parsing.await.map_err(failed)
}

/// Like [`parse_body`], but streams the body, and waits with the files instead of the results.
/// If the caller stops waiting, the next read fails.
pub(super) async fn scan_body<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let (permit, body) = open_in_turn(bodies, ledger, raw).await?;
    body.scan(permit, move |source, _| scan(source)).await
}

/// Like [`scan_body`], but waits only for other redactions.
pub(super) async fn scan_for_redaction<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    body: &BodyId,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let permit = REDACTIONS.wait(ledger).await?;
    let body = OpenBody::open(bodies, ledger, body).await?;
    body.scan(permit, move |source, _| scan(source)).await
}

/// Like [`scan_body`], for the decoded text of a file.
pub(super) async fn parse_text<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
    parse: impl FnOnce(&[u8]) -> T + Send + 'static,
) -> Result<T, ApiError> {
    let too_large = || {
        refuse(
            "could not load the whole file",
            "it has more than 64 MiB of text",
            "Add the relevant part as a separate file.",
        )
    };
    if raw.size_bytes > MAX_DOCUMENT_BYTES as u64 {
        return Err(too_large());
    }
    let parsed = scan_body(bodies, ledger, raw, |body| {
        Ok(decode_document(body)?.map(|text| parse(find_json(&text).unwrap_or(&text).as_bytes())))
    });
    parsed.await?.ok_or_else(too_large)
}

/// A gzip file counts as large, because it can unpack to a thousand times its size.
async fn open_in_turn(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
) -> Result<(SemaphorePermit<'static>, OpenBody), ApiError> {
    if raw.size_bytes <= SMALL_BODY_BYTES {
        let permit = SMALL_FILES.wait(ledger).await?;
        let body = OpenBody::open(bodies, ledger, &raw.body).await?;
        if !body.is_gzip {
            return Ok((permit, body));
        }
    }
    let permit = LARGE_FILES.wait(ledger).await?;
    Ok((permit, OpenBody::open(bodies, ledger, &raw.body).await?))
}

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
    /// Only a redaction changes answered evidence. Counting them also retires a value whose parse
    /// overlapped with one.
    redactions: usize,
    /// Does the same for past states, whose count of redactions never changes.
    generation: u64,
    parameters: P,
}

enum ParseError {
    Store(ApiError),
    Other(ApiError),
}

/// Values of type `V` derived from the body of a piece of evidence and from parameters `P`.
pub(super) struct ParseCache<P, V> {
    values: Cache<Key<P>, V>,
    /// How often the cache has been cleared.
    generation: AtomicU64,
}

impl<P: Eq + Hash + Send + Sync + 'static, V: Clone + Send + Sync + 'static> ParseCache<P, V> {
    pub fn new() -> Self
    where
        V: Serialize,
    {
        Self::with_weigher(CACHE_BYTES, |value: &V| weigh(value))
    }

    /// `weigh` returns the size of a value in bytes.
    pub fn with_weigher(capacity_bytes: u64, weigh: fn(&V) -> u32) -> Self {
        let values = Cache::builder()
            .max_capacity(capacity_bytes)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(move |_: &Key<P>, value: &V| weigh(value))
            .build();
        Self { values, generation: AtomicU64::new(0) }
    }

    /// Concurrent callers share one run of `parse`. Errors are not cached, and a failure of the
    /// store is an error even if `parse` ignores it.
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
            generation: self.generation.load(Ordering::SeqCst),
            parameters,
        };
        let parse = Box::pin(async {
            check_reads().map_err(ParseError::Store)?;
            match track_reads(parse).await {
                (_, Some(failure)) => Err(ParseError::Store(failure)),
                (result, None) => result.map_err(ParseError::Other),
            }
        });
        self.values.try_get_with(key, parse).await.map_err(|error| match &*error {
            // The run may have been another task's.
            ParseError::Store(error) => outage::note_failure(error.clone()),
            ParseError::Other(error) => error.clone(),
        })
    }

    pub fn clear(&self) {
        self.generation.fetch_add(1, Ordering::SeqCst);
        self.values.invalidate_all();
    }
}
