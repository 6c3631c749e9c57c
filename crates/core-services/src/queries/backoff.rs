//! The pauses between the attempts of a write that must not be given up.

use crate::tasks::Tasks;
use std::time::Duration;

/// A pause that doubles each time, up to a limit.
pub(super) struct Backoff {
    /// The length of the next pause.
    pub delay: Duration,
    max_delay: Duration,
}

impl Backoff {
    pub fn new(first_delay: Duration, max_delay: Duration) -> Self {
        Self { delay: first_delay, max_delay }
    }

    pub async fn pause(&mut self, tasks: &Tasks) {
        tasks.pause(self.delay).await;
        self.delay = (self.delay * 2).min(self.max_delay);
    }
}
