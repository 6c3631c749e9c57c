//! Bounds the memory spent on stored bodies: few are parsed at a time, large ones one at a time, and
//! the small results are cached.

mod cache;
mod large;
mod outage;
mod queue;
pub(crate) mod replies;
mod responses;
mod search;
mod stored;
mod stream;

pub(crate) use cache::ParseCache;
pub(crate) use large::LargeShare;
pub use large::hold_memory;
pub(crate) use outage::{
    check_reads, has_read_all, note_incomplete, read_failed, require_reads, track_reads,
};
pub(crate) use queue::FairQueue;
pub(crate) use responses::{apply_roles, parse_hidden_hits, parse_measurement, parse_response};
pub(crate) use search::SEARCHES;
pub(crate) use stored::{StoredEvidence, parse_evidence};
pub use stored::{is_redacted, raw_of};

use crate::failed;
use crate::refusal::refuse;
use analysis::input::{MAX_DOCUMENT_BYTES, decode_document, find_json};
use api::error::ApiError;
use evidence::limits::SizeLimits;
use ledger::event::BodyRef;
use ledger::id::{BodyId, EvidenceId, LedgerId};
use ledger::state::State;
use sources::memory::MAX_ORDINARY_BODY_BYTES;
use std::io::{self, Read};
use store::blobs::BlobStore;
use stream::OpenBody;

/// Larger bodies have their own queues, so that they do not delay small ones.
const SMALL_BODY_BYTES: u64 = 1024 * 1024;

// Static because they protect the memory of the whole process.
static RESULTS: Queues = Queues::new();
static FILES: Queues = Queues::new();
static COMPUTATIONS: FairQueue = FairQueue::new(4);
static REDACTIONS: FairQueue = FairQueue::new(2);

/// A turn in a queue, or the share for large work.
type Permit = Box<dyn Send>;

/// A stored body, with the limits within which it is read.
#[derive(Clone, Copy)]
pub(crate) struct LimitedBody<'a> {
    pub raw: &'a BodyRef,
    limits: SizeLimits,
}

impl<'a> LimitedBody<'a> {
    /// `None` if the evidence has no body, or was redacted.
    pub fn find(state: &'a State, id: EvidenceId) -> Option<Self> {
        Some(Self { raw: state.find_body(id)?, limits: state.find_size_limits(id) })
    }
}

impl<'a> From<&'a BodyRef> for LimitedBody<'a> {
    fn from(raw: &'a BodyRef) -> Self {
        Self { raw, limits: SizeLimits::CURRENT }
    }
}

/// For bodies that are not large work.
struct Queues {
    small: FairQueue,
    others: FairQueue,
}

impl Queues {
    const fn new() -> Self {
        Self { small: FairQueue::new(4), others: FairQueue::new(1) }
    }

    fn choose(&self, raw: &BodyRef) -> &FairQueue {
        if raw.size_bytes <= SMALL_BODY_BYTES { &self.small } else { &self.others }
    }
}

/// Large work needs no turn, because its share covers all its steps.
async fn wait_for_turn(queue: &'static FairQueue, ledger: &LedgerId) -> Result<Permit, ApiError> {
    if let Some(share) = LargeShare::find() {
        return Ok(Box::new(share));
    }
    Ok(Box::new(queue.wait(ledger).await?))
}

/// Waits for a turn, loads a query result and runs `parse`, on a blocking thread if needed.
pub(super) async fn parse_body<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    LimitedBody { raw, limits }: LimitedBody<'_>,
    parse: impl FnOnce(&[u8]) -> T + Send + 'static,
) -> Result<T, ApiError> {
    let permit: Permit = if raw.size_bytes > MAX_ORDINARY_BODY_BYTES {
        Box::new(LargeShare::reserve_within(ledger, limits).await?)
    } else {
        wait_for_turn(RESULTS.choose(raw), ledger).await?
    };
    check_reads()?;
    let bytes = bodies.read(ledger, &raw.body).await.map_err(read_failed)?;
    let parsing = sources::offload_if_large(raw.size_bytes, move || {
        let parsed = limits.apply(|| parse(&bytes));
        // The thread holds the permit because it keeps running if the client disconnects.
        drop((bytes, permit));
        parsed
    });
    parsing.await.map_err(failed)
}

/// Runs slow work on parsed evidence on a blocking thread. Within [`hold_memory`], the thread keeps
/// the memory of a large body reserved even if the client disconnects.
pub(super) async fn compute<T: Send + 'static>(
    ledger: &LedgerId,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ApiError> {
    let permit = wait_for_turn(&COMPUTATIONS, ledger).await?;
    let computing = tokio::task::spawn_blocking(move || {
        let _permit = permit;
        work()
    });
    computing.await.map_err(failed)
}

/// Like [`parse_body`], but streams the body, and waits with the files instead of the results.
/// If the caller stops waiting, the next read fails.
pub(super) async fn scan_body<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    LimitedBody { raw, limits }: LimitedBody<'_>,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let (permit, body) = match open_unless_large(bodies, ledger, raw).await? {
        Some(opened) => opened,
        None => {
            let share: Permit = Box::new(LargeShare::reserve_within(ledger, limits).await?);
            (share, OpenBody::open(bodies, ledger, &raw.body).await?)
        }
    };
    body.scan(permit, move |source, _| limits.apply(|| scan(source))).await
}

/// Like [`scan_body`], for a `scan` that reads only the start, and so is never large work.
pub(super) async fn skim_body<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let permit = wait_for_turn(FILES.choose(raw), ledger).await?;
    let body = OpenBody::open(bodies, ledger, &raw.body).await?;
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
    file: LimitedBody<'_>,
    parse: impl FnOnce(&[u8]) -> T + Send + 'static,
) -> Result<T, ApiError> {
    let too_large = || {
        refuse(
            "could not load the whole file",
            "it has more than 64 MiB of text",
            "Add the relevant part as a separate file.",
        )
    };
    if file.raw.size_bytes > MAX_DOCUMENT_BYTES as u64 {
        return Err(too_large());
    }
    let parsed = scan_body(bodies, ledger, file, |body| {
        Ok(decode_document(body)?.map(|text| parse(find_json(&text).unwrap_or(&text).as_bytes())))
    });
    parsed.await?.ok_or_else(too_large)
}

/// A gzip file counts as large, because it can unpack to a thousand times its size.
async fn open_unless_large(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BodyRef,
) -> Result<Option<(Permit, OpenBody)>, ApiError> {
    if raw.size_bytes > MAX_ORDINARY_BODY_BYTES {
        return Ok(None);
    }
    let permit = wait_for_turn(FILES.choose(raw), ledger).await?;
    let body = OpenBody::open(bodies, ledger, &raw.body).await?;
    Ok(if body.is_gzip { None } else { Some((permit, body)) })
}
