//! Runs the same SQL on SQLite and Postgres.
//!
//! Parameters are written `$1`, `$2` and so on. Integer columns are 64 bits wide in both schemas.

mod pool;
mod sqlite;
mod value;

pub(crate) use pool::PostgresPool;
pub(crate) use sqlite::SqliteConnections;
pub(crate) use value::{Value, replace_nul};

use crate::StoreError;
use sqlx::postgres::PgRow;
use sqlx::sqlite::SqliteRow;
use sqlx::{FromRow, PgPool, Postgres, SqlSafeStr, SqlStr};
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// How long to wait for Postgres. Longer than its statement timeout, so this applies only when the
/// server has gone silent.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(35);

#[derive(Clone, Debug)]
pub(crate) enum Database {
    Sqlite(Arc<SqliteConnections>),
    Postgres(PostgresPool),
}

impl Database {
    /// Starts a transaction. Those with the same `lock` run one at a time, across all processes.
    pub async fn begin(&self, lock: &str) -> Result<Transaction, StoreError> {
        let failed = StoreError::database("start a transaction");
        match self {
            Self::Sqlite(connections) => {
                connections.begin().await.map(Transaction::Sqlite).map_err(failed)
            }
            Self::Postgres(pool) => {
                let begun = within(RESPONSE_TIMEOUT, pool.inner.begin()).await;
                let mut transaction = Transaction::Postgres(begun.map_err(failed)?);
                sql("take a lock", "select pg_advisory_xact_lock(hashtextextended($1, 0))")
                    .bind(lock)
                    .execute(&mut transaction)
                    .await?;
                Ok(transaction)
            }
        }
    }

    pub fn postgres(&self) -> Option<&PgPool> {
        match self {
            Self::Sqlite(_) => None,
            Self::Postgres(pool) => Some(&pool.inner),
        }
    }
}

/// Rolls back on drop.
pub(crate) enum Transaction {
    Sqlite(sqlite::Lease),
    Postgres(sqlx::Transaction<'static, Postgres>),
}

impl Transaction {
    /// Runs `statements` in order, then commits.
    pub(crate) async fn commit_with(
        mut self,
        statements: Vec<Statement>,
    ) -> Result<(), StoreError> {
        for statement in statements {
            statement.execute(&mut self).await?;
        }
        self.commit().await
    }

    pub async fn commit(self) -> Result<(), StoreError> {
        let committed = match self {
            Self::Sqlite(transaction) => transaction.finish_with(sqlx::query("commit")).await,
            Self::Postgres(transaction) => within(RESPONSE_TIMEOUT, transaction.commit()).await,
        };
        committed.map_err(StoreError::database("commit a transaction"))
    }
}

/// Where a statement runs.
pub(crate) enum Target<'a> {
    Pool(&'a Database),
    Transaction(&'a mut Transaction),
}

impl<'a> From<&'a Database> for Target<'a> {
    fn from(database: &'a Database) -> Self {
        Self::Pool(database)
    }
}

impl<'a> From<&'a mut Transaction> for Target<'a> {
    fn from(transaction: &'a mut Transaction) -> Self {
        Self::Transaction(transaction)
    }
}

/// A tuple of columns that both databases can decode.
pub(crate) trait Row:
    for<'r> FromRow<'r, SqliteRow> + for<'r> FromRow<'r, PgRow> + Send
{
}

impl<T: for<'r> FromRow<'r, SqliteRow> + for<'r> FromRow<'r, PgRow> + Send> Row for T {}

enum Rows {
    Sqlite(Vec<SqliteRow>),
    Postgres(Vec<PgRow>),
}

impl Rows {
    fn decode<T: Row>(self) -> sqlx::Result<Vec<T>> {
        match self {
            Self::Sqlite(rows) => rows.iter().map(FromRow::from_row).collect(),
            Self::Postgres(rows) => rows.iter().map(FromRow::from_row).collect(),
        }
    }
}

#[must_use]
pub(crate) struct Statement {
    attempted: &'static str,
    text: SqlStr,
    values: Vec<Value>,
}

/// `attempted` completes the error message "could not …".
pub(crate) fn sql(attempted: &'static str, text: impl SqlSafeStr) -> Statement {
    Statement { attempted, text: text.into_sql_str(), values: Vec::new() }
}

