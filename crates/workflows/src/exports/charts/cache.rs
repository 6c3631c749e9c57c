//! Caches drawings, which are shown even if some of their evidence cannot be read.

use core_services::caches::{Cache, Caches, Cost};
use core_services::parsing::{check_reads, has_read_all, note_incomplete, track_reads};
use service_types::error::ApiError;
use std::hash::Hash;
use std::time::Duration;

const LIFETIME: Duration = Duration::from_secs(300);

pub(crate) struct DrawingCache<K, V> {
    values: Cache<K, V>,
}

/// A drawing that lacks some of its evidence.
#[derive(Clone)]
struct Incomplete<V> {
    value: V,
    /// `None` if only a blob was missing.
    failure: Option<ApiError>,
}

impl<K: Eq + Hash + Send + Sync + 'static, V: Clone + Send + Sync + 'static> DrawingCache<K, V> {
    pub fn new(caches: &Caches, capacity: u64) -> Self {
        Self::with_lifetime(caches, capacity, LIFETIME)
    }

    pub(crate) fn with_lifetime(caches: &Caches, capacity: u64, lifetime: Duration) -> Self {
        Self {
            values: Cache::new(caches, capacity, move |_, _| Cost::ONE.expiring_after(lifetime)),
        }
    }

    /// A drawing that was made while evidence could not be read is returned, but not kept.
    pub(crate) async fn get_or_draw(&self, key: K, draw: impl Future<Output = V> + Send) -> V {
        let draw = async {
            if let Err(failure) = check_reads() {
                return Err(Incomplete { value: draw.await, failure: Some(failure) });
            }
            let ((value, is_complete), failure) =
                track_reads(async { (draw.await, has_read_all()) }).await;
            if is_complete { Ok(value) } else { Err(Incomplete { value, failure }) }
        };
        self.values.slot(key).get_or_build(draw).await.unwrap_or_else(|incomplete| {
            let Incomplete { value, failure } = incomplete;
            // Another task may have drawn it, and has then noted the failure only for itself.
            note_incomplete(failure);
            value
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use core_services::parsing::read_failed;
    use std::io;
    use store::blobs::BlobError;

    #[tokio::test]
    async fn a_failure_reaches_every_request_that_waited_for_the_drawing() {
        let cache = DrawingCache::<u8, u8>::new(&Caches::default(), 1);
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
