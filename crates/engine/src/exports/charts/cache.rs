//! Caches drawings, which are shown even if some of their evidence cannot be read.

use crate::parsing::{check_reads, has_read_all, note_incomplete, track_reads};
use api::error::ApiError;
use moka::future::Cache;
use moka::policy::EvictionPolicy;
use std::hash::Hash;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

const LIFETIME: Duration = Duration::from_secs(300);

pub(crate) struct DrawingCache<K, V> {
    values: Cache<(u64, K), V>,
    /// How often the cache has been cleared. It retires a drawing that overlapped with a redaction.
    generation: AtomicU64,
}

/// A drawing that lacks some of its evidence.
#[derive(Clone)]
struct Incomplete<V> {
    value: V,
    /// `None` if only a blob was missing.
    failure: Option<ApiError>,
}

impl<K: Eq + Hash + Send + Sync + 'static, V: Clone + Send + Sync + 'static> DrawingCache<K, V> {
    pub fn new(capacity: u64) -> Self {
        Self::with_lifetime(capacity, LIFETIME)
    }

    pub(crate) fn with_lifetime(capacity: u64, lifetime: Duration) -> Self {
        let builder = Cache::builder().time_to_live(lifetime).max_capacity(capacity);
        let values = builder.eviction_policy(EvictionPolicy::lru()).build();
        Self { values, generation: AtomicU64::new(0) }
    }

    /// A drawing that was made while evidence could not be read is returned, but not kept.
    pub(crate) async fn get_or_draw(&self, key: K, draw: impl Future<Output = V>) -> V {
        let key = (self.generation.load(Ordering::SeqCst), key);
        let draw = async {
            if let Err(failure) = check_reads() {
                return Err(Incomplete { value: draw.await, failure: Some(failure) });
            }
            let ((value, is_complete), failure) =
                track_reads(async { (draw.await, has_read_all()) }).await;
            if is_complete { Ok(value) } else { Err(Incomplete { value, failure }) }
        };
        self.values.try_get_with(key, draw).await.unwrap_or_else(|incomplete| {
            let Incomplete { value, failure } = Arc::unwrap_or_clone(incomplete);
            // Another task may have drawn it, and has then noted the failure only for itself.
            note_incomplete(failure);
            value
        })
    }

    pub fn clear(&self) {
        self.generation.fetch_add(1, Ordering::SeqCst);
        self.values.invalidate_all();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parsing::read_failed;
    use std::io;
    use store::blobs::BlobError;

    #[tokio::test]
    async fn a_failure_reaches_every_request_that_waited_for_the_drawing() {
        let cache = DrawingCache::<u8, u8>::new(1);
        let draw = || async {
            tokio::task::yield_now().await;
            let source = io::ErrorKind::PermissionDenied.into();
            read_failed(BlobError::Io { attempted: "read", path: "bodies".into(), source });
            0
        };
        let request = || track_reads(cache.get_or_draw(1, draw()));
        let ((_, first), (_, second)) = futures::future::join(request(), request()).await;
        assert!(first.is_some() && second.is_some());
    }
}
