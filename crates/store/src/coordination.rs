//! State that all servers of one installation share.
//!
//! A backend provides values with compare-and-swap, the list of live servers, and signals. Leases,
//! queues and rate limits are built on those, so one server and many run the same code.

mod kept;
mod lease;
mod local;
mod membership;
mod postgres;

pub use lease::Lease;

use crate::sql::Database;
use crate::{Storage, StoreError};
use async_trait::async_trait;
use kept::KeptValues;
use ledger::id::LedgerId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Mutex, MutexGuard, broadcast};
use uuid::Uuid;

const BUFFERED_SIGNALS: usize = 1024;
const UPDATE_LOCKS: u8 = 64;
/// Also ends the wait on a connection that has gone silent.
const TIMEOUT: Duration = Duration::from_secs(10);

/// Identifies one run of a server process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerId(pub i64);

/// A reason to look at the store again. Signals can be lost or late, so receivers also poll.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Signal {
    /// A ledger has reached this sequence number.
    Appended(LedgerId, u64),
    /// The durable value with this key has changed.
    Changed(String),
    /// Anything may have changed.
    Missed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Retention {
    /// Survives a database crash, and signals its changes.
    Durable,
    /// Expires this long after its last change. Cheaper to write: it sends no signal, and becomes
    /// durable only with the database's next commit.
    Expiring(Duration),
}

/// A value that servers can share. Its default is stored as no value.
pub trait SharedValue: Default + PartialEq + Serialize + DeserializeOwned + Send + Sync {}

impl<T: Default + PartialEq + Serialize + DeserializeOwned + Send + Sync> SharedValue for T {}

/// A value and the live servers, read at one instant.
struct Snapshot {
    value: Option<String>,
    servers: Vec<ServerId>,
}

#[async_trait]
trait Backend: Send + Sync {
    async fn read(&self, key: &str) -> Result<Snapshot, StoreError>;

    /// Returns `false` and changes nothing unless the current value is `old`.
    async fn swap(
        &self,
        key: &str,
        old: Option<&str>,
        new: Option<&str>,
        retention: Retention,
    ) -> Result<bool, StoreError>;

    /// A database has nothing to do for [`Coordination::keep`].
    async fn keep(&self, _key: &str) {}

    async fn leave(&self) -> Result<(), StoreError>;
}

/// One server's access to the shared state. Cheap to clone.
#[derive(Clone)]
pub struct Coordination(Arc<Inner>);

struct Inner {
    server: ServerId,
    backend: Box<dyn Backend>,
    signals: broadcast::Sender<Signal>,
    /// Updates of one key take turns within a process, so that only other servers cause retries.
    update_locks: Vec<Mutex<()>>,
    hasher: RandomState,
}

impl Coordination {
    /// Keeps the state in memory, for a server that has the database to itself.
    pub fn local() -> Self {
        Self::restore_local(None)
    }

    fn restore_local(kept: Option<KeptValues>) -> Self {
        let (server, signals) = (ServerId(0), broadcast::Sender::new(BUFFERED_SIGNALS));
        Self::new(server, local::Local::new(server, signals.clone(), kept), signals)
    }

    /// Registers this process as one of the servers that use `storage`.
    pub async fn join(storage: &Storage) -> Result<Self, StoreError> {
        let pool = match storage.database() {
            Database::Postgres(pool) => pool,
            Database::Sqlite(connections) => {
                let options = connections.bulk.connect_options();
                let Some(folder) = options.get_filename().parent() else {
                    return Ok(Self::local());
                };
                return Ok(Self::restore_local(Some(KeptValues::load(folder).await)));
            }
        };
        let server = ServerId(Uuid::new_v4().as_u64_pair().0.cast_signed());
        let signals = broadcast::Sender::new(BUFFERED_SIGNALS);
        let backend = postgres::Postgres::join(pool.clone(), server, signals.clone()).await?;
        Ok(Self::new(server, backend, signals))
    }

    fn new(
        server: ServerId,
        backend: impl Backend + 'static,
        signals: broadcast::Sender<Signal>,
    ) -> Self {
        Self(Arc::new(Inner {
            server,
            backend: Box::new(backend),
            signals,
            update_locks: (0..UPDATE_LOCKS).map(|_| Mutex::default()).collect(),
            hasher: RandomState::new(),
        }))
    }

    /// Gives up this server's leases without waiting for the others to notice its absence.
    pub async fn leave(&self) -> Result<(), StoreError> {
        limit_time(self.0.backend.leave()).await
    }

