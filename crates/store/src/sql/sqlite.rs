//! The connections to a SQLite database.
//!
//! Each has a thread, and a round trip to it takes longer than most statements. The connections
//! are therefore held without sqlx's pool, which adds a round trip to every use, and a short
//! transaction is sent as one query.

use super::value::SqliteQuery;
use super::{Statement, sql};
use futures::future::select_all;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePoolOptions, SqliteRow, SqliteSynchronous};
use sqlx::{AssertSqlSafe, ConnectOptions, Connection, Row, SqliteConnection, SqlitePool};
use std::slice;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::{Mutex, OwnedMutexGuard};

const READERS: usize = 4;
const ACQUIRE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a checkpoint waits for readers. Writes are blocked meanwhile.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_millis(250);

#[derive(Debug)]
pub(crate) struct SqliteConnections {
    /// A single connection, because SQLite allows one writer at a time.
    writer: Arc<Mutex<Slot>>,
    /// Its commits become durable with the next commit of `writer`, which syncs the shared
    /// write-ahead log.
    unsynced_writer: Arc<Mutex<Slot>>,
    readers: Vec<Arc<Mutex<Slot>>>,
    /// Runs checkpoints and reads `data_version`, whose values are only comparable on one
    /// connection.
    maintenance: Arc<Mutex<Slot>>,
    /// For copying whole tables.
    pub bulk: SqlitePool,
}

#[derive(Debug)]
struct Slot {
    /// `None` once closed.
    options: Option<SqliteConnectOptions>,
    /// Opened on first use.
    connection: Option<SqliteConnection>,
}

impl SqliteConnections {
    /// `options` are those of the writer.
    pub async fn open(options: SqliteConnectOptions) -> sqlx::Result<Self> {
        let slot =
            |options| Arc::new(Mutex::new(Slot { options: Some(options), connection: None }));
        let reader = || slot(options.clone().pragma("query_only", "on"));
        let connections = Self {
            writer: slot(options.clone()),
            unsynced_writer: slot(options.clone().synchronous(SqliteSynchronous::Normal)),
            readers: std::iter::repeat_with(reader).take(READERS).collect(),
            maintenance: slot(options.clone().busy_timeout(CHECKPOINT_TIMEOUT)),
            bulk: SqlitePoolOptions::new().max_connections(1).connect_lazy_with(options),
        };
        connections.acquire_writer().await?.connect().await?;
        // Keeps the log in place while the writer is replaced, which happens on a full disk.
        Lease::acquire(slice::from_ref(&connections.maintenance)).await?.connect().await?;
        Ok(connections)
    }

    pub(crate) async fn acquire_writer(&self) -> sqlx::Result<Lease> {
        Lease::acquire(slice::from_ref(&self.writer)).await
    }

    pub(super) async fn acquire_reader(&self) -> sqlx::Result<Lease> {
        Lease::acquire(&self.readers).await
    }

    pub(super) async fn begin(&self) -> sqlx::Result<Lease> {
        let mut writer = self.acquire_writer().await?;
        writer.is_in_transaction = true;
        writer.execute(sqlx::query("begin immediate")).await?;
        Ok(writer)
    }

    /// Runs `statements` in one transaction and one round trip.
    pub(crate) async fn commit_at_once(&self, statements: Vec<Statement>) -> sqlx::Result<()> {
        let query = join_as_transaction(statements).into_sqlite();
        let mut writer = self.acquire_writer().await?;
        writer.is_in_transaction = true;
        writer.finish_with(query).await
    }

    pub(super) async fn execute_unsynced(&self, query: SqliteQuery) -> sqlx::Result<u64> {
        // Queues behind this process's other writes instead of polling for the database lock.
        let _guard = self.acquire_writer().await?;
        Lease::acquire(slice::from_ref(&self.unsynced_writer)).await?.execute(query).await
    }

    /// Returns the first value that a pragma yields on the maintenance connection.
    pub(crate) async fn run_pragma(&self, pragma: &'static str) -> sqlx::Result<i64> {
        let mut lease = Lease::acquire(slice::from_ref(&self.maintenance)).await?;
        let rows = lease.fetch_all(sqlx::query(pragma)).await?;
        rows.first().ok_or(sqlx::Error::RowNotFound)?.try_get(0)
    }

