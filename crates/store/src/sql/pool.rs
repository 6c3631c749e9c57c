//! Passes a Postgres connection from one statement to the next.
//!
//! Returning a connection to sqlx's pool costs two round trips of checks, and the pool then hands
//! out the one that has been idle longest, whose caches are cold. A connection that has just
//! completed a statement outside a transaction is known to work, so it is set aside. It may be
//! read-only, which only the pool's checks detect.

use super::value::PostgresQuery;
use sqlx::pool::PoolConnection;
use sqlx::postgres::PgRow;
use sqlx::{PgPool, Postgres};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

/// A connection returns to the pool once a whole interval has passed without a statement.
const IDLE_INTERVAL: Duration = Duration::from_millis(25);
/// After this many intervals, even a busy connection goes through the pool's checks.
const MAX_INTERVALS: u32 = 200;

type Connection = PoolConnection<Postgres>;

/// Holds only one connection, so that transactions do not starve.
#[derive(Debug, Default)]
struct Slot {
    connection: Mutex<Option<Connection>>,
    was_used: AtomicBool,
}

#[derive(Clone, Debug)]
pub(crate) struct PostgresPool {
    pub inner: PgPool,
    /// Owned by a timer task, whose end returns the connection to `inner`.
    slot: Arc<Mutex<Weak<Slot>>>,
}

impl PostgresPool {
    pub fn new(inner: PgPool) -> Self {
        Self { inner, slot: Arc::default() }
    }

    /// Returns the number of affected rows.
    pub async fn execute(&self, query: PostgresQuery) -> sqlx::Result<u64> {
        let (slot, mut connection) = self.acquire().await?;
        let done = query.execute(&mut *connection).await?;
        set_aside(&slot, connection);
        Ok(done.rows_affected())
    }

    pub async fn fetch_all(&self, query: PostgresQuery) -> sqlx::Result<Vec<PgRow>> {
        let (slot, mut connection) = self.acquire().await?;
        let rows = query.fetch_all(&mut *connection).await?;
        set_aside(&slot, connection);
        Ok(rows)
    }

    /// Sends the spare connection through the pool's checks, and also those of the statements that
    /// are running, since they hold the old slot.
    pub(crate) fn retire_spare(&self) {
        *lock(&self.slot) = Weak::new();
    }

    async fn acquire(&self) -> sqlx::Result<(Weak<Slot>, Connection)> {
        if self.inner.is_closed() {
            return Err(sqlx::Error::PoolClosed);
        }
        let (slot, spare) = self.take_spare();
        match spare {
            Some(connection) => Ok((slot, connection)),
            None => Ok((slot, self.inner.acquire().await?)),
        }
    }

    fn take_spare(&self) -> (Weak<Slot>, Option<Connection>) {
        let mut current = lock(&self.slot);
        let slot = current.upgrade().unwrap_or_else(create_slot);
        *current = Arc::downgrade(&slot);
        let spare = lock(&slot.connection).take();
        (Arc::downgrade(&slot), spare)
    }
}

fn create_slot() -> Arc<Slot> {
    let slot = Arc::new(Slot::default());
    let owner = Arc::clone(&slot);
    tokio::spawn(async move {
        for _ in 0..MAX_INTERVALS {
            tokio::time::sleep(IDLE_INTERVAL).await;
            if !owner.was_used.swap(false, Ordering::Relaxed) {
                break;
            }
        }
    });
    slot
}

fn set_aside(slot: &Weak<Slot>, connection: Connection) {
    if let Some(slot) = slot.upgrade() {
        *lock(&slot.connection) = Some(connection);
        slot.was_used.store(true, Ordering::Relaxed);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
