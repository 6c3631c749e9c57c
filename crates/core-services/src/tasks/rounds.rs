//! Paces and stops the loops.

use super::activity::{Status, Ticket};
use super::{Tasks, spawn_untracked};
use futures::future::BoxFuture;
use std::time::Duration;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;

/// The timer of one loop. The loop counts as running except while it [waits](Self::wait).
pub struct Rounds {
    tasks: Tasks,
    ticket: Ticket,
    interval: Duration,
}

impl Rounds {
    pub fn new(tasks: &Tasks, name: &'static str, interval: Duration) -> Self {
        let ticket = tasks.0.activity.enter(name, Status::Running);
        Self { tasks: tasks.clone(), ticket, interval }
    }

    /// Waits for one interval. Rounds that were missed are not made up.
    pub async fn wait(&self) {
        let until = self.tasks.now() + self.interval;
        self.ticket.set(Status::Resting { until });
        self.tasks.sleep_until(until).await;
        self.ticket.set(Status::Running);
    }
}

/// The running loops of a server.
#[must_use = "dropping the loops stops them"]
pub struct Loops {
    tracker: TaskTracker,
    cancel: DropGuard,
}

impl Loops {
    pub fn start(loops: impl IntoIterator<Item = BoxFuture<'static, ()>>) -> Self {
        let (tracker, cancel) = (TaskTracker::new(), CancellationToken::new());
        for work in loops {
            // A loop is counted through its `Rounds`.
            spawn_untracked(tracker.track_future(cancel.clone().run_until_cancelled_owned(work)));
        }
        tracker.close();
        Self { tracker, cancel: cancel.drop_guard() }
    }

    /// Interrupts the loops, and waits until they have ended. The tasks that they started go on.
    pub async fn stop(self) {
        drop(self.cancel);
        self.tracker.wait().await;
    }
}