    /// Fails while the other servers consider this one dead.
    pub async fn check_membership(&self) -> Result<(), StoreError> {
        limit_time(self.read_as_member("")).await.map(drop)
    }

    pub fn server(&self) -> ServerId {
        self.0.server
    }

    pub fn subscribe(&self) -> Signals {
        Signals { receiver: self.0.signals.subscribe(), _sender: self.0.signals.clone() }
    }

    pub async fn get<T: SharedValue>(&self, key: &str) -> Result<T, StoreError> {
        decode(key, limit_time(self.0.backend.read(key)).await?.value.as_deref())
    }

    /// Changes a value atomically. `change` also receives the live servers, and runs again if
    /// another server wrote first. After an error, the change may or may not have been stored.
    pub async fn update<T: SharedValue, R: Send>(
        &self,
        key: &str,
        retention: Retention,
        mut change: impl FnMut(&mut T, &[ServerId]) -> R + Send,
    ) -> Result<R, StoreError> {
        limit_time(async move {
            let _guard = self.lock_key(key).await;
            loop {
                let Snapshot { value: old, servers } = self.read_as_member(key).await?;
                let mut value: T = decode(key, old.as_deref())?;
                let result = change(&mut value, &servers);
                let new = encode(key, &value)?;
                if new == old
                    || self.0.backend.swap(key, old.as_deref(), new.as_deref(), retention).await?
                {
                    return Ok(result);
                }
            }
        })
        .await
    }

    /// Makes the present value of a durable key outlast a restart of a single server too, which
    /// otherwise forgets its values.
    pub async fn keep(&self, key: &str) {
        self.0.backend.keep(key).await;
    }

    /// The others would discard whatever a server claims while they consider it dead.
    async fn read_as_member(&self, key: &str) -> Result<Snapshot, StoreError> {
        let snapshot = self.0.backend.read(key).await?;
        if !snapshot.servers.contains(&self.0.server) {
            return Err(unavailable("coordinate before this server has rejoined"));
        }
        Ok(snapshot)
    }

    async fn lock_key(&self, key: &str) -> Option<MutexGuard<'_, ()>> {
        let [hash, ..] = self.0.hasher.hash_one(key).to_le_bytes();
        Some(self.0.update_locks.get(usize::from(hash % UPDATE_LOCKS))?.lock().await)
    }
}

impl fmt::Debug for Coordination {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("Coordination").field(&self.0.server).finish()
    }
}

/// The signals since [`Coordination::subscribe`].
pub struct Signals {
    receiver: broadcast::Receiver<Signal>,
    /// Keeps the channel open, so that receiving fails only after falling behind.
    _sender: broadcast::Sender<Signal>,
}

impl Signals {
    pub async fn receive(&mut self) -> Signal {
        self.receiver.recv().await.unwrap_or(Signal::Missed)
    }

    /// Waits until the value with this key may have changed, or `limit` has passed.
    pub async fn wait_for_change(&mut self, key: &str, limit: Duration) {
        let wanted = [Signal::Changed(key.to_owned()), Signal::Missed];
        let changed = async { while !wanted.contains(&self.receive().await) {} };
        let _ = tokio::time::timeout(limit, changed).await;
        // The caller's next read covers the signals that are already waiting.
        self.receiver = self.receiver.resubscribe();
    }
}

async fn limit_time<T>(work: impl Future<Output = Result<T, StoreError>>) -> Result<T, StoreError> {
    let result = tokio::time::timeout(TIMEOUT, work).await;
    result.unwrap_or_else(|_| Err(unavailable("reach the database in time")))
}

fn unavailable(attempted: &'static str) -> StoreError {
    StoreError::Database { attempted, source: sqlx::Error::PoolTimedOut }
}

fn decode<T: SharedValue>(key: &str, text: Option<&str>) -> Result<T, StoreError> {
    let value = text.map_or_else(|| Ok(T::default()), serde_json::from_str);
    value.map_err(|error| damaged(key, &error))
}

fn encode<T: SharedValue>(key: &str, value: &T) -> Result<Option<String>, StoreError> {
    let text = (*value != T::default()).then(|| serde_json::to_string(value));
    text.transpose().map_err(|error| damaged(key, &error))
}

fn damaged(key: &str, error: &serde_json::Error) -> StoreError {
    StoreError::Damaged { what: format!("the shared value {key}"), why: error.to_string() }
}
