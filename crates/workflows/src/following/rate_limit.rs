//! Spreads the readings of many incidents over time.
//!
//! After a restart, all pages need a reading at once. Together they would fill the source's queue, so
//! that people's queries are refused, and they would all fall due together ever after.

use core_services::tasks::Tasks;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{AcquireError, Mutex, OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

/// One source can then serve 375 incidents in the 15 seconds for which a reading is fresh.
const SPACING: Duration = Duration::from_millis(40);

/// The pace of each configured source.
#[derive(Default)]
pub(crate) struct ReadingRateLimits(Mutex<HashMap<String, Arc<RateLimit>>>);

struct RateLimit {
    running: Arc<Semaphore>,
    next_start: Mutex<Instant>,
}

impl ReadingRateLimits {
    /// `permits` is the source's configured limit of parallel queries.
    pub(super) async fn acquire_permit(
        &self,
        tasks: &Tasks,
        source: &str,
        permits: usize,
    ) -> Result<OwnedSemaphorePermit, AcquireError> {
        let create = || {
            let running = Arc::new(Semaphore::new(permits));
            Arc::new(RateLimit { running, next_start: Mutex::new(tasks.now()) })
        };
        let rate_limit =
            self.0.lock().await.entry(source.to_owned()).or_insert_with(create).clone();
        let permit = rate_limit.running.clone().acquire_owned().await?;
        let mut next_start = rate_limit.next_start.lock().await;
        tasks.pause(next_start.saturating_duration_since(tasks.now())).await;
        *next_start = tasks.now() + SPACING;
        Ok(permit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_readings_of_one_source_are_spaced_and_limited() {
        let tasks = Tasks::default();
        let (rate_limits, start) = (ReadingRateLimits::default(), tasks.now());
        let first = rate_limits.acquire_permit(&tasks, "metrics", 2).await.unwrap();
        let _second = rate_limits.acquire_permit(&tasks, "metrics", 2).await.unwrap();
        assert!(start.elapsed() >= SPACING);
        assert!(
            tasks
                .timeout(2 * SPACING, rate_limits.acquire_permit(&tasks, "metrics", 2))
                .await
                .is_err()
        );
        assert!(rate_limits.acquire_permit(&tasks, "other", 2).await.is_ok());
        drop(first);
        assert!(rate_limits.acquire_permit(&tasks, "metrics", 2).await.is_ok());
    }
}
