//! Spreads the readings of many incidents over time.
//!
//! After a restart, all pages need a reading at once. Together they would fill the source's queue, so
//! that people's queries are refused, and they would all fall due together ever after.

use crate::tasks::Tasks;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{AcquireError, Mutex, OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

/// One source can then serve 375 incidents in the 15 seconds for which a reading is fresh.
const SPACING: Duration = Duration::from_millis(40);

/// The pace of each configured source.
#[derive(Default)]
pub(crate) struct ReadingPaces(Mutex<HashMap<String, Arc<Pace>>>);

struct Pace {
    running: Arc<Semaphore>,
    next_start: Mutex<Instant>,
}

impl ReadingPaces {
    /// `permits` is the source's configured limit of parallel queries.
    pub(super) async fn wait_for_turn(
        &self,
        tasks: &Tasks,
        source: &str,
        permits: usize,
    ) -> Result<OwnedSemaphorePermit, AcquireError> {
        let create = || {
            let running = Arc::new(Semaphore::new(permits));
            Arc::new(Pace { running, next_start: Mutex::new(tasks.now()) })
        };
        let pace = self.0.lock().await.entry(source.to_owned()).or_insert_with(create).clone();
        let turn = pace.running.clone().acquire_owned().await?;
        let mut next_start = pace.next_start.lock().await;
        tasks.pause(next_start.saturating_duration_since(tasks.now())).await;
        *next_start = tasks.now() + SPACING;
        Ok(turn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_readings_of_one_source_are_spaced_and_limited() {
        let tasks = Tasks::default();
        let (paces, start) = (ReadingPaces::default(), tasks.now());
        let first = paces.wait_for_turn(&tasks, "metrics", 2).await.unwrap();
        let _second = paces.wait_for_turn(&tasks, "metrics", 2).await.unwrap();
        assert!(start.elapsed() >= SPACING);
        assert!(
            tasks.timeout(2 * SPACING, paces.wait_for_turn(&tasks, "metrics", 2)).await.is_err()
        );
        assert!(paces.wait_for_turn(&tasks, "other", 2).await.is_ok());
        drop(first);
        assert!(paces.wait_for_turn(&tasks, "metrics", 2).await.is_ok());
    }
}
