//! The home of background work: named tasks, their timers and their shutdown.
//!
//! Clippy forbids tokio's own `spawn`, `sleep` and `timeout` in the rest of this crate, so that
//! `/metrics` sees each task and a test controls each timer. The crate `engine` lists the work that repeats.
//!
//! | To | Call |
//! |---|---|
//! | Start work that outlives its request | [`Tasks::spawn`] |
//! | Compute on another thread | [`spawn_blocking`] |
//! | Wait for a loop's next round | [`Rounds::wait`] |
//! | Limit a wait | [`Tasks::timeout`] or [`Tasks::deadline`] |
//! | Wait before a task's next attempt | [`Tasks::pause`] |

#![expect(clippy::disallowed_methods, reason = "this module wraps tokio's tasks and timers")]

mod activity;
mod handle;
pub mod manual_time;
pub mod rounds;
#[cfg(test)]
mod tests;

pub use activity::Ticket;

pub use handle::spawn_blocking;

pub use rounds::Rounds;

pub use activity::TaskCount;
pub(crate) use handle::{Task, spawn_untracked};
pub use manual_time::ManualTime;
pub use rounds::Loops;

use activity::{Activity, Status};
use futures::FutureExt;
use handle::{Work, erase};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tokio_util::task::task_tracker::TaskTrackerToken;

/// The background work of one server. Cheap to clone.
#[derive(Clone, Default)]
pub struct Tasks(Arc<Inner>);

#[derive(Default)]
struct Inner {
    activity: Activity,
    /// The tasks that a shutdown waits for.
    drained: TaskTracker,
    stopping: CancellationToken,
    /// The present of a [`ManualTime`]. `None` in a real server.
    manual_now: Option<watch::Sender<Instant>>,
}

/// The limit of [`Tasks::timeout`] passed before the work ended.
#[derive(Debug)]
pub struct TimedOut;

impl Tasks {
    /// Starts a task, which goes on if its handle is dropped. A shutdown does not wait for it, so what
    /// it leaves undone must follow from the ledger. `name` becomes a label in `/metrics`.
    pub fn spawn<T: Send + 'static>(
        &self,
        name: &'static str,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Task<T> {
        Task::start(self.track(name, None, erase(work)))
    }

    /// Starts a task that [`drain`](Self::drain) waits for.
    pub fn spawn_drained<T: Send + 'static>(
        &self,
        name: &'static str,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Task<T> {
        Task::start(self.track(name, Some(self.0.drained.token()), erase(work)))
    }

    fn track(&self, name: &'static str, drained: Option<TaskTrackerToken>, work: Work) -> Work {
        // The task counts before its first poll, so the server never looks idle in between.
        let ticket = self.0.activity.enter(name, Status::Running);
        Box::pin(async move {
            let _guards = (ticket, drained);
            work.await
        })
    }

    /// Counts work as due for as long as the ticket is held. A loop must be about to start that work.
    pub fn announce(&self, name: &'static str) -> Ticket {
        self.0.activity.enter(name, Status::Announced)
    }

    pub fn count(&self) -> BTreeMap<&'static str, TaskCount> {
        self.0.activity.count(self.now())
    }

    /// The time for schedules. Unlike the time of day, it never goes back.
    pub fn now(&self) -> Instant {
        self.0.manual_now.as_ref().map_or_else(Instant::now, |now| *now.borrow())
    }

    /// Completes once `limit` has passed. Race it against the work that it limits.
    pub fn deadline(&self, limit: Duration) -> impl Future<Output = ()> + Send + Unpin {
        match self.now().checked_add(limit) {
            Some(end) => self.sleep_until(end).boxed(),
            None => std::future::pending().boxed(),
        }
    }

    pub fn timeout<T>(
        &self,
        limit: Duration,
        work: impl Future<Output = T>,
    ) -> impl Future<Output = Result<T, TimedOut>> {
        // Without the box, the returned future would hold room for `work` twice.
        let (work, deadline) = (Box::pin(work), self.deadline(limit));
        async move {
            tokio::select! {
                biased;
                output = work => Ok(output),
                () = deadline => Err(TimedOut),
            }
        }
    }

    /// Gives other work time to proceed, while the caller still counts as running. Under a
    /// [`ManualTime`] the pause only yields, because a test moves time after the running work has ended.
    pub async fn pause(&self, length: Duration) {
        match self.0.manual_now {
            Some(_) => tokio::task::yield_now().await,
            None if length.is_zero() => {}
            None => tokio::time::sleep(length).await,
        }
    }

    async fn sleep_until(&self, end: Instant) {
        match &self.0.manual_now {
            // The wait cannot fail, because `self` holds the sender.
            Some(now) => drop(now.subscribe().wait_for(|now| *now >= end).await),
            None => tokio::time::sleep_until(end).await,
        }
    }

    /// Cancelled once the server takes no more requests. Long tasks then leave their work to another
    /// server or to the next start.
    pub fn stopping(&self) -> &CancellationToken {
        &self.0.stopping
    }

    /// Waits for the tasks of [`spawn_drained`](Self::spawn_drained).
    pub async fn drain(&self, limit: Duration) -> Result<(), TimedOut> {
        self.0.drained.close();
        self.timeout(limit, self.0.drained.wait()).await
    }
}
