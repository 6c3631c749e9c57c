//! Streams a blob to a blocking thread, which stops when nobody waits for it any more.

use super::outage::{check_reads, read_failed, stream_failed};
use crate::failed;
use crate::tasks::spawn_blocking;
use futures::stream::{self, BoxStream};
use futures::{StreamExt, TryStreamExt};
use ledger::id::{BlobId, LedgerId};
use service_types::error::ApiError;
use std::io::{self, Cursor, Read};
use store::blobs::BlobStore;
use tokio_util::io::{StreamReader, SyncIoBridge};
use tokio_util::sync::CancellationToken;

pub(super) struct OpenBlob {
    pub is_gzip: bool,
    chunks: BoxStream<'static, io::Result<Vec<u8>>>,
}

impl OpenBlob {
    pub async fn open(
        blobs: &dyn BlobStore,
        ledger: &LedgerId,
        blob: &BlobId,
    ) -> Result<Self, ApiError> {
        check_reads()?;
        let mut chunks = blobs.stream(ledger, blob).await.map_err(read_failed)?.fuse();
        let first = chunks.try_next().await.map_err(stream_failed)?.unwrap_or_default();
        let is_gzip = infer::archive::is_gz(&first);
        Ok(Self { is_gzip, chunks: stream::iter([Ok(first)]).chain(chunks).boxed() })
    }

    /// Dropping the future fails the next read and cancels the token. The thread keeps `permit`
    /// until it has ended.
    pub async fn scan<T: Send + 'static>(
        self,
        permit: impl Send + 'static,
        scan: impl FnOnce(&mut dyn Read, &CancellationToken) -> io::Result<T> + Send + 'static,
    ) -> Result<T, ApiError> {
        let cancel = CancellationToken::new();
        let _cancel_on_drop = cancel.clone().drop_guard();
        let source = SyncIoBridge::new(StreamReader::new(self.chunks.map_ok(Cursor::new)));
        let scanning = spawn_blocking(move || {
            let _permit = permit;
            scan(&mut Cancellable { source, cancel: &cancel }, &cancel)
        });
        scanning.await.map_err(failed)?.map_err(stream_failed)
    }
}

struct Cancellable<'a, R> {
    source: R,
    cancel: &'a CancellationToken,
}

impl<R: Read> Read for Cancellable<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.cancel.is_cancelled() {
            return Err(io::Error::other("reading was cancelled"));
        }
        self.source.read(buffer)
    }
}
