//! Reads a shared blob chunk by chunk, and verifies it before returning the last one.

use super::{ChunkStore, STORED_CHUNK_BYTES, SharedBlobStore};
use crate::blobs::digests::{Verifier, damaged};
use crate::blobs::{BlobError, run_blocking};
use futures::stream::{self, BoxStream, StreamExt};
use ledger::id::{BlobId, LedgerId};
use std::sync::Arc;

pub(super) struct Download {
    chunks: Arc<dyn ChunkStore>,
    upload: String,
    blob: BlobId,
    next_index: u32,
    verifier: Verifier,
}

impl Download {
    pub async fn start(
        store: &SharedBlobStore,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<BoxStream<'static, Result<Vec<u8>, BlobError>>, BlobError> {
        let (upload, metadata) = store.find(ledger, blob).await?;
        let download = Self {
            chunks: Arc::clone(&store.chunks),
            upload,
            blob: blob.clone(),
            next_index: 0,
            verifier: Verifier::against_metadata(blob, &metadata),
        };
        // Reading ahead reports an unreachable bucket before a response has begun.
        let Some((first, download)) = download.advance().await? else {
            return Ok(stream::empty().boxed());
        };
        let rest = stream::try_unfold(download, Self::advance);
        Ok(stream::iter([Ok(first)]).chain(rest).fuse().boxed())
    }

    async fn advance(mut self) -> Result<Option<(Vec<u8>, Self)>, BlobError> {
        if self.verifier.is_complete() {
            return self.verifier.verify().map(|()| None);
        }
        let packed = self.chunks.get(&self.upload, self.next_index).await?;
        let packed = packed.ok_or_else(|| BlobError::Missing { body: self.blob.clone() })?;
        self.next_index += 1;
        run_blocking(move || Ok(Some((self.unpack(&packed)?, self)))).await
    }

    fn unpack(&mut self, packed: &[u8]) -> Result<Vec<u8>, BlobError> {
        let mut chunk = zstd::bulk::decompress(packed, STORED_CHUNK_BYTES)
            .map_err(|error| damaged(&self.blob, format!("it cannot be unpacked ({error})")))?;
        chunk.shrink_to_fit();
        self.verifier.update(&chunk);
        if chunk.len() < STORED_CHUNK_BYTES || self.verifier.is_complete() {
            self.verifier.verify()?;
        }
        Ok(chunk)
    }
}
