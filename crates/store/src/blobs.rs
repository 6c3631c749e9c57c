//! Blob storage for the bodies of evidence: responses, files and images.
//!
//! A blob must be durable no later than the event that refers to it, and an aborted write must
//! leave nothing behind.
//!
//! Ledgers never share blobs, so a redaction affects only one incident.

mod digests;
mod files;
pub(crate) mod local;
mod shared;
mod transient;
mod writer;

pub use files::FileBlobStore;
pub use shared::S3Config;
pub(crate) use shared::open_shared;
pub use transient::TransientBlobStore;
pub use writer::BlobWriter;

use crate::StoreError;
use async_trait::async_trait;
use futures::stream::{self, BoxStream};
use ledger::id::{BlobId, LedgerId};
use ledger::model::event::{BlobRef, Event, EvidenceEvent, IncidentEvent};
use ledger::model::publication::StoredVersion;
use serde::{Deserialize, Serialize};
use std::collections::{HashMap, HashSet};
use std::io;
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// The default limit on a blob's uncompressed size.
pub(crate) const DEFAULT_LIMIT_BYTES: u64 = 32 * 1024 * 1024;

#[async_trait]
pub trait BlobStore: Send + Sync {
    /// Starts a blob, which persists only once the writer finishes. The caller enforces size
    /// limits.
    async fn begin(&self, ledger: &LedgerId, media_type: &str) -> Result<BlobWriter, BlobError>;

    /// Like [`begin`](BlobStore::begin), for content of at most `size_bytes`. The blob may become
    /// durable only with the next event that is appended to the same [`Storage`](crate::Storage).
    async fn begin_sized(
        &self,
        ledger: &LedgerId,
        media_type: &str,
        _size_bytes: usize,
    ) -> Result<BlobWriter, BlobError> {
        self.begin(ledger, media_type).await
    }

    /// Like [`begin`](BlobStore::begin), with a fixed ID and salt. Writing the same blob twice is
    /// idempotent.
    async fn begin_known(
        &self,
        ledger: &LedgerId,
        known: BlobIdentity,
        media_type: &str,
    ) -> Result<BlobWriter, BlobError>;

    /// Reads and decompresses a blob, verifying its size and digest.
    async fn read(&self, ledger: &LedgerId, blob: &BlobId) -> Result<Vec<u8>, BlobError>;

    /// Like [`read`](BlobStore::read), in chunks. A damaged body ends with an error. The length of
    /// every chunk but the last is a multiple of three.
    async fn stream(
        &self,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, BlobError> {
        let bytes = self.read(ledger, blob).await?;
        Ok(Box::pin(stream::iter([Ok(bytes)])))
    }

    /// Returns a blob's metadata without reading its content.
    async fn facts(&self, ledger: &LedgerId, blob: &BlobId) -> Result<BlobMetadata, BlobError>;

    /// Verifies a blob against the size and salted digest in its event.
    async fn check(&self, ledger: &LedgerId, raw: &BlobRef) -> Result<(), BlobError> {
        digests::check(self, ledger, raw).await
    }

    /// Deletes a blob and its salt. Succeeds if it does not exist.
    async fn remove(&self, ledger: &LedgerId, blob: &BlobId) -> Result<(), BlobError>;

    /// Deletes all blobs of a ledger, including unfinished ones. By default they are left to the
    /// [`sweep`](BlobStore::sweep).
    async fn remove_all(&self, _ledger: &LedgerId) -> Result<(), BlobError> {
        Ok(())
    }

    /// Lists a ledger's finished blobs, whether or not an event refers to them.
    async fn list_finished(&self, _ledger: &LedgerId) -> Result<Vec<BlobId>, BlobError> {
        Ok(Vec::new())
    }

    /// Leaves a ledger's unfinished blobs to [`finish_removals`](BlobStore::finish_removals), if
    /// they can outlast their writer. A writer that still runs fails with [`BlobError::GivenUp`].
    async fn abort_unfinished(&self, _ledger: &LedgerId) -> Result<(), BlobError> {
        Ok(())
    }

    /// Checks within a few seconds that the bucket can be read. `None` if there is no bucket.
    async fn check_bucket(&self) -> Option<Result<(), BlobError>> {
        None
    }

    /// The compressed size of each ledger's blobs, in bytes.
    async fn measure(&self) -> Result<HashMap<LedgerId, u64>, BlobError> {
        Ok(HashMap::new())
    }

    /// Deletes the content that interrupted removals and redactions have left behind.
    async fn finish_removals(&self) -> Result<(), BlobError> {
        Ok(())
    }

    /// Deletes unreferenced and unfinished blobs, and returns the number of files or uploads deleted.
    ///
    /// Recent blobs are spared, since their events may still follow. For files, these are the ones
    /// started after this store was created, so only the process that writes blobs may sweep.
    /// Shared stores spare the last 24 hours, so any server may.
    async fn sweep(&self, known: &HashSet<(LedgerId, BlobId)>) -> Result<u64, BlobError>;
}

/// A fixed ID and salt, for imports and reproducible non-secret data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlobIdentity {
    /// Lowercase letters, digits and hyphens.
    pub body: BlobId,
    /// Prepended to the content for the digest stored in the ledger.
    pub salt: [u8; 32],
}

