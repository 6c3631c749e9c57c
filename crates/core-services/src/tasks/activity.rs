//! Keeps count of the work that is running or due.

use std::collections::{BTreeMap, HashMap};
use tokio::sync::watch;
use tokio::time::Instant;

/// How much background work of one name a server has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TaskCount {
    pub running: usize,
    /// Work that is called for and has not started.
    pub due: usize,
}

#[derive(Clone, Copy)]
pub(super) enum Status {
    Running,
    /// A loop is between two rounds.
    Resting {
        until: Instant,
    },
    /// A loop will start the work in one of its next rounds.
    Announced,
}

/// One lock covers all work, so a reader cannot miss work that passes from one task to another.
#[derive(Clone, Default)]
pub(super) struct Activity(watch::Sender<Entries>);

#[derive(Default)]
struct Entries {
    last_id: u64,
    /// A name stays after its last task, so that its metric falls to zero instead of vanishing.
    by_name: BTreeMap<&'static str, HashMap<u64, Status>>,
}

/// Keeps a piece of work counted until it is dropped, which a panic or an abort also does.
pub struct Ticket {
    activity: Activity,
    name: &'static str,
    id: u64,
}

impl Activity {
    pub fn enter(&self, name: &'static str, status: Status) -> Ticket {
        let mut id = 0;
        self.0.send_modify(|entries| {
            entries.last_id += 1;
            id = entries.last_id;
            entries.by_name.entry(name).or_default().insert(id, status);
        });
        Ticket { activity: self.clone(), name, id }
    }

    pub fn count(&self, now: Instant) -> BTreeMap<&'static str, TaskCount> {
        let mut counts = BTreeMap::<_, TaskCount>::new();
        for (name, statuses) in &self.0.borrow().by_name {
            let count = counts.entry(*name).or_default();
            for status in statuses.values() {
                match *status {
                    Status::Running => count.running += 1,
                    Status::Resting { until } if now < until => {}
                    Status::Resting { .. } | Status::Announced => count.due += 1,
                }
            }
        }
        counts
    }

    /// Waits until all remaining work needs a later time than `now`.
    pub async fn settle(&self, now: Instant) {
        let needs_time = |status: &Status| match *status {
            Status::Running => false,
            Status::Resting { until } => now < until,
            Status::Announced => true,
        };
        let is_settled =
            |entries: &Entries| entries.by_name.values().flat_map(HashMap::values).all(needs_time);
        // The wait cannot fail, because `self` holds the sender.
        drop(self.0.subscribe().wait_for(is_settled).await);
    }
}

impl Ticket {
    pub(super) fn set(&self, status: Status) {
        self.activity.0.send_modify(|entries| {
            entries.by_name.entry(self.name).or_default().insert(self.id, status);
        });
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        self.activity.0.send_modify(|entries| {
            entries.by_name.entry(self.name).or_default().remove(&self.id);
        });
    }
}
