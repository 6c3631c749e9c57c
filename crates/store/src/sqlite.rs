//! The SQLite event store.

mod search;

use crate::events::{Batch, Dialect};
use crate::search::{Document, SearchScope, extract_documents};
use crate::sql::{Database, SqlitePools, Statement, sql};
use crate::{DataFolder, People, StoreError, WriterLock, migrations, rows};
use async_trait::async_trait;
use ledger::id::LedgerId;
use ledger::record::Record;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous};
use sqlx::{Connection, SqliteConnection, SqlitePool};
use std::time::Duration;

const READERS: u32 = 4;
/// How long a write waits for another process, such as `inquest user add`, before it fails.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a checkpoint waits for readers. Writes are blocked meanwhile.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_millis(250);

#[derive(Clone, Debug)]
pub struct SqliteStore {
    pub(crate) folder: DataFolder,
    pools: SqlitePools,
    database: Database,
    /// Runs checkpoints and reads `data_version`, whose values are only comparable on one
    /// connection.
    maintenance: SqlitePool,
}

fn single_connection() -> SqlitePoolOptions {
    SqlitePoolOptions::new()
        .max_connections(1)
        .min_connections(1)
        .idle_timeout(None)
        .max_lifetime(None)
        .test_before_acquire(false)
}

/// After a full disk or an I/O error SQLite rolls back by itself. The rollback that sqlx sends then
/// fails, and sqlx considers the transaction open forever, so the connection has to be replaced.
async fn is_reusable(connection: &mut SqliteConnection) -> Result<bool, sqlx::Error> {
    // Waits for the rollback that a dropped transaction has queued.
    connection.ping().await?;
    Ok(!connection.is_in_transaction())
}

impl SqliteStore {
    /// Opens or creates the database and runs pending migrations.
    pub async fn open(folder: &DataFolder) -> Result<Self, StoreError> {
        let options = SqliteConnectOptions::new()
            .filename(folder.database())
            .create_if_missing(true)
            .journal_mode(SqliteJournalMode::Wal)
            // Sync the WAL on each commit, so that acknowledged writes survive a power cut.
            .synchronous(SqliteSynchronous::Full)
            .foreign_keys(true)
            .busy_timeout(BUSY_TIMEOUT)
            // Redacted text must not remain in free pages.
            .pragma("secure_delete", "on");
        let writer = single_connection()
            .after_release(|connection, _| Box::pin(is_reusable(connection)))
            .connect_with(options.clone())
            .await
            .map_err(StoreError::database("open the database of the data folder"))?;
        migrations::sqlite().run(&writer).await.map_err(|source| StoreError::Migrate {
            database: folder.database().display().to_string(),
            source,
        })?;
        let unsynced_writer = single_connection()
            .min_connections(0)
            .connect_lazy_with(options.clone().synchronous(SqliteSynchronous::Normal));
        let maintenance = single_connection()
            .connect_with(options.clone().busy_timeout(CHECKPOINT_TIMEOUT))
            .await
            .map_err(StoreError::database(
                "open the database of the data folder for maintenance",
            ))?;
        let reader = SqlitePoolOptions::new()
            .max_connections(READERS)
            .test_before_acquire(false)
            .connect_with(options.pragma("query_only", "on"))
            .await
            .map_err(StoreError::database("open the database of the data folder for reading"))?;
        let pools = SqlitePools { writer, unsynced_writer, reader };
        let database = Database::Sqlite(pools.clone());
        Ok(Self { folder: folder.clone(), pools, database, maintenance })
    }

    pub fn people(&self) -> People {
        People { database: self.database.clone() }
    }

    /// Counts the redactions in all ledgers.
    pub async fn count_redactions(&self) -> Result<i64, StoreError> {
        sqlx::query_scalar("select count(*) from events where kind = 'text.redacted'")
            .fetch_one(&self.pools.reader)
            .await
            .map_err(StoreError::database("count the redactions"))
    }

    /// Writes a consistent snapshot to a new file. Other processes may keep writing.
    pub async fn copy_to(&self, file: &std::path::Path) -> Result<(), StoreError> {
        sqlx::query("vacuum into $1")
            .bind(file.to_string_lossy().into_owned())
            .execute(&self.pools.writer)
            .await
            .map_err(StoreError::database("copy the database"))?;
        Ok(())
    }
}

fn insert_event(record: &Record) -> Result<Statement, StoreError> {
    let insert = sql(
        "write an event",
        "insert into events (ledger_id, seq, at_us, wall_us, actor_id, kind, version, nonce, \
             body_digest, body, prev_hash, hash, command_id) \
         values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)",
    );
    Ok(insert
        .bind(&record.ledger.0)
        .bind(rows::to_column(record.seq)?)
        .bind(record.at)
        .bind(record.wall)
        .bind(&record.actor.0)
        .bind(&record.kind)
        .bind(i64::from(record.version))
        .bind(record.nonce)
        .bind(record.body_digest)
        .bind(&record.body)
        .bind(record.prev_hash)
        .bind(record.hash)
        .bind(&record.command.0))
}

#[async_trait]
impl Dialect for SqliteStore {
    fn database(&self) -> &Database {
        &self.database
    }

    fn insert_batch(&self, batch: Batch<'_>) -> Result<Vec<Statement>, StoreError> {
        let Batch { ledger, expected_seq, command, records } = batch;
        let mut statements = records.iter().map(insert_event).collect::<Result<Vec<_>, _>>()?;
        statements.extend(self.insert_documents(ledger, &extract_documents(records)?));
        let insert_command = sql(
            "write a command",
            "insert into commands (ledger_id, command_id, first_seq, last_seq) \
             values ($1, $2, $3, $4)",
        )
        .bind(&ledger.0)
        .bind(&command.0)
        .bind(rows::to_column(expected_seq + 1)?)
        .bind(rows::to_column(expected_seq + records.len() as u64)?);
        statements.push(insert_command);
        Ok(statements)
    }

    fn insert_documents(&self, ledger: &LedgerId, documents: &[Document]) -> Vec<Statement> {
        documents.iter().map(|document| search::insert(ledger, document)).collect()
    }

    fn select_matches(&self, words: &[String], scope: &SearchScope, limit: u32) -> Statement {
        search::select(words, scope, limit)
    }

    fn data_folder(&self) -> Option<&DataFolder> {
        Some(&self.folder)
    }

    async fn purge(&self) -> Result<bool, StoreError> {
        // A blocked checkpoint is not an error: SQLite reports it in the first column.
        let blocked: bool = sqlx::query_scalar("pragma wal_checkpoint(truncate)")
            .fetch_one(&self.maintenance)
            .await
            .map_err(StoreError::database("truncate the write-ahead log"))?;
        Ok(!blocked)
    }

    async fn check_writable(&self) -> Result<(), StoreError> {
        self.read_version().await?;
        self.folder.check_writable().await
    }

    async fn read_version(&self) -> Result<i64, StoreError> {
        sqlx::query_scalar("pragma data_version")
            .fetch_one(&self.maintenance)
            .await
            .map_err(StoreError::database("read the data version"))
    }

    async fn lock(&self) -> Result<WriterLock, StoreError> {
        self.folder.lock()
    }

    async fn disconnect(&self) {
        // Close the writer last, so that it checkpoints the WAL.
        self.pools.reader.close().await;
        self.maintenance.close().await;
        self.pools.unsynced_writer.close().await;
        self.pools.writer.close().await;
    }
}