impl BlobIdentity {
    fn generate() -> Result<Self, BlobError> {
        let mut salt = [0; 32];
        getrandom::fill(&mut salt).map_err(BlobError::Random)?;
        Ok(Self { body: new_id(), salt })
    }
}

/// Stored as JSON. Redaction deletes it too, because without the salt nobody can test guesses
/// against the ledger's digest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlobMetadata {
    /// The hex SHA-256 of the uncompressed content. Deleted along with the blob.
    pub sha256: String,
    /// The uncompressed size.
    pub size_bytes: u64,
    /// May be empty.
    pub media_type: String,
    /// Whether the content was truncated.
    pub cut: bool,
    /// The hex salt of the ledger's digest. Expose it only in bundles, together with the content.
    pub salt: String,
}

impl BlobMetadata {
    fn to_json(&self) -> String {
        serde_json::json!(self).to_string()
    }

    fn from_json(blob: &BlobId, json: &[u8]) -> Result<Self, BlobError> {
        serde_json::from_slice(json).map_err(|error| {
            digests::damaged(blob, format!("its metadata cannot be read ({error})"))
        })
    }
}

#[derive(Debug, thiserror::Error)]
pub enum BlobError {
    #[error("could not {attempted} {}", path.display())]
    Io {
        /// The failed operation, as a verb phrase.
        attempted: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    /// A malformed ID, which could escape the directory.
    #[error("\"{0}\" is not a valid ledger or blob ID")]
    NotAnId(String),
    /// The blob was never written, or was swept or redacted.
    #[error("blob {body} is missing from the evidence store")]
    Missing { body: BlobId },
    #[error("blob {body} is damaged: {what}; restore it from a backup")]
    Damaged { body: BlobId, what: String },
    #[error("could not get random bytes for the salt of a blob")]
    Random(#[source] getrandom::Error),
    /// The writer ended because of an earlier failure, a redaction or a shutdown.
    #[error("writing the blob was aborted")]
    GivenUp,
}

impl BlobError {
    /// The next step for someone whose blob could not be written.
    pub fn hint(&self) -> &'static str {
        match self {
            Self::GivenUp => "A redaction or a shutdown interrupted it. Try again.",
            _ if crate::is_disk_full(self) => "The server's disk is full. Free some space.",
            _ if crate::is_unavailable(self) => {
                "The evidence store cannot be reached. Try again when it is back."
            }
            _ => {
                "Ask the administrator to check the evidence store. The server's log has the cause."
            }
        }
    }

    pub(crate) fn into_store_error(self) -> StoreError {
        match self {
            Self::Io { attempted, path, source } => StoreError::Folder { attempted, path, source },
            other => StoreError::invalid("use the evidence store", other.to_string()),
        }
    }
}

/// The blob that an event adds: evidence, or the content of a published version.
pub fn find_added_blob(event: &Event) -> Option<BlobRef> {
    referenced_blob(event).cloned().or_else(|| Some(StoredVersion::from_event(event)?.blob))
}

/// The blob of the evidence that an event adds.
pub fn referenced_blob(event: &Event) -> Option<&BlobRef> {
    match event {
        Event::Evidence(EvidenceEvent::QueryAnswered { raw, .. })
        | Event::Evidence(EvidenceEvent::Added { raw, .. }) => raw.as_ref(),
        _ => None,
    }
}

pub fn redacted_blobs(event: &Event) -> &[BlobId] {
    match event {
        Event::Incident(IncidentEvent::TextRedacted { bodies: blobs, .. }) => blobs,
        _ => &[],
    }
}

/// Validates an ID for use in a path. IDs can come from untrusted URLs.
fn check_id(id: &str) -> Result<&str, BlobError> {
    let is_valid = (1..=64).contains(&id.len())
        && id
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    if is_valid { Ok(id) } else { Err(BlobError::NotAnId(id.chars().take(64).collect())) }
}

fn new_id() -> BlobId {
    BlobId(Uuid::now_v7().to_string())
}

fn io_error(attempted: &'static str, path: &Path) -> impl FnOnce(io::Error) -> BlobError {
    move |source| BlobError::Io { attempted, path: path.to_owned(), source }
}

async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, BlobError> + Send + 'static,
) -> Result<T, BlobError> {
    tokio::task::spawn_blocking(work).await.unwrap_or(Err(BlobError::GivenUp))
}
