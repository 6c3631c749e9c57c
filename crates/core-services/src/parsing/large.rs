//! Runs one piece of large work at a time, and keeps its memory reserved until it ends.
//!
//! What is parsed from a large blob outlives the parsing: an analysis goes on to compare it, or to
//! load another. So the share that the first large blob needs is kept for the running task, and its
//! later steps use that share instead of waiting for a second one.
//!
//! Other work may be waiting for the share while it holds a permit of its own. Work that has the share
//! must therefore not wait for a number check, a calculation, a query, or another task's parsing.

use super::FairQueue;
use crate::failed;
use evidence::formats::limits::SizeLimits;
use ledger::id::LedgerId;
use service_types::error::ApiError;
use sources::memory::{self, Permits};
use std::sync::{Arc, OnceLock, Weak};
use tokio::sync::{Mutex, SemaphorePermit};

/// Static because it protects the memory of the whole process.
static QUEUE: FairQueue = FairQueue::new(1);

tokio::task_local! {
    static HOLDER: Holder;
}

struct Share {
    _memory: Permits,
    _permit: SemaphorePermit<'static>,
}

/// The memory for large work. Blocking threads keep a clone, because they outlive a cancelled
/// request.
#[derive(Clone)]
pub struct LargeShare(Arc<Share>);

/// One call of [`hold_memory`].
struct Holder {
    /// Shared with the calls around it and within it, and locked while one of them waits.
    current: Arc<Mutex<Weak<Share>>>,
    kept: OnceLock<LargeShare>,
}

/// Runs `work`. Once that reads a large blob, the memory for it stays reserved until `work` ends.
///
/// Wrap work that goes on to use much of what it has parsed, and not what waits for other work.
pub fn hold_memory<F: Future>(work: F) -> impl Future<Output = F::Output> {
    let work = Box::pin(work);
    async move {
        let current = find_current().unwrap_or_default();
        HOLDER.scope(Holder { current, kept: OnceLock::new() }, work).await
    }
}

fn find_current() -> Option<Arc<Mutex<Weak<Share>>>> {
    HOLDER.try_with(|holder| Arc::clone(&holder.current)).ok()
}

impl LargeShare {
    /// Waits for the share, unless the running task has it already.
    pub async fn reserve(ledger: &LedgerId) -> Result<Self, ApiError> {
        Self::reserve_within(ledger, SizeLimits::CURRENT).await
    }

    /// Like [`Self::reserve`], but a blob within the earlier, higher `limits` waits for a larger
    /// share. A share that the task has already cannot grow, because that could deadlock.
    pub(crate) async fn reserve_within(
        ledger: &LedgerId,
        limits: SizeLimits,
    ) -> Result<Self, ApiError> {
        let Some(current) = find_current() else { return Self::wait(ledger, limits).await };
        let mut current = current.lock().await;
        let share = match current.upgrade() {
            Some(share) => Self(share),
            None => Self::wait(ledger, limits).await?,
        };
        *current = Arc::downgrade(&share.0);
        Ok(HOLDER.with(|holder| holder.kept.get_or_init(|| share).clone()))
    }

    /// The share, if the running task has it.
    pub fn find() -> Option<Self> {
        let current = find_current()?;
        let share = current.try_lock().ok()?.upgrade();
        share.map(Self)
    }

    async fn wait(ledger: &LedgerId, limits: SizeLimits) -> Result<Self, ApiError> {
        let permit = QUEUE.wait(ledger).await?;
        let memory = if limits == SizeLimits::CURRENT {
            memory::reserve_large().await
        } else {
            memory::reserve_all_heavy().await
        };
        Ok(Self(Arc::new(Share { _memory: memory.map_err(failed)?, _permit: permit })))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parsing::compute;
    use futures::FutureExt;
    use tokio::sync::oneshot;

    fn ledger() -> LedgerId {
        "a".into()
    }

    fn is_taken() -> bool {
        QUEUE.try_enter().is_none()
    }

    #[tokio::test]
    async fn the_share_is_kept_until_the_work_ends() {
        let work = async {
            drop(LargeShare::reserve(&ledger()).await.unwrap());
            assert!(is_taken());
        };
        hold_memory(work).await;
        assert!(LargeShare::find().is_none());
        drop(LargeShare::reserve(&ledger()).await.unwrap());
    }

    #[tokio::test]
    async fn the_steps_of_one_task_never_wait_for_each_other() {
        let reserve = || async { LargeShare::reserve(&ledger()).await.unwrap() };
        let work = async {
            let (outer, inner) = tokio::join!(reserve(), hold_memory(reserve()));
            assert!(Arc::ptr_eq(&outer.0, &inner.0));
        };
        hold_memory(work).await;
    }

    #[tokio::test]
    async fn a_cancelled_computation_keeps_the_share_until_its_thread_ends() {
        let ((started, has_started), (finish, may_finish)) =
            (oneshot::channel(), oneshot::channel::<()>());
        let work = hold_memory(async {
            LargeShare::reserve(&ledger()).await?;
            let block = move || started.send(()).map(|()| may_finish.blocking_recv());
            compute(&ledger(), block).await
        });
        tokio::select! {
            result = work => panic!("{result:?}"),
            _ = has_started => {}
        }
        assert!(LargeShare::reserve(&ledger()).now_or_never().is_none());
        drop(finish);
        drop(LargeShare::reserve(&ledger()).await.unwrap());
    }
}
