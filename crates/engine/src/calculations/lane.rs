//! One calculation may have the full memory limit, beside two small ones.

use super::FAILED;
use crate::failed;
use crate::parsing::{FairQueue, Reservation};
use analysis::calculation::MEMORY_LIMIT;
use api::error::ApiError;
use ledger::id::LedgerId;
use ledger::refusal::{Refusal, RefusalKind};
use std::sync::Arc;
use std::time::Duration;

const MAX_WAIT: Duration = Duration::from_secs(40);
const SMALL_MEMORY_BYTES: usize = 24 * 1024 * 1024;

// Static because they protect the memory of the whole process.
static SMALL: FairQueue = FairQueue::new(2);
static LARGE: FairQueue = FairQueue::new(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lane {
    Small,
    Large,
}

/// A turn in a lane. Blocking threads share it, because they outlive a cancelled request.
#[derive(Clone)]
pub(crate) struct Turn {
    pub(super) lane: Lane,
    _permit: Arc<Reservation>,
}

impl Lane {
    pub fn memory_bytes(self) -> usize {
        match self {
            Self::Small => SMALL_MEMORY_BYTES,
            Self::Large => MEMORY_LIMIT,
        }
    }

    pub async fn wait(self, ledger: &LedgerId) -> Result<Turn, ApiError> {
        // The process itself takes memory too, and so does a table while it is sent there.
        let (queue, mib) = match self {
            Self::Small => (&SMALL, 32),
            Self::Large => (&LARGE, 320),
        };
        let permit =
            tokio::time::timeout(MAX_WAIT, queue.reserve(ledger, mib)).await.map_err(|_| {
                let why = format!("other work kept it waiting for {} seconds", MAX_WAIT.as_secs());
                Refusal::new(RefusalKind::Conflict, FAILED, why, "Try again. Nothing was recorded.")
            })?;
        Ok(Turn { lane: self, _permit: Arc::new(permit?) })
    }
}

impl Turn {
    pub(super) async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let turn = self.clone();
        let task = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            work()
        });
        task.await.map_err(failed)
    }
}
