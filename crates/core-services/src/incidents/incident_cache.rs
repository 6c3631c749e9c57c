//! Caches incident states and buffers recent events for live subscribers.
//!
//! The store is the source of truth. Every access first applies new events from it, so writes by
//! other processes are seen.

use super::IncidentStore;
use super::shared_reads::SharedReads;
use crate::failed;
use crate::incidents::shared_drawing::SharedDrawing;
use crate::incidents::spare_state::SpareState;
use evidence::time::Micros;
use futures::future::BoxFuture;
use ledger::id::{ActorId, CommandId, EvidenceId, LedgerId};
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::state::{EvidenceKind, Progress, State};
use ledger::replay::apply::{Content, Entry, apply};
use ledger_format::{Record, decode};
use service_types::error::ApiError;
use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use tokio::sync::{Mutex as AsyncMutex, watch};

/// Limit on the total event size of cached incidents. The least recently used are evicted first.
const CACHE_BYTES: usize = 32 * 1024 * 1024;
/// Events buffered per incident. Subscribers that are further behind read from the store.
const TAIL_LENGTH: usize = 1024;
/// Events per read from the store.
const PAGE_SIZE: u32 = 2000;

#[derive(Default)]
pub struct IncidentCache {
    /// Never held across an await.
    incidents: Mutex<HashMap<LedgerId, CacheEntry>>,
}

impl IncidentCache {
    pub fn find(&self, ledger: &LedgerId) -> Option<Arc<CachedIncident>> {
        self.lock().get(ledger).map(|entry| entry.incident.clone())
    }

    pub fn remove(&self, ledger: &LedgerId) -> Option<Arc<CachedIncident>> {
        self.lock().remove(ledger).map(|entry| entry.incident)
    }

    pub(crate) fn list_active(&self) -> Vec<LedgerId> {
        let incidents = self.lock();
        let active = incidents.iter().filter(|(_, entry)| entry.incident.is_active());
        active.map(|(ledger, _)| ledger.clone()).collect()
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, CacheEntry>> {
        self.incidents.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct CacheEntry {
    incident: Arc<CachedIncident>,
    last_used: Instant,
}

/// Background work that follows from the states of incidents.
pub trait Scheduler: Send + Sync {
    /// Called whenever an incident has been loaded or has changed. A deleted one has an empty state.
    fn note(&self, ledger: &LedgerId, state: &State);
}

/// An incident's current state and recent events.
pub struct CachedIncident {
    pub ledger: LedgerId,
    /// Held while a command is decided and appended, so this process has one writer per incident.
    folded: AsyncMutex<FoldedState>,
    pub(crate) shared_reads: SharedReads,
    tail: Tail,
    /// The total size of the applied events, used as the cache weight.
    bytes: std::sync::atomic::AtomicUsize,
}

/// The queries without an outcome, and the commands that started them.
pub(crate) type PendingRuns = BTreeMap<EvidenceId, CommandId>;

/// The result of applying all events so far.
#[derive(Clone, Default)]
pub struct FoldedState {
    pub state: Arc<State>,
    spare: SpareState,
    /// The time of each author's last event.
    pub last_writes: HashMap<ActorId, Micros>,
    pub pending_runs: PendingRuns,
    /// The commands that wrote the events, so that a new one needs no lookup in the store.
    pub commands: HashSet<CommandId>,
    /// The hash of the last record.
    pub hash: [u8; 32],
    pub drawing: Option<Arc<SharedDrawing>>,
}

/// A ledger's most recent events as JSON.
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

    pub(crate) fn last_seq(&self) -> u64 {
        *self.last.borrow()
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

    fn push(&self, entry: &Entry) {
        let seq = entry.seq;
        let Ok(text) = serde_json::to_string(entry) else { return };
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

    /// Whether it has subscribers or pending queries, or is being updated.
    pub(super) fn is_active(&self) -> bool {
        self.tail.readers() > 0
            || !self.folded.try_lock().is_ok_and(|folded| folded.pending_runs.is_empty())
    }

    /// Replaces the cached state and buffered events after a redaction or deletion.
    pub(crate) fn rebuild(&self, folded: &mut FoldedState, records: &[Record]) {
        *folded = FoldedState::default();
        self.tail.lines.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.bytes.store(0, std::sync::atomic::Ordering::Relaxed);
        self.advance(folded, records);
        // A deletion has no event that would wake those who wait for a change.
        self.tail.last.send_modify(|_| ());
    }

    pub async fn lock(&self) -> tokio::sync::MutexGuard<'_, FoldedState> {
        self.folded.lock().await
    }

    /// Applies and buffers the next records, then notifies subscribers.
    pub(crate) fn advance(&self, folded: &mut FoldedState, records: &[Record]) {
        let Some(last) = records.last() else { return };
        // Most incidents are loaded for one page. A later subscriber can read from the store.
        let is_buffered = folded.state.seq > 0 || self.tail.readers() > 0;
        let mut bytes = 0;
        for record in records {
            let entry = decode(record);
            bytes += record.body.as_ref().map_or(0, Vec::len) + 256;
            folded.spare.apply(&mut folded.state, &entry);
            folded.commands.insert(record.command.clone());
            folded.last_writes.insert(record.actor.clone(), record.at);
            if let Content::Event(Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })) =
                &entry.event
            {
                folded.pending_runs.insert(*evidence, record.command.clone());
            }
            if is_buffered {
                self.tail.push(&entry);
            }
        }
        folded.pending_runs.retain(|evidence, _| {
            let kind = folded.state.evidence.get(evidence).map(|found| &found.what);
            matches!(kind, Some(EvidenceKind::Run(run)) if run.progress == Progress::Pending)
        });
        folded.hash = last.hash;
        self.bytes.fetch_add(bytes, std::sync::atomic::Ordering::Relaxed);
        self.tail.last.send_replace(last.seq);
    }
}

impl IncidentStore {
    /// Returns the cached incident, brought up to date with the store.
    pub async fn load_incident(&self, ledger: &LedgerId) -> Result<Arc<CachedIncident>, ApiError> {
        self.load_incident_through(ledger, u64::MAX).await
    }

