//! Bounds the memory spent on stored blobs: few are parsed at a time, large ones one at a time, and
//! the small results are cached.

pub mod alert_payload;
mod cache;
pub mod large;
mod outage;
mod queue;
pub mod replies;
mod responses;
mod search;
pub mod stored;
mod stream;

pub use responses::parse_hidden_hits;

pub use outage::read_failed;

pub use outage::note_incomplete;

pub use responses::parse_response;

pub use outage::check_reads;

pub use cache::ParseCache;

pub use outage::track_reads;

pub use large::LargeShare;

pub use queue::FairQueue;

pub use responses::parse_measurement;

pub use responses::apply_roles;

pub use stored::parse_evidence;

pub use outage::has_read_all;

pub use outage::require_reads;

pub use stored::StoredEvidence;

pub use large::hold_memory;
pub(crate) use search::SEARCHES;
pub use stored::{is_redacted, raw_of};

use crate::failed;
use crate::requests::refusal::refuse;
use crate::tasks::spawn_blocking;
use evidence::formats::limits::SizeLimits;
use file_readers::input::{MAX_DOCUMENT_BYTES, decode_document, find_json};
use ledger::id::{BlobId, EvidenceId, LedgerId};
use ledger::model::event::BlobRef;
use ledger::model::state::State;
use service_types::error::ApiError;
use sources::memory::MAX_ORDINARY_BODY_BYTES;
use std::io::{self, Read};
use store::blobs::BlobStore;
use stream::OpenBlob;

/// Larger blobs have their own queues, so that they do not delay small ones.
const SMALL_BLOB_BYTES: u64 = 1024 * 1024;

// Static because they protect the memory of the whole process.
static RESULTS: Queues = Queues::new();
static FILES: Queues = Queues::new();
static COMPUTATIONS: FairQueue = FairQueue::new(4);
static REDACTIONS: FairQueue = FairQueue::new(2);

/// A permit in a queue, or the share for large work.
type Permit = Box<dyn Send>;

/// A stored blob, with the limits within which it is read.
#[derive(Clone, Copy)]
pub struct LimitedBlob<'a> {
    pub raw: &'a BlobRef,
    limits: SizeLimits,
}

impl<'a> LimitedBlob<'a> {
    /// `None` if the evidence has no blob, or was redacted.
    pub fn find(state: &'a State, id: EvidenceId) -> Option<Self> {
        Some(Self { raw: state.find_blob(id)?, limits: state.find_size_limits(id) })
    }
}

impl<'a> From<&'a BlobRef> for LimitedBlob<'a> {
    fn from(raw: &'a BlobRef) -> Self {
        Self { raw, limits: SizeLimits::CURRENT }
    }
}

/// For blobs that are not large work.
struct Queues {
    small: FairQueue,
    others: FairQueue,
}

impl Queues {
    const fn new() -> Self {
        Self { small: FairQueue::new(4), others: FairQueue::new(1) }
    }

    fn choose(&self, raw: &BlobRef) -> &FairQueue {
        if raw.size_bytes <= SMALL_BLOB_BYTES { &self.small } else { &self.others }
    }
}

/// Large work needs no permit, because its share covers all its steps.
async fn acquire_permit(queue: &'static FairQueue, ledger: &LedgerId) -> Result<Permit, ApiError> {
    if let Some(share) = LargeShare::find() {
        return Ok(Box::new(share));
    }
    Ok(Box::new(queue.wait(ledger).await?))
}

/// Waits for a permit, loads a query result and runs `parse`, on a blocking thread if needed.
pub async fn parse_blob<T: Send + 'static>(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    LimitedBlob { raw, limits }: LimitedBlob<'_>,
    parse: impl FnOnce(&[u8]) -> T + Send + 'static,
) -> Result<T, ApiError> {
    let permit: Permit = if raw.size_bytes > MAX_ORDINARY_BODY_BYTES {
        Box::new(LargeShare::reserve_within(ledger, limits).await?)
    } else {
        acquire_permit(RESULTS.choose(raw), ledger).await?
    };
    check_reads()?;
    let bytes = blobs.read(ledger, &raw.body).await.map_err(read_failed)?;
    let parsing = sources::offload_if_large(raw.size_bytes, move || {
        let parsed = limits.apply(|| parse(&bytes));
        // The thread holds the permit because it keeps running if the client disconnects.
        drop((bytes, permit));
        parsed
    });
    parsing.await.map_err(failed)
}

/// Runs slow work on parsed evidence on a blocking thread. Within [`hold_memory`], the thread keeps
/// the memory of a large blob reserved even if the client disconnects.
pub async fn compute<T: Send + 'static>(
    ledger: &LedgerId,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ApiError> {
    let permit = acquire_permit(&COMPUTATIONS, ledger).await?;
    let computing = spawn_blocking(move || {
        let _permit = permit;
        work()
    });
    computing.await.map_err(failed)
}

/// Like [`parse_blob`], but streams the blob, and waits with the files instead of the results.
/// If the caller stops waiting, the next read fails.
pub async fn scan_blob<T: Send + 'static>(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    LimitedBlob { raw, limits }: LimitedBlob<'_>,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let (permit, blob) = match open_unless_large(blobs, ledger, raw).await? {
        Some(opened) => opened,
        None => {
            let share: Permit = Box::new(LargeShare::reserve_within(ledger, limits).await?);
            (share, OpenBlob::open(blobs, ledger, &raw.body).await?)
        }
    };
    blob.scan(permit, move |source, _| limits.apply(|| scan(source))).await
}

/// Like [`scan_blob`], for a `scan` that reads only the start, and so is never large work.
pub(super) async fn skim_blob<T: Send + 'static>(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BlobRef,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let permit = acquire_permit(FILES.choose(raw), ledger).await?;
    let blob = OpenBlob::open(blobs, ledger, &raw.body).await?;
    blob.scan(permit, move |source, _| scan(source)).await
}

/// Like [`scan_blob`], but waits only for other redactions.
pub async fn scan_for_redaction<T: Send + 'static>(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    blob: &BlobId,
    scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
) -> Result<T, ApiError> {
    let permit = REDACTIONS.wait(ledger).await?;
    let blob = OpenBlob::open(blobs, ledger, blob).await?;
    blob.scan(permit, move |source, _| scan(source)).await
}

/// Like [`scan_blob`], for the decoded text of a file.
pub(super) async fn parse_text<T: Send + 'static>(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    file: LimitedBlob<'_>,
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
    let parsed = scan_blob(blobs, ledger, file, |blob| {
        Ok(decode_document(blob)?.map(|text| parse(find_json(&text).unwrap_or(&text).as_bytes())))
    });
    parsed.await?.ok_or_else(too_large)
}

/// A gzip file counts as large, because it can unpack to a thousand times its size.
async fn open_unless_large(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    raw: &BlobRef,
) -> Result<Option<(Permit, OpenBlob)>, ApiError> {
    if raw.size_bytes > MAX_ORDINARY_BODY_BYTES {
        return Ok(None);
    }
    let permit = acquire_permit(FILES.choose(raw), ledger).await?;
    let blob = OpenBlob::open(blobs, ledger, &raw.body).await?;
    Ok(if blob.is_gzip { None } else { Some((permit, blob)) })
}
