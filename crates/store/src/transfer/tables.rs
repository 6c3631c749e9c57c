//! Streams the rows of any table from one database to the other.

use super::schema::{ColumnType, Table};
use super::{Progress, TransferError};
use crate::sql::{Database, replace_nul};
use crate::{Storage, StoreError};
use futures::stream::BoxStream;
use futures::{StreamExt, TryStreamExt};
use sqlx::{AssertSqlSafe, Postgres, QueryBuilder, Row, Sqlite};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

/// Keeps a statement below both databases' limits on parameters.
const ROWS_PER_INSERT: usize = 500;

const NO_TIMEOUTS: &str =
    "set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0";

/// Postgres needs the type of a null too.
#[derive(Hash)]
enum Cell {
    Boolean(Option<bool>),
    Integer(Option<i64>),
    Text(Option<String>),
    Bytes(Option<Vec<u8>>),
}

/// A checksum of rows that does not depend on their order. Comparable only within one process.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Checksum(u128);

impl Checksum {
    pub fn is_empty(self) -> bool {
        self == Self::default()
    }

    fn add(&mut self, table: &Table, row: &[Cell]) {
        let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one((&table.name, row));
        self.0 += u128::from(hash) + 1;
    }
}

/// A transaction without a time limit, in which the tables do not change under the reader.
pub(super) enum Snapshot {
    Sqlite(sqlx::Transaction<'static, Sqlite>),
    Postgres(sqlx::Transaction<'static, Postgres>),
}

/// Compiles `$body` once for each database, which avoids a dozen trait bounds per function.
macro_rules! dispatch {
    ($snapshot:expr, $transaction:ident => $body:expr) => {
        match $snapshot {
            Snapshot::Sqlite($transaction) => {
                type Db = Sqlite;
                $body
            }
            Snapshot::Postgres($transaction) => {
                type Db = Postgres;
                $body
            }
        }
    };
}

impl Snapshot {
    /// Blocks other writers of the tables in `locked`. On SQLite it blocks all other writers.
    pub async fn begin(storage: &Storage, locked: &[Table]) -> Result<Self, StoreError> {
        let begun = match storage.database() {
            Database::Sqlite(connections) => {
                connections.bulk.begin_with("begin immediate").await.map(Self::Sqlite)
            }
            Database::Postgres(pool) => {
                let mut sql = format!("begin isolation level repeatable read; {NO_TIMEOUTS}");
                sql.extend(
                    locked.iter().map(|table| format!("; lock {} in exclusive mode", table.name)),
                );
                pool.inner.begin_with(AssertSqlSafe(sql)).await.map(Self::Postgres)
            }
        };
        begun.map_err(StoreError::database("start a transaction"))
    }

    pub async fn commit(self) -> Result<(), StoreError> {
        dispatch!(self, transaction => sqlx::Transaction::<Db>::commit(transaction).await)
            .map_err(StoreError::database("commit the copy"))
    }

    pub(crate) async fn compute_checksum(
        &mut self,
        tables: &[Table],
    ) -> Result<Checksum, StoreError> {
        let mut checksum = Checksum::default();
        for table in tables {
            let mut rows = self.read(table);
            while let Some(row) = rows.try_next().await? {
                checksum.add(table, &row);
            }
        }
        Ok(checksum)
    }

    /// Copies the rows into empty tables, and reads them back to compare them.
    pub(crate) async fn copy_to(
        &mut self,
        target: &mut Self,
        tables: &[Table],
        progress: Progress<'_>,
    ) -> Result<(), TransferError> {
        let mut checksum = Checksum::default();
        for table in tables {
            let step = format!("Copying {}", table.name);
            let (total, mut done) = (self.count(table).await?, 0);
            let mut batches = self.read(table).try_chunks(ROWS_PER_INSERT);
            while let Some(rows) = batches.try_next().await.map_err(|error| error.1)? {
                rows.iter().for_each(|row| checksum.add(table, row));
                done += rows.len();
                target.insert(table, rows).await?;
                progress(&step, done, total);
            }
        }
        let is_equal = target.compute_checksum(tables).await? == checksum;
        if is_equal { Ok(()) } else { Err(TransferError::Mismatch) }
    }

    async fn count(&mut self, table: &Table) -> Result<usize, StoreError> {
        let sql = AssertSqlSafe(format!("select count(*) from {}", table.name));
        let count = dispatch!(self, transaction => {
            sqlx::query_scalar::<Db, i64>(sql).fetch_one(&mut **transaction).await
        });
        Ok(count.map_err(StoreError::database("count rows"))?.try_into().unwrap_or_default())
    }

    fn read<'a>(&'a mut self, table: &'a Table) -> BoxStream<'a, Result<Vec<Cell>, StoreError>> {
        let sql = AssertSqlSafe(format!("select {} from {}", table.format_columns(), table.name));
        let rows = dispatch!(self, transaction => {
            let decode = move |row: <Db as sqlx::Database>::Row| -> sqlx::Result<Vec<Cell>> {
                let cells = table.columns.iter().enumerate().map(|(index, (_, kind))| match kind {
                    ColumnType::Boolean => row.try_get(index).map(Cell::Boolean),
                    ColumnType::Integer => row.try_get(index).map(Cell::Integer),
                    ColumnType::Text => row.try_get(index).map(to_text_cell),
                    ColumnType::Bytes => row.try_get(index).map(Cell::Bytes),
                });
                cells.collect()
            };
            sqlx::query::<Db>(sql).try_map(decode).fetch(&mut **transaction)
        });
        rows.map_err(|error| StoreError::database("read the rows to copy")(error)).boxed()
    }

    async fn insert(&mut self, table: &Table, rows: Vec<Vec<Cell>>) -> Result<(), StoreError> {
        let sql = format!("insert into {} ({}) ", table.name, table.format_columns());
        let inserted = dispatch!(self, transaction => {
            let mut query = QueryBuilder::<Db>::new(sql);
            query.push_values(rows, |mut values, row| {
                for cell in row {
                    match cell {
                        Cell::Boolean(value) => values.push_bind(value),
                        Cell::Integer(value) => values.push_bind(value),
                        Cell::Text(value) => values.push_bind(value),
                        Cell::Bytes(value) => values.push_bind(value),
                    };
                }
            });
            query.build().execute(&mut **transaction).await.map(drop)
        });
        inserted.map_err(StoreError::database("write the copied rows"))
    }
}

/// Postgres cannot store NUL in text. Event bodies are bytes, so they stay exact.
fn to_text_cell(text: Option<String>) -> Cell {
    Cell::Text(text.as_deref().map(replace_nul))
}
