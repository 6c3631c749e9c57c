//! Runs searches in files, whose cost depends on what a user types.
//!
//! Two run at a time, in lanes of their own. One lane takes a search of any length. While it is
//! busy, a search gets a short time slice in the other, and starts again in the first if that is not
//! enough. So slow searches, however many, delay a quick one only by a short time slice per incident.

use super::FairQueue;
use super::stream::OpenBlob;
use crate::failed;
use crate::requests::refusal::refuse;
use ledger::id::LedgerId;
use ledger::model::event::BlobRef;
use service_types::error::ApiError;
use sources::memory::{self, MAX_LIGHT_MIB};
use std::io::{self, Read};
use std::sync::Arc;
use std::time::Duration;
use store::blobs::BlobStore;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// A larger file has the time limit once for each such part.
const PART_BYTES: u64 = 256 * 1024 * 1024;
/// A gzip file is assumed to hold this many times its size.
const GZIP_RATIO: u64 = 20;
/// Only the first 1 GiB of it is read.
const MAX_GZIP_PARTS: u64 = 4;
/// What a search keeps is limited, so its memory stops growing with the file.
const MAX_MEMORY_MIB: u32 = 128;

/// Static because it protects the memory of the whole process.
pub(crate) static SEARCHES: Searches =
    Searches::new(Duration::from_secs(2), Duration::from_secs(30));

pub(crate) struct Searches {
    short_lane: FairQueue,
    short_time_slice: Duration,
    long_lane: FairQueue,
    time_limit: Duration,
}

impl Searches {
    const fn new(short_time_slice: Duration, time_limit: Duration) -> Self {
        Self {
            short_lane: FairQueue::new(1),
            short_time_slice,
            long_lane: FairQueue::new(1),
            time_limit,
        }
    }

    /// Streams a blob to `search`, which may run twice. If it does much work between two reads, it
    /// must watch the token.
    #[expect(clippy::disallowed_methods, reason = "the limits ration real processor time")]
    pub async fn run<T: Send + 'static>(
        &'static self,
        blobs: &dyn BlobStore,
        ledger: &LedgerId,
        raw: &BlobRef,
        search: impl Fn(&mut dyn Read, &CancellationToken) -> io::Result<T> + Send + Sync + 'static,
    ) -> Result<T, ApiError> {
        let search = Arc::new(search);
        let reserve = |is_gzip: bool, max_mib: u32| {
            memory::reserve(estimate_memory_mib(raw.size_bytes, is_gzip).min(max_mib))
        };
        let permit = match self.long_lane.try_enter() {
            Some(permit) => permit,
            None => {
                let permit = self.short_lane.wait(ledger).await?;
                let (blob, search) =
                    (OpenBlob::open(blobs, ledger, &raw.body).await?, Arc::clone(&search));
                let permit = [permit, reserve(blob.is_gzip, MAX_LIGHT_MIB).await.map_err(failed)?];
                let attempt = blob.scan(permit, move |source, cancel| search(source, cancel));
                if let Ok(result) = timeout(self.short_time_slice, attempt).await {
                    return result;
                }
                self.long_lane.wait(ledger).await?
            }
        };
        let blob = OpenBlob::open(blobs, ledger, &raw.body).await?;
        let permit = [permit, reserve(blob.is_gzip, MAX_MEMORY_MIB).await.map_err(failed)?];
        let limit = self.time_limit.saturating_mul(count_parts(raw.size_bytes, blob.is_gzip));
        let attempt = blob.scan(permit, move |source, cancel| search(source, cancel));
        timeout(limit, attempt).await.map_err(|_| {
            refuse(
                "could not search the file",
                format!("the search took more than {} seconds", limit.as_secs()),
                "Use fewer terms, name their fields, or choose a shorter window.",
            )
        })?
    }
}

fn estimate_memory_mib(size_bytes: u64, is_gzip: bool) -> u32 {
    let text_mib = size_bytes.saturating_mul(if is_gzip { GZIP_RATIO } else { 1 }) >> 20;
    u32::try_from(16 + 3 * text_mib).unwrap_or(u32::MAX)
}

fn count_parts(size_bytes: u64, is_gzip: bool) -> u32 {
    let parts = if is_gzip {
        size_bytes.saturating_mul(GZIP_RATIO).div_ceil(PART_BYTES).min(MAX_GZIP_PARTS)
    } else {
        size_bytes.div_ceil(PART_BYTES)
    };
    u32::try_from(parts.max(1)).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use store::blobs::FileBlobStore;
    use tempfile::TempDir;
    use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};

    const NEVER: Duration = Duration::from_secs(3_600);

    struct Fixture {
        blobs: FileBlobStore,
        ledger: LedgerId,
        raw: BlobRef,
        _folder: TempDir,
    }

    impl Fixture {
        async fn new() -> Self {
            let (folder, ledger) = (tempfile::tempdir().unwrap(), "a".into());
            let blobs = FileBlobStore::new(folder.path().to_owned());
            let mut writer = blobs.begin(&ledger, "").await.unwrap();
            writer.write(b"text").await.unwrap();
            let raw = writer.finish(false).await.unwrap().0;
            Self { blobs, ledger, raw, _folder: folder }
        }

        async fn search_forever(
            &self,
            searches: &'static Searches,
            started: UnboundedSender<()>,
        ) -> Result<(), ApiError> {
            let search = move |source: &mut dyn Read, _: &CancellationToken| {
                let _ = started.send(());
                loop {
                    io::copy(source, &mut io::sink())?;
                }
            };
            searches.run(&self.blobs, &self.ledger, &self.raw, search).await
        }
    }

    #[tokio::test]
    async fn a_search_is_stopped_at_the_time_limit() {
        static IMPATIENT: Searches = Searches::new(Duration::ZERO, Duration::ZERO);
        let fixture = Fixture::new().await;
        let error = fixture.search_forever(&IMPATIENT, unbounded_channel().0).await.unwrap_err();
        assert!(error.to_string().contains("took more than"), "{error}");
        drop(IMPATIENT.long_lane.wait(&fixture.ledger).await.unwrap());
    }

    #[tokio::test]
    async fn a_search_ends_when_its_caller_leaves() {
        static PATIENT: Searches = Searches::new(NEVER, NEVER);
        let (fixture, (sender, mut started)) = (Fixture::new().await, unbounded_channel());
        tokio::select! {
            result = fixture.search_forever(&PATIENT, sender) => panic!("{result:?}"),
            _ = started.recv() => {}
        }
        drop(PATIENT.long_lane.wait(&fixture.ledger).await.unwrap());
    }

    #[tokio::test]
    async fn a_quick_search_passes_the_slow_ones() {
        static LANES: Searches = Searches::new(Duration::from_millis(20), NEVER);
        let (fixture, (sender, mut started)) = (Fixture::new().await, unbounded_channel());
        let slow = [(); 3].map(|()| fixture.search_forever(&LANES, sender.clone()));
        let quick = async {
            for _ in 0..3 {
                started.recv().await;
            }
            // The lane is what matters: on a busy machine, any search can outlast so short a time slice.
            drop(LANES.short_lane.wait(&fixture.ledger).await.unwrap());
        };
        tokio::select! {
            results = futures::future::join_all(slow) => panic!("{results:?}"),
            () = quick => {}
        }
    }
}
