//! Caches incident states and buffers recent events for live subscribers.
//!
//! The store is the source of truth. Every access first applies new events from it, so writes by
//! other processes are seen.

use super::{Engine, failed};
use api::error::ApiError;
use evidence::time::Micros;
use ledger::apply::{Entry, apply};
use ledger::id::{ActorId, LedgerId};
use ledger::ratings::{Ratings, without_rating};
use ledger::record::{Record, decode};
use ledger::state::State;
use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::{Mutex as AsyncMutex, watch};

/// Limit on the total event size of cached incidents. The least recently used are evicted first.
const CACHE_BYTES: usize = 32 * 1024 * 1024;
/// Events buffered per incident. Subscribers that are further behind read from the store.
const TAIL_LENGTH: usize = 1024;
/// Events per read from the store.
const PAGE_SIZE: u32 = 2000;

#[derive(Default)]
pub(super) struct IncidentCache {
    /// Never held across an await.
    incidents: Mutex<HashMap<LedgerId, CacheEntry>>,
}

struct CacheEntry {
    incident: Arc<CachedIncident>,
    last_used: u64,
}

/// An incident's current state and recent events.
pub struct CachedIncident {
    pub ledger: LedgerId,
    /// Held while a command is decided and appended, so this process has one writer per incident.
    folded: AsyncMutex<FoldedState>,
    /// Held during a timeline import, so that concurrent imports create no duplicates.
    pub(super) import_lock: AsyncMutex<()>,
    tail: Tail,
    /// The total size of the applied events, used as the cache weight.
    bytes: std::sync::atomic::AtomicUsize,
}

/// The result of applying all events so far.
#[derive(Clone, Default)]
pub(super) struct FoldedState {
    pub state: Arc<State>,
    /// Kept outside the state, because each user may see only some ratings.
    pub ratings: Arc<Ratings>,
    /// The time of each author's last event.
    pub last_writes: HashMap<ActorId, Micros>,
    /// The hash of the last record.
    pub hash: [u8; 32],
}

/// A ledger's most recent events as JSON, with ratings withheld.
pub struct Tail {
    lines: Mutex<VecDeque<(u64, Arc<str>)>>,
    last: watch::Sender<u64>,
}

impl Tail {
    fn new() -> Self {
        Self { lines: Mutex::default(), last: watch::Sender::new(0) }
    }

    /// Subscribes to the latest sequence number.
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.last.subscribe()
    }

    /// The number of live subscribers.
    pub fn readers(&self) -> usize {
        self.last.receiver_count()
    }

    /// The events after `seq` as JSON texts; `None` if the tail does not reach back that far.
    pub fn after(&self, seq: u64) -> Option<Vec<(u64, Arc<str>)>> {
        let lines = self.lines.lock().unwrap_or_else(PoisonError::into_inner);
        match lines.front() {
            Some((first, _)) if *first <= seq + 1 => {
                Some(lines.iter().filter(|(at, _)| *at > seq).cloned().collect())
            }
            _ if *self.last.borrow() <= seq => Some(Vec::new()),
            _ => None,
        }
    }

    fn push(&self, entry: Entry) {
        let seq = entry.seq;
        let Ok(text) = serde_json::to_string(&without_rating(entry)) else { return };
        let mut lines = self.lines.lock().unwrap_or_else(PoisonError::into_inner);
        lines.push_back((seq, text.into()));
        if lines.len() > TAIL_LENGTH {
            lines.pop_front();
        }
    }
}

impl CachedIncident {
    pub fn tail(&self) -> &Tail {
        &self.tail
    }

    /// Clears the cached state and buffered events after a redaction.
    pub(super) fn invalidate(&self, folded: &mut FoldedState) {
        *folded = FoldedState::default();
        self.tail.lines.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.bytes.store(0, std::sync::atomic::Ordering::Relaxed);
    }

    pub(super) async fn lock(&self) -> tokio::sync::MutexGuard<'_, FoldedState> {
        self.folded.lock().await
    }

    /// Applies and buffers the next records, then notifies subscribers.
    pub(super) fn advance(&self, folded: &mut FoldedState, records: &[Record]) {
        let Some(last) = records.last() else { return };
        let state = Arc::make_mut(&mut folded.state);
        let ratings = Arc::make_mut(&mut folded.ratings);
        let mut bytes = 0;
        for record in records {
            let entry = decode(record);
            bytes += record.body.as_ref().map_or(0, Vec::len) + 256;
            apply(state, &entry);
            ratings.add(&entry);
            folded.last_writes.insert(record.actor.clone(), record.at);
            self.tail.push(entry);
        }
        folded.hash = last.hash;
        self.bytes.fetch_add(bytes, std::sync::atomic::Ordering::Relaxed);
        self.tail.last.send_replace(last.seq);
    }
}

impl Engine {
    /// Returns the cached incident, brought up to date with the store.
    pub async fn load_incident(&self, ledger: &LedgerId) -> Result<Arc<CachedIncident>, ApiError> {
        let (incident, fresh) = self.get_or_insert_incident(ledger);
        let mut folded = incident.lock().await;
        self.catch_up(&incident, &mut folded).await?;
        let state = folded.state.clone();
        drop(folded);
        self.0.watches.sync(ledger, &state);
        if fresh && self.0.is_server {
            self.end_orphans(ledger, &state);
        }
        self.evict_idle_incidents(ledger);
        Ok(incident)
    }

