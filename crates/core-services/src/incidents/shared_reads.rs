//! Lets many subscribers share one read of the store.

use crate::incidents::incident_cache::Tail;
use ledger::access::authorization::Audience;
use ledger::id::Slug;
use ledger::model::actor::Names;
use service_types::error::ApiError;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

const MAX_AGE: Duration = Duration::from_millis(500);

pub(crate) struct Recent<T>(Mutex<Option<Reading<T>>>);

struct Reading<T> {
    /// A failure is shared too, or each subscriber would wait for its own timeout in turn.
    result: Result<Arc<T>, ApiError>,
    /// The incident's latest event when the read began.
    seq: u64,
    finished: Instant,
}

impl<T> Default for Recent<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T: PartialEq> Recent<T> {
    /// Returns a value that was read recently, perhaps before an incident's latest event.
    pub(crate) async fn get_any(
        &self,
        read: impl Future<Output = Result<T, ApiError>>,
    ) -> Result<Arc<T>, ApiError> {
        self.share(None, 0, read).await
    }

    /// Returns a value that was read recently, and after event `needed` was written. An unchanged
    /// value keeps its allocation, which makes comparing it cheap.
    pub async fn get(
        &self,
        tail: &Tail,
        needed: u64,
        read: impl Future<Output = Result<T, ApiError>>,
    ) -> Result<Arc<T>, ApiError> {
        self.share(Some(tail), needed, read).await
    }

    async fn share(
        &self,
        tail: Option<&Tail>,
        needed: u64,
        read: impl Future<Output = Result<T, ApiError>>,
    ) -> Result<Arc<T>, ApiError> {
        let requested = Instant::now();
        let mut slot = self.0.lock().await;
        if let Some(reading) = slot.as_ref()
            && reading.seq >= needed
            && reading.finished + MAX_AGE > requested
        {
            return reading.result.clone();
        }
        let seq = tail.map_or(0, Tail::last_seq).max(needed);
        let old = slot.take().and_then(|reading| reading.result.ok());
        let result =
            read.await.map(|new| old.filter(|old| **old == new).unwrap_or_else(|| Arc::new(new)));
        *slot = Some(Reading { result: result.clone(), seq, finished: Instant::now() });
        result
    }
}

/// Keeps the number of database queries independent of the number of subscribers.
#[derive(Default)]
pub(crate) struct SharedReads {
    pub(crate) access: Recent<Readers>,
    pub(crate) names: Recent<Names>,
}

#[derive(PartialEq)]
pub(crate) struct Readers {
    pub(crate) session_hashes: HashSet<Vec<u8>>,
    pub(crate) slug: Slug,
    pub(crate) audience: Audience,
}
