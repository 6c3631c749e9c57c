//! Holds a response that is read once and never becomes evidence.
//!
//! Storing and deleting it would take the database's only writer from the incidents' events.

use super::writer::{Message, Outcome, WholeBlob, receive_whole};
use super::{BlobError, BlobIdentity, BlobMetadata, BlobStore, BlobWriter};
use async_trait::async_trait;
use ledger::id::{BlobId, LedgerId};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use tokio::sync::{Mutex, mpsc::Receiver};

/// The largest blob that is kept in memory. It is small enough to hash without a blocking thread,
/// and to hold until it is parsed.
const MAX_HELD_BYTES: usize = 256 * 1024;

type HeldBlobs = Arc<Mutex<HashMap<BlobId, WholeBlob>>>;

/// Keeps the small blobs of one request in memory until it is dropped, so no event may refer to them.
/// Other blobs go to the durable store, from which the caller removes them.
pub struct TransientBlobStore {
    durable: Arc<dyn BlobStore>,
    held: HeldBlobs,
}

impl TransientBlobStore {
    pub fn new(durable: Arc<dyn BlobStore>) -> Self {
        Self { durable, held: HeldBlobs::default() }
    }
}

#[async_trait]
impl BlobStore for TransientBlobStore {
    async fn begin(&self, ledger: &LedgerId, media_type: &str) -> Result<BlobWriter, BlobError> {
        self.durable.begin(ledger, media_type).await
    }

    async fn begin_sized(
        &self,
        ledger: &LedgerId,
        media_type: &str,
        size_bytes: usize,
    ) -> Result<BlobWriter, BlobError> {
        if size_bytes > MAX_HELD_BYTES {
            return self.durable.begin_sized(ledger, media_type, size_bytes).await;
        }
        let (held, media_type) = (self.held.clone(), media_type.to_owned());
        Ok(BlobWriter::start(|messages| tokio::spawn(hold(held, media_type, messages))))
    }

    async fn begin_known(
        &self,
        ledger: &LedgerId,
        known: BlobIdentity,
        media_type: &str,
    ) -> Result<BlobWriter, BlobError> {
        self.durable.begin_known(ledger, known, media_type).await
    }

    async fn read(&self, ledger: &LedgerId, blob_id: &BlobId) -> Result<Vec<u8>, BlobError> {
        if let Some(blob) = self.held.lock().await.get(blob_id) {
            return Ok(blob.content.clone());
        }
        self.durable.read(ledger, blob_id).await
    }

    async fn facts(&self, ledger: &LedgerId, blob_id: &BlobId) -> Result<BlobMetadata, BlobError> {
        if let Some(blob) = self.held.lock().await.get(blob_id) {
            return Ok(blob.metadata.clone());
        }
        self.durable.facts(ledger, blob_id).await
    }

    async fn remove(&self, ledger: &LedgerId, blob: &BlobId) -> Result<(), BlobError> {
        if self.held.lock().await.remove(blob).is_some() {
            return Ok(());
        }
        self.durable.remove(ledger, blob).await
    }

    async fn sweep(&self, known: &HashSet<(LedgerId, BlobId)>) -> Result<u64, BlobError> {
        self.durable.sweep(known).await
    }
}

async fn hold(held: HeldBlobs, media_type: String, messages: Receiver<Message>) -> Outcome {
    let blob = receive_whole(messages, media_type, MAX_HELD_BYTES).await?;
    let (raw, sha256) = (blob.raw.clone(), blob.metadata.sha256.clone());
    held.lock().await.insert(raw.body.clone(), blob);
    Ok((raw, sha256))
}