impl Statement {
    pub fn bind(mut self, value: impl Into<Value>) -> Self {
        self.values.push(value.into());
        self
    }

    /// Returns the number of affected rows.
    pub fn execute<'a>(self, target: impl Into<Target<'a>>) -> Pending<'a, u64> {
        let (target, failed) = (target.into(), StoreError::database(self.attempted));
        Box::pin(async move { self.count_affected(target).await.map_err(failed) })
    }

    /// Like [`execute`](Self::execute), but the change may not be durable until the next write.
    pub(crate) async fn execute_unsynced(self, database: &Database) -> Result<u64, StoreError> {
        let Database::Sqlite(connections) = database else { return self.execute(database).await };
        let failed = StoreError::database(self.attempted);
        connections.execute_unsynced(self.into_sqlite()).await.map_err(failed)
    }

    /// On SQLite, a statement that writes and returns rows needs a transaction.
    pub fn fetch_all<'a, T: Row + 'a>(self, target: impl Into<Target<'a>>) -> Pending<'a, Vec<T>> {
        let (target, failed) = (target.into(), StoreError::database(self.attempted));
        Box::pin(
            async move { self.fetch_rows(target).await.and_then(Rows::decode).map_err(failed) },
        )
    }

    pub fn fetch_optional<'a, T: Row + 'a>(
        self,
        target: impl Into<Target<'a>>,
    ) -> Pending<'a, Option<T>> {
        let rows = self.fetch_all::<T>(target);
        Box::pin(async move { Ok(rows.await?.into_iter().next()) })
    }

    pub fn fetch_one<'a, T: Row + 'a>(self, target: impl Into<Target<'a>>) -> Pending<'a, T> {
        let failed = StoreError::database(self.attempted);
        let row = self.fetch_optional::<T>(target);
        Box::pin(async move { row.await?.ok_or_else(|| failed(sqlx::Error::RowNotFound)) })
    }

    async fn count_affected(self, target: Target<'_>) -> sqlx::Result<u64> {
        Ok(match target {
            Target::Pool(Database::Sqlite(connections)) => {
                connections.acquire_writer().await?.execute(self.into_sqlite()).await?
            }
            Target::Transaction(Transaction::Sqlite(open)) => {
                open.execute(self.into_sqlite()).await?
            }
            Target::Pool(Database::Postgres(pool)) => {
                within(RESPONSE_TIMEOUT, pool.execute(self.into_postgres())).await?
            }
            Target::Transaction(Transaction::Postgres(open)) => {
                let done = self.into_postgres().execute(&mut **open);
                within(RESPONSE_TIMEOUT, done).await?.rows_affected()
            }
        })
    }

    async fn fetch_rows(self, target: Target<'_>) -> sqlx::Result<Rows> {
        match target {
            Target::Pool(Database::Sqlite(connections)) => {
                let mut reader = connections.acquire_reader().await?;
                reader.fetch_all(self.into_sqlite()).await.map(Rows::Sqlite)
            }
            Target::Transaction(Transaction::Sqlite(open)) => {
                open.fetch_all(self.into_sqlite()).await.map(Rows::Sqlite)
            }
            Target::Pool(Database::Postgres(pool)) => {
                let rows = pool.fetch_all(self.into_postgres());
                within(RESPONSE_TIMEOUT, rows).await.map(Rows::Postgres)
            }
            Target::Transaction(Transaction::Postgres(open)) => {
                let rows = self.into_postgres().fetch_all(&mut **open);
                within(RESPONSE_TIMEOUT, rows).await.map(Rows::Postgres)
            }
        }
    }

    fn into_sqlite(self) -> value::SqliteQuery {
        self.values.into_iter().fold(sqlx::query(self.text), value::bind_sqlite)
    }

    fn into_postgres(self) -> value::PostgresQuery {
        self.values.into_iter().fold(sqlx::query(self.text), value::bind_postgres)
    }
}

/// Boxed, so that the futures of callers do not embed the state of both drivers.
type Pending<'a, T> = futures::future::BoxFuture<'a, Result<T, StoreError>>;

pub(crate) async fn within<T>(
    limit: Duration,
    work: impl Future<Output = sqlx::Result<T>>,
) -> sqlx::Result<T> {
    let silent = |_| io::Error::new(io::ErrorKind::TimedOut, "the database did not answer in time");
    tokio::time::timeout(limit, work).await.map_err(silent)?
}