    pub async fn close(&self) {
        self.bulk.close().await;
        // The writer comes last, so that it checkpoints the log.
        let others = [&self.maintenance, &self.unsynced_writer, &self.writer];
        for slot in self.readers.iter().chain(others) {
            let mut slot = slot.lock().await;
            slot.options = None;
            if let Some(connection) = slot.connection.take() {
                let _ = connection.close().await;
            }
        }
    }
}

/// The exclusive use of a connection. Dropping it rolls an unfinished transaction back.
pub(crate) struct Lease {
    /// Taken only on drop.
    slot: Option<OwnedMutexGuard<Slot>>,
    is_in_transaction: bool,
}

impl Lease {
    pub async fn connect(&mut self) -> sqlx::Result<&mut SqliteConnection> {
        let Some(Slot { options: Some(options), connection }) = self.slot.as_deref_mut() else {
            return Err(sqlx::Error::PoolClosed);
        };
        let open = match connection.take() {
            Some(open) => open,
            None => options.connect().await?,
        };
        Ok(connection.insert(open))
    }

    /// Returns the number of affected rows.
    pub(super) async fn execute(&mut self, query: SqliteQuery) -> sqlx::Result<u64> {
        Ok(query.execute(self.connect().await?).await?.rows_affected())
    }

    pub(super) async fn fetch_all(&mut self, query: SqliteQuery) -> sqlx::Result<Vec<SqliteRow>> {
        query.fetch_all(self.connect().await?).await
    }

    /// Runs a query that ends with `commit`.
    pub(super) async fn finish_with(mut self, query: SqliteQuery) -> sqlx::Result<()> {
        self.execute(query).await?;
        self.is_in_transaction = false;
        Ok(())
    }

    /// Waits for the first of `slots` to be free.
    async fn acquire(slots: &[Arc<Mutex<Slot>>]) -> sqlx::Result<Self> {
        let locks: Vec<_> = slots.iter().map(|slot| Box::pin(slot.clone().lock_owned())).collect();
        let first = tokio::time::timeout(ACQUIRE_TIMEOUT, select_all(locks)).await;
        let (slot, ..) = first.map_err(|_| sqlx::Error::PoolTimedOut)?;
        Ok(Self { slot: Some(slot), is_in_transaction: false })
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        let Some(mut slot) = self.slot.take().filter(|_| self.is_in_transaction) else { return };
        // The connection goes back only after a rollback. Closing it also ends its transaction.
        let Some(mut connection) = slot.connection.take() else { return };
        let Ok(runtime) = Handle::try_current() else { return };
        runtime.spawn(async move {
            if sqlx::query("rollback").execute(&mut connection).await.is_ok() {
                slot.connection = Some(connection);
            } else {
                let _ = connection.close().await;
                drop(slot);
            }
        });
    }
}

/// Renumbers the parameters, so the statements must have no other `$`.
fn join_as_transaction(statements: Vec<Statement>) -> Statement {
    let (mut text, mut values) = (String::from("begin immediate; "), Vec::new());
    for statement in statements {
        let mut parts = statement.text.as_str().split('$');
        text.extend(parts.next());
        for part in parts {
            let rest = part.trim_start_matches(|letter: char| letter.is_ascii_digit());
            let number: usize = part.strip_suffix(rest).and_then(|it| it.parse().ok()).unwrap_or(0);
            text += &format!("${}{rest}", values.len() + number);
        }
        text += "; ";
        values.extend(statement.values);
    }
    Statement { values, ..sql("commit a transaction", AssertSqlSafe(text + "commit")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joined_statements_keep_their_parameters() {
        let first = sql("", "select $2, $1, $2").bind("a").bind("b");
        let joined = join_as_transaction(vec![first, sql("", "select ($1 + 1)").bind(7_i64)]);
        let expected = "begin immediate; select $2, $1, $2; select ($3 + 1); commit";
        assert_eq!((joined.text.as_str(), joined.values.len()), (expected, 3));
    }
}
