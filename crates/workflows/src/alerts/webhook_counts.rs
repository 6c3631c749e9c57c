//! Counts this process's webhook notifications, for monitoring.

use super::Alerts;
use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Default)]
pub(crate) struct DeliveryCounts {
    delivered: AtomicU64,
    failed: AtomicU64,
}

impl Alerts {
    /// Counts a notification once, after its last attempt.
    pub fn count_delivery(&self, is_delivered: bool) {
        let counts = &self.memory.deliveries;
        let count = if is_delivered { &counts.delivered } else { &counts.failed };
        count.fetch_add(1, Ordering::Relaxed);
    }

    /// The number of notifications by outcome.
    pub fn list_delivery_counts(&self) -> impl Iterator<Item = (&'static str, u64)> {
        let DeliveryCounts { delivered, failed } = &self.memory.deliveries;
        [("delivered", delivered), ("failed", failed)]
            .map(|(outcome, count)| (outcome, count.load(Ordering::Relaxed)))
            .into_iter()
    }
}
