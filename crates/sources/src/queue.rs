//! A fair queue that limits the concurrent queries of one source, across all servers.
//!
//! Each server keeps its own tickets, and a background task merges them into the shared
//! [`Schedule`]. Merging is idempotent, so it is simply repeated after a database failure, during
//! which no request starts. Dropping a [`Ticket`] releases its slot, so panics and cancellation
//! cannot leak permits.

mod schedule;

use super::{Initiator, QueuedQuery};
use evidence::time::Micros;
use ledger::id::{LedgerId, StreamKey};
use schedule::{Demand, Schedule, ServerTickets};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, Weak};
use std::time::Duration;
use store::coordination::{Coordination, Retention, ServerId};
use tokio::sync::Notify;

pub(super) const MAX_WAITING: usize = 64;

/// Covers lost signals and failed merges.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Entry {
    pub ledger: LedgerId,
    pub evidence: String,
    pub stream: StreamKey,
    pub since: Micros,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EnqueueError {
    Full,
    /// The server is shutting down.
    Closed,
}

pub(super) struct QueryQueue {
    key: String,
    coordination: OnceLock<Coordination>,
    /// Never held across an await.
    state: Mutex<State>,
    /// Keeps an older schedule from replacing a newer one.
    merging: tokio::sync::Mutex<()>,
    merge_requested: Notify,
    /// Wakes those who wait for a change of `state`.
    changed: Notify,
}

struct State {
    closed: bool,
    next_number: u64,
    own: ServerTickets,
    /// As of the last merge.
    schedule: Schedule,
}

impl State {
    fn may_run(&self, ticket: u64) -> bool {
        self.schedule.may_run(&self.own, ticket)
    }

    fn count_spare(&self, initiator: Initiator) -> usize {
        let taken = self.own.tickets.len() + self.schedule.count_except(self.own.server);
        self.own.permits.saturating_sub(taken + initiator.count_reserved(self.own.permits) + 1)
    }

    /// What the next merge will produce, unless another server writes first.
    fn predict(&self) -> Schedule {
        let mut schedule = self.schedule.clone();
        schedule.merge(&self.own, &self.schedule);
        schedule
    }
}

impl QueryQueue {
    pub fn new(source: &str, permits: usize) -> Arc<Self> {
        let own = ServerTickets { server: ServerId(0), permits, tickets: Default::default() };
        let state = State { closed: false, next_number: 0, own, schedule: Schedule::default() };
        Arc::new(Self {
            key: format!("queue/{source}"),
            coordination: OnceLock::new(),
            state: Mutex::new(state),
            merging: Default::default(),
            merge_requested: Notify::new(),
            changed: Notify::new(),
        })
    }

    /// Starts the background task. Only the first call has an effect.
    pub fn start(self: &Arc<Self>, connect: impl FnOnce() -> Coordination) {
        self.coordination.get_or_init(|| {
            let coordination = connect();
            self.lock().own.server = coordination.server();
            tokio::spawn(keep_merging(Arc::downgrade(self), coordination.clone()));
            coordination
        });
    }

    /// Changes the concurrency limit. Requests that were already sent finish.
    pub(crate) fn set_permits(&self, permits: usize) {
        if std::mem::replace(&mut self.lock().own.permits, permits) != permits {
            self.merge_requested.notify_one();
        }
    }

    pub fn enter(self: &Arc<Self>, entry: Entry) -> Result<Ticket, EnqueueError> {
        let ticket = self.issue_ticket(Some(entry))?;
        self.merge_requested.notify_one();
        Ok(ticket)
    }

    /// Takes a permit only if one is free that no waiting query may take.
    pub async fn try_enter(self: &Arc<Self>) -> Option<Ticket> {
        let ticket = self.issue_ticket(None).ok()?;
        self.merge(self.coordination.get()?).await;
        let may_run = self.lock().may_run(ticket.number);
        may_run.then_some(ticket)
    }

