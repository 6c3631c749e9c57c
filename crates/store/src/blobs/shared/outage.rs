//! Tells a bucket that hangs from a transfer that is merely slow, by reading a tiny object beside it.

use super::{ChunkStore, S3Config};
use crate::blobs::BlobError;
use crate::is_unavailable;
use async_trait::async_trait;
use ledger::id::BlobId;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The bucket is probed when a request has taken this long.
const SLOW_REQUEST: Duration = Duration::from_secs(1);
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a request waits for a sign of life during an outage.
const RECOVERY_WAIT: Duration = Duration::from_millis(250);

#[derive(Clone)]
pub(super) struct ProbedBucket {
    bucket: S3Config,
    /// The name of the object that ties the bucket to its database.
    marker: Arc<str>,
    /// Whether the latest probe found an outage.
    is_down: Arc<AtomicBool>,
}

impl ProbedBucket {
    pub fn new(bucket: &S3Config, marker: &str) -> Self {
        Self { bucket: bucket.clone(), marker: marker.into(), is_down: Arc::default() }
    }

    /// Returns whether the marker exists. The probe outlasts this call, so that it notices the
    /// return of a bucket that answers slowly.
    pub async fn probe(&self) -> Result<bool, BlobError> {
        let wait = if self.is_down() { RECOVERY_WAIT } else { Duration::MAX };
        match timeout(wait, tokio::spawn(self.clone().read_marker())).await {
            Ok(Ok(found)) => found,
            _ => Err(self.explain_silence()),
        }
    }

    async fn read_marker(self) -> Result<bool, BlobError> {
        let read = timeout(PROBE_TIMEOUT, self.bucket.get(&self.marker, 0)).await;
        let read = read.unwrap_or_else(|_| Err(self.explain_silence()));
        let is_down = read.as_ref().is_err_and(|error| is_unavailable(error));
        self.is_down.store(is_down, Ordering::Relaxed);
        Ok(read?.is_some())
    }

    fn is_down(&self) -> bool {
        self.is_down.load(Ordering::Relaxed)
    }

    fn explain_silence(&self) -> BlobError {
        let source = "the bucket does not answer".into();
        self.bucket.failed("reach", object_store::Error::Generic { store: "S3", source })
    }

    async fn send<T>(
        &self,
        request: impl Future<Output = Result<T, BlobError>>,
    ) -> Result<T, BlobError> {
        if self.is_down() {
            self.probe().await?;
        }
        let outage = async {
            loop {
                sleep(SLOW_REQUEST).await;
                if let Err(error) = self.probe().await {
                    return error;
                }
            }
        };
        tokio::select! {
            biased;
            result = request => result,
            error = outage => Err(error),
        }
    }
}

#[async_trait]
impl ChunkStore for ProbedBucket {
    async fn put(&self, upload: &str, index: u32, bytes: Vec<u8>) -> Result<(), BlobError> {
        self.send(self.bucket.put(upload, index, bytes)).await
    }

    async fn get(&self, upload: &str, index: u32) -> Result<Option<Vec<u8>>, BlobError> {
        self.send(self.bucket.get(upload, index)).await
    }

    async fn delete_all(&self, upload: &str) -> Result<(), BlobError> {
        self.send(self.bucket.delete_all(upload)).await
    }

    async fn check_bucket(&self) -> Option<Result<(), BlobError>> {
        let missing = || BlobError::Missing { body: BlobId(self.marker.to_string()) };
        Some(self.probe().await.and_then(|is_found| is_found.then_some(()).ok_or_else(missing)))
    }
}
