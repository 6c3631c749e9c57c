//! The memory that heavy work shares: reading large responses and files, git commands, calculations,
//! searches in files and number checks.
//!
//! Each kind also limits how many run at once, so that it cannot crowd out the others. Those limits
//! alone would add up to more than a server with 1 GiB has.

use tokio::sync::{AcquireError, Semaphore, SemaphorePermit};

/// Work up to this size has a pool of its own, so that it never waits behind larger work.
pub const MAX_LIGHT_MIB: u32 = 96;
const LIGHT_POOL_MIB: u32 = 224;
/// Fits large work beside the slowest search in a file, which may take minutes.
const HEAVY_POOL_MIB: u32 = 576;
/// A larger response or file is large work. Parsed JSON takes up to 20 times its size, so four
/// smaller ones need no reservation.
pub const MAX_ORDINARY_BODY_BYTES: u64 = 4 * 1024 * 1024;
/// Fits the largest calculation, and the parsing and analysis of any one response or file.
const LARGE_WORK_MIB: u32 = 448;

static LIGHT_POOL: Semaphore = Semaphore::const_new(LIGHT_POOL_MIB as usize);
static HEAVY_POOL: Semaphore = Semaphore::const_new(HEAVY_POOL_MIB as usize);
/// Large work waits here for other large work, so that it blocks no smaller request in the pool.
static LARGE_WORK: Semaphore = Semaphore::const_new(1);

/// A permit, and a share of the memory.
pub type Permits = [SemaphorePermit<'static>; 2];

/// Waits until `mib` are free. Work that holds a reservation must not wait for another, except
/// that light work may wait for [`reserve_large`].
///
/// # Errors
/// Never in practice, because the pools are not closed.
pub async fn reserve(mib: u32) -> Result<SemaphorePermit<'static>, AcquireError> {
    let pool = if mib <= MAX_LIGHT_MIB { &LIGHT_POOL } else { &HEAVY_POOL };
    pool.acquire_many(mib.min(HEAVY_POOL_MIB)).await
}

/// Waits until no other large work runs, and its memory is free.
///
/// # Errors
/// Never in practice, because the pools are not closed.
pub async fn reserve_large() -> Result<Permits, AcquireError> {
    Ok([LARGE_WORK.acquire().await?, reserve(LARGE_WORK_MIB).await?])
}

/// Like [`reserve_large`], but also waits for all other heavy work. This is for stored evidence
/// that exceeds the present limits.
///
/// # Errors
/// Never in practice, because the pools are not closed.
pub async fn reserve_all_heavy() -> Result<Permits, AcquireError> {
    Ok([LARGE_WORK.acquire().await?, reserve(HEAVY_POOL_MIB).await?])
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn heavy_work_waits_for_memory_and_light_work_passes_it() {
        let running = reserve(300).await.unwrap();
        let mut waiting = Box::pin(reserve(300));
        assert!((&mut waiting).now_or_never().is_none());
        drop(reserve(MAX_LIGHT_MIB).await.unwrap());
        drop(running);
        drop(waiting.await.unwrap());
    }
}