    /// Takes up to `wanted` free permits, but never the last, so that the next query need not wait.
    /// Automatic work leaves one more, or a first look would hold up all readings and charts.
    pub(crate) async fn take_spare(self: &Arc<Self>, wanted: usize) -> Vec<Ticket> {
        let spare = self.lock().count_spare(Initiator::current()).min(wanted);
        let mut tickets: Vec<Ticket> =
            (0..spare).map_while(|_| self.issue_ticket(None).ok()).collect();
        if let Some(coordination) = self.coordination.get().filter(|_| spare > 0) {
            self.merge(coordination).await;
        }
        tickets.retain(|ticket| self.lock().may_run(ticket.number));
        tickets
    }

    /// Lists running queries, then queued ones in their expected starting order.
    pub fn list_queue(&self) -> Vec<QueuedQuery> {
        let schedule = self.lock().predict();
        let to_queued = |(Entry { ledger, evidence, stream, since }, place): (Entry, u32)| {
            QueuedQuery { ledger, evidence, stream, since, running: place == 0, place }
        };
        schedule.into_places().into_iter().map(to_queued).collect()
    }

    pub(crate) fn is_user_waiting(&self) -> bool {
        self.lock().predict().count_waiting(Initiator::User) > 0
    }

    /// The number of queued and running requests of other servers.
    pub fn count_elsewhere(&self) -> usize {
        let state = self.lock();
        state.schedule.count_except(state.own.server)
    }

    /// Rejects new requests. Existing ones continue.
    pub fn close(&self) {
        self.lock().closed = true;
    }

    /// Waits until this server has no queued or running request.
    pub async fn empty(&self) {
        self.wait_until(|state| state.own.tickets.is_empty()).await;
    }

    fn issue_ticket(self: &Arc<Self>, entry: Option<Entry>) -> Result<Ticket, EnqueueError> {
        self.start(Coordination::local);
        let mut state = self.lock();
        if state.closed {
            return Err(EnqueueError::Closed);
        }
        let initiator = Initiator::current();
        // Each initiator has its own places, so automatic work cannot fill the queue for users.
        if state.predict().count_waiting(initiator) >= MAX_WAITING {
            return Err(EnqueueError::Full);
        }
        state.next_number += 1;
        let number = state.next_number;
        state.own.tickets.insert(number, Demand { initiator, entry });
        Ok(Ticket { queue: self.clone(), number })
    }

    async fn merge(&self, coordination: &Coordination) {
        let _merging = self.merging.lock().await;
        let merge = |schedule: &mut Schedule, servers: &[ServerId]| {
            let state = self.lock();
            schedule.retain_servers(servers);
            schedule.merge(&state.own, &state.schedule);
            schedule.clone()
        };
        match coordination.update(&self.key, Retention::Durable, merge).await {
            Ok(schedule) => self.lock().schedule = schedule,
            Err(error) => tracing::debug!(key = self.key, %error, "could not update a queue"),
        }
        self.changed.notify_waiters();
    }

    async fn wait_until(&self, is_done: impl Fn(&State) -> bool) {
        loop {
            let changed = self.changed.notified();
            if is_done(&self.lock()) {
                return;
            }
            changed.await;
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // A panic cannot leave the state inconsistent.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Runs until the queue is dropped.
async fn keep_merging(queue: Weak<QueryQueue>, coordination: Coordination) {
    let mut signals = coordination.subscribe();
    while let Some(queue) = queue.upgrade() {
        queue.merge(&coordination).await;
        tokio::select! {
            () = queue.merge_requested.notified() => {}
            () = signals.wait_for_change(&queue.key, POLL_INTERVAL) => {}
        }
    }
}

/// Holds a queue position or a permit until dropped.
pub(super) struct Ticket {
    queue: Arc<QueryQueue>,
    number: u64,
}

impl Ticket {
    /// Waits for a permit.
    pub async fn wait(&self) {
        self.queue.wait_until(|state| state.may_run(self.number)).await;
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        self.queue.lock().own.tickets.remove(&self.number);
        self.queue.merge_requested.notify_one();
        self.queue.changed.notify_waiters();
    }
}
