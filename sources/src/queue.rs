//! A fair queue that limits the concurrent queries of one source.
//!
//! It is FIFO within a stream and round-robin across streams. Dropping a [`Ticket`] releases its
//! slot, so panics and cancellation cannot leak permits.

use super::QueuedQuery;
use evidence::time::Micros;
use ledger::id::{LedgerId, StreamKey};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::{oneshot, watch};

pub(super) const MAX_WAITING: usize = 64;

/// The number of streams whose last turn is tracked.
const MAX_TURNS: usize = 256;

/// Stream keys are unique only within an incident.
type StreamId = (LedgerId, StreamKey);

#[derive(Clone, Debug)]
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
    /// Never held across an await.
    state: Mutex<State>,
    /// The number of queued and running requests.
    taken: watch::Sender<usize>,
}

#[derive(Default)]
struct State {
    permits: usize,
    closed: bool,
    next_id: u64,
    running: Vec<(u64, Option<Entry>)>,
    /// In order of arrival.
    waiting: Vec<Waiter>,
    turns: Turns,
}

struct Waiter {
    id: u64,
    entry: Entry,
    start: oneshot::Sender<()>,
}

/// The turn number at which each stream was last served.
#[derive(Clone, Default)]
struct Turns {
    count: u64,
    last: HashMap<StreamId, u64>,
}

impl Turns {
    /// Returns the index of the entry whose stream was served least recently.
    fn next<'a>(&self, waiting: impl Iterator<Item = &'a Entry>) -> Option<usize> {
        // On a tie, `min_by_key` returns the earliest arrival.
        let turn = |entry: &Entry| {
            self.last.get(&(entry.ledger.clone(), entry.stream.clone())).copied().unwrap_or(0)
        };
        waiting.enumerate().min_by_key(|(_, entry)| turn(entry)).map(|(index, _)| index)
    }

    fn serve(&mut self, entry: &Entry) {
        self.count += 1;
        self.last.insert((entry.ledger.clone(), entry.stream.clone()), self.count);
        if self.last.len() > MAX_TURNS {
            let oldest_kept = self.count.saturating_sub(MAX_TURNS as u64 / 2);
            self.last.retain(|_, turn| *turn > oldest_kept);
        }
    }
}

impl QueryQueue {
    pub fn new(permits: usize) -> Arc<Self> {
        Arc::new(Self {
            state: Mutex::new(State { permits, ..State::default() }),
            taken: watch::Sender::new(0),
        })
    }

    pub fn set_permits(&self, permits: usize) {
        let mut state = self.lock();
        state.permits = permits;
        self.dispatch(&mut state);
    }

    pub fn enter(self: &Arc<Self>, entry: Entry) -> Result<Ticket, EnqueueError> {
        let mut state = self.lock();
        if state.closed {
            return Err(EnqueueError::Closed);
        }
        // The limit applies only to requests that would have to wait.
        if state.running.len() >= state.permits && state.waiting.len() >= MAX_WAITING {
            return Err(EnqueueError::Full);
        }
        let id = state.take_id();
        let (start, started) = oneshot::channel();
        state.waiting.push(Waiter { id, entry, start });
        self.dispatch(&mut state);
        Ok(Ticket { queue: self.clone(), id, started })
    }

    /// Takes a permit only if one is free and no query is waiting.
    pub fn try_enter(self: &Arc<Self>) -> Option<Ticket> {
        let mut state = self.lock();
        if state.closed || state.running.len() >= state.permits || !state.waiting.is_empty() {
            return None;
        }
        let id = state.take_id();
        state.running.push((id, None));
        self.dispatch(&mut state);
        let (_, started) = oneshot::channel();
        Some(Ticket { queue: self.clone(), id, started })
    }

    /// Lists running queries, then queued ones in their expected starting order.
    pub fn list_queue(&self) -> Vec<QueuedQuery> {
        let state = self.lock();
        let to_queued = |entry: &Entry, place: u32| QueuedQuery {
            ledger: entry.ledger.clone(),
            evidence: entry.evidence.clone(),
            stream: entry.stream.clone(),
            since: entry.since,
            running: place == 0,
            place,
        };
        let mut queries: Vec<QueuedQuery> = state
            .running
            .iter()
            .filter_map(|(_, entry)| Some(to_queued(entry.as_ref()?, 0)))
            .collect();
        let mut turns = state.turns.clone();
        let mut waiting: Vec<&Entry> = state.waiting.iter().map(|waiter| &waiter.entry).collect();
        for place in 1.. {
            let Some(next) = turns.next(waiting.iter().copied()) else { break };
            let entry = waiting.remove(next);
            turns.serve(entry);
            queries.push(to_queued(entry, place));
        }
        queries
    }

    /// Rejects new requests. Existing ones continue.
    pub fn close(&self) {
        self.lock().closed = true;
    }

    /// Waits until no request is queued or running.
    pub async fn empty(&self) {
        // Cannot fail, because `self` owns the sender.
        let _ = self.taken.subscribe().wait_for(|taken| *taken == 0).await;
    }

    /// Starts queued requests while permits are free, and publishes the new count.
    fn dispatch(&self, state: &mut State) {
        while state.running.len() < state.permits {
            let Some(next) = state.turns.next(state.waiting.iter().map(|waiter| &waiter.entry))
            else {
                break;
            };
            let waiter = state.waiting.remove(next);
            state.turns.serve(&waiter.entry);
            state.running.push((waiter.id, Some(waiter.entry)));
            // A dropped ticket releases its own slot.
            let _ = waiter.start.send(());
        }
        self.taken.send_replace(state.running.len() + state.waiting.len());
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // A panic cannot leave the state inconsistent.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn take_id(&mut self) -> u64 {
        self.next_id += 1;
        self.next_id
    }
}

/// Holds a queue position or a permit until dropped.
pub(super) struct Ticket {
    queue: Arc<QueryQueue>,
    id: u64,
    started: oneshot::Receiver<()>,
}

impl Ticket {
    /// Waits for a permit.
    pub async fn turn(&mut self) {
        // The ticket keeps the queue alive, so the sender is dropped only after sending.
        let _ = (&mut self.started).await;
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut state = self.queue.lock();
        state.waiting.retain(|waiter| waiter.id != self.id);
        state.running.retain(|(id, _)| *id != self.id);
        self.queue.dispatch(&mut state);
    }
}