    /// Loads a ledger's current state.
    pub async fn state(&self, ledger: &LedgerId) -> Result<Arc<State>, ApiError> {
        let incident = self.load_incident(ledger).await?;
        let folded = incident.lock().await;
        Ok(folded.state.clone())
    }

    /// Replays the events recorded at or before `at`, always including the first.
    pub async fn state_as_of(&self, ledger: &LedgerId, at: Micros) -> Result<State, ApiError> {
        self.replay_while(ledger, |record, seq| record.at <= at || seq == 0).await
    }

    /// Replays the events up to and including sequence number `upto`.
    pub async fn state_after(&self, ledger: &LedgerId, upto: u64) -> Result<State, ApiError> {
        self.replay_while(ledger, |record, _| record.seq <= upto).await
    }

    /// Replays a ledger while `include` accepts the next record and the current sequence number.
    async fn replay_while(
        &self,
        ledger: &LedgerId,
        include: impl Fn(&Record, u64) -> bool + Send + Sync,
    ) -> Result<State, ApiError> {
        let mut state = State::default();
        loop {
            let records =
                self.store.read_after(ledger, state.seq, PAGE_SIZE).await.map_err(failed)?;
            for record in &records {
                if !include(record, state.seq) {
                    return Ok(state);
                }
                apply(&mut state, &decode(record));
            }
            if records.len() < PAGE_SIZE as usize {
                return Ok(state);
            }
        }
    }

    /// The ratings that one user may see.
    pub async fn ratings_for(
        &self,
        ledger: &LedgerId,
        viewer: &ActorId,
    ) -> Result<Ratings, ApiError> {
        let incident = self.load_incident(ledger).await?;
        let ratings = incident.lock().await.ratings.clone();
        Ok(ratings.visible_to(viewer))
    }

    /// Applies the stored events that are newer than the cached state.
    pub(super) async fn catch_up(
        &self,
        incident: &CachedIncident,
        folded: &mut FoldedState,
    ) -> Result<(), ApiError> {
        loop {
            let records = self
                .store
                .read_after(&incident.ledger, folded.state.seq, PAGE_SIZE)
                .await
                .map_err(failed)?;
            incident.advance(folded, &records);
            if records.len() < PAGE_SIZE as usize {
                return Ok(());
            }
        }
    }

    fn get_or_insert_incident(&self, ledger: &LedgerId) -> (Arc<CachedIncident>, bool) {
        let mut incidents = self.0.cache.incidents.lock().unwrap_or_else(PoisonError::into_inner);
        let last_used = incidents.values().map(|entry| entry.last_used).max().unwrap_or(0) + 1;
        if let Some(entry) = incidents.get_mut(ledger) {
            entry.last_used = last_used;
            return (entry.incident.clone(), false);
        }
        let incident = Arc::new(CachedIncident {
            ledger: ledger.clone(),
            folded: AsyncMutex::default(),
            import_lock: AsyncMutex::default(),
            tail: Tail::new(),
            bytes: 0.into(),
        });
        incidents.insert(ledger.clone(), CacheEntry { incident: incident.clone(), last_used });
        (incident, true)
    }

    /// Evicts the least recently used incidents above the limit, except those in use or with
    /// subscribers.
    fn evict_idle_incidents(&self, just_used: &LedgerId) {
        let mut incidents = self.0.cache.incidents.lock().unwrap_or_else(PoisonError::into_inner);
        let size =
            |entry: &CacheEntry| entry.incident.bytes.load(std::sync::atomic::Ordering::Relaxed);
        while incidents.values().map(size).sum::<usize>() > CACHE_BYTES {
            let idle = incidents.iter().filter(|(id, entry)| {
                *id != just_used
                    && entry.incident.tail.readers() == 0
                    && Arc::strong_count(&entry.incident) == 1
            });
            let Some(oldest) =
                idle.min_by_key(|(_, entry)| entry.last_used).map(|(id, _)| id.clone())
            else {
                return;
            };
            incidents.remove(&oldest);
        }
    }

    /// Returns the number of live subscribers and the cache size in bytes.
    pub fn cache_metrics(&self) -> (usize, usize) {
        let incidents = self.0.cache.incidents.lock().unwrap_or_else(PoisonError::into_inner);
        let readers = incidents.values().map(|entry| entry.incident.tail.readers()).sum();
        (
            readers,
            incidents
                .values()
                .map(|entry| entry.incident.bytes.load(std::sync::atomic::Ordering::Relaxed))
                .sum(),
        )
    }

    /// Picks up other processes' writes to incidents that have subscribers.
    pub async fn refresh_live_incidents(&self) {
        let live: Vec<LedgerId> = {
            let incidents = self.0.cache.incidents.lock().unwrap_or_else(PoisonError::into_inner);
            incidents
                .iter()
                .filter(|(_, entry)| entry.incident.tail.readers() > 0)
                .map(|(id, _)| id.clone())
                .collect()
        };
        for ledger in live {
            if let Err(error) = self.load_incident(&ledger).await {
                tracing::warn!(%ledger, %error, "could not look for new events");
            }
        }
    }
}
