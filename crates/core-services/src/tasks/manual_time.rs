//! Lets a Rust test move an engine's clock and timers together.

use super::{Inner, Tasks};
use evidence::time::Micros;
use sources::clock::Clock;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

/// A time that stands still until a test advances it. Give it to one engine, through
/// `Engine::with_manual_time`.
///
/// Work takes none of this time, so no limit expires because the machine is busy. Tokio's paused time
/// cannot promise that, as it runs ahead whenever a task waits for a socket or for SQLite.
///
/// The timers of other crates stay real, such as a source's timeout and the expiry of shared values.
pub struct ManualTime {
    clock: Clock,
    now: watch::Sender<Instant>,
    pub tasks: Tasks,
}

impl ManualTime {
    pub fn starting_at(start: Micros) -> Self {
        let now = watch::Sender::new(Instant::now());
        let inner = Inner { manual_now: Some(now.clone()), ..Inner::default() };
        Self { clock: Clock::fixed(start), now, tasks: Tasks(Arc::new(inner)) }
    }

    /// The clock for the engine and its sources.
    pub fn clock(&self) -> Clock {
        self.clock.clone()
    }

    /// Jumps ahead. Each loop whose interval has passed runs one round, and the time limits of any
    /// running work expire if they lie within the jump.
    pub fn advance(&self, length: Duration) {
        let micros = i64::try_from(length.as_micros()).unwrap_or(i64::MAX);
        self.clock.set(Micros(self.clock.now().0.saturating_add(micros)));
        self.now.send_modify(|now| *now += length);
    }

    /// Waits until the engine has done all that it can do at the present time.
    pub async fn settle(&self) {
        self.tasks.0.activity.settle(self.tasks.now()).await;
    }
}
