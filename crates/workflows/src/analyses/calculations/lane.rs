//! Two small calculations run at a time. One with the full memory limit is large work.

use super::FAILED;
use core_services::failed;
use core_services::parsing::{FairQueue, LargeShare};
use core_services::tasks::spawn_blocking;
use ledger::id::LedgerId;
use ledger::model::refusal::{Refusal, RefusalKind};
use numbers::calculation::MEMORY_LIMIT;
use service_types::error::ApiError;
use std::sync::Arc;
use std::time::Duration;

const MAX_WAIT: Duration = Duration::from_secs(40);
const SMALL_MEMORY_BYTES: usize = 24 * 1024 * 1024;
/// The process itself takes memory too, and so does a table while it is sent there.
const SMALL_SHARE_MIB: u32 = 32;

/// Static because it protects the memory of the whole process.
static SMALL: FairQueue = FairQueue::new(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lane {
    Small,
    Large,
}

/// A permit in a lane. Blocking threads share it, because they outlive a cancelled request.
#[derive(Clone)]
pub(crate) struct LanePermit {
    _permit: Arc<dyn Send + Sync>,
}

impl Lane {
    pub(crate) fn memory_bytes(self) -> usize {
        match self {
            Self::Small => SMALL_MEMORY_BYTES,
            Self::Large => MEMORY_LIMIT,
        }
    }

    /// Call it within `hold_memory`, so that large inputs are read under this permit instead of waiting
    /// for it to end.
    #[expect(clippy::disallowed_methods, reason = "the limit rations real processor time")]
    pub async fn wait(self, ledger: &LedgerId) -> Result<LanePermit, ApiError> {
        let permit = tokio::time::timeout(MAX_WAIT, self.reserve(ledger)).await.map_err(|_| {
            let why = format!("other work kept it waiting for {} seconds", MAX_WAIT.as_secs());
            Refusal::new(RefusalKind::Conflict, FAILED, why, "Try again. Nothing was recorded.")
        })?;
        Ok(LanePermit { _permit: permit? })
    }

    async fn reserve(self, ledger: &LedgerId) -> Result<Arc<dyn Send + Sync>, ApiError> {
        Ok(match self {
            Self::Small => Arc::new(SMALL.reserve(ledger, SMALL_SHARE_MIB).await?),
            Self::Large => Arc::new(LargeShare::reserve(ledger).await?),
        })
    }
}

impl LanePermit {
    pub(super) async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let permit = self.clone();
        let task = spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        task.await.map_err(failed)
    }
}
