//! A queue in which incidents take turns, so that one incident cannot fill it.

use crate::failed;
use ledger::id::LedgerId;
use service_types::error::ApiError;
use sources::memory::{self, Permits};
use std::sync::{Arc, Weak};
use tokio::sync::{Mutex, Semaphore, SemaphorePermit};

pub struct FairQueue {
    permits: Semaphore,
    /// Only the task that holds its incident's lock waits for a permit.
    locks: Mutex<Vec<(LedgerId, Weak<Mutex<()>>)>>,
}

impl FairQueue {
    pub const fn new(permits: usize) -> Self {
        Self { permits: Semaphore::const_new(permits), locks: Mutex::const_new(Vec::new()) }
    }

    pub async fn wait(&self, ledger: &LedgerId) -> Result<SemaphorePermit<'_>, ApiError> {
        let lock = self.find_lock(ledger).await;
        let _first_in_incident = lock.lock().await;
        self.permits.acquire().await.map_err(failed)
    }

    /// Waits for a permit, and then for `mib` of the memory that all heavy work shares.
    pub async fn reserve(&'static self, ledger: &LedgerId, mib: u32) -> Result<Permits, ApiError> {
        Ok([self.wait(ledger).await?, memory::reserve(mib).await.map_err(failed)?])
    }

    /// `None` unless a permit is free and nobody waits for it.
    pub(super) fn try_enter(&self) -> Option<SemaphorePermit<'_>> {
        self.permits.try_acquire().ok()
    }

    async fn find_lock(&self, ledger: &LedgerId) -> Arc<Mutex<()>> {
        let mut locks = self.locks.lock().await;
        locks.retain(|(_, lock)| lock.strong_count() > 0);
        let known = locks.iter().find(|(owner, _)| owner == ledger);
        known.and_then(|(_, lock)| lock.upgrade()).unwrap_or_else(|| {
            let lock = Arc::new(Mutex::new(()));
            locks.push((ledger.clone(), Arc::downgrade(&lock)));
            lock
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn another_incident_waits_for_one_task_of_a_busy_incident() {
        let (queue, busy, other) = (FairQueue::new(1), "busy".into(), "other".into());
        let running = queue.wait(&busy).await.unwrap();
        let mut waiting = [&busy, &busy, &other].map(|ledger| Box::pin(queue.wait(ledger)));
        assert!(waiting.iter_mut().all(|task| task.now_or_never().is_none()));
        drop(running);
        let [first, mut second, last] = waiting;
        drop(first.await);
        assert!((&mut second).now_or_never().is_none());
        assert!(last.now_or_never().is_some());
        assert!(second.now_or_never().is_some());
    }
}
