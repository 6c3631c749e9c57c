//! Keeps a failure of the evidence store from passing for a result.
//!
//! Much code treats evidence that it cannot use as absent, and so may an analysis from another
//! crate. Every failed read is therefore also noted for the running task, where the code that
//! caches or returns the result finds it.
//!
//! A blob that is missing or damaged only leaves a gap: the rest is still read and shown. But the
//! result is not cached, because the blob may be restored.

use crate::failed;
use service_types::error::ApiError;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use store::blobs::BlobError;

tokio::task_local! {
    static READS: Arc<Reads>;
}

#[derive(Default)]
struct Reads {
    failure: OnceLock<ApiError>,
    has_gap: AtomicBool,
}

/// Runs `work`, and also returns the first failure of the store that it met. After that failure it
/// reads nothing more, so that it waits for a store that hangs only once.
pub async fn track_reads<T>(work: impl Future<Output = T>) -> (T, Option<ApiError>) {
    let reads = Arc::new(Reads::default());
    let value = READS.scope(Arc::clone(&reads), Box::pin(work)).await;
    if reads.has_gap.load(Ordering::Relaxed) {
        note_gap();
    }
    (value, reads.failure.get().cloned().map(note_failure))
}

/// Runs `work`, and fails if the store did, whatever `work` made of that.
pub async fn require_reads<T>(
    work: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, ApiError> {
    let (result, failure) = track_reads(work).await;
    failure.map_or(result, Err)
}

/// Fails if the tracked work has already met a failure.
pub fn check_reads() -> Result<(), ApiError> {
    READS.try_with(|reads| reads.failure.get().cloned()).ok().flatten().map_or(Ok(()), Err)
}

/// Whether the tracked work has met neither a failure nor a gap, so that its result may be cached.
pub fn has_read_all() -> bool {
    let has_gap = READS.try_with(|reads| reads.has_gap.load(Ordering::Relaxed));
    check_reads().is_ok() && !has_gap.unwrap_or(false)
}

/// Notes that the running task uses a result that lacks evidence, perhaps because of a `failure`.
pub fn note_incomplete(failure: Option<ApiError>) {
    note_gap();
    if let Some(failure) = failure {
        note_failure(failure);
    }
}

pub(super) fn note_gap() {
    // Untracked work needs no note.
    let _ = READS.try_with(|reads| reads.has_gap.store(true, Ordering::Relaxed));
}

pub(super) fn note_failure(error: ApiError) -> ApiError {
    // Untracked work needs no note, and only the first one counts.
    let _ = READS.try_with(|reads| reads.failure.set(error.clone()).is_ok());
    error
}

/// A blob that is missing or damaged is a gap, and no failure of the store.
pub fn read_failed(error: BlobError) -> ApiError {
    if matches!(error, BlobError::Io { .. }) {
        return note_failure(failed(error));
    }
    note_gap();
    failed(error)
}

pub(super) fn stream_failed(error: io::Error) -> ApiError {
    error.downcast().map(read_failed).unwrap_or_else(|error| {
        note_gap();
        failed(error)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn ignore(error: BlobError) -> Result<(), ApiError> {
        stream_failed(io::Error::other(error));
        Ok(())
    }

    #[tokio::test]
    async fn an_ignored_failure_fails_all_the_work_around_it() {
        let source = io::ErrorKind::PermissionDenied.into();
        let error = BlobError::Io { attempted: "read", path: "bodies".into(), source };
        let outer = async { require_reads(ignore(error)).await.or(Ok(())) };
        assert!(require_reads(outer).await.is_err());
    }

    #[tokio::test]
    async fn a_missing_blob_is_no_failure_of_the_store() {
        assert_eq!(require_reads(ignore(BlobError::Missing { body: "a".into() })).await, Ok(()));
    }

    #[tokio::test]
    async fn a_missing_blob_is_a_gap_in_all_the_work_around_it() {
        let outer = async {
            let before = has_read_all();
            require_reads(ignore(BlobError::Missing { body: "a".into() })).await.unwrap();
            [before, has_read_all()]
        };
        assert_eq!(track_reads(outer).await.0, [true, false]);
    }
}