    /// Like [`load_incident`](Self::load_incident), for a request that has already read the
    /// ledger's last sequence number. Reads the store only if the cache is behind `seq`.
    pub fn load_incident_through<'a>(
        &'a self,
        ledger: &'a LedgerId,
        seq: u64,
    ) -> BoxFuture<'a, Result<Arc<CachedIncident>, ApiError>> {
        Box::pin(async move {
            let (incident, fresh) = self.get_or_insert_incident(ledger);
            let mut folded = incident.lock().await;
            if folded.state.seq < seq {
                self.catch_up(&incident, &mut folded).await?;
            }
            if fresh {
                self.end_orphans(ledger, &folded.pending_runs);
            }
            drop(folded);
            self.evict_idle_incidents(ledger);
            Ok(incident)
        })
    }

    /// Loads a ledger's current state.
    pub fn state<'a>(
        &'a self,
        ledger: &'a LedgerId,
    ) -> BoxFuture<'a, Result<Arc<State>, ApiError>> {
        Box::pin(async move {
            let incident = self.load_incident(ledger).await?;
            let folded = incident.lock().await;
            Ok(folded.state.clone())
        })
    }

    /// Replays the events recorded at or before `at`, always including the first.
    pub(crate) async fn state_as_of(
        &self,
        ledger: &LedgerId,
        at: Micros,
    ) -> Result<State, ApiError> {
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

    /// Applies the stored events that are newer than the cached state.
    pub fn catch_up<'a>(
        &'a self,
        incident: &'a CachedIncident,
        folded: &'a mut FoldedState,
    ) -> BoxFuture<'a, Result<(), ApiError>> {
        Box::pin(async move {
            loop {
                let records = self
                    .store
                    .read_after(&incident.ledger, folded.state.seq, PAGE_SIZE)
                    .await
                    .map_err(failed)?;
                if self.apply_redactions(incident, folded, &records).await? {
                    continue;
                }
                incident.advance(folded, &records);
                if records.len() < PAGE_SIZE as usize {
                    self.update_background_work(&incident.ledger, folded);
                    return Ok(());
                }
            }
        })
    }

    /// Schedules the incident's watch and its next check, and aborts the queries that any server has
    /// cancelled.
    pub(crate) fn update_background_work(&self, ledger: &LedgerId, folded: &FoldedState) {
        for schedule in &self.schedules {
            schedule.note(ledger, &folded.state);
        }
        self.runs.abort_ended(ledger, &folded.pending_runs);
    }

    fn get_or_insert_incident(&self, ledger: &LedgerId) -> (Arc<CachedIncident>, bool) {
        let mut incidents = self.cache.lock();
        let last_used = Instant::now();
        if let Some(entry) = incidents.get_mut(ledger) {
            entry.last_used = last_used;
            return (entry.incident.clone(), false);
        }
        let incident = Arc::new(CachedIncident {
            ledger: ledger.clone(),
            folded: AsyncMutex::default(),
            shared_reads: SharedReads::default(),
            tail: Tail::new(),
            bytes: 0.into(),
        });
        incidents.insert(ledger.clone(), CacheEntry { incident: incident.clone(), last_used });
        (incident, true)
    }

    /// Evicts the least recently used incidents above the limit, except those in use.
    fn evict_idle_incidents(&self, just_used: &LedgerId) {
        let mut incidents = self.cache.lock();
        let size =
            |entry: &CacheEntry| entry.incident.bytes.load(std::sync::atomic::Ordering::Relaxed);
        while incidents.values().map(size).sum::<usize>() > CACHE_BYTES {
            let idle = incidents.iter().filter(|(id, entry)| {
                *id != just_used
                    && !entry.incident.is_active()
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
        let incidents = self.cache.lock();
        let readers = incidents.values().map(|entry| entry.incident.tail.readers()).sum();
        (
            readers,
            incidents
                .values()
                .map(|entry| entry.incident.bytes.load(std::sync::atomic::Ordering::Relaxed))
                .sum(),
        )
    }

    pub async fn read_entries(
        &self,
        ledger: &LedgerId,
        after: u64,
        limit: u32,
    ) -> Result<Vec<Entry>, ApiError> {
        let records = self.store.read_after(ledger, after, limit).await.map_err(failed)?;
        Ok(records.iter().map(decode).collect())
    }
}
